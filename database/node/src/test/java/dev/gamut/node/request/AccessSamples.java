package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.LastBackup;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Operation.SnapshotOperation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.SnapshotStep;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One operation of every kind, with the privilege that it needs.
final class AccessSamples {
  static final Bytes KEY = Bytes.utf8("k");
  static final Condition ALWAYS = new Condition.Always();
  static final TableId CARTS = new TableId(1);
  static final PartitionId PARTITION = new PartitionId(1);
  static final PartitionId UNKNOWN_PARTITION = new PartitionId(7);
  static final NodeId NODE = new NodeId(1);

  static final PartitionDescriptor PARTITION_OF_CARTS =
      new PartitionDescriptor(PARTITION, CARTS, 1, 2, Bytes.EMPTY, null, List.of(NODE));

  private AccessSamples() {}

  /// What somebody needs for an operation.
  enum Need {
    /// To be a user.
    USER,
    READ,
    WRITE,
    ADMINISTER,
    /// A right on the locks.
    READ_LOCKS,
    WRITE_LOCKS,
    /// The backup role.
    BACKUP,
    CLUSTER,
    /// To be a node.
    NODE
  }

  record Sample(Operation operation, Need need) {}

  static List<Sample> samples() {
    List<Sample> all = new ArrayList<>(ofItems());
    all.addAll(ofTheCatalog());
    all.addAll(ofRestores());
    all.addAll(ofBackups());
    return all;
  }

  static List<Sample> ofBackups() {
    return List.of(
        new Sample(new ReadChangedKeys(Bytes.EMPTY, 1, 1, true), Need.READ),
        new Sample(new FindFormerWrite("carts", CARTS, OperationId.NONE, 1, false), Need.READ),
        new Sample(new FindLatestWrite(PARTITION, Bytes.EMPTY), Need.READ),
        new Sample(new ReadViewChanges(PARTITION, 1, Bytes.EMPTY, Bytes.EMPTY, 1, 1), Need.READ),
        new Sample(
            new Operation.NewestCatalog(Operation.NewestCatalog.WITH_BACKUPS, true), Need.BACKUP),
        new Sample(new CatalogChange.SetFlag(LastBackup.flag("\"/backups\"")), Need.BACKUP),
        new Sample(
            new CatalogChange.SetFlag(Flag.on(LastBackup.INSTANCE_PREFIX + "a")), Need.BACKUP),
        new Sample(new CatalogChange.RemoveFlag(LastBackup.FLAG), Need.CLUSTER),
        new Sample(new BackupChange.SetSchedule(null), Need.CLUSTER),
        new Sample(new BackupChange.TrackChanges(true), Need.CLUSTER),
        new Sample(new BackupChange.Report(1, BackupStatus.NONE), Need.NODE));
  }

  static List<Sample> ofRestores() {
    return List.of(
        new Sample(new CatalogChange.RenameTable("carts", "baskets"), Need.CLUSTER),
        new Sample(new CatalogChange.RenameTable("baskets", "carts"), Need.CLUSTER),
        new Sample(
            new CatalogChange.PrepareNameChange(new CatalogChange.DropTable("carts"), 1),
            Need.ADMINISTER),
        restore(new RestoreStep.Stage(carts(), null, "backup"), Need.ADMINISTER),
        restore(new RestoreStep.AddIndex(CARTS, IndexSpec.local("x", "x")), Need.ADMINISTER),
        restore(new RestoreStep.Publish(List.of(CARTS), true), Need.ADMINISTER),
        restore(new RestoreStep.SetSynchronousIndexes(CARTS, List.of()), Need.ADMINISTER),
        restore(new RestoreStep.Swap(List.of(CARTS)), Need.ADMINISTER),
        restore(new RestoreStep.Undo(1, List.of("carts")), Need.ADMINISTER),
        restore(new RestoreStep.Undo(1, List.of("baskets", "carts")), Need.CLUSTER),
        restore(new RestoreStep.End(List.of(CARTS)), Need.ADMINISTER),
        restore(new RestoreStep.RaiseTokens(1), Need.CLUSTER));
  }

  static Sample restore(RestoreStep step, Need need) {
    return new Sample(new CatalogChange.OfRestore(step), need);
  }

  static List<Sample> ofItems() {
    Operation.Put put = new Operation.Put(KEY, ALWAYS, Value.text("v"));
    List<Sample> all = new ArrayList<>();
    all.add(new Sample(new Operation.Get(KEY), Need.READ));
    all.add(new Sample(new Operation.Scan(KEY, null, Bytes.EMPTY, 1, 1), Need.READ));
    all.add(new Sample(new Operation.ScanReplica(KEY, 1, 1, true), Need.READ));
    all.add(new Sample(new Operation.Query(1, KEY, null, Bytes.EMPTY, 1, 1), Need.READ));
    all.add(new Sample(new Operation.ReadChanges(Bytes.EMPTY, 1, 1, 0), Need.READ));
    all.add(new Sample(new Operation.KeepChanges(1, false), Need.NODE));
    all.add(new Sample(new Operation.GetConflicts(PARTITION, null, 1, 1, 1), Need.READ));
    all.add(new Sample(put, Need.WRITE));
    all.add(new Sample(new Operation.Delete(KEY, ALWAYS), Need.WRITE));
    all.add(
        new Sample(
            new Operation.Update(KEY, ALWAYS, new DocumentChange(List.of(), null, 0), 1),
            Need.WRITE));
    all.add(new Sample(commit(CARTS, null), Need.READ));
    all.add(new Sample(commit(CARTS, put), Need.WRITE));
    all.add(new Sample(of(new TransactionRequest.Prepare(PARTITION, 1, List.of())), Need.NODE));
    all.add(new Sample(of(new TransactionRequest.Decide(List.of())), Need.NODE));
    all.add(new Sample(of(new TransactionRequest.Abort(1, new Outcome.Aborted(0, ""))), Need.NODE));
    all.add(
        new Sample(
            of(new TransactionRequest.Finish(new TransactionRequest.TransactionId(1, 1, 1), true)),
            Need.NODE));
    all.add(
        new Sample(
            of(new TransactionRequest.Release(new TransactionRequest.TransactionId(1, 1, 1), 1)),
            Need.NODE));
    all.add(new Sample(of(new TransactionRequest.Forget(List.of())), Need.NODE));
    all.add(new Sample(of(new TransactionRequest.FinishAll(List.of())), Need.NODE));
    all.add(new Sample(new Operation.OfLocks(new LockRequest.List("", 1)), Need.READ_LOCKS));
    Claim schedule = new Claim(new ClaimId(1, 1), BackupSchedule.LOCK, "owner", 1, 10_000);
    all.add(new Sample(new Operation.OfLocks(new LockRequest.Acquire(schedule, false)), Need.NODE));
    all.add(
        new Sample(
            new Operation.OfLocks(new LockRequest.Release(new ClaimId(1, 1))), Need.WRITE_LOCKS));
    return all;
  }

  static List<Sample> ofTheCatalog() {
    List<Sample> all = new ArrayList<>();
    all.add(new Sample(new CatalogChange.CreateTable(LocksTable.spec()), Need.WRITE_LOCKS));
    all.add(new Sample(new CatalogChange.CreateTable(carts()), Need.ADMINISTER));
    all.add(new Sample(new CatalogChange.DropTable("carts"), Need.ADMINISTER));
    all.add(
        new Sample(
            new CatalogChange.AlterTable("carts", TableAlteration.parse(Map.of("replicas", 1))),
            Need.ADMINISTER));
    addOfIndexes(all);
    all.add(new Sample(new Operation.ChooseLeader(PARTITION, NODE), Need.ADMINISTER));
    all.add(new Sample(new CatalogChange.PreSplitTable(CARTS, null), Need.READ));
    all.add(new Sample(new CatalogChange.PreSplitTable(CARTS, List.of()), Need.WRITE));
    all.add(new Sample(new CatalogChange.SetFlag(Flag.on("f")), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.RemoveFlag("f"), Need.CLUSTER));
    all.add(
        new Sample(
            new CatalogChange.SetUser(
                new User("eve", User.digest("e"), Map.of()), CatalogChange.SetUser.Part.NEW),
            Need.CLUSTER));
    all.add(
        new Sample(
            new CatalogChange.ChangeRights("eve", new TreeMap<>(Map.of("a", Right.READ)), true),
            Need.CLUSTER));
    all.add(new Sample(new CatalogChange.RemoveUser("eve"), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.CountFrom(1, 1, 1), Need.CLUSTER));
    all.add(new Sample(new SnapshotOperation(1, SnapshotStep.HOLD, List.of()), Need.READ));
    all.add(new Sample(new SnapshotOperation(1, SnapshotStep.HOLD, List.of(PARTITION)), Need.READ));
    all.add(new Sample(new SnapshotOperation(1, SnapshotStep.OPEN, List.of()), Need.READ));
    all.add(
        new Sample(
            new SnapshotOperation(1, SnapshotStep.OPEN_FOR_BACKUP, List.of(PARTITION)), Need.READ));
    all.add(new Sample(new Operation.ReadView(PARTITION, 1, Bytes.EMPTY, 1, 1), Need.READ));
    all.add(new Sample(new Operation.CloseView(PARTITION, 1), Need.READ));
    all.add(
        new Sample(
            new CatalogChange.MoveReplica(PARTITION, NODE, new NodeId(2), false), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.AdvanceMove(PARTITION, 1, true), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.RebuildReplica(PARTITION, NODE, 1, true), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.Rebuilt(PARTITION, 1, NODE), Need.NODE));
    all.add(new Sample(new CatalogChange.Synchronized(PARTITION, 1, 2), Need.NODE));
    all.add(new Sample(new CatalogChange.ForceWriteQuorum("carts", 2), Need.ADMINISTER));
    all.add(new Sample(new CatalogChange.ForgetTable(new TableId(1)), Need.NODE));
    addOfCopies(all);
    addOfMembers(all);
    all.add(new Sample(new CatalogChange.ResizePartition(PARTITION, NODE), Need.NODE));
    all.add(new Sample(new Operation.NewestCatalog(1, true), Need.BACKUP));
    all.add(new Sample(new Operation.NewestCatalog(1, false), Need.USER));
    all.add(new Sample(new Operation.GetCatalog(1), Need.USER));
    all.add(new Sample(new Operation.GetStatus(), Need.USER));
    all.add(new Sample(new CatalogChange.GrantClient(1), Need.USER));
    return all;
  }

  private static void addOfIndexes(List<Sample> all) {
    all.add(
        new Sample(
            new CatalogChange.CreateIndex("carts", new IndexSpec("x", List.of("x"))),
            Need.ADMINISTER));
    all.add(new Sample(new CatalogChange.DropIndex("carts", "x"), Need.ADMINISTER));
    all.add(
        new Sample(
            new CatalogChange.CreateSynchronousIndex("carts", IndexSpec.global("x", "x"), true),
            Need.ADMINISTER));
    all.add(
        new Sample(
            new CatalogChange.SetIndexState(CARTS, SynchronousIndex.State.READY), Need.NODE));
  }

  private static void addOfMembers(List<Sample> all) {
    all.add(new Sample(new CatalogChange.AnnounceMember(member()), Need.NODE));
    all.add(new Sample(new CatalogChange.AddMember(NODE, "a:1", "", ""), Need.CLUSTER));
    all.add(
        new Sample(new CatalogChange.SetMemberState(NODE, Member.State.DRAINING), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.RemoveMember(NODE), Need.CLUSTER));
    all.add(new Sample(new CatalogChange.RaiseClusterVersion(1, ClusterVersion.LATEST), Need.NODE));
    all.add(new Sample(new CatalogChange.AcceptReplicas(NODE, 2), Need.NODE));
    all.add(new Sample(new CatalogChange.MemberJoined(NODE), Need.NODE));
  }

  static void addOfCopies(List<Sample> all) {
    all.add(
        new Sample(
            new CatalogChange.ReportSequences(
                3,
                new NodeId(2),
                CatalogChange.ReportSequences.Page.LAST,
                new TreeMap<>(Map.of(5L, SequenceWindow.of(9)))),
            Need.NODE));
    all.add(new Sample(new CatalogChange.MigrateTable(carts()), Need.ADMINISTER));
    all.add(
        new Sample(
            new CatalogChange.AdvanceMigration(new TableId(1), MigrationStep.CANCEL, 0),
            Need.ADMINISTER));
    all.add(
        new Sample(
            new CatalogChange.AdvanceMigration(new TableId(1), MigrationStep.REPLACE, 3),
            Need.NODE));
    all.add(
        new Sample(new Operation.MigrationOperation(new MigrationRequest.UnlockAll(3)), Need.NODE));
    all.add(
        new Sample(
            new Operation.MigrationOperation(
                new MigrationRequest.Adopt(new MigrationRequest.Copier(1, 1, 1), List.of())),
            Need.NODE));
    all.add(new Sample(new Operation.ScanStored(Bytes.EMPTY, 1, 1), Need.NODE));
  }

  static Operation of(TransactionRequest request) {
    return new Operation.OfTransaction(request);
  }

  static Operation commit(TableId table, Operation.@Nullable Write write) {
    return of(
        new TransactionRequest.Commit(
            List.of(new TransactionRequest.Step(0, table, KEY, ALWAYS, write))));
  }

  static Member member() {
    return new Member(NODE, "n1:1", "n1:2");
  }

  static TableSpec carts() {
    return TableSpec.consensus("carts").withPartitions(1).withReplicas(1);
  }
}
