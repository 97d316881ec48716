package dev.gamut.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The read quorum with which an import sees the writes of an earlier one.
final class ImportWriterTest {
  private static int readQuorum(int read, int write, boolean conditionalOnly) {
    TableSpec plain =
        new TableSpec("carts", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of());
    Quorums quorums = new Quorums(read, write, false, ConflictPolicy.SIBLINGS);
    return ImportWriter.readQuorum(
        plain.with(conditionalOnly ? quorums.onlyConditional() : quorums));
  }

  @Test
  void asManyReplicasAreReadAsSeeWhatAnEarlierImportWrote() {
    assertEquals(3, readQuorum(1, 1, false));
    assertEquals(3, readQuorum(2, 1, false));
    assertEquals(2, readQuorum(1, 2, false));
    assertEquals(0, readQuorum(2, 2, false), "the table's own quorum");
    assertEquals(0, readQuorum(1, 3, false));
    assertEquals(0, readQuorum(2, 2, true));
  }
}
