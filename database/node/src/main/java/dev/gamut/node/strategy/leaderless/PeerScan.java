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
final class PeerScan {
  private static final Limit PATIENCE_NANOS =
      new Limit(
          "leaderless.peer-scan-timeout",
          Duration.ofSeconds(2),
          Duration.ofMillis(1),
          Duration.ofMillis(200));

  private final ReplicaHost host;
  private final Question question;
  private final ArrayDeque<NodeId> left = new ArrayDeque<>();
  private Bytes from = Bytes.EMPTY;
  private Frontier told = Frontier.EMPTY;
  private long asked;
  private long askedNanos;

  /// Requests a page from a peer.
  interface Question {
    void ask(NodeId peer, long id, Bytes from);
  }

  PeerScan(ReplicaHost host, Question question) {
    this.host = host;
    this.question = question;
  }

  /// Restarts the scan with the given peers.
  void begin(Collection<NodeId> peers) {
    left.clear();
    left.addAll(peers);
    from = Bytes.EMPTY;
    told = Frontier.EMPTY;
    asked = 0;
  }

  /// Returns whether every peer has sent its last page.
  boolean isDone() {
    return left.isEmpty();
  }

  /// Returns the union of the pages' frontiers. It includes every write that the pages report as
  /// decided.
  Frontier told() {
    return told;
  }

  /// Requests the next page, unless a request is in flight and has not timed out.
  void proceed() {
    boolean late = asked != 0 && PATIENCE_NANOS.isReachedBy(host.monotonicNanos() - askedNanos);
    if (!left.isEmpty() && (asked == 0 || late)) {
      // A repeated request keeps its id, because the first response may only be slow.
      asked = late ? asked : Math.max(1, host.seed() >>> 8);
      askedNanos = host.monotonicNanos();
      question.ask(left.getFirst(), asked, from);
    }
  }

  /// Moves past a page of acceptor states, or returns false if it is not the requested one.
  boolean handlePage(NodeId sender, AcceptorStateReader.Page page) {
    boolean isExpected = advance(sender, page.id(), page.next());
    if (isExpected) {
      told = told.join(page.seen());
    }
    return isExpected;
  }

  /// Moves past a page of any content, or returns false if it is not the requested one.
  boolean advance(NodeId sender, long id, @Nullable Bytes next) {
    if (asked == 0 || id != asked || !sender.equals(left.peekFirst())) {
      return false;
    }
    asked = 0;
    from = next == null ? Bytes.EMPTY : next;
    if (next == null) {
      left.removeFirst();
    }
    return true;
  }
}
