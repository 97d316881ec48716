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
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to the client. Each ends with one [Reply], at the latest when it times out.
public sealed interface Call
    permits Call.OfTable, TableBoundCall, Call.OfCatalog, Call.OfCluster, LockCall, BackupCall {
  /// Time from the submission to the reply, retries included.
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
      case OfCatalog unused -> null;
      case OfCluster unused -> null;
      case BackupCall unused -> null;
    };
  }

  /// Is for one table, which must be there.
  sealed interface OfTable extends Call {
    String table();
  }

  /// Is asked only by nodes.
  sealed interface OfNodes extends OfTable permits MigrationCall, ConfinedCall {}

  /// Reads or writes items of a table.
  sealed interface OfItems extends OfTable {}

  /// Reads items, as its terms say.
  sealed interface ItemRead extends OfItems permits Get, GetMany, Scan, SliceScan, Query {
    ReadTerms terms();

    @Override
    default long timeoutNanos() {
      return terms().timeoutNanos();
    }
  }

  /// Writes items, as its terms say.
  sealed interface ItemWrite extends OfItems {
    WriteTerms terms();

    @Override
    default long timeoutNanos() {
      return terms().timeoutNanos();
    }
  }

  /// Changes the catalog. Records for specific changes remain for released applications.
  sealed interface OfCatalog extends Call
      permits AdminCall, ReplicaChange, Change, GrantClient, CreateTable, DropTable {
    CatalogChange change();
  }

  /// Asks for what the nodes know of the cluster.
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
      implements ItemWrite {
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
  }

  record Delete(String table, Key key, Condition condition, WriteTerms terms) implements ItemWrite {
    public Delete {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(condition, "condition");
      requireGiven(terms, "terms");
    }

    public Delete(String table, Key key, Condition condition, long timeoutNanos) {
      this(table, key, condition, WriteTerms.within(timeoutNanos));
    }
  }

  /// Changes a document where it is kept, without a read before it. Not in leaderless tables.
  record Update(String table, Key key, DocumentChange change, Condition condition, WriteTerms terms)
      implements ItemWrite {
    public Update {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(change, "change");
      requireGiven(condition, "condition");
      requireGiven(terms, "terms");
    }
  }

  /// Reads and writes items of several keys, tables and partitions at one moment: all of it or
  /// nothing. Not in leaderless tables. The reply is a [Reply.Written]: applied, with the version
  /// of what was written where it was decided; or [Outcome.Aborted], whose step is a part's number.
  record Transact(List<Part> parts, WriteTerms terms) implements ItemWrite {
    public Transact {
      parts = requireAllGiven(parts, "parts");
      requireGiven(terms, "terms");
      Invariant.require(!parts.isEmpty(), "a transaction must have at least one item%s", "");
    }

    /// Where it is decided: the first that is written, which costs least for a key that many want.
    public Part home() {
      for (Part part : parts) {
        if (part.write() != null) {
          return part;
        }
      }
      return parts.getFirst();
    }

    @Override
    public String table() {
      return home().table();
    }

    /// Why it was refused, with the key that this is about: `'tv' of table stock: count would be
    /// -1`. Empty if others were in its way.
    public String why(Outcome.Aborted aborted) {
      requireGiven(aborted, "aborted");
      if (aborted.step() < 0 || aborted.step() >= parts.size()) {
        return aborted.why();
      }
      Part part = parts.get(aborted.step());
      String why = aborted.isCollision() ? "the condition is not satisfied" : aborted.why();
      return Text.format("'%s' of table %s: %s", part.key(), part.table(), why);
    }

    /// Whether it would be the same whatever its caller had read.
    public boolean readsNothing() {
      return parts.stream().allMatch(part -> part.read() instanceof Condition.Always);
    }
  }

  /// The part of a [Transact] that concerns one key.
  ///
  /// @param read what must still hold of the item, because the caller has read it so. When it does
  ///   not, the transaction is worth trying anew with what is read then
  /// @param write a put, delete or update of the key; its own condition is part of what the caller
  ///   wants. Null for a key that was only read
  record Part(String table, Key key, Condition read, @Nullable ItemWrite write) {
    public Part {
      requireGiven(table, "table");
      requireGiven(key, "key");
      requireGiven(read, "read");
      if (write != null) {
        boolean isSingleItem =
            switch (write) {
              case Put unused -> true;
              case Delete unused -> true;
              case Update unused -> true;
              case PutMany unused -> false;
              case Transact unused -> false;
            };
        Invariant.require(isSingleItem, "no write of one item: %s", write);
      }
      Invariant.require(
          !(read instanceof Condition.Fenced), "only writes are fenced, not what was read%s", "");
    }

    /// One that writes whatever was read.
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

  /// Reads several items at once; each is answered for itself.
  record GetMany(String table, List<Key> keys, ReadTerms terms) implements ItemRead {
    public GetMany {
      requireGiven(table, "table");
      keys = requireAllGiven(keys, "keys");
      requireGiven(terms, "terms");
    }
  }

  /// Writes several items at once; each is answered for itself, and nothing holds them together.
  record PutMany(String table, List<Entry> entries, WriteTerms terms) implements ItemWrite {
    public PutMany {
      requireGiven(table, "table");
      entries = requireAllGiven(entries, "entries");
      requireGiven(terms, "terms");
    }

    public PutMany(String table, List<Entry> entries, long timeoutNanos) {
      this(table, entries, WriteTerms.within(timeoutNanos));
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

  /// A write that the caller names, so that it may be sent again by anybody, after this client is
  /// gone too, and takes effect once. The reply speaks of this call alone: that it failed says
  /// nothing of an earlier one of the same name.
  ///
  /// @param write a put, a delete, an update, a transaction, or several puts, of which the i-th,
  ///   from 0, is named by the operation's number plus i
  /// @param operation of a client id that was granted to the caller, see [GrantClient]
  /// @param age of the first attempt
  record Named(Call write, OperationId operation, AttemptAge age) implements OfItems {
    /// Its caller does not say whether it was sent before.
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

  /// Asks the catalog for a client id to name writes with, which is good for so long.
  record GrantClient(long lifetimeMillis, long timeoutNanos) implements OfCatalog {
    public GrantClient {
      requireTime(timeoutNanos);
    }

    @Override
    public CatalogChange change() {
      return new CatalogChange.GrantClient(lifetimeMillis);
    }
  }

  /// Reads a page of the items in a range. Each partition's part is read at the level asked for;
  /// the parts, and the pages, are read one after the other, not at one moment.
  record Scan(String table, ScanRange range, PageRequest page, ReadTerms terms)
      implements ItemRead {
    public Scan {
      requireGiven(table, "table");
      requireGiven(range, "range");
      requireGiven(page, "page");
      requireGiven(terms, "terms");
    }
  }

  /// Reads a page of the items that an index has in a range, in its order. Each partition's part is
  /// read at the level asked for, and all are asked.
  record Query(String table, IndexRange range, PageRequest page, ReadTerms terms)
      implements ItemRead {
    public Query {
      requireGiven(table, "table");
      requireGiven(range, "range");
      requireGiven(page, "page");
      requireGiven(terms, "terms");
    }
  }

  /// The next changes of one partition's items, in their order; the reply is a
  /// [Reply.PartitionChanges]. Any replica answers.
  ///
  /// @param after a position that such a reply gave, or one of [Operation.ReadChanges]
  /// @param sizeMax bytes of changes at most, but for one that may be larger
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

  /// How all nodes of the catalog are.
  record GetStatus(long timeoutNanos) implements OfCluster {
    public GetStatus {
      requireTime(timeoutNanos);
    }
  }

  /// The values that lost to concurrent writes of a last-writer-wins table, those found last, as
  /// far as its replicas still have them in their conflict ledgers. Nodes that do not answer are
  /// named: what only they know of is missing then.
  ///
  /// @param key only of this one; null for all
  record GetConflicts(String table, @Nullable Key key, int countMax, long timeoutNanos)
      implements OfTable {
    public GetConflicts {
      requireGiven(table, "table");
      requireTime(timeoutNanos);
    }
  }

  /// @param spec with nothing left open, see [TableSpec#forNodes]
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

  /// Gives a range table its partitions. [Failure.Reason#TABLE_EXISTS] says that it has some.
  record CutTable(String table, List<Bytes> splitAt, long timeoutNanos) implements OfTable {
    public CutTable {
      requireGiven(table, "table");
      splitAt = requireAllGiven(splitAt, "splitAt");
      TableSpec.requireRising(splitAt);
      requireTime(timeoutNanos);
    }
  }

  /// Has another node lead the partitions of a table, without losing a write.
  record ChooseLeader(String table, NodeId node, long timeoutNanos) implements OfTable {
    public ChooseLeader {
      requireGiven(table, "table");
      requireGiven(node, "node");
      requireTime(timeoutNanos);
    }
  }

  /// Changes who keeps a partition, or how far that is.
  sealed interface ReplicaChange extends OfCatalog {}

  /// Takes a replica of a partition elsewhere. Returns when that has begun.
  ///
  /// @param lost whether the node that it is taken from will never come back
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

  /// Writes off what a replica of a leaderless partition has, to be rebuilt in its place. Answered
  /// once it has begun; the catalog tells when it has ended.
  ///
  /// @param origin of the replica that is written off
  /// @param forced whether it is done even when what was acknowledged may be lost by it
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

  /// Gives up a move that is still in that epoch, unless the replica has arrived.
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

  /// The newest catalog, or what some node has when nobody leads.
  record GetCatalog(long timeoutNanos) implements OfCluster {
    public GetCatalog {
      requireTime(timeoutNanos);
    }
  }

  /// The client's cached catalog. A node is asked only if there is none.
  record RecallCatalog(long timeoutNanos) implements OfCluster {}

  /// The users of the cluster, without their tokens; for administrators.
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

  /// A table as this client has last heard of it, mostly within two seconds: no node is asked.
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
