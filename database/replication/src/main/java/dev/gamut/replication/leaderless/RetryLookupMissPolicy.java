package dev.gamut.replication.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Decides whether to execute a retry that its lookup has not found. Write quorums need not
/// intersect if they are sloppy, small or in different sites, so other nodes may have acknowledged
/// an earlier attempt. The retry then proceeds only if a second execution is harmless: for a put,
/// if those nodes still have its marker.
///
/// With sloppy quorums, the lookup includes the handoff nodes. If the unreachable nodes form a
/// write quorum, an application's delete is not retried, and a put only while its marker exists and
/// their leases last. Strict quorums that need not overlap bypass unreachable nodes only for a
/// last-writer-wins put, or an application's delete with a context. A write that wins by its
/// timestamp must be sent again if it was delayed, its lookup was slow, or its key was written in
/// the meantime.
record RetryLookupMissPolicy(
    LeaderlessState state,
    AntiEntropy antiEntropy,
    RecentWrites recentWrites,
    ConfinedRetries confined) {

  private static final long REPLICA_WAIT_NANOS = 1_000_000_000L;

  /// The time in transit from which nodes treat a request as delayed.
  private static final long DELAY_NANOS = 150_000_000;

  /// @param neverCame the nodes that have certainly not received the write
  /// @param begunNanos when the lookup started
  boolean mayExecute(LeaderlessEvent.LookUpRetry retry, List<NodeId> neverCame, long begunNanos) {
    ReplicaSet nodes = state.start().replicaSet();
    List<NodeId> others = others(neverCame);
    if (isConclusive(retry, neverCame)) {
      return true;
    }
    if (!nodes.canHandOff()) {
      return nodes.isQuorum(neverCame, retry.quorum(), false) && mayBypass(retry, others);
    }
    if (!isLookupQuorum(retry, neverCame)) {
      return false;
    }
    if (retry.value().isTombstone() || !retry.isRepeatable()) {
      return retry.isRepeatable();
    }
    boolean isUncollected =
        neverCame.stream().anyMatch(nodes::isReplica)
            || (neverCame.contains(nodes.self())
                && !antiEntropy.hasStatedFloorSince(begunNanos - retry.ageNanos()));
    return isUncollected
        && (!state.writesMarkers() || others.stream().allMatch(antiEntropy.leases()::isHeldFrom));
  }

  /// Returns whether a table with strict quorums proceeds without some nodes. They grant no marker
  /// leases, so the write must need no marker: a last-writer-wins put, or a delete with a context,
  /// which is the only repeatable delete with an application's ID.
  private boolean mayBypass(LeaderlessEvent.LookUpRetry retry, List<NodeId> others) {
    boolean needsNoMarker =
        retry.value().isTombstone()
            ? retry.name().isOfCaller()
            : !state.start().rules().keepsSiblings();
    return needsNoMarker
        && retry.isRepeatable()
        && retry.optional().containsAll(others)
        && state.isUpgraded()
        && !state.start().replicaSet().quorumsOverlap(retry.quorum());
  }

  /// Returns whether the timestamp of a retry could win against a write that followed the
  /// acknowledgment of another attempt. Only a new attempt shows that the client is still waiting.
  boolean mayBeOvertaken(
      LeaderlessEvent.LookUpRetry retry,
      List<NodeId> neverCame,
      long begunNanos,
      long roundTripNanos) {
    return state.start().rules().winsByTime(retry.value())
        && !isConclusive(retry, neverCame)
        && (state.nowNanos() - begunNanos >= DELAY_NANOS + roundTripNanos
            || hasLaterWrite(retry, begunNanos));
  }

  private boolean hasLaterWrite(LeaderlessEvent.LookUpRetry retry, long begunNanos) {
    long sentNanos = begunNanos - Math.min(DELAY_NANOS, retry.ageNanos());
    return !recentWrites.arrivedSince(retry.encodedKey(), sentNanos).isEmpty();
  }

  private boolean isConclusive(LeaderlessEvent.LookUpRetry retry, List<NodeId> neverCame) {
    return isLookupQuorum(retry, neverCame)
        && (!state.start().replicaSet().canHandOff() || others(neverCame).size() < retry.copies());
  }

  /// Returns whether N - W + 1 nodes lack the write in every site that may have received it. W is
  /// capped at a majority, because it may have been raised since the first attempt.
  private boolean isLookupQuorum(LeaderlessEvent.LookUpRetry retry, List<NodeId> neverCame) {
    ReplicaSet nodes = state.start().replicaSet();
    int needed = nodes.count() - Math.min(retry.copies(), nodes.count() / 2 + 1) + 1;
    return nodes.isQuorum(neverCame, needed, nodes.canHandOff())
        && (confined.of(retry).isOfSite() || nodes.isQuorumElsewhere(neverCame, needed));
  }

  private List<NodeId> others(List<NodeId> neverCame) {
    ReplicaSet nodes = state.start().replicaSet();
    List<NodeId> others = new ArrayList<>(nodes.lookupPeers());
    others.add(nodes.self());
    others.removeAll(neverCame);
    return others;
  }

  /// Returns whether a last-writer-wins retry waits for reachable nodes. They may have executed a
  /// later attempt of a confined put without this site (see [#mayBypass]), and would execute the
  /// delayed first attempt of a delete until they receive its lookup.
  boolean awaitsReachableNodes(
      LeaderlessEvent.LookUpRetry retry, Set<NodeId> answered, long begunNanos) {
    return !state.start().rules().keepsSiblings()
        && !answered.containsAll(retry.confinement().awaited())
        && state.nowNanos() - begunNanos
            < Math.min(REPLICA_WAIT_NANOS, (retry.deadlineNanos() - begunNanos) / 2);
  }

  /// Returns whether the remaining nodes get more time to find an old write, or to rule out one
  /// that [#mayBeOvertaken].
  boolean waits(LeaderlessEvent.LookUpRetry retry, long begunNanos, long roundTripNanos) {
    boolean winsByTime = state.start().rules().winsByTime(retry.value());
    long waitNanos = winsByTime && retry.isBlocked() ? roundTripNanos : REPLICA_WAIT_NANOS;
    return state.start().replicaSet().canHandOff()
        && (retry.ageNanos() >= REPLICA_WAIT_NANOS
            || (winsByTime && hasLaterWrite(retry, begunNanos)))
        && state.nowNanos() - begunNanos
            < Math.min(waitNanos, (retry.deadlineNanos() - begunNanos) / 2);
  }
}
