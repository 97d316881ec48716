package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.SessionGaps;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.UnaryOperator;

/// Enforces session guarantees on a leaderless replica. A write gets a later timestamp than any
/// that its session has seen in any table, unless that timestamp is in the future
/// ([SessionPastReads]). A read is rejected if the replica lacks writes that its session has seen.
record SessionRequests(
    ReplicaHost host,
    PartitionDescriptor descriptor,
    LeaderlessStateMachine machine,
    Leaderless core) {
  /// Rejects or redirects a call that this node cannot execute for its session, or returns false.
  boolean intercept(NodeCall call) {
    SessionNeed need = call.sessionNeed();
    if (need == null) {
      return false;
    }
    if (call.request().operation() instanceof Operation.Write) {
      return needsReplica(call, need) || rejectIfFuture(call, need.stamp());
    }
    Level.Kind level = call.request().envelope().level().rungs().getFirst().kind();
    SessionMark mark = need.mark();
    boolean isSessionRead =
        level == Level.Kind.SESSION
            || level == Level.Kind.CAUSAL
            || (mark != null
                && level != Level.Kind.EVENTUAL
                && call.request().operation() instanceof Operation.PagedRead);
    boolean hasAll = mark == null || has(mark, call);
    if (mark == null
        && isSessionRead
        && machine.table().strategy().isOfSites()
        && call.request().operation() instanceof Operation.PagedRead) {
      call.refuse(
          Result.Reason.BAD_REQUEST,
          "the session token has overflowed and no longer records what the session read"
              + " here, which may be in another site: start a new session, or read at level"
              + " regular");
      return true;
    }
    if (!isSessionRead || Defect.SKIP_SESSION_MARK.isPlanted()) {
      return false;
    }
    // A handoff node holds only undelivered hints. It cannot serve even an empty mark, because
    // marks omit the writes that every replica has.
    if (!machine.rules().replica()) {
      LeaderlessScans.redirect(
          anyReplica(),
          "a handoff node cannot serve session reads: retry when a replica is reachable, or read at"
              + " level eventual",
          call);
      return true;
    }
    if (!hasAll) {
      call.answer(Result.Refused.BEHIND_SESSION, null);
    }
    return !hasAll;
  }

  /// Returns whether a write replaces the values that its session has seen. Under last-writer-wins,
  /// its timestamp does that.
  static boolean replacesPast(Operation operation, ConflictPolicy policy) {
    return operation instanceof Operation.Write write
        && write.condition() instanceof Condition.Always
        && (write.deletes()
            ? policy != ConflictPolicy.LAST_WRITER_WINS
            : policy == ConflictPolicy.ADD_WINS);
  }

  /// Returns whether a write must get a later timestamp than its session has seen in order to
  /// replace the values that the session has read or written. That applies under last-writer-wins.
  static boolean needsTimestamp(NodeCall call, ConflictPolicy policy) {
    return policy == ConflictPolicy.LAST_WRITER_WINS
        && call.request().operation() instanceof Operation.Write write
        && (write.condition() instanceof Condition.Always
            || write.condition() instanceof Condition.Seen);
  }

  /// Returns the dots of the writes that a session's write must replace because the session has
  /// seen them. They are replaced even on a replica that receives them after this write. Empty for
  /// a counter reset, which can remove only totals whose values it knows.
  static Frontier past(NodeCall call, ConflictPolicy policy) {
    if (call instanceof SessionPastReads.PutWithPast put) {
      return put.past();
    }
    SessionNeed need = call.sessionNeed();
    Operation operation = call.request().operation();
    if (need == null || policy == ConflictPolicy.COUNTER || !replacesPast(operation, policy)) {
      return Frontier.EMPTY;
    }
    SessionMark mark = need.mark();
    if (mark != null) {
      return SessionGaps.upTo(mark);
    }
    // The token has overflowed. A delete has read all nodes; a put on a handoff node could not.
    return ((Operation.Write) operation).carriedValue() != null
        ? Marker.SessionPast.until(need.stamp())
        : Frontier.EMPTY;
  }

  /// Returns the [#past] of a write together with the operation IDs of the puts that its session
  /// lists, so that the write also replaces retries of those puts.
  static Frontier pastWithNames(NodeCall call, ConflictPolicy policy) {
    Frontier past = past(call, policy);
    return past.isEmpty() ? past : past.join(SessionNeed.puts(call.request().envelope().session()));
  }

  /// Redirects a session's delete from a handoff node to a replica, and returns true, if the
  /// session token has overflowed and no longer lists the writes to replace. They must then be
  /// copied from other nodes ([SessionPastReads]), and a handoff node cannot store such copies.
  private boolean needsReplica(NodeCall call, SessionNeed need) {
    Operation operation = call.request().operation();
    boolean needsReplica =
        need.mark() == null
            && !machine.rules().replica()
            && operation instanceof Operation.Delete
            && replacesPast(operation, machine.rules().conflict());
    if (needsReplica) {
      LeaderlessScans.redirect(
          anyReplica(),
          "the session token has overflowed, so its deletes need all replicas: retry when they are"
              + " reachable, or start a new session",
          call);
    }
    return needsReplica;
  }

  /// Wraps a session's scan or query so that the session's later writes win against the deletes
  /// that the result reflects. A page does not show deleted items, so its receipt reports the
  /// replica's latest timestamp instead of theirs. The receipt also lists the earlier writes that
  /// the replica lacks, which the session cannot have seen.
  NodeCall observingDeletes(NodeCall call) {
    if (!(call.request().operation() instanceof Operation.PagedRead)
        || call.sessionNeed() == null) {
      return call;
    }
    ReplicaGaps gaps = new ReplicaGaps(host, descriptor, machine);
    NodeCall withGaps =
        gaps.appliesTo(call)
            ? withReceipt(call, page -> page.seeing(gaps.addTo(page.seen(), Item.NOTHING)))
            : call;
    return machine.rules().conflict() == ConflictPolicy.LAST_WRITER_WINS
        ? withReceipt(withGaps, this::withLatestTimestamp)
        : withGaps;
  }

  private static NodeCall withReceipt(NodeCall call, UnaryOperator<Receipt> change) {
    return InternalCall.of(
        call,
        (result, receipt) -> call.answer(result, receipt == null ? null : change.apply(receipt)));
  }

  private Receipt withLatestTimestamp(Receipt page) {
    Version latest = new Version(core.clock().latest(), page.version().dot());
    return latest.compareTo(page.version()) <= 0
        ? page
        : new Receipt(
                page.level(),
                page.rung(),
                page.servedBy(),
                page.partition(),
                page.asked(),
                page.answered(),
                page.standIns(),
                page.position(),
                latest)
            .seeing(page.seen());
  }

  /// Returns a random replica as the target of a redirect. The choice must vary between attempts,
  /// because a forwarded request goes only to the specified replica.
  private NodeId anyReplica() {
    List<NodeId> replicas = descriptor.replicas();
    return replicas.get(RandomSource.seeded(host.monotonicNanos()).below(replicas.size()));
  }

  private boolean rejectIfFuture(NodeCall call, HybridTime timestamp) {
    if (!core.clock().isFuture(timestamp, host.now())) {
      core.clock().adopt(timestamp);
      return false;
    }
    if (host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && (call instanceof SessionPastReads.PutWithPast
            || !needsTimestamp(call, machine.rules().conflict()))) {
      return false;
    }
    call.refuseForNow(
        Result.Reason.QUORUM_NOT_REACHED,
        "the session has seen a write whose timestamp is too far ahead of this node's"
            + " clock: a clock is wrong; see `gamut status`");
    return true;
  }

  private boolean has(SessionMark mark, NodeCall call) {
    Frontier seen = machine.seen();
    for (Dot dot : mark.dots()) {
      if (!ReplicaGaps.covers(seen, dot, call)) {
        return false;
      }
    }
    return true;
  }
}
