package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LockRequest;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The action that a request asks a node to perform. Keys are sent in encoded form, so that all
/// nodes interpret them identically.
///
/// [OperationKind] has the properties that all operations of a kind share. This type has those that
/// depend on an operation's fields.
public sealed interface Operation
    permits Operation.Read,
        Operation.Write,
        CatalogChange,
        Operation.NodeRead,
        Operation.NewestCatalog,
        Operation.OfLocks,
        Operation.OfTransaction,
        Operation.MigrationOperation,
        Operation.KeepChanges {
  /// The highest operation number in the wire format of this release.
  int LAST_NUMBER = 77;

  /// The highest operation number in the wire format of release 0.5.0. Operations with higher
  /// numbers require a higher cluster version.
  int LAST_NUMBER_OF_0_5 = 64;

  default OperationKind kind() {
    return switch (this) {
      case Get unused -> OperationKind.GET;
      case Put unused -> OperationKind.PUT;
      case Delete unused -> OperationKind.DELETE;
      case Update unused -> OperationKind.UPDATE;
      case ExtendedWrite write -> write.plain().kind();
      case Scan unused -> OperationKind.SCAN;
      case ScanStored unused -> OperationKind.SCAN;
      case ScanReplica unused -> OperationKind.SCAN;
      case ReadChangedKeys unused -> OperationKind.SCAN;
      case Query unused -> OperationKind.QUERY;
      case ReadChanges unused -> OperationKind.READ_CHANGES;
      case KeepChanges unused -> OperationKind.KEEP_CHANGES;
      case SnapshotOperation unused -> OperationKind.CUT;
      case CloseView unused -> OperationKind.CUT;
      case ReadView unused -> OperationKind.READ_VIEW;
      case ReadViewChanges unused -> OperationKind.READ_VIEW;
      case MigrationOperation(MigrationRequest.Adopt unused) -> OperationKind.ADOPT;
      case MigrationOperation unused -> OperationKind.SWITCH_TABLE;
      case GetCatalog unused -> OperationKind.GET_CATALOG;
      case NewestCatalog unused -> OperationKind.GET_CATALOG;
      case FindFormerWrite unused -> OperationKind.GET_STATUS;
      case GetStatus unused -> OperationKind.GET_STATUS;
      case GetConflicts unused -> OperationKind.GET_CONFLICTS;
      case FindLatestWrite unused -> OperationKind.GET_CONFLICTS;
      case OfLocks unused -> OperationKind.LOCK;
      case OfTransaction(TransactionRequest request) -> OperationKind.of(request);
      case ChooseLeader unused -> OperationKind.CHOOSE_LEADER;
      case CatalogChange change -> kindOf(change);
    };
  }

  private static OperationKind kindOf(CatalogChange operation) {
    return switch (operation) {
      case BackupChange unused -> OperationKind.SCHEDULE_BACKUPS;
      case CatalogChange.CreateIndex unused -> OperationKind.CREATE_INDEX;
      case CatalogChange.CreateSynchronousIndex unused -> OperationKind.CREATE_INDEX;
      case CatalogChange.SetIndexState unused -> OperationKind.REBUILT;
      case CatalogChange.DropIndex unused -> OperationKind.DROP_INDEX;
      case CatalogChange.CreateTable unused -> OperationKind.CREATE_TABLE;
      case CatalogChange.DropTable unused -> OperationKind.DROP_TABLE;
      case CatalogChange.ForgetTable unused -> OperationKind.FORGET_TABLE;
      case CatalogChange.PrepareNameChange unused -> OperationKind.PREPARE_NAME_CHANGE;
      case CatalogChange.RenameTable unused -> OperationKind.RENAME_TABLE;
      case CatalogChange.OfRestore unused -> OperationKind.RESTORE_TABLE;
      case CatalogChange.MigrateTable unused -> OperationKind.COPY_TABLE;
      case CatalogChange.AdvanceMigration unused -> OperationKind.PROCEED_COPY;
      case CatalogChange.AlterTable unused -> OperationKind.ALTER_TABLE;
      case CatalogChange.SetFlag unused -> OperationKind.SET_FLAG;
      case CatalogChange.RemoveFlag unused -> OperationKind.REMOVE_FLAG;
      case CatalogChange.SetUser unused -> OperationKind.SET_USER;
      case CatalogChange.ChangeRights unused -> OperationKind.SET_USER;
      case CatalogChange.RemoveUser unused -> OperationKind.REMOVE_USER;
      case CatalogChange.CountFrom unused -> OperationKind.COUNT_FROM;
      case CatalogChange.PreSplitTable unused -> OperationKind.CUT_TABLE;
      case CatalogChange.MoveReplica unused -> OperationKind.MOVE_REPLICA;
      case CatalogChange.ResizePartition unused -> OperationKind.RESIZE_PARTITION;
      case CatalogChange.AdvanceMove unused -> OperationKind.ADVANCE_MOVE;
      case CatalogChange.RebuildReplica unused -> OperationKind.REBUILD_REPLICA;
      case CatalogChange.Rebuilt unused -> OperationKind.REBUILT;
      case CatalogChange.QuorumStep unused -> OperationKind.REBUILT;
      case CatalogChange.AnnounceMember unused -> OperationKind.ANNOUNCE_MEMBER;
      case CatalogChange.ReportSequences unused -> OperationKind.FORGET_TABLE;
      case CatalogChange.AcceptReplicas unused -> OperationKind.ANNOUNCE_MEMBER;
      case CatalogChange.RaiseClusterVersion unused -> OperationKind.ANNOUNCE_MEMBER;
      case CatalogChange.MemberChange change -> OperationKind.of(change);
      case CatalogChange.GrantClient unused -> OperationKind.GRANT_CLIENT;
    };
  }

  /// Returns whether this operation modifies replicated state, so that a lost response leaves its
  /// outcome unknown.
  default boolean changes() {
    return switch (this) {
      case Write unused -> true;
      case CatalogChange unused -> true;
      case OfLocks(LockRequest.Change unused) -> true;
      case OfTransaction unused -> true;
      case MigrationOperation unused -> true;
      case KeepChanges unused -> true;
      case Read unused -> false;
      case NodeRead unused -> false;
      case NewestCatalog unused -> false;
      case OfLocks unused -> false;
    };
  }

  /// Returns the bytes of item data that this operation carries, or that its response may carry.
  default int size() {
    return 0;
  }

  /// Returns whether this operation normally completes quickly, so that a slow response indicates
  /// an unhealthy node.
  default boolean isQuick() {
    return this instanceof Get || this instanceof Write;
  }

  /// Returns whether this is a put or delete that a leaderless table applies regardless of the
  /// item's current state.
  default boolean isUnconditionalWrite() {
    if (!(this instanceof Write write)) {
      return false;
    }
    boolean isBlind = !write.derivesValue();
    return !write.isConditional() || (isBlind && write.condition() instanceof Condition.Seen);
  }

  /// Returns whether a node admits this operation even when it is overloaded.
  default boolean isUrgent() {
    return false;
  }

  /// An operation that modifies an item. It requires an operation id.
  ///
  /// The abstract methods describe the write to all code that routes, validates, measures or
  /// deduplicates it. Only the code that encodes or applies writes switches over their types.
  sealed interface Write extends Operation permits Put, Delete, Update, ExtendedWrite {
    Bytes encodedKey();

    Condition condition();

    /// Returns the value that this write carries and stores, or null if it carries none.
    @Nullable Value carriedValue();

    /// Returns the value that a leaderless or multi-leader table stores for this write: a tombstone
    /// for a delete, and the amount for an increment. Returns null if no such table accepts it.
    @Nullable Value unorderedValue();

    /// Returns the class of this write, which determines the tables that accept it.
    RequestShape.Kind shapeKind();

    /// Returns why the fields other than the key and condition are invalid, or null if they are
    /// valid.
    @Nullable String fault();

    /// Returns whether this write deletes the item.
    boolean deletes();

    /// Returns whether this write computes the new value from the current item.
    boolean derivesValue();

    /// Returns a copy of this write for another encoded key.
    Write at(Bytes otherKey);

    /// Returns this write with the given TTL on its [#carriedValue], or unchanged if it has none.
    Write withValueTtl(long ttlMillis);

    /// Returns this write with the table's default TTL, which applies if it specifies none. The TTL
    /// is looked up only by a write that can use it.
    Write withDefaultTtl(LongSupplier ttlMillis);

    /// Returns this write with the given size limit for the value that it derives, if any.
    Write within(int bytes);

    /// Returns this write as its caller submitted it, without the fields that were filled in from
    /// the table's settings. The TTL of a [#carriedValue] is retained.
    Write asAsked();

    /// Returns whether the outcome depends on the item's current state.
    default boolean isConditional() {
      return !(condition() instanceof Condition.Always);
    }

    @Override
    default int size() {
      return encodedKey().length();
    }
  }

  /// Reads items of a partition.
  sealed interface Read extends Operation {
    @Override
    int size();
  }

  /// A read that returns many items, one page at a time.
  sealed interface PagedRead extends Read
      permits Scan, ScanStored, ScanReplica, Query, ReadChangedKeys {
    int sizeMax();

    @Override
    default int size() {
      return Math.min(sizeMax(), Limits.PAGE_SIZE_MAX);
    }
  }

  /// An operation that the receiving node serves from its local state.
  sealed interface NodeRead extends Operation
      permits ReadView,
          ReadViewChanges,
          FindFormerWrite,
          FindLatestWrite,
          CloseView,
          GetCatalog,
          GetStatus,
          GetConflicts,
          ChooseLeader {}

  record Get(Bytes encodedKey) implements Read {
    @Override
    public int size() {
      return encodedKey.length();
    }
  }

  /// Stores a value.
  ///
  /// @param expiresAtMillis when the value expires, on the time scale of version stamps; 0 to count
  ///   its TTL from the stamp of the write. Only tables with ordered writes use it
  record Put(Bytes encodedKey, Condition condition, Value value, long expiresAtMillis)
      implements Write {
    /// The operation number of a put with an expiration time.
    public static final int EXPIRING_NUMBER = 58;

    public Put(Bytes encodedKey, Condition condition, Value value) {
      this(encodedKey, condition, value, 0);
    }

    @Override
    public Value carriedValue() {
      return value;
    }

    @Override
    public Value unorderedValue() {
      return value;
    }

    @Override
    public RequestShape.Kind shapeKind() {
      return RequestShape.Kind.PUT;
    }

    @Override
    public @Nullable String fault() {
      if (value.isTombstone()) {
        return "a put requires a value: to remove the item, delete it";
      }
      int size = value.bytes().length();
      if (condition.ofItem() instanceof Condition.ValueIs(var expected)) {
        size = Math.max(size, expected.bytes().length());
      }
      String tooLarge = Limit.VALUE.fault(size);
      if (tooLarge != null) {
        return tooLarge;
      }
      String fault = value.fault();
      return fault == null ? null : "the value is " + fault;
    }

    @Override
    public Write at(Bytes otherKey) {
      return new Put(otherKey, condition, value, expiresAtMillis);
    }

    @Override
    public boolean deletes() {
      return false;
    }

    @Override
    public boolean derivesValue() {
      return false;
    }

    @Override
    public Write withValueTtl(long ttlMillis) {
      return new Put(encodedKey, condition, value.withTtl(ttlMillis), expiresAtMillis);
    }

    @Override
    public Write withDefaultTtl(LongSupplier ttlMillis) {
      return value.ttlMillis() == 0 ? withValueTtl(ttlMillis.getAsLong()) : this;
    }

    @Override
    public Write within(int bytes) {
      return this;
    }

    @Override
    public Write asAsked() {
      return this;
    }

    /// Returns the value to store under a version stamp with the given time.
    public Value valueAt(long stampMillis) {
      long ttlMax = value.hasLongTtl() ? Value.STORED_TTL_MILLIS_MAX : Limits.TTL_MILLIS_MAX;
      return expiresAtMillis == 0
          ? value
          : value.withTtl(Math.clamp(expiresAtMillis - stampMillis, 1, ttlMax));
    }

    @Override
    public int size() {
      return encodedKey.length() + value.bytes().length();
    }
  }

  record Delete(Bytes encodedKey, Condition condition) implements Write {
    @Override
    public @Nullable Value carriedValue() {
      return null;
    }

    @Override
    public Value unorderedValue() {
      return Value.TOMBSTONE;
    }

    @Override
    public RequestShape.Kind shapeKind() {
      return RequestShape.Kind.DELETE;
    }

    @Override
    public @Nullable String fault() {
      return null;
    }

    @Override
    public Write at(Bytes otherKey) {
      return new Delete(otherKey, condition);
    }

    @Override
    public boolean deletes() {
      return true;
    }

    @Override
    public boolean derivesValue() {
      return false;
    }

    @Override
    public Write withValueTtl(long ttlMillis) {
      return this;
    }

    @Override
    public Write withDefaultTtl(LongSupplier ttlMillis) {
      return this;
    }

    @Override
    public Write within(int bytes) {
      return this;
    }

    @Override
    public Write asAsked() {
      return this;
    }
  }

  /// Modifies a document on the node that stores it.
  ///
  /// @param sizeMax the size limit of the resulting document. It is part of the operation so that
  ///   replicas of different releases compute the same result
  record Update(Bytes encodedKey, Condition condition, DocumentChange change, int sizeMax)
      implements Write {
    @Override
    public boolean isConditional() {
      return true;
    }

    @Override
    public @Nullable Value unorderedValue() {
      return asAsked().change().isOneAmount()
              && change.steps().getFirst() instanceof DocumentChange.Add add
          ? CounterTotal.amount(add.amount())
          : null;
    }

    @Override
    public RequestShape.Kind shapeKind() {
      return RequestShape.kindOf(change);
    }

    @Override
    public @Nullable String fault() {
      return Limit.CHANGE.fault(Math.max(sizeMax, change.size()));
    }

    @Override
    public Write at(Bytes otherKey) {
      return new Update(otherKey, condition, change, sizeMax);
    }

    @Override
    public @Nullable Value carriedValue() {
      return null;
    }

    @Override
    public boolean deletes() {
      return false;
    }

    @Override
    public boolean derivesValue() {
      return true;
    }

    @Override
    public Write withValueTtl(long ttlMillis) {
      return this;
    }

    @Override
    public Write withDefaultTtl(LongSupplier ttlMillis) {
      return new Update(encodedKey, condition, change.createdFor(ttlMillis.getAsLong()), sizeMax);
    }

    @Override
    public Update within(int bytes) {
      return bytes == sizeMax ? this : new Update(encodedKey, condition, change, bytes);
    }

    /// Returns this update as its caller submitted it, without the values derived from the table.
    @Override
    public Update asAsked() {
      return new Update(encodedKey, condition, change.createdFor(0), 0);
    }

    @Override
    public int size() {
      return encodedKey.length() + change.size();
    }
  }

  /// Reads one page of one partition, in the order of encoded keys.
  ///
  /// @param from the first encoded key
  /// @param to the exclusive end key; null for the end of the partition
  /// @param prefix the prefix that partition keys must start with; empty for all items
  /// @param keysOnly whether values may be returned empty. Release 0.4.0 returns them anyway
  /// @param selection also defines the position that the page's `next` is
  record Scan(
      Bytes from,
      @Nullable Bytes to,
      Bytes prefix,
      int countMax,
      int sizeMax,
      boolean keysOnly,
      Selection selection)
      implements PagedRead {
    static final int SELECTIVE_NUMBER = 73;

    public Scan {
      sizeMax = Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
    }

    public Scan(
        Bytes from, @Nullable Bytes to, Bytes prefix, int countMax, int sizeMax, boolean keysOnly) {
      this(from, to, prefix, countMax, sizeMax, keysOnly, Selection.ALL);
    }

    public Scan(Bytes from, @Nullable Bytes to, Bytes prefix, int countMax, int sizeMax) {
      this(from, to, prefix, countMax, sizeMax, false);
    }
  }

  /// Reads one page of a partition's stored items, in the order of encoded keys. It includes
  /// expired items that have not been deleted yet. Only nodes send it.
  ///
  /// @param from the first encoded key
  record ScanStored(Bytes from, int countMax, int sizeMax) implements PagedRead {}

  /// One page of what a single replica or handoff node of a leaderless partition stores, including
  /// tombstones and the totals of counters. Answered with a [Result.ReplicaPage].
  ///
  /// @param from the first encoded key
  /// @param settles whether a replica first completes the conditional writes that it has accepted
  /// @param keys if not empty, only these are read, in ascending order
  /// @param withMarkers whether the client reads item format 3
  record ScanReplica(
      Bytes from, int countMax, int sizeMax, boolean settles, List<Bytes> keys, boolean withMarkers)
      implements PagedRead {
    public static final int NUMBER = 55;
    static final int KEYED_NUMBER = 63;

    public ScanReplica {
      keys = List.copyOf(keys);
    }

    public ScanReplica(Bytes from, int countMax, int sizeMax, boolean settles) {
      this(from, countMax, sizeMax, settles, List.of());
    }

    public ScanReplica(Bytes from, int countMax, int sizeMax, boolean settles, List<Bytes> keys) {
      this(from, countMax, sizeMax, settles, keys, false);
    }
  }

  /// Reads one page of a partition's entries in an index, in index order.
  ///
  /// @param index the id of the index
  /// @param from the first entry
  /// @param to the exclusive end entry; null for the end of the index
  /// @param start where any page but the first starts: an entry followed by the key of an item. It
  ///   is exclusive in a descending query
  record Query(
      long index,
      Bytes from,
      @Nullable Bytes to,
      Bytes start,
      int countMax,
      int sizeMax,
      Selection selection)
      implements PagedRead {
    static final int SELECTIVE_NUMBER = 74;

    public Query(
        long index, Bytes from, @Nullable Bytes to, Bytes start, int countMax, int sizeMax) {
      this(index, from, to, start, countMax, sizeMax, Selection.ALL);
    }
  }

  /// Reads the next page of a partition's change feed, in log order.
  ///
  /// @param after the position to read after, as returned in a [Result.ChangesResult]; or
  ///   [#FROM_START] to obtain the position of the oldest retained change, or [#FROM_NOW] to obtain
  ///   that of future changes
  /// @param waitMillis how long the node waits for a change if there is none
  record ReadChanges(Bytes after, int countMax, int sizeMax, int waitMillis) implements Read {
    public static final Bytes FROM_START = Bytes.EMPTY;
    public static final Bytes FROM_NOW = new ByteWriter(1).u8(0).take();

    /// The position after the items that a migration copied from the source table. A consumer that
    /// has read the source's feed to its end misses nothing, or is notified that changes have
    /// expired.
    public static final Bytes FROM_FIRST = new ByteWriter(1).u8(4).take();

    public static final int WAIT_MILLIS_MAX = 10_000;

    /// Returns 0, because a consumer requests a full page from every partition, and most of these
    /// requests only wait for new changes.
    @Override
    public int size() {
      return 0;
    }
  }

  /// A step in taking a consistent snapshot: views of several partitions at a moment when no
  /// multi-partition transaction is partly applied. Every step goes to a leader, which first
  /// confirms its leadership and applies all acknowledged writes.
  ///
  /// @param cut the snapshot number chosen by the caller; 0 for an independent view of one
  ///   partition
  /// @param scope the viewed partitions: only transactions that involve one of them are held back,
  ///   and the caller needs the privilege to read only them. Empty in the form that release 0.4.0
  ///   knows, which holds back all transactions
  record SnapshotOperation(long cut, SnapshotStep step, List<PartitionId> scope) implements Read {
    /// The wire format's operation number for a snapshot step that lists its partitions in `scope`.
    public static final int SCOPED_NUMBER = 54;

    public SnapshotOperation {
      scope = List.copyOf(scope);
    }

    public boolean isScoped() {
      return !scope.isEmpty();
    }

    @Override
    public int size() {
      return 0;
    }

    /// Returns true, because transactions are blocked until the snapshot's next step.
    @Override
    public boolean isUrgent() {
      return true;
    }
  }

  /// Reads a page of a view that is open on the node, and extends the view's lifetime.
  ///
  /// @param from the first encoded key
  record ReadView(PartitionId partition, long view, Bytes from, int countMax, int sizeMax)
      implements NodeRead {
    @Override
    public int size() {
      return Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
    }
  }

  record CloseView(PartitionId partition, long view) implements NodeRead {}

  /// Sets how long a partition retains changes, from this log entry on. The leader proposes it to
  /// match the catalog.
  ///
  /// @param forMillis the retention period; 0 to retain no changes
  /// @param isKeysOnly whether only the keys are recorded, for backups
  /// @param omitsOldValues whether only the new values are recorded; from cluster version 0.6
  record KeepChanges(long forMillis, boolean isKeysOnly, boolean omitsOldValues)
      implements Operation {
    public KeepChanges {
      Invariant.require(!isKeysOnly || !omitsOldValues, "a feed of keys has no new values");
    }

    public KeepChanges(long forMillis, boolean isKeysOnly) {
      this(forMillis, isKeysOnly, false);
    }
  }

  /// A request to the lock service, which uses the single partition of
  /// [dev.gamut.model.lock.LocksTable].
  record OfLocks(LockRequest request) implements Operation {
    /// Returns true for all lock requests except an acquisition. They are cheap, and an overloaded
    /// node that rejected renewals would make all locks expire.
    @Override
    public boolean isUrgent() {
      return !(request instanceof LockRequest.Acquire);
    }
  }

  /// A transaction, which atomically modifies items across keys, tables and partitions, or a step
  /// of its commit protocol.
  record OfTransaction(TransactionRequest request) implements Operation {
    static final int NUMBER = 30;

    @Override
    public int size() {
      return request.size();
    }

    @Override
    public int number() {
      return NUMBER;
    }

    /// A request that ends a transaction is urgent, because other requests wait for its locks.
    @Override
    public boolean isUrgent() {
      return kind() == OperationKind.END_TRANSACTION;
    }
  }

  /// A step of an online migration, which replaces a table with a copy of itself.
  record MigrationOperation(MigrationRequest request) implements Operation {
    @Override
    public int size() {
      return request.size();
    }

    /// All steps but the copying of items are urgent, because clients wait for them to finish.
    @Override
    public boolean isUrgent() {
      return !(request instanceof MigrationRequest.Adopt);
    }
  }

  /// Reads the node's local catalog, unless it still has the given version.
  record GetCatalog(long knownVersion) implements NodeRead {}

  /// Reads the latest catalog, unless it still has the given version. This is a linearizable read
  /// of the catalog's group.
  ///
  /// @param withUsers whether to include the users, which only administrators may read
  record NewestCatalog(long knownVersion, boolean withUsers) implements Operation {
    /// A value for `knownVersion` that also requests the digests of the users' tokens.
    public static final long WITH_TOKENS = -1;

    /// A value for `knownVersion` that requests the [dev.gamut.model.BackupState] instead of the
    /// users.
    public static final long WITH_BACKUPS = -2;

    public NewestCatalog(long knownVersion) {
      this(knownVersion, false);
    }
  }

  record GetStatus() implements NodeRead {}

  /// Reads a page of the conflict ledger of the node's replica of a partition, newest first.
  ///
  /// @param encodedKey the only key to report; null for all
  /// @param below the exclusive upper bound of the entry numbers; [Long#MAX_VALUE] for the first
  ///   page
  record GetConflicts(
      PartitionId partition, @Nullable Bytes encodedKey, long below, int countMax, int sizeMax)
      implements NodeRead {
    @Override
    public int size() {
      return Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
    }
  }

  /// Sets the preferred leader on the node's replica of a partition, for as long as that node is
  /// able to lead. The preferred replica responds with [Result.Missing] once it leads. Other
  /// replicas respond immediately.
  record ChooseLeader(PartitionId partition, NodeId leader) implements NodeRead {}

  /// Returns the number of this operation in the wire format.
  default int number() {
    ByteWriter out = new ByteWriter();
    write(out);
    return out.take().get(0) & 0xff;
  }

  default void write(ByteWriter out) {
    OperationCodec.write(this, out);
  }

  static Operation read(ByteReader in) throws MalformedException {
    return OperationCodec.read(in);
  }
}
