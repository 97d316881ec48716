package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogRateLimiter;
import dev.gamut.gateway.GatewayConfig;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.RedisCommandTable;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The state that all threads of a node's Redis gateway share: the script cache, the command
/// queues, the connections and the limits. Thread-safe.
final class RedisGatewayState {
  private static final long READ_BYTES_MAX = 40 << 20;

  final RedisCommandTable commands = new RedisCommandTable();
  final RedisKeyQueues queues = new RedisKeyQueues();
  final ServerRedisHost host;
  final RedisSizeLimits tuning;
  final RedisService service;

  final RedisCounters counters;

  private final RequestMemoryLimiter memory;
  private final LogRateLimiter refusals = new LogRateLimiter();
  private final Set<RedisConnection> connections = ConcurrentHashMap.newKeySet();

  /// How many connections have yet to send each large message, by the identity of its array.
  private final Map<byte[], Integer> messages =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private final AtomicLong lastId = new AtomicLong();
  private final AtomicLong readBytes = new AtomicLong();
  private final long startedNanos = System.nanoTime();

  /// @param config null if the node has no Redis port
  /// @param loop on which the service runs
  RedisGatewayState(
      GatewayHost node, @Nullable RedisConfig config, RedisCounters counters, EventLoop loop) {
    this.memory = node.gatewayMemory();
    this.counters = counters;
    this.host = new ServerRedisHost(node, loop);
    GatewayConfig limits = node.gatewayConfig();
    this.tuning = RedisSizeLimits.of(limits.heapBytes(), limits.redisCacheBytes());
    this.service =
        new RedisService(
            host,
            commands,
            tuning,
            config == null ? 0 : config.port(),
            config == null ? List.of() : config.databases());
  }

  /// Runs a task on the service's loop: at once if that is the current one.
  void onService(Runnable task) {
    if (host.loop().isCurrent()) {
      task.run();
    } else {
      host.post(task);
    }
  }

  Collection<RedisConnection> connections() {
    return connections;
  }

  /// Returns whether a rejection should be logged, because it was not logged recently.
  synchronized boolean isNewRefusal(String refusal) {
    return refusals.isNews(refusal, System.nanoTime());
  }

  long uptimeSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
  }

  int connectionCount() {
    return connections.size();
  }

  long nextConnectionId() {
    return lastId.incrementAndGet();
  }

  void opened(RedisConnection connection) {
    connections.add(connection);
    counters.connections.incrementAndGet();
  }

  void closed(RedisConnection connection) {
    if (connections.remove(connection)) {
      counters.connections.decrementAndGet();
    }
  }

  /// A connection holds more bytes, or fewer. Beyond the gateways' shared budget the one that holds
  /// most is closed, whichever thread it belongs to.
  void hold(long more) {
    if (more != 0 && !memory.holdForRedis(more) && more > 0) {
      connections.stream()
          .max(Comparator.comparingLong(RedisConnection::held))
          .ifPresent(RedisConnection::evict);
    }
  }

  /// A connection starts (1) or stops (-1) holding a large message, which counts once for all.
  void holdMessage(Bytes payload, int change) {
    Integer holders =
        messages.merge(payload.array(), change, (old, more) -> old + more == 0 ? null : old + more);
    if (holders == null || (change > 0 && holders == 1)) {
      hold((long) change * payload.array().length);
    }
  }

  /// Counts what a command with several keys has read, or lets go of.
  ///
  /// @return whether all such commands together have room for it
  boolean holdRead(long bytes) {
    if (readBytes.addAndGet(bytes) <= READ_BYTES_MAX || bytes <= 0) {
      return true;
    }
    readBytes.addAndGet(-bytes);
    return false;
  }
}
