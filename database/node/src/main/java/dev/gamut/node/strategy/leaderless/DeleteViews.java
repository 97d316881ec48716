package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.WriteRetryHistory;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Determines what a delete or counter reset without a context replaces. The coordinator may be
/// missing acknowledged writes, so it first reads a quorum, as Riak does. The result is the
/// delete's *view*.
///
/// While one attempt of a delete waits, another can be acknowledged elsewhere, and the key can be
/// written again. The waiting attempt must not delete that new value. If the view has a value that
/// may be later than the attempt, the coordinator therefore looks for other attempts after the
/// read. If that lookup may need an unreachable node, and the view need not be complete, the delete
/// leaves the value in place instead.
///
/// If the read needs more than W replicas and they are unreachable, the delete proceeds, and its
/// receipt reports `eventual` instead of `regular`.
///
/// @param proceed receives the delete as a [ViewedDelete]
record DeleteViews(
    ReplicaHost host,
    Leaderless core,
    LeaderlessCapabilities terms,
    QuorumRounds rounds,
    Consumer<NodeCall> proceed) {
  private static final long AHEAD_MILLIS_MAX = LeaderlessConfig.defaults().aheadMillisMax();

  /// The margin by which a value's timestamp can precede a delete attempt although the value was
  /// written after it. It allows for clock skew, and for the attempt's time in transit.
  private static final long MARGIN_MILLIS = 2_000;

  /// The reason to look for other attempts before a delete is executed.
  enum Doubt {
    NONE,

    /// The values that the delete has read include one that may have been written after this
    /// attempt was sent.
    LATER_VALUE,

    /// Another replica has reported that it also received an attempt at this delete, so that
    /// attempt may already have been executed.
    RETRIED
  }

  /// A delete together with the values that it will replace, which it has read from a quorum (its
  /// view).
  ///
  /// @param view the merged item of the replicas that responded
  /// @param hasAll whether as many replicas responded as the read wanted, not only the minimum
  record ViewedDelete(NodeCall call, Item view, boolean hasAll, Doubt doubt)
      implements DelegatingCall {
    /// Returns whether the delete is known to have read as many replicas as it needs to find, and
    /// so replace, all acknowledged values. Returns false while another attempt at the delete may
    /// exist, because that attempt may have read fewer replicas, and may be the one that took
    /// effect.
    boolean isComplete() {
      return hasAll && doubt == Doubt.NONE;
    }

    /// Returns a copy of this delete which records that a lookup has found no other attempt at it.
    ViewedDelete confirmed() {
      return new ViewedDelete(call, view, hasAll, Doubt.NONE);
    }

    /// Returns the causal context that makes the delete replace the values that it has read. It
    /// normally includes their highest timestamp. That is omitted if it is too far in the future,
    /// because the delete would have to wait for that time. Omitting it is safe: only
    /// last-writer-wins tables order deletes by timestamp, and their deletes do not read values
    /// first.
    Context context(long wallMillis) {
      boolean isAhead = view.time().millis() - wallMillis >= AHEAD_MILLIS_MAX;
      return new Context(view.seen(), isAhead ? HybridTime.ZERO : view.time());
    }
  }

  /// Returns the call to use when looking up the other attempts at a write. A delete that has read
  /// a value which may be newer than itself is marked as delayed, so that it runs only if the
  /// lookup rules out every other attempt. Any other call is returned unchanged.
  static NodeCall forLookup(NodeCall call, long nowNanos) {
    if (!(call instanceof ViewedDelete viewed && viewed.doubt() == Doubt.LATER_VALUE)) {
      return call;
    }
    Request delayed =
        call.request().late(Math.max(1, nowNanos - call.arrivedNanos()), Request.SENT_AGAIN_NANOS);
    return new InternalCall(delayed, call.deadlineNanos(), call::answer);
  }

  /// Returns whether a write has spent so long reading the values that it replaces that its client
  /// may have sent a retry.
  static boolean isSlow(NodeCall call, long nowNanos) {
    return call instanceof ViewedDelete && hasWaited(call, nowNanos);
  }

  private static boolean hasWaited(NodeCall call, long nowNanos) {
    return nowNanos - call.arrivedNanos() >= Request.SENT_AGAIN_NANOS;
  }

  /// Returns whether another attempt at this delete may already have been acknowledged. The values
  /// that this attempt reads could then include later writes, which it must not remove. Always
  /// false for counters, whose replicas execute only one attempt, and for last-writer-wins, whose
  /// deletes read no values.
  boolean mayBeAbandoned(NodeCall call) {
    ConflictPolicy policy = terms.table().quorums().conflict();
    return (policy == ConflictPolicy.SIBLINGS || policy == ConflictPolicy.ADD_WINS)
        && !WriteName.of(call.request().envelope().operation()).isNone()
        && (call.request().envelope().attempts().ageNanos() > 0
            || hasWaited(call, host.monotonicNanos()));
  }

  /// Reads the values that a delete replaces, and passes the delete to `proceed` or rejects it.
  ///
  /// @param readers how many replicas to read; null to read only this one
  void read(NodeCall call, Bytes encodedKey, QuorumRounds.@Nullable Goal readers) {
    QuorumRounds.Goal goal = readers == null ? new QuorumRounds.Goal(1, 1) : readers;
    WriteRetryHistory attempts = call.request().envelope().attempts();
    // A client does not retry an attempt that states its transit time, and no delay gives it an
    // age.
    boolean isSole = attempts.ageNanos() == 0 && attempts.transitNanos() > 0;
    // The lookup of a later attempt then overlaps this site's quorums, or is blocked.
    boolean asksOnlyReaders =
        isSole || ((attempts.ageNanos() == 0 || attempts.isOfSite()) && hasUnreachableNode());
    call.waitsFor(Wait.REPLICAS, host.monotonicNanos());
    rounds.read(
        encodedKey,
        goal,
        call.deadlineNanos(),
        read -> check(call, encodedKey, goal, read, asksOnlyReaders));
  }

  private boolean hasUnreachableNode() {
    return CausalContexts.hasUnreachableNode(terms.descriptor(), host);
  }

  private void check(
      NodeCall call,
      Bytes encodedKey,
      QuorumRounds.Goal goal,
      QuorumRounds.Round read,
      boolean asksOnlyReaders) {
    if (read.reached() == QuorumRounds.Reached.NONE
        || WriteName.of(call.request().envelope().operation()).isNone()) {
      finish(call, read, read);
      return;
    }
    Item view = read.merged();
    Frontier local = read.local().seen();
    Frontier later =
        mayBeAbandoned(call) ? laterValues(call, encodedKey, view, local) : Frontier.EMPTY;
    boolean hasAll = read.reached() == QuorumRounds.Reached.WANTED;
    if (later.isEmpty() && view.live().stream().allMatch(value -> local.covers(value.dot()))) {
      finish(call, read, read);
    } else if (!later.isEmpty() && !(hasAll && terms.hasRegularReads()) && hasUnreachableNode()) {
      Item earlier = new Item(view.without(later).siblings(), view.seen().minus(later));
      proceed.accept(new ViewedDelete(call, earlier, false, Doubt.NONE));
    } else if (later.isEmpty() || asksOnlyReaders) {
      confirm(call, encodedKey, goal, read);
    } else {
      proceed.accept(new ViewedDelete(call, view, hasAll, Doubt.LATER_VALUE));
    }
  }

  /// Returns the dots of those values in a delete's view that may have been written after this
  /// attempt at the delete was sent.
  private Frontier laterValues(NodeCall call, Bytes encodedKey, Item view, Frontier local) {
    long ageNanos = call.request().envelope().attempts().ageNanos();
    long sentNanos = call.arrivedNanos() - Math.min(ageNanos, Request.SENT_AGAIN_NANOS);
    long sentMillis = host.wallMillis() - (host.monotonicNanos() - sentNanos) / 1_000_000;
    Frontier arrived = core.arrivedSince(encodedKey, sentNanos);
    Frontier later = Frontier.EMPTY;
    for (Item.Sibling value : view.live()) {
      boolean isRecent = value.version().time().millis() >= sentMillis - MARGIN_MILLIS;
      if (arrived.covers(value.dot()) || (isRecent && !local.covers(value.dot()))) {
        later = later.with(value.dot());
      }
    }
    return later;
  }

  private void confirm(
      NodeCall call, Bytes encodedKey, QuorumRounds.Goal goal, QuorumRounds.Round read) {
    WriteName name = WriteName.of(call.request().envelope().operation());

    long now = host.monotonicNanos();
    long ageNanos = Math.max(1, Math.max(call.ageNanos(now), now - call.arrivedNanos()));
    QuorumRounds.Round lookup =
        rounds.open(
            new QuorumRounds.Goal(goal.required(), Math.min(goal.wanted(), read.size())),
            call.deadlineNanos(),
            id -> new LeaderlessMessage.RetryLookupRequest(id, encodedKey, name, ageNanos),
            ended -> finish(call, read, ended));
    // The protocol checks this replica's own history when it executes the delete.
    lookup.count(List.of(host.self()));
    lookup.send();
  }

  private void finish(NodeCall call, QuorumRounds.Round read, QuorumRounds.Round last) {
    if (last.reached() == QuorumRounds.Reached.NONE) {
      call.refuseForNow(
          Result.Reason.QUORUM_NOT_REACHED,
          "too few replicas responded to the read that precedes a delete");
      return;
    }
    boolean isRetried = last.responses().stream().anyMatch(DeleteViews::knowsAttempt);
    boolean isComplete = read.reached() == QuorumRounds.Reached.WANTED;
    proceed.accept(
        new ViewedDelete(call, read.merged(), isComplete, isRetried ? Doubt.RETRIED : Doubt.NONE));
  }

  private static boolean knowsAttempt(LeaderlessMessage response) {
    return response instanceof LeaderlessMessage.RetryLookupResponse lookup
        && !lookup.version().equals(Version.NONE);
  }
}
