package dev.gamut.replication.leaderless;

import dev.gamut.base.NodeId;
import java.util.Set;
import java.util.TreeSet;

/// Tracks the other nodes (rivals) that are looking up the same retried write as this replica.
///
/// Concurrent lookups can all find nothing. If each then executed its attempt, an abandoned one
/// could follow the acknowledgment and replace later writes. So a lookup waits until its rivals
/// have responded, which shows that they know of it, and until those with lower node IDs have
/// finished.
///
/// The wait lasts at most 2 seconds or two round trips.
final class ConcurrentRetryLookups {
  /// A rival has finished if it has not repeated its request for this many resend intervals.
  private static final int SILENT_INTERVALS = 3;

  private final long waitNanosMax;
  private final Set<NodeId> rivals = new TreeSet<>();
  private long yieldUntilNanos = Long.MIN_VALUE;
  private long limitNanos = Long.MIN_VALUE;
  private boolean isAcknowledged;

  /// @param waitNanosMax limits the wait for a rival that has failed, or cannot complete its lookup
  ConcurrentRetryLookups(long waitNanosMax) {
    this.waitNanosMax = waitNanosMax;
  }

  /// Records a lookup request of another node.
  void requested(NodeId rival, NodeId self, long nowNanos, long resendNanos) {
    if (rivals.add(rival)) {
      limitNanos = nowNanos + waitNanosMax;
    }
    if (rival.compareTo(self) < 0) {
      yieldUntilNanos = nowNanos + SILENT_INTERVALS * resendNanos;
    }
  }

  /// Records that a lookup on this node has found the write. The other lookups here must then find
  /// it too, because a lease excludes only those of other nodes.
  void acknowledged() {
    isAcknowledged = true;
  }

  /// Returns whether a lookup that has found nothing must continue.
  boolean mustWait(Set<NodeId> responded, long nowNanos) {
    return isAcknowledged
        || (nowNanos < limitNanos
            && (nowNanos < yieldUntilNanos || !responded.containsAll(rivals)));
  }
}
