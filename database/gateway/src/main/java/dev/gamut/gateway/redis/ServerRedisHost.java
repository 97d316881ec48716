package dev.gamut.gateway.redis;

import com.sun.management.ThreadMXBean;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.LogRateLimiter;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.io.ThreadSteps;
import dev.gamut.iosystem.RealClock;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.data.RedisAttemptClock;
import dev.gamut.redis.data.RedisResourceMeter;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.Steps;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [RedisService] of a server on one of the gateway's event loops. Groups run on threads
/// of their own, so that a long script delays neither connections nor other databases.
final class ServerRedisHost implements RedisHost, RedisResourceMeter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerRedisHost.class);
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static final long STARTING_POLL_MILLIS = 20;
  private static final long POLL_MILLIS = 500;

  private final GatewayHost node;

  /// As of the last [#findLeader] for each partition.
  private final Set<PartitionId> needingFullDisk = ConcurrentHashMap.newKeySet();

  private final EventLoop eventLoop;
  private final NettyLoop loop;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("redis-executor", true));
  private final ThreadSteps steps;
  private final RandomSource entropy = RandomSource.seeded(new SecureRandom().nextLong());
  private final LogRateLimiter reports = new LogRateLimiter();

  /// Opened for the first call: most nodes never make one.
  private @Nullable GatewayClient client;

  private volatile NodeOperatingMode mode = NodeOperatingMode.RECOVERING;

  /// See [GatewayHost#stampLeadMillis].
  private volatile long stampLeadMillis;

  private volatile boolean isClosed;

  ServerRedisHost(GatewayHost node, EventLoop eventLoop) {
    this.node = node;
    this.eventLoop = eventLoop;
    this.loop = NettyLoop.sharing(eventLoop, "redis", new RealClock(0), node.fatalHandler());
    this.steps = new ThreadSteps(loop, this::startThread);
  }

  /// Runs on the event loop, whose timers and queued tasks can outlive [#close].
  private void startThread(Runnable work) {
    if (!isClosed) {
      threads.execute(() -> runUntilClosed(work));
    }
  }

  private void runUntilClosed(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      if (!isClosed) {
        node.fatalHandler().fatal("redis-executor", e);
      }
    }
  }

  /// Connects the service to the other nodes, and starts it.
  void start(RedisService service) {
    node.gateways()
        .listen(
            new Network.Receiver() {
              @Override
              public void receive(NodeId from, Bytes frame) {
                Bytes kept = frame.copy();
                post(() -> service.receive(from, kept));
              }

              @Override
              public void ended(NodeId peer) {
                post(() -> service.ended(peer));
              }
            });
    post(service::start);
    poll();
  }

  /// Runs a task on the service's loop, unless it is closed; from any thread.
  void post(Runnable task) {
    if (!isClosed) {
      loop.post(task);
    }
  }

  private void poll() {
    var _ = node.stampLeadMillis().thenAccept(lead -> stampLeadMillis = lead);
    node.gateways()
        .mode(
            next -> {
              mode = next;
              long millis = isRecovering() ? STARTING_POLL_MILLIS : POLL_MILLIS;
              post(
                  () ->
                      loop.schedule(
                          System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), this::poll));
            });
  }

  @Override
  public NodeId self() {
    return node.gatewayConfig().nodeId();
  }

  @Override
  public Loop loop() {
    return loop;
  }

  @Override
  public Steps steps() {
    return steps;
  }

  @Override
  public RandomSource entropy() {
    return entropy;
  }

  @Override
  public RedisResourceMeter meter() {
    return this;
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public long allocatedBytes() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }

  @Override
  public Catalog catalog() {
    return node.catalog();
  }

  @Override
  public boolean isRecovering() {
    return mode == NodeOperatingMode.RECOVERING;
  }

  @Override
  public boolean isDiskFull(PartitionId partition) {
    return mode.isReadOnly() || needingFullDisk.contains(partition);
  }

  @Override
  public long withRoundTrips(long nanos, int count) {
    return node.gateways().withRoundTrips(nanos, count);
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RedisAttemptClock clock(TableSpec table) {
    return new RedisAttemptClock(
        System.currentTimeMillis(), stampLeadMillis, table.ttlMillis(), catalog().clusterVersion());
  }

  @Override
  public boolean may(String principal, Right right, String table) {
    return node.access().may(principal, right, table);
  }

  @Override
  public void call(String principal, Call call, Consumer<Reply> done) {
    if (isClosed) {
      return;
    }
    if (client == null) {
      client = GatewayClient.open(node, ClientApi.REDIS, List.of(eventLoop));
    }
    var _ =
        client
            .askInNameOf(principal, call)
            .exceptionally(Reply.Broken::new)
            .thenAccept(reply -> post(() -> done.accept(reply)));
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    node.gateways().send(to, frame);
  }

  @Override
  public void ifCommitIsPending(Table table, Runnable task) {
    node.gateways().ifCommitIsPending(table, () -> post(task));
  }

  @Override
  public void findLeader(PartitionId partition, Consumer<@Nullable NodeId> done) {
    node.gateways()
        .findLeader(
            partition,
            found -> {
              if (found.needsFullDisk()) {
                needingFullDisk.add(partition);
              } else {
                needingFullDisk.remove(partition);
              }
              post(() -> done.accept(found.leader()));
            });
  }

  @Override
  public synchronized void report(String table, String problem, @Nullable Throwable cause) {
    if (!isClosed && reports.isNews(table + problem, System.nanoTime())) {
      LOG.error(LogLine.of("redis-error", "table", table, "reason", problem), cause);
    }
  }

  @Override
  public synchronized void warn(String table, String problem) {
    if (!isClosed && reports.isNews(table + problem, System.nanoTime())) {
      LOG.warn(LogLine.of("redis-error", "table", table, "reason", problem));
    }
  }

  /// Must be called from another thread, while the event loop still runs.
  @Override
  public void close() {
    eventLoop.submit(() -> isClosed = true).awaitUninterruptibly();
    node.gateways().listen((_, _) -> {});
    steps.end();
    threads.shutdown();
    if (client != null) {
      client.close();
    }
  }
}
