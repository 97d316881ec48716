package dev.gamut.model;

/// The limits that apply at every interface. Sizes are in bytes.
public final class Limits {
  /// The maximum combined size of a partition key and a sort key.
  public static final int KEY_SIZE_MAX = 4 << 10;

  public static final int VALUE_SIZE_MAX = 1 << 20;

  /// The maximum number of items in a batch.
  public static final int BATCH_COUNT_MAX = 1_000;

  /// The maximum size of one page of a scan.
  public static final int PAGE_SIZE_MAX = 1 << 20;

  /// The maximum number of items in one page of a scan.
  public static final int PAGE_COUNT_MAX = 10_000;

  public static final int TABLE_NAME_LENGTH_MAX = 64;
  public static final int PARTITION_COUNT_MAX = 4_096;

  /// The maximum number of replicas of a partition (per site for a multi-leader table).
  public static final int REPLICA_COUNT_MAX = 7;

  /// The maximum number of replicas of a partition across all sites.
  public static final int REPLICA_COUNT_OF_SITES_MAX = 31;

  /// The maximum TTL of an item: ten years.
  public static final long TTL_MILLIS_MAX = 3_650L * 24 * 3_600_000;

  /// The maximum number of indexes on a table.
  public static final int INDEX_COUNT_MAX = 16;

  /// The maximum number of fields in an index.
  public static final int INDEX_FIELD_COUNT_MAX = 8;

  /// The number of leading bytes of a string that an index compares.
  public static final int INDEX_TEXT_SIZE_MAX = 1 << 10;

  /// The maximum number of entries of one value in one index. Further array elements are not
  /// indexed.
  public static final int INDEX_ENTRY_COUNT_MAX = 1_000;

  /// The maximum number of feature flags in a cluster. Every client caches all of them.
  public static final int FLAG_COUNT_MAX = 500;

  /// The maximum number of nodes in a cluster. Every node replicates the catalog, and a Raft group
  /// cannot have more members.
  public static final int NODE_COUNT_MAX = 62;

  public static final int FLAG_NAME_LENGTH_MAX = 64;

  /// The maximum number of users in a cluster. Every node stores all of them.
  public static final int USER_COUNT_MAX = 1_000;

  /// The maximum number of tables on which a user has privileges by name.
  public static final int USER_RIGHT_COUNT_MAX = 50;

  public static final int FLAG_VALUE_SIZE_MAX = 1 << 10;

  public static final int LOCK_NAME_LENGTH_MAX = 200;

  /// The maximum length of the owner name of a lock holder or waiter.
  public static final int LOCK_OWNER_LENGTH_MAX = 200;

  /// The maximum number of holders of a semaphore.
  public static final int LOCK_PERMITS_MAX = 10_000;

  /// The maximum number of holding and waiting claims across all locks.
  public static final int LOCK_CLAIM_COUNT_MAX = 100_000;

  /// The maximum number of locks in one page of a listing.
  public static final int LOCK_PAGE_COUNT_MAX = 1_000;

  public static final long LEASE_MILLIS_MIN = 500;
  public static final long LEASE_MILLIS_MAX = 3_600_000;

  /// The maximum number of steps in a document change.
  public static final int CHANGE_STEP_COUNT_MAX = 100;

  /// The maximum size of the old or new value that a write returns.
  public static final int RETURNED_VALUE_SIZE_MAX = 64 << 10;

  /// The maximum number of comparisons in a filter.
  public static final int FILTER_COMPARISON_COUNT_MAX = 32;

  /// The maximum size of a filter, in JSON and as it is sent.
  public static final int FILTER_SIZE_MAX = 8 << 10;

  /// The maximum number of keys that a transaction reads or writes.
  public static final int TRANSACTION_KEY_COUNT_MAX = 500;

  /// The maximum combined size of the keys and values of a transaction.
  public static final int TRANSACTION_SIZE_MAX = 2 << 20;

  /// The maximum nesting depth of objects and arrays in a document.
  public static final int DOCUMENT_DEPTH_MAX = 32;

  private Limits() {}
}
