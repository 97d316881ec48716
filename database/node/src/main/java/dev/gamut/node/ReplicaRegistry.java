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
import dev.gamut.node.catalog.CatalogStateMachine;
import dev.gamut.node.catalog.Rebalancing;
import dev.gamut.node.catalog.RecentDecisions;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.recovery.CatalogRecovery;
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
import org.jspecify.annotations.Nullable;

/// Starts, reconfigures and removes this node's replicas, so that it runs exactly those that the
/// catalog assigns to it. Starts the catalog's own replica first, and then follows every catalog
/// that the node applies.
final class ReplicaRegistry {
  private static final String LEFT =
      " was removed from the cluster: stop its service, and delete its data directory";

  /// A confirmation that arrives within this time is still valid: no Raft group can add a replica
  /// back and make it a voter so quickly.
  private static final long ANSWER_NANOS = 100_000_000L;

  /// This many consecutive slow confirmations count as a fast one, as needed between distant sites.
  private static final int SLOW_ANSWERS_MAX = 5;

  /// The delay before checking again whether this node has the newest catalog.
  private static final long PAUSE_NANOS = 200_000_000L;

  private final NodeContext node;
  private final Shards shards;
  private final NodeId self;

  /// The replicas that are starting or running, by partition. Confined to the first loop.
  private final SortedMap<PartitionId, RegisteredReplica> tenants = new TreeMap<>();

  /// The replicas that are assigned to this node and start once it has accepted them.
  private final Set<PartitionId> pending = new HashSet<>();

  private final RecoveredReplicas found;
  private final ReplicaRemoval departures;
  private final CatalogRecovery memory;
  private final PartitionHost.Surroundings surroundings;
  private final OlderCopyMonitor copies;
  private final MemberAnnouncement announcement;
  private final ReplicaAcceptance acceptance;
  private final MemberCheck memberCheck;
  private final ClusterUpgrade upgrade;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;
  private final RecentDecisions decisions = new RecentDecisions();
  private final DroppedTables dropped;
  private final CutoverSupervisor switches;
  final SequenceReports sequences;
  private final Runnable whenServing;
  private Loop.@Nullable Timer following;

  /// The latest catalog version that was confirmed to be the newest.
  private long newestVersion = -1;

  private boolean isAsking;

  /// The number of consecutive confirmations that were slow enough to be outdated.
  private int slowAnswers;

  private int starting;
  private boolean serving;

  /// @param whenServing called once all replicas have started
  ReplicaRegistry(
      NodeContext node, CatalogProposals proposals, MemberLiveness liveness, Runnable whenServing) {
    NodeSettings settings = node.settings();
    RecoveredJournal recovered = node.world().recovered();
    this.node = node;
    this.shards = node.shards();
    this.self = settings.self();
    this.whenServing = whenServing;
    this.found = new RecoveredReplicas(recovered.groups(), recovered.report().unexplained());
    this.departures = new ReplicaRemoval(self, shards, found, node.world().probe());
    this.memory = new CatalogRecovery(settings, node.catalog(), shards.first(), found);
    this.copies = new OlderCopyMonitor(node, found, liveness.admission());
    this.proposals = proposals;
    this.liveness = liveness;
    this.upgrade = new ClusterUpgrade(node, proposals, liveness);
    this.dropped = new DroppedTables(shards.first(), proposals, liveness);
    this.switches = new CutoverSupervisor(shards.first(), proposals, node.catalog().get());
    this.sequences = new SequenceReports(node, proposals, liveness, tenants.values());
    this.acceptance = new ReplicaAcceptance(self, node.catalog(), proposals, shards.first());
    this.memberCheck =
        new MemberCheck(
            self, node.catalog(), proposals, liveness, shards.first(), node.world().fatal());
    this.announcement =
        new MemberAnnouncement(
            settings,
            shards.first().loop(),
            node.world().clock(),
            proposals::make,
            shards.first()::event);
    this.surroundings =
        new PartitionHost.Surroundings(
            node, proposals::make, memory::clusterIsNew, proposals::checkNewest);
  }

  void start() {
    copies.check(() -> memory.load(this::startCatalog));
  }

  private void startCatalog() {
    List<Member> members = node.settings().members();
    PartitionDescriptor descriptor = CatalogStateMachine.descriptor(members);
    CatalogStateMachine machine =
        new CatalogStateMachine(
            shards.first().store(), descriptor, node.settings().firstCatalog(), this::follow);
    sequences.start(machine.formerWrites());
    begin(new RegisteredReplica(descriptor, machine, StrategyKind.CONSENSUS, entropy()));
    memory.await(
        () -> {
          boolean isRecovering = !memory.isCurrent();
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
    if (!memory.isThere()) {
      return;
    }
    if (hasLeft(catalog)) {
      // Posted, because the caller may still be applying this catalog.
      NodeRemovedException removed = new NodeRemovedException(self + LEFT);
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
    for (RegisteredReplica tenant : new ArrayList<>(tenants.values())) {
      PartitionId id = tenant.descriptor.id();
      if (tenant.started && id.equals(PartitionId.CATALOG)) {
        PartitionDescriptor next = CatalogStateMachine.descriptor(catalog.members());
        // A running node that was declared lost keeps its descriptor, and receives no more
        // catalogs.
        change(tenant, next.replicas().contains(self) ? next : tenant.descriptor);
      } else if (tenant.started) {
        change(tenant, partitions.get(id));
        define(tenant, tables.get(tenant.descriptor.table()));
      }
    }
    pending.clear();
    wanted.forEach(
        (id, table) -> {
          PartitionDescriptor partition = partitions.get(id);
          if (partition != null && !tenants.containsKey(id)) {
            beginIfAccepted(catalog, table, partition);
          }
        });
    acceptance.follow();
    Set<PartitionId> staying = new HashSet<>(tenants.keySet());
    staying.addAll(wanted.keySet());
    departures.sweep(catalog, staying, catalog.version() == newestVersion);
    if (!departures.isSwept() && memory.isCurrent()) {
      askForNewest(catalog.version());
    }
    rebalance();
  }

  private void beginIfAccepted(Catalog catalog, Table table, PartitionDescriptor partition) {
    StrategyKind kind = table.spec().strategy();
    if (RecoveredReplicas.originOf(partition, kind, self) >= catalog.pending().fromOrigin(self)) {
      pending.add(partition.id());
      return;
    }
    StateMachineHost host =
        PartitionHost.ofStateMachine(node.settings(), catalog.version(), shards.of(partition.id()));
    StateMachine machine = StrategyRegistry.of(kind).newStateMachine(table, partition, host);
    RegisteredReplica tenant = new RegisteredReplica(partition, machine, kind, entropy());
    tenant.spec = table.spec();
    begin(tenant);
  }

  /// Returns whether this node was removed. A catalog from before it joined does not list it
  /// either.
  private boolean hasLeft(Catalog catalog) {
    return catalog.member(self) == null && self.compareTo(catalog.nextNode()) < 0;
  }

  void runMaintenance(boolean isCaughtUp) {
    copies.runMaintenance(isCaughtUp);
    found.forcedRebuilds(node.catalog().get(), self).forEach(proposals::make);
    memberCheck.runMaintenance();
  }

  /// On the catalog leader, proposes the replica moves that are due, and advances cutovers and the
  /// removal of dropped tables.
  void rebalance() {
    switches.timeLocks(node.catalog().get());
    if (memory.isThere() && proposals.isLeader()) {
      Catalog catalog = node.catalog().get();
      shards.first().run(() -> dropped.proceed(catalog));
      shards.first().run(() -> switches.proceed(catalog));
      List<CatalogChange.OfNodes> changes = Rebalancing.next(catalog, liveness.silence(catalog));
      shards.first().run(() -> changes.forEach(proposals::make));
    }
  }

  /// Passes changed indexes and settings to a replica. `table` is null if it no longer exists.
  private void define(RegisteredReplica tenant, @Nullable Table table) {
    LocalIndexes indexes = tenant.machine.indexes();
    List<IndexSpec> specs = table == null ? List.of() : table.indexes();
    Shard shard = shards.of(tenant.descriptor.id());
    if (indexes != null && !specs.equals(tenant.indexes)) {
      tenant.indexes = specs;
      shard.run(() -> indexes.define(specs));
    }
    if (table != null && !table.spec().equals(tenant.spec)) {
      tenant.spec = table.spec();
      shard.run(
          () -> {
            Replica replica = shard.replicas().get(tenant.descriptor.id());
            if (replica != null) {
              replica.alter(table.spec());
            }
          });
    }
  }

  /// Reconfigures or removes a replica. No replica is removed before the catalog has been
  /// recovered: the stored catalog may be older than the last one that this node knew, which may
  /// have assigned the replica to this node again.
  ///
  /// @param next the partition's current descriptor, or null if the partition no longer exists
  private void change(RegisteredReplica tenant, @Nullable PartitionDescriptor next) {
    PartitionId id = tenant.descriptor.id();
    if (tenant.descriptor.equals(next)) {
      return;
    }
    if (tenant.absent) {
      tenants.remove(id);
    } else if (next == null || !next.participants().contains(self) || !tenant.is(next, self)) {
      if (memory.isCurrent() && (next == null || isGone(tenant))) {
        tenants.remove(id);
        departures.end(tenant.descriptor, next);
      }
    } else {
      tenant.descriptor = next;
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

  /// Returns whether a replica that the catalog no longer assigns to this node may be removed. This
  /// node may lag behind a version that added a Raft replica back, and the group then relies on it.
  /// So a Raft replica is removed only under a catalog that is confirmed to be the newest.
  private boolean isGone(RegisteredReplica tenant) {
    long version = node.catalog().get().version();
    if (!tenant.kind.ordersWrites() || version == newestVersion) {
      return true;
    }
    DefensiveBranch.REPLICA_DROP_AWAITS_CATALOG.taken();
    askForNewest(version);
    return false;
  }

  /// Checks whether the catalog is the newest, and then follows it again.
  private void askForNewest(long version) {
    if (isAsking || version == newestVersion) {
      return;
    }
    isAsking = true;
    long askedNanos = shards.first().monotonicNanos();
    proposals.checkNewest(
        isNewest -> {
          isAsking = false;
          boolean isSlow = shards.first().monotonicNanos() - askedNanos > ANSWER_NANOS;
          slowAnswers = isNewest && isSlow ? slowAnswers + 1 : 0;
          if (isNewest && (!isSlow || slowAnswers == SLOW_ANSWERS_MAX)) {
            slowAnswers = 0;
            newestVersion = node.catalog().get().version();
            follow(node.catalog().get());
          } else if (following == null) {
            long due = shards.first().monotonicNanos() + PAUSE_NANOS;
            following = shards.first().loop().schedule(due, this::followAgain);
          }
        });
  }

  private void followAgain() {
    following = null;
    follow(node.catalog().get());
  }

  private RandomSource entropy() {
    return RandomSource.seeded(node.world().entropy().nextLong());
  }

  /// Registers and starts a replica. On the first shard, with a synchronous store, the replica has
  /// started when this returns.
  private void begin(RegisteredReplica tenant) {
    PartitionDescriptor descriptor = tenant.descriptor;
    tenants.put(descriptor.id(), tenant);
    start(shards.of(descriptor.id()), tenant, found.of(descriptor, tenant.kind, self));
  }

  private void start(Shard shard, RegisteredReplica tenant, @Nullable RecoveredGroup group) {
    PartitionDescriptor descriptor = tenant.descriptor;
    tenant.begunUnder = node.catalog().get().version();
    tenant.started = false;
    starting++;
    shard.run(() -> startOn(shard, tenant, descriptor, group));
  }

  private void startOn(
      Shard shard,
      RegisteredReplica tenant,
      PartitionDescriptor descriptor,
      @Nullable RecoveredGroup group) {
    Bytes state = group == null ? Bytes.EMPTY : group.state();
    PartitionHost host =
        new PartitionHost(
            surroundings, shard, descriptor, tenant.machine.indexes(), tenant.entropy, state);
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
    new ReplicaStarter(host, descriptor, tenant.machine, group, tuning)
        .start(
            tenant.kind,
            replica -> {
              if (replica != null) {
                shard.add(replica, host);
                tenant.recoveredIndex = group == null ? 0 : replica.status().last();
              }
              shards.first().run(() -> started(tenant, replica == null));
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

  /// @param state the term and vote, which the replica must retain although it loses its log
  private void restart(Shard shard, PartitionId partition, Bytes state) {
    RegisteredReplica tenant = tenants.get(partition);
    if (tenant == null || !tenant.started) {
      return;
    }
    RecoveredGroup damaged = RecoveredGroup.damaged(partition, state);
    if (!tenant.kind.ordersWrites()) {
      // The catalog may have changed the replica since it started, so register it again.
      found.damaged(damaged);
      tenants.remove(partition);
      follow(node.catalog().get());
    } else {
      tenant.spec = null;
      start(shard, tenant, damaged);
    }
  }

  private void started(RegisteredReplica tenant, boolean absent) {
    starting--;
    tenant.started = true;
    tenant.absent = absent;
    if (tenant.spec == null || tenant.begunUnder != node.catalog().get().version()) {
      follow(node.catalog().get());
    }
    serveOnceStarted();
  }

  private void serveOnceStarted() {
    if (starting == 0 && memory.isThere() && !serving) {
      serving = true;
      sequences.serve();
      copies.replicasBegan();
      shards.first().event(LogLine.of("serving", "replicas", tenants.size()));
      whenServing.run();
    }
  }

  CatalogRecovery memory() {
    return memory;
  }

  RecentDecisions decisions() {
    return decisions;
  }

  CutoverSupervisor switches() {
    return switches;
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

  OlderCopyMonitor copies() {
    return copies;
  }

  void close() {
    if (following != null) {
      following.cancel();
    }
    announcement.close();
    acceptance.close();
    sequences.close();
    copies.close();
    memory.close();
  }

  boolean isTenant(PartitionId partition) {
    return tenants.containsKey(partition) || pending.contains(partition) || !memory.isThere();
  }
}
