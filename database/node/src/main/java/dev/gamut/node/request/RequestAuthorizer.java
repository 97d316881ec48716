package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.io.Caller;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.LastBackup;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.Request;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestTable;
import dev.gamut.wire.SnapshotStep;
import dev.gamut.wire.TransactionRequest.Batch;
import dev.gamut.wire.TransactionRequest.Commit;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Authorizes the requests of a node, for every operation and interface. An instance reflects one
/// catalog version and is immutable.
///
/// Privileges are checked when a request arrives, never when a log entry is applied, because
/// replicas could then diverge. A request from another node is checked only if it specifies a user.
/// A client's request for a table that a node forwards does specify one, because the forwarding
/// node may have missed a revocation.
public final class RequestAuthorizer {
  /// The principal (user name) of a caller whose identity has not been established, for example by
  /// a gateway. Such a caller may only connect.
  public static final String UNAUTHENTICATED = "?";

  /// The principal (user name) of an administrator whom a gateway has authenticated by certificate.
  public static final String ADMINISTRATOR = "!";

  private static final Result.Refused UNAUTHENTICATED_PRINCIPAL =
      forbidden("the request specifies an unauthenticated principal: omit it");

  private static final Result.Refused AUTHENTICATION_REQUIRED =
      forbidden(
          "this cluster requires authentication: connect with a user's token (`gamut user"
              + " create` issues one)");

  /// The error for an unknown user token. Retryable, because a node that was unreachable may learn
  /// of a new user a moment later.
  private static final Result.Refused INVALID_TOKEN =
      Result.Refused.forNow(Result.Reason.FORBIDDEN, User.INVALID_TOKEN);

  private static final Result.Refused NODES_ONLY =
      forbidden("only cluster nodes may send this request");

  private final MigratedPartitions migrated;
  private final boolean isOpen;
  private final boolean hasInstance;
  private final Map<String, User> users;
  private final Map<Bytes, User> byToken = new HashMap<>();
  private final Map<TableId, String> tables = new HashMap<>();
  private final Set<TableId> restored = new HashSet<>();
  private final Map<TableId, TableSpec> renamed = new HashMap<>();
  private final List<@Nullable TableId> partitionTables;

  /// Creates the access rules of one catalog version.
  ///
  /// @param isOpen whether unauthenticated callers have all privileges
  /// @param partitionTables the table of each partition, indexed by partition id
  public RequestAuthorizer(
      boolean isOpen, Catalog catalog, List<@Nullable TableId> partitionTables) {
    this(isOpen, catalog, partitionTables, MigratedPartitions.NONE);
  }

  public RequestAuthorizer(
      boolean isOpen,
      Catalog catalog,
      List<@Nullable TableId> partitionTables,
      MigratedPartitions migrated) {
    this.migrated = migrated;
    this.isOpen = isOpen;
    this.partitionTables = partitionTables;
    users = catalog.users();
    hasInstance =
        catalog.flags().keySet().stream()
            .anyMatch(name -> name.startsWith(LastBackup.INSTANCE_PREFIX));
    users.values().forEach(user -> byToken.put(user.digest(), user));
    for (Table table : catalog.tables().values()) {
      tables.put(table.id(), catalog.isInPlace(table) ? table.name() : catalog.ownerOf(table));
      if (TableRestore.restoredMillis(table.spec()) != 0) {
        restored.add(table.id());
      }
      if (NameGeneration.of(table.spec()) != 0) {
        renamed.put(table.id(), table.spec());
      }
    }
  }

  /// Returns whether unauthenticated callers have all privileges.
  public boolean isOpen() {
    return isOpen;
  }

  /// Returns the user that a token belongs to, or null.
  ///
  /// @param digest the SHA-256 digest of the token
  public @Nullable User user(Bytes digest) {
    return byToken.get(digest);
  }

  /// Returns whether a principal may read a table, which is also required to see its status.
  ///
  /// @param principal the user name that a gateway has authenticated; empty for a caller with all
  ///   privileges
  /// @param table a table name, or [User#ALL_TABLES]
  public boolean mayRead(String principal, String table) {
    return may(principal, Right.READ, GlobalIndex.ownerOf(table));
  }

  /// Returns whether a principal, the user name that a gateway has authenticated, has a privilege
  /// on a table.
  public boolean may(String principal, Right right, String table) {
    User user = users.get(principal);
    return isTrusted(principal) || (user != null && user.may(right, table));
  }

  /// Returns a node's status without the keys of tables that a caller may not read.
  ///
  /// @param principal the principal that the caller's request specifies
  public NodeStatus visibleTo(Caller caller, String principal, NodeStatus status) {
    Map<PartitionId, SlowRequestTable> named = SlowRequestTable.of(status);
    return status.withKeysOf(each -> mayRead(caller, principal, each, named.get(each)));
  }

  /// Returns whether a caller may see the item keys of a partition that a node's status reports,
  /// such as hot keys and those of slow requests.
  ///
  /// @param table the table recorded with a slow request, used if a migration has since removed the
  ///   partition
  private boolean mayRead(
      Caller caller, String principal, PartitionId partition, @Nullable SlowRequestTable table) {
    Envelope envelope =
        Envelope.own(Priority.INTERACTIVE, 1, partition, 1).withPrincipal(principal);
    Result.Refused refused = check(caller, new Request(envelope, new Operation.Get(Bytes.EMPTY)));
    if (refused == null || refused.reason() != Result.Reason.STALE_EPOCH || table == null) {
      return refused == null;
    }
    String user = caller instanceof Caller.User(Bytes digest) ? nameOf(digest) : principal;
    return mayRead(user, table.name());
  }

  /// Returns whether a principal may change cluster-wide state.
  public boolean mayAdministerCluster(String principal) {
    User user = users.get(principal);
    return isTrusted(principal) || (user != null && user.mayAdministerCluster());
  }

  /// Returns whether a caller may read the backup schedule and its status.
  public boolean mayBackUp(String principal) {
    User user = users.get(principal);
    return isTrusted(principal) || (user != null && user.mayBackUp());
  }

  static boolean isTrusted(String principal) {
    return principal.isEmpty() || principal.equals(ADMINISTRATOR);
  }

  /// Returns why a caller may not send a request, or null if it may.
  public Result.@Nullable Refused check(Caller caller, Request request) {
    String principal = request.envelope().principal();
    return switch (caller) {
      case Caller.Administrator _ -> principal.isEmpty() ? null : UNAUTHENTICATED_PRINCIPAL;
      case Caller.Node _ ->
          principal.isEmpty() || principal.equals(ADMINISTRATOR) ? null : check(principal, request);
      case Caller.User(Bytes digest) -> {
        User user = byToken.get(digest);
        if (!principal.isEmpty()) {
          yield UNAUTHENTICATED_PRINCIPAL;
        }
        yield user == null ? INVALID_TOKEN : check(user, request);
      }
      case Caller.Anybody _ -> {
        if (!isOpen) {
          yield AUTHENTICATION_REQUIRED;
        }
        // While a cluster transitions to TLS, its nodes also use unauthenticated connections.
        yield principal.isEmpty()
            ? null
            : principal.equals(ADMINISTRATOR)
                ? null
                : users.containsKey(principal)
                    ? check(principal, request)
                    : UNAUTHENTICATED_PRINCIPAL;
      }
    };
  }

  /// Returns the error to send for a request that has failed authorization. If the caller addressed
  /// a table by an outdated name, the error tells it to refresh its catalog instead. Privileges
  /// refer to names, so the caller may well have the privilege on the table that currently has that
  /// name.
  public Result.Refused response(Request request, Result.Refused rejection) {
    // A caller sends epoch 0 for a table that its own catalog already shows as unreadable.
    boolean isOutdated =
        rejection.reason() == Result.Reason.FORBIDDEN
            && !rejection.equals(INVALID_TOKEN)
            && !rejection.equals(AUTHENTICATION_REQUIRED)
            && request.envelope().epoch() != 0
            && RestoredTableRequestCheck.usesPreviousName(
                request, tableOf(request.envelope().partition()), renamed::get);
    return isOutdated ? RestoredTableRequestCheck.RENAMED : rejection;
  }

  private Result.@Nullable Refused check(String principal, Request request) {
    User user = users.get(principal);
    if (user != null) {
      return check(user, request);
    }
    if (!principal.equals(UNAUTHENTICATED)) {
      return INVALID_TOKEN;
    }
    return isForAnyUser(request.operation()) ? null : AUTHENTICATION_REQUIRED;
  }

  /// Returns the request with the caller's user name attached (as its principal), if the response
  /// depends on the user. The request may be served by another node, which knows the caller only by
  /// that name.
  public Request withPrincipal(Caller caller, Request request) {
    boolean dependsOnUser =
        request.envelope().mayBeForwardedToReplica()
            || request.operation() instanceof Operation.GetCatalog
            || request.operation() instanceof Operation.NewestCatalog
            || (request.operation() instanceof Operation.SnapshotOperation operation
                && operation.step() == SnapshotStep.OPEN_FOR_BACKUP);
    return dependsOnUser && caller instanceof Caller.User(Bytes digest)
        ? new Request(request.envelope().withPrincipal(nameOf(digest)), request.operation())
        : request;
  }

  private String nameOf(Bytes digest) {
    User user = byToken.get(digest);
    return user == null ? UNAUTHENTICATED : user.name();
  }

  private static boolean isForAnyUser(Operation operation) {
    return operation instanceof Operation.GetCatalog
        || operation instanceof CatalogChange.GrantClient
        || (operation instanceof Operation.NewestCatalog(_, boolean withUsers) && !withUsers);
  }

  /// Checks a user's privileges. The switch is exhaustive, so that a new operation does not compile
  /// until its required privilege is specified.
  private Result.@Nullable Refused check(User user, Request request) {
    PartitionId partition = request.envelope().partition();
    return switch (request.operation()) {
      case Operation.Get _, Operation.Scan _, Operation.Query _, Operation.ReadChanges _ ->
          checkPrivilege(user, Right.READ, partition);
      case Operation.ScanReplica _, ReadChangedKeys _ ->
          checkPrivilege(user, Right.READ, partition);
      case Operation.SnapshotOperation step -> checkSnapshotStep(user, partition, step);
      case Operation.ReadView operation -> checkPrivilege(user, Right.READ, operation.partition());
      case FindFormerWrite operation -> checkPrivilege(user, Right.READ, operation.name());
      case FindLatestWrite operation -> checkPrivilege(user, Right.READ, operation.partition());
      case ReadViewChanges operation -> checkPrivilege(user, Right.READ, operation.partition());
      case Operation.CloseView operation -> checkPrivilege(user, Right.READ, operation.partition());
      case Operation.MigrationOperation(MigrationRequest step) ->
          checkRestoreLoad(user, partition, step);
      case Operation.Write write -> checkPrivilege(user, RedisItems.rightFor(write), partition);
      case Operation.GetConflicts conflicts ->
          checkPrivilege(user, Right.READ, conflicts.partition());
      case Operation.ChooseLeader choice ->
          checkPrivilege(user, Right.ADMINISTER, choice.partition());
      case Operation.OfLocks(LockRequest lockRequest) -> checkLocks(user, lockRequest);
      case Operation.OfTransaction operation -> checkTransaction(user, partition, operation);
      case Operation.KeepChanges _, Operation.ScanStored _ -> NODES_ONLY;
      case CatalogChange.CreateTable(var spec) ->
          checkPrivilege(user, rightToCreate(spec), spec.name());
      case CatalogChange.MigrateTable(var wanted) ->
          checkPrivilege(user, Right.ADMINISTER, wanted.name());
      case CatalogChange.AdvanceMigration(TableId table, CatalogChange.MigrationStep step, _) ->
          step.isOfOperator() ? checkPrivilege(user, Right.ADMINISTER, table) : NODES_ONLY;
      case CatalogChange.RenameTable(String from, String to) -> checkRename(user, from, to);
      case CatalogChange.PrepareNameChange(var change, _) -> check(user, request.with(change));
      case CatalogChange.OfRestore(RestoreStep step) -> checkRestore(user, step);
      case CatalogChange.DropTable(String table) -> checkPrivilege(user, Right.ADMINISTER, table);
      case CatalogChange.AlterTable(String table, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      case CatalogChange.ForceWriteQuorum(String table, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      case CatalogChange.CreateIndex(String table, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      case CatalogChange.CreateSynchronousIndex(String table, _, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      case CatalogChange.DropIndex(String table, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      // The first writer of a table requests the split. A reader only checks whether it is done.
      case CatalogChange.PreSplitTable(TableId table, var splitAt) ->
          checkPrivilege(user, splitAt == null ? Right.READ : Right.WRITE, table);
      case CatalogChange.SetFlag(Flag flag) ->
          recordsBackup(user, flag) ? null : checkClusterAdmin(user);
      case BackupChange change -> checkBackupChange(user, change);
      case CatalogChange.MemberChange change -> checkMemberChange(user, change);
      case CatalogChange.RemoveFlag _,
          CatalogChange.SetUser _,
          CatalogChange.ChangeRights _,
          CatalogChange.RemoveUser _,
          CatalogChange.CountFrom _,
          CatalogChange.MoveReplica _,
          CatalogChange.AdvanceMove _,
          CatalogChange.RebuildReplica _ ->
          checkClusterAdmin(user);
      case CatalogChange.Rebuilt _,
          CatalogChange.Synchronized _,
          CatalogChange.ForgetTable _,
          CatalogChange.SetIndexState _,
          CatalogChange.ResizePartition _,
          CatalogChange.AnnounceMember _,
          CatalogChange.AcceptReplicas _,
          CatalogChange.ReportSequences _,
          CatalogChange.RaiseClusterVersion _ ->
          NODES_ONLY;
      case Operation.NewestCatalog(_, boolean withUsers) ->
          withUsers && !user.mayBackUp() ? checkClusterAdmin(user) : null;
      case Operation.GetCatalog _, Operation.GetStatus _, CatalogChange.GrantClient _ -> null;
    };
  }

  private Result.@Nullable Refused checkTransaction(
      User user, PartitionId home, Operation.OfTransaction operation) {
    return switch (operation.request()) {
      case Commit(List<Step> steps) -> checkSteps(user, home, steps);
      case Batch batch when batch.spansTables() -> checkSteps(user, home, batch.steps());
      default -> NODES_ONLY;
    };
  }

  private Result.@Nullable Refused checkBackupChange(User user, BackupChange change) {
    return switch (change) {
      case BackupChange.SetSchedule _, BackupChange.TrackChanges _ -> checkClusterAdmin(user);
      case BackupChange.Report _ -> NODES_ONLY;
    };
  }

  private Result.@Nullable Refused checkMemberChange(User user, CatalogChange.MemberChange change) {
    return switch (change) {
      case CatalogChange.AddMember _,
          CatalogChange.SetMemberState _,
          CatalogChange.RemoveMember _ ->
          checkClusterAdmin(user);
      case CatalogChange.MemberJoined _ -> NODES_ONLY;
    };
  }

  /// Returns whether a user with the backup role is setting a catalog flag that this role may set:
  /// the record of the last backup, or the cluster's instance ID if it has none yet.
  private boolean recordsBackup(User user, Flag flag) {
    return user.mayBackUp()
        && (flag.name().equals(LastBackup.FLAG)
            || (!hasInstance && flag.name().startsWith(LastBackup.INSTANCE_PREFIX)));
  }

  /// Checks the read privilege for one request of a snapshot. A request that only delays the
  /// transactions of listed partitions needs the privilege on those partitions, and not on the one
  /// that receives it, because it reveals nothing of the receiver. Any other request needs the
  /// privilege on the receiving partition.
  private Result.@Nullable Refused checkSnapshotStep(
      User user, PartitionId partition, Operation.SnapshotOperation step) {
    if (!step.isScoped() || step.step().opensView()) {
      return checkPrivilege(user, Right.READ, partition);
    }
    for (PartitionId viewed : step.scope()) {
      Result.Refused refused = checkPrivilege(user, Right.READ, viewed);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  private static Result.@Nullable Refused checkRename(User user, String from, String to) {
    Result.Refused refused = checkPrivilege(user, Right.ADMINISTER, from);
    return refused == null ? checkPrivilege(user, Right.ADMINISTER, to) : refused;
  }

  /// Checks the privilege for a step of a restore. Most steps require the privilege to administer
  /// the tables that are being restored, under their final names.
  private Result.@Nullable Refused checkRestore(User user, RestoreStep step) {
    return switch (step) {
      case RestoreStep.Stage stage -> checkPrivilege(user, Right.ADMINISTER, stage.wanted().name());
      case RestoreStep.AddIndex(TableId table, _) -> checkPrivilege(user, Right.ADMINISTER, table);
      case RestoreStep.SetSynchronousIndexes(TableId table, _) ->
          checkPrivilege(user, Right.ADMINISTER, table);
      case RestoreStep.Exclude(TableId table, _) -> checkPrivilege(user, Right.ADMINISTER, table);
      case RestoreStep.Publish(List<TableId> ids, _) -> checkTables(user, ids);
      case RestoreStep.Swap(List<TableId> ids) -> checkTables(user, ids);
      case RestoreStep.Undo(_, List<String> names) ->
          names.stream()
              .flatMap(name -> Stream.ofNullable(checkPrivilege(user, Right.ADMINISTER, name)))
              .findFirst()
              .orElse(null);
      case RestoreStep.End(List<TableId> ids) -> checkTables(user, ids);
      case RestoreStep.RaiseTokens _ -> checkClusterAdmin(user);
    };
  }

  private Result.@Nullable Refused checkTables(User user, List<TableId> ids) {
    Result.Refused refused = null;
    for (int i = 0; i < ids.size() && refused == null && !user.mayAdministerCluster(); i++) {
      refused = checkPrivilege(user, Right.ADMINISTER, ids.get(i));
    }
    return refused;
  }

  /// Checks the privilege for a [MigrationRequest] from a user. Nodes send these requests to copy a
  /// table, but a restore, which runs as a user, also loads its tables with them.
  /// [RestoredTableRequestCheck] limits such loads to tables that are not yet visible to
  /// applications.
  private Result.@Nullable Refused checkRestoreLoad(
      User user, PartitionId partition, MigrationRequest step) {
    TableId table = tableOf(partition);
    Right needed =
        RestoredTableRequestCheck.rightFor(step, table == null || restored.contains(table));
    return needed == null ? NODES_ONLY : checkPrivilege(user, needed, partition);
  }

  private Result.@Nullable Refused checkLocks(User user, LockRequest request) {
    return switch (request) {
      case LockRequest.List _ -> checkPrivilege(user, Right.READ, LocksTable.NAME);
      case LockRequest.Acquire operation
          when operation.claim().lock().equals(BackupSchedule.LOCK) ->
          NODES_ONLY;
      case LockRequest.Change _, LockRequest.Renew _ ->
          checkPrivilege(user, Right.WRITE, LocksTable.NAME);
    };
  }

  /// Returns the privilege needed to create a table. The locks table and the table of a change feed
  /// consumer are created on first use, so the write privilege suffices for them.
  private static Right rightToCreate(TableSpec spec) {
    boolean isCreatedOnFirstUse =
        (spec.name().equals(LocksTable.NAME) && !spec.hasSettings())
            || FollowedTables.isOfConsumers(spec);
    return isCreatedOnFirstUse ? Right.WRITE : Right.ADMINISTER;
  }

  /// Checks the privileges for every step of a transaction.
  ///
  /// @param home the partition of the transaction coordinator
  private Result.@Nullable Refused checkSteps(User user, PartitionId home, List<Step> steps) {
    Result.Refused refused = checkPrivilege(user, Right.READ, home);
    for (Step step : steps) {
      if (refused != null || Defect.READ_RIGHT_FOR_TRANSACTIONS.isPlanted()) {
        return refused;
      }
      Operation.Write write = step.write();
      refused =
          checkPrivilege(
              user, write == null ? Right.READ : RedisItems.rightFor(write), step.table());
    }
    return refused;
  }

  private Result.@Nullable Refused checkPrivilege(User user, Right right, PartitionId partition) {
    TableId table = tableOrSuccessor(partition);
    return table == null ? rejectUnknown(partition) : checkPrivilege(user, right, table);
  }

  /// Returns the table that has replaced a partition's table in a migration, or else the
  /// partition's own table. Returns null if the partition is unknown.
  public @Nullable TableId tableOrSuccessor(PartitionId partition) {
    TableId successor = migrated.successors().get(partition);
    return successor == null ? tableOf(partition) : successor;
  }

  private @Nullable TableId tableOf(PartitionId partition) {
    long number = partition.value();
    return number < partitionTables.size() ? partitionTables.get((int) number) : null;
  }

  private Result.@Nullable Refused checkPrivilege(User user, Right right, TableId table) {
    String name = tables.get(table);
    return name == null ? rejectUnknown(table) : checkPrivilege(user, right, name);
  }

  /// Rejects a request for a table whose name this node does not know yet, and whose privileges it
  /// therefore cannot check. The request must not be forwarded, because other nodes would trust
  /// this node to have authorized it.
  private static Result.Refused rejectUnknown(Object what) {
    return Result.Refused.forNow(
        Result.Reason.STALE_EPOCH, what + " is not known to this node yet");
  }

  private static Result.@Nullable Refused checkPrivilege(User user, Right right, String name) {
    String table = GlobalIndex.ownerOf(name);
    return user.may(right, table)
        ? null
        : forbidden(
            Text.format(
                "user '%s' may not %s table %s: an administrator can grant the privilege"
                    + " with `gamut user grant %s --%s %s`",
                user.name(),
                right.name().toLowerCase(Locale.ROOT),
                table,
                user.name(),
                right == Right.ADMINISTER ? "admin" : right.name().toLowerCase(Locale.ROOT),
                table));
  }

  private static Result.@Nullable Refused checkClusterAdmin(User user) {
    return user.mayAdministerCluster()
        ? null
        : forbidden(
            Text.format(
                "user '%s' may not administer the cluster: this requires the admin"
                    + " privilege on all tables ('*')",
                user.name()));
  }

  private static Result.Refused forbidden(String why) {
    return Result.Refused.of(Result.Reason.FORBIDDEN, why);
  }
}
