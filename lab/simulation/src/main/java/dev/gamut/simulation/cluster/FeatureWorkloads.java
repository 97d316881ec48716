package dev.gamut.simulation.cluster;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.SimulationFocus;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.simulation.workload.backup.ContinuousArchiver;
import dev.gamut.simulation.workload.backup.TransactionSnapshotReader;
import dev.gamut.simulation.workload.contract.ContractTables;
import dev.gamut.simulation.workload.lock.LockScript;
import dev.gamut.simulation.workload.lock.LockUser;
import dev.gamut.simulation.workload.lock.LockUsers;
import dev.gamut.simulation.workload.operator.ForcedRebuilder;
import dev.gamut.simulation.workload.operator.HastyOperator;
import dev.gamut.simulation.workload.operator.MigratedTableWorkload;
import dev.gamut.simulation.workload.operator.NodeOperator;
import dev.gamut.simulation.workload.operator.NumberedTransfers;
import dev.gamut.simulation.workload.operator.Operator;
import dev.gamut.simulation.workload.operator.StandbyWorker;
import dev.gamut.simulation.workload.operator.TableMigrator;
import dev.gamut.simulation.workload.operator.TableResizer;
import dev.gamut.simulation.workload.probe.DeposedLeaders;
import dev.gamut.simulation.workload.probe.Intruder;
import dev.gamut.simulation.workload.probe.SiteAffinityProbe;
import dev.gamut.simulation.workload.table.ChangeFollower;
import dev.gamut.simulation.workload.table.ChangingTables;
import dev.gamut.simulation.workload.table.FlagNews;
import dev.gamut.simulation.workload.table.GlobalIndexUser;
import dev.gamut.simulation.workload.table.SeatUser;
import dev.gamut.simulation.workload.transaction.LoginUser;
import dev.gamut.simulation.workload.transaction.TransactionUsers;
import dev.gamut.simulation.workload.typed.TypedCalls;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Starts the feature workloads that a run selects beside its basic [BasicWorkload], and reports
/// the violations that they find.
final class FeatureWorkloads implements BasicWorkload.Features {

  /// Of each client, so that some collide where there is only one.
  private static final int TRANSACTION_USERS = 2;

  private final SimulatedWorld world;
  private final RunParameters shape;
  private final TableSpec table;
  private final WorkloadRecorders records;
  private final FlagNews flags = new FlagNews();
  private final LockUsers locks = new LockUsers();
  private final List<GlobalIndexUser> indexed = new ArrayList<>();
  private final GlobalIndexUser.SharedIndex shared = new GlobalIndexUser.SharedIndex();
  private final @Nullable TransactionUsers transactions;
  private final @Nullable MigratedTableWorkload travelling;
  private final TypedCalls typed;

  /// Null until the first client has started.
  private @Nullable ContractTables contract;

  private @Nullable ForcedRebuilder forcedRebuilds;

  /// @param table of the load
  FeatureWorkloads(
      SimulatedWorld world, RunParameters shape, TableSpec table, WorkloadRecorders records) {
    this.world = world;
    this.shape = shape;
    this.table = table;
    this.records = records;
    transactions = shape.hasTransactions(world) ? new TransactionUsers(table) : null;
    travelling = shape.hasTravellingTables(world) ? new MigratedTableWorkload(world, shape) : null;
    typed = new TypedCalls(world, shape);
  }

  /// What is wrong with the transactions, global indexes and travelling tables of a run; null for
  /// nothing.
  @Nullable String fault() {
    for (GlobalIndexUser user : indexed) {
      String fault = user.fault();
      if (fault != null) {
        return fault;
      }
    }
    String travelled = travelling == null ? null : travelling.fault();
    return travelled != null || transactions == null ? travelled : transactions.fault();
  }

  /// Finishes the contract test after replicas have converged. Returns its violations, or null.
  @Nullable String checkContract() {
    return contract == null ? null : contract.check();
  }

  /// Receives a line of a node's log.
  void logged(NodeId node, String line) {
    if (forcedRebuilds != null) {
      forcedRebuilds.logged(node, line);
    }
  }

  @Override
  public boolean areTablesCreated() {
    return contract != null && contract.areCreated();
  }

  @Override
  public void startOnFirstClient(Seat seat, List<String> addresses, long faultyNanos) {
    ContractTables tables = new ContractTables(seat, shape, records.limits());
    contract = tables;
    tables.start(addresses, faultyNanos);
    forcedRebuilds = new ForcedRebuilder(seat, shape.damagedDisks(world.seed()));
    beginInSites(seat, addresses);
    if (shape.isMoving()) {
      new Operator.Mover(seat, records.mayLose(), world.entropy("moves")).begin();
    }
    if (shape.hasNodesThatJoin(world)) {
      new NodeOperator(seat, records, shape.nodes(), world.entropy("nodes")).begin();
    }
    if (shape.isRebuilding(world.entropy("rebuilds"))) {
      new Operator.Rebuilder(seat, records.mayLose(), world.entropy("rebuilder")).begin();
    }
    if (shape.hasHastyOperator(world)) {
      boolean drainsNodes = !shape.hasNodesThatJoin(world);
      new HastyOperator(seat, shape, records, drainsNodes, world.entropy("hasty operator")).start();
    }
    if (DeposedLeaders.isIn(world, shape)) {
      new DeposedLeaders(seat, world, records, addresses).begin();
    }
    if (shape.hasChosenLeaders(world)) {
      new Operator.LeaderChooser(seat, world.entropy("chosen leaders")).begin();
    }
    if (shape.isAltered(world) && Operator.TableAlterer.isFor(table)) {
      new Operator.TableAlterer(seat, table, world.entropy("altered table")).begin();
    }
    if (shape.isResized(world)) {
      boolean canBeAny = shape.damagedDisks(world.seed()) == 0;
      new TableResizer(seat, canBeAny ? 1 : shape.replicas(), world.entropy("resized tables"))
          .begin();
    }
    if (travelling != null) {
      new TableMigrator(seat, travelling, world.entropy("converted tables")).start();
    }
    if (shape.isForUsersOnly(world)) {
      new Intruder(seat, table, addresses, world.entropy("intruder")).begin();
    }
    if (shape.hasBackups(world) && transactions != null) {
      new TransactionSnapshotReader(seat, world.entropy("backups")).begin();
    }
    if (shape.has(world, Workload.RESTORE_POINTS)) {
      new ContinuousArchiver(seat, world.entropy("restore points"), tables.restorePointChecks())
          .begin();
    }
    if (shape.hasFlags(world)) {
      flags.new Setter(seat, world.entropy("flags")).begin();
    }
  }

  private void follow(Seat seat, TableSpec table) {
    if (table.changesMillis() == 0 || !table.strategy().ordersWrites()) {
      return;
    }
    String client = seat.process().machine().name();
    RandomSource entropy = world.entropy("follower of " + client + " in " + table.name());
    new ChangeFollower(seat, table, List.of(), entropy).begin();
  }

  private void followByPage(Seat seat, TableSpec table, List<String> addresses) {
    if (table.changesMillis() > 0) {
      String name = seat.process().machine().name() + " by page in " + table.name();
      List<ClientCore> gateways = LogicalProcess.gateways(seat, addresses);
      new ChangeFollower(seat, table, gateways, world.entropy("follower of " + name)).begin();
    }
  }

  @Override
  public void startOnEachClient(Seat seat, List<String> addresses) {
    String client = seat.process().machine().name();
    if (shape.hasFlags(world)) {
      flags.new Watcher(seat).begin();
    }
    follow(seat, table);
    if (shape.hasGlobalIndex(world)) {
      var user =
          new GlobalIndexUser(seat, table, shared, world.entropy("global index of " + client));
      indexed.add(user);
      user.begin();
    }
    if (transactions != null) {
      for (int i = 0; i < TRANSACTION_USERS; i++) {
        String name = "transactions of " + client + "-" + i;
        transactions.new User(seat, world.entropy(name)).begin();
      }
      new LoginUser(seat, "bank", "lists", client, world.entropy("logins of " + client))
          .begin(table);
    }
    if (shape.hasLocks(world)) {
      new LockUser(seat, world.entropy("lock user of " + client), locks).begin(table);
      new LockScript(seat, world.entropy("lock script of " + client), locks).begin();
    }
    beginMeeting(seat, addresses);
  }

  /// Starts a probe in each site.
  private void beginInSites(Seat seat, List<String> addresses) {
    for (int site = 0; table.strategy().isOfSites() && site < shape.sites(); site++) {
      RandomSource own = world.entropy("site affinity " + site);
      new SiteAffinityProbe(seat, table.name(), site, addresses, own).begin();
    }
  }

  /// Those that are there for what meets in their tables.
  private void beginMeeting(Seat seat, List<String> addresses) {
    String client = seat.process().machine().name();
    if (shape.hasChangesByPage(world)) {
      followByPage(seat, table, addresses);
      followByPage(seat, BasicWorkload.another("bank", table), addresses);
    }
    if (shape.hasChangingTables(world)) {
      RandomSource entropy = world.entropy("changing tables of " + client);
      new ChangingTables(seat, table, entropy).begin();
    }
    if (travelling != null) {
      travelling.new Author(seat, "author of " + client).begin(MigratedTableWorkload.VALUES);
      travelling.new Counter(seat, "counter of " + client).begin(MigratedTableWorkload.NUMBERS);
    }
    if (travelling != null
        && shape.focus() == SimulationFocus.MIGRATION
        && seat.process().machine() != seat.load().machines().getFirst()) {
      new StandbyWorker(seat, world.entropy("standby worker of " + client))
          .begin(travelling.cutovers);
    }
    if (travelling != null && transactions != null) {
      String name = "transfers of " + client;
      new NumberedTransfers(seat, travelling, name, world.entropy(name)).begin();
    }
    typed.start(seat, addresses);
    if (shape.hasSeats(world)) {
      SeatUser user = new SeatUser(seat, table, world.entropy("seats of " + client));
      user.begin();
      followByPage(seat, user.table(), addresses);
    }
  }
}
