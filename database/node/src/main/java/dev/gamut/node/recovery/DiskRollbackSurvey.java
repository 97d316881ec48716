package dev.gamut.node.recovery;

import dev.gamut.base.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Collects, for a node whose disk is an outdated copy, which of its peers have outdated disks too
/// ([DiskRollback]). That happens when a whole cluster is reverted to file system snapshots. If
/// several nodes ask at the same time, each waits for those with lower node IDs to finish, so that
/// it sees their results.
final class DiskRollbackSurvey {
  /// The minimum time for which a node asks its peers whether their disks are outdated too, so that
  /// two nodes that start asking together notice each other.
  private static final long DURATION_NANOS = 3_000_000_000L;

  /// How long a node that has found its disk outdated waits for an unresponsive member to report
  /// the state of its own. That member may be restarting in order to recover too.
  private static final long SILENCE_NANOS = 15_000_000_000L;

  private final NodeId self;
  private final Set<NodeId> settled = new TreeSet<>();
  private final Set<NodeId> preceding = new TreeSet<>();
  private final Set<NodeId> recovering = new TreeSet<>();
  private final Set<NodeId> witnesses = new TreeSet<>();
  private final long endNanos;
  private long deadlineNanos;

  DiskRollbackSurvey(NodeId self, long nowNanos) {
    this.self = self;
    this.endNanos = nowNanos + DURATION_NANOS;
    this.deadlineNanos = nowNanos + SILENCE_NANOS;
  }

  void addWitness(NodeId peer) {
    witnesses.add(peer);
  }

  void record(NodeId peer, boolean isSurveying, boolean isRecovering, long nowNanos) {
    if (isSurveying && peer.compareTo(self) < 0) {
      preceding.add(peer);
      deadlineNanos = nowNanos + SILENCE_NANOS;
    } else {
      preceding.remove(peer);
      settled.add(peer);
    }
    if (isRecovering || preceding.contains(peer)) {
      recovering.add(peer);
    } else {
      recovering.remove(peer);
    }
  }

  boolean isComplete(List<NodeId> members, long nowNanos) {
    boolean hasAllResponses = preceding.isEmpty() && settled.containsAll(members);
    return nowNanos >= (hasAllResponses ? endNanos : deadlineNanos);
  }

  DiskRollback result() {
    return new DiskRollback(
        List.copyOf(recovering),
        witnesses.stream().filter(peer -> !recovering.contains(peer)).toList());
  }
}
