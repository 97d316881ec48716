package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The fetches and full sync pages that a replica has requested and not yet applied.
///
/// A request times out only while its response is outstanding. A slow local store therefore delays
/// the next request instead of causing repeated ones. Late responses raise the timeout, so that a
/// slow peer can still be used.
///
/// The timeout starts at 2 seconds. Each late response doubles it, up to 64 seconds, and prompt
/// responses lower it again.
final class AntiEntropyRequests {
  private static final int TIMEOUT_FACTOR_MAX = 32;

  /// The response time above which round trips, not the stores, limit a transfer.
  private static final Limit DISTANT_NANOS =
      new Limit(
          "leaderless.distant-source", Duration.ofMillis(10), Duration.ZERO, Duration.ofMillis(1));

  private final LeaderlessState state;
  private final Map<Long, Request> requests = new TreeMap<>();
  private int timeoutFactor = 1;

  /// The latest request that timed out and has not raised the timeout yet.
  private long expiredId;

  /// @param wanted the dots to fetch; empty for a page of a full sync
  /// @param isLatencyBound whether the response showed that a larger one would save time, which is
  ///   not so on a link that is too slow for the usual timeout
  record Request(
      NodeId peer, Frontier wanted, long sentNanos, boolean isReceived, boolean isLatencyBound) {
    boolean isPage() {
      return wanted.isEmpty();
    }
  }

  AntiEntropyRequests(LeaderlessState state) {
    this.state = state;
  }

  /// Registers a request and returns its id.
  long add(NodeId peer, Frontier wanted) {
    long id = state.nextId();
    requests.put(id, new Request(peer, wanted, state.nowNanos(), false, false));
    return id;
  }

  boolean hasPage() {
    return requests.values().stream().anyMatch(Request::isPage);
  }

  boolean hasFetch() {
    return !requests.values().stream().allMatch(Request::isPage);
  }

  int count() {
    return requests.size();
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  long timeoutNanos() {
    return timeoutFactor * state.start().config().fetchTimeoutNanos();
  }

  /// Drops the requests that have timed out, and marks their peers as unresponsive.
  void expire() {
    for (var all = requests.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Request> entry = all.next();
      Request request = entry.getValue();
      if (!request.isReceived() && state.nowNanos() - request.sentNanos() >= timeoutNanos()) {
        state.unresponsive().unresponsive(request.peer());
        expiredId = entry.getKey();
        all.remove();
      }
    }
  }

  /// Returns whether a response is the first to an outstanding request.
  boolean isAwaited(NodeId from, long id) {
    Request request = requests.get(id);
    if (request == null && id <= expiredId) {
      timeoutFactor = Math.min(2 * timeoutFactor, TIMEOUT_FACTOR_MAX);
      expiredId = 0;
    }
    return request != null && request.peer().equals(from) && !request.isReceived();
  }

  /// Records that the response is being applied.
  void received(long id) {
    Request request = requests.get(id);
    if (request == null) {
      return;
    }
    long elapsedNanos = state.nowNanos() - request.sentNanos();
    boolean isLatencyBound = timeoutFactor == 1 && DISTANT_NANOS.isReachedBy(elapsedNanos);
    requests.put(
        id,
        new Request(request.peer(), request.wanted(), request.sentNanos(), true, isLatencyBound));
    if (timeoutFactor > 1 && elapsedNanos < timeoutNanos() / 4) {
      timeoutFactor /= 2;
    }
  }

  boolean contains(long id) {
    return requests.containsKey(id);
  }

  @Nullable Request remove(long id) {
    return requests.remove(id);
  }

  void clear() {
    requests.clear();
  }
}
