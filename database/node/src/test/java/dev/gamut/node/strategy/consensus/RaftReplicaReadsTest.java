package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RaftReplicaReadsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final PartitionId ID = new PartitionId(7);

  private final RaftReplicaReads reads =
      new RaftReplicaReads(
          new PartitionDescriptor(
              ID, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1), new NodeId(2))),
          () -> Long.MIN_VALUE);

  private static NodeCall withinTwoSeconds() {
    Level level = Level.bounded(Duration.ofSeconds(2));
    Operation get = new Operation.Get(Bytes.utf8("k"));
    return new Asked(Requests.to(ID).asks(get, level), new ArrayList<>());
  }

  @Test
  void aConfirmedPositionCountsFromTheQuestionOn() {
    reads.confirmed(5, SECOND, 5);
    assertEquals(Level.Kind.BOUNDED, reads.satisfiedLevel(withinTwoSeconds(), 5, 3 * SECOND));
    assertNull(reads.satisfiedLevel(withinTwoSeconds(), 5, 3 * SECOND + 1));
  }

  @Test
  void aConfirmedPositionCountsOnceItIsApplied() {
    reads.confirmed(5, SECOND, 4);
    assertNull(reads.satisfiedLevel(withinTwoSeconds(), 4, 2 * SECOND));
    assertEquals(Level.Kind.BOUNDED, reads.satisfiedLevel(withinTwoSeconds(), 5, 2 * SECOND));
  }

  /// The snapshot of a new leader may be older than what was applied here.
  @Test
  void aReplicaThatTakesASnapshotForgetsHowNewItWas() {
    reads.confirmed(5, SECOND, 5);
    reads.reset();
    assertNull(reads.satisfiedLevel(withinTwoSeconds(), 3, 2 * SECOND));
  }
}
