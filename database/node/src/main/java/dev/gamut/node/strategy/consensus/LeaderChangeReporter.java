package dev.gamut.node.strategy.consensus;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.Role;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Counts and logs who leads a partition, as one of its replicas sees it. Who leads matters; how an
/// election goes is only counted.
final class LeaderChangeReporter {
  private final ReplicaHost host;
  private final PartitionId partition;
  private @Nullable NodeId leader;

  LeaderChangeReporter(ReplicaHost host, PartitionId partition) {
    this.host = host;
    this.partition = partition;
  }

  void note(RaftEffect.RoleChanged changed) {
    if (changed.role() == Role.CANDIDATE) {
      host.count(ReplicaEvent.CANDIDACY);
    }
    if (Objects.equals(leader, changed.leader())) {
      return;
    }
    leader = changed.leader();
    host.count(
        changed.role() == Role.LEADER ? ReplicaEvent.LEADERSHIP : ReplicaEvent.LEADER_CHANGE);
    host.event(
        LogLine.of(
            "leader-changed",
            "partition",
            partition,
            "leader",
            leader == null ? "none" : leader,
            "term",
            changed.term()));
  }
}
