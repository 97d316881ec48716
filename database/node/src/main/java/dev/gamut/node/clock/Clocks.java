package dev.gamut.node.clock;

import dev.gamut.base.NodeId;
import dev.gamut.rpc.RoundTripEstimate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The clocks of the cluster's nodes, and which time to go by: the median, so that one clock of
/// three, or two of five, may be wrong by any amount. Between two that differ the earlier one
/// counts: a log can wait for a time to come, but cannot go back.
///
/// A reading is kept when its node is gone: this process's monotonic time goes on for it.
public final class Clocks {
  private final NodeId self;
  private final long startedNanos;
  private final Map<NodeId, ClockReading> readings = new TreeMap<>();
  private final Map<NodeId, RoundTripEstimate> roundTrips = new TreeMap<>();

  /// @param startedNanos a monotonic time no later than this process's first request
  public Clocks(NodeId self, long startedNanos) {
    this.self = self;
    this.startedNanos = startedNanos;
  }

  /// Records a peer's response, unless it answers a request of an earlier process of this node.
  /// After a reboot, that request's monotonic time has another origin, and the reading would be
  /// wrong by half the difference.
  ///
  /// @param askedNanos the monotonic time of the request, as echoed by the peer
  public void readResponse(NodeId node, long shownMillis, long askedNanos, long nowNanos) {
    if (askedNanos - startedNanos >= 0 && nowNanos - askedNanos >= 0) {
      read(node, ClockReading.answered(shownMillis, askedNanos, nowNanos));
      roundTrips
          .computeIfAbsent(node, _ -> new RoundTripEstimate())
          .add(nowNanos - askedNanos, nowNanos);
    }
  }

  /// Returns the [RoundTripEstimate] of the most distant member.
  public long roundTripNanos() {
    return roundTrips.values().stream().mapToLong(RoundTripEstimate::nanos).max().orElse(0);
  }

  /// Takes what another node's clock showed.
  void read(NodeId node, ClockReading reading) {
    ClockReading older = readings.get(node);
    if (older == null || reading.replaces(older)) {
      readings.put(node, reading);
    }
  }

  /// Takes what this node's clock shows, and forgets nodes that are no members any more.
  public void readOwn(ClockReading reading, Collection<NodeId> members) {
    readings.keySet().retainAll(members);
    roundTrips.keySet().retainAll(members);
    readings.put(self, reading);
  }

  /// The clock to go by; null while too few are known.
  ///
  /// @param members how many nodes the cluster has
  public @Nullable ClockReading agreed(int members) {
    if (2 * readings.size() <= members) {
      return null;
    }
    List<ClockReading> sorted = new ArrayList<>(readings.values());
    sorted.sort(Comparator.comparingLong(ClockReading::originMillis));
    return sorted.get((sorted.size() - 1) / 2);
  }

  /// How far each clock that is wrong is ahead; less than 0 for one that is behind.
  public Map<NodeId, Long> wrong(ClockReading agreed) {
    Map<NodeId, Long> wrong = new TreeMap<>();
    readings.forEach(
        (node, reading) -> {
          long ahead = reading.aheadMillis(agreed);
          if (ahead != 0) {
            wrong.put(node, ahead);
          }
        });
    return wrong;
  }

  /// Whether most of the cluster's clocks show the agreed time: if not, nobody can tell which are
  /// wrong.
  public boolean isCertain(ClockReading agreed, int members) {
    return 2 * (readings.size() - wrong(agreed).size()) > members;
  }
}
