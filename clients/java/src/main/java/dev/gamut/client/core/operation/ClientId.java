package dev.gamut.client.core.operation;

import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.model.OperationId;

/// A client ID with the sequence numbers of its writes. It tracks the unfinished writes, whose
/// callers have not yet received a reply.
///
/// Every write carries the lowest unfinished number, which lets partitions discard all outcomes
/// below it. If that number were too high, a retry below it would be reported as *unknown* although
/// its outcome was known. If it never rose, partitions would retain outcomes indefinitely.
final class ClientId {
  private final long client;
  private final HybridTime expires;
  private final long expiresAtNanos;

  /// A ring buffer with a bit for each sequence number from `lowest` on, which is set once that
  /// write has finished.
  private long[] finished = new long[4];

  private long lowest = 1;
  private long next = 1;

  /// Creates a client ID that no write has used yet.
  ///
  /// @param expiresAtNanos when the ID expires on this process's clock. It is measured from before
  ///   the grant was requested, so that the ID does not expire earlier in the cluster
  ClientId(long client, HybridTime expires, long expiresAtNanos) {
    this.client = client;
    this.expires = expires;
    this.expiresAtNanos = expiresAtNanos;
  }

  long client() {
    return client;
  }

  long expiresAtNanos() {
    return expiresAtNanos;
  }

  /// Returns the difference between the next sequence number to assign and the lowest one whose
  /// write is unfinished.
  long spread() {
    return next - lowest;
  }

  long lowestUnfinished() {
    return lowest;
  }

  /// Starts a write and returns its sequence number.
  long nextSequence() {
    if (spread() == (long) finished.length * Long.SIZE) {
      grow();
    }
    return next++;
  }

  OperationId name(long sequence) {
    boolean isTooHigh = Defect.LOWEST_UNFINISHED_TOO_HIGH.isPlanted();
    return new OperationId(client, sequence, isTooHigh ? sequence : lowest, expires);
  }

  /// Records that the caller of a write has received its reply, or is about to.
  void finish(long sequence) {
    Invariant.check(
        sequence >= lowest && sequence < next, "write %d finished, lowest is %d", sequence, lowest);
    finished[word(sequence)] |= 1L << sequence;
    while (lowest < next && isFinished(lowest)) {
      finished[word(lowest)] &= ~(1L << lowest);
      lowest++;
    }
  }

  private boolean isFinished(long sequence) {
    return (finished[word(sequence)] & 1L << sequence) != 0;
  }

  private int word(long sequence) {
    return (int) (sequence >>> 6) & (finished.length - 1);
  }

  private void grow() {
    long[] old = finished;
    finished = new long[2 * old.length];
    for (long n = lowest; n < next; n++) {
      long bit = old[(int) (n >>> 6) & (old.length - 1)] & 1L << n;
      finished[word(n)] |= bit;
    }
  }
}
