package dev.gamut.simulation.invariant;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MembershipPreconditionsTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  private final MembershipPreconditions group = new MembershipPreconditions(new PartitionId(1));

  /// Figure 8 of the Raft paper.
  @Test
  void copiesThatALaterLeaderMakesCommitAnEntryOnlyTogetherWithOneOfItsOwnTerm() {
    LogEntry entry = new LogEntry(2, 2, HybridTime.ofMillis(1), Bytes.EMPTY);
    group.elected(new Voters(List.of(N1, N2, new NodeId(3)), null));
    group.enteredTerm(N1, 2);
    group.durable(N1, 2, 2);
    group.enteredTerm(N1, 4);
    group.enteredTerm(N2, 4);
    group.durable(N2, 2, 2);
    assertThrows(Invariant.Violation.class, () -> group.checkCommitted(entry));

    group.durable(N1, 3, 4);
    group.durable(N2, 3, 4);
    assertDoesNotThrow(() -> group.checkCommitted(entry));
  }

  @Test
  void aLearnerDoesNotCountAsACopyOfAnAcknowledgedWrite() {
    group.elected(new Voters(List.of(N1, N2), null));
    group.durable(N1, 5, 1);
    group.durable(new NodeId(3), 5, 1);
    assertThrows(Invariant.Violation.class, () -> group.checkCopies(N1, 5, 1, 2));

    group.durable(N2, 5, 1);
    assertDoesNotThrow(() -> group.checkCopies(N1, 5, 1, 2));
  }
}
