package dev.gamut.node.shard;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.admission.LoadSampler;
import dev.gamut.node.admission.LoopLoad;
import dev.gamut.node.clock.CachedClock;
import dev.gamut.node.connection.ClientConnection;
import dev.gamut.node.connection.ClientConnections;
import dev.gamut.node.connection.ClientConnections.ConnectionHost;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.peer.OutgoingMessages;
import dev.gamut.node.peer.PeerReachability;
import dev.gamut.node.peer.PeerReleases;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OpenViews;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.StoreFailedException;
import dev.gamut.storage.journal.JournalAppender;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.storage.journal.JournalListener;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An event loop with its replicas and client connections.
///
/// Output accumulates during a turn (one iteration of the loop). At its end, the replicas propose,
/// and then the journal, the peers and the clients each receive one batch. Followers therefore work
/// while the journal syncs.
public final class Shard implements ConnectionHost {
  private final int index;
  private final ShardOwner owner;
  private final NodeEnvironment world;
  private final Loop loop;
  private final ShardJournal journal;
  private final LoadSampler load;
  private final RequestChain chain;
  private final BufferingStore bufferingStore;
  private final ShardCounters counters = new ShardCounters();
  private final PeerReleases releases;
  private final PeerReachability reachability = new PeerReachability();
  private final ShardStore store;
  private final OpenViews views = new OpenViews(this::monotonicNanos);
  private final DiskSpaceMonitor diskSpace;
  private final CachedClock time;
  private final OutgoingMessages outgoing;
  private final PartitionMap<Replica> replicas = new PartitionMap<>();
  private final Map<PartitionId, PartitionHost> hosts = new TreeMap<>();
  private final ClientConnections clients = new ClientConnections(this);
  private List<PartitionHost> touched = new ArrayList<>();
  private List<ClientConnection> unflushed = new ArrayList<>();
  private Map<TableId, TableSpec> tables = Map.of();

  /// The dropped tables whose replicas must still finish transactions.
  private Set<TableId> closing = Set.of();

  private Set<TableId> tracked = Set.of();
  private long trackingMillis;
  private TableHistory history = TableHistory.EMPTY;
  private final ShardResourcePressure pressure;
  private final RecoveryMonitor recovery;

  private final long startedNanos;
  private long flushedAtBytes;
  private boolean isTurnEndScheduled;

  /// The services of the node that a shard needs. They are called on the shard's loop.
  public interface ShardOwner {
    /// Reports the load of a shard's loop, which the node's other loops need to know.
    void loadChanged(Shard shard, LoopLoad load);

    void route(NodeCall call, Shard from);

    /// Rebuilds a replica whose journal records were lost.
    void rebuild(Shard shard, PartitionId partition);

    /// Reports a change in the disk space available to a shard.
    ///
    /// @param why which files are out of space; empty if none are
    /// @param isFault whether the cause is an I/O error other than a full disk
    void diskSpaceChanged(Shard shard, String why, boolean isFault);

    /// Reports whether any replica of the shard is recovering lost data.
    void recoveringChanged(Shard shard, boolean recovering);
  }

  Shard(int index, NodeSettings settings, NodeEnvironment world, ShardOwner owner) {
    int loops = world.loops().size();
    this.startedNanos = world.clock().monotonicNanos();
    this.index = index;
    this.releases = new PeerReleases();
    this.owner = owner;
    this.world = world;
    this.loop = world.loops().get(index);
    this.bufferingStore = settings.buffered(world.stores().get(index));
    this.store = new ShardStore(bufferingStore, loop, () -> load().monitor().disk());
    this.load =
        new LoadSampler(
            loop,
            world.clock(),
            world.events(),
            settings.admission(),
            new Backpressure(
                settings.self(),
                loop,
                world.clock(),
                store::pressure,
                settings.requestBudgetBytes() / loops,
                world.events()),
            now -> owner.loadChanged(this, now));
    JournalAppender appender = world.recovered().journal().appender(loop, new Listener());
    this.journal =
        new ShardJournal(appender, world.clock(), load.monitor().disk(), this::scheduleTurnEnd);
    this.chain =
        new RequestChain(
            settings.requestBudgetBytes() / loops,
            load.admission(),
            new RequestAuthorizer(settings.isOpen(), settings.firstCatalog(), List.of()));
    this.pressure = new ShardResourcePressure(settings.dotLogBytes() / loops);
    this.diskSpace =
        new DiskSpaceMonitor(
            appender,
            why -> {
              chain.journalFault(appender.fault());
              owner.diskSpaceChanged(this, why, !appender.fault().isEmpty());
            },
            world.fatal());
    this.recovery =
        new RecoveryMonitor(replicas, recovering -> owner.recoveringChanged(this, recovering));
    this.outgoing = new OutgoingMessages(world.network());
    this.time = new CachedClock(world.clock(), loop, this::scheduleTurnEnd);
    store.onCondition(diskSpace::onStoreCondition);
  }

  public int index() {
    return index;
  }

  @Override
  public Loop loop() {
    return loop;
  }

  /// Runs a task on this shard's loop, immediately if called on that loop.
  public void run(Runnable task) {
    if (loop.isCurrent()) {
      task.run();
    } else {
      loop.post(task);
    }
  }

  /// Returns how many bytes the journal had written when the store was last flushed
  /// ([#flushStore]). The growth since then determines when the next flush is due.
  long flushedAtBytes() {
    return flushedAtBytes;
  }

  /// Writes the buffered changes to the store, so that it lags the applied state by at most one
  /// housekeeping interval. Also flushes the store if the journal is waiting to free segments.
  void flushStoreBuffer() {
    bufferingStore.flushBuffer();
    if (!pressure.isEmpty()) {
      store.flush();
    }
  }

  void flushStore(long writtenBytes) {
    flushedAtBytes = writtenBytes;
    store.flush();
  }

  public OpenViews views() {
    return views;
  }

  boolean isClosed() {
    return store.isClosed();
  }

  public Store store() {
    return store;
  }

  @Override
  public RequestChain chain() {
    return chain;
  }

  ShardCounters counters() {
    return counters;
  }

  @Override
  public RequestCounters requests() {
    return counters.requests();
  }

  public ShardJournal journal() {
    return journal;
  }

  public JournalAppender appender() {
    return journal.appender();
  }

  public ClusterVersion clusterVersion() {
    return releases.clusterVersion();
  }

  public PeerReachability reachability() {
    return reachability;
  }

  public PeerReleases releases() {
    return releases;
  }

  @Override
  public LoadSampler load() {
    return load;
  }

  public PartitionMap<Replica> replicas() {
    return replicas;
  }

  /// Updates the shard's access rules, table settings and counters from a new catalog.
  ///
  /// @param partitionTables the table of each partition, indexed by partition id
  void applyCatalog(
      Catalog catalog,
      Map<TableId, TableSpec> changed,
      List<@Nullable TableId> partitionTables,
      RequestAuthorizer access) {
    chain.access(access);
    views.retain(partition -> access.tableOrSuccessor(partition) != null);
    releases.follow(catalog);
    tables = changed;
    closing = catalog.dropped().stream().map(Table::id).collect(Collectors.toSet());
    history = catalog.history();
    trackingMillis = catalog.backups().trackingMillis();
    tracked =
        trackingMillis == 0
            ? Set.of()
            : catalog.userTables().stream().map(Table::id).collect(Collectors.toSet());
    counters.retainTables(changed);
    counters.requests().recent().origins().follow(catalog);
    load.admission().apply(partitionTables);
    load.degradations().apply(catalog);
  }

  public TableHistory history() {
    return history;
  }

  long trackingMillis(TableId table) {
    return tracked.contains(table) ? trackingMillis : 0;
  }

  /// Returns a table's specification, or null if it was dropped or this node does not know it yet.
  public @Nullable TableSpec specOf(TableId table) {
    return tables.get(table);
  }

  /// Registers a replica that starts on this shard.
  public void add(Replica replica, PartitionHost host) {
    PartitionId partition = replica.descriptor().id();
    recovery.replicaStarted(replica);
    host.setReplica(replica);
    hosts.put(partition, host);
    replicas.put(partition, replica);
  }

  RecoveryMonitor recovery() {
    return recovery;
  }

  public Map<PartitionId, PartitionHost> hosts() {
    return hosts;
  }

  public CachedClock time() {
    return time;
  }

  /// Returns when the node started, on the monotonic clock.
  long startedNanos() {
    return startedNanos;
  }

  @Override
  public long monotonicNanos() {
    return world.clock().monotonicNanos();
  }

  @Override
  public void event(String what) {
    world.events().accept(what);
  }

  /// Returns the handler of the client connections that this loop owns.
  public ClientConnections clients() {
    return clients;
  }

  @Override
  public void route(NodeCall call) {
    owner.route(call, this);
  }

  /// Delivers a message from a peer's replica. A message never creates a replica.
  public void receive(NodeId from, PartitionId partition, long epoch, Bytes message) {
    Replica replica = replicas.get(partition);
    if (replica == null
        || replica.epoch() != epoch
        || journal.isStuck()
        || isOfRemovedTable(replica)) {
      return;
    }
    try {
      replica.receive(from, new ByteReader(message));
    } catch (MalformedException e) {
      event(
          LogLine.of(
              "message-dropped", "from", from, "partition", partition, "reason", e.getMessage()));
    }
  }

  /// Returns whether a replica's table has left the catalog. Such a replica runs only until its
  /// write numbers are reported, and must not form a quorum with a node that has yet to learn of
  /// the drop.
  private boolean isOfRemovedTable(Replica replica) {
    TableId table = replica.descriptor().table();
    return !tables.containsKey(table) && !table.equals(TableId.CATALOG) && !closing.contains(table);
  }

  public void send(NodeId to, PartitionId partition, long epoch, Consumer<ByteWriter> message) {
    outgoing.add(to, partition, epoch, message);
    scheduleTurnEnd();
  }

  void touch(PartitionHost host) {
    touched.add(host);
    scheduleTurnEnd();
  }

  @Override
  public void flushAtTurnEnd(ClientConnection session) {
    unflushed.add(session);
    scheduleTurnEnd();
  }

  private void scheduleTurnEnd() {
    if (!isTurnEndScheduled) {
      isTurnEndScheduled = true;
      loop.atTurnEnd(this::endTurn);
    }
  }

  private void endReplicaTurns() {
    if (touched.isEmpty()) {
      return;
    }
    List<PartitionHost> now = touched;
    touched = new ArrayList<>();
    for (PartitionHost host : now) {
      host.endTurn();
    }
  }

  private void endTurn() {
    endReplicaTurns();
    if (journal.prepareSync()) {
      endReplicaTurns();
    }
    journal.commit();
    outgoing.send();
    List<ClientConnection> sessionsNow = unflushed;
    unflushed = new ArrayList<>();
    sessionsNow.forEach(ClientConnection::flush);
    isTurnEndScheduled = false;
    time.invalidate();
    if (!touched.isEmpty() || !unflushed.isEmpty() || !journal.isEmpty()) {
      scheduleTurnEnd();
    }
  }

  /// Receives the journal's events for this loop.
  private final class Listener implements JournalListener {
    @Override
    public void diskSpaceChanged(JournalDiskSpace space) {
      Shard.this.diskSpace.notifyNode();
    }

    @Override
    public void failed(Exception cause) {
      world.fatal().accept(cause);
    }

    @Override
    public void damaged(PartitionId group, String what) {
      Shard.this.damaged(group, what);
    }

    @Override
    public void pinned(List<SegmentPin> pins) {
      store.flush();
      pins.forEach(pressure::add);
    }
  }

  void damaged(PartitionId partition, String what) {
    counters.count(ReplicaEvent.DAMAGED);
    event(LogLine.of("replica-damaged", "partition", partition, "reason", what));
    owner.rebuild(this, partition);
  }

  boolean isStoreFull() {
    return !diskSpace.storeFull.isEmpty();
  }

  public ShardResourcePressure pressure() {
    return pressure;
  }

  /// Reports whether both the journal and the store have free space. Runs on the shard's loop.
  private static final class DiskSpaceMonitor {
    private final JournalAppender appender;
    private final Consumer<String> changed;
    private final Consumer<Throwable> fatal;

    /// Why the store is full; empty if it is not.
    private String storeFull = "";

    /// Creates the monitor of a shard's free disk space.
    ///
    /// @param changed receives which files are out of space, or an empty string if none are
    DiskSpaceMonitor(
        JournalAppender appender, Consumer<String> changed, Consumer<Throwable> fatal) {
      this.appender = appender;
      this.changed = changed;
      this.fatal = fatal;
    }

    void onStoreCondition(Store.Condition condition) {
      switch (condition) {
        case Store.Condition.Healthy _ -> storeFull = "";
        case Store.Condition.Full(String message) when Defect.EXIT_ON_FULL_STORE.isPlanted() ->
            fatal.accept(new StoreFailedException("the store failed: " + message));
        case Store.Condition.Full(String message) -> storeFull = "store: " + message;
        case Store.Condition.Failed(String message) ->
            fatal.accept(new StoreFailedException("the store failed: " + message));
      }
      notifyNode();
    }

    /// Reports to the node whether the journal or the store is currently out of disk space.
    void notifyNode() {
      JournalDiskSpace space = appender.room();
      String why = space == JournalDiskSpace.OPEN ? storeFull : "journal: " + space;
      changed.accept(appender.fault().isEmpty() ? why : "journal: " + appender.fault());
    }
  }

  /// Notifies the node when the first replica of a shard starts recovering lost data, and when the
  /// last one has finished.
  static final class RecoveryMonitor {
    private final PartitionMap<Replica> replicas;
    private final Consumer<Boolean> changed;
    private boolean recovering;

    RecoveryMonitor(PartitionMap<Replica> replicas, Consumer<Boolean> changed) {
      this.replicas = replicas;
      this.changed = changed;
    }

    /// Notifies the node if a replica that starts on the shard is the first to be recovering lost
    /// data.
    void replicaStarted(Replica replica) {
      update(recovering || replica.isRecovering());
    }

    void poll() {
      boolean now = false;
      for (Replica replica : replicas.values()) {
        now |= replica.isRecovering();
      }
      update(now);
    }

    private void update(boolean now) {
      if (now != recovering) {
        recovering = now;
        changed.accept(now);
      }
    }
  }
}
