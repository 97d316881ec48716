package dev.gamut.rpc;

import dev.gamut.base.NodeId;
import dev.gamut.io.Connection;
import org.jspecify.annotations.Nullable;

/// Decides how a channel connects to its node: directly, or also through a *relay*, another address
/// that passes the connection on to the node.
///
/// The first attempt after a direct connection uses no relay, so that a failed node is reported
/// without delay. If a direct connection ever worked, a relayed one is replaced when it is idle
/// after 30 seconds, so that a stale DNS answer does not cause a permanent detour.
final class ChannelRoute {
  /// The age at which a relayed connection is replaced, in case a direct one works again. The usual
  /// cause of relaying is a stale DNS answer, which the JVM caches for this long by default.
  private static final long DETOUR_NANOS_MAX = 30_000_000_000L;

  private final String address;
  private final MemberRoutes routes;
  private @Nullable String lastRelay;
  private int relayFailures;
  private boolean hasConnectedDirectly;

  /// Whether the last attempt gave a direct connection. The next one then uses no relay, so that
  /// the failure of a node is reported without delay.
  private boolean wasDirect;

  private long openedNanos;

  ChannelRoute(String address, MemberRoutes routes) {
    this.address = address;
    this.routes = routes;
  }

  /// Returns whether a connection leads to another node than the member at this address.
  boolean isMisdirected(Connection connection) {
    NodeId expected = routes.memberAt(address);
    return expected != null && connection.node() != null && !expected.equals(connection.node());
  }

  void dial(Connection.Dialer dialer, Connection.Handler handler) {
    // Count an unfinished attempt through a relay as failed, so that the next relay is tried. A
    // relay that is partitioned from the node may never report a failure.
    relayFailures += lastRelay == null ? 0 : 1;
    lastRelay = wasDirect ? null : routes.relay(address, relayFailures);
    wasDirect = false;
    Connection.Destination destination = routes.destination(address, lastRelay);
    if (destination == null) {
      dialer.dial(address, handler);
    } else {
      dialer.dial(address, destination, handler);
    }
  }

  void opened(Connection connection, long nowNanos) {
    openedNanos = nowNanos;
    lastRelay = null;
    wasDirect = !connection.isRelayed();
    if (wasDirect) {
      hasConnectedDirectly = true;
      relayFailures = 0;
      routes.reachedDirectly(address);
    }
  }

  /// Records that a relay could not connect to the node, and returns the text to append to the
  /// error of the direct attempt. It is empty for a relay that is a member, because that member's
  /// failure is reported separately.
  String relayFailed(String reason) {
    String relay = lastRelay;
    lastRelay = null;
    relayFailures++;
    return relay == null || routes.memberAt(relay) != null
        ? ""
        : " (and through " + relay + ": " + reason + ")";
  }

  /// Records that the node has stopped responding. A network partition may be the cause, so the
  /// next connection attempt also tries a relay.
  void timedOut() {
    wasDirect = false;
  }

  /// Returns whether to replace a relayed connection, because a direct one may work again.
  boolean isStaleDetour(Connection connection, long nowNanos) {
    return hasConnectedDirectly
        && connection.isRelayed()
        && nowNanos - openedNanos > DETOUR_NANOS_MAX;
  }
}
