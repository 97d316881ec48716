package dev.gamut.simulation.invariant;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElectionSafetyTest {
  private static final PartitionId GROUP = new PartitionId(1);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final long TERM = 4;

  private final ElectionSafety safety = new ElectionSafety();

  private void votes(NodeId voter, NodeId candidate, boolean mayLose) {
    var _ = safety.holds(GROUP, voter, new ReplicaObserver.Ballot(TERM, candidate), mayLose);
  }

  private void leads(NodeId leader) {
    safety.leads(GROUP, TERM, leader, new Voters(List.of(N1, N2, N3), null));
  }

  @Test
  void aLeaderNeedsDurableVotesOfAMajority() {
    votes(N1, N1, false);
    votes(N2, N3, true);
    assertThrows(Invariant.Violation.class, () -> leads(N1));
  }

  @Test
  void aSoundDiskVotesOnce() {
    votes(N1, N3, false);
    assertThrows(Invariant.Violation.class, () -> votes(N1, N1, false));
  }

  @Test
  void theSecondVoteOfADiskThatLostTheFirstIsDurableButMayNotMakeASecondLeader() {
    votes(N3, N3, false);
    votes(N1, N3, true);
    votes(N1, N1, true);
    votes(N2, N1, false);
    assertDoesNotThrow(() -> leads(N1));
    assertThrows(Invariant.Violation.class, () -> leads(N3));
  }
}
