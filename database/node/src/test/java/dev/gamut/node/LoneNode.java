package dev.gamut.node;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Connection;
import dev.gamut.io.Network;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.Journal;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/// A whole node, the only one of its cluster, over interfaces in memory, and a client's connection
/// to it: requests go in as frames, and answers come out so.
public final class LoneNode implements Connection, Network {
  static final NodeId SELF = new NodeId(1);
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  public final StepLoop loop = new StepLoop();
  final MemoryDisk disk = new MemoryDisk(RandomSource.seeded(1));
  final DescriptorLimitedDisk files = new DescriptorLimitedDisk(disk);
  final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN));
  final List<String> events = new ArrayList<>();
  final List<Throwable> fatal = new ArrayList<>();
  public final Node node;
  private final Connection.Handler door;
  private final TreeMap<Long, Result> answers = new TreeMap<>();
  private long lastId;
  private long lastSequence;
  private boolean closed;

  /// For how long frames to the node are under way; [FrameSendTime#UNKNOWN] for a client that does
  /// not say when it sends them.
  public long delayNanos = FrameSendTime.UNKNOWN;

  /// Bytes of answers that the client has not read.
  public long unreadBytes;

  /// Whether responses are added to [#unreadBytes].
  public boolean leavesUnread;

  LoneNode() throws IOException {
    this(new Store.Condition.Healthy());
  }

  LoneNode(Store.Condition found) throws IOException {
    store.become(found);
    loop.settle();
    Member member = new Member(SELF, "n1:1", "");
    Journal.Dependencies dependencies =
        new Journal.Dependencies(files, loop, loop, loop, RandomSource.seeded(2));
    NodeEnvironment world =
        new NodeEnvironment(
            List.of(loop),
            loop,
            this,
            (address, _) -> {
              throw new AssertionError("there is nobody at " + address);
            },
            RandomSource.seeded(3),
            List.of(store),
            Journal.open(dependencies, JournalConfig.tiny(false), ReplicaStarter::termOf),
            events::add,
            fatal::add,
            () -> -1,
            null);
    node = new Node(NodeSettings.defaults(SELF, CLUSTER, List.of(member)), world);
    door = node.clients(0);
  }

  /// One that serves.
  public static LoneNode started() throws IOException {
    LoneNode lone = new LoneNode();
    lone.connect();
    lone.node.start();
    lone.loop.runUntil(
        () ->
            lone.node.mode().equals("serving")
                && lone.node.catalog().clusterVersion() == ClusterVersion.LATEST,
        PATIENCE_NANOS);
    return lone;
  }

  void connect() {
    door.opened(this);
  }

  /// Makes a table of one replica a partition, and returns its partitions once they are led.
  public List<PartitionDescriptor> table(TableSpec spec) {
    Result created = change(new CatalogChange.CreateTable(spec));
    if (!(created instanceof Result.Changed)) {
      throw new AssertionError("not created: " + created);
    }
    List<PartitionDescriptor> partitions =
        requireNonNull(node.catalog().table(spec.name())).partitions();
    int led = spec.strategy() == StrategyKind.CONSENSUS ? 1 + partitions.size() : 1;
    loop.runUntil(() -> node.leadershipWeight() >= led, PATIENCE_NANOS);
    return partitions;
  }

  /// Asks the catalog's partition.
  public Result change(Operation change) {
    return ask(Requests.to(PartitionId.CATALOG).at(0).named(nextName()), change);
  }

  public OperationId nextName() {
    lastSequence++;
    return Requests.name(77, lastSequence, lastSequence);
  }

  /// Sends a request and waits for its answer.
  public Result ask(Requests request, Operation operation) {
    return await(send(request, operation));
  }

  Result askAt(Requests request, Operation operation, Level level) {
    return askAt(request, operation, level, 0);
  }

  Result askAt(Requests request, Operation operation, Level level, int quorum) {
    lastId++;
    deliver(request.numbered(lastId).asks(operation, level, quorum));
    return await(lastId);
  }

  /// Sends a request; its number is for [#await].
  public long send(Requests request, Operation operation) {
    lastId++;
    deliver(request.numbered(lastId).asks(operation));
    return lastId;
  }

  private void deliver(Request request) {
    MessageBatch batch = new MessageBatch();
    if (delayNanos != FrameSendTime.UNKNOWN) {
      FrameSendTime.write(batch, loop.monotonicNanos() - delayNanos);
    }
    request.write(batch.begin());
    batch.end();
    Bytes frame = batch.take();
    loop.post(() -> door.receive(this, frame));
  }

  public Result await(long id) {
    loop.runUntil(() -> answers.containsKey(id), PATIENCE_NANOS);
    return requireNonNull(answers.get(id));
  }

  public boolean isAnswered(long id) {
    return answers.containsKey(id);
  }

  void receiveGarbage(Bytes frame) {
    loop.post(() -> door.receive(this, frame));
    loop.settle();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void send(Bytes frame) {
    unreadBytes += leavesUnread ? frame.length() : 0;
    try {
      assertEquals(
          delayNanos != FrameSendTime.UNKNOWN, FrameSendTime.of(frame) != FrameSendTime.UNKNOWN);
      ByteReader in = FrameSendTime.messages(frame);
      while (in.remaining() > 0) {
        Response answer = Response.read(new ByteReader(MessageBatch.next(in)));
        if (answers.put(answer.requestId(), answer.result()) != null) {
          throw new AssertionError("answered twice: " + answer);
        }
      }
    } catch (MalformedException e) {
      throw new AssertionError("an answer that cannot be read", e);
    }
  }

  @Override
  public long queuedBytes() {
    return unreadBytes;
  }

  @Override
  public void close() {
    closed = true;
  }

  @Override
  public String remote() {
    return "test";
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    throw new AssertionError("there is no " + to);
  }

  @Override
  public boolean isWritable(NodeId to) {
    return true;
  }
}
