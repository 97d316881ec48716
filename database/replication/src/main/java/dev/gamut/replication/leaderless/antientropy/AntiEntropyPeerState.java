package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;

/// Tracks the anti-entropy state of one peer: the frontier that it reported, the writes that each
/// side lacks, and the last update sent to it.
final class AntiEntropyPeerState {
  private static final long NEVER = Long.MIN_VALUE;

  final boolean replica;

  /// The writes that the peer last reported as being on every replica; see [ConvergedWrites].
  Frontier converged = Frontier.EMPTY;

  /// The union of the frontiers that the peer has reported.
  private Frontier seen = Frontier.EMPTY;

  /// The first frontier that the peer reported in this epoch.
  private Frontier first = Frontier.EMPTY;

  private long heardNanos = NEVER;

  /// The peer's writes that this replica has lacked since `lackedSinceNanos`; empty if none.
  private Frontier lacked = Frontier.EMPTY;

  private long lackedSinceNanos;

  /// Whether the peer's dot log no longer has the keys of the lacked writes, so a fetch would fail.
  private boolean forgotten;

  /// This replica's writes that the peer has lacked since `owedSinceNanos`; empty if none.
  private Frontier owed = Frontier.EMPTY;

  private long owedSinceNanos;
  private Frontier told = Frontier.EMPTY;
  private HybridTime toldFloor = HybridTime.ZERO;
  private long toldNanos = NEVER;

  /// @param replica whether it is one of the partition's replicas, and not a handoff node
  AntiEntropyPeerState(boolean replica) {
    this.replica = replica;
  }

  Frontier seen() {
    return seen;
  }

  Frontier first() {
    return first;
  }

  boolean isResponsive() {
    return heardNanos != NEVER;
  }

  /// Returns whether the peer has sent no frontier update for the given time, or none at all.
  boolean isSilentFor(long nanos, Now now) {
    return !isResponsive() || now.monotonicNanos() - heardNanos >= nanos;
  }

  void contacted(Frontier frontier, Now now) {
    first = isResponsive() ? first : frontier;
    heardNanos = now.monotonicNanos();
    seen = seen.join(frontier);
  }

  /// Returns the peer's writes that this replica has lacked since `lackedSinceNanos`.
  Frontier missingThere() {
    return lacked;
  }

  boolean isForgotten() {
    return forgotten;
  }

  /// Records that the peer could not find the key of any write that this replica lacks.
  void forgot() {
    forgotten = true;
  }

  /// Tries a fetch again before the next full sync.
  void retryFetch() {
    forgotten = false;
  }

  boolean isLackedFor(long nanos, Now now) {
    return !lacked.isEmpty() && now.monotonicNanos() - lackedSinceNanos >= nanos;
  }

  /// Returns whether this replica or the peer has lacked a write of the other for the given time.
  boolean isOutOfSyncFor(long nanos, Now now) {
    boolean there = !owed.isEmpty() && now.monotonicNanos() - owedSinceNanos >= nanos;
    return there || isLackedFor(nanos, now);
  }

  /// Updates which writes this replica and the peer lack of each other, and since when.
  void compare(Frontier mine, Now now) {
    lacked = lacked.minus(mine);
    if (lacked.isEmpty()) {
      lacked = seen.minus(mine);
      forgotten = false;
      lackedSinceNanos = now.monotonicNanos();
    }
    trackLag(mine, now);
  }

  /// Records since when the peer has been missing a write of this node.
  private void trackLag(Frontier mine, Now now) {
    owed = owed.minus(seen);
    if (owed.isEmpty() && replica) {
      owed = mine.minus(seen);
      owedSinceNanos = now.monotonicNanos();
    }
  }

  /// Forces the next frontier update to be sent, because the peer may have missed the last one.
  void resendFrontier() {
    toldNanos = NEVER;
  }

  /// Returns whether a frontier update is due, because its content has changed or `idleNanos` has
  /// passed. If so, records the update as sent.
  boolean sendFrontier(Frontier mine, HybridTime floor, long idleNanos, Now now) {
    // A handoff node does not compare frontiers periodically.
    trackLag(mine, now);
    boolean idle =
        toldNanos != NEVER
            && now.monotonicNanos() - toldNanos < idleNanos
            && told.equals(mine)
            && toldFloor.equals(floor);
    if (!idle) {
      told = mine;
      toldFloor = floor;
      toldNanos = now.monotonicNanos();
    }
    return !idle;
  }

  ReplicaLag standing(NodeId node, Frontier mine, ConsistencyCheckResult compared, Now now) {
    compare(mine, now);
    long owing = owed.isEmpty() ? 0 : now.monotonicNanos() - owedSinceNanos;
    long lacking = lacked.isEmpty() ? 0 : now.monotonicNanos() - lackedSinceNanos;
    return new ReplicaLag(
        node,
        replica ? mine.minus(seen).dotCount() : 0,
        seen.minus(mine).dotCount(),
        Math.max(owing, lacking),
        isResponsive() ? now.monotonicNanos() - heardNanos : -1,
        compared);
  }
}
