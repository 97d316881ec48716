package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.message.FullSyncFilter;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds *unlisted* dots (those of applied writes that the frontier omits) to the frontier by
/// scanning the replica's own items, if no peer can supply them.
///
/// Anti-entropy normally lists them. It cannot if every replica that had seen them is lost. This
/// replica may then have the only copy of a write, which the others fetch only once it is listed.
/// No dot is left unlisted while the scan runs.
///
/// It starts when no peer has reported any of the missing dots for 5 seconds.
public final class UnlistedDotScan {
  /// The ID of this scan's reads, which no request has.
  static final long READ_ID = 0;

  private static final long NEVER = Long.MAX_VALUE;

  private final LeaderlessState state;
  private final Map<NodeId, AntiEntropyPeerState> peers;
  private long dueNanos = NEVER;
  private boolean running;

  UnlistedDotScan(LeaderlessState state, Map<NodeId, AntiEntropyPeerState> peers) {
    this.state = state;
    this.peers = peers;
  }

  boolean isRunning() {
    return running;
  }

  /// Starts a scan once no peer has reported any of the missing dots for an idle exchange period.
  /// The caller ensures that no full sync is in progress.
  void beginIfDue(Frontier seen, Frontier unlisted) {
    if (running || !isUnavailable(unlisted.withoutGaps().minus(seen))) {
      dueNanos = NEVER;
      return;
    }
    dueNanos = Math.min(dueNanos, state.nowNanos() + state.start().config().idleExchangeNanos());
    if (state.nowNanos() >= dueNanos) {
      running = true;
      state.frontierLimit().suspend(true);
      // The scan must not start before the partial merges that are already in the log are applied.
      log(List.of(), Bytes.EMPTY);
    }
  }

  private boolean isUnavailable(Frontier missing) {
    List<NodeId> complete = state.start().replicaSet().completeReplicas();
    for (Map.Entry<NodeId, AntiEntropyPeerState> entry : peers.entrySet()) {
      AntiEntropyPeerState peer = entry.getValue();
      boolean isAwaited = !peer.isResponsive() && complete.contains(entry.getKey());
      if (isAwaited || missing.intersects(peer.seen())) {
        return false;
      }
    }
    return !missing.isEmpty();
  }

  /// Merges the items of a page that have unlisted siblings into themselves, which lists them.
  void pageRead(List<TransferredItem> items, @Nullable Bytes next, Frontier seen) {
    log(items.stream().filter(item -> !seen.coversAll(item.dots())).toList(), next);
  }

  private void log(List<TransferredItem> items, @Nullable Bytes next) {
    state.add(
        new LeaderlessEffect.Log(
            new LeaderlessLogRecord.Merge(items), new LeaderlessContinuation.Listed(next)));
  }

  /// Continues after a page is applied.
  public void proceed(@Nullable Bytes next) {
    if (next != null) {
      LeaderlessContinuation.Walk purpose =
          new LeaderlessContinuation.Walk(state.start().replicaSet().self(), READ_ID);
      state.add(
          new LeaderlessEffect.ReadAll(
              next, state.start().config().fetchBytesMax(), 0, FullSyncFilter.ALL, purpose));
      return;
    }
    state.add(
        new LeaderlessEffect.Log(
            new LeaderlessLogRecord.AllListed(), new LeaderlessContinuation.Housekeeping()));
    running = false;
    state.frontierLimit().suspend(false);
  }
}
