package dev.gamut.node.strategy.lock;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.LockAnswer;

/// The replicated state of a claim, which holds or waits for a lock. The lock table has no items.
/// Each claim is a state record named `claim/` and the index of the log entry that created it:
///
///     1 u8 · ID u64 × 2 · lock text · owner text · permits varint · lease ms varint
///     · index varint · fencing token varint, 0 while waiting · since ms varint
///     · remaining lease ms varint
final class LockClaimState {
  private static final int FORMAT = 1;

  final Claim claim;

  /// The index of the entry that created the claim. Waiters are served in this order.
  final long createdIndex;

  /// The fencing token, derived from the index of the granting entry; 0 while the claim waits.
  long token;

  /// The log time at which the claim started to hold the lock, or to wait for it.
  long sinceMillis;

  /// The remaining lease time as last recorded in the log. A new leader counts down from it.
  long leftMillis;

  LockClaimState(Claim claim, long createdIndex, long nowMillis) {
    this.claim = claim;
    this.createdIndex = createdIndex;
    this.sinceMillis = nowMillis;
    this.leftMillis = claim.leaseMillis();
  }

  boolean isHolding() {
    return token != 0;
  }

  /// Grants the lock and restarts the lease.
  void grant(long newToken, long nowMillis) {
    token = newToken;
    sinceMillis = nowMillis;
    leftMillis = claim.leaseMillis();
  }

  LockAnswer answer() {
    return isHolding() ? LockAnswer.held(token) : LockAnswer.of(LockAnswer.State.WAITING);
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter(96).u8(FORMAT);
    claim.write(out);
    return out.varint(createdIndex).varint(token).varint(sinceMillis).varint(leftMillis).take();
  }

  static LockClaimState decode(Bytes record) throws MalformedException {
    ByteReader in = new ByteReader(record);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("format " + format + " of a claim is not known here");
    }
    LockClaimState state = new LockClaimState(Claim.read(in), in.varint(), 0);
    state.token = in.varint();
    state.sinceMillis = in.varint();
    state.leftMillis = in.varint();
    in.finish();
    return state;
  }
}
