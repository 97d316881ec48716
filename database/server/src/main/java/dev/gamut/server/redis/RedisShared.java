package dev.gamut.server.redis;

import dev.gamut.base.RepeatFilter;
import dev.gamut.server.gateway.RequestMemoryLimiter;
import dev.gamut.server.redis.command.CommandTable;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// The state that all threads of a node's Redis gateway share: the script cache, the command
/// queues, the connections and the limits. Thread-safe.
final class RedisShared {
  private static final long READ_BYTES_MAX = 40 << 20;

  final CommandTable commands = new CommandTable();
  final KeyQueues queues = new KeyQueues();

  private final RequestMemoryLimiter memory;
  private final RepeatFilter refusals = new RepeatFilter();
  private final Set<RedisConnection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicLong readBytes = new AtomicLong();
  private final long startedNanos = System.nanoTime();

  RedisShared(RequestMemoryLimiter memory) {
    this.memory = memory;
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
  }

  void closed(RedisConnection connection) {
    connections.remove(connection);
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
