package dev.gamut.node.strategy.consensus;

import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.io.Loop;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.consensus.LinearizableReads.AnsweredBy;
import dev.gamut.node.strategy.replica.AppliedStateReader;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.transaction.LockQueue;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftEvent.Proposal;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.IndexRejection;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks a leader's in-flight writes. They are collected during an event loop turn and proposed as
/// one batch. Each then waits for its log index, and finally for its outcome.
final class PendingWrites {
  /// The longest time for which the entries that finish committed transactions wait for another
  /// write to be proposed with. See [#deferFinishes].
  static final Limit FINISH_DELAY_NANOS =
      new Limit("consensus.finish-delay", ofMillis(5), ofMillis(10), ofMillis(100));

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final AppliedStateReader reader;
  private final AnsweredBy answeredBy;
  private final LockQueue locks;
  private final List<NodeCall> arrived = new ArrayList<>();

  /// The writes that were proposed to Raft and have no log index yet. They are in proposal ID
  /// order, which is the order in which Raft reports on them.
  private final ArrayDeque<Proposed> proposed = new ArrayDeque<>();

  /// The writes that are in the log and wait to be applied, in log order.
  private final ArrayDeque<Appended> appended = new ArrayDeque<>();

  /// Submits a write again if it had no effect when it was applied, because a transaction had
  /// locked its key.
  private final Consumer<NodeCall> resubmit;

  private long lastId;

  /// The timer that proposes the delayed entries which finish committed transactions, if no other
  /// write arrives first ([#deferFinishes]); null if none are delayed.
  private Loop.@Nullable Timer deferral;

  private boolean isOverdue;

  private record Proposed(long id, NodeCall call) {}

  private record Appended(long index, long term, NodeCall call) {}

  PendingWrites(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      AppliedStateReader reader,
      AnsweredBy answeredBy,
      LockQueue locks,
      Consumer<NodeCall> resubmit) {
    this.host = host;
    this.descriptor = descriptor;
    this.resubmit = resubmit;
    this.locks = locks;
    this.machine = machine;
    this.answeredBy = answeredBy;
    this.reader = reader;
  }

  void arrive(NodeCall call) {
    if (!locks.waits(call, () -> admit(call))) {
      admit(call);
    }
  }

  private void admit(NodeCall call) {
    arrived.add(call);
    host.touch();
  }

  /// Delays the next proposal if it would contain only entries that finish committed transactions,
  /// so that they share a round of replication with the next write. No writer waits for them: their
  /// clients already have a response, and a write that needs their locks is ordered after them.
  /// Reads do wait for those locks, so do not call this while any read is in flight.
  ///
  /// @return whether nothing is to be proposed in this turn
  boolean deferFinishes() {
    if (arrived.isEmpty() || isOverdue || !arrived.stream().allMatch(MergedFinishes::isFinish)) {
      return false;
    }
    if (deferral == null) {
      deferral =
          host.loop().schedule(host.monotonicNanos() + FINISH_DELAY_NANOS.get(), this::overdue);
    }
    return true;
  }

  private void overdue() {
    isOverdue = true;
    host.touch();
  }

  private void endDeferral() {
    if (deferral != null) {
      deferral.cancel();
      deferral = null;
      isOverdue = false;
    }
  }

  /// Proposes the calls that were collected since the last proposal to Raft, as one batch.
  ///
  /// @param unappliedEntries the number of unapplied log entries, of any term
  void propose(long nowNanos, long unappliedEntries, Consumer<RaftEvent> step) {
    if (arrived.isEmpty()) {
      return;
    }
    endDeferral();
    int inherited = Math.clamp(unappliedEntries - appended.size(), 0, Integer.MAX_VALUE / 2);
    List<Proposal> proposals = new ArrayList<>(arrived.size());
    List<Runnable> refusals = new ArrayList<>(0);
    for (NodeCall call : withMergedFinishes(nowNanos)) {
      if (nowNanos >= call.deadlineNanos()) {
        refusals.add(() -> call.answer(ReplicaErrorResponses.TOO_LATE, null));
        continue;
      }
      Result refusal =
          ReplicaErrorResponses.beforeLog(
              machine, call, proposed.size() + appended.size(), this::unapplied, inherited);
      if (refusal != null) {
        refusals.add(() -> call.answer(refusal, null));
        continue;
      }
      Command command =
          new Command(
              descriptor.epoch(),
              call.request().envelope().operation(),
              call.request().operation());
      boolean isRepeated = call instanceof LoggedCall logged && logged.isRepeated();
      Command logged = isRepeated ? command.asRetry() : inCurrentFormat(command);
      if (call instanceof LoggedCall entry && entry.conclusion() != null) {
        logged = logged.concluding(entry.conclusion());
      }
      call.waitsFor(Wait.LOG, nowNanos);
      proposals.add(new Proposal(++lastId, logged.encode()));
      proposed.add(new Proposed(lastId, call));
    }
    arrived.clear();
    if (!proposals.isEmpty()) {
      step.accept(new RaftEvent.Propose(proposals));
    }
    refusals.forEach(Runnable::run);
  }

  private List<NodeCall> withMergedFinishes(long nowNanos) {
    Transactions transactions = machine.transactions();
    return transactions != null && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? MergedFinishes.merge(arrived, transactions, nowNanos)
        : arrived;
  }

  private Command inCurrentFormat(Command command) {
    if (command.operation() instanceof CatalogChange) {
      return command.trackingPending();
    }
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? command.asRevisedStep().retainingFences()
        : command;
  }

  private Stream<NodeCall> unapplied() {
    return Stream.concat(
        proposed.stream().map(Proposed::call), appended.stream().map(Appended::call));
  }

  void appended(RaftEffect.ProposalAppended event) {
    NodeCall call = next(event.id());
    appended.add(new Appended(event.index(), event.term(), call));
    if (call instanceof LoggedCall logged) {
      logged.appended(event.index(), event.term(), event.time());
    }
  }

  void refused(RaftEffect.ProposalRefused event) {
    NodeCall call = next(event.id());
    switch (event.reason()) {
      case NOT_LEADER, TRANSFERRING ->
          call.answer(ReplicaErrorResponses.notLeader(event.leader()), null);
      case TOO_MUCH_UNCOMMITTED ->
          call.answer(
              new Result.Refused(
                  Result.Reason.OVERLOADED,
                  "the partition's followers are too far behind",
                  50,
                  null),
              null);
    }
  }

  private NodeCall next(long id) {
    Proposed first = proposed.remove();
    if (first.id() != id) {
      throw new IllegalStateException("proposal " + id + " answered before " + first.id());
    }
    return first.call();
  }

  /// Responds to the call that waits for an applied entry, if any.
  void applied(Applier.Applied applied) {
    long index = applied.entry().index();
    while (!appended.isEmpty() && appended.getFirst().index() <= index) {
      Appended first = appended.removeFirst();
      if (first.index() == index && first.term() == applied.entry().term()) {
        if (TransactionLocks.LOCKED.equals(applied.result())) {
          locks.retryLocked(first.call(), () -> resubmit.accept(first.call()));
          continue;
        }
        AppliedStateReader.Guarantee guarantee =
            reader.guarantee(Level.Kind.LINEARIZABLE, () -> answeredBy.holding(index), index);
        Result result = IndexRejection.toResponse(applied.result());
        first.call().answer(result, reader.receipt(first.call(), guarantee, result));
      } else {
        // Another leader's entry has overwritten this write's entry.
        answerUnknown(first.call());
      }
    }
  }

  /// Reports an unknown outcome for all appended writes, because the next leader may still commit
  /// them. A retry with the same operation ID returns the actual outcome.
  void leadershipLost() {
    appended.forEach(waiting -> answerUnknown(waiting.call()));
    appended.clear();
  }

  private static void answerUnknown(NodeCall call) {
    call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED)), null);
  }

  void close() {
    endDeferral();
    arrived.forEach(call -> call.refuse(Result.Reason.DRAINING, "the replica is stopping"));
    arrived.clear();
    proposed.forEach(waiting -> answerUnknown(waiting.call()));
    proposed.clear();
    leadershipLost();
  }
}
