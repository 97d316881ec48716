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

/// Derives the cluster's time from readings of its nodes' clocks. It is the median, so one clock of
/// three, or two of five, may be wrong by any amount. Of two middle clocks, the earlier is used,
/// because a log can wait for a later time but cannot go back.
///
/// The reading of an unreachable node is retained, and advances with this process's monotonic
/// clock.
public final class ClusterTimeEstimator {
  private final NodeId self;
  private final long startedNanos;
  private final Map<NodeId, ClockReading> readings = new TreeMap<>();
  private final Map<NodeId, RoundTripEstimate> roundTrips = new TreeMap<>();

  /// Creates an estimator that has no clock readings yet.
  ///
  /// @param startedNanos a monotonic time no later than this process's first request
  public ClusterTimeEstimator(NodeId self, long startedNanos) {
    this.self = self;
    this.startedNanos = startedNanos;
  }

  /// Records a peer's response, unless it answers a request of an earlier process of this node.
  /// After a reboot, that request's monotonic time has another origin, and the reading would be
  /// wrong by half the difference.
  ///
  /// @param requestNanos the monotonic time of the request, as echoed by the peer
  public void readResponse(NodeId node, long peerMillis, long requestNanos, long nowNanos) {
    if (requestNanos - startedNanos >= 0 && nowNanos - requestNanos >= 0) {
      read(node, ClockReading.fromResponse(peerMillis, requestNanos, nowNanos));
      roundTrips
          .computeIfAbsent(node, _ -> new RoundTripEstimate())
          .add(nowNanos - requestNanos, nowNanos);
    }
  }

  /// Returns the estimated round trip to the most distant member ([RoundTripEstimate]).
  public long roundTripNanos() {
    return roundTripNanos(roundTrips.keySet());
  }

  /// Returns the estimated round trip to the most distant of the given nodes.
  public long roundTripNanos(Collection<NodeId> nodes) {
    return roundTrips.entrySet().stream()
        .filter(each -> nodes.contains(each.getKey()))
        .mapToLong(each -> each.getValue().nanos())
        .max()
        .orElse(0);
  }

  /// Records a reading of another node's clock, unless the previous one is more precise and still
  /// valid.
  void read(NodeId node, ClockReading reading) {
    ClockReading older = readings.get(node);
    if (older == null || reading.replaces(older)) {
      readings.put(node, reading);
    }
  }

  /// Records a reading of this node's clock, and discards those of former members.
  public void readOwn(ClockReading reading, Collection<NodeId> members) {
    readings.keySet().retainAll(members);
    roundTrips.keySet().retainAll(members);
    readings.put(self, reading);
  }

  /// Returns the median reading, or null until a majority of the clocks have been read.
  ///
  /// @param members the number of nodes in the cluster
  public @Nullable ClockReading agreed(int members) {
    if (2 * readings.size() <= members) {
      return null;
    }
    List<ClockReading> sorted = new ArrayList<>(readings.values());
    sorted.sort(Comparator.comparingLong(ClockReading::originMillis));
    return sorted.get((sorted.size() - 1) / 2);
  }

  /// Returns how far each wrong clock is ahead; negative for one that is behind.
  public Map<NodeId, Long> skewed(ClockReading agreed) {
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

  /// Returns whether a majority of the clocks show the agreed time. If not, it is unknown which
  /// clocks are wrong.
  public boolean isCertain(ClockReading agreed, int members) {
    return 2 * (readings.size() - skewed(agreed).size()) > members;
  }
}
