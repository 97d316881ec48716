package dev.gamut.protocol.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.protocol.leaderless.antientropy.AntiEntropy;
import dev.gamut.protocol.leaderless.message.LeaderlessEvent;
import dev.gamut.protocol.leaderless.state.LeaderlessState;
import dev.gamut.protocol.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;

/// Decides whether a sloppy table executes a retry that its lookup has not found. Sloppy quorums do
/// not intersect, so other nodes may have acknowledged an earlier attempt. The retry then proceeds
/// only if a second execution is harmless: for a put, if those nodes still have its marker.
record SloppyRetries(LeaderlessState state, AntiEntropy antiEntropy) {

  private static final long REPLICA_WAIT_NANOS = 1_000_000_000L;

  /// @param neverCame the nodes that have certainly not received the write
  /// @param begunNanos when the lookup started
  boolean mayExecute(LeaderlessEvent.LookUpRetry retry, List<NodeId> neverCame, long begunNanos) {
    ReplicaSet nodes = state.start().replicaSet();
    List<NodeId> others = new ArrayList<>(nodes.askedOfNames());
    others.add(nodes.self());
    others.removeAll(neverCame);
    if (!nodes.canHandOff() || others.size() < retry.copies()) {
      return true;
    }
    if (retry.value().isTombstone()) {
      return retry.isRepeatable();
    }
    boolean isUncollected =
        neverCame.stream().anyMatch(nodes::isReplica)
            || (neverCame.contains(nodes.self())
                && !antiEntropy.hasStatedFloorSince(begunNanos - retry.ageNanos()));
    return isUncollected
        && (!state.writesMarkers() || others.stream().allMatch(antiEntropy.leases()::isHeldFrom));
  }

  /// Returns whether the remaining nodes get more time to find an old write.
  boolean waits(LeaderlessEvent.LookUpRetry retry, long begunNanos) {
    return state.start().replicaSet().canHandOff()
        && retry.ageNanos() >= REPLICA_WAIT_NANOS
        && state.nowNanos() - begunNanos
            < Math.min(REPLICA_WAIT_NANOS, (retry.deadlineNanos() - begunNanos) / 2);
  }
}
