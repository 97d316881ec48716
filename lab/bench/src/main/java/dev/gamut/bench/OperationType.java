package dev.gamut.bench;

/// One kind of operation that a load repeats.
public enum OperationType {
  /// A durable write of one key, acknowledged when it can no longer be lost.
  PUT("put"),
  /// A read of one key, at the level that the comparison is about: linearizable, or of a quorum.
  GET("get"),
  /// A read that one replica answers, and that may be stale.
  GET_ONE("get-one"),
  /// A lock that nobody else wants: acquired and released again.
  LOCK("lock"),
  /// One more on a number that all clients count with.
  CHANGE("change"),
  /// Three items written at one moment, which lie together where that makes a difference.
  TRANSACTION("transaction"),
  /// The same with each item in another partition.
  TRANSACTION_ACROSS("transaction-across"),
  /// A serializable transaction that reads a range of one room's stays, and inserts one.
  BOOKING("booking"),
  /// An insert into a table with one unique index.
  INSERT_UNIQUE("insert-unique"),
  /// A put that replaces an item without changing the value in its unique index.
  PUT_INDEXED("put-indexed");

  private final String label;

  OperationType(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /// Returns whether the workload has its own table, and runs as an `ApplicationLoad`.
  public boolean isApplication() {
    return this == BOOKING || this == INSERT_UNIQUE || this == PUT_INDEXED;
  }
}
