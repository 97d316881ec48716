package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Runs *polls*: queries that a replica sends to all other nodes of its partition, in all sites, on
/// behalf of a client's call. A poll ends when the responses suffice, when all reachable nodes have
/// responded, or at its time limit.
final class PartitionPolls {
  /// The lowest request ID of a poll. Polls share their message types with the leaderless protocol
  /// and with [QuorumRounds], so the ID tells to which of them a response belongs.
  static final long FIRST_ID = 1L << 61;

  private static final Limit RESEND_NANOS =
      new Limit(
          "leaderless.poll-resend",
          Duration.ofMillis(200),
          Duration.ofMillis(20),
          Duration.ofMillis(100));

  /// Limits the wait for a replica that does not respond although its node is reachable.
  private static final long OPTIONAL_WAIT_NANOS_MAX = 3_000_000_000L;

  /// How long a put with a sloppy quorum waits for other nodes to answer a query (poll), unless an
  /// earlier query for it has timed out. The limit leaves the client time for further attempts. The
  /// search for earlier attempts at such a put has the same limit.
  private static final Limit FIRST_WAIT_NANOS =
      new Limit(
          "leaderless.poll-first-wait",
          Duration.ofSeconds(1),
          Duration.ofMillis(200),
          Duration.ofMillis(800));

  /// How long a put with a sloppy quorum waits for other nodes to answer a query (poll), once an
  /// earlier query for it has timed out. A put that waits too long is rejected, because its client
  /// may have retried it elsewhere. This wait is a third of that limit, so that a put can wait for
  /// two queries and still be accepted.
  private static final long REPEATED_WAIT_NANOS = Request.SENT_AGAIN_NANOS / 3;

  private final ReplicaHost host;
  private final Predicate<NodeCall> mustBePrompt;
  private final Map<Long, RunningPoll> running = new LinkedHashMap<>();
  private long lastId;

  /// The puts with a sloppy quorum whose poll has timed out on an unresponsive node. Such a delay
  /// can cause a put to be rejected ([FirstAttemptCheck#isRepeatable]), so their next attempts wait
  /// only briefly.
  private final Set<WriteName> timedOut = new HashSet<>();

  /// A request to the partition's other nodes, and the logic that evaluates their responses.
  interface Poll {
    LeaderlessMessage request(long id);

    void accept(LeaderlessMessage response);

    /// Returns whether the responses received so far suffice, even if the given nodes never
    /// respond.
    boolean isCompleteWithout(List<NodeId> missing);

    void finish(boolean isComplete);

    /// Returns whether the client's call waits for this poll; false if it runs concurrently.
    default boolean defersCall() {
      return true;
    }
  }

  private record RunningPoll(
      long id, NodeCall call, Poll poll, List<NodeId> missing, long untilNanos) {}

  /// Creates the component that runs one replica's queries to the other nodes of its partition.
  ///
  /// @param mustBePrompt selects the calls that would be rejected as delayed after a long wait;
  ///   their queries have shorter time limits
  PartitionPolls(ReplicaHost host, Predicate<NodeCall> mustBePrompt) {
    this.mustBePrompt = mustBePrompt;
    this.host = host;
  }

  /// Starts to send a poll's request to the partition's other nodes. Returns false, and sends
  /// nothing, if there are none or the poll is complete without them.
  ///
  /// @param isRequired whether the call fails unless the poll is complete
  boolean start(NodeCall call, PartitionDescriptor partition, boolean isRequired, Poll poll) {
    List<NodeId> others = new ArrayList<>(partition.participants());
    others.remove(host.self());
    if (others.isEmpty() || poll.isCompleteWithout(others)) {
      return false;
    }
    long now = host.monotonicNanos();
    long remaining = call.deadlineNanos() - now;
    long optionalNanos = OPTIONAL_WAIT_NANOS_MAX;
    if (mustBePrompt.test(call)) {
      optionalNanos = timedOut.contains(name(call)) ? REPEATED_WAIT_NANOS : FIRST_WAIT_NANOS.get();
    }
    long waitNanos =
        isRequired
            ? remaining * 3 / 4
            : Math.min(remaining / 2, host.withRoundTrips(optionalNanos, 1));
    // IDs start at a random value, because responses to the previous process can still arrive.
    lastId = lastId == 0 ? FIRST_ID + (host.seed() >>> 8) : lastId + 1;
    RunningPoll started = new RunningPoll(lastId, call, poll, others, now + waitNanos);
    running.put(lastId, started);
    send(started);
    return true;
  }

  private void send(RunningPoll pending) {
    finishIfDone(pending);
    if (running.containsKey(pending.id())) {
      LeaderlessMessage request = pending.poll().request(pending.id());
      pending.missing().forEach(node -> send(node, request));
      long nextNanos = Math.min(host.monotonicNanos() + RESEND_NANOS.get(), pending.untilNanos());
      var _ = host.loop().schedule(nextNanos, () -> send(pending));
    }
  }

  void send(NodeId to, LeaderlessMessage message) {
    host.send(to, out -> LeaderlessCodec.write(out.u8(LeaderlessReplica.PLAIN), message));
  }

  void responded(NodeId from, long id, LeaderlessMessage response) {
    RunningPoll pending = running.get(id);
    if (pending != null && pending.missing().remove(from)) {
      pending.poll().accept(response);
      finishIfDone(pending);
    }
  }

  private void finishIfDone(RunningPoll pending) {
    boolean isComplete =
        pending.missing().isEmpty() || pending.poll().isCompleteWithout(pending.missing());
    boolean isOver =
        host.monotonicNanos() >= pending.untilNanos()
            || pending.missing().stream().allMatch(host::isUnreachable);
    if ((isComplete || isOver) && running.remove(pending.id()) != null) {
      if (!isComplete && host.monotonicNanos() >= pending.untilNanos()) {
        recordTimeout(pending.call());
      }
      pending.poll().finish(isComplete);
    }
  }

  private void recordTimeout(NodeCall call) {
    WriteName name = name(call);
    if (mustBePrompt.test(call) && !name.isNone() && timedOut.add(name)) {
      var _ = host.loop().schedule(call.deadlineNanos(), () -> timedOut.remove(name));
    }
  }

  private static WriteName name(NodeCall call) {
    return WriteName.of(call.request().envelope().operation());
  }

  /// Abandons all polls and returns the calls that they deferred.
  List<NodeCall> cancel() {
    List<NodeCall> calls =
        running.values().stream()
            .filter(pending -> pending.poll().defersCall())
            .map(RunningPoll::call)
            .toList();
    running.clear();
    return calls;
  }
}
