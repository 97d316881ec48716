package dev.gamut.server;

import dev.gamut.base.LogLine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last step before a node closes: it rejects new requests, and waits a bounded time for those
/// in flight and for the replication of acknowledged `async` writes.
public final class RequestDrain {
  /// How often a shutdown checks a condition that it waits for.
  static final long POLL_NANOS = 5_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(RequestDrain.class);
  private static final Duration REQUESTS_MAX = Duration.ofSeconds(5);

  /// Clients of earlier releases do not close their connections when asked to.
  private static final Duration CLIENTS_MAX = Duration.ofSeconds(2);

  private RequestDrain() {}

  /// Drains the node, and leaves its client connections open.
  public static void run(ServerNode node) throws IOException {
    node.rejectRequests();
    await(node, Duration.ZERO);
  }

  /// Drains the node, and also asks its clients to disconnect.
  static void runWithClients(ServerNode node) throws IOException {
    node.drain();
    await(node, CLIENTS_MAX);
  }

  private static void await(ServerNode node, Duration clientsMax) throws IOException {
    long begun = System.nanoTime();
    for (long waited = 0; waited < REQUESTS_MAX.toNanos(); waited = System.nanoTime() - begun) {
      boolean awaitsClients = node.hasClients() && waited < clientsMax.toNanos();
      // In this order, because a request in flight can become a write at risk.
      if (!awaitsClients && !node.hasRequestsInFlight() && !node.hasWritesAtRisk()) {
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /// Call this once the replicas are closed, when no write can be acknowledged or committed.
  static void warnOfWritesAtRisk(ServerNode node) throws IOException {
    if (node.hasWritesAtRisk()) {
      LOG.warn(LogLine.of("writes-unreplicated", "node", node.config().nodeId()));
    }
  }
}
