package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Right;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.internal.PlannedSplit;
import dev.gamut.model.internal.SequenceWindow;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A change that the catalog's group logs and applies.
public sealed interface CatalogChange extends Operation
    permits BackupChange,
        CatalogChange.OfNodes,
        CatalogChange.MemberChange,
        CatalogChange.CreateTable,
        CatalogChange.DropTable,
        CatalogChange.RenameTable,
        CatalogChange.PrepareNameChange,
        CatalogChange.OfRestore,
        CatalogChange.CreateIndex,
        CatalogChange.CreateSynchronousIndex,
        CatalogChange.DropIndex,
        CatalogChange.AlterTable,
        CatalogChange.MigrateTable,
        CatalogChange.SetFlag,
        CatalogChange.RemoveFlag,
        CatalogChange.SetUser,
        CatalogChange.ChangeRights,
        CatalogChange.RemoveUser,
        CatalogChange.CountFrom,
        CatalogChange.GrantClient,
        CatalogChange.PreSplitTable {
  /// Returns the name of the table that must exist, or null if none is required.
  default @Nullable String table() {
    return null;
  }

  /// Returns whether a table can lose its name by this change, other than by a migration.
  default boolean removesName() {
    return switch (this) {
      case OfRestore(RestoreStep.Publish publish) -> publish.replaces();
      case OfRestore(RestoreStep step) ->
          step instanceof RestoreStep.Swap || step instanceof RestoreStep.Undo;
      default -> this instanceof DropTable || this instanceof RenameTable;
    };
  }

  /// Returns whether a catalog already reflects this change. A caller whose response was lost can
  /// then conclude that the change was made, by itself or by another caller.
  default boolean isMadeIn(Catalog catalog) {
    return switch (this) {
      case CreateTable(TableSpec spec) ->
          has(
              catalog,
              spec.name(),
              found -> found.spec().equals(PlannedSplit.initial(catalog, spec)));
      case DropTable(String name) -> catalog.table(name) == null;
      case CreateIndex(String table, IndexSpec index) ->
          SynchronousIndex.tableOf(catalog, table, index.name()) == null
              && has(catalog, table, found -> hasIndex(catalog.withGlobalIndexes(found), index));
      case CreateSynchronousIndex(String table, IndexSpec index, boolean isUnique) -> {
        SynchronousIndex found = SynchronousIndex.find(catalog, table, index.name());
        yield found != null && found.index().isSameAs(index) && found.isUnique() == isUnique;
      }
      case DropIndex(String table, String index) ->
          has(catalog, table, found -> catalog.withGlobalIndexes(found).index(index) == null);
      case AlterTable(String table, TableAlteration change) ->
          has(catalog, table, found -> change.isIn(found.spec()));
      case MigrateTable(TableSpec wanted) ->
          has(catalog, wanted.name(), found -> isCopiedTo(catalog.copyOf(found), wanted));
      case SetFlag(Flag flag) -> {
        Flag found = catalog.flags().get(flag.name());
        yield found != null && found.saysTheSameAs(flag);
      }
      case RemoveFlag(String flag) -> !catalog.flags().containsKey(flag);
      case PreSplitTable(TableId id, List<Bytes> splitAt) ->
          splitAt != null
              && catalog.tables().values().stream()
                  .anyMatch(
                      each ->
                          each.id().equals(id)
                              && each.isCut()
                              && each.spec().splitAt().equals(splitAt));
      case RenameTable(String from, String to) ->
          catalog.table(from) == null
              && has(catalog, to, found -> NameGeneration.of(found.spec()) != 0);
      // The steps of a restore are idempotent.
      case OfRestore unused -> false;
      // Clients do not see the backup state.
      case BackupChange unused -> false;
      // Clients do not see users.
      case SetUser unused -> false;
      case ChangeRights unused -> false;
      case RemoveUser unused -> false;
      case GrantClient unused -> false;
      case PrepareNameChange unused -> false;
      case CountFrom unused -> false;
      case AddMember(NodeId node, String address, var unused, var unused2) -> {
        Member found = catalog.member(node);
        yield found != null && found.address().equals(address);
      }
      case SetMemberState(NodeId node, Member.State state) -> {
        Member found = catalog.member(node);
        yield found != null && found.state() == state;
      }
      case RemoveMember(NodeId node) -> catalog.member(node) == null;
      // It is idempotent, and a node resumes it.
      case OfNodes unused -> true;
    };
  }

  private static boolean hasIndex(Table table, IndexSpec index) {
    IndexSpec same = table.index(index.name());
    return same != null && same.fields().equals(index.fields()) && same.scope() == index.scope();
  }

  private static boolean has(Catalog catalog, String name, Predicate<Table> condition) {
    Table table = catalog.table(name);
    return table != null && condition.test(table);
  }

  /// An idempotent change that nodes also propose automatically.
  sealed interface OfNodes extends CatalogChange {}

  /// Changes the replicas of a partition, or the stage of such a change.
  sealed interface ReplicaChange extends OfNodes {
    PartitionId partition();
  }

  /// Updates a node's addresses and site. The node proposes this when its configuration differs
  /// from the catalog.
  record AnnounceMember(Member member) implements OfNodes {}

  /// A node accepts its [dev.gamut.model.PendingReplicas] with origins below the given one, and may
  /// start them once this is applied.
  record AcceptReplicas(NodeId node, long belowOrigin) implements OfNodes {}

  /// Tells the catalog which sequence numbers a node's replicas had received when their table lost
  /// a name.
  ///
  /// @param departure the number that the catalog has given that event
  /// @param clients by client id
  record ReportSequences(
      long departure, NodeId node, Page part, SortedMap<Long, SequenceWindow> clients)
      implements OfNodes {
    static final int NUMBER = 70;

    /// The ordinals are part of the wire format.
    public enum Page {
      /// Further clients follow.
      MORE,
      LAST,
      /// The table was dropped before the node had recovered its replicas.
      LOST
    }

    void writeTo(ByteWriter out) {
      out.u8(NUMBER).varint(departure).varint(node.value()).u8(part.ordinal());
      SequenceWindow.write(clients, out);
    }

    static ReportSequences readFields(ByteReader in) throws MalformedException {
      return new ReportSequences(
          in.varint(),
          in.valid("a node", from -> new NodeId(from.natural())),
          in.constant("part of a report", Page.values()),
          SequenceWindow.read(in));
    }
  }

  /// Raises the cluster version. Only the catalog leader proposes this.
  ///
  /// @param instance becomes [Catalog#instance], unless the cluster has one
  record RaiseClusterVersion(long instance, ClusterVersion version) implements OfNodes {
    void writeTo(ByteWriter out) {
      version().write(out.u8(66).i64(instance()));
    }
  }

  /// Changes the set of nodes, or the state of one.
  sealed interface MemberChange extends CatalogChange {}

  /// Adds a node. Idempotent.
  ///
  /// @param node its ID, which must be the next one, so that all nodes compute the same result even
  ///   if they know others by different addresses
  /// @param site empty if the cluster has no sites
  record AddMember(NodeId node, String address, String httpAddress, String site)
      implements MemberChange {
    /// Returns the change for an address. A member that already has that address retains its ID.
    public static AddMember to(Catalog catalog, String address, String httpAddress, String site) {
      for (Member member : catalog.members()) {
        if (member.address().equals(address)) {
          return new AddMember(member.id(), address, httpAddress, site);
        }
      }
      return new AddMember(catalog.nextNode(), address, httpAddress, site);
    }
  }

  /// Makes a node hand its replicas to others, or receive its share from them.
  record SetMemberState(NodeId node, Member.State state) implements MemberChange {}

  /// Records that a joining node has its share of the replicas. Has no effect if an operator has
  /// changed its state in the meantime.
  record MemberJoined(NodeId node) implements OfNodes, MemberChange {}

  /// Removes a node. Rejected while the node has replicas.
  record RemoveMember(NodeId node) implements MemberChange {}

  record CreateTable(TableSpec spec) implements CatalogChange {}

  /// Drops a table and its data. If it may have decided transactions, its partitions remain,
  /// visible only to nodes, until [ForgetTable].
  record DropTable(String name) implements CatalogChange {}

  /// Renames a table and its indexes. The new name must be unused.
  record RenameTable(String from, String to) implements CatalogChange {}

  /// Validates a change that [#removesName], without applying it, and produces a catalog version.
  ///
  /// @param lockMillis how long the affected tables reject requests, unless the change is applied
  ///   earlier; 0 to lock nothing
  record PrepareNameChange(CatalogChange change, long lockMillis) implements CatalogChange {
    static final int NUMBER = 67;

    public static final long LOCK_MILLIS_MAX = 60_000;

    public PrepareNameChange {
      Invariant.require(change.removesName(), "no table loses its name by %s", change.kind());
      Invariant.require(
          lockMillis >= 0 && lockMillis <= LOCK_MILLIS_MAX, "a lock of %d ms", lockMillis);
    }

    void writeTo(ByteWriter out) {
      change.write(out.u8(NUMBER).varint(lockMillis));
    }

    static PrepareNameChange readFields(ByteReader in) throws MalformedException {
      long lockMillis = in.varint();
      int number = in.u8();
      if (List.of(6, 56, RestoreStep.NUMBER, RestoreStep.SWAP_NUMBER).contains(number)
          && OperationCodec.read(number, in) instanceof CatalogChange change) {
        return in.valid("a name change", unused -> new PrepareNameChange(change, lockMillis));
      }
      throw new MalformedException("operation " + number + " changes no table name");
    }
  }

  record OfRestore(RestoreStep step) implements CatalogChange {}

  /// Removes the partitions of a dropped table once all its transactions have finished.
  record ForgetTable(TableId id) implements OfNodes {}

  /// Adds an index. Each replica builds it independently, and queries wait until then.
  record CreateIndex(String table, IndexSpec index) implements CatalogChange {
    void writeTo(ByteWriter out) {
      index.write(out.u8(index.scope() == IndexSpec.Scope.GLOBAL ? 43 : 18).text(table));
    }
  }

  /// Adds a synchronous or unique index, which the cluster then builds. Succeeds without effect if
  /// an identical index exists.
  ///
  /// @param index its scope is always global
  record CreateSynchronousIndex(String table, IndexSpec index, boolean isUnique)
      implements CatalogChange {
    static final int NUMBER = 75;

    public CreateSynchronousIndex {
      index = index.with(IndexSpec.Scope.GLOBAL);
    }

    void writeTo(ByteWriter out) {
      index.write(out.u8(NUMBER).text(table));
      out.bool(isUnique);
    }

    static CreateSynchronousIndex readFields(ByteReader in) throws MalformedException {
      return new CreateSynchronousIndex(in.text(), IndexSpec.read(in), in.bool());
    }
  }

  /// Records the result of the build of a synchronous index. The state never returns to an earlier
  /// one.
  ///
  /// @param rows the table that stores the index
  record SetIndexState(TableId rows, SynchronousIndex.State state) implements OfNodes {
    static final int NUMBER = 76;

    void writeTo(ByteWriter out) {
      out.u8(NUMBER).varint(rows.value()).u8(state.ordinal());
    }

    static SetIndexState readFields(ByteReader in) throws MalformedException {
      return new SetIndexState(
          new TableId(in.natural()), in.constant("index state", SynchronousIndex.State.values()));
    }
  }

  record DropIndex(String table, String index) implements CatalogChange {}

  /// Changes options of a table that is in use.
  record AlterTable(String table, TableAlteration change) implements CatalogChange {}

  /// Starts an online migration. The response does not wait for the data to be copied.
  ///
  /// @param wanted the complete specification of the target table
  record MigrateTable(TableSpec wanted) implements CatalogChange {}

  /// Advances an online migration. Has no effect if the migration is in another state, so the
  /// sender reads the result from the catalog.
  ///
  /// @param original the source table
  /// @param attempt the cutover attempt for which the partitions are locked; 0 if there is none yet
  record AdvanceMigration(TableId original, MigrationStep step, long attempt) implements OfNodes {}

  /// The numbers are part of the wire format.
  enum MigrationStep {
    /// Starts a cutover attempt, whose number is the resulting catalog version.
    SWITCH,
    /// Completes the attempt: the target table replaces the source.
    REPLACE,
    /// Aborts the attempt, and starts to release its locks.
    UNLOCK,
    /// Records that the locks are released.
    UNLOCKED,
    /// Drops the target table.
    CANCEL,
    /// Drops the remains of a replaced table, including its change feed.
    FORGET,
    /// Like [#REPLACE], but retains the values that the target cannot store in a separate table.
    REPLACE_AND_KEEP,
    /// Allows the cutover although the target cannot store some values.
    TAKE_LATEST,
    /// Replaces the target whose ID is given as the attempt with a new one, because it lacks
    /// changes that have expired, or its replicas differ.
    RESTART,
    /// Sets the limit of the cutover budget. This step and the following ones carry an argument in
    /// place of the attempt, here milliseconds, and apply only to a table with a
    /// [dev.gamut.model.Cutover].
    LIMIT_BUDGET,
    /// Raises the cutover budget to at least the argument, in milliseconds, up to the limit.
    EXTEND_BUDGET,
    /// Records the ordinal of the step at which the last attempt stopped.
    REPORT_FAILURE,
    /// Lets the cutover proceed although a former leader has not reported its writes.
    ACCEPT_LOSS,
    /// Keeps the replaced table for at least the argument, in milliseconds, for its loss reports.
    KEEP_REPORTS,
    /// Releases the expired lock of a [PrepareNameChange]. The table needs no cutover.
    UNLOCK_NAME,
    /// Like [#LIMIT_BUDGET], unless the operator has set the limit.
    DEFAULT_LIMIT;

    /// Returns whether release 0.4.0 supports this step.
    public boolean isOfFirstCopies() {
      return compareTo(RESTART) <= 0;
    }

    /// Returns whether operators request this step. Nodes take the others.
    public boolean isOfOperator() {
      return this == CANCEL || this == TAKE_LATEST || this == LIMIT_BUDGET || this == ACCEPT_LOSS;
    }
  }

  /// Creates or replaces a feature flag.
  record SetFlag(Flag flag) implements CatalogChange {}

  record RemoveFlag(String flag) implements CatalogChange {}

  /// Adds a user, or changes a part of one. The rest is preserved, so two concurrent changes both
  /// take effect.
  ///
  /// @param user only the given part is used. It has no token if only the privileges change
  record SetUser(User user, Part part) implements CatalogChange {
    public enum Part {
      /// The whole of a new user.
      NEW,
      RIGHTS,
      TOKEN,
      TOKEN_AND_RIGHTS
    }

    public SetUser {
      Invariant.require(
          part == Part.NEW || user.digest().isEmpty() == (part == Part.RIGHTS),
          "%s of user '%s', and a token of %d bytes",
          part,
          user.name(),
          user.digest().length());
    }
  }

  /// Grants or revokes privileges.
  record ChangeRights(String user, SortedMap<String, Right> rights, boolean isGrant)
      implements CatalogChange {
    public ChangeRights {
      rights = Collections.unmodifiableSortedMap(new TreeMap<>(rights));
    }
  }

  record RemoveUser(String user) implements CatalogChange {}

  /// Raises the ID counters of a restored cluster above those of its source, so that the source's
  /// positions, sessions and client IDs are recognized as foreign. Higher counters are unchanged.
  ///
  /// @param nextOrigin the wall-clock time, which all later fencing tokens exceed
  record CountFrom(int nextTable, long nextOrigin, long nextClient) implements CatalogChange {
    public CountFrom {
      Invariant.require(
          nextTable > 0 && nextOrigin > 0 && nextClient > 0,
          "%d, %d, %d",
          nextTable,
          nextOrigin,
          nextClient);
    }
  }

  /// Grants a client ID with the given lifetime.
  record GrantClient(long lifetimeMillis) implements CatalogChange {}

  /// Creates the partitions of a table that has none yet, or only checks that it still has none.
  /// Both are rejected with [Result.Reason#ALREADY_EXISTS] once the table is split. The caller then
  /// finds the partitions in the catalog.
  ///
  /// @param splitAt as in [TableSpec]; null to only check
  record PreSplitTable(TableId id, @Nullable List<Bytes> splitAt) implements CatalogChange {
    public PreSplitTable {
      if (splitAt != null) {
        splitAt = List.copyOf(splitAt);
        TableSpec.requireRising(splitAt);
      }
    }
  }

  /// Starts moving a replica to a node that has none. The catalog shows when the move has finished.
  ///
  /// @param lost whether the source node's data is permanently lost, so that the move does not wait
  ///   for it
  record MoveReplica(PartitionId partition, NodeId from, NodeId to, boolean lost)
      implements ReplicaChange {}

  /// Brings an ordered partition one replica closer to its table's replica count: removes the
  /// node's replica, or adds one there. Has no effect if the count is correct or a replica is
  /// moving.
  record ResizePartition(PartitionId partition, NodeId node) implements ReplicaChange {}

  /// Advances a move by one stage, or cancels it if the destination is not a replica yet.
  ///
  /// @param stage the completed stage, see [dev.gamut.model.PartitionDescriptor#stage]. In another
  ///   stage, the change has no effect
  record AdvanceMove(PartitionId partition, long stage, boolean back) implements ReplicaChange {}

  /// Discards the data of a leaderless replica, and starts rebuilding it from the others.
  ///
  /// @param origin the origin of the discarded replica. If the node's is different, the change has
  ///   already been applied
  /// @param forced whether to proceed even if acknowledged writes may be lost
  record RebuildReplica(PartitionId partition, NodeId node, long origin, boolean forced)
      implements ReplicaChange {}

  /// Reports that a rebuilding replica has copied all required state in the given epoch.
  record Rebuilt(PartitionId partition, long epoch, NodeId node) implements ReplicaChange {}

  /// A step that follows a change of W; see [dev.gamut.model.internal.GuaranteedCopies].
  sealed interface QuorumStep extends OfNodes {
    int NUMBER = 68;

    /// Returns the catalog version of that change. After a later one, the step has no effect.
    long since();

    default void writeTo(ByteWriter out) {
      out.u8(NUMBER).varint(since());
      switch (this) {
        case Synchronized step -> out.u8(0).varint(step.partition().value()).varint(step.epoch());
        case ForceWriteQuorum step -> out.u8(1).text(step.table());
      }
    }

    static QuorumStep readFields(ByteReader in) throws MalformedException {
      long since = in.varint();
      return in.bool()
          ? new ForceWriteQuorum(in.text(), since)
          : in.valid(
              "a partition",
              from -> new Synchronized(new PartitionId(from.varint()), from.varint(), since));
    }
  }

  /// Reports that every replica of a partition has the writes that had fewer than W copies.
  record Synchronized(PartitionId partition, long epoch, long since)
      implements QuorumStep, ReplicaChange {}

  /// Applies a lowered W although unreachable replicas could serve reads that miss its writes.
  record ForceWriteQuorum(String table, long since) implements QuorumStep {}

  private static boolean isCopiedTo(@Nullable Table copy, TableSpec wanted) {
    return copy != null
        && TableCopy.forNew(copy.spec()).named(wanted.name()).equals(TableCopy.forNew(wanted));
  }
}
