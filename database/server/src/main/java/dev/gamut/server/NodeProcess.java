package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.gateway.http.HttpGateway;
import dev.gamut.gateway.http.ProbeServer;
import dev.gamut.gateway.redis.RedisGateway;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.node.recovery.OlderCopyException;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.jobs.BackupScheduler;
import dev.gamut.server.jobs.TableJobLauncher;
import dev.gamut.storage.StoreFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lifecycle of a server process: its node, gateways and background jobs.
///
///     start     recover and start the node ([ServerNode]), open the Redis port if one is
///               configured and then the HTTP port, and start the background jobs
///               ([TableJobLauncher], [BackupScheduler])
///     restart   if the store fails, for example on a damaged block, stop everything and start
///               again in the same process, as after a crash; the store is salvaged when it opens
///     stop      fail the readiness check, transfer leadership, keep serving for the shutdown
///               delay, finish the requests in flight, and close the jobs, gateways and node
///
/// A node also restarts in this way if it learns that its disk is outdated.
///
/// Any other failure halts the process, and so does a store that keeps failing. The HTTP port opens
/// after the Redis port because it reports whether the node is serving. Starts and stops never
/// overlap: a stop during recovery returns immediately, because interrupting it loses nothing.
final class NodeProcess {
  private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
  private static final int RESTARTS_MAX = 5;

  private static final long RESIGNATION_NANOS_MAX = 2_000_000_000L;
  private static final Duration GATEWAY_DRAIN_MAX = Duration.ofSeconds(20);

  /// A start that takes longer, such as a long journal replay, answers health checks meanwhile.
  private static final Duration SLOW_START = Duration.ofSeconds(5);

  private final NodeConfig config;
  private final NodeStorage storage;
  private final SiteLinkEmulation links;
  private final List<String> seeds;
  private final FatalHandler halt;
  private final AtomicBoolean restarting = new AtomicBoolean();

  /// Held by whoever starts or ends the node.
  private final ReentrantLock changing = new ReentrantLock();

  /// Whether a removed node is draining, which a stop waits for.
  private volatile boolean isLeaving;

  private int restarts;
  private volatile boolean hasUnreplicatedWrites;
  private volatile @Nullable ServerNode node;
  private @Nullable HttpGateway http;
  private @Nullable RedisGateway redis;
  private @Nullable RedisDrainWatcher drainWatcher;
  private @Nullable TableJobLauncher indexes;
  private @Nullable BackupScheduler backups;

  /// @param halt ends the process, and does not return
  NodeProcess(NodeConfig config, NodeStorage storage, SiteLinkEmulation links, FatalHandler halt) {
    this(config, storage, links, List.of(), halt);
  }

  /// @param seeds where to look for members that are not at their known addresses
  NodeProcess(
      NodeConfig config,
      NodeStorage storage,
      SiteLinkEmulation links,
      List<String> seeds,
      FatalHandler halt) {
    this.config = config;
    this.seeds = List.copyOf(seeds);
    this.storage = storage;
    this.links = links;
    this.halt = halt;
  }

  void start() throws IOException {
    changing.lock();
    try {
      ServerNode started = startNode();
      node = started;
      started.searchSeeds(seeds);

      // Before the port that says whether the node serves.
      redis = RedisGateway.open(started, config.redis(), started.redisCounters());
      http = HttpGateway.open(started);
      if (redis != null && config.process().shutdownDelay().isPositive()) {
        drainWatcher = new RedisDrainWatcher(started, redis);
      }
      indexes = TableJobLauncher.start(started);
      backups = BackupScheduler.start(started);
    } finally {
      changing.unlock();
    }
  }

  private ServerNode startNode() throws IOException {
    CompletableFuture<Boolean> isSlow =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, SLOW_START.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<@Nullable ProbeServer> probes =
        isSlow.thenApply(slow -> slow ? openProbeServer() : null);
    try {
      return ServerNode.start(
          new ServerNodeSetup(
              config,
              RaftConfig.defaults(),
              ConsistencyCheckConfig.defaults(),
              storage,
              links,
              this::broke));
    } finally {
      isSlow.complete(false);
      ProbeServer opened = probes.join();
      if (opened != null) {
        opened.close();
      }
    }
  }

  private @Nullable ProbeServer openProbeServer() {
    try {
      return ProbePort.open(config, "starting");
    } catch (IOException e) {
      LOG.debug("no health checks during the start; the gateway reports the cause", e);
      return null;
    }
  }

  /// Returns whether the running node has had a connection to another node.
  boolean hasReachedPeer() {
    ServerNode running = node;
    return running != null && running.hasReachedPeer();
  }

  private void broke(String where, Throwable cause) {
    if (!(cause instanceof StoreFailedException || cause instanceof OlderCopyException)) {
      halt.fatal(where, cause);
    } else if (restarting.compareAndSet(false, true)) {
      LOG.error(LogLine.of("restart", "where", where, "reason", cause.getMessage()));
      // Not a daemon, as the loop is that calls: for a moment it is the only thread of the process.
      Thread.ofPlatform().name("restart").daemon(false).start(() -> restart(where, cause));
    }
  }

  private void restart(String where, Throwable cause) {
    changing.lock();
    try {
      if (++restarts > RESTARTS_MAX) {
        halt.fatal(where, cause);
      }
      end();
      restarting.set(false);
      start();
    } catch (IOException | RuntimeException | Error e) {
      halt.fatal("restart", e);
    } finally {
      changing.unlock();
    }
  }

  /// Ends the node in order, unless it is recovering or restarting: that may take long, and it
  /// accepts no requests meanwhile. A node that is only opening its gateways already accepts them.
  void stop() {
    if (!changing.tryLock()) {
      if (!isLeaving && (node == null || restarting.get())) {
        return;
      }
      changing.lock();
    }
    try {
      try {
        drain();
      } finally {
        end();
      }
    } catch (IOException e) {
      LOG.error(LogLine.of("stop-failed", "reason", e.getMessage()), e);
    } finally {
      changing.unlock();
    }
  }

  /// Returns whether the running node was drained, and so has no data that could be outdated. Its
  /// HTTP gateway can then serve from the other nodes even after its removal.
  boolean isDrained() {
    ServerNode running = node;
    return running != null && running.hasReachedPeer() && running.isDrained();
  }

  /// Returns whether the node stopped before its acknowledged `async` writes were committed.
  boolean hasUnreplicatedWrites() {
    return hasUnreplicatedWrites;
  }

  /// Stops a node that was drained and then removed.
  void leave() {
    isLeaving = true;
    stop();
  }

  /// Ends a node that can no longer serve, without waiting for requests.
  void abort() throws IOException {
    changing.lock();
    try {
      end();
    } finally {
      changing.unlock();
    }
  }

  private void drain() throws IOException {
    ServerNode running = node;
    HttpGateway forHttp = http;
    RedisGateway forRedis = redis;
    if (running == null || forHttp == null) {
      return;
    }
    forHttp.beginShutdown();
    if (isLeaving && forRedis != null) {
      // See RedisDrainWatcher: commands would fail during the delay.
      forRedis.beginDrain();
    }
    running.announceShutdown();
    resign();
    long delayEnd = System.nanoTime() + config.process().shutdownDelay().toNanos();
    while (System.nanoTime() - delayEnd < 0) {
      LockSupport.parkNanos(delayEnd - System.nanoTime());
    }
    long deadline = System.nanoTime() + GATEWAY_DRAIN_MAX.toNanos();
    if (forRedis != null) {
      forRedis.beginDrain();
    }
    int open = forHttp.drain(deadline) + (forRedis == null ? 0 : forRedis.awaitDrain(deadline));
    // Leadership may have returned. The gateways use the native port, so it drains last.
    resign();
    RequestDrain.runWithClients(running);
    hasUnreplicatedWrites = running.hasWritesAtRisk();
    if (open > 0) {
      LOG.warn(LogLine.of("drain-timeout", "connections", open));
    }
  }

  private void end() throws IOException {
    BackupScheduler scheduler = backups;
    backups = null;
    if (scheduler != null) {
      scheduler.close();
    }
    TableJobLauncher keeper = indexes;
    indexes = null;
    if (keeper != null) {
      keeper.close();
    }
    RedisDrainWatcher watcher = drainWatcher;
    drainWatcher = null;
    if (watcher != null) {
      watcher.close();
    }
    RedisGateway forRedis = redis;
    redis = null;
    if (forRedis != null) {
      forRedis.close();
    }
    HttpGateway door = http;
    http = null;
    if (door != null) {
      door.close();
    }
    ServerNode running = node;
    node = null;
    if (running != null) {
      running.close();
    }
  }

  /// Writers go on with the new leaders at once, instead of waiting for elections. When all nodes
  /// stop together, each finds soon that nobody is left to lead.
  private void resign() {
    ServerNode running = node;
    long begun = System.nanoTime();
    try {
      while (running != null
          && running.resign()
          && System.nanoTime() - begun
              < running.gateways().withRoundTrips(RESIGNATION_NANOS_MAX, 4)) {
        LockSupport.parkNanos(RequestDrain.POLL_NANOS);
      }
    } catch (IOException e) {
      LOG.warn(LogLine.of("resign-failed", "reason", e.getMessage()));
    }
  }
}
