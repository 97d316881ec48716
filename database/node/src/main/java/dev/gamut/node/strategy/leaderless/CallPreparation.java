package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.Leaderless;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Defers a call while this replica asks the other nodes of the partition for what the call depends
/// on: its earlier attempts ([UndatedWrites]), and then its session's past ([SessionPastReads]).
final class CallPreparation {
  private final LeaderlessStateMachine machine;
  private final PaxosHost replica;
  private final PartitionPolls polls;
  private final UndatedWrites undated;
  private final SessionPastReads pastReads;
  private final Consumer<NodeCall> dispatch;
  private @Nullable NodeCall prepared;

  /// @param dispatch runs a deferred call again
  CallPreparation(
      ReplicaHost host,
      LeaderlessStateMachine machine,
      Leaderless core,
      PaxosHost replica,
      Consumer<NodeCall> dispatch) {
    this.machine = machine;
    this.replica = replica;
    this.dispatch = dispatch;
    this.polls = new PartitionPolls(host);
    this.undated = new UndatedWrites(polls, core, machine.sequences(), machine.copyRecords());
    this.pastReads = new SessionPastReads(host, machine, replica, polls, this::resume);
  }

  /// Returns whether a call must wait, and if so, starts its preparation.
  boolean defers(NodeCall call) {
    // A handoff node only redirects these calls. A delay would make the client retry them first.
    boolean isRedirected = !machine.rules().replica() && replica.terms().isDecided(call);
    return !call.equals(prepared)
        && !isRedirected
        && (undated.check(call, replica.terms().descriptor(), isRetry -> checked(call, isRetry))
            || pastReads.start(call));
  }

  private void checked(NodeCall call, boolean isRetry) {
    if (isRetry || !pastReads.start(call)) {
      resume(call);
    }
  }

  private void resume(NodeCall call) {
    prepared = call;
    dispatch.accept(call);
    prepared = null;
  }

  /// Consumes a message of a poll, even a late one. Returns false for any other message.
  boolean receive(NodeId from, LeaderlessMessage message) {
    long id =
        switch (message) {
          case LeaderlessMessage.ItemResponse response -> response.id();
          case LeaderlessMessage.RetryLookupRequest request -> request.id();
          case LeaderlessMessage.RetryLookupResponse response -> response.id();
          default -> 0;
        };
    if (id < PartitionPolls.FIRST_ID) {
      return false;
    }
    if (message instanceof LeaderlessMessage.RetryLookupRequest request) {
      undated.respond(from, request);
    } else {
      polls.responded(from, id, message);
    }
    return true;
  }

  /// Runs the deferred calls again, because the replica has stopped or entered another epoch.
  void restart() {
    polls.cancel().forEach(dispatch);
  }
}
