package dev.gamut.replication.paxos;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A proposer's state for one key: the queued operations, and the round in progress.
final class PaxosKeyRound {
  enum Phase {
    IDLE,
    PREPARE,
    CHOOSE,
    ACCEPT_HERE,
    ACCEPT,
    COMMIT_HERE,
    PAUSE
  }

  /// Whose proposal a round decides: the operation's own, one that changes nothing, or another
  /// proposer's.
  enum Aim {
    OWN,
    NOTHING,
    ANOTHERS
  }

  static final class Operation {
    final long id;
    final boolean needsViews;
    final boolean isRead;
    boolean proposed;

    Operation(PaxosEvent.Begin begun) {
      this.id = begun.operation();
      this.needsViews = begun.needsViews();
      this.isRead = begun.isRead();
    }
  }

  final Bytes name;
  final ArrayDeque<Operation> operations = new ArrayDeque<>();

  /// The ballot that this proposer decided last, unless another is known to have intervened.
  @Nullable Ballot lastDecided;

  Ballot highest = Ballot.NONE;
  long id;
  Phase phase = Phase.IDLE;
  Aim aim = Aim.OWN;
  Ballot ballot = Ballot.NONE;
  Ballot after = Ballot.NONE;
  Bytes proposal = Bytes.EMPTY;
  final Map<NodeId, PaxosMessage.Promise> promises = new TreeMap<>();
  final List<NodeId> accepted = new ArrayList<>(3);

  /// The acceptors that are missing the decision that this round continues.
  final Set<NodeId> lacking = new TreeSet<>();

  int refusals;

  /// Whether another proposer has interfered since this one last had no operation for the key.
  boolean isContended;

  /// When the latest prepare phase started.
  long preparedAtNanos;

  /// How long the latest successful prepare phase took.
  long roundTripNanos;

  /// Whether the round is void because the set of acceptors has changed.
  boolean isVoid;

  long dueNanos;

  PaxosKeyRound(Bytes name) {
    this.name = name;
  }

  /// Returns whether the next operation must not continue the previous decision. A read would
  /// propose that nothing changes, which a competing proposer would have to finish or preempt.
  boolean needsPromises() {
    Operation next = operations.getFirst();
    return next.needsViews || (next.isRead && isContended);
  }

  /// Starts another round.
  void renew(long round, Ballot next, Ballot continued) {
    id = round;
    ballot = next;
    after = continued;
    highest = next.compareTo(highest) > 0 ? next : highest;
    isVoid = false;
    promises.clear();
    accepted.clear();
    lacking.clear();
  }

  /// Returns the message to which an acceptor has yet to respond in this phase; null for none.
  @Nullable PaxosMessage messageTo(NodeId acceptor, NodeId self) {
    return switch (phase) {
      case PREPARE ->
          promises.containsKey(acceptor) ? null : new PaxosMessage.Prepare(id, name, ballot);
      case ACCEPT_HERE -> acceptor.equals(self) ? accept() : null;
      case ACCEPT -> accepted.contains(acceptor) ? null : accept();
      case COMMIT_HERE -> acceptor.equals(self) ? commit() : null;
      case IDLE, CHOOSE, PAUSE -> null;
    };
  }

  private PaxosMessage accept() {
    return new PaxosMessage.Accept(id, name, ballot, after, proposal);
  }

  PaxosMessage commit() {
    return new PaxosMessage.Commit(id, name, ballot, proposal);
  }

  /// Returns the latest proposal that may have been decided but is not known to be, and so must be
  /// finished first. Proposals accepted before the latest known decision are settled: the proposer
  /// of that decision had a quorum of promises, and would have finished them.
  PaxosMessage.@Nullable Promise proposalInDoubt() {
    Ballot committed = Ballot.NONE;
    for (PaxosMessage.Promise promise : promises.values()) {
      Ballot known = promise.state().committed();
      committed = known.compareTo(committed) > 0 ? known : committed;
    }
    PaxosMessage.Promise latest = null;
    for (PaxosMessage.Promise promise : promises.values()) {
      Ballot accepted = promise.state().accepted();
      Ballot floor = latest == null ? committed : latest.state().accepted();
      if (accepted.compareTo(floor) > 0) {
        latest = promise;
      }
    }
    return latest;
  }

  /// Discards promises that report a proposal as in doubt although another acceptor knows that it
  /// is settled everywhere. They predate the settlement, and that acceptor may since have discarded
  /// the outcome. Their senders are asked again.
  void discardOutdatedPromises() {
    long settledBelow = 0;
    for (PaxosMessage.Promise promise : promises.values()) {
      settledBelow = Math.max(settledBelow, promise.settledBelow());
    }
    long below = settledBelow;
    promises
        .values()
        .removeIf(
            promise ->
                promise.state().isInDoubt()
                    && BallotFloor.isBelow(promise.state().accepted(), below));
  }

  /// Returns the views of the item that came with the promises.
  List<PaxosEffect.View> views() {
    List<PaxosEffect.View> views = new ArrayList<>(promises.size());
    promises.forEach((by, promise) -> views.add(new PaxosEffect.View(by, promise.view())));
    return views;
  }

  /// Returns the effect that asks the caller to choose a proposal.
  PaxosEffect choose(List<PaxosEffect.View> views) {
    phase = Phase.CHOOSE;
    dueNanos = Long.MAX_VALUE;
    Operation operation = operations.getFirst();
    return new PaxosEffect.Choose(operation.id, name, views, operation.proposed);
  }

  /// Returns the effect that reports an operation's outcome once the round is decided.
  PaxosEffect outcome(long operation) {
    List<NodeId> by = List.copyOf(accepted);
    return aim == Aim.OWN
        ? new PaxosEffect.Decided(operation, by)
        : new PaxosEffect.NothingDecided(operation, by);
  }

  boolean isAccepting() {
    return phase == Phase.ACCEPT_HERE || phase == Phase.ACCEPT;
  }

  /// Returns whether the round is in a phase that a rejection aborts.
  boolean isAbortable() {
    return phase == Phase.PREPARE || isAccepting();
  }

  /// Returns whether this round continues a decision that some acceptors have reported missing, so
  /// that it may never reach a quorum.
  ///
  /// Silence is not enough: if a round trip takes longer than the resend interval, every
  /// continuation would be abandoned, and an operation that proposes no change would never finish.
  boolean isStuck() {
    return isAccepting() && !after.equals(ballot) && !lacking.isEmpty();
  }

  /// Records that an acceptor is missing the decision that this round continues, and returns
  /// whether the round definitely cannot succeed.
  boolean isStuck(NodeId lacks, NodeId self, Acceptors acceptors) {
    lacking.add(lacks);
    List<NodeId> left = new ArrayList<>(acceptors.asked());
    left.removeAll(lacking);
    return isStuck() && (lacks.equals(self) || !acceptors.isQuorum(left));
  }
}
