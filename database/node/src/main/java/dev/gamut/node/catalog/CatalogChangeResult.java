package dev.gamut.node.catalog;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Cutover;
import dev.gamut.model.Flag;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.internal.LegacyClusterIdFlag;
import dev.gamut.model.internal.TableState;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.SetUser;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The result of applying a change to the catalog. It depends only on the catalog and the log
/// entry, so every node computes the same.
///
/// @param catalog the next catalog; null if the change is rejected, if the object to create already
///   exists, or if the object to remove does not
/// @param refused the rejection, or null
record CatalogChangeResult(@Nullable Catalog catalog, Result.@Nullable Refused refused) {
  private static final CatalogChangeResult UNCHANGED = new CatalogChangeResult(null, null);

  /// Computes the effect of a change on the catalog, without modifying `catalog`.
  ///
  /// @param entry the log entry that contains the change
  static CatalogChangeResult of(Catalog catalog, LogEntry entry, CatalogChange change) {
    long version = entry.index();
    return switch (change) {
      case CatalogChange.CreateTable(TableSpec spec) ->
          create(catalog, version, TableCopy.forNew(spec));
      case CatalogChange.DropTable(String name) -> drop(catalog, version, name);
      case CatalogChange.ForgetTable(TableId table) -> applied(catalog.without(version, table));
      case CatalogChange.PreSplitTable(TableId id, List<Bytes> splitAt) ->
          preSplit(catalog, entry, id, splitAt);
      case CatalogChange.SetFlag(Flag flag) ->
          set(catalog, version, flag.changedAt(entry.time().millis()));
      case CatalogChange.RemoveFlag(String flag) -> applied(catalog.withoutFlag(version, flag));
      case SetUser(User user, SetUser.Part part) ->
          set(catalog, version, user.changedAt(entry.time().millis()), part);
      case CatalogChange.ChangeRights rights ->
          change(catalog, version, rights, entry.time().millis());
      case CatalogChange.RemoveUser(String user) ->
          catalog.users().containsKey(user)
              ? applied(catalog.withoutUser(version, user))
              : UNCHANGED;
      case CatalogChange.AlterTable(String table, TableAlteration altered)
          when table.equals(LocksTable.NAME) && createsLocksTable(catalog, altered) ->
          createLocksTable(catalog, version, altered);
      case CatalogChange.AlterTable(String table, TableAlteration altered) ->
          alter(
              catalog,
              version,
              table,
              found -> CatalogQuorumChanges.alter(catalog, version, found, altered));
      case CatalogChange.MigrateTable(TableSpec wanted) -> migrate(catalog, entry, wanted);
      case CatalogChange.AdvanceMigration step ->
          applied(TableMigrations.advance(catalog, entry, step));
      case CatalogChange.RenameTable(String from, String to) ->
          TableRenames.rename(catalog, entry, from, to);
      case CatalogChange.PrepareNameChange step ->
          TableHistoryRecorder.prepare(catalog, entry, step);
      case CatalogChange.OfRestore(RestoreStep step) -> TableRestores.apply(catalog, entry, step);
      case CatalogChange.CreateIndex(String table, IndexSpec index) ->
          create(catalog, version, table, index);
      case CatalogChange.CreateSynchronousIndex create ->
          SynchronousIndexChanges.create(catalog, version, create);
      case CatalogChange.SetIndexState state ->
          applied(SynchronousIndexChanges.setState(catalog, version, state));
      case CatalogChange.DropIndex(String table, String index) ->
          drop(catalog, version, table, index);
      case CatalogChange.MoveReplica move -> move(catalog, version, move);
      case CatalogChange.RebuildReplica lost -> rebuild(catalog, version, lost);
      case CatalogChange.ResizePartition step ->
          applied(ReplicaMoves.resize(catalog, version, step));
      case CatalogChange.AdvanceMove move -> applied(ReplicaMoves.advance(catalog, version, move));
      case CatalogChange.Rebuilt rebuilt ->
          applied(ReplicaMoves.rebuilt(catalog, version, rebuilt));
      case CatalogChange.QuorumStep step ->
          applied(CatalogQuorumChanges.apply(catalog, version, step));
      case CatalogChange.AnnounceMember(Member member) -> announce(catalog, version, member);
      case CatalogChange.ReportSequences _ -> applied(catalog);
      case CatalogChange.AcceptReplicas accept ->
          applied(ReplicaAssignments.accept(catalog, accept));
      case CatalogChange.RaiseClusterVersion raise -> applied(raise(catalog, version, raise));
      case CatalogChange.MemberChange members -> changeMembers(catalog, version, members);
      case CatalogChange.CountFrom from -> applied(countFrom(catalog, from));
      case BackupChange step ->
          applied(catalog.with(step.applyTo(catalog.backups(), entry.time().millis())));
      case CatalogChange.GrantClient _ -> {
        Catalog.Counters last = catalog.counters();
        yield applied(catalog.withCounters(last.withClient(last.client() + 1)));
      }
    };
  }

  private static Catalog countFrom(Catalog catalog, CatalogChange.CountFrom from) {
    Catalog.Counters last = catalog.counters();
    return catalog.withCounters(
        last.withTable(Math.max(from.nextTable(), last.table()))
            .withOrigin(Math.max(from.nextOrigin(), last.origin()))
            .withClient(Math.max(from.nextClient(), last.client())));
  }

  private static Catalog raise(
      Catalog catalog, long version, CatalogChange.RaiseClusterVersion to) {
    if (catalog.clusterVersion().isAtLeast(to.version())) {
      return catalog;
    }
    long instance = LegacyClusterIdFlag.adopt(catalog, to.instance());
    Catalog raised = catalog.withClusterVersion(version, to.version()).withInstance(instance);
    return SystemTableReplication.raise(TableFactory.placeUnsplit(raised, version), version);
  }

  private static CatalogChangeResult move(
      Catalog catalog, long version, CatalogChange.MoveReplica move) {
    Catalog reassigned = UnstartedReplicas.reassign(catalog, version, move);
    if (reassigned != null) {
      return applied(reassigned);
    }
    Catalog restarted = TableMigrations.withoutReplica(catalog, version, move.partition());
    return restarted != null
        ? applied(restarted)
        : unless(
            ReplicaMoves.validate(catalog, move), () -> ReplicaMoves.start(catalog, version, move));
  }

  private static CatalogChangeResult rebuild(
      Catalog catalog, long version, CatalogChange.RebuildReplica lost) {
    Catalog restarted = TableMigrations.withoutReplica(catalog, version, lost.partition());
    return restarted != null
        ? applied(restarted)
        : unless(
            ReplicaMoves.validate(catalog, lost), () -> ReplicaMoves.start(catalog, version, lost));
  }

  private static CatalogChangeResult changeMembers(
      Catalog catalog, long version, CatalogChange.MemberChange change) {
    return switch (change) {
      case CatalogChange.AddMember add ->
          unless(
              CatalogMemberChanges.validate(catalog, add),
              () -> CatalogMemberChanges.add(catalog, version, add));
      case CatalogChange.SetMemberState(NodeId node, Member.State state) ->
          unless(
              CatalogMemberChanges.validate(catalog, node, state),
              () -> CatalogMemberChanges.set(catalog, version, node, state));
      case CatalogChange.MemberJoined(NodeId node) -> {
        Member joining = catalog.member(node);
        yield joining != null && joining.state() == Member.State.JOINING
            ? applied(
                SystemTableReplication.raise(
                    CatalogMemberChanges.set(catalog, version, node, Member.State.ACTIVE), version))
            : applied(catalog);
      }
      case CatalogChange.RemoveMember(NodeId node) ->
          unless(
              CatalogMemberChanges.validateRemoval(catalog, node),
              () -> CatalogMemberChanges.remove(catalog, version, node));
    };
  }

  private static CatalogChangeResult unless(
      Result.@Nullable Refused refused, Supplier<Catalog> next) {
    return refused == null ? applied(next.get()) : new CatalogChangeResult(null, refused);
  }

  static CatalogChangeResult applied(Catalog catalog) {
    return new CatalogChangeResult(catalog, null);
  }

  static CatalogChangeResult refused(Result.Reason reason, String message) {
    return new CatalogChangeResult(null, Result.Refused.of(reason, message));
  }

  /// Rejects a change of a table that is part of a migration or a restore.
  static CatalogChangeResult busy(Catalog catalog, Table table) {
    String owner = catalog.ownerOf(table);
    return refused(
        Result.Reason.BAD_REQUEST,
        TableState.of(table).isStaged()
            ? TableRestore.isBeingRestored(owner)
            : CopyRules.isBeingCopied(owner));
  }

  /// Updates a member's addresses and site. An announcement never adds a member.
  private static CatalogChangeResult announce(Catalog catalog, long version, Member announced) {
    Member member = catalog.admitted(announced);
    List<Member> members = new ArrayList<>(catalog.members());
    if (members.contains(member)) {
      return applied(catalog);
    }
    members.replaceAll(known -> known.id().equals(member.id()) ? member : known);
    return members.contains(member)
        ? applied(catalog.withMembers(version, members))
        : refused(Result.Reason.NOT_FOUND, member.id() + " is not a member of this cluster");
  }

  private static CatalogChangeResult create(Catalog catalog, long version, TableSpec spec) {
    if (catalog.table(spec.name()) != null) {
      return UNCHANGED;
    }
    if (spec.name().contains(".") && !spec.name().equals(LocksTable.NAME)) {
      return refused(
          Result.Reason.BAD_REQUEST,
          "the table name '" + spec.name() + "' is reserved for an index");
    }
    String fault =
        TableRestores.isReserved(catalog, spec.name())
            ? TableRestore.isBeingRestored(spec.name())
            : PlacementRules.faultOfNew(catalog, spec);
    return fault == null
        ? applied(TableFactory.add(catalog, version, spec))
        : refused(Result.Reason.BAD_REQUEST, fault);
  }

  /// Returns whether an alteration of the lock table has to create it, so that the first lock
  /// already has a home site. Such options are never in the log of release 0.5.0.
  private static boolean createsLocksTable(Catalog catalog, TableAlteration change) {
    return catalog.table(LocksTable.NAME) == null && LocksTable.isCreatedBy(change);
  }

  private static CatalogChangeResult createLocksTable(
      Catalog catalog, long version, TableAlteration change) {
    try {
      return create(catalog, version, change.of(LocksTable.spec().forMembers(catalog.members())));
    } catch (IllegalArgumentException e) {
      return refused(Result.Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private static CatalogChangeResult migrate(Catalog catalog, LogEntry entry, TableSpec wanted) {
    Table table = catalog.table(wanted.name());
    if (table == null) {
      return refused(Result.Reason.NOT_FOUND, "table '" + wanted.name() + "' does not exist");
    }
    String fault =
        wanted.isCutLater()
            ? "a range-partitioned table requires split points"
            : CopyRules.fault(catalog, table, wanted);
    if (fault != null) {
      return refused(Result.Reason.BAD_REQUEST, fault);
    }
    try {
      Cutover cutover = Command.recordsIdentity(entry) ? Cutover.INITIAL : null;
      return applied(TableMigrations.start(catalog, entry.index(), table, wanted, cutover));
    } catch (IllegalArgumentException e) {
      return refused(Result.Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private static CatalogChangeResult drop(Catalog catalog, long version, String name) {
    Table table = catalog.table(name);
    if (table == null) {
      return UNCHANGED;
    }
    if (TableState.of(table).isTarget()) {
      return busy(catalog, table);
    }
    if (TableState.of(table).isGlobalIndex()) {
      return refused(
          Result.Reason.BAD_REQUEST,
          "'" + name + "' is an index: drop it with `gamut index drop`, or drop its table");
    }
    return name.equals(LocksTable.NAME)
        ? refused(
            Result.Reason.FORBIDDEN,
            "the lock table cannot be dropped, because fencing tokens must keep increasing")
        : applied(TableMigrations.withoutRelated(catalog, version, table).without(version, name));
  }

  /// Divides a table that has no partitions yet at the given keys. Only the first such request
  /// takes effect, so a retry is harmless. A table that was created with one provisional partition
  /// (`PlannedSplit`) is divided by an online migration instead.
  private static CatalogChangeResult preSplit(
      Catalog catalog, LogEntry entry, TableId id, @Nullable List<Bytes> splitAt) {
    Table table = catalog.table(id);
    if (table == null) {
      return refused(Result.Reason.NOT_FOUND, "the table no longer exists");
    }
    if (splitAt != null
        && !splitAt.isEmpty()
        && splitAt.size() < TableState.of(table).plannedPartitions()) {
      return migrate(catalog, entry, table.spec().cutAt(splitAt));
    }
    if (table.isCut()) {
      return refused(
          Result.Reason.ALREADY_EXISTS, "table '" + table.name() + "' is already partitioned");
    }
    return splitAt == null
        ? applied(catalog)
        : applied(
            TableFactory.place(catalog, entry.index(), id, table.spec().cutAt(splitAt), table));
  }

  private static CatalogChangeResult set(Catalog catalog, long version, Flag flag) {
    return catalog.flags().size() >= Limits.FLAG_COUNT_MAX
            && !catalog.flags().containsKey(flag.name())
        ? refused(
            Result.Reason.BAD_REQUEST,
            Text.format(
                "the limit of %d flags has been reached: remove a flag first",
                Limits.FLAG_COUNT_MAX))
        : applied(catalog.with(version, LegacyClusterIdFlag.aligned(catalog, flag)));
  }

  private static CatalogChangeResult set(
      Catalog catalog, long version, User user, SetUser.Part part) {
    boolean isNew = part == SetUser.Part.NEW;
    User known = catalog.users().get(user.name());
    if (isNew && known != null) {
      return UNCHANGED;
    }
    if (known == null && (!isNew || user.digest().isEmpty())) {
      return refused(Result.Reason.NOT_FOUND, "user '" + user.name() + "' does not exist");
    }
    if (known == null && catalog.users().size() >= Limits.USER_COUNT_MAX) {
      return refused(
          Result.Reason.BAD_REQUEST,
          Text.format(
              "the limit of %d users has been reached: delete a user first",
              Limits.USER_COUNT_MAX));
    }
    return applied(catalog.with(version, known == null ? user : changed(known, user, part)));
  }

  private static CatalogChangeResult change(
      Catalog catalog, long version, CatalogChange.ChangeRights change, long millis) {
    User known = catalog.users().get(change.user());
    if (known == null) {
      return refused(Result.Reason.NOT_FOUND, "user '" + change.user() + "' does not exist");
    }
    try {
      User changed =
          change.isGrant() ? known.granted(change.rights()) : known.revoked(change.rights());
      return applied(catalog.with(version, changed.changedAt(millis)));
    } catch (IllegalArgumentException e) {
      return refused(Result.Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private static User changed(User known, User user, SetUser.Part part) {
    return switch (part) {
      case NEW, TOKEN_AND_RIGHTS -> user;
      case RIGHTS -> user.with(known);
      case TOKEN -> known.with(user).changedAt(user.changedMillis());
    };
  }

  /// Applies `change` to the named table, unless it is missing or part of a migration or restore.
  ///
  /// @param change throws an [IllegalArgumentException] if the resulting table would be invalid
  private static CatalogChangeResult alter(
      Catalog catalog, long version, String name, UnaryOperator<Table> change) {
    Table table = catalog.table(name);
    if (table == null) {
      return refused(Result.Reason.NOT_FOUND, "table '" + name + "' does not exist");
    }
    TableState state = TableState.of(table);
    if (state.isTarget() || (state.isMigrating() && !Defect.ALTER_WHILE_COPIED.isPlanted())) {
      return busy(catalog, table);
    }
    try {
      Table altered = change.apply(table);
      Catalog next = catalog.with(version, altered, catalog.counters());
      return applied(TableFactory.updateIndexes(next, version, table.spec(), altered));
    } catch (IllegalArgumentException e) {
      return refused(Result.Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private static CatalogChangeResult create(
      Catalog catalog, long version, String name, IndexSpec index) {
    Table table = catalog.table(name);
    Table known = table == null ? null : catalog.withGlobalIndexes(table);
    if (known != null && known.index(index.name()) != null) {
      return UNCHANGED;
    }
    if (known != null
        && index.scope() == IndexSpec.Scope.GLOBAL
        && !TableState.of(known).isMigrating()
        && !TableState.of(known).isTarget()) {
      return createGlobal(catalog, version, known, index);
    }
    return alter(
        catalog,
        version,
        name,
        found -> {
          Invariant.require(
              !SynchronousIndex.isTable(found.spec()),
              "'%s' is an internal table, which has no indexes",
              name);
          Invariant.require(
              found.spec().quorums().conflict() != ConflictPolicy.COUNTER,
              "table '%s' stores counters, which have no fields to index",
              name);
          List<IndexSpec> indexes = new ArrayList<>(found.indexes());
          Invariant.require(indexes.size() < Limits.INDEX_COUNT_MAX, "%s", tooManyIndexes(name));
          indexes.add(new IndexSpec(version, index.name(), index.fields()));
          return found.with(indexes);
        });
  }

  private static CatalogChangeResult createGlobal(
      Catalog catalog, long version, Table table, IndexSpec index) {
    if (table.indexes().size() >= Limits.INDEX_COUNT_MAX) {
      return refused(Result.Reason.BAD_REQUEST, tooManyIndexes(table.name()));
    }
    if (catalog.table(GlobalIndex.tableName(table.name(), index.name())) != null) {
      return UNCHANGED;
    }
    try {
      int nodes = catalog.replicaNodes().size();
      return applied(TableFactory.add(catalog, version, GlobalIndex.tableFor(table, index, nodes)));
    } catch (IllegalArgumentException e) {
      return refused(Result.Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  static String tooManyIndexes(String table) {
    return Text.format(
        "table '%s' has reached the limit of %d indexes: drop an index first",
        table, Limits.INDEX_COUNT_MAX);
  }

  private static CatalogChangeResult drop(
      Catalog catalog, long version, String name, String index) {
    Table table = catalog.table(name);
    if (table != null && TableState.of(table).isMigrating()) {
      return refused(Result.Reason.BAD_REQUEST, CopyRules.isBeingCopied(name));
    }
    String global = GlobalIndex.tableName(name, index);
    if (table != null
        && catalog.indexTables(table).stream().anyMatch(each -> each.name().equals(global))) {
      return hasFixedIndexes(catalog, table)
          ? busy(catalog, table)
          : applied(catalog.without(version, global));
    }
    return table != null && table.index(index) == null
        ? UNCHANGED
        : alter(
            catalog,
            version,
            name,
            found ->
                found.with(
                    found.indexes().stream().filter(each -> !each.name().equals(index)).toList()));
  }

  /// Returns whether a table's global indexes cannot be dropped, because it is the target of a
  /// restore or a migration. A migration that release 0.4.0 started is exempt: nodes of that
  /// release apply the drop, and all catalogs must agree.
  private static boolean hasFixedIndexes(Catalog catalog, Table table) {
    TableId original = TableState.of(table).source();
    Table source = original == null ? null : catalog.table(original);
    return TableState.of(table).isStaged()
        || (source != null && TableState.of(source).cutover() != null);
  }
}
