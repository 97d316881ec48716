package dev.gamut.wire;

/// Why a request has its level, quorum and condition. Unless the application chose them, the client
/// derives them from the table on each attempt, so they change when the table is converted.
///
/// The ordinals are part of the wire format, see [TableUse].
public enum Intent {
  /// The application chose them, and sends the same request whatever the table becomes.
  EXPLICIT,

  /// A read that must observe every write acknowledged before it. On a multi-leader table this
  /// covers the writes of one site.
  ALL_ACKNOWLEDGED,

  /// A step that the client or one of Gamut's tools adapts to any table.
  INTERNAL,

  /// A step of a put or delete that replaces the current value under every conflict policy.
  REPLACE,

  /// A step of a read-modify-write whose caller supplies a function to merge concurrent values.
  MERGE,

  /// A scan whose cursor is a position among the hashes of the keys.
  HASH_CURSOR,

  /// A write with an `Idempotency-Key` that does not state the age of its first attempt. The
  /// application chose its condition.
  IDEMPOTENCY_KEY,
  /// A [TransactionRequest.Batch] of Redis commands that also work on several partitions.
  BATCH,
  /// A [TransactionRequest.Batch] of Redis commands that need a single partition.
  ONE_PARTITION,
  /// A [TransactionRequest.Batch] of Redis commands that need a table with transactions.
  TRANSACTIONAL_BATCH,

  /// A get of a Redis command. If the key is missing, the version in the receipt is that of its
  /// last write, or an upper bound without a timestamp.
  REVALIDATE,

  /// As [#REVALIDATE], and the replica starts to track the key exactly.
  WATCH,

  /// A transaction of a Redis command that can also write one key at a time. From cluster version
  /// 0.6, it may have as many keys as a [TransactionRequest.Batch].
  DIVISIBLE;

  /// Returns whether a transaction with this intent is sent as a [TransactionRequest.Batch].
  public boolean isBatch() {
    return this == BATCH || this == ONE_PARTITION || this == TRANSACTIONAL_BATCH;
  }
}
