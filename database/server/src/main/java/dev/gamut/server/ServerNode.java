package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.WallTime;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.gateway.ConsumerLagCache;
import dev.gamut.gateway.GatewayConfig;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.gateway.MetricsExporter;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.redis.RedisCounters;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.MachineResourceConfig;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.network.NettyDialer;
import dev.gamut.iosystem.network.PeerNetwork;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.Node;
import dev.gamut.node.RedisPeerChannel;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.metrics.HostMetrics;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.server.log.EventLog;
import dev.gamut.server.metrics.MemoryMetrics;
import dev.gamut.server.metrics.PrometheusExporter;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.Journal;
import dev.gamut.storage.journal.RecoveredJournal;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.frame.NodeIdentity;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node on the operating system's disk, network and clock. It locks the data directory,
/// recovers the journal and the stores, and opens the port for peers and native clients. The other
/// ports belong to the gateways, which use the node through [GatewayHost].
public final class ServerNode implements GatewayHost, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerNode.class);
  private static final String SOFTWARE = "gamut";

  private final NodeConfig config;
  private final GatewayConfig gatewayConfig;
  private final RealNodeIo world;
  private final List<Store> stores;
  private final RecoveredJournal recovered;
  private final Node node;
  private final PeerNetwork network;
  private final MembershipCheck members;
  private final PeerAddressBook addresses;
  private final JournalConfig journal;
  private final FatalHandler fatal;
  private final SiteLinkEmulation links;
  private final RequestMemoryLimiter gatewayMemory;
  private final @Nullable Path directory;
  private final RedisCounters redisCounters = new RedisCounters();
  private volatile RequestAuthorizer access;
  private volatile Catalog catalog;
  private volatile boolean hasTableWork;
  private final Semaphore indexBuilds = new Semaphore(0);
  private volatile boolean mayLackUsers;
  private volatile boolean isLost;
  private final @Nullable TlsEndpoint tls;

  private ServerNode(
      ServerNodeSetup setup,
      RealNodeIo world,
      List<Store> stores,
      RecoveredJournal recovered,
      Node node,
      PeerNetwork network,
      MembershipCheck members,
      NodeSettings settings,
      @Nullable TlsEndpoint tls) {
    this.config = setup.config();
    this.world = world;
    this.stores = stores;
    this.recovered = recovered;
    this.node = node;
    this.network = network;
    this.members = members;
    this.addresses =
        new PeerAddressBook(
            config,
            settings.firstCatalog(),
            network,
            world.loops().getFirst(),
            world.dialer(cluster(config), SOFTWARE));
    this.journal = setup.storage().journal();
    this.gatewayConfig = gatewayConfigOf(config, FileDescriptorPlan.of(config, journal));
    this.links = setup.links();
    this.fatal = setup.fatal();
    this.directory = setup.storage().directory();
    this.gatewayMemory =
        new RequestMemoryLimiter(MemoryPlan.of(config).doorBytes(), config.redis() != null);
    this.access = new RequestAuthorizer(settings.isOpen(), settings.firstCatalog(), List.of());
    this.catalog = settings.firstCatalog();
    this.tls = tls;
    this.mayLackUsers = tls != null;
  }

  /// Blocks until the node listens; it may still be recovering then. A failed start releases all
  /// threads, files and locks.
  public static ServerNode start(ServerNodeSetup setup) throws IOException {
    MachineResourceConfig configuration = realConfiguration(setup);
    RealNodeIo world = setup.storage().open(configuration, setup.fatal());
    Deque<Runnable> cleanup = new ArrayDeque<>();
    try {
      return start(setup, world, configuration.tls(), cleanup::push);
    } catch (IOException | RuntimeException | Error e) {
      cleanup.forEach(Runnable::run);
      world.abort();
      throw e;
    }
  }

  private static ServerNode start(
      ServerNodeSetup setup,
      RealNodeIo world,
      @Nullable TlsEndpoint tls,
      Consumer<Runnable> onFailure)
      throws IOException {
    NodeConfig config = setup.config();
    RecoveredJournal recovered =
        Journal.open(
            new Journal.Dependencies(
                world.disk(),
                world.journalWorker(),
                world.journalReader(),
                world.clock(),
                world.newEntropy()),
            setup.storage().journal(),
            ReplicaStarter::termOf);
    EventLog events = new EventLog(LOG, config.dataDirectory());
    events.recovered(recovered.report());
    List<Store> stores = NodeStores.open(setup, world, recovered.journal(), onFailure);
    NodeSettings settings = setup.settings();
    MembershipCheck members = new MembershipCheck(setup, world);
    PeerNetwork network = network(config, world, members);
    NodeEnvironment dependencies =
        new NodeEnvironment(
            List.copyOf(world.loops()),
            new ServerClock(world.clock()),
            network,
            world.internalDialer(
                world.dialer(cluster(config), SOFTWARE), config.self().frameAddress(), () -> 0),
            world.newEntropy(),
            stores,
            recovered,
            events::tell,
            cause -> setup.fatal().fatal("node", cause),
            () ->
                Files.isDirectory(config.dataDirectory())
                    ? config.dataDirectory().toFile().getUsableSpace()
                    : -1,
            null);
    NettyLoop first = world.loops().getFirst();
    Node node = ask(first, () -> new Node(settings, dependencies));
    onFailure.accept(() -> first.post(node::close));
    world.listen(node.peers(), node::clients, node.gateways()::roundTripNanos);
    ServerNode server =
        new ServerNode(
            setup, world, List.copyOf(stores), recovered, node, network, members, settings, tls);
    first.post(() -> node.addAccessListener(access -> server.access = access));
    first.post(server::followCatalog);
    first.post(() -> node.addLostListener(isLost -> server.isLost = isLost));
    if (server.mayLackUsers) {
      first.post(() -> node.whenCatalogIsCurrent(() -> server.mayLackUsers = false));
    }
    server.setHostFigures(_ -> Map.of());
    first.post(node::start);
    first.post(() -> members.awaitServing(node));
    return server;
  }

  /// Nodes come, go and move, and indexes are made.
  private void followCatalog() {
    node.addCatalogListener(
        catalog -> {
          this.catalog = catalog;
          members.follow(catalog);
          addresses.follow(catalog);
          hasTableWork =
              catalog.tables().values().stream()
                  .map(TableState::of)
                  .anyMatch(state -> state.isGlobalIndex() || state.isTarget());
          if (catalog.tables().values().stream().anyMatch(ServerNode::isIndexBuilding)) {
            indexBuilds.release();
          }
        });
  }

  private static MachineResourceConfig realConfiguration(ServerNodeSetup setup) throws IOException {
    NodeConfig config = setup.config();
    FileDescriptorPlan files = FileDescriptorPlan.of(config, setup.storage().journal());
    MachineResourceConfig base =
        MachineResourceConfig.of(
            config.dataDirectory(), config.listenAddress(config.self().framePort()));
    return new MachineResourceConfig(
        base.directory(),
        config.loops(),
        base.readers(),
        base.listen(),
        base.transport(),
        base.wallErrorMillis(),
        base.workerQueueMax(),
        base.handshake().withHalfOpen(files.handshakes()),
        base.peers(),
        base.clients()
            .withConnections(files.clients())
            .withOutputTotal(MemoryPlan.of(config).networkBytes() / 2),
        setup.links(),
        tls(config));
  }

  private static @Nullable TlsEndpoint tls(NodeConfig config) throws IOException {
    TlsConfig tls = config.tls();
    if (tls != null) {
      return TlsEndpoint.ofNode(
          config.nodeId(), config.self().host(), tls.folder(), tls.acceptPlain());
    }
    String host = config.listenHost();
    InetAddress address = InetAddress.getByName(host);
    if (!address.isLoopbackAddress()) {
      LOG.warn(
          LogLine.of(
              "open-to-all",
              "host",
              host,
              "reason",
              "this node does not use TLS or authentication, so anyone who can reach it has"
                  + " full access",
              "help",
              "configure certificates with --tls, or 'tls' in its node.json; see"
                  + " docs/how-to/operate/security.md"));
    }
    return null;
  }

  private static PeerNetwork network(NodeConfig config, RealNodeIo world, MembershipCheck members) {
    NodeIdentity identity =
        new NodeIdentity(
            cluster(config),
            config.nodeId(),
            world.newIncarnation(),
            ProtocolVersionRange.OURS,
            NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX,
            SOFTWARE,
            members::ours,
            members::instance);
    return world.network(identity, members);
  }

  private static GatewayConfig gatewayConfigOf(NodeConfig config, FileDescriptorPlan files) {
    MemberAddress self = config.self();
    List<String> frameAddresses =
        Stream.concat(
                Stream.of(self), config.members().stream().filter(member -> !member.equals(self)))
            .map(MemberAddress::frameAddress)
            .toList();
    MemoryPlan memory = MemoryPlan.of(config);
    return new GatewayConfig(
        cluster(config),
        config.nodeId(),
        self.site(),
        frameAddresses,
        config.members().stream().map(MemberAddress::host).toList(),
        config.listenHost(),
        self.httpPort(),
        config.allowedOrigins(),
        config.dataDirectory(),
        config.loops(),
        files.http(),
        files.redis(),
        memory.heapBytes(),
        memory.redisCacheBytes());
  }

  private static UUID cluster(NodeConfig config) {
    return NodeConfig.clusterUuid(config.clusterId());
  }

  /// Whether requests are served, in the words of the request chain.
  public String mode() throws IOException {
    return ask(world.loops().getFirst(), node::mode);
  }

  @Override
  public CompletableFuture<String> modeSoon() {
    return askSoon(world.loops().getFirst(), node::health);
  }

  public NodeConfig config() {
    return config;
  }

  /// How the process's file descriptors are divided.
  public FileDescriptorPlan fileDescriptors() {
    return FileDescriptorPlan.of(config, journal);
  }

  @Override
  public RequestMemoryLimiter gatewayMemory() {
    return gatewayMemory;
  }

  @Override
  public @Nullable Path directory() {
    return directory;
  }

  /// Returns the counters that the Redis gateway updates and the metrics export.
  public RedisCounters redisCounters() {
    return redisCounters;
  }

  @Override
  public RequestAuthorizer access() {
    return access;
  }

  @Override
  public boolean mayLackUsers() {
    return mayLackUsers;
  }

  @Override
  public boolean isLost() {
    return isLost;
  }

  @Override
  public CompletableFuture<Long> stampLeadMillis() {
    WallTime wall = world.clock().wall();
    long errorMillis = (wall.latestMillis() - wall.earliestMillis()) / 2;
    return askSoon(world.loops().getFirst(), () -> errorMillis - node.clockAheadMillis());
  }

  /// Returns the time by the clocks of most nodes, in milliseconds since 1970.
  public CompletableFuture<Long> clusterMillis() {
    return askSoon(
        world.loops().getFirst(), () -> System.currentTimeMillis() - node.clockAheadMillis());
  }

  @Override
  public RedisPeerChannel gateways() {
    return node.gateways();
  }

  @Override
  public FatalHandler fatalHandler() {
    return fatal;
  }

  @Override
  public Catalog catalog() {
    return catalog;
  }

  /// Whether the cluster has global indexes or copies tables, as this node knows it now; from any
  /// thread.
  public boolean hasTableWork() {
    return hasTableWork;
  }

  /// Waits for a new catalog in which a synchronous index is being built. Its creator is waiting,
  /// so the build should start immediately.
  public void awaitIndexBuild() throws InterruptedException {
    indexBuilds.acquire();
    var _ = indexBuilds.drainPermits();
  }

  private static boolean isIndexBuilding(Table table) {
    SynchronousIndex index = SynchronousIndex.of(table.spec());
    return index != null && index.state() == SynchronousIndex.State.BUILDING;
  }

  @Override
  public @Nullable TlsEndpoint tls() {
    return tls;
  }

  @Override
  public SiteLinkEmulation links() {
    return links;
  }

  @Override
  public boolean isConnectedTo(NodeId peer) {
    return network.isReachable(peer);
  }

  @Override
  public GatewayConfig gatewayConfig() {
    return gatewayConfig;
  }

  @Override
  public boolean isDrained() {
    Catalog current = catalog;
    NodeId id = config.nodeId();
    Member member = current.member(id);
    boolean isLeaving =
        member == null
            ? id.compareTo(current.nextNode()) < 0
            : member.state() == Member.State.DRAINING;
    return isLeaving
        && current.partitionsWithReplicas().values().stream()
            .noneMatch(partition -> partition.participants().contains(id));
  }

  @Override
  public CompletableFuture<NodeMetrics> nodeMetrics() {
    return metrics().thenApply(ServerMetrics::node);
  }

  @Override
  public MetricsExporter openMetrics(ConsumerLagCache consumerLag) {
    return new PrometheusExporter(this, gatewayMemory, consumerLag);
  }

  public void setHostFigures(HostMetrics figures) {
    HostMetrics withMemory = new MemoryMetrics(figures);
    node.setHostFigures(
        clockAheadMillis -> {
          Map<String, Long> all = new TreeMap<>(withMemory.get(clockAheadMillis));
          redisCounters.origins().addFigures(all);
          return all;
        });
  }

  @Override
  public void breakerChanged(ChannelStatus status) {
    node.breakerChanged(status);
  }

  /// How the node is, gathered from all its loops; from any thread. Completes on a loop, which must
  /// not be kept.
  public CompletableFuture<ServerMetrics> metrics() {
    return new MetricsGatherer(world, node, network, stores, journal).gather();
  }

  /// One attempt to let other nodes lead what this one does; whether it leads something still.
  boolean resign() throws IOException {
    return askEachLoop(node::resignLeadership);
  }

  /// Runs `question` on every loop with that loop's index, and returns whether any answer is true.
  private boolean askEachLoop(IntPredicate question) throws IOException {
    boolean isAny = false;
    for (int i = 0; i < world.loops().size(); i++) {
      int loop = i;
      isAny |= ask(world.loops().get(i), () -> question.test(loop));
    }
    return isAny;
  }

  boolean hasReachedPeer() {
    return members.hasReachedPeer();
  }

  void announceShutdown() {
    world.loops().getFirst().post(node::announceShutdown);
  }

  @Override
  public Connection.Dialer internalDialer(NettyDialer sockets) {
    return world.internalDialer(sockets, config.self().frameAddress(), gateways()::roundTripNanos);
  }

  /// See [PeerAddressBook#search].
  void searchSeeds(List<String> seeds) {
    if (!seeds.isEmpty()) {
      world.loops().getFirst().post(() -> addresses.search(seeds));
    }
  }

  @Override
  public CompletableFuture<Boolean> checkQuorum() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    world.loops().getFirst().post(() -> node.checkQuorum(answer::complete));
    return answer;
  }

  /// Rejects new requests with an error that clients retry elsewhere.
  void rejectRequests() {
    world.loops().getFirst().post(node::drain);
  }

  /// Rejects new requests, and asks clients to leave.
  void drain() {
    rejectRequests();
    world.drainClients();
  }

  boolean hasClients() {
    return world.clientConnections() > 0;
  }

  /// See [Node#hasRequestsInFlight].
  boolean hasRequestsInFlight() throws IOException {
    return askEachLoop(node::hasRequestsInFlight);
  }

  /// See [Node#hasWritesAtRisk].
  boolean hasWritesAtRisk() throws IOException {
    return askEachLoop(node::hasWritesAtRisk);
  }

  @Override
  public CompletableFuture<Void> pingLoops() {
    return CompletableFuture.allOf(
        world.loops().stream()
            .map(loop -> askSoon(loop, () -> true))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// Stops in order: no new work, no more traffic, then the files. Bounded in time.
  @Override
  public void close() throws IOException {
    rejectRequests();
    ask(world.loops().getFirst(), done(node::close));
    for (int i = 0; i < stores.size(); i++) {
      ask(world.loops().get(i), done(stores.get(i)::close));
    }
    RequestDrain.warnOfWritesAtRisk(this);
    world.close();
    recovered.journal().close();
  }

  private static Supplier<Boolean> done(Runnable task) {
    return () -> {
      task.run();
      return true;
    };
  }

  private static final long ANSWER_SECONDS_MAX = 30;

  private static <T> CompletableFuture<T> askSoon(Loop loop, Supplier<T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    loop.post(
        () -> {
          try {
            answer.complete(question.get());
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  private static <T> T ask(Loop loop, Supplier<T> question) throws IOException {
    CompletableFuture<T> answer = askSoon(loop, question);
    try {
      return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the node", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the node does not respond: " + e.getMessage(), e);
    }
  }
}
