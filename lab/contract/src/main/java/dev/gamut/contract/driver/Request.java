package dev.gamut.contract.driver;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A call in terms that all interfaces share. Tokens have the text form of the HTTP API.
///
/// A `session` is null outside a session, empty for a new session, and otherwise a token. A
/// `quorum` of 0 and an empty `level` select the default.
public sealed interface Request {

  /// The indexed field. It is 1 in every document.
  String INDEXED_FIELD = "g";

  /// The user of [ContractTarget#userDrivers].
  String USER = "user";

  /// The argument of [Path#LOST_VALUES] for the writes that failovers lost.
  String LOSSES = "losses";

  /// The argument of [Path#LOST_VALUES] for the conflict log.
  String CONFLICTS = "conflicts";

  /// The argument of [Path#FEED] for the current position.
  String NOW = "now";

  /// The option of [Verb#MIGRATE] that cancels it after some milliseconds. The result is a
  /// rejection unless the cutover comes first.
  String CANCEL_AFTER = "cancelAfterMillis";

  /// The option of a command that lets it proceed although unreachable nodes could form a quorum.
  String FORCE = "force";

  /// A feature flag that is on for everyone if [ContractTarget#hasAllVariants].
  String FLAG = "lite";

  /// A way to read. Paths other than `GET`, `BATCH` and `READ_ALL` cover the table and follow all
  /// pages.
  enum Path {
    GET,
    BATCH,
    /// Reads the keys as one read-only transaction. Its level is always `linearizable`.
    READ_ALL,
    /// Reads the keys with the prefix `argument`, or those of a half-open range such as `k2-k5`. A
    /// slash precedes a sort key.
    SCAN,
    /// Returns the number of items as [ContractResult#token].
    COUNT,
    /// Queries the index that `argument` names for the value 1.
    QUERY,
    EXPORT,
    /// Reads a snapshot, a backup or the result of an SQL query. If `argument` is not empty, a
    /// driver that can restore the result retains it, and identifies it in [ContractResult#token].
    SNAPSHOT,
    /// Polls from the position in `argument`, or from the start if that is empty, until the feed
    /// reports that it has caught up. Returns one item per change, in order, and the next position
    /// as [ContractResult#token].
    FEED,
    /// Returns one item per value in the list that `argument` names, including those from before a
    /// migration. Fails as unavailable if the list is incomplete.
    LOST_VALUES
  }

  /// A read that requests receipts. `level` has the syntax of `--level`.
  record Read(
      String table,
      Path path,
      List<String> keys,
      String argument,
      String level,
      int quorum,
      @Nullable String session,
      ReadSelection selection)
      implements Request {
    /// Creates an ascending read without a filter.
    public Read(
        String table,
        Path path,
        List<String> keys,
        String argument,
        String level,
        int quorum,
        @Nullable String session) {
      this(table, path, keys, argument, level, quorum, session, ReadSelection.ALL);
    }

    /// Returns false for a key outside the range of a scan.
    public boolean covers(String key) {
      if (path != Path.SCAN) {
        return true;
      }
      String[] bounds = argument.split("-", 2);
      return bounds.length == 1
          ? key.startsWith(argument)
          : bounds[0].compareTo(key) <= 0 && key.compareTo(bounds[1]) < 0;
    }
  }

  /// How the mutations of a write are sent. A batch contains only puts.
  enum Form {
    SINGLE,
    BATCH,
    TRANSACTION,
    /// Deletes the [Write#rangePrefix], which only the keys of the mutations have.
    RANGE
  }

  /// A write that requests receipts. Without an `attempt`, the driver chooses the operation ID.
  record Write(
      String table,
      Form form,
      List<Mutation> mutations,
      int quorum,
      @Nullable String session,
      @Nullable Attempt attempt,
      @Nullable Witness witness)
      implements Request {
    /// Creates a write to one table.
    public Write(
        String table,
        Form form,
        List<Mutation> mutations,
        int quorum,
        @Nullable String session,
        @Nullable Attempt attempt) {
      this(table, form, mutations, quorum, session, attempt, null);
    }

    /// Returns the prefix that a [Form#RANGE] deletes: its first key without the last character.
    public String rangePrefix() {
      String key = mutations.getFirst().key();
      return key.substring(0, key.length() - 1);
    }
  }

  /// The first or last part of a transaction, which adds 1 to a new key of another table.
  record Witness(String table, String key, boolean isFirst) {}

  /// What a mutation does with its `value`.
  enum Action {
    /// Writes a JSON document.
    PUT,
    /// Sets the field `v` to that of the document. Without a TTL, it retains the expiration time.
    CHANGE,
    /// Deletes an item or resets a counter.
    DELETE,
    /// Adds an integer, and returns the sum as the item's value.
    INCREMENT,
    /// Only evaluates its guard, as part of a transaction.
    CHECK,
    /// Restores, without `--overwrite`, the lost value whose version is the `token`.
    RESTORE
  }

  /// What a mutation depends on. Its `token` is the context, version, value or fence (`lock:17`).
  enum Guard {
    NONE,
    CONTEXT,
    ABSENT,
    PRESENT,
    VERSION,
    VALUE,
    /// Requires that the field `v` equals that of the document in the token. A change with this
    /// guard addresses its field by a path of segments.
    FIELDS,
    FENCE;

    /// Returns whether the item must be the one that an earlier read returned.
    public boolean isComparison() {
      return this == VERSION || this == VALUE || this == FIELDS;
    }
  }

  /// The state of its item that a single write returns, as [ContractResult.Item#before].
  enum Returns {
    NOTHING,
    OLD,
    NEW
  }

  /// A write of one key. A `ttlMillis` of 0 selects the table's TTL.
  record Mutation(
      String key,
      Action action,
      String value,
      Guard guard,
      String token,
      long ttlMillis,
      Returns returns) {
    /// Creates a write that returns nothing.
    public Mutation(
        String key, Action action, String value, Guard guard, String token, long ttlMillis) {
      this(key, action, value, guard, token, ttlMillis, Returns.NOTHING);
    }

    /// Returns a copy that returns the given state of its item.
    public Mutation returning(Returns state) {
      return new Mutation(key, action, value, guard, token, ttlMillis, state);
    }

    /// Returns whether it has a field condition or returns its item.
    public boolean isExtended() {
      return guard == Guard.FIELDS || returns != Returns.NOTHING;
    }
  }

  /// An attempt with the operation ID `client.sequence`. `ageMillis` is 0 for the first attempt,
  /// and -1 if the age is omitted.
  record Attempt(String client, long sequence, long ageMillis) {}

  /// Obtains a client ID, as [ContractResult#token]. It is used only with drivers of the same
  /// class.
  record NewClient() implements Request {}

  /// An administrative action. Table options have the names of the HTTP API.
  enum Verb {
    CREATE,
    ALTER,
    /// Changes options that require a copy, and waits for the cutover.
    MIGRATE,
    DROP,
    /// Has the option `to`.
    RENAME,
    /// Has the options `name` and `scope` (`local` or `global`).
    CREATE_INDEX,
    /// Starts to move a replica. Has the options `partition` (an index), `from` and `to`.
    MOVE,
    /// Starts to rebuild a replica, without force. Has the options `partition` and `node`.
    REBUILD,
    /// Replaces the table with the `backup` that the same driver retained.
    RESTORE,
    /// Lets [#USER] read and write the table.
    GRANT,
    /// Removes all privileges of [#USER] on the table.
    REVOKE,
    /// Returns what remains of the token `session` after the session has used many other tables.
    OVERFLOW_SESSION,
    /// Has the option `name`.
    DROP_INDEX,
    /// Transfers the leadership of every partition to the `node`.
    FAILOVER,
    /// Releases by force the holder of the `lock` that has the fencing `token`.
    REVOKE_LOCK,
    /// Returns one item per waiter of the `lock`, in order. Its key is the name of the driver.
    LIST_WAITERS,
    /// Acquires the `lock` for `leaseMillis`, and never renews or releases it. `number` is random.
    ABANDON_LOCK,
    /// Returns one item per replica set, whose values are its nodes. A moving partition has two
    /// sets. A replica that is being rebuilt has a version that is not empty.
    DESCRIBE
  }

  /// A command on a table.
  record Command(String table, Verb verb, Map<String, String> options) implements Request {}

  /// Acquires a lock within `waitMillis`, and returns the fencing token as [ContractResult#token].
  record Acquire(String lock, long leaseMillis, long waitMillis, int permits) implements Request {
    /// Acquires an exclusive lock.
    public Acquire(String lock, long leaseMillis, long waitMillis) {
      this(lock, leaseMillis, waitMillis, 1);
    }
  }

  /// Releases a lock that the same driver acquired. Succeeds only if it was still held.
  record Release(String lock, String token) implements Request {}
}
