package dev.gamut.node.shard;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.OpenViews;
import dev.gamut.node.strategy.replica.PendingDependencies;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.StateMachineHost;
import dev.gamut.node.strategy.replica.TransferProgress;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives the replica of one partition access to its node's journal, store, clocks and network.
public final class PartitionHost implements ReplicaHost {
  /// The total size of the log entries that all replicas of a node may retain for followers that
  /// are briefly unreachable. It is well below
  /// [dev.gamut.storage.journal.segment.JournalConfig#copyForwardBytes], because above that size
  /// the journal would repeatedly copy these entries in order to free old segments.
  private static final long RETAINED_BYTES_MAX = 64 << 20;

  private final NodeContext node;
  private final NodeServices surroundings;
  private final Shard shard;
  private final PartitionDescriptor descriptor;
  private final PartitionId id;
  private final @Nullable LocalIndexes indexes;
  private final RandomSource entropy;
  private final TransferProgress transfer;
  private @Nullable Replica replica;
  private Bytes lastState;
  private boolean touched;

  /// A moving average of the size of the partition's recent log entries.
  private int entryBytes;

  /// The services that all replicas of a node share.
  ///
  /// @param proposals receives the catalog changes that replicas request, on the first loop
  /// @param clusterIsNew called when the catalog's Raft group is first created
  /// @param newest determines whether this node has the latest catalog, on the first loop
  public record NodeServices(
      NodeContext node,
      Consumer<CatalogChange.ReplicaChange> proposals,
      Runnable clusterIsNew,
      Consumer<Consumer<Boolean>> newest) {}

  /// Creates the interface between one replica and its node.
  ///
  /// @param lastState the replica's latest protocol state, which the journal stores alongside its
  ///   log
  public PartitionHost(
      NodeServices surroundings,
      Shard shard,
      PartitionDescriptor descriptor,
      @Nullable LocalIndexes indexes,
      RandomSource entropy,
      Bytes lastState) {
    this.indexes = indexes;
    this.entropy = entropy;
    this.node = surroundings.node();
    this.surroundings = surroundings;
    this.shard = shard;
    this.descriptor = descriptor;
    this.id = descriptor.id();
    this.lastState = lastState;
    this.transfer =
        new TransferProgress(
            id, shard::monotonicNanos, shard::event, shard.counters()::countTransferred);
  }

  /// Returns the services that a state machine on a shard may use.
  public static StateMachineHost stateMachineHost(
      NodeSettings settings, long catalogVersion, Shard shard) {
    return new StateMachineHost(
        settings.self(),
        catalogVersion,
        shard.store(),
        settings.limits(),
        shard.time()::wallMillis,
        shard.time()::monotonicNanos,
        () -> shard.counters().count(ReplicaEvent.VALUE_LOST));
  }

  /// Returns the protocol state that the replica last wrote to the journal, such as its Raft term
  /// and vote. It survives a rebuild of the log.
  public Bytes lastState() {
    return lastState;
  }

  @Nullable LocalIndexes indexes() {
    return indexes;
  }

  /// Sets the replica that is called at the end of each loop iteration in which it called [#touch].
  void setReplica(Replica replica) {
    this.replica = replica;
  }

  @Override
  public NodeId self() {
    return node.settings().self();
  }

  @Override
  public long monotonicNanos() {
    return shard.time().monotonicNanos();
  }

  @Override
  public void refreshTime() {
    shard.time().invalidate();
  }

  @Override
  public long bootNanos() {
    return shard.time().bootNanos();
  }

  @Override
  public @Nullable TableSpec table() {
    return shard.specOf(descriptor.table());
  }

  @Override
  public long startedNanos() {
    return shard.startedNanos();
  }

  @Override
  public long wallMillis() {
    return shard.time().wallMillis();
  }

  @Override
  public long timeOfDay(long stampMillis) {
    return shard.time().timeOfDay(stampMillis);
  }

  @Override
  public Now now() {
    return shard.time().now();
  }

  @Override
  public Loop loop() {
    return shard.time().loop();
  }

  @Override
  public Store store() {
    return shard.store();
  }

  @Override
  public OpenViews views() {
    return shard.views();
  }

  @Override
  public long seed() {
    return entropy.nextLong();
  }

  @Override
  public void touch() {
    if (!touched) {
      touched = true;
      shard.touch(this);
    }
  }

  void endTurn() {
    touched = false;
    if (replica != null) {
      replica.endTurn();
    }
  }

  @Override
  public int logEntry(long index, Consumer<ByteWriter> record) {
    int bytes = shard.journal().append(id, index, record);
    entryBytes += (bytes - entryBytes) / 8;
    return bytes;
  }

  @Override
  public int entryBytesMax() {
    return shard.journal().appender().entryBytesMax();
  }

  @Override
  public void logState(Bytes state) {
    lastState = state;
    shard.appender().state(id, state);
    shard.journal().appended();
  }

  @Override
  public void logStart(long firstIndex) {
    ReplicaObserver probe = probe();
    if (probe != null) {
      probe.steps().compacting(id, firstIndex);
    }

    shard.appender().start(id, firstIndex);
    shard.pressure().logStartsAt(id, firstIndex);
    shard.journal().appended();
  }

  @Override
  public void logReset() {
    shard.appender().remove(id);
    shard.pressure().logStartsAt(id, Long.MAX_VALUE);
    shard.journal().appended();
  }

  @Override
  public PendingDependencies pendingDependencies() {
    return node.shards().pendingDependencies(shard);
  }

  @Override
  public void onceDurable(Runnable task) {
    shard.journal().onceDurable(task);
  }

  @Override
  public void beforeNextSync(Runnable task) {
    shard.journal().beforeNextSync(task);
  }

  @Override
  public void readLog(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> answer) {
    // A replica that is still starting is not closed with the node, and would use the closed store.
    Consumer<List<Bytes>> ifOpen =
        records -> {
          if (!shard.isClosed()) {
            answer.accept(records);
          }
        };
    node.world().recovered().journal().read(id, from, toExclusive, bytesMax, shard.loop(), ifOpen);
  }

  @Override
  public void logLost(String what) {
    shard.damaged(id, what);
  }

  @Override
  public long logPressure() {
    return shard.pressure().isOn(id) ? Long.MAX_VALUE : 0;
  }

  @Override
  public TransferProgress transfer() {
    return transfer;
  }

  @Override
  public void requestSnapshotSlot(boolean isLarge, Consumer<Boolean> granted) {
    withSlots(
        slots -> slots.request(id, isLarge, answer -> shard.run(() -> granted.accept(answer))));
  }

  @Override
  public void occupySnapshotSlot(boolean isLarge) {
    withSlots(slots -> slots.occupy(id, isLarge));
  }

  @Override
  public void releaseSnapshotSlot() {
    withSlots(slots -> slots.release(id));
  }

  private void withSlots(Consumer<SnapshotSlots> task) {
    node.shards().first().run(() -> task.accept(node.shards().snapshotSlots()));
  }

  @Override
  public boolean isStoreFull() {
    return shard.isStoreFull();
  }

  @Override
  public long entriesKeptMax() {
    long replicas = Math.max(1, node.shards().all().size() * shard.replicas().size());
    return RETAINED_BYTES_MAX / replicas / Math.max(1, entryBytes);
  }

  @Override
  public ReplicaLimits limits() {
    return node.settings().limits();
  }

  @Override
  public long dotLogBytesMax(long bytes) {
    return shard.pressure().dotLogs().bytesMax(bytes);
  }

  @Override
  public boolean hasDiskSpace() {
    return shard.appender().room() == JournalDiskSpace.OPEN
        && shard.appender().isKeepingUp()
        && !backpressure().isBacklogFull();
  }

  @Override
  public boolean mayAppend(long bytes) {
    return id.equals(PartitionId.CATALOG) || shard.appender().canSpare(bytes);
  }

  @Override
  public Backpressure backpressure() {
    return shard.load().backpressure();
  }

  @Override
  public void send(NodeId to, Consumer<ByteWriter> message) {
    long epoch = replica == null ? descriptor.epoch() : replica.epoch();
    if (shard.reachability().isAdmitted(to)) {
      shard.send(to, id, epoch, message);
    }
  }

  @Override
  public void suggest(CatalogChange.ReplicaChange change) {
    node.shards().first().run(() -> surroundings.proposals().accept(change));
  }

  @Override
  public ClusterVersion clusterVersion() {
    return shard.clusterVersion();
  }

  @Override
  public boolean isClockVerified() {
    return shard.time().isVerified();
  }

  @Override
  public long withRoundTrips(long nanos, int count) {
    return shard.time().withRoundTrips(nanos, count);
  }

  @Override
  public void ifCatalogIsNewest(Runnable task) {
    Consumer<Boolean> answer =
        isNewest -> {
          if (isNewest) {
            shard.run(task);
          }
        };
    node.shards().first().run(() -> surroundings.newest().accept(answer));
  }

  @Override
  public long trackingMillis(TableId table) {
    return shard.trackingMillis(table);
  }

  @Override
  public HomeSite homeSite() {
    TableSpec table = shard.specOf(descriptor.table());
    return table == null ? HomeSite.NONE : HomeSite.of(table, shard.reachability().members());
  }

  @Override
  public Catalog catalog() {
    return node.catalog().get();
  }

  @Override
  public CrossPartitionSender others() {
    return new PartitionCaller(node, shard);
  }

  @Override
  public boolean isUnreachable(NodeId peer) {
    return shard.reachability().isUnreachable(peer, monotonicNanos() - startedNanos());
  }

  @Override
  public boolean hasConfirmedDisk(NodeId peer) {
    return shard.reachability().isAdmitted(peer);
  }

  @Override
  public boolean isWritable(NodeId to) {
    return node.world().network().isWritable(to);
  }

  @Override
  public @Nullable ReplicaObserver probe() {
    return node.world().probe();
  }

  @Override
  public void count(ReplicaEvent event) {
    shard.counters().count(event, descriptor.table());
  }

  @Override
  public void replaceWith(Replica successor) {
    shard.add(successor, this);
  }

  @Override
  public void groupIsNew() {
    if (id.equals(PartitionId.CATALOG)) {
      surroundings.clusterIsNew().run();
    }
  }

  @Override
  public void event(String what) {
    shard.event(what);
  }
}
