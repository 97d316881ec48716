package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What the logs of a node keep for followers that were away, the more of them the less each.
final class KeptEntriesTest {
  private static final int VALUE_SIZE = 1_000;

  @Test
  void allLogsTogetherKeep64Mebibytes() throws IOException {
    // With what stands around a value.
    int entrySize = VALUE_SIZE + 40;
    assertEquals(64e6, (1.0 + 1) * entrySize * keptOf(1), 5e6);
    assertEquals(64e6, (1.0 + 31) * entrySize * keptOf(31), 5e6);
  }

  /// How many entries the first of so many partitions may keep after some writes; the catalog's is
  /// another one.
  private static long keptOf(int partitions) throws IOException {
    LoneNode lone = LoneNode.started();
    List<Bytes> splits =
        IntStream.range(1, partitions).mapToObj(i -> Bytes.utf8(Text.format("m%02d", i))).toList();
    List<PartitionDescriptor> all =
        lone.table(
            new TableSpec("t", StrategyKind.CONSENSUS, PartitionBy.RANGE, partitions, 1, splits));
    PartitionId id = all.getFirst().id();
    Bytes encodedKey = Key.of("a").encodedKey(PartitionBy.RANGE);
    for (int i = 0; i < 60; i++) {
      Requests request = Requests.to(id).at(all.getFirst().epoch()).named(lone.nextName());
      assertInstanceOf(
          Result.Written.class,
          lone.ask(request, Requests.put(encodedKey, "x".repeat(VALUE_SIZE))));
    }
    return Objects.requireNonNull(lone.node.shards().of(id).hosts().get(id)).entriesKeptMax();
  }
}
