package dev.gamut.contract.driver;

/// The outcome of a request, or of one of its items.
public enum ContractStatus {
  /// Success, including a read that found nothing.
  OK,
  /// A condition was not satisfied, or a lock is held by others.
  CONDITION_FAILED,
  /// The fencing token is outdated.
  FENCED,
  /// No table has that name.
  NO_TABLE,
  /// The request is invalid, or the table does not support it.
  REJECTED,
  /// The user lacks the privilege.
  FORBIDDEN,
  /// Concurrent writes aborted a transaction.
  CONFLICT,
  /// Not applied, because the cluster or the client is overloaded.
  OVERLOADED,
  /// The changes after a feed position are no longer retained.
  GONE,
  /// Not applied, because too few nodes responded. Also a read that timed out.
  UNAVAILABLE,
  /// A write or command that may take effect, now or later.
  UNKNOWN,
  /// Not sent, because the interface cannot express the request.
  UNSUPPORTED
}
