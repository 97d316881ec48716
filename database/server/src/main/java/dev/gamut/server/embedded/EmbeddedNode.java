package dev.gamut.server.embedded;

import dev.gamut.base.Text;
import dev.gamut.gateway.http.HttpGateway;
import dev.gamut.iosystem.MachineResourceConfig;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.DirectoryStorage;
import dev.gamut.server.NodeStorage;
import dev.gamut.server.RequestDrain;
import dev.gamut.server.ServerNode;
import dev.gamut.server.ServerNodeSetup;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.jobs.BackupScheduler;
import dev.gamut.server.jobs.TableJobLauncher;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node of an embedded cluster: what it keeps, and the running node while there is one.
final class EmbeddedNode {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);
  private static final int MEBIBYTE = 1 << 20;
  private static final long SERVE_SECONDS_MAX = 30;
  private static final long LOOK_NANOS = 2_000_000;

  private static final JournalConfig JOURNAL =
      JournalConfig.embedded(16 * MEBIBYTE, 1024 * MEBIBYTE);

  /// Homes of leaderless tables are compared every second: a test has no ten.
  private static final ConsistencyCheckConfig COMPARING =
      new ConsistencyCheckConfig(
          1_000_000_000, 100_000_000, 10_000_000, 256 << 10, 60_000_000_000L);

  private final NodeConfig config;
  private final NodeStorage storage;
  private final boolean http;
  private final SiteLinkEmulation links;
  private @Nullable ServerNode node;
  private @Nullable HttpGateway door;
  private @Nullable TableJobLauncher indexes;
  private @Nullable BackupScheduler backups;
  private volatile @Nullable Throwable brokenBy;

  private EmbeddedNode(NodeConfig config, NodeStorage storage, boolean http) {
    this.config = config;
    this.storage = storage;
    this.http = http;
    this.links = MemberAddress.linksFrom(config.self().site(), config.members());
  }

  static EmbeddedNode inMemory(NodeConfig config, boolean http) {
    return new EmbeddedNode(config, new MemoryStorage(), http);
  }

  static EmbeddedNode onDisk(NodeConfig config, boolean http) {
    NodeStorage storage = new DirectoryStorage(config, JOURNAL, 64 * MEBIBYTE);
    return new EmbeddedNode(config, storage, http);
  }

  /// What the ways from it to the nodes of other sites are like.
  SiteLinkEmulation links() {
    return links;
  }

  MemberAddress member() {
    return config.self();
  }

  void start() throws IOException {
    if (node != null) {
      return;
    }
    brokenBy = null;
    ServerNode started =
        ServerNode.start(
            new ServerNodeSetup(
                config, raft(config.members().size()), COMPARING, storage, links, this::broken));
    node = started;
    try {
      if (http) {
        door = HttpGateway.open(started);
      }
      indexes = TableJobLauncher.start(started);
      backups = BackupScheduler.start(started);
    } catch (IOException | RuntimeException | Error e) {
      stop(List.of(this));
      throw e;
    }
  }

  /// Nodes in one process are near each other, so a dead leader is missed, and a commit told of,
  /// sooner. A node that is alone waits for nobody's vote.
  private static RaftConfig raft(int nodes) {
    long milli = 1_000_000;
    return RaftConfig.defaults()
        .withTimes(
            (nodes == 1 ? 30 : 300) * milli,
            (nodes == 1 ? 60 : 600) * milli,
            (nodes == 1 ? 10 : 75) * milli,
            5 * milli);
  }

  /// The program around this node is not ours to end: the node alone stops working.
  private void broken(String where, Throwable cause) {
    LOG.error("{} of the embedded {} failed, and the node has stopped", where, this, cause);
    brokenBy = cause;
  }

  /// Waits until it serves.
  void awaitServing() throws IOException {
    ServerNode running = node;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SERVE_SECONDS_MAX);
    while (running != null && !running.mode().equals("serving")) {
      Throwable cause = brokenBy;
      if (cause != null) {
        throw new IOException("the embedded " + this + " failed during startup: " + cause, cause);
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            Text.format(
                "the embedded %s is not serving after %d s: %s",
                this, SERVE_SECONDS_MAX, running.mode()));
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /// Ends the node's jobs and its gateway, which send requests to all nodes.
  private void closeServices() {
    BackupScheduler scheduler = backups;
    backups = null;
    if (scheduler != null) {
      scheduler.close();
    }
    TableJobLauncher keeper = indexes;
    if (keeper != null) {
      keeper.close();
      indexes = null;
    }
    HttpGateway openDoor = door;
    if (openDoor != null) {
      openDoor.close();
      door = null;
    }
  }

  /// Ends the node's requests. It still replicates for the other nodes.
  private void drain() {
    ServerNode running = node;
    if (running != null && brokenBy == null) {
      try {
        RequestDrain.run(running);
      } catch (IOException e) {
        LOG.warn("the embedded {} did not drain: {}", this, e.getMessage());
      }
    }
  }

  /// Stops the nodes on another thread, so that an interrupt of the caller cannot skip a step. The
  /// caller keeps its interrupt status.
  static void stop(List<EmbeddedNode> nodes) {
    Thread.Builder threads = Thread.ofPlatform().name("gamut-embedded-stop");
    CompletableFuture.runAsync(() -> drainAndClose(nodes), threads::start).join();
  }

  /// Drains all the nodes before it closes any, because a leader needs its followers to commit.
  private static void drainAndClose(List<EmbeddedNode> nodes) {
    try {
      nodes.forEach(EmbeddedNode::closeServices);
      nodes.forEach(EmbeddedNode::drain);
    } finally {
      nodes.forEach(EmbeddedNode::close);
    }
  }

  private void close() {
    ServerNode running = node;
    node = null;
    if (running != null) {
      try {
        running.close();
      } catch (IOException e) {
        LOG.warn("the embedded {} did not stop cleanly: {}", this, e.getMessage());
      }
    }
  }

  @Override
  public String toString() {
    return config.nodeId().toString();
  }

  /// A node's journal and store in the heap. They outlive the node, so that a stopped one can be
  /// started again on its data, and end with this object.
  private static final class MemoryStorage implements NodeStorage {
    private static final int MEBIBYTE = 1 << 20;

    /// Permits the same records as a server, because one can hold all siblings of an item.
    private static final JournalConfig JOURNAL =
        JournalConfig.embedded(16 * MEBIBYTE, 192 * MEBIBYTE);

    private final HeapDisk disk = new HeapDisk();
    private @Nullable MemoryStore store;

    @Override
    public RealNodeIo open(MachineResourceConfig configuration, FatalHandler fatal) {
      return RealNodeIo.over(disk, configuration, fatal);
    }

    /// An embedded node has one loop, and so one store.
    @Override
    public Store openStore(RealNodeIo world, int loop) {
      MemoryStore before = store;
      MemoryStore opened =
          before == null
              ? new MemoryStore(
                  world.loops().get(loop), MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE))
              : before.reopen(world.loops().get(loop));
      store = opened;
      return opened;
    }

    @Override
    public JournalConfig journal() {
      return JOURNAL;
    }

    @Override
    public long flushBytes() {
      return 16 * MEBIBYTE;
    }

    @Override
    public long recentBytes() {
      return 4 * MEBIBYTE;
    }
  }
}
