package dev.gamut.node.admission;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks, for one event loop, how close the stores of this node and its peers are to stalling
/// writes. See [dev.gamut.storage.Store#pressure] for the scale of this pressure.
///
/// A node with pressure reports it to all peers, as one byte with each liveness message. Releases
/// before 0.5.0 ignore these reports and send none, so they count as having no pressure. A node
/// that is shutting down or read-only appends a byte of flags, so that it is given no leadership.
public final class StorePressure {
  /// The reserved partition id under which nodes send each other their store pressure.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 8);

  /// The flag in a pressure report that marks a node as shutting down or declared lost.
  public static final int STOPPING = 1;

  /// The flag in a pressure report that marks a node's disk as full or unwritable.
  public static final int READ_ONLY = 2;

  /// The store pressure at which a store has stalled, and accepts no writes.
  static final double STALLED = 1;

  /// The store pressure from which a store counts as lagging, because delaying writes has failed to
  /// relieve it. Its node then transfers leadership away, and the other replicas no longer slow
  /// down for it.
  static final double LAGGING = 0.75;

  /// The store pressure below which a node may be given leadership. It is lower than [#LAGGING], at
  /// which a node gives leadership away, so that leadership does not move back and forth.
  private static final double KEEPING_UP = 0.65;

  private static final long REPORT_LIFETIME_NANOS = 2_000_000_000L;

  private final NodeId self;
  private final Clock clock;
  private final Map<NodeId, Report> reports = new TreeMap<>();
  private final Map<NodeId, Long> stoppingReportedNanos = new TreeMap<>();
  private final Map<NodeId, Long> readOnlyReportedNanos = new TreeMap<>();
  private double local;
  private boolean isReadOnly;

  private record Report(double pressure, long receivedNanos) {}

  StorePressure(NodeId self, Clock clock) {
    this.self = self;
    this.clock = clock;
  }

  /// Sets the highest write pressure among this node's stores, and discards the peers' pressure
  /// reports that have expired.
  void update(double pressure) {
    local = pressure;
    reports.values().removeIf(this::isExpired);
    readOnlyReportedNanos.values().removeIf(reported -> !isRecent(reported));
  }

  private boolean isExpired(Report report) {
    return clock.monotonicNanos() - report.receivedNanos() > REPORT_LIFETIME_NANOS;
  }

  /// Returns this node's store pressure as a percentage, the form in which it is sent to peers.
  public int percent() {
    return (int) (100 * local);
  }

  /// Records the store pressure that a peer has reported.
  public void reported(NodeId peer, int percent) {
    if (percent == 0) {
      reports.remove(peer);
    } else {
      reports.put(peer, new Report(Math.min(STALLED, percent / 100.0), clock.monotonicNanos()));
    }
  }

  /// Records that a peer is shutting down.
  public void reportedStopping(NodeId peer) {
    stoppingReportedNanos.put(peer, clock.monotonicNanos());
  }

  /// Returns whether a peer has recently reported that it is shutting down.
  public boolean isStopping(NodeId peer) {
    return isRecent(stoppingReportedNanos.get(peer));
  }

  /// Sets whether this node rejects writes that need disk space.
  public void setReadOnly(boolean isReadOnly) {
    this.isReadOnly = isReadOnly;
  }

  /// Records that a peer rejects writes that need disk space.
  public void reportedReadOnly(NodeId peer) {
    readOnlyReportedNanos.put(peer, clock.monotonicNanos());
  }

  /// Returns whether this node is read-only, or a peer has recently reported that it is.
  public boolean isReadOnly(NodeId node) {
    return node.equals(self) ? isReadOnly : isRecent(readOnlyReportedNanos.get(node));
  }

  /// Returns whether [#isReadOnly] may be true for some node. Cheap enough for every request.
  public boolean isAnyReadOnly() {
    return isReadOnly || !readOnlyReportedNanos.isEmpty();
  }

  private boolean isRecent(@Nullable Long reported) {
    return reported != null && clock.monotonicNanos() - reported <= REPORT_LIFETIME_NANOS;
  }

  /// Returns whether the stores of this node and its peers are all keeping up with their writes, as
  /// far as this node knows.
  boolean isAbsent() {
    return local == 0 && reports.isEmpty();
  }

  /// Lists the pressure of this node and of each peer that has any, such as `n1:0%,n3:40%`.
  String describe() {
    return Stream.concat(Stream.of(self), reports.keySet().stream())
        .map(node -> node + ":" + Math.round(100 * of(node)) + "%")
        .collect(Collectors.joining(","));
  }

  double local() {
    return local;
  }

  /// Returns whether this node's stores are so far behind that it should transfer leadership.
  public boolean isLagging() {
    return local >= LAGGING;
  }

  /// Returns whether a node is fit to lead: its stores keep up, it has disk space, and it is not
  /// shutting down.
  public boolean isKeepingUp(NodeId node) {
    return of(node) < KEEPING_UP && !isStopping(node) && !isReadOnly(node);
  }

  private double of(NodeId node) {
    if (node.equals(self)) {
      return local;
    }
    Report report = reports.get(node);
    return report == null || isExpired(report) ? 0 : report.pressure();
  }

  /// Returns the pressure by which writes to these replicas are paced: the highest among them,
  /// except for a lagging minority. One broken disk must not stop a replicated table.
  double ofReplicas(List<NodeId> replicas) {
    double[] sorted = replicas.stream().mapToDouble(this::of).sorted().toArray();
    int slowest = sorted.length - 1;
    while (slowest > sorted.length / 2 && sorted[slowest] >= LAGGING) {
      slowest--;
    }
    return sorted[slowest];
  }
}
