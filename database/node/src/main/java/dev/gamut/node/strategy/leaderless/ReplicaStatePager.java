package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Reads paged state, such as Paxos promises or removed writes, from several replicas in turn.
/// Repeats a request that receives no response.
final class ReplicaStatePager {
  private static final Limit TIMEOUT_NANOS =
      new Limit(
          "leaderless.peer-scan-timeout",
          Duration.ofSeconds(2),
          Duration.ofMillis(1),
          Duration.ofMillis(200));

  private final ReplicaHost host;
  private final PageRequester requester;
  private final ArrayDeque<NodeId> remainingPeers = new ArrayDeque<>();
  private Bytes from = Bytes.EMPTY;
  private Frontier reportedFrontier = Frontier.EMPTY;
  private long requestId;
  private long requestedNanos;

  /// Requests a page from a peer.
  interface PageRequester {
    void request(NodeId peer, long id, Bytes from);
  }

  ReplicaStatePager(ReplicaHost host, PageRequester requester) {
    this.host = host;
    this.requester = requester;
  }

  /// Restarts the scan with the given peers.
  void start(Collection<NodeId> peers) {
    remainingPeers.clear();
    remainingPeers.addAll(peers);
    from = Bytes.EMPTY;
    reportedFrontier = Frontier.EMPTY;
    requestId = 0;
  }

  /// Returns whether every peer has sent its last page.
  boolean isDone() {
    return remainingPeers.isEmpty();
  }

  /// Returns the union of the frontiers that the peers sent with their acceptor states. It includes
  /// every write that those states report as decided.
  Frontier reportedFrontier() {
    return reportedFrontier;
  }

  /// Requests the next page, unless a request is in flight and has not timed out.
  void proceed() {
    boolean late =
        requestId != 0 && TIMEOUT_NANOS.isReachedBy(host.monotonicNanos() - requestedNanos);
    if (!remainingPeers.isEmpty() && (requestId == 0 || late)) {
      // A repeated request keeps its id, because the first response may only be slow.
      requestId = late ? requestId : Math.max(1, host.seed() >>> 8);
      requestedNanos = host.monotonicNanos();
      requester.request(remainingPeers.getFirst(), requestId, from);
    }
  }

  /// Accepts a peer's page of Paxos acceptor states, so that the scan advances to the next one.
  /// Returns false if it is not the page that was requested.
  boolean handlePage(NodeId sender, AcceptorStateReader.Page page) {
    boolean isExpected = advance(sender, page.id(), page.next());
    if (isExpected) {
      reportedFrontier = reportedFrontier.join(page.seen());
    }
    return isExpected;
  }

  /// Accepts a peer's page, whatever its content, so that the scan continues at `next`. Returns
  /// false if it is not the page that was requested.
  boolean advance(NodeId sender, long id, @Nullable Bytes next) {
    if (requestId == 0 || id != requestId || !sender.equals(remainingPeers.peekFirst())) {
      return false;
    }
    requestId = 0;
    from = next == null ? Bytes.EMPTY : next;
    if (next == null) {
      remainingPeers.removeFirst();
    }
    return true;
  }
}
