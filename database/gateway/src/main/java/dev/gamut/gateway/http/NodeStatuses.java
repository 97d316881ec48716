package dev.gamut.gateway.http;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the nodes say of themselves, asked for all callers together. However many browsers show the
/// console, nodes are asked about once a second, and never while an earlier question is under way.
final class NodeStatuses {
  /// For as long an answer serves those who ask after it came.
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

  /// When a node falls silent within this time after it has answered, the moment is known.
  private static final Duration NOTICED_MAX = Duration.ofSeconds(5);

  private final Supplier<CompletableFuture<Reply>> question;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<NodeId, Instant> answered = new HashMap<>();
  private final Map<NodeId, Instant> silent = new HashMap<>();
  private @Nullable CompletableFuture<Told> latest;
  private long endNanos;

  /// @param reply from which it comes: a failure when not even one node answered
  /// @param silentSince when nodes stopped to answer, where that is known
  record Told(Reply reply, List<Reply.MemberStatus> members, Map<NodeId, Instant> silentSince) {}

  /// @param question asks the nodes; it is answered in bounded time
  NodeStatuses(Supplier<CompletableFuture<Reply>> question) {
    this.question = question;
  }

  CompletableFuture<Told> latest() {
    lock.lock();
    try {
      CompletableFuture<Told> known = latest;
      if (known != null && (!known.isDone() || System.nanoTime() - endNanos < 0)) {
        return known;
      }
      CompletableFuture<Told> asked = question.get().thenApply(this::told);
      latest = asked;
      return asked;
    } finally {
      lock.unlock();
    }
  }

  private Told told(Reply reply) {
    List<Reply.MemberStatus> members =
        reply instanceof Reply.Statuses(List<Reply.MemberStatus> all) ? all : List.of();
    lock.lock();
    try {
      endNanos = System.nanoTime() + FRESH_NANOS;
      return new Told(reply, members, silentSince(members, Instant.now()));
    } finally {
      lock.unlock();
    }
  }

  private Map<NodeId, Instant> silentSince(List<Reply.MemberStatus> members, Instant now) {
    for (Reply.MemberStatus member : members) {
      NodeId node = member.member().id();
      if (member.status() != null) {
        answered.put(node, now);
        silent.remove(node);
      } else {
        Instant last = answered.remove(node);
        if (last != null && now.isBefore(last.plus(NOTICED_MAX))) {
          silent.put(node, now);
        }
      }
    }
    return Map.copyOf(silent);
  }
}
