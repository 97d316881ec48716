package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;
import dev.gamut.wire.NodeStatus;
import java.util.List;

/// Builds the status report of a leaderless replica or handoff node.
final class LeaderlessStatus {
  private static final long NANOS_A_MILLI = 1_000_000;

  private LeaderlessStatus() {}

  /// Reports the number of seen writes as the position, because log indexes are local to a replica
  /// and cannot be compared.
  static NodeStatus.ReplicaStatus of(
      PartitionDescriptor descriptor,
      NodeId self,
      LeaderlessStateMachine machine,
      List<ReplicaLag> standings) {
    long seen = machine.seen().dotCount();
    return new NodeStatus.ReplicaStatus(
        descriptor.id(),
        descriptor.table(),
        LeaderlessRoles.label(descriptor, self),
        0,
        null,
        seen,
        seen,
        seen,
        0,
        standings.stream().map(LeaderlessStatus::peer).toList(),
        machine.dotLog().sizeBytes(),
        machine.acceptor().count());
  }

  private static NodeStatus.PeerStatus peer(ReplicaLag standing) {
    ConsistencyCheckResult compared = standing.compared();
    return new NodeStatus.PeerStatus(
        standing.node(),
        standing.lacks(),
        standing.holds(),
        standing.behindNanos() / NANOS_A_MILLI,
        millis(standing.silentNanos()),
        new NodeStatus.Compared(
            millis(compared.agoNanos()),
            compared.keys(),
            compared.differing(),
            compared.found(),
            compared.count()));
  }

  private static long millis(long nanos) {
    return nanos < 0 ? -1 : nanos / NANOS_A_MILLI;
  }
}
