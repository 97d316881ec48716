package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.key;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.RandomSource;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.TestLoop;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReclaimRoundTest {
  private static final Span DELETED = new Span(key(0), key(1));

  @TempDir Path parent = Path.of("");

  /// The store has 3 GiB in level 0, as that of a large node can.
  @ParameterizedTest
  @CsvSource({"2, 0", "4, 1"})
  void aCompactionStartsOnlyIfItsLargestStepFitsOnTheDisk(long freeGibibytes, int targets)
      throws Exception {
    TestLoop loop = new TestLoop();
    try (RocksSubject subject = new RocksSubject(parent, loop);
        RocksStore store = subject.open()) {
      store.write(new Batch().put(key(0), RocksSubject.noise(RandomSource.seeded(1), 2 << 20)));
      store.database().compactRange();
      SstFile levelZero = new SstFile(0, DELETED, 3L << 30, 1, 0, false, false);
      ReclaimRound round =
          new ReclaimRound(
              List.of(new Region(DELETED, Region.ALL)),
              Set.of(),
              new CompactionGainEstimate(store.database(), List.of(levelZero), loop),
              new ReclaimRound.Budget(true, Long.MAX_VALUE, freeGibibytes << 30));
      assertEquals(targets, round.targets.size());
    }
  }
}
