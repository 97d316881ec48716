package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.model.Refusal;

/// Why a call was certainly not carried out. A write whose effect is in doubt never fails: its
/// outcome is unknown.
///
/// @param message what happened, why, and what to do
public record Failure(Reason reason, String message) {
  /// The kinds of failure that a caller may tell apart.
  public enum Reason {
    /// Nobody could carry it out in its time.
    UNAVAILABLE(Refusal.UNAVAILABLE),
    /// The cluster, or this client, has more to do than it can.
    OVERLOADED(Refusal.OVERLOADED),
    /// The disk of the node that leads there is full: it takes reads and deletes only.
    READ_ONLY(Refusal.READ_ONLY),
    NO_SUCH_TABLE(Refusal.NO_SUCH_TABLE),
    TABLE_EXISTS(Refusal.TABLE_EXISTS),
    NO_SUCH_INDEX(Refusal.NO_SUCH_INDEX),
    INDEX_EXISTS(Refusal.INDEX_EXISTS),
    /// The call is larger or longer than is allowed anywhere.
    LIMIT(Refusal.LIMIT_EXCEEDED),
    BAD_REQUEST(Refusal.INVALID_REQUEST),
    LEVEL_NOT_OFFERED(Refusal.LEVEL_NOT_OFFERED),
    /// The table takes conditional writes only, and this is a plain one.
    CONDITION_REQUIRED(Refusal.CONDITION_REQUIRED),
    /// The lock that the write names has a newer holder, who has written there.
    FENCED(Refusal.FENCED),
    /// The write has the operation id of another one.
    OPERATION_ID_REUSED(Refusal.OPERATION_ID_REUSED),
    FORBIDDEN(Refusal.FORBIDDEN),
    /// Changes that are asked for are no longer kept, see [Reply.ChangesGone].
    CHANGES_GONE(Refusal.CHANGES_GONE),
    /// The addresses that this client knows lead only to another cluster.
    CLUSTER_REPLACED(Refusal.UNAVAILABLE),
    /// This client was closed.
    CLOSED(Refusal.UNAVAILABLE),

    /// A transaction with its caller's operation id was aborted. The abort is stored under that id,
    /// so only a retry with a new id can commit.
    TRANSACTION_ABORTED(Refusal.TRANSACTION_CONFLICT),

    /// A table cannot lose its name, because unreachable nodes could continue to serve it. The call
    /// has already waited for them.
    NAME_STILL_SERVED(Refusal.UNAVAILABLE);

    private final Refusal refusal;

    Reason(Refusal refusal) {
      this.refusal = refusal;
    }

    /// The first reason that has this row in the list of all refusals.
    public static Reason of(Refusal refusal) {
      for (Reason reason : values()) {
        if (reason.refusal == refusal) {
          return reason;
        }
      }
      throw Invariant.unreachable("no call fails by " + refusal);
    }

    /// Its row in the list of all refusals: what it is called elsewhere, and what to do.
    public Refusal refusal() {
      return refusal;
    }
  }
}
