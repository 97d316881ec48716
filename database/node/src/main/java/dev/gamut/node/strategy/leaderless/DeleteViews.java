package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage;
import dev.gamut.protocol.leaderless.state.LeaderlessConfig;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowDetails.Wait;
import java.util.List;
import java.util.function.Consumer;

/// Determines what a delete or counter reset without a context replaces. The coordinator may lack
/// acknowledged writes, so it first reads a quorum, as Riak does.
///
/// During that read, a retry of the delete can be acknowledged elsewhere, and the key can be
/// written again. If the read finds a value that the coordinator did not have, a second round
/// therefore checks that no replica has received another attempt.
///
/// @param proceed receives the delete as a [ViewedDelete]
record DeleteViews(ReplicaHost host, QuorumRounds rounds, Consumer<NodeCall> proceed) {
  private static final long AHEAD_MILLIS_MAX = LeaderlessConfig.defaults().aheadMillisMax();

  /// A delete with the result of its read.
  ///
  /// @param view the merged item of the replicas that responded
  /// @param isComplete whether all wanted replicas responded
  /// @param isRetried whether a replica has received another attempt
  record ViewedDelete(NodeCall call, Item view, boolean isComplete, boolean isRetried)
      implements DelegatingCall {
    /// Returns the call that looks the other attempt up. That attempt may have seen less.
    ViewedDelete afterLookup() {
      return new ViewedDelete(call, view, false, false);
    }

    /// Returns the context of the delete. It omits a timestamp from a fast clock, which would block
    /// the delete: these conflict policies do not order deletes by time.
    Context context(long wallMillis) {
      boolean isAhead = view.time().millis() - wallMillis >= AHEAD_MILLIS_MAX;
      return new Context(view.seen(), isAhead ? HybridTime.ZERO : view.time());
    }
  }

  void read(NodeCall call, Bytes encodedKey, QuorumRounds.Goal goal) {
    call.waitsFor(Wait.REPLICAS, host.monotonicNanos());
    rounds.read(
        encodedKey, goal, call.deadlineNanos(), read -> confirm(call, encodedKey, goal, read));
  }

  private void confirm(
      NodeCall call, Bytes encodedKey, QuorumRounds.Goal goal, QuorumRounds.Round read) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    Frontier local = read.local().seen();
    if (read.reached() == QuorumRounds.Reached.NONE
        || name.isNone()
        || read.merged().live().stream().allMatch(value -> local.covers(value.dot()))) {
      finish(call, read, read);
      return;
    }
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
    proceed.accept(new ViewedDelete(call, read.merged(), isComplete, isRetried));
  }

  private static boolean knowsAttempt(LeaderlessMessage response) {
    return response instanceof LeaderlessMessage.RetryLookupResponse lookup
        && !lookup.version().equals(Version.NONE);
  }
}
