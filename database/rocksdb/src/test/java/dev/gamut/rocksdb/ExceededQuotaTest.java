package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.TestLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/// What a store leaves for its next opening after errors with the texts that RocksDB gives.
final class ExceededQuotaTest {
  private static final String QUOTA =
      "While appending to file: /data/store-0/000012.sst: Disk quota exceeded";
  private static final String BROKEN =
      "While appending to file: /data/store-0/000012.sst: Input/output error";

  private final TestLoop loop = new TestLoop();
  private final RocksSubject subject;

  ExceededQuotaTest(@TempDir Path parent) {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  private Path file(String name) {
    return subject.directory().resolve(name);
  }

  private void makeStore() throws Exception {
    try (RocksStore store = subject.open()) {
      store.write(new Batch().put(key(1), key(1)));
      List<String> flushed = new ArrayList<>();
      store.flush(() -> flushed.add("flushed"));
      loop.runUntil(() -> !flushed.isEmpty() && Files.exists(file(ReservedDiskSpace.NAME)));
    }
  }

  @Test
  void anExceededQuotaIsNoDamageAndTheNextOpeningHasTheRoomOfTheReserve() throws Exception {
    makeStore();
    StoreDirectory.leaveWord(subject.directory(), new RocksDBException(QUOTA), "flush failed");
    assertFalse(Files.exists(file(ReservedDiskSpace.NAME)));
    assertFalse(Files.exists(file("DAMAGED")));
    try (RocksStore store = subject.open()) {
      List<@Nullable Bytes> answers = new ArrayList<>();
      store.get(key(1), answers::add);
      loop.runUntil(() -> !answers.isEmpty());
      assertEquals(key(1), answers.getFirst());
    }
  }

  @Test
  void anyOtherErrorMakesTheNextOpeningLookForDamage() throws Exception {
    makeStore();
    StoreDirectory.leaveWord(subject.directory(), new RocksDBException(BROKEN), "flush failed");
    assertTrue(Files.exists(file(ReservedDiskSpace.NAME)));
    assertTrue(Files.exists(file("DAMAGED")));
  }
}
