package dev.gamut.wire;

/// The purpose behind a request's consistency level, quorum and condition. Unless the application
/// chose these, the client derives them from the table's settings on each attempt, so they adapt
/// when a migration changes the table.
///
/// The ordinals are part of the wire format, see [TableUse].
public enum RequestIntent {
  /// The application chose the consistency level, quorum and condition. They remain the same if the
  /// table's settings change.
  EXPLICIT,

  /// A read that must observe every write acknowledged before it. On a multi-leader table this
  /// covers the writes of one site.
  ALL_ACKNOWLEDGED,

  /// A request that the client or one of Gamut's tools makes for its own purposes, and adapts to
  /// the settings of any table.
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

  /// A get as for [#REVALIDATE], which also makes the replica record the key's later removals
  /// exactly, instead of as an upper bound.
  WATCH,

  /// A transaction of a Redis command that can also write one key at a time. From cluster version
  /// 0.6, it may have as many keys as a [TransactionRequest.Batch].
  DIVISIBLE,

  /// A read-only transaction whose outcome need not be stored. It either returns its items or
  /// validates earlier reads; see [ConsistentReads].
  CONSISTENT_READ;

  /// Returns whether a transaction with this intent is sent as a [TransactionRequest.Batch].
  public boolean isBatch() {
    return this == BATCH || this == ONE_PARTITION || this == TRANSACTIONAL_BATCH;
  }
}
