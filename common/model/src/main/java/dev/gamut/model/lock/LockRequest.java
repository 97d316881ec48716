package dev.gamut.model.lock;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Limits;

/// What is asked of the locks of a cluster. Each may be repeated, and does no harm then.
public sealed interface LockRequest {
  /// Changes who holds what, and so goes through the log.
  sealed interface Change extends LockRequest {}

  /// Wants a permit of a lock, or a place in its queue.
  ///
  /// @param waits whether it joins the queue when none is free
  record Acquire(Claim claim, boolean waits) implements Change {}

  /// Gives up a claim, whether it holds the lock or waits.
  record Release(ClaimId claim) implements Change {}

  /// Notes what is left of a lease, for whoever leads next; 0 ends the claim. Only leaders ask it.
  record NoteLease(ClaimId claim, long leftMillis) implements Change {}

  /// Keeps a claim alive. Only one renewal of a claim waits at a time. A waiting renewal that
  /// another displaces is answered with `WAITING` and a view of the lock; one whose time is up gets
  /// no view. Nodes of release 0.4.0 send no view in either case.
  ///
  /// @param waitMillis for so long the answer may wait until the claim holds the lock
  record Renew(ClaimId claim, int waitMillis) implements LockRequest {}

  /// Asks who holds the locks and who waits.
  ///
  /// @param from the first name
  record List(String from, int countMax) implements LockRequest {}

  default void write(ByteWriter out) {
    switch (this) {
      case Acquire(Claim claim, boolean waits) -> {
        claim.write(out.u8(1));
        out.bool(waits);
      }
      case Release(ClaimId claim) -> claim.write(out.u8(2));
      case NoteLease(ClaimId claim, long leftMillis) -> {
        claim.write(out.u8(3));
        out.varint(leftMillis);
      }
      case Renew(ClaimId claim, int waitMillis) -> {
        claim.write(out.u8(4));
        out.varint(waitMillis);
      }
      case List(String from, int countMax) -> out.u8(5).text(from).varint(countMax);
    }
  }

  static LockRequest read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Acquire(Claim.read(in), in.bool());
      case 2 -> new Release(ClaimId.read(in));
      case 3 -> new NoteLease(ClaimId.read(in), leftMillis(in));
      case 4 -> new Renew(ClaimId.read(in), in.natural());
      case 5 -> new List(in.text(), in.natural());
      default -> throw new MalformedException("unknown request of a lock: " + kind);
    };
  }

  private static long leftMillis(ByteReader in) throws MalformedException {
    long left = in.varint();
    if (left < 0 || left > Limits.LEASE_MILLIS_MAX) {
      throw new MalformedException("invalid lease duration: " + left + " ms");
    }
    return left;
  }
}
