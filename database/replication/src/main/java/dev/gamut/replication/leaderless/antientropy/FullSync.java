package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.message.FullSyncFilter;
import dev.gamut.replication.leaderless.message.FullSyncPosition;
import dev.gamut.replication.leaderless.state.UnresponsiveReplicas;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The position and the source of a full sync: a copy of a peer's items in key order.
///
/// Any replica can continue a sync that another began. The target then shrinks to the dots that
/// both had seen. A handoff node or a leaving replica may have discarded writes that it has seen,
/// so it neither continues another's sync nor has its own continued.
///
/// The position and the target are stored with each page, so a sync resumes after a restart or a
/// change of epoch. If the source stops responding, a replica that has at least half of the missing
/// writes continues. After 30 request timeouts without progress, the sync yields to transfers from
/// other peers, and retains its position.
final class FullSync {
  private final boolean fromReplica;
  private FullSyncPosition position;

  /// Null after a restart or a change of epoch.
  private @Nullable NodeId source;

  private long advancedNanos;

  /// The result of the latest scan of this replica's own items.
  @Nullable FullSyncFilter filter;

  /// The scan that is in progress.
  @Nullable Scan scan;

  /// A scan of this replica's own items, and the request that waits for it.
  record Scan(long id, Frontier seen, NodeId source, int bytesMax) {}

  /// Starts a sync from a source that has seen the position's target.
  FullSync(NodeId source, boolean fromReplica, FullSyncPosition position, long nowNanos) {
    this.fromReplica = fromReplica;
    this.position = position;
    this.source = source;
    this.advancedNanos = nowNanos;
  }

  /// Resumes a sync from whichever replica can continue it.
  FullSync(FullSyncPosition position, long nowNanos) {
    this.fromReplica = true;
    this.position = position;
    this.advancedNanos = nowNanos;
  }

  FullSyncPosition position() {
    return position;
  }

  /// Returns the position at a key, or null if no other source could continue from there.
  @Nullable FullSyncPosition resumableAt(@Nullable Bytes next) {
    return fromReplica && next != null ? new FullSyncPosition(position.target(), next) : null;
  }

  void advance(Bytes next, long nowNanos) {
    position = new FullSyncPosition(position.target(), next);
    advancedNanos = nowNanos;
  }

  long advancedNanos() {
    return advancedNanos;
  }

  /// Returns the peer to ask for the next page: the current source unless it is unresponsive and
  /// another can take over. Returns null if no peer can continue.
  @Nullable NodeId chooseSource(
      Map<NodeId, AntiEntropyPeerState> peers, Frontier seen, UnresponsiveReplicas unresponsive) {
    if (!fromReplica || (source != null && !unresponsive.isAway(source))) {
      return source;
    }
    Frontier missing = position.target().minus(seen);
    long most = 0;
    FullSyncPosition continued = position;
    for (Map.Entry<NodeId, AntiEntropyPeerState> entry : peers.entrySet()) {
      AntiEntropyPeerState peer = entry.getValue();
      long count = missing.meet(peer.seen()).dotCount();
      if (count > most
          && canContinue(position, peer, seen)
          && !unresponsive.isAway(entry.getKey())) {
        most = count;
        source = entry.getKey();
        continued = continuedBy(position, peer);
      }
    }
    position = continued;
    return source;
  }

  /// Returns whether a peer can continue from a position. One with less than half of the missing
  /// writes would waste most of the progress.
  static boolean canContinue(FullSyncPosition position, AntiEntropyPeerState peer, Frontier seen) {
    Frontier missing = position.target().minus(seen);
    long count = missing.meet(peer.seen()).dotCount();
    return peer.replica && count > 0 && 2 * count >= missing.dotCount();
  }

  /// Returns the position with its target reduced to what the new source has seen.
  static FullSyncPosition continuedBy(FullSyncPosition position, AntiEntropyPeerState peer) {
    return new FullSyncPosition(position.target().meet(peer.seen()), position.next());
  }
}
