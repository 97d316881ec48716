package dev.gamut.node.strategy.singleleader;

import dev.gamut.base.LogLine;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Acknowledgement;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.Map;

/// Tracks whether a leader can reach as many replicas as the table requires for an acknowledgment.
final class ReachableReplicas {
  /// A follower that has not responded for this long counts as unreachable.
  private static final long SILENCE_NANOS = 1_000_000_000L;

  private final ReplicaHost host;
  private final PartitionId partition;
  private final SingleLeaderReplica.LogView view;
  private final Acknowledgement acknowledgement;

  /// The number of replicas that must have a write before it is acknowledged.
  private final int required;

  private boolean hasTooFew;

  ReachableReplicas(
      ReplicaHost host,
      PartitionId partition,
      SingleLeaderReplica.LogView view,
      Acknowledgement acknowledgement,
      int required) {
    this.host = host;
    this.partition = partition;
    this.view = view;
    this.acknowledgement = acknowledgement;
    this.required = required;
  }

  /// Returns the number of voters that have responded recently, including the leader.
  int count() {
    int count = 1;
    for (FollowerStatus follower : view.followers()) {
      count += isReached(follower) ? 1 : 0;
    }
    return count;
  }

  /// Returns whether a follower counts toward acknowledgments: it is a voter and has responded
  /// recently. If the table may continue with fewer replicas, a follower whose disk is full does
  /// not count, so that writes do not wait for it.
  private boolean isReached(FollowerStatus follower) {
    return follower.voter()
        && follower.lastContactNanos() >= host.monotonicNanos() - SILENCE_NANOS
        && !(acknowledgement.goesOn() && isReadOnly(follower));
  }

  private boolean isReadOnly(FollowerStatus follower) {
    return host.backpressure().pressure().isReadOnly(follower.node());
  }

  /// Returns whether this replica is the leader, and reaches the required number of replicas only
  /// by counting followers that are read-only because their disks are full.
  boolean needsFullDisk() {
    if (!host.backpressure().pressure().isAnyReadOnly() || view.leadingTerm() == 0) {
      return false;
    }
    long full = view.followers().stream().filter(this::isReached).filter(this::isReadOnly).count();
    return count() >= required && count() - full < required;
  }

  /// Returns the error message for a write that is rejected because too few replicas are reachable.
  String shortageMessage() {
    List<String> unresponsive =
        view.followers().stream()
            .filter(follower -> follower.voter() && !isReached(follower))
            .map(follower -> follower.node().toString())
            .toList();
    return Text.format(
        "%s not respond, and the table requires %d replicas to acknowledge a write",
        String.join(" and ", unresponsive) + (unresponsive.size() == 1 ? " does" : " do"),
        required);
  }

  /// Logs an event when the number of reachable replicas becomes insufficient, or sufficient again.
  void reportChange() {
    if (view.leadingTerm() == 0) {
      hasTooFew = false;
      return;
    }
    if (hasTooFew == count() < required) {
      return;
    }
    hasTooFew = !hasTooFew;
    String consequence =
        acknowledgement.goesOn() ? "writes continue with fewer replicas" : "writes are rejected";
    host.event(
        LogLine.of(
            hasTooFew ? "too-few-replicas" : "enough-replicas",
            "partition",
            partition,
            "wanted",
            required,
            "reason",
            hasTooFew ? consequence : "enough replicas acknowledge writes again"));
  }

  void addFigures(Map<String, Long> metrics) {
    int count = view.leadingTerm() == 0 ? required : count();
    if (count < required) {
      metrics.put(NodeStatus.tooFewFigure(partition), (long) count);
    }
  }
}
