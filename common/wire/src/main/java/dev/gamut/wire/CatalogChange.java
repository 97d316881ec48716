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

/// A change of the catalog, which its group logs and applies.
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
  /// The name of the table that must be there for it; null for none.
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

  /// Whether a catalog is as this change would make it. That tells a caller whose answer was lost
  /// that it was made, by whomever.
  default boolean isMadeIn(Catalog catalog) {
    return switch (this) {
      case CreateTable(TableSpec spec) ->
          has(
              catalog,
              spec.name(),
              found -> found.spec().equals(PlannedSplit.initial(catalog, spec)));
      case DropTable(String name) -> catalog.table(name) == null;
      case CreateIndex(String table, IndexSpec index) ->
          has(catalog, table, found -> hasIndex(catalog.withGlobalIndexes(found), index));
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
      // A restore repeats its steps, which does no harm.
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
      // Repeated it does no harm, and a node goes on with it.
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

  /// What nodes propose by themselves, too. Repeated it does no harm.
  sealed interface OfNodes extends CatalogChange {}

  /// Changes who keeps a partition, or how far that is.
  sealed interface ReplicaChange extends OfNodes {
    PartitionId partition();
  }

  /// A node is reached there, and is in that site: as its configuration says, which may have
  /// changed since it was last started.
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

  /// Changes which nodes there are, or what is wanted of one.
  sealed interface MemberChange extends CatalogChange {}

  /// A node joins that listens there. A repetition does no harm.
  ///
  /// @param node its id, which must be the next: so all nodes come to the same, even if they know
  ///   others by different addresses
  /// @param site empty where the cluster has none
  record AddMember(NodeId node, String address, String httpAddress, String site)
      implements MemberChange {
    /// Of a node that keeps its id if a member listens there already.
    public static AddMember to(Catalog catalog, String address, String httpAddress, String site) {
      for (Member member : catalog.members()) {
        if (member.address().equals(address)) {
          return new AddMember(member.id(), address, httpAddress, site);
        }
      }
      return new AddMember(catalog.nextNode(), address, httpAddress, site);
    }
  }

  /// Has a node give its replicas to others, or take its share from them.
  record SetMemberState(NodeId node, Member.State state) implements MemberChange {}

  /// A node that joins has its share of the replicas. Nothing happens if people have decided
  /// otherwise about it meanwhile.
  record MemberJoined(NodeId node) implements OfNodes, MemberChange {}

  /// Ends a node's part in the cluster. It is refused while the node has replicas.
  record RemoveMember(NodeId node) implements MemberChange {}

  record CreateTable(TableSpec spec) implements CatalogChange {}

  /// Drops a table with all that is in it. Where it may have decided transactions its partitions
  /// stay, for nodes only, until [ForgetTable].
  record DropTable(String name) implements CatalogChange {}

  /// Gives a table and its indexes another name, which no table may have.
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

  /// Ends the partitions of a dropped table, whose transactions are finished everywhere.
  record ForgetTable(TableId id) implements OfNodes {}

  /// Gives a table an index, which each replica builds by itself: a query before that waits.
  record CreateIndex(String table, IndexSpec index) implements CatalogChange {
    void writeTo(ByteWriter out) {
      index.write(out.u8(index.scope() == IndexSpec.Scope.GLOBAL ? 43 : 18).text(table));
    }
  }

  record DropIndex(String table, String index) implements CatalogChange {}

  /// Changes options of a table that is in use.
  record AlterTable(String table, TableAlteration change) implements CatalogChange {}

  /// Begins to replace a table by a copy of itself, which the cluster then fills. Answered at once.
  ///
  /// @param wanted the table as it is to be, complete
  record MigrateTable(TableSpec wanted) implements CatalogChange {}

  /// A step by which a copy takes the place of its table. In another state than the one that it is
  /// for, nothing happens: whoever took it looks at the catalog.
  ///
  /// @param original the table that is copied
  /// @param attempt for which the partitions are locked; 0 where there is none yet
  record AdvanceMigration(TableId original, MigrationStep step, long attempt) implements OfNodes {}

  /// The numbers are part of the wire format.
  enum MigrationStep {
    /// Begins an attempt to switch, whose number is the catalog's version after it.
    SWITCH,
    /// The copy has everything, and takes the place of the table: the attempt has succeeded.
    REPLACE,
    /// The attempt has failed, and its locks are taken away.
    UNLOCK,
    /// They are.
    UNLOCKED,
    /// Drops the copy.
    CANCEL,
    /// Drops what is left of a table that was replaced: its changes are not kept any more.
    FORGET,
    /// As [#REPLACE], and the values that the copy has no place for stay in a table of their own.
    REPLACE_AND_KEEP,
    /// The copy may take the place although there are such values.
    TAKE_LATEST,
    /// Another copy begins in the place of the one whose id is given as the attempt: that one lacks
    /// changes that are not kept any more, or its replicas differ.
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

    /// Whether release 0.4.0 knows it.
    public boolean isOfFirstCopies() {
      return compareTo(RESTART) <= 0;
    }

    /// Whether people ask for it. Nodes take the other steps.
    public boolean isOfOperator() {
      return this == CANCEL || this == TAKE_LATEST || this == LIMIT_BUDGET || this == ACCEPT_LOSS;
    }
  }

  /// Sets a flag, or sets it anew.
  record SetFlag(Flag flag) implements CatalogChange {}

  record RemoveFlag(String flag) implements CatalogChange {}

  /// Adds a user, or changes a part of one. What the part leaves out stays as it is when the change
  /// is applied, so that two changes at the same time both take effect.
  ///
  /// @param user of which only that part counts. It has no token when its rights alone change
  record SetUser(User user, Part part) implements CatalogChange {
    public enum Part {
      /// All of a user that is not there yet.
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

  /// Gives a user rights beside those that it has, or takes some from it.
  record ChangeRights(String user, SortedMap<String, Right> rights, boolean isGrant)
      implements CatalogChange {
    public ChangeRights {
      rights = Collections.unmodifiableSortedMap(new TreeMap<>(rights));
    }
  }

  record RemoveUser(String user) implements CatalogChange {}

  /// Has a cluster that is restored from a backup count on above the numbers of the one before, so
  /// that positions, sessions and client ids of then are known for others' here. Numbers that are
  /// higher already stay.
  ///
  /// @param nextOrigin the time of day: fencing tokens are above it from then on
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

  /// Grants a client id that is good for a while.
  record GrantClient(long lifetimeMillis) implements CatalogChange {}

  /// Gives a table that is cut later its partitions, or only asks whether it still has none. Either
  /// is refused with [Result.Reason#ALREADY_EXISTS] once it is cut, by whomever: who has something
  /// to read or write then finds the partitions in the catalog.
  ///
  /// @param splitAt as in [TableSpec]; null only asks
  record PreSplitTable(TableId id, @Nullable List<Bytes> splitAt) implements CatalogChange {
    public PreSplitTable {
      if (splitAt != null) {
        splitAt = List.copyOf(splitAt);
        TableSpec.requireRising(splitAt);
      }
    }
  }

  /// Takes a replica to a node that has none, while reads and writes go on. Answered once it has
  /// begun; the catalog tells when it has ended.
  ///
  /// @param lost whether the node that it is taken from will never come back with what it has: it
  ///   is not waited for then
  record MoveReplica(PartitionId partition, NodeId from, NodeId to, boolean lost)
      implements ReplicaChange {}

  /// Takes an ordered partition one replica nearer to the number that its table is to have: on a
  /// node that has one there is none any more, and on another one there is. Nothing happens when
  /// the number is right, or a replica is under way.
  record ResizePartition(PartitionId partition, NodeId node) implements ReplicaChange {}

  /// Takes a replica that is under way one stage further, or back, as long as the node that it is
  /// taken to has not become a replica.
  ///
  /// @param stage the one that has ended, see [dev.gamut.model.PartitionDescriptor#stage]; in
  ///   another one nothing happens
  record AdvanceMove(PartitionId partition, long stage, boolean back) implements ReplicaChange {}

  /// Writes off what a replica of a leaderless partition has, which is rebuilt in its place from
  /// what the others have. Answered once it has begun.
  ///
  /// @param origin of the replica that is written off; if the node's is another one, that has
  ///   happened
  /// @param forced whether it is done even when what was acknowledged may be lost by it
  record RebuildReplica(PartitionId partition, NodeId node, long origin, boolean forced)
      implements ReplicaChange {}

  /// A replica that is being rebuilt has taken over all that it must, in that epoch.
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
