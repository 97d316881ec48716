package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to the client core. Each call ends with exactly one [Reply], at the latest when it
/// times out.
public sealed interface Call
    permits Call.OfTable, TableBoundCall, Call.OfCatalog, Call.OfCluster, LockCall, BackupCall {
  /// Returns the time limit from submission to reply, including retries.
  long timeoutNanos();

  /// Returns the name of this call in traces and timers, or null if it is not reported, as for
  /// catalog changes and background work. A batch has the name of the operation on its items.
  default @Nullable String operationName() {
    return switch (this) {
      case Get unused -> "get";
      case GetMany unused -> "get";
      case Scan unused -> "scan";
      case Query unused -> "query";
      case SliceScan unused -> null;
      case SelectiveRead selective -> selective.read().operationName();
      case Put unused -> "put";
      case PutMany unused -> "put";
      case Delete unused -> "delete";
      case Update unused -> "change";
      case Transact unused -> "commit";
      case Named named -> named.write().operationName();
      case TableBoundCall bound -> bound.call().operationName();
      case LockCall.Acquire unused -> "lock";
      case LockCall.Release unused -> "unlock";
      case LockCall.Renew unused -> null;
      case LockCall.ListLocks unused -> null;
      case ReadChanges unused -> null;
      case Explain unused -> null;
      case GetConflicts unused -> null;
      case CutTable unused -> null;
      case ChooseLeader unused -> null;
      case GetTable unused -> null;
      case RecallTable unused -> null;
      case OfNodes unused -> null;
      case OfIndex unused -> null;
      case OfCatalog unused -> null;
      case OfCluster unused -> null;
      case BackupCall unused -> null;
    };
  }

  /// A call that addresses one table, which must exist.
  sealed interface OfTable extends Call {
    String table();
  }

  /// A table call that only nodes submit.
  sealed interface OfNodes extends OfTable permits MigrationCall, ConfinedCall {}

  /// A call that reports on an index of a table.
  sealed interface OfIndex extends OfTable permits IndexCall {}

  /// A call that reads or writes items of a table.
  sealed interface OfItems extends OfTable {}

  /// A call that reads items with the given [ReadTerms].
  sealed interface ItemRead extends OfItems
      permits Get, GetMany, Scan, SliceScan, SelectiveRead, Query {
    ReadTerms terms();

    @Override
    default long timeoutNanos() {
      return terms().timeoutNanos();
    }
  }

  /// A call that writes items with the given [WriteTerms].
  sealed interface ItemWrite extends OfItems {
    WriteTerms terms();

    /// Returns the same write with other terms.
    ItemWrite withTerms(WriteTerms terms);

    /// Returns the total size in bytes of the values that this write carries. Document changes are
    /// not values.
    long valueBytes();

    @Override
    default long timeoutNanos() {
      return terms().timeoutNanos();
    }
  }

  /// A call that writes one item, alone or as a [Part] of a transaction.
  ///
  /// The methods describe the write to the code that validates, sends, buffers or traces it.
  sealed interface SingleWrite extends ItemWrite {
    Key key();

    Condition condition();

    /// Returns the value that replaces the item's value, or null if the write carries none.
    @Nullable Value newValue();

    /// Returns the change that is applied to the item's document, or null if there is none. A write
    /// with neither a change nor a new value deletes the item.
    @Nullable DocumentChange documentChange();

    /// Returns the operation that is sent to a table's node, without the table's default TTL.
    Operation.Write operation(Bytes encodedKey, TableSpec spec);

    @Override
    default long valueBytes() {
      Value value = newValue();
      return value == null ? 0 : value.bytes().length();
    }
  }

  /// A call that changes the catalog. Records for specific changes remain for released
  /// applications.
  sealed interface OfCatalog extends Call
      permits AdminCall, ReplicaChange, Change, GrantClient, CreateTable, DropTable {
    CatalogChange change();
  }

  /// A call that reads the metadata or status of the cluster.
  sealed interface OfCluster extends Call {}

  /// Changes the catalog: tables, indexes, flags, replicas. The reply to most is [Reply.Changed].
  record Change(CatalogChange change, long timeoutNanos) implements OfCatalog {
    public Change {
      requireGiven(change, "change");
      requireTime(timeoutNanos);
    }
  }

  record Get(String table, Key key, ReadTerms terms) implements ItemRead {
    public Get {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(terms, "terms");
    }
  }

  record Put(String table, Key key, Value value, Condition condition, WriteTerms terms)
      implements SingleWrite {
    public Put {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(value, "value");
      requireGiven(condition, "condition");
      requireGiven(terms, "terms");
    }

    public Put(String table, Key key, Value value, Condition condition, long timeoutNanos) {
      this(table, key, value, condition, WriteTerms.within(timeoutNanos));
    }

    @Override
    public Put withTerms(WriteTerms terms) {
      return new Put(table, key, value, condition, terms);
    }

    @Override
    public Value newValue() {
      return value;
    }

    @Override
    public @Nullable DocumentChange documentChange() {
      return null;
    }

    @Override
    public Operation.Write operation(Bytes encodedKey, TableSpec spec) {
      requireGiven(encodedKey, "encodedKey");
      requireGiven(spec, "spec");
      return new Operation.Put(encodedKey, condition, value, terms.expiresAtMillis());
    }
  }

  record Delete(String table, Key key, Condition condition, WriteTerms terms)
      implements SingleWrite {
    public Delete {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(condition, "condition");
      requireGiven(terms, "terms");
    }

    public Delete(String table, Key key, Condition condition, long timeoutNanos) {
      this(table, key, condition, WriteTerms.within(timeoutNanos));
    }

    @Override
    public Delete withTerms(WriteTerms terms) {
      return new Delete(table, key, condition, terms);
    }

    @Override
    public @Nullable Value newValue() {
      return null;
    }

    @Override
    public @Nullable DocumentChange documentChange() {
      return null;
    }

    @Override
    public Operation.Write operation(Bytes encodedKey, TableSpec spec) {
      requireGiven(encodedKey, "encodedKey");
      requireGiven(spec, "spec");
      return new Operation.Delete(encodedKey, condition);
    }
  }

  /// Modifies a document on the server, without a prior read. Leaderless tables do not support it.
  record Update(String table, Key key, DocumentChange change, Condition condition, WriteTerms terms)
      implements SingleWrite {
    public Update {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(change, "change");
      requireGiven(condition, "condition");
      requireGiven(terms, "terms");
    }

    @Override
    public Update withTerms(WriteTerms terms) {
      return new Update(table, key, change, condition, terms);
    }

    @Override
    public @Nullable Value newValue() {
      return null;
    }

    @Override
    public DocumentChange documentChange() {
      return change;
    }

    @Override
    public Operation.Write operation(Bytes encodedKey, TableSpec spec) {
      requireGiven(encodedKey, "encodedKey");
      requireGiven(spec, "spec");
      Integer sizeMax = TableOptions.MAX_VALUE_SIZE.of(spec);
      return new Operation.Update(
          encodedKey, condition, change, sizeMax == null ? Limits.VALUE_SIZE_MAX : sizeMax);
    }
  }

  /// Reads and writes items of several keys, tables and partitions atomically. Leaderless tables do
  /// not support it. The reply is a [Reply.Written]: either applied, with the version of the write
  /// at the coordinator, or [Outcome.Aborted], whose step is the index of a part.
  record Transact(List<Part> parts, WriteTerms terms) implements ItemWrite {
    public Transact {
      parts = requireAllGiven(parts, "parts");
      requireGiven(terms, "terms");
      Invariant.require(!parts.isEmpty(), "a transaction must have at least one item%s", "");
    }

    /// Returns the part whose partition coordinates the transaction by default: the first part that
    /// writes a key, or else deletes a range, or else reads a key. Coordinating at a written key
    /// minimizes the cost of contention for that key.
    public Part home() {
      for (Part part : parts) {
        if (part.write() != null) {
          return part;
        }
      }
      return parts.stream()
          .filter(RangePart::isDelete)
          .findFirst()
          .or(() -> parts.stream().filter(part -> RangePart.of(part) == null).findFirst())
          .orElse(parts.getFirst());
    }

    @Override
    public String table() {
      return home().table();
    }

    /// Describes an abort together with the key that caused it, as in `'tv' of table stock: count
    /// would be -1`. A conflict with other transactions has an empty description.
    public String why(Outcome.Aborted aborted) {
      requireGiven(aborted, "aborted");
      if (aborted.step() < 0 || aborted.step() >= parts.size()) {
        return aborted.why();
      }
      Part part = parts.get(aborted.step());
      String why = aborted.isCollision() ? "the condition is not satisfied" : aborted.why();
      RangePart range = RangePart.of(part);
      return range == null
          ? Text.format("'%s' of table %s: %s", part.key(), part.table(), why)
          : range.describe() + ": " + why;
    }

    /// Returns whether no part of the transaction depends on an earlier read, so that a retry can
    /// send the same parts.
    public boolean readsNothing() {
      return parts.stream()
          .allMatch(part -> part.read() instanceof Condition.Always || RangePart.isDelete(part));
    }

    @Override
    public Transact withTerms(WriteTerms terms) {
      return new Transact(parts, terms);
    }

    @Override
    public long valueBytes() {
      return parts.stream()
          .map(Part::write)
          .mapToLong(write -> write == null ? 0 : write.valueBytes())
          .sum();
    }
  }

  /// The part of a [Transact] that concerns one key, or that carries a [RangePart].
  ///
  /// @param read the condition that the item is still as the caller read it. If it fails, the
  ///   caller can read again and retry the transaction
  /// @param write a put, delete or update of the key, or null if the key was only read. Its own
  ///   condition is a requirement of the application
  record Part(String table, Key key, Condition read, @Nullable ItemWrite write) {
    public Part {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(read, "read");
      Invariant.require(
          write == null || write instanceof SingleWrite, "no write of one item: %s", write);
      Invariant.require(
          !(read instanceof Condition.Fenced), "only writes are fenced, not what was read%s", "");
    }

    /// Returns [#write], which concerns a single item, or null if the key was only read.
    public @Nullable SingleWrite singleWrite() {
      return (SingleWrite) write;
    }

    /// Returns a part that writes without depending on an earlier read.
    public static Part of(Put put) {
      requireGiven(put, "put");
      return new Part(put.table(), put.key(), new Condition.Always(), put);
    }

    /// See [#of(Put)].
    public static Part of(Delete delete) {
      requireGiven(delete, "delete");
      return new Part(delete.table(), delete.key(), new Condition.Always(), delete);
    }

    /// See [#of(Put)].
    public static Part of(Update update) {
      requireGiven(update, "update");
      return new Part(update.table(), update.key(), new Condition.Always(), update);
    }
  }

  /// Reads a batch of items. Each item has its own reply.
  record GetMany(String table, List<Key> keys, ReadTerms terms) implements ItemRead {
    public GetMany {
      requireGiven(table, "table");
      keys = requireAllGiven(keys, "keys");
      requireGiven(terms, "terms");
    }
  }

  /// Writes a batch of items. Each item has its own reply, and the batch is not atomic.
  record PutMany(String table, List<Entry> entries, WriteTerms terms) implements ItemWrite {
    public PutMany {
      requireGiven(table, "table");
      entries = requireAllGiven(entries, "entries");
      requireGiven(terms, "terms");
    }

    public PutMany(String table, List<Entry> entries, long timeoutNanos) {
      this(table, entries, WriteTerms.within(timeoutNanos));
    }

    @Override
    public PutMany withTerms(WriteTerms terms) {
      return new PutMany(table, entries, terms);
    }

    @Override
    public long valueBytes() {
      return entries.stream().mapToLong(entry -> entry.value().bytes().length()).sum();
    }
  }

  /// An item of a [PutMany].
  record Entry(Key key, Value value, Condition condition) {
    public Entry {
      requireGiven(key, "key");
      requireGiven(value, "value");
      requireGiven(condition, "condition");
    }

    public static Entry of(Key key, Value value) {
      return new Entry(key, value, new Condition.Always());
    }
  }

  /// A write whose operation ID the caller supplies, so that any client can retry it and it is
  /// applied at most once. The reply covers only this call: a failure does not imply that an
  /// earlier call with the same ID failed.
  ///
  /// @param write a put, delete, update, transaction or batch of puts. Put `i` of a batch, counted
  ///   from 0, uses the operation's sequence number plus `i`
  /// @param operation an ID under a client ID that was granted to the caller; see [GrantClient]
  /// @param age the time since the first attempt
  record Named(Call write, OperationId operation, AttemptAge age) implements OfItems {
    /// Creates a write whose caller does not specify whether it was sent before.
    public Named(Call write, OperationId operation) {
      this(write, operation, AttemptAge.UNKNOWN);
    }

    public Named {
      requireGiven(write, "write");
      requireGiven(operation, "operation");
      requireGiven(age, "age");
      Invariant.require(
          write instanceof ItemWrite, "only writes of items have names, not %s", write);
      Invariant.require(operation.client() != 0, "a name without a client%s", "");
    }

    @Override
    public String table() {
      return ((ItemWrite) write).table();
    }

    @Override
    public long timeoutNanos() {
      return write.timeoutNanos();
    }
  }

  /// Requests a client ID with the given lifetime from the catalog, for use in operation IDs.
  record GrantClient(long lifetimeMillis, long timeoutNanos) implements OfCatalog {
    public GrantClient {
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.GrantClient(lifetimeMillis);
    }
  }

  /// Reads a page of the items in a range. Each partition is read at the requested level. The
  /// partitions and pages are read at different times, so they are not a consistent snapshot.
  record Scan(String table, ScanRange range, PageRequest page, ReadTerms terms)
      implements ItemRead {
    public Scan {
      requireGiven(table, "table");
      requireGiven(range, "range");
      requireGiven(page, "page");
      requireGiven(terms, "terms");
    }
  }

  /// Reads a page of the items in an index range, in index order. All partitions are queried, each
  /// at the requested level.
  record Query(String table, IndexRange range, PageRequest page, ReadTerms terms)
      implements ItemRead {
    public Query {
      requireGiven(table, "table");
      requireGiven(range, "range");
      requireGiven(page, "page");
      requireGiven(terms, "terms");
    }
  }

  /// Reads the next changes of one partition, in order, from any replica. The reply is a
  /// [Reply.PartitionChanges].
  ///
  /// @param after a position from an earlier reply, or one that [Operation.ReadChanges] defines
  /// @param sizeMax the size limit in bytes, which a single change may exceed
  /// @param waitMillis how long a node waits for a change; -1 to confirm an empty page instead
  record ReadChanges(
      String table,
      PartitionId partition,
      Bytes after,
      int sizeMax,
      int waitMillis,
      long timeoutNanos)
      implements OfTable {
    public ReadChanges {
      requireGiven(table, "table");
      requireGiven(partition, "partition");
      requireGiven(after, "after");
      requireTime(timeoutNanos);
    }
  }

  /// Explains what a scan would do, and why. Nothing is read.
  record Explain(String table, ScanRange range, long timeoutNanos) implements OfTable {
    public Explain {
      requireGiven(table, "table");
      requireGiven(range, "range");
      requireTime(timeoutNanos);
    }
  }

  /// Reads the status of every member of the cluster.
  record GetStatus(long timeoutNanos) implements OfCluster {
    public GetStatus {
      requireTime(timeoutNanos);
    }
  }

  /// Lists the most recently detected values that lost to concurrent writes in a last-writer-wins
  /// table, as far as the replicas' conflict ledgers retain them. The reply lists the nodes that
  /// did not respond, because conflicts that only they recorded are missing.
  ///
  /// @param key the key whose conflicts to list; null for all keys
  record GetConflicts(String table, @Nullable Key key, int countMax, long timeoutNanos)
      implements OfTable {
    public GetConflicts {
      requireGiven(table, "table");
      requireTime(timeoutNanos);
    }
  }

  /// Creates a table.
  ///
  /// @param spec a definition with all defaults resolved; see [TableSpec#forNodes]
  record CreateTable(TableSpec spec, long timeoutNanos) implements OfCatalog {
    public CreateTable {
      requireGiven(spec, "spec");
      Invariant.require(
          spec.isComplete(), "the number of replicas or partitions is open: %s", spec);
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.CreateTable(spec);
    }
  }

  record DropTable(String table, long timeoutNanos) implements OfCatalog {
    public DropTable {
      requireGiven(table, "table");
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.DropTable(table);
    }
  }

  /// Pre-splits a range table into partitions. Fails with [Failure.Reason#TABLE_EXISTS] if it
  /// already has partitions.
  record CutTable(String table, List<Bytes> splitAt, long timeoutNanos) implements OfTable {
    public CutTable {
      requireGiven(table, "table");
      splitAt = requireAllGiven(splitAt, "splitAt");
      TableSpec.requireRising(splitAt);
      requireTime(timeoutNanos);
    }
  }

  /// Transfers the leadership of a table's partitions to a node, without losing a write.
  record ChooseLeader(String table, NodeId node, long timeoutNanos) implements OfTable {
    public ChooseLeader {
      requireGiven(table, "table");
      requireGiven(node, "node");
      requireTime(timeoutNanos);
    }
  }

  /// A call that changes the replicas of a partition, or the progress of such a change.
  sealed interface ReplicaChange extends OfCatalog {}

  /// Moves a replica of a partition to another node. The reply arrives when the move has started.
  ///
  /// @param lost whether the source node is permanently lost
  record MoveReplica(PartitionId partition, NodeId from, NodeId to, boolean lost, long timeoutNanos)
      implements ReplicaChange {
    public MoveReplica {
      requireGiven(partition, "partition");
      requireGiven(from, "from");
      requireGiven(to, "to");
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.MoveReplica(partition, from, to, lost);
    }
  }

  /// Discards a replica of a leaderless partition and rebuilds it on the same node. The reply
  /// arrives when the rebuild has started; the catalog shows when it has finished.
  ///
  /// @param origin the origin of the replica to discard
  /// @param forced whether to proceed even if acknowledged writes may be lost
  record RebuildReplica(
      PartitionId partition, NodeId node, long origin, boolean forced, long timeoutNanos)
      implements ReplicaChange {
    public RebuildReplica {
      requireGiven(partition, "partition");
      requireGiven(node, "node");
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.RebuildReplica(partition, node, origin, forced);
    }
  }

  /// Cancels a move that is still in the given epoch, unless the replica has already arrived.
  record CancelMove(PartitionId partition, long epoch, long timeoutNanos) implements ReplicaChange {
    public CancelMove {
      requireGiven(partition, "partition");
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.AdvanceMove(partition, epoch, true);
    }
  }

  /// Reads the latest catalog, or any node's copy if the catalog has no leader.
  record GetCatalog(long timeoutNanos) implements OfCluster {
    public GetCatalog {
      requireTime(timeoutNanos);
    }
  }

  /// Returns the client's cached catalog. A node is queried only if no catalog is cached yet.
  record RecallCatalog(long timeoutNanos) implements OfCluster {}

  /// Lists the users of the cluster, without their tokens. Restricted to administrators.
  record GetUsers(long timeoutNanos) implements OfCluster {
    public GetUsers {
      requireTime(timeoutNanos);
    }
  }

  /// A table from the latest catalog, or from any node's copy if the catalog has no leader.
  record GetTable(String table, long timeoutNanos) implements OfTable {
    public GetTable {
      requireGiven(table, "table");
      requireTime(timeoutNanos);
    }
  }

  /// Returns a table from the cached catalog, which is usually at most two seconds old, without
  /// querying a node.
  record RecallTable(String table, long timeoutNanos) implements OfTable {
    public RecallTable {
      requireGiven(table, "table");
      requireTime(timeoutNanos);
    }
  }

  static void requireTime(long timeoutNanos) {
    Invariant.require(timeoutNanos > 0, "the timeout must be positive: %d ns", timeoutNanos);
  }
}
