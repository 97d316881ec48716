package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;

/// The state of another replica of the partition, as this one knows it, and what it told it.
final class PeerState {
  private static final long NEVER = Long.MIN_VALUE;

  final boolean replica;

  /// Its latest report for [ConvergedWrites].
  Frontier converged = Frontier.EMPTY;

  /// What it has told; grows only.
  private Frontier seen = Frontier.EMPTY;

  /// What it told first.
  private Frontier first = Frontier.EMPTY;

  private long heardNanos = NEVER;

  /// What it had when this replica began to lack something of it; empty when it does not.
  private Frontier lacked = Frontier.EMPTY;

  private long lackedSinceNanos;

  /// Whether it does not know any more which keys that are.
  private boolean forgotten;

  /// What this replica had when the peer began to lack something of it; empty when it does not.
  private Frontier owed = Frontier.EMPTY;

  private long owedSinceNanos;
  private Frontier told = Frontier.EMPTY;
  private HybridTime toldFloor = HybridTime.ZERO;
  private long toldNanos = NEVER;

  /// @param replica whether it is one of the partition's replicas, and not a handoff node
  PeerState(boolean replica) {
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

  /// Whether nothing was heard for so long; true of one that was never heard.
  boolean isSilentFor(long nanos, Now now) {
    return !isResponsive() || now.monotonicNanos() - heardNanos >= nanos;
  }

  void contacted(Frontier frontier, Now now) {
    first = isResponsive() ? first : frontier;
    heardNanos = now.monotonicNanos();
    seen = seen.join(frontier);
  }

  /// What is missing of it here, as it was when that began.
  Frontier missingThere() {
    return lacked;
  }

  boolean isForgotten() {
    return forgotten;
  }

  /// It could name none of the keys of what is missing here.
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

  /// Whether something has been missing for so long, here or there.
  boolean isOutOfSyncFor(long nanos, Now now) {
    boolean there = !owed.isEmpty() && now.monotonicNanos() - owedSinceNanos >= nanos;
    return there || isLackedFor(nanos, now);
  }

  /// Counts how long something of the peer's is missing here, and something of this replica's
  /// there.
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

  /// It may have missed what it was told.
  void resendFrontier() {
    toldNanos = NEVER;
  }

  /// Whether it is to be told again; then it has been.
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
