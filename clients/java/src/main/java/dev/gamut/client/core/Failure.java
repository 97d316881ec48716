package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.model.Refusal;

/// The reason why a call was certainly not executed. A write that may have been applied never
/// fails; its outcome is unknown instead.
///
/// @param message what happened, why, and what to do
public record Failure(Reason reason, String message) {
  /// The kinds of failure that a caller can distinguish.
  public enum Reason {
    /// No node could execute the call before its deadline.
    UNAVAILABLE(Refusal.UNAVAILABLE),
    /// The cluster or this client is overloaded.
    OVERLOADED(Refusal.OVERLOADED),
    /// The leader's disk is full, so it accepts only reads and deletes.
    READ_ONLY(Refusal.READ_ONLY),
    NO_SUCH_TABLE(Refusal.NO_SUCH_TABLE),
    TABLE_EXISTS(Refusal.TABLE_EXISTS),
    NO_SUCH_INDEX(Refusal.NO_SUCH_INDEX),
    INDEX_EXISTS(Refusal.INDEX_EXISTS),
    /// The call exceeds a size, count or time limit.
    LIMIT(Refusal.LIMIT_EXCEEDED),
    BAD_REQUEST(Refusal.INVALID_REQUEST),
    LEVEL_NOT_OFFERED(Refusal.LEVEL_NOT_OFFERED),
    /// The table accepts only conditional writes, and this write has no condition.
    CONDITION_REQUIRED(Refusal.CONDITION_REQUIRED),
    /// The write's fencing token is stale: a later holder of the lock has written to the partition.
    FENCED(Refusal.FENCED),
    /// The operation ID was already used for a different write.
    OPERATION_ID_REUSED(Refusal.OPERATION_ID_REUSED),
    FORBIDDEN(Refusal.FORBIDDEN),
    /// The requested changes are no longer retained; see [Reply.ChangesGone].
    CHANGES_GONE(Refusal.CHANGES_GONE),
    /// The addresses that this client knows lead only to another cluster.
    CLUSTER_REPLACED(Refusal.UNAVAILABLE),
    /// This client was closed.
    CLOSED(Refusal.UNAVAILABLE),

    /// A transaction whose operation ID the caller supplied was aborted. The abort is stored under
    /// that ID, so only a retry with a new ID can commit.
    TRANSACTION_ABORTED(Refusal.TRANSACTION_CONFLICT),

    /// A table cannot be dropped, renamed or replaced, because unreachable nodes could continue to
    /// serve it under its old name. The call has already waited for those nodes.
    NAME_STILL_SERVED(Refusal.UNAVAILABLE);

    private final Refusal refusal;

    Reason(Refusal refusal) {
      this.refusal = refusal;
    }

    /// Returns the first reason that maps to the given error code.
    public static Reason of(Refusal refusal) {
      for (Reason reason : values()) {
        if (reason.refusal == refusal) {
          return reason;
        }
      }
      throw Invariant.unreachable("no call fails by " + refusal);
    }

    /// Returns the error code by which all interfaces report this reason.
    public Refusal refusal() {
      return refusal;
    }
  }
}
