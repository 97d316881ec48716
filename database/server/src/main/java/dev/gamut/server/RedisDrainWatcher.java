package dev.gamut.server;

import dev.gamut.gateway.redis.RedisGateway;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Moves Redis clients away from a drained node behind a load balancer. Unlike the other gateways,
/// the Redis gateway needs the peer network, which the node loses at the moment of its removal.
///
/// A drained node fails its readiness check. Once the load balancer has had time to notice, the
/// Redis connections end between two commands, so that their clients reconnect to other nodes.
final class RedisDrainWatcher implements AutoCloseable {
  /// Added to the shutdown delay, which in Kubernetes need not cover the interval of the checks.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final long POLL_MILLIS = 250;

  private final ServerNode node;
  private final RedisGateway redis;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("drain").factory());
  private long undrainedNanos = System.nanoTime();
  private boolean hasEndedConnections;

  RedisDrainWatcher(ServerNode node, RedisGateway redis) {
    this.node = node;
    this.redis = redis;
    var _ = timer.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void poll() {
    Duration wait = node.config().process().shutdownDelay().plus(CHECK_INTERVAL);
    if (!node.isDrained()) {
      undrainedNanos = System.nanoTime();
      hasEndedConnections = false;
    } else if (!hasEndedConnections && System.nanoTime() - undrainedNanos >= wait.toNanos()) {
      hasEndedConnections = true;
      redis.endConnections();
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
