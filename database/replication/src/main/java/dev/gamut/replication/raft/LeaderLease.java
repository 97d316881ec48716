package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.replication.raft.message.RaftMessage;

/// Lets a leader serve linearizable reads without a round of heartbeats (Raft §6.4.1).
///
///     request   the leader sends the time of its boot clock, which counts during suspension
///     promise   a follower makes a [LeasePromise], and returns that time
///     hold      the lease lasts from the latest time that a majority has returned
///
/// The lease starts before the promises, and is shorter. It therefore ends before them if no clock
/// runs more than 10% too fast or too slowly: 1.2 s / 0.9 is less than 1.5 s / 1.1. The leader
/// itself needs no promise, because it votes only after it has stepped down.
///
/// The leader gives up the lease whenever these promises might no longer prevent an election:
///
/// - The membership changes. Only later requests count.
/// - A follower has lost its state, and with it the promise. Only its later promises count.
/// - A transfer of leadership starts. `TimeoutNow` overrides the promises and can arrive at any
///   later time, so once it is sent, there is no lease in this term.
final class LeaderLease {
  static final long NONE = Long.MIN_VALUE;
  private static final long DURATION_NANOS = 1_200_000_000L;

  private final RaftState state;
  private final FollowerProgressTable followers;
  private final LeadershipTransfer transfer;

  /// The time in the latest request.
  private long requestedNanos = NONE;

  /// The time in the latest request whose promises do not count.
  private long revokedNanos = NONE;

  LeaderLease(RaftState state, FollowerProgressTable followers, LeadershipTransfer transfer) {
    this.state = state;
    this.followers = followers;
    this.transfer = transfer;
  }

  void request(long bootNanos) {
    if (!isSuspended()) {
      requestedNanos = bootNanos;
      RaftMessage request = new RaftMessage.LeaseRequest(state.term, bootNanos);
      followers.forEach(follower -> state.send(follower.node, request));
    }
  }

  void granted(FollowerProgress follower, long startNanos) {
    if (startNanos > follower.leaseRevokedNanos) {
      follower.leaseStartNanos = Math.max(follower.leaseStartNanos, startNanos);
    }
  }

  /// Disregards the promises for all requests so far.
  void revoke() {
    revokedNanos = requestedNanos;
  }

  /// Disregards one follower's promises for all requests so far.
  void revoke(FollowerProgress follower) {
    if (!Defect.KEEP_LEASE_OF_LOST_FOLLOWER.isPlanted()) {
      follower.leaseStartNanos = NONE;
      follower.leaseRevokedNanos = requestedNanos;
    }
  }

  boolean isHeld(long bootNanos) {
    long startNanos = followers.agreed(follower -> follower.leaseStartNanos, requestedNanos, NONE);
    return startNanos > revokedNanos && bootNanos - startNanos < DURATION_NANOS && !isSuspended();
  }

  /// Returns whether a failed transfer prevents leases for the rest of this term.
  boolean isForfeited() {
    return isSuspended() && !transfer.isUnderWay();
  }

  private boolean isSuspended() {
    return transfer.isUnderWay()
        || (transfer.hasSentTimeoutNow() && !Defect.KEEP_LEASE_AFTER_TRANSFER.isPlanted());
  }
}
