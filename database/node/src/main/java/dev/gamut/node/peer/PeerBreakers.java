package dev.gamut.node.peer;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Clock;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.resilience.CircuitBreaker;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks and logs the circuit breakers that the request forwarder and the HTTP and gRPC gateways
/// have for other nodes. Runs on the first loop.
public final class PeerBreakers {
  private static final long TRIAL_NANOS = 2_000_000_000L;

  private final NodeId self;
  private final Clock clock;
  private final Supplier<Catalog> catalog;
  private final Consumer<String> events;

  /// The circuit breakers that are not closed, keyed by their owner and the peer's address.
  private final Map<String, Open> notClosed = new TreeMap<>();

  private final Map<NodeId, Long> openings = new TreeMap<>();

  /// A circuit breaker that has opened.
  ///
  /// @param untilNanos when trial requests will have tested the peer again. If there are none, the
  ///   breaker is not reported as open after this time
  private record Open(String address, long untilNanos) {}

  public PeerBreakers(
      NodeId self, Clock clock, Supplier<Catalog> catalog, Consumer<String> events) {
    this.self = self;
    this.clock = clock;
    this.catalog = catalog;
    this.events = events;
  }

  /// Records a state change of a breaker.
  ///
  /// @param caller the component that owns the breaker
  public void changed(String caller, ChannelStatus status) {
    NodeId peer = nodeAt(status.address());
    if (peer == null) {
      return; // One that has left.
    }
    String key = caller + " " + status.address();
    boolean wasClosed = !notClosed.containsKey(key);
    if (status.breaker() == CircuitBreaker.State.CLOSED) {
      notClosed.remove(key);
      events.accept(LogLine.of("breaker-closed", "peer", peer, "caller", caller));
      return;
    }
    long until = clock.monotonicNanos() + status.pauseNanos() + TRIAL_NANOS;
    notClosed.put(key, new Open(status.address(), until));
    if (wasClosed) {
      openings.merge(peer, 1L, Long::sum);
      events.accept(
          LogLine.of("breaker-opened", "peer", peer, "caller", caller, "reason", status.reason()));
    }
  }

  private @Nullable NodeId nodeAt(String address) {
    for (Member member : catalog.get().members()) {
      if (member.address().equals(address)) {
        return member.id();
      }
    }
    return null;
  }

  /// Returns, for each other node, how often a breaker for it has opened and whether one is open.
  public Map<NodeId, NodeMetrics.Breaker> metrics() {
    long now = clock.monotonicNanos();
    Map<NodeId, NodeMetrics.Breaker> all = new TreeMap<>();
    for (Member member : catalog.get().members()) {
      if (!member.id().equals(self)) {
        boolean isOpen =
            notClosed.values().stream()
                .anyMatch(open -> open.address.equals(member.address()) && now < open.untilNanos);
        long count = openings.getOrDefault(member.id(), 0L);
        all.put(member.id(), new NodeMetrics.Breaker(count, isOpen));
      }
    }
    return all;
  }
}
