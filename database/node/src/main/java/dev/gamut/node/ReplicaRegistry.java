package dev.gamut.node;

import dev.gamut.base.Bytes;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.catalog.CatalogRetryFilter;
import dev.gamut.node.catalog.CatalogStateMachine;
import dev.gamut.node.catalog.Rebalancing;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.recovery.CatalogRecovery;
import dev.gamut.node.recovery.JournalRepairMonitor;
import dev.gamut.node.recovery.OlderCopyMonitor;
import dev.gamut.node.recovery.RecoveredReplicas;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.PartitionHost;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.StrategyRegistry;
import dev.gamut.node.strategy.leaderless.DamagedReplica;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.StateMachineHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.RecoveredJournal;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Starts, reconfigures and removes this node's replicas, so that it runs exactly those that the
/// catalog assigns to it. Starts the catalog's own replica first, and then follows every catalog
/// that the node applies.
final class ReplicaRegistry {
  private static final String REMOVED_MESSAGE =
      " was removed from the cluster: stop its service, and delete its data directory";

  /// A Raft replica is removed only if the catalog leader confirms within this time that this
  /// node's catalog is the newest. The time is too short for a Raft group to add the replica back
  /// and make it a voter meanwhile.
  private static final long CONFIRMATION_NANOS = 100_000_000L;

  /// The number of consecutive times that the catalog leader may take longer than
  /// `CONFIRMATION_NANOS` to confirm that this node's catalog is the newest. The last such
  /// confirmation is accepted anyway, because between distant sites none is faster.
  private static final int SLOW_CONFIRMATIONS_MAX = 5;

  /// The delay before checking again whether this node has the newest catalog.
  private static final long PAUSE_NANOS = 200_000_000L;

  private final NodeContext node;
  private final Shards shards;
  private final NodeId self;

  /// The replicas that are starting or running, by partition. Confined to the first loop.
  private final SortedMap<PartitionId, RegisteredReplica> registered = new TreeMap<>();

  /// The partitions whose replicas are assigned to this node, but may start only once the catalog
  /// has recorded the node's acceptance (`ReplicaAcceptance`).
  private final Set<PartitionId> pending = new HashSet<>();

  private final RecoveredReplicas recoveredReplicas;
  private final ReplicaRemoval removal;
  private final CatalogRecovery catalogRecovery;
  private final PartitionHost.NodeServices surroundings;
  private final OlderCopyMonitor olderCopyMonitor;
  private final JournalRepairMonitor journalRepair;
  private final MemberAnnouncement announcement;
  private final ReplicaAcceptance acceptance;
  private final MemberCheck memberCheck;
  private final ClusterUpgrade upgrade;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;
  private final CatalogRetryFilter decisions = new CatalogRetryFilter();
  private final DroppedTableCleanup dropped;
  private final CutoverSupervisor cutovers;
  private final RetainedTables retained;
  final SequenceReports sequences;
  private final Runnable whenServing;
  private Loop.@Nullable Timer retryTimer;

  /// The highest catalog version that the catalog leader has confirmed as current when this node
  /// asked; -1 for none.
  private long newestVersion = -1;

  private boolean isAsking;

  /// How many consecutive times the catalog leader took longer than `CONFIRMATION_NANOS` to confirm
  /// that this node's catalog is the newest.
  private int slowConfirmations;

  private int starting;
  private boolean serving;

  /// Creates the registry of a node's replicas.
  ///
  /// @param whenServing called once all replicas have started
  ReplicaRegistry(
      NodeContext node,
      CatalogProposals proposals,
      MemberLiveness liveness,
      BooleanSupplier isDiskUnwritable,
      Runnable whenServing) {
    NodeSettings settings = node.settings();
    RecoveredJournal recovered = node.world().recovered();
    this.node = node;
    this.shards = node.shards();
    this.self = settings.self();
    this.whenServing = whenServing;
    this.recoveredReplicas =
        new RecoveredReplicas(recovered.groups(), recovered.report().unexplained());
    this.removal = new ReplicaRemoval(self, shards, recoveredReplicas, node.world().probe());
    this.catalogRecovery =
        new CatalogRecovery(settings, node.catalog(), shards.first(), recoveredReplicas);
    this.olderCopyMonitor = new OlderCopyMonitor(node, recoveredReplicas, liveness.admission());
    this.journalRepair = new JournalRepairMonitor(node);
    this.proposals = proposals;
    this.liveness = liveness;
    this.upgrade = new ClusterUpgrade(node, proposals, liveness);
    this.dropped = new DroppedTableCleanup(shards.first(), proposals, liveness);
    this.cutovers = new CutoverSupervisor(shards.first(), proposals, node.catalog().get());
    this.retained = new RetainedTables(isDiskUnwritable);
    this.sequences =
        new SequenceReports(
            node,
            proposals,
            liveness,
            registered.values(),
            retained,
            () -> follow(node.catalog().get()));
    this.acceptance = new ReplicaAcceptance(self, node.catalog(), proposals, shards.first());
    this.memberCheck =
        new MemberCheck(
            self, node.catalog(), proposals, liveness, shards.first(), node.world().fatal());
    this.announcement =
        new MemberAnnouncement(
            settings,
            shards.first().loop(),
            node.world().clock(),
            proposals::submit,
            shards.first()::event);
    this.surroundings =
        new PartitionHost.NodeServices(
            node, proposals::submit, catalogRecovery::markClusterNew, proposals::checkNewest);
  }

  void start() {
    olderCopyMonitor.check(() -> catalogRecovery.load(this::startCatalog));
  }

  private void startCatalog() {
    List<Member> members = node.settings().members();
    PartitionDescriptor descriptor = CatalogStateMachine.descriptor(members);
    CatalogStateMachine machine =
        new CatalogStateMachine(
            shards.first().store(), descriptor, node.settings().firstCatalog(), this::follow);
    sequences.start(machine.formerWrites());
    registerAndStart(new RegisteredReplica(descriptor, machine, StrategyKind.CONSENSUS, entropy()));
    catalogRecovery.await(
        () -> {
          boolean isRecovering = !catalogRecovery.isCurrent();
          follow(node.catalog().get());
          shards.forEach(shard -> shard.chain().setCatalogRecovering(isRecovering));
          serveOnceStarted();
        });
  }

  /// Adjusts the replicas to a catalog. An older catalog is ignored: a damaged catalog replica is
  /// rebuilt from a snapshot that may not list all replicas that this node already runs.
  void follow(Catalog catalog) {
    if (catalog.version() < node.catalog().get().version()) {
      return;
    }
    node.catalog().apply(catalog, shards);
    sequences.follow();
    announcement.follow(catalog);
    decisions.follow(catalog, shards.first().monotonicNanos());
    if (!catalogRecovery.areReplicasKnown()) {
      return;
    }
    if (wasRemoved(catalog)) {
      // Posted, because the caller may still be applying this catalog.
      NodeRemovedException removed = new NodeRemovedException(self + REMOVED_MESSAGE);
      shards.first().loop().post(() -> node.world().fatal().accept(removed));
      return;
    }
    Map<PartitionId, Table> wanted = new TreeMap<>();
    Map<PartitionId, PartitionDescriptor> partitions = catalog.partitionsWithReplicas();
    Map<TableId, Table> tables = new HashMap<>();
    for (Table table : catalog.tablesWithReplicas()) {
      tables.put(table.id(), table);
      for (PartitionDescriptor partition : table.partitions()) {
        if (partition.participants().contains(self)) {
          wanted.put(partition.id(), table);
        }
      }
    }
    List<Table> unreported =
        retained.tables().stream().filter(table -> !tables.containsKey(table.id())).toList();
    unreported.forEach(
        table -> table.partitions().forEach(each -> partitions.put(each.id(), each)));
    updateRunning(catalog, partitions, tables);
    pending.clear();
    wanted.forEach(
        (id, table) -> {
          PartitionDescriptor partition = partitions.get(id);
          if (partition != null && !registered.containsKey(id)) {
            startIfAccepted(catalog, table, partition);
          }
        });
    unreported.forEach(table -> startForReport(catalog, table));
    acceptance.follow();
    Set<PartitionId> staying = new HashSet<>(registered.keySet());
    staying.addAll(wanted.keySet());
    unreported.forEach(table -> table.partitions().forEach(each -> staying.add(each.id())));
    removal.sweep(catalog, staying, catalog.version() == newestVersion);
    if (!removal.isSwept() && catalogRecovery.isCurrent()) {
      confirmNewest(catalog.version());
    }
    rebalance();
  }

  private void updateRunning(
      Catalog catalog,
      Map<PartitionId, PartitionDescriptor> partitions,
      Map<TableId, Table> tables) {
    for (RegisteredReplica entry : new ArrayList<>(registered.values())) {
      PartitionId id = entry.descriptor.id();
      if (entry.started && id.equals(PartitionId.CATALOG)) {
        PartitionDescriptor next = CatalogStateMachine.descriptor(catalog.members());
        // A node that was declared lost is not in `next`. Its catalog replica keeps the old
        // descriptor, and receives no more catalogs.
        reconfigureOrRemove(entry, next.replicas().contains(self) ? next : entry.descriptor);
      } else if (entry.started) {
        reconfigureOrRemove(entry, partitions.get(id));
        updateDefinition(entry, tables.get(entry.descriptor.table()));
      }
    }
  }

  private void startIfAccepted(Catalog catalog, Table table, PartitionDescriptor partition) {
    StrategyKind kind = table.spec().strategy();
    if (RecoveredReplicas.originOf(partition, kind, self) >= catalog.pending().fromOrigin(self)) {
      pending.add(partition.id());
    } else {
      startNew(catalog, table, partition);
    }
  }

  /// Starts the replicas of a dropped table that are still on this node's disk, so that their write
  /// numbers can be reported. They reject requests and ignore their peers.
  private void startForReport(Catalog catalog, Table table) {
    for (PartitionDescriptor partition : table.partitions()) {
      RecoveredGroup group =
          registered.containsKey(partition.id()) || !partition.participants().contains(self)
              ? null
              : recoveredReplicas.of(partition, table.spec().strategy(), self);
      if (group != null && RecoveredReplicas.isGone(group, partition)) {
        retained.markReplicaGone(table.id());
      } else if (group != null) {
        startNew(catalog, table, partition);
      }
    }
  }

  private void startNew(Catalog catalog, Table table, PartitionDescriptor partition) {
    StrategyKind kind = table.spec().strategy();
    StateMachineHost host =
        PartitionHost.stateMachineHost(
            node.settings(), catalog.version(), shards.of(partition.id()));
    StateMachine machine = StrategyRegistry.of(kind).newStateMachine(table, partition, host);
    RegisteredReplica entry = new RegisteredReplica(partition, machine, kind, entropy());
    entry.spec = table.spec();
    registerAndStart(entry);
  }

  /// Returns whether a catalog shows that this node was removed from the cluster: it does not list
  /// the node, but has already assigned the node's ID. A catalog from before the node joined has
  /// not.
  private boolean wasRemoved(Catalog catalog) {
    return catalog.member(self) == null && self.compareTo(catalog.nextNode()) < 0;
  }

  void runMaintenance(boolean isCaughtUp) {
    olderCopyMonitor.runMaintenance(isCaughtUp);
    recoveredReplicas.forcedRebuilds(node.catalog().get(), self).forEach(proposals::submit);
    memberCheck.runMaintenance();
    if (journalRepair.isDue()
        && isCaughtUp
        && catalogRecovery.isCurrent()
        && registered.values().stream().allMatch(this::isRecovered)) {
      journalRepair.check();
    }
  }

  private boolean isRecovered(RegisteredReplica entry) {
    return entry.started
        && !entry.startFailed
        && !recoveredReplicas.hasUnrecordedLoss(entry.descriptor, self);
  }

  /// On the catalog leader, proposes the replica moves that are due, and advances cutovers and the
  /// removal of dropped tables.
  void rebalance() {
    cutovers.timeLocks(node.catalog().get());
    if (catalogRecovery.areReplicasKnown() && proposals.isLeader()) {
      Catalog catalog = node.catalog().get();
      shards.first().run(() -> dropped.advance(catalog));
      shards.first().run(() -> cutovers.advance(catalog));
      List<CatalogChange.OfNodes> changes = Rebalancing.next(catalog, liveness.silence(catalog));
      shards.first().run(() -> changes.forEach(proposals::submit));
    }
  }

  /// Passes changed indexes and settings to a replica. `table` is null if it no longer exists.
  private void updateDefinition(RegisteredReplica entry, @Nullable Table table) {
    LocalIndexes indexes = entry.machine.indexes();
    List<IndexSpec> specs = table == null ? List.of() : table.indexes();
    Shard shard = shards.of(entry.descriptor.id());
    if (indexes != null && !specs.equals(entry.indexes)) {
      entry.indexes = specs;
      shard.run(() -> indexes.define(specs));
    }
    if (table != null && !table.spec().equals(entry.spec)) {
      entry.spec = table.spec();
      shard.run(
          () -> {
            Replica replica = shard.replicas().get(entry.descriptor.id());
            if (replica != null) {
              replica.alter(table.spec());
            }
          });
    }
  }

  /// Applies a changed descriptor to a replica, or removes the replica if this node no longer has
  /// it. No replica is removed until the node has recovered its catalog after a restart: the stored
  /// catalog may be older than one that assigned the replica to this node again.
  ///
  /// @param next the partition's current descriptor, or null if the partition no longer exists
  private void reconfigureOrRemove(RegisteredReplica entry, @Nullable PartitionDescriptor next) {
    PartitionId id = entry.descriptor.id();
    if (entry.descriptor.equals(next)) {
      return;
    }
    if (entry.startFailed) {
      registered.remove(id);
    } else if (next == null
        || !next.participants().contains(self)
        || !entry.isSameReplica(next, self)) {
      if (catalogRecovery.isCurrent() && (next == null || mayRemove(entry))) {
        registered.remove(id);
        removal.remove(entry.descriptor, next);
      }
    } else {
      entry.descriptor = next;
      Shard shard = shards.of(id);
      shard.run(
          () -> {
            Replica replica = shard.replicas().get(id);
            if (replica != null) {
              replica.reconfigure(next);
            }
          });
    }
  }

  /// Returns whether a replica that the catalog no longer assigns to this node may be removed. A
  /// Raft replica may only once the leader has confirmed that this catalog is the newest, because a
  /// later version may have added it back, and its group would then rely on it.
  private boolean mayRemove(RegisteredReplica entry) {
    long version = node.catalog().get().version();
    if (!entry.kind.ordersWrites() || version == newestVersion) {
      return true;
    }
    DefensiveBranch.REPLICA_DROP_AWAITS_CATALOG.taken();
    confirmNewest(version);
    return false;
  }

  /// Asks the catalog leader whether this node's catalog is the newest, and then calls `follow`
  /// again, so that the removals of replicas that await this confirmation proceed.
  private void confirmNewest(long version) {
    if (isAsking || version == newestVersion) {
      return;
    }
    isAsking = true;
    long requestNanos = shards.first().monotonicNanos();
    proposals.checkNewest(
        isNewest -> {
          isAsking = false;
          boolean isSlow = shards.first().monotonicNanos() - requestNanos > CONFIRMATION_NANOS;
          slowConfirmations = isNewest && isSlow ? slowConfirmations + 1 : 0;
          if (isNewest && (!isSlow || slowConfirmations == SLOW_CONFIRMATIONS_MAX)) {
            slowConfirmations = 0;
            newestVersion = node.catalog().get().version();
            follow(node.catalog().get());
          } else if (retryTimer == null) {
            long due = shards.first().monotonicNanos() + PAUSE_NANOS;
            retryTimer = shards.first().loop().schedule(due, this::followAgain);
          }
        });
  }

  private void followAgain() {
    retryTimer = null;
    follow(node.catalog().get());
  }

  private RandomSource entropy() {
    return RandomSource.seeded(node.world().entropy().nextLong());
  }

  /// Registers and starts a replica. On the first shard, with a synchronous store, the replica has
  /// started when this returns.
  private void registerAndStart(RegisteredReplica entry) {
    PartitionDescriptor descriptor = entry.descriptor;
    registered.put(descriptor.id(), entry);
    start(shards.of(descriptor.id()), entry, recoveredReplicas.of(descriptor, entry.kind, self));
  }

  private void start(Shard shard, RegisteredReplica entry, @Nullable RecoveredGroup group) {
    PartitionDescriptor descriptor = entry.descriptor;
    entry.startCatalogVersion = node.catalog().get().version();
    entry.started = false;
    starting++;
    shard.run(() -> startOn(shard, entry, descriptor, group));
  }

  private void startOn(
      Shard shard,
      RegisteredReplica entry,
      PartitionDescriptor descriptor,
      @Nullable RecoveredGroup group) {
    Bytes state = group == null ? Bytes.EMPTY : group.state();
    PartitionHost host =
        new PartitionHost(
            surroundings, shard, descriptor, entry.machine.indexes(), entry.entropy, state);
    RaftConfig raft = node.settings().raft();
    boolean isCatalog = descriptor.id().equals(PartitionId.CATALOG);
    StrategySettings tuning =
        new StrategySettings(
            isCatalog ? raft.forCatalog(node.settings().supported()) : raft,
            isCatalog ? NodeSettings.CATALOG_VOTERS_MAX : Integer.MAX_VALUE,
            node.settings().entriesKept(),
            node.settings().snapshotChunkBytes(),
            node.settings().comparing(),
            node.settings().collecting());
    new ReplicaStarter(host, descriptor, entry.machine, group, tuning)
        .start(
            entry.kind,
            replica -> {
              if (replica != null) {
                shard.add(replica, host);
                entry.recoveredIndex = group == null ? 0 : replica.status().last();
              }
              shards.first().run(() -> started(entry, replica == null));
            });
  }

  /// Rebuilds a replica from the other replicas, because the journal has lost some of its records.
  void rebuild(Shard shard, PartitionId partition) {
    Replica replica = shard.replicas().get(partition);
    PartitionHost host = shard.hosts().get(partition);
    if (replica == null || host == null || replica instanceof DamagedReplica) {
      return;
    }
    shard.replicas().remove(partition);
    shard.hosts().remove(partition);
    replica.close();
    Bytes state = host.lastState();
    shards.first().run(() -> restart(shard, partition, state));
  }

  /// Restarts a replica whose log is damaged, so that it recovers from the other replicas.
  ///
  /// @param state the term and vote, which the replica must retain although it loses its log
  private void restart(Shard shard, PartitionId partition, Bytes state) {
    RegisteredReplica entry = registered.get(partition);
    if (entry == null || !entry.started) {
      return;
    }
    RecoveredGroup damaged = RecoveredGroup.damaged(partition, state);
    if (!entry.kind.ordersWrites()) {
      // The catalog may have changed the replica since it started, so register it again.
      recoveredReplicas.markDamaged(damaged);
      registered.remove(partition);
      follow(node.catalog().get());
    } else {
      entry.spec = null;
      start(shard, entry, damaged);
    }
  }

  private void started(RegisteredReplica entry, boolean failed) {
    starting--;
    entry.started = true;
    entry.startFailed = failed;
    if (entry.spec == null || entry.startCatalogVersion != node.catalog().get().version()) {
      follow(node.catalog().get());
    }
    serveOnceStarted();
  }

  private void serveOnceStarted() {
    if (starting == 0 && catalogRecovery.areReplicasKnown() && !serving) {
      serving = true;
      sequences.serve();
      olderCopyMonitor.replicasStarted();
      shards.first().event(LogLine.of("serving", "replicas", registered.size()));
      whenServing.run();
    }
  }

  CatalogRecovery catalogRecovery() {
    return catalogRecovery;
  }

  CatalogRetryFilter decisions() {
    return decisions;
  }

  CutoverSupervisor cutovers() {
    return cutovers;
  }

  MemberLiveness liveness() {
    return liveness;
  }

  ClusterUpgrade upgrade() {
    return upgrade;
  }

  MemberCheck memberCheck() {
    return memberCheck;
  }

  OlderCopyMonitor olderCopyMonitor() {
    return olderCopyMonitor;
  }

  void close() {
    if (retryTimer != null) {
      retryTimer.cancel();
    }
    announcement.close();
    acceptance.close();
    sequences.close();
    olderCopyMonitor.close();
    catalogRecovery.close();
  }

  boolean mayHost(PartitionId partition) {
    return registered.containsKey(partition)
        || pending.contains(partition)
        || !catalogRecovery.areReplicasKnown();
  }
}
