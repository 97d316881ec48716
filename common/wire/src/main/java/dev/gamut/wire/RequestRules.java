package dev.gamut.wire;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.gamut.base.Text;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Decides which requests a table accepts, from their shape and the table's specification alone.
///
/// This is the only copy of these rules. Nodes admit requests with [#admit], clients and gateways
/// apply the rules for calls that they implement themselves, and the check before a conversion runs
/// all of them through [#check]. Every method returns null for what is accepted.
@CheckReturnValue
public final class RequestRules {
  private static final String COUNT_ELSEWHERE = ": use a consensus or single-leader table instead";

  private static final String OWN_QUORUM = "requests that specify a quorum";
  private static final String CONDITIONAL = "conditional writes";
  private static final String FENCED = "writes with a fencing token";
  private static final String UPDATES = "in-place document updates";
  private static final Rejection EXTENDED_WRITES =
      Rejection.of(
          "writes with a field condition or a returned value",
          "this table does not totally order its writes, so it supports neither field conditions"
              + " nor returned values: use a consensus, single-leader or local table");

  private RequestRules() {}

  /// Why a table rejects a request.
  ///
  /// @param requests the class of requests that the rule rejects, as a plural noun phrase
  /// @param response what the caller receives
  public record Rejection(String requests, Result.Refused response) {
    private static Rejection of(String requests, String message) {
      return new Rejection(requests, Result.Refused.of(Result.Reason.BAD_REQUEST, message));
    }

    private static @Nullable Rejection ofFault(String requests, @Nullable String fault) {
      return fault == null ? null : of(requests, fault);
    }
  }

  /// Returns why a table would reject an application's call, or null if it would accept it. This
  /// covers the rules of clients and gateways as well as those of nodes.
  public static @Nullable Rejection check(TableUse use, TableSpec table) {
    Rejection byInterface = use.api() == ClientApi.REDIS ? redis(table) : null;
    if (byInterface != null || use.api() == ClientApi.NODE || use.api() == ClientApi.PROBE) {
      return byInterface;
    }
    RequestShape shape = use.shape();
    return switch (use.intent()) {
      case EXPLICIT -> shape.kind().isScan() ? scan(shape, table) : admit(shape, table);
      case ALL_ACKNOWLEDGED, INTERNAL, BATCH, REVALIDATE, WATCH, DIVISIBLE -> null;
      case ONE_PARTITION -> onePartition(table);
      case TRANSACTIONAL_BATCH, CONSISTENT_READ -> transactions(table);
      case REPLACE -> shape.kind() == Kind.PUT && hasCounters(table) ? counter(shape) : null;
      case MERGE -> readModifyWrite(table, true);
      case HASH_CURSOR -> hashCursor(table);
      case IDEMPOTENCY_KEY -> {
        Rejection byKey = idempotencyKey(table);
        yield byKey == null ? admit(shape, table) : byKey;
      }
    };
  }

  /// Returns why a table rejects a single request, or null if it accepts it. A node checks this
  /// before it passes the request to a replica.
  public static @Nullable Rejection admit(RequestShape shape, TableSpec table) {
    Rejection rejection = levels(shape, table);
    if (rejection == null) {
      rejection = quorum(shape, table);
    }
    if (rejection != null) {
      return rejection;
    }
    boolean isOrdered = table.strategy().ordersWrites();
    return switch (shape.kind()) {
      case OTHER, GET -> null;
      case SCAN, RANGE_SCAN, QUERY -> isOrdered ? null : oneReplicaRead(shape);
      case READ_CHANGES ->
          Rejection.ofFault("reads of the change feed", FollowedTables.fault(table));
      case TRANSACTION -> transactions(table);
      case BATCH -> onePartition(table);
      case PUT, DELETE, ADD, EXPIRING_NUMBER_UPDATE, NUMBER_UPDATE, FIELD_UPDATE ->
          isOrdered ? null : unorderedWrite(shape, table);
      case EXTENDED_WRITE -> isOrdered ? null : EXTENDED_WRITES;
    };
  }

  private static @Nullable Rejection transactions(TableSpec table) {
    return Rejection.ofFault("transactions", TransactionTables.fault(table));
  }

  /// Returns whether a leaderless table runs a request through Paxos.
  public static boolean isDecided(RequestShape shape, TableSpec table) {
    if (shape.kind() != Kind.GET) {
      return !shape.guard().isPlain();
    }
    return switch (shape.level()) {
      case LINEARIZABLE -> true;
      case OF_TABLE, BOUNDED, CAUSAL, SESSION -> table.quorums().conditionalOnly();
      case EVENTUAL, REGULAR, ATOMIC -> false;
    };
  }

  /// Returns how many replicas the client must query and compare to serve a scan at a consistency
  /// level, or 0 if one replica serves or rejects the scan on its own. The result can be 1, because
  /// only the client knows when one replica suffices for a strong level.
  public static int scanReaders(TableSpec table, Level.Kind level, int quorum) {
    Quorums quorums = table.quorums();
    int count = table.replicaCount();
    if (!table.strategy().hasQuorums() || quorum > count || !offer(table, level).isOffered()) {
      return 0;
    }
    int asked = quorum > 1 ? quorum : 0;
    return switch (level) {
      case REGULAR, BOUNDED -> Math.max(asked, GuaranteedCopies.regularReaders(table));
      case ATOMIC ->
          Math.max(asked, Math.max(quorums.write(), GuaranteedCopies.regularReaders(table)));
      case OF_TABLE, EVENTUAL, SESSION -> asked;
      case CAUSAL, LINEARIZABLE -> 0;
    };
  }

  /// Returns why a table rejects a scan between two partition keys, or null if it accepts it.
  public static @Nullable Rejection rangeScan(TableSpec table) {
    return table.partitionBy() == PartitionBy.RANGE
        ? null
        : Rejection.of(
            "range scans",
            "table '"
                + table.name()
                + "' is partitioned by hash and does not support range scans; scan a prefix or"
                + " the whole table, or use a table partitioned by range");
  }

  /// Returns the rejection of a read-modify-write on a table where it could lose a concurrent
  /// update, or else null.
  ///
  /// @param isMerging whether the caller supplies a function that merges concurrent values
  public static @Nullable Rejection readModifyWrite(TableSpec table, boolean isMerging) {
    ConflictPolicy conflict = table.quorums().conflict();
    boolean isMerged = isMerging && conflict == ConflictPolicy.SIBLINGS;
    if (!hasCounters(table) && (isMerged || !table.strategy().isOfSites())) {
      return null;
    }
    String instead =
        switch (conflict) {
          case COUNTER -> "it stores counters, so use counter(key).add(amount)";
          case SIBLINGS ->
              "several sites can update a value concurrently, so provide a merge function"
                  + " with Documents.merging()";
          case LAST_WRITER_WINS, ADD_WINS ->
              "several sites can update a value concurrently, and only the later update is"
                  + " retained: use read(key) and put(read, value) of Documents if that is"
                  + " acceptable, or merging() on a table whose conflict policy is siblings";
        };
    return Rejection.of(
        "read-modify-write updates of documents",
        Text.format(
            "table '%s' does not support read-modify-write updates: %s", table.name(), instead));
  }

  /// Returns why a table cannot serve as a Redis database, or null if it can.
  public static @Nullable Rejection redis(TableSpec table) {
    return table.strategy().ordersWrites()
        ? null
        : Rejection.of(
            "Redis commands",
            Text.format(
                "table %s is %s, but Redis commands require totally ordered writes: run"
                    + " gamut table alter %1$s --strategy consensus",
                table.name(), table.strategy().label()));
  }

  /// Returns the rejection of Redis commands that require a `consensus` or `single-leader` table
  /// with one partition, such as list and stream commands, or null if the table qualifies.
  public static @Nullable Rejection onePartition(TableSpec table) {
    boolean hasLog =
        table.strategy() == StrategyKind.CONSENSUS
            || table.strategy() == StrategyKind.SINGLE_LEADER;
    return hasLog && table.partitionCount() == 1
        ? null
        : Rejection.of(
            "Redis lists, streams, large collections and scripts with undeclared keys",
            Text.format(
                "table %s must be a consensus or single-leader table with one partition: run"
                    + " gamut table alter %1$s%s --partitions 1",
                table.name(), hasLog ? "" : " --strategy consensus"));
  }

  /// Returns why a table rejects the Redis command `SCAN`, whose cursor is a key hash, or null if
  /// it accepts it.
  public static @Nullable Rejection hashCursor(TableSpec table) {
    return table.partitionBy() == PartitionBy.HASH
        ? null
        : Rejection.of(
            "Redis SCAN commands",
            "SCAN requires a table partitioned by hash: use KEYS, or run gamut table alter "
                + table.name()
                + " --partition-by hash");
  }

  /// Returns why a table rejects a write that has an `Idempotency-Key` but no time of its first
  /// attempt, or null if it accepts it. Replicas without a shared log remember recent writes only
  /// in memory, so they could apply such a write twice.
  public static @Nullable Rejection idempotencyKey(TableSpec table) {
    return table.strategy().ordersWrites()
        ? null
        : Rejection.of(
            "writes with Idempotency-Key but without Gamut-Attempt-Age-Millis",
            Text.format(
                "Idempotency-Key alone cannot prevent duplicates in table '%s', which is leaderless"
                    + " or multi-leader: also send Gamut-Attempt-Age-Millis, with 0 for the first"
                    + " attempt and the time since then for a retry",
                table.name()));
  }

  /// Returns why a table rejects a scan, or null. The consistency level and each of its fallbacks
  /// are checked separately, because the client runs a separate scan for each.
  private static @Nullable Rejection scan(RequestShape shape, TableSpec table) {
    Rejection rejection = shape.kind() == Kind.RANGE_SCAN ? rangeScan(table) : null;
    for (Level.Kind level : shape.levels()) {
      if (rejection == null && scanReaders(table, level, shape.quorum()) == 0) {
        rejection =
            admit(new RequestShape(Kind.SCAN, Guard.NONE, level, 0, shape.quorum(), false), table);
      }
    }
    return rejection;
  }

  private static LevelOffer offer(TableSpec table, Level.Kind level) {
    return LevelOffer.of(table.strategy(), table.quorums(), level);
  }

  private static boolean hasCounters(TableSpec table) {
    return table.quorums().conflict() == ConflictPolicy.COUNTER;
  }

  private static @Nullable Rejection levels(RequestShape shape, TableSpec table) {
    for (Level.Kind level : shape.levels()) {
      LevelOffer offer = offer(table, level);
      if (!offer.isOffered()) {
        String offered = LevelOffer.levels(table.strategy(), table.quorums()).toString();
        return new Rejection(
            "reads at level " + Text.label(level),
            Result.Refused.of(
                Result.Reason.LEVEL_NOT_OFFERED,
                Text.format(
                    "%s is not for this table: %s; it offers %s",
                    Text.label(level),
                    offer.how() + transactionHint(level),
                    offered.toLowerCase(Locale.ROOT))));
      }
    }
    return null;
  }

  private static @Nullable Rejection quorum(RequestShape shape, TableSpec table) {
    int quorum = shape.quorum();
    int replicas = table.replicaCount();
    if (quorum == 0) {
      return null;
    }
    if (!table.strategy().hasQuorums()) {
      return Rejection.of(
          OWN_QUORUM,
          "a quorum of "
              + quorum
              + " was specified, but only leaderless and multi-leader tables support request"
              + " quorums: omit the quorum");
    }
    if (quorum > replicas) {
      return Rejection.of(
          "requests with a quorum above " + replicas,
          Text.format(
              "invalid quorum %d for %d replicas: specify 1 to %d", quorum, replicas, replicas));
    }
    return isDecided(shape, table)
        ? Rejection.of(
            OWN_QUORUM, "this operation always uses a majority of the replicas: omit the quorum")
        : null;
  }

  /// Returns why one replica of a leaderless table cannot serve a scan or query, or null. The
  /// replica reads only its own data, so it cannot provide a quorum or a strong consistency level.
  private static @Nullable Rejection oneReplicaRead(RequestShape shape) {
    String reads = shape.kind() == Kind.QUERY ? "index queries" : "scans";
    if (shape.quorum() > 1) {
      return Rejection.of(
          reads + " with a quorum", "a query of this table reads one replica: omit the quorum");
    }
    for (Level.Kind level : shape.levels()) {
      if (!isServedByOneReplica(level)) {
        return new Rejection(
            reads + " at level " + Text.label(level),
            Result.Refused.of(
                Result.Reason.LEVEL_NOT_OFFERED,
                "a query of this table reads one replica, so it supports only [eventual, session];"
                    + " a scan of a leaderless table also supports [bounded, regular, atomic],"
                    + " unless the quorums are sloppy"
                    + transactionHint(level)));
      }
    }
    return null;
  }

  /// Returns text to add to the rejection of a consistency level. A linearizable read may be part
  /// of a transaction, whose caller cannot choose another level.
  private static String transactionHint(Level.Kind level) {
    return level == Level.Kind.LINEARIZABLE
        ? " (transactions require a consensus or single-leader table)"
        : "";
  }

  private static boolean isServedByOneReplica(Level.Kind level) {
    return switch (level) {
      case EVENTUAL, SESSION, OF_TABLE -> true;
      case LINEARIZABLE, BOUNDED, CAUSAL, REGULAR, ATOMIC -> false;
    };
  }

  /// Returns why a leaderless or multi-leader table rejects a write, or null if it accepts it.
  private static @Nullable Rejection unorderedWrite(RequestShape shape, TableSpec table) {
    if (hasCounters(table)) {
      return counter(shape);
    }
    if (shape.kind().isUpdate()) {
      return Rejection.of(
          shape.kind() == Kind.ADD ? "numeric increments" : UPDATES,
          "this table does not totally order its writes, so it cannot update a document in"
              + " place: read the document and write it back with the context of that read, or"
              + " use a table with --conflict counter to add to numbers");
    }
    Guard guard = shape.guard();
    if (table.strategy().isOfSites() && !guard.isPlain()) {
      return Rejection.of(
          guarded(guard),
          "a multi-leader table does not support conditional writes, because each site"
              + " accepts writes independently: write with the context of a read, or use a"
              + " consensus, single-leader or leaderless table");
    }
    if (guard == Guard.FENCE) {
      return Rejection.of(
          FENCED,
          "a leaderless table does not totally order its writes, so it cannot enforce"
              + " fencing tokens: store the data that the lock protects in a consensus table");
    }
    return table.quorums().conditionalOnly() && guard.isPlain()
        ? new Rejection(
            "unconditional writes",
            Result.Refused.of(
                Result.Reason.CONDITION_REQUIRED,
                "this table accepts only conditional writes: require that the key is absent"
                    + " or present, or has a given version or value; the context of a read is not"
                    + " a condition"))
        : null;
  }

  private static String guarded(Guard guard) {
    return switch (guard) {
      case CONTEXT -> "writes with the context of a read";
      case FENCE -> FENCED;
      case NONE, CONDITION -> CONDITIONAL;
    };
  }

  /// Returns why a counter table rejects a write, or null. It accepts only single increments and
  /// deletes. Each replica adds independently, so none can evaluate anything that depends on the
  /// total.
  private static @Nullable Rejection counter(RequestShape shape) {
    if (shape.kind() == Kind.PUT) {
      return Rejection.of(
          "puts",
          "this table stores counters, which support add and delete but not put: specify an"
              + " amount, as in `gamut update TABLE KEY --add 1`");
    }
    if (shape.guard() == Guard.CONTEXT) {
      return Rejection.of(
          guarded(Guard.CONTEXT),
          "a replicated counter does not accept the context of a read: to add or delete, omit the"
              + " context");
    }
    if (shape.guard() != Guard.NONE) {
      return Rejection.of(
          guarded(shape.guard()),
          shape.kind() == Kind.DELETE
              ? "a counter cannot be deleted conditionally, because replicas can add to"
                  + " it concurrently: omit the condition"
              : "a replicated counter does not support conditions" + COUNT_ELSEWHERE);
    }
    Rejection update = Rejection.ofFault(UPDATES, counterUpdateFault(shape.kind()));
    // Replicas remember only for a while whether an amount was counted.
    return update != null || !shape.isUndated()
        ? update
        : Rejection.of(
            "writes with an operation id but no attempt age",
            "a counter write with an operation id must include the header"
                + " Gamut-Attempt-Age-Millis: the time since the first attempt that may have been"
                + " applied, or 0 if there is none");
  }

  private static @Nullable String counterUpdateFault(Kind kind) {
    return switch (kind) {
      case FIELD_UPDATE ->
          "this table stores counters, which have no fields: add to the item itself, as in"
              + " `gamut update TABLE KEY --add 1`";
      case EXPIRING_NUMBER_UPDATE ->
          "a replicated counter does not support a TTL: delete it explicitly";
      case NUMBER_UPDATE ->
          "a replicated counter accepts one amount per write, has no bounds and starts at 0"
              + COUNT_ELSEWHERE;
      default -> null;
    };
  }
}
