package dev.gamut.node.strategy;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.OperationId;
import dev.gamut.model.Receipt;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.OpenViews;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.node.strategy.replica.TransferProgress;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.segment.GroupLog.EpochRun;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node that has one replica: its log is in memory and durable a turn later, and what it sends is
/// kept for whoever asks.
public final class LoneReplicaHost implements ReplicaHost {
  private final TransferProgress transfer =
      new TransferProgress(new PartitionId(1), this::monotonicNanos, this::event, _ -> {});

  private final OpenViews views = new OpenViews(this::monotonicNanos);
  private final NodeId self;
  private final StepLoop loop;
  private final Store store;
  private final Backpressure backpressure;
  private final TreeMap<Long, Bytes> log = new TreeMap<>();
  private final List<Runnable> beforeNextSync = new ArrayList<>();
  private long firstIndex = 1;
  private Bytes state = Bytes.EMPTY;
  private @Nullable List<Runnable> awaitingDisk;
  public ClusterVersion clusterVersion = ClusterVersion.LATEST;
  public boolean isDiskConfirmed = true;
  public boolean room = true;

  public boolean isIsolated;
  public long roundTripNanos;
  public long entriesKeptMax = Long.MAX_VALUE;
  public final List<Sent> sent = new ArrayList<>();
  public final List<CatalogChange.ReplicaChange> suggested = new ArrayList<>();
  public final List<String> lost = new ArrayList<>();
  public final List<String> events = new ArrayList<>();
  public CrossPartitionSender others = new NoOthers();

  /// A message that left.
  public record Sent(NodeId to, Bytes body) {
    public RaftMessage ofRaft() {
      try {
        return RaftCodec.read(new ByteReader(body));
      } catch (MalformedException e) {
        throw new AssertionError("sends what cannot be read", e);
      }
    }
  }

  private static final class NoOthers implements CrossPartitionSender {
    @Override
    public void send(
        PartitionId partition,
        OperationId operation,
        TransactionRequest request,
        long timeoutNanos,
        Consumer<Result> done) {
      throw new AssertionError("there are no other partitions");
    }

    @Override
    public void get(
        PartitionId partition,
        Bytes encodedKey,
        long timeoutNanos,
        BiConsumer<Result, @Nullable Receipt> done) {
      throw new AssertionError("unexpected read of " + partition);
    }

    @Override
    public void locate(TransactionRequest.Submitted transaction, Consumer<Located> done) {
      throw new AssertionError("there are no other partitions");
    }
  }

  public LoneReplicaHost(NodeId self, StepLoop loop, Store store) {
    this.self = self;
    this.loop = loop;
    this.store = store;
    this.backpressure = new Backpressure(self, loop, loop, store::pressure, 0, events::add);
  }

  /// As a server has it, but for the smallest of journals and snapshots.
  public static StrategySettings tuning(RaftConfig raft, int voters) {
    return new StrategySettings(
        raft,
        voters,
        10,
        1 << 10,
        ConsistencyCheckConfig.defaults(),
        GarbageCollectionConfig.defaults());
  }

  /// What a journal that holds the same finds when it is opened.
  public RecoveredGroup recovered(PartitionId id) {
    long last = log.isEmpty() ? firstIndex - 1 : log.lastKey();
    List<EpochRun> terms = new ArrayList<>();
    log.forEach(
        (index, entry) -> {
          long term = ReplicaStarter.termOf(entry);
          if (terms.isEmpty() || terms.getLast().epoch() != term) {
            terms.add(new EpochRun(index, term));
          }
        });
    return new RecoveredGroup(id, state, firstIndex, last, false, false, terms);
  }

  /// Takes over what another host's journal holds, as the next process of the node.
  public LoneReplicaHost withLogOf(LoneReplicaHost before) {
    log.putAll(before.log);
    firstIndex = before.firstIndex;
    state = before.state;
    return this;
  }

  @Override
  public long withRoundTrips(long nanos, int count) {
    return nanos + count * roundTripNanos;
  }

  @Override
  public ClusterVersion clusterVersion() {
    return clusterVersion;
  }

  @Override
  public void replaceWith(Replica successor) {
    throw new UnsupportedOperationException("a lone replica does not move");
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public long monotonicNanos() {
    return loop.monotonicNanos();
  }

  @Override
  public long startedNanos() {
    return 0;
  }

  @Override
  public long wallMillis() {
    return loop.wall().latestMillis();
  }

  @Override
  public Loop loop() {
    return loop;
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public OpenViews views() {
    return views;
  }

  @Override
  public boolean hasConfirmedDisk(NodeId peer) {
    return isDiskConfirmed;
  }

  @Override
  public long seed() {
    return 1;
  }

  @Override
  public void touch() {}

  @Override
  public int logEntry(long index, Consumer<ByteWriter> record) {
    ByteWriter out = new ByteWriter();
    record.accept(out);
    log.tailMap(index).clear();
    Bytes entry = out.take();
    log.put(index, entry);
    return entry.length();
  }

  @Override
  public int entryBytesMax() {
    return 8 << 20;
  }

  @Override
  public void logState(Bytes newState) {
    state = newState;
  }

  @Override
  public void logStart(long newFirstIndex) {
    log.headMap(newFirstIndex).clear();
    firstIndex = newFirstIndex;
  }

  @Override
  public void logReset() {
    log.clear();
    firstIndex = 1;
    state = Bytes.EMPTY;
  }

  @Override
  public void onceDurable(Runnable task) {
    if (awaitingDisk == null) {
      loop.post(task);
    } else {
      awaitingDisk.add(task);
    }
  }

  @Override
  public void beforeNextSync(Runnable task) {
    beforeNextSync.add(task);
  }

  /// Acts as if another replica of the event loop had appended an entry in this turn.
  public void syncForAnotherReplica() {
    List<Runnable> tasks = List.copyOf(beforeNextSync);
    beforeNextSync.clear();
    tasks.forEach(Runnable::run);
  }

  /// Nothing becomes durable until [#resumeDisk].
  public void stallDisk() {
    awaitingDisk = new ArrayList<>();
  }

  public void resumeDisk() {
    requireNonNull(awaitingDisk).forEach(loop::post);
    awaitingDisk = null;
  }

  @Override
  public void readLog(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> answer) {
    List<Bytes> records =
        log.containsKey(from) ? List.copyOf(log.subMap(from, toExclusive).values()) : List.of();
    loop.post(() -> answer.accept(records));
  }

  @Override
  public void logLost(String what) {
    lost.add(what);
  }

  @Override
  public long dotLogBytesMax(long bytes) {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isUnreachable(NodeId peer) {
    return isIsolated;
  }

  @Override
  public boolean hasDiskSpace() {
    return room;
  }

  @Override
  public long entriesKeptMax() {
    return entriesKeptMax;
  }

  @Override
  public TransferProgress transfer() {
    return transfer;
  }

  @Override
  public Backpressure backpressure() {
    return backpressure;
  }

  @Override
  public long logPressure() {
    return 0;
  }

  @Override
  public void send(NodeId to, Consumer<ByteWriter> message) {
    ByteWriter out = new ByteWriter(64);
    message.accept(out);
    sent.add(new Sent(to, out.take()));
  }

  @Override
  public void suggest(CatalogChange.ReplicaChange change) {
    suggested.add(change);
  }

  @Override
  public Catalog catalog() {
    return Catalog.first(new UUID(0, 1), List.of());
  }

  @Override
  public CrossPartitionSender others() {
    return others;
  }

  @Override
  public boolean isWritable(NodeId to) {
    return true;
  }

  @Override
  public @Nullable ReplicaObserver probe() {
    return null;
  }

  @Override
  public void count(ReplicaEvent event) {}

  @Override
  public void event(String what) {
    events.add(what);
  }
}
