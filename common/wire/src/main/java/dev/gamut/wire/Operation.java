package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LockRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a request asks for. Keys travel encoded, so that every node reads them alike.
///
/// What holds for all operations of a kind is in [OperationKind]; what depends on the one is here.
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
  /// The number of the last operation that this release knows.
  int LAST_NUMBER = 71;

  /// The number of the last operation of release 0.5.0. Later ones need a higher cluster version.
  int LAST_NUMBER_OF_0_5 = 64;

  default OperationKind kind() {
    return switch (this) {
      case Get unused -> OperationKind.GET;
      case Put unused -> OperationKind.PUT;
      case Delete unused -> OperationKind.DELETE;
      case Update unused -> OperationKind.UPDATE;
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

  /// Whether it changes what is replicated: then a lost answer leaves open whether it has.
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

  /// Bytes of items that it brings, or may bring back.
  default int size() {
    return 0;
  }

  /// Whether it takes long only when a node is in trouble.
  default boolean isQuick() {
    return this instanceof Get || this instanceof Write;
  }

  /// Returns whether this is a put or delete that a leaderless table applies whatever it stores.
  default boolean isUnconditionalWrite() {
    if (!(this instanceof Write write)) {
      return false;
    }
    boolean isBlind =
        switch (write) {
          case Put unused -> true;
          case Delete unused -> true;
          case Update unused -> false;
        };
    return !write.isConditional() || (isBlind && write.condition() instanceof Condition.Seen);
  }

  /// Whether a node takes it however busy it is.
  default boolean isUrgent() {
    return false;
  }

  /// Changes items of a partition, so it must have an operation id.
  sealed interface Write extends Operation {
    Bytes encodedKey();

    Condition condition();

    /// Whether what becomes of it hangs on what the item was.
    default boolean isConditional() {
      return !(condition() instanceof Condition.Always);
    }

    /// The same of another key.
    default Write at(Bytes other) {
      return switch (this) {
        case Put put -> new Put(other, put.condition(), put.value(), put.expiresAtMillis());
        case Delete delete -> new Delete(other, delete.condition());
        case Update update ->
            new Update(other, update.condition(), update.change(), update.sizeMax());
      };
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

  /// A read of many items, one page after the other.
  sealed interface PagedRead extends Read
      permits Scan, ScanStored, ScanReplica, Query, ReadChangedKeys {
    int sizeMax();

    @Override
    default int size() {
      return Math.min(sizeMax(), Limits.PAGE_SIZE_MAX);
    }
  }

  /// Is for the node that gets it, which answers from what it has.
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

  record Delete(Bytes encodedKey, Condition condition) implements Write {}

  /// Changes a document where it is kept.
  ///
  /// @param sizeMax how large it may get: replicas of two releases must come to the same
  record Update(Bytes encodedKey, Condition condition, DocumentChange change, int sizeMax)
      implements Write {
    @Override
    public boolean isConditional() {
      return true;
    }

    /// The same where documents may get so large.
    public Update within(int bytes) {
      return bytes == sizeMax ? this : new Update(encodedKey, condition, change, bytes);
    }

    /// As its caller has asked for it, without what was added of the table.
    public Update asAsked() {
      return new Update(encodedKey, condition, change.createdFor(0), 0);
    }

    @Override
    public int size() {
      return encodedKey.length() + change.size();
    }
  }

  /// One page of one partition, in the order of encoded keys.
  ///
  /// @param from the first encoded key
  /// @param to the encoded key behind the last; null for the end of the partition
  /// @param prefix only items whose partition key begins so; empty for all
  /// @param keysOnly whether values may be returned empty. Release 0.4.0 returns them anyway
  record Scan(
      Bytes from, @Nullable Bytes to, Bytes prefix, int countMax, int sizeMax, boolean keysOnly)
      implements PagedRead {
    public Scan {
      sizeMax = Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
    }

    public Scan(Bytes from, @Nullable Bytes to, Bytes prefix, int countMax, int sizeMax) {
      this(from, to, prefix, countMax, sizeMax, false);
    }
  }

  /// One page of what one partition has stored, in the order of encoded keys, and for nodes only:
  /// items whose time is up are there until they are deleted.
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

  /// One page of what one partition has in an index, in the order of its entries.
  ///
  /// @param index its id
  /// @param from the first entry
  /// @param to the entry behind the last; null for the end of the index
  /// @param start where a page begins that is not the first: an entry, and the key of an item
  record Query(long index, Bytes from, @Nullable Bytes to, Bytes start, int countMax, int sizeMax)
      implements PagedRead {}

  /// The next changes of a partition's items, in the order of its log.
  ///
  /// @param after the position behind which they are wanted, as [Result.ChangesResult] gives it; or
  ///   [#FROM_START] or [#FROM_NOW] to learn where those begin that are kept, or that are made from
  ///   now on
  /// @param waitMillis for how long the node waits for one, if there is none
  record ReadChanges(Bytes after, int countMax, int sizeMax, int waitMillis) implements Read {
    public static final Bytes FROM_START = Bytes.EMPTY;
    public static final Bytes FROM_NOW = new ByteWriter(1).u8(0).take();

    /// Behind what a copy took over from the table whose place it has: whoever has read that to its
    /// end misses nothing, or hears that changes are gone.
    public static final Bytes FROM_FIRST = new ByteWriter(1).u8(4).take();

    public static final int WAIT_MILLIS_MAX = 10_000;

    /// All partitions are asked for as much as a page has, and most wait for news.
    @Override
    public int size() {
      return 0;
    }
  }

  /// A step towards a cut: views of several partitions, of a moment at which no transaction over
  /// several partitions is half done. All steps go to the leaders, which first make sure that they
  /// lead and have applied everything that was acknowledged.
  ///
  /// @param cut the number that the caller has given it; 0 for a view of a partition by itself
  /// @param scope the viewed partitions: only transactions that involve one of them are held back,
  ///   and the caller needs the right to read only them. Empty in the form that release 0.4.0
  ///   knows, which holds back all transactions
  record SnapshotOperation(long cut, SnapshotStep step, List<PartitionId> scope) implements Read {
    /// The number of the form with a scope.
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

    /// Transactions wait for its next step.
    @Override
    public boolean isUrgent() {
      return true;
    }
  }

  /// A page of a view that is open at the node, and keeps it open for longer.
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

  /// From this entry of its log on, a partition keeps changes for so long. The leader proposes it,
  /// as the catalog says.
  ///
  /// @param forMillis 0 for not at all
  /// @param isKeysOnly whether only the keys are recorded, for backups
  record KeepChanges(long forMillis, boolean isKeysOnly) implements Operation {}

  /// Asks something of the locks, which have a partition of their own: that of table
  /// [dev.gamut.model.lock.LocksTable].
  record OfLocks(LockRequest request) implements Operation {
    /// Keeping a lock alive is little work, and without it a busy node would take the locks of all.
    @Override
    public boolean isUrgent() {
      return !(request instanceof LockRequest.Acquire);
    }
  }

  /// Changes items of several keys, tables and partitions at one moment, or is a step towards that.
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

    /// Others wait for what it ends.
    @Override
    public boolean isUrgent() {
      return kind() == OperationKind.END_TRANSACTION;
    }
  }

  /// Replaces a table by a copy of itself, or is a step towards that.
  record MigrationOperation(MigrationRequest request) implements Operation {
    @Override
    public int size() {
      return request.size();
    }

    /// Callers wait for the end of it.
    @Override
    public boolean isUrgent() {
      return !(request instanceof MigrationRequest.Adopt);
    }
  }

  /// The catalog as the node has it, unless it is still the one of this version.
  record GetCatalog(long knownVersion) implements NodeRead {}

  /// The newest catalog, unless it is still the one of this version: a linearizable read of the
  /// catalog's group.
  ///
  /// @param withUsers for administrators
  record NewestCatalog(long knownVersion, boolean withUsers) implements Operation {
    /// Asks for the digests of the users' tokens, too, in place of a known version.
    public static final long WITH_TOKENS = -1;

    /// Asks for the [dev.gamut.model.BackupState] instead of the users.
    public static final long WITH_BACKUPS = -2;

    public NewestCatalog(long knownVersion) {
      this(knownVersion, false);
    }
  }

  record GetStatus() implements NodeRead {}

  /// A page of the conflict ledger that the node's replica of a partition keeps, newest first.
  ///
  /// @param encodedKey only of this key; null for all
  /// @param below numbers from this on have been seen; [Long#MAX_VALUE] for none
  record GetConflicts(
      PartitionId partition, @Nullable Bytes encodedKey, long below, int countMax, int sizeMax)
      implements NodeRead {
    @Override
    public int size() {
      return Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
    }
  }

  /// Has the node's replica of a partition want this one to lead, for as long as that works.
  /// Answered with [Result.Missing] by the replica that is to lead once it does, and by others at
  /// once.
  record ChooseLeader(PartitionId partition, NodeId leader) implements NodeRead {}

  /// Its number in the wire format.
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
