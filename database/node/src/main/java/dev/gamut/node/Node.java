package dev.gamut.node;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.admission.LoopLoad;
import dev.gamut.node.admission.StorePressure;
import dev.gamut.node.catalog.ClientIdAllocator;
import dev.gamut.node.causal.CausalRequests;
import dev.gamut.node.causal.DependencyNetwork;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.forwarding.RequestForwarder;
import dev.gamut.node.metrics.HostMetrics;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.metrics.ShardMetrics;
import dev.gamut.node.peer.FailureDetector;
import dev.gamut.node.peer.PeerBreakers;
import dev.gamut.node.peer.PeerRelay;
import dev.gamut.node.recovery.PeerAdmission;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.node.shard.AppliedCatalog;
import dev.gamut.node.shard.MetricsCollector;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shard.ShardOwner;
import dev.gamut.node.shard.ShardMaintenance;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.QuarantinedReplica;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.storage.journal.Journal;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A Gamut node: its shards (event loops with their replicas and connections), the catalog that it
/// follows, and the replicas that the catalog assigns to it. A request passes through:
///
///     ClientConnection   decodes the request on the loop that owns the connection
///     RequestChain       authorizes, validates and admits it, or rejects it
///     CausalRequests     passes a session's unconfirmed past from its writes to their readers
///     RequestRouter      passes it to its partition's replica, forwards it, or rejects it;
///                        delays a write while the replicas' stores are under pressure
///     Replica            executes it according to the table's replication strategy
///     Shard              at the end of the loop iteration, lets replicas propose, and then sends
///                        one batch each to the journal, the peers and the clients
///
/// This class only connects the parts. They perform I/O through [NodeEnvironment], so the same code
/// runs in a server and in the simulator. Each replica belongs to one loop and needs no locks.
/// Construct the node, then call [#start] on the first loop.
///
/// See `docs/internals/architecture.md`.
public final class Node {
  private final NodeId self;
  private final NodeEnvironment world;
  private final Journal journal;
  private final OperatingModeTracker mode;
  private final Shards shards;
  private boolean isStopping;
  private final AppliedCatalog catalog;
  private final CatalogProposals proposals;
  private final CatalogLatch catalogLatch;
  private final ReplicaRegistry registry;
  private final RequestForwarder forwarder;
  private final PeerBreakers breakers;
  private final PeerRelay relay;
  private final CausalRequests causal;
  private final ClockMonitor clocks;
  private final FailureDetector detector;
  private final MemberLiveness liveness;
  private final ShardMaintenance housekeeping;
  private final RedisPeerChannel gateways;
  private HostMetrics hostFigures = _ -> Map.of();
  private final long startedNanos;

  public Node(NodeSettings settings, NodeEnvironment outside) {
    this.self = settings.self();
    this.catalog = new AppliedCatalog(settings.firstCatalog(), settings.isOpen());
    this.relay = new PeerRelay(self, outside, catalog, this::detourStarted);
    DependencyNetwork network = new DependencyNetwork(relay);
    this.world = outside.with(network);
    this.journal = world.recovered().journal();
    this.startedNanos = world.clock().monotonicNanos();
    this.mode =
        new OperatingModeTracker(world.events(), this::modeChanged, this::isCatalogQuarantined);
    this.shards = new Shards(settings, world, new ShardCallbacks());
    this.proposals = new CatalogProposals(self, catalog, shards.first());
    this.catalogLatch = new CatalogLatch(catalog, proposals, shards.first());
    NodeContext context = new NodeContext(settings, world, shards, catalog);
    this.detector =
        new FailureDetector(
            settings.raft(), shards.first().loop(), world.clock(), new LivenessListener());
    this.liveness = new MemberLiveness(self, detector, shards, new PeerAdmission(context));
    this.registry =
        new ReplicaRegistry(
            context,
            proposals,
            liveness,
            mode::isUnwritable,
            () -> mode.enter(NodeOperatingMode.NORMAL));
    this.breakers = new PeerBreakers(self, world.clock(), catalog, world.events());
    this.forwarder =
        new RequestForwarder(
            new RequestForwarder.Dependencies(
                self,
                new RequestChannels.Dependencies(
                    shards.first().loop(), world.clock(), world.dialer(), world.entropy()),
                catalog,
                status -> breakers.changed("forwarding", status)),
            settings.requestBudgetBytes() / RequestForwarder.BUDGET_PARTS,
            shards.first().requests());
    forwarder.expectRoundTrip(() -> shards.first().time().withRoundTrips(0, 1));
    forwarder.avoid(peer -> shards.first().reachability().isUnreachable(peer, Long.MAX_VALUE));
    RequestRouter router = new RequestRouter(context, registry, forwarder, this::metrics);
    this.causal = new CausalRequests(context, network, proposals::checkNewest, router::route);
    this.clocks = new ClockMonitor(self, world.clock(), shards, catalog);
    this.housekeeping = new ShardMaintenance(settings, journal, shards, this::runMaintenance);
    this.gateways = new RedisPeerChannel(world.network(), shards, mode);
    registry.memberCheck().addLostListener(mode::lostChanged);
    registry.olderCopyMonitor().reportDoubtTo(mode::diskDoubtChanged);
    registry.olderCopyMonitor().reportStartsTo(forwarder::closeIdle);
  }

  /// Connects the shards to the node-wide services: routing, load sharing, rebuilds and the mode.
  private final class ShardCallbacks implements ShardOwner {
    @Override
    public void route(NodeCall call, Shard from) {
      boolean mayGrant =
          call.request().operation() instanceof CatalogChange.GrantClient
              && from.clusterVersion().isAtLeast(ClusterVersion.V0_6);
      causal.route(
          mayGrant
              ? ClientIdAllocator.withFallback(call, from.time().wallMillis(), world.entropy())
              : call,
          from);
    }

    @Override
    public void loadChanged(Shard shard, LoopLoad load) {
      for (Shard other : shards.all()) {
        if (other != shard) {
          other.loop().post(() -> other.load().recordOtherLoad(shard.index(), load));
        }
      }
    }

    @Override
    public void rebuild(Shard shard, PartitionId partition) {
      registry.rebuild(shard, partition);
    }

    @Override
    public void diskSpaceChanged(Shard shard, String why, boolean isFault) {
      onFirst(() -> mode.diskSpaceChanged(shard, why, isFault));
    }

    @Override
    public void recoveringChanged(Shard shard, boolean recovering) {
      onFirst(() -> mode.recoveringChanged(shard, recovering));
    }

    /// Runs a task on the first loop. Does not use `shards`, because a shard can call back while
    /// that field is still unassigned.
    private void onFirst(Runnable task) {
      Loop first = world.loops().getFirst();
      if (first.isCurrent()) {
        task.run();
      } else {
        first.post(task);
      }
    }
  }

  private void detourStarted(NodeId peer) {
    world.events().accept(LogLine.of("peer-relayed", "peer", peer));
    forwarder.reconnect(peer);
  }

  private void modeChanged(NodeOperatingMode next) {
    shards.forEach(
        shard -> {
          shard.chain().enter(next);
          shard.load().backpressure().pressure().setReadOnly(next.isReadOnly());
        });
  }

  private boolean isCatalogQuarantined() {
    return shards.first().replicas().get(PartitionId.CATALOG) instanceof QuarantinedReplica;
  }

  /// Sends this node's heartbeats, and passes the failure detector's verdicts to the shards.
  private final class LivenessListener implements FailureDetector.Others {
    private int reportedPressure;

    @Override
    public void sendHeartbeats() {
      int pressure = shards.first().load().backpressure().pressure().percent();
      int flags =
          (isStopping || mode.current() == NodeOperatingMode.LOST ? StorePressure.STOPPING : 0)
              | (mode.current().isReadOnly() ? StorePressure.READ_ONLY : 0);
      for (Member member : catalog.get().members()) {
        if (!member.id().equals(self)) {
          liveness.admission().announceTo(member.id());
          if (flags != 0) {
            shards
                .first()
                .send(member.id(), StorePressure.CHANNEL, 0, out -> out.u8(pressure).u8(flags));
          } else if (pressure > 0 || reportedPressure > 0) {
            shards.first().send(member.id(), StorePressure.CHANNEL, 0, out -> out.u8(pressure));
          }
        }
      }
      reportedPressure = pressure;
      registry.olderCopyMonitor().queryPeers();
      registry.upgrade().raiseIfSupported();
    }

    @Override
    public void becameUnresponsive(NodeId peer) {
      shards.forEach(
          shard ->
              List.copyOf(shard.replicas().values())
                  .forEach(replica -> replica.peerUnresponsive(peer)));
    }

    @Override
    public void aliveChanged(NodeId peer, boolean isAlive) {
      shards.forEach(shard -> shard.reachability().set(peer, isAlive));
      if (!isAlive) {
        shards.first().run(() -> forwarder.closeIdle(peer));
      }
    }
  }

  private void runMaintenance() {
    mode.update();
    clocks.runMaintenance();
    causal.runMaintenance();
    registry.runMaintenance(mode.current() == NodeOperatingMode.NORMAL);
    if (mode.current() == NodeOperatingMode.LOST) {
      // A lost node's replicas vote until they are replaced, but must not lead: the node rejects
      // requests.
      shards.forEach(shard -> resignLeadership(shard.index()));
    }
    liveness.admission().runMaintenance();
    registry.rebalance();
  }

  /// Starts recovery, after which the node serves requests. Call on the first loop.
  public void start() {
    causal.start();
    registry.start();
    housekeeping.start();
    shards.forEach(shard -> shard.load().start());
    detector.start();
    relay.start();
  }

  /// Finds out whether this node can reach a catalog leader that has a quorum. Call on the first
  /// loop.
  public void checkQuorum(Consumer<Boolean> callback) {
    proposals.checkQuorum(callback);
  }

  /// Calls `listener` once this node has applied every change of the catalog that was committed
  /// before it started. Call on the first loop.
  public void whenCatalogIsCurrent(Runnable listener) {
    catalogLatch.await(listener);
  }

  /// Notifies `listener` whether the cluster has declared this node lost, whenever that changes.
  /// `mode()` does not show this state during recovery and shutdown. Call on the first loop.
  public void addLostListener(Consumer<Boolean> listener) {
    registry.memberCheck().addLostListener(listener);
  }

  /// Asks the other nodes not to transfer the leadership of any partition to this one, which is
  /// about to stop. Call on the first loop.
  public void announceShutdown() {
    isStopping = true;
  }

  /// Rejects new requests, in preparation for a shutdown.
  public void drain() {
    mode.enter(NodeOperatingMode.DRAINING);
  }

  /// Returns whether a loop has requests that a shutdown should wait for. Call on that loop.
  public boolean hasRequestsInFlight(int loopIndex) {
    return shards.all().get(loopIndex).chain().hasBriefRequests();
  }

  /// Returns whether a loop has acknowledged writes that a shutdown could lose. Call on that loop.
  public boolean hasWritesAtRisk(int loopIndex) {
    return shards.all().get(loopIndex).replicas().values().stream()
        .anyMatch(Replica::hasWritesAtRisk);
  }

  /// Stops every replica. Call on the first loop. The other loops must share its thread or still be
  /// running.
  public void close() {
    housekeeping.close();
    catalogLatch.close();
    detector.close();
    relay.close();
    causal.close();
    registry.close();
    forwarder.close();
    shards.forEach(
        shard -> {
          shard.replicas().values().forEach(Replica::shutDown);
          shard.store().close();
          shard.load().close();
        });
  }

  /// Returns the receiver of frames from other nodes. Call on the first loop.
  public Network.Receiver peers() {
    return relay.receiver(
        new PeerMessageDispatcher(shards, detector, clocks, proposals, registry, gateways, causal));
  }

  /// Returns the channel between the Redis services of the nodes. Thread-safe.
  public RedisPeerChannel gateways() {
    return gateways;
  }

  /// Returns the handler for the client connections that a loop owns.
  public Connection.Handler clients(int loopIndex) {
    return shards.all().get(loopIndex).clients();
  }

  public NodeId self() {
    return self;
  }

  /// For tests that inspect individual replicas.
  Shards shards() {
    return shards;
  }

  /// For tests that apply an older catalog.
  ReplicaRegistry registry() {
    return registry;
  }

  /// Returns the label of the node's [NodeOperatingMode]. Call on the first loop.
  public String mode() {
    return mode.current().label();
  }

  /// Returns the [#mode], or `disk stalled` for a serving node whose journal has completed no write
  /// for five seconds. Call on the first loop.
  public String health() {
    boolean isStalled =
        shards.all().stream().anyMatch(shard -> shard.load().monitor().disk().isHanging());
    return isStalled && mode.current() == NodeOperatingMode.NORMAL ? "disk stalled" : mode();
  }

  /// Returns the latest catalog that this node has applied. Call on the first loop.
  public Catalog catalog() {
    return catalog.get();
  }

  /// Registers a listener for changes of the users and their privileges; see
  /// [AppliedCatalog#onAccess]. Call on the first loop.
  public void addAccessListener(Consumer<RequestAuthorizer> listener) {
    catalog.onAccess(listener);
  }

  /// Passes the current catalog and each later one to `listener`. Call on the first loop.
  public void addCatalogListener(Consumer<Catalog> listener) {
    catalog.onCatalog(listener);
  }

  /// Records a state change of a circuit breaker of this node's gateways, which are clients of the
  /// cluster. Thread-safe.
  public void breakerChanged(ChannelStatus status) {
    shards.first().run(() -> breakers.changed("gateway", status));
  }

  /// Sets the source of the metrics that the hosting process adds to this node's status.
  /// Thread-safe.
  public void setHostFigures(HostMetrics figures) {
    shards.first().run(() -> hostFigures = figures);
  }

  /// Collects the metrics of all loops. Can be called on any loop; `callback` runs on the first.
  public void metrics(Consumer<NodeMetrics> callback) {
    MetricsCollector collector =
        new MetricsCollector(shards, figures -> callback.accept(metricsOf(figures)));
    shards.first().run(collector::start);
  }

  private NodeMetrics metricsOf(List<ShardMetrics> figures) {
    long uptimeMillis = (world.clock().monotonicNanos() - startedNanos) / 1_000_000;
    Map<String, Long> named = new TreeMap<>(hostFigures.get(clockAheadMillis()));
    relay.silentPeers().forEach(peer -> named.put(NodeStatus.linkDownFigure(peer), 1L));
    named.putAll(liveness.admission().figures());
    return new NodeMetrics(
        self,
        uptimeMillis,
        clocks.aheadMillis(),
        catalog.get(),
        journal.stats(),
        world.freeDiskBytes().getAsLong(),
        figures,
        breakers.metrics(),
        named);
  }

  /// Transfers leadership away from a node that is about to stop, so that writers need not wait for
  /// an election (Raft §3.10). The node continues to serve. Makes one attempt for each replica of a
  /// loop, and must be called on that loop.
  ///
  /// @return whether any of those replicas is still a leader
  public boolean resignLeadership(int loopIndex) {
    boolean leads = false;
    for (Replica replica : shards.all().get(loopIndex).replicas().values()) {
      leads |= replica.resignLeadership();
    }
    return leads;
  }

  /// Returns a measure of how much leadership this node holds: 2 for each table partition that it
  /// leads, and 1 for the catalog, which thus only breaks ties between nodes. All loops must share
  /// one thread.
  public int leadershipWeight() {
    int weight = 0;
    for (Shard shard : shards.all()) {
      for (Replica replica : shard.replicas().values()) {
        boolean hasLeader = !replica.descriptor().isLeaderless();
        if (hasLeader && replica.status().role().equals("leader")) {
          weight += replica.descriptor().id().equals(PartitionId.CATALOG) ? 1 : 2;
        }
      }
    }
    return weight;
  }

  /// Returns how far this node's clock is ahead of the majority of nodes. Call on the first loop.
  public long clockAheadMillis() {
    return clocks.aheadMillis();
  }
}
