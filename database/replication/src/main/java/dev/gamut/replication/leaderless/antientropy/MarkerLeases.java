package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Tracks which nodes of a sloppy partition mark every put, even in an item with many markers.
///
/// Each frontier update grants a lease, unless it declines to. A retry bypasses an unreachable node
/// only under that node's lease. A node declines while markers accumulate, so that busy keys need
/// not grow. Handoff nodes exchange no frontiers, so a replica's lease includes theirs.
///
/// A lease lasts one minute.
public final class MarkerLeases {
  private static final long SECOND = 1_000_000_000L;
  private static final long HELD_NANOS = 60 * SECOND;

  /// How long a peer may lag, or go without renewing its lease, before this node declines.
  private static final long LAG_NANOS_MAX = 15 * SECOND;

  /// How long this node honors a lease that it granted. Includes the time until a replica passes
  /// the lease on, and a margin for both messages.
  private static final long HONORED_NANOS = HELD_NANOS + LAG_NANOS_MAX + 15 * SECOND;

  private final LeaderlessState state;
  private final Map<NodeId, AntiEntropyPeerState> peers;
  private final Map<NodeId, Long> receivedNanos = new TreeMap<>();
  private long honoredUntilNanos = Long.MIN_VALUE;
  private long declinedUntilNanos = Long.MIN_VALUE;
  private LongSupplier crowdedWrites = () -> 0;
  private long lastCrowdedWrites;

  MarkerLeases(LeaderlessState state, Map<NodeId, AntiEntropyPeerState> peers) {
    this.state = state;
    this.peers = peers;
  }

  /// Sets the counter of writes to items with many markers.
  public void watch(LongSupplier counter) {
    crowdedWrites = counter;
  }

  /// Honors a lease that was granted just now, possibly by the previous process.
  public void honor() {
    honoredUntilNanos = state.nowNanos() + HONORED_NANOS;
  }

  /// Returns whether another node may rely on a lease of this one.
  public boolean isGranted() {
    return isUsed() && state.nowNanos() < honoredUntilNanos;
  }

  /// Returns whether a node has marked all puts so far that a retry could repeat.
  public boolean isHeldFrom(NodeId node) {
    if (node.equals(state.start().replicaSet().self())) {
      return isGranted();
    }
    return peers.containsKey(node)
        ? isReceived(node, HELD_NANOS)
        : peers.keySet().stream().anyMatch(replica -> isReceived(replica, HELD_NANOS));
  }

  private boolean isUsed() {
    return state.start().replicaSet().canHandOff();
  }

  private boolean isReceived(NodeId node, long withinNanos) {
    return receivedNanos.getOrDefault(node, Long.MIN_VALUE) > state.nowNanos() - withinNanos;
  }

  void received(NodeId from) {
    if (isUsed()) {
      receivedNanos.put(from, state.nowNanos());
    }
  }

  /// Decides whether the next frontier update grants a lease.
  boolean grant() {
    if (lastCrowdedWrites != crowdedWrites.getAsLong()) {
      lastCrowdedWrites = crowdedWrites.getAsLong();
      declinedUntilNanos = state.nowNanos() + LAG_NANOS_MAX;
    }
    if (isUsed()
        && state.writesMarkers()
        && (state.nowNanos() < declinedUntilNanos
            || peers.entrySet().stream().anyMatch(each -> lags(each.getKey(), each.getValue())))) {
      return false;
    }
    honor();
    return true;
  }

  private boolean lags(NodeId node, AntiEntropyPeerState peer) {
    return peer.isOutOfSyncFor(LAG_NANOS_MAX, state.now())
        || (peer.replica
            ? peer.isSilentFor(LAG_NANOS_MAX, state.now())
            : !isReceived(node, LAG_NANOS_MAX));
  }
}
