package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Move;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.WriteNumbers;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Defers a client's request to a leaderless replica until the partition's other nodes have
/// supplied what it depends on. The replica first asks whether an earlier attempt at the request
/// was applied ([UndatedWrites]), and then fetches the writes that its session has seen
/// ([SessionPastReads]).
final class LeaderlessRequestGate {
  private final LeaderlessStateMachine machine;
  private final ReplicaHost host;
  private final Leaderless core;
  private final PaxosHost replica;
  private final CounterRetryPromiseStore counterPromises;
  private final RemoteRetryLookups lookups;
  private final PartitionPolls polls;
  private final OperationIdReuseCheck reused;
  private final UndatedWrites undated;
  private final SessionPastReads pastReads;
  private final Consumer<NodeCall> dispatch;
  private final UnsafePutRetryCheck unseen;
  private final StaleAttemptFilter overtaken;
  private final QueriedWrites queried = new QueriedWrites();
  private final Consumer<NodeCall> execute;
  private @Nullable NodeCall compared;
  private @Nullable NodeCall prepared;
  private @Nullable NodeCall released;

  /// Creates the gate for the client requests to one replica.
  ///
  /// @param dispatch runs a deferred call again from the start
  /// @param execute continues a write that has waited while other nodes were asked about its other
  ///   attempts
  LeaderlessRequestGate(
      ReplicaHost host,
      ReplicaMoveTask.Shared shared,
      ItemTransferReader items,
      Consumer<NodeCall> dispatch,
      Consumer<NodeCall> execute) {
    this.machine = shared.machine();
    this.host = host;
    this.core = shared.core();
    this.replica = shared.paxos();
    this.counterPromises = new CounterRetryPromiseStore(host, shared);
    this.lookups = new RemoteRetryLookups(host, shared);
    this.dispatch = dispatch;
    this.polls = new PartitionPolls(host, this::mustBePrompt);
    this.reused = new OperationIdReuseCheck(shared, items);
    this.undated =
        new UndatedWrites(host, polls, core, machine.sequences(), machine.migrationRecords());
    this.unseen = new UnsafePutRetryCheck(host, shared, items, polls);
    this.overtaken = new StaleAttemptFilter(host, shared, lookups, polls);
    this.execute = execute;
    this.pastReads =
        new SessionPastReads(host, machine, core.clock(), replica, polls, this::resume);
    core.antiEntropy().leases().watch(machine::crowdedWrites);
    core.clock().setVerification(host::isClockVerified);
    core.clock()
        .setPartitioned(
            () -> CausalContexts.hasUnreachableNode(replica.terms().descriptor(), host));
    core.clock().setStored(machine.stamps()::latest);
    shared.log().limitTime(core.clock()::last);
    core.setRoundTrip(() -> host.withRoundTrips(0, 1));
    core.setUsedNumbers(
        () ->
            host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
                ? machine.sequences()
                : WriteNumbers.UNKNOWN);
  }

  private boolean mustBePrompt(NodeCall call) {
    return machine.table().quorums().sloppy()
        && call.request().operation() instanceof Operation.Put put
        && put.isUnconditionalWrite()
        && machine.rules().winsByTime(put.value());
  }

  /// Marks the first attempt of a write as delayed if a retry may have overtaken it
  /// ([QueriedWrites]). Returns any other call unchanged.
  NodeCall markIfOvertaken(NodeCall call) {
    return queried.markIfOvertaken(call, host.monotonicNanos());
  }

  /// Wraps the retry of a session's last-writer-wins write, so that its acknowledgment waits until
  /// the session's next write cannot lose to an earlier attempt with a fast clock
  /// ([RetryCommitWait]). Returns any other call unchanged.
  NodeCall withCommitWait(NodeCall call) {
    return call.request().envelope().attempts().ageNanos() > 0
            && call.sessionNeed() != null
            && SessionRequests.needsTimestamp(call, machine.rules().conflict())
            && !replica.terms().needsPaxos(call)
        ? RetryCommitWait.start(host, call, replica.terms(), polls)
        : call;
  }

  /// Wraps a put that a handoff node coordinates, so that the replicas retain their new
  /// deduplication markers until the put is answered. The put may be the retry of a write whose
  /// value the replicas have already replaced, and only such a marker then identifies it as a
  /// duplicate. Returns any other call unchanged.
  NodeCall retainingMarkers(NodeCall call) {
    return !machine.rules().replica()
            && machine.rules().keepsSiblings()
            && call.request().operation() instanceof Operation.Put
        ? new HoldingCall(call, core.antiEntropy().floorHolds().add(call.deadlineNanos()))
        : call;
  }

  private record HoldingCall(NodeCall call, Runnable release) implements DelegatingCall {
    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      release.run();
      call.answer(result, receipt);
    }
  }

  /// Starts the checks that a request needs before it runs, such as asking other nodes for an
  /// earlier attempt. Returns true if the request must not run now, because it waits for such a
  /// check or has already been answered.
  boolean defers(NodeCall call) {
    machine.sequences().recordRequest(call.request().envelope().operation());
    if (call.request().envelope().attempts().ageNanos() > 0) {
      lookups.recordRetry(WriteName.of(call.request().envelope().operation()));
    }
    if (isFromEvictedClient(call)) {
      call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED)), null);
      return true;
    }
    // A handoff node only redirects Paxos calls. Delaying the redirect would make the client retry.
    boolean isRedirected = !machine.rules().replica() && replica.terms().needsPaxos(call);
    return !call.equals(prepared)
        && !isRedirected
        && ((!call.equals(compared) && reused.check(call, () -> resumeCompared(call)))
            || undated.check(call, replica.terms(), finding -> checked(call, finding))
            || pastReads.start(call));
  }

  /// Returns whether this replica cannot tell if a write is a retry, because it may have discarded
  /// its record of the client's write numbers when it considered the client's ID expired. Applies
  /// only to application-assigned operation IDs.
  ///
  /// A clock that jumps ahead can make the replica discard the records of valid clients, whose
  /// writes would then all fail. If a write states the age of its first attempt, this therefore
  /// returns true only if the client's ID has also expired by the current clock.
  private boolean isFromEvictedClient(NodeCall call) {
    OperationId id = call.request().envelope().operation();
    return WriteName.of(id).isOfCaller()
        && machine.sequences().hasExpired(id)
        && (FirstAttemptCheck.isUndated(call) || id.expires().millis() < host.wallMillis());
  }

  /// Rejects a write, and returns true, if this replica may have promised not to execute it and has
  /// since forgotten the promise, for example in a restart. A replica makes that promise when
  /// another node asks it for earlier attempts at the write, because that node may then execute it.
  boolean rejectIfForgotten(NodeCall call) {
    boolean isForgotten = counterPromises.mayBeForgotten(call);
    if (isForgotten) {
      call.answer(FirstAttemptCheck.FORGOTTEN, null);
    }
    return isForgotten;
  }

  /// Starts to check whether other nodes have executed another attempt at a write that is ready to
  /// run. Returns true if such a check is needed; it then resumes or rejects the write.
  boolean holdsWrite(NodeCall call) {
    return !call.equals(released)
        && (overtaken.check(call, this::releaseUnlessUnseen) || checksUnseen(call));
  }

  private boolean checksUnseen(NodeCall call) {
    return FirstAttemptCheck.mayBeRetry(call) && unseen.check(call, () -> release(call));
  }

  private void releaseUnlessUnseen(NodeCall call) {
    if (!checksUnseen(call)) {
      release(call);
    }
  }

  private void release(NodeCall call) {
    released = call;
    execute.accept(call);
    released = null;
  }

  private void checked(NodeCall call, UndatedWrites.Finding finding) {
    if (!finding.isRetry() && mayRepeatAcknowledged(call, finding.missing())) {
      executeIfHarmless(call);
    } else if (!pastReads.start(call)) {
      // Under last-writer-wins, no marker removes a retry that was sent during the check.
      resume(finding.isRetry() || machine.rules().keepsSiblings() ? call : pastReads.delayed(call));
    }
  }

  /// Returns whether the nodes that did not respond to a lookup (`missing`) are enough to have
  /// acknowledged an earlier attempt at this write, so that executing it could apply it twice.
  /// Returns false if a duplicate would be harmless, because the replicas would remove it by its
  /// marker.
  private boolean mayRepeatAcknowledged(NodeCall call, List<NodeId> missing) {
    LeaderlessCapabilities terms = replica.terms();
    if (terms.needsPaxos(call)
        || (call.request().operation() instanceof Operation.Put
            && core.quorumsOverlap(terms.writeQuorum(call)))) {
      return missing.stream().filter(terms.descriptor().replicas()::contains).count()
          >= terms.majority();
    }
    int own = call.request().envelope().quorum();
    return FirstAttemptCheck.deletesLatest(call, machine.rules())
        && copiesAmong(withoutSurplusGuest(missing)) >= (own == 0 ? terms.copies() : own);
  }

  /// Returns `nodes` without the extra node that a replica move adds to the partition (the one that
  /// is joining or leaving), if counting it would overstate the quorum that `nodes` can form. That
  /// is so if `nodes` has both the source and the destination of the move, which never count toward
  /// the same quorum, or if the destination is still copying and so counts toward none.
  private List<NodeId> withoutSurplusGuest(List<NodeId> nodes) {
    Move move = replica.terms().descriptor().peers().move();
    if (move == null || move.resizes() || machine.table().quorums().sloppy()) {
      return nodes;
    }
    boolean precedesCutover =
        move.stage() == Move.Stage.JOINING && machine.identity().cutover().isOpen();
    return precedesCutover || nodes.containsAll(List.of(move.from(), move.to()))
        ? nodes.stream().filter(node -> !node.equals(move.guest())).toList()
        : nodes;
  }

  /// Returns the largest number of the given nodes that count toward the write quorum of one site.
  private long copiesAmong(List<NodeId> nodes) {
    List<NodeId> replicas = replica.terms().descriptor().replicas();
    int perSite = replica.terms().replicaCount();
    long max = 0;
    for (int from = 0; from + perSite <= replicas.size(); from += perSite) {
      List<NodeId> site = replicas.subList(from, from + perSite);
      max =
          Math.max(
              max,
              nodes.stream()
                  .filter(node -> site.contains(node) || !replicas.contains(node))
                  .count());
    }
    return max;
  }

  /// Handles a write of which an unreachable node may already have acknowledged an earlier attempt:
  /// executes it if repeating it is harmless, and otherwise rejects it. Only a delete can be
  /// harmless, and only if every value that it removes was written before its first attempt.
  private void executeIfHarmless(NodeCall call) {
    SessionNeed session = call.sessionNeed();
    if (!(call.request().operation() instanceof Operation.Delete delete)
        || replica.terms().needsPaxos(call)
        || !machine.rules().keepsSiblings()
        || (session != null && session.mark() == null)) {
      call.answer(FirstAttemptCheck.NEEDS_AGE, null);
      return;
    }
    QuorumRounds.Goal readers = replica.terms().deleteReaders(call, replica.rounds());
    new DeleteViews(host, core, replica.terms(), replica.rounds(), this::deleteIfConverged)
        .read(call, delete.encodedKey(), readers);
  }

  private void deleteIfConverged(NodeCall call) {
    Frontier converged = core.antiEntropy().collectable();
    if (call instanceof DeleteViews.ViewedDelete viewed
        && viewed.view().live().stream().allMatch(value -> converged.covers(value.dot()))
        && viewed.view().seen().coversAll(SessionRequests.past(call, machine.rules().conflict()))) {
      resume(call);
    } else {
      call.answer(FirstAttemptCheck.NEEDS_AGE, null);
    }
  }

  private void resumeCompared(NodeCall call) {
    compared = call;
    dispatch.accept(call);
    compared = null;
  }

  private void resume(NodeCall call) {
    prepared = call;
    dispatch.accept(call);
    prepared = null;
  }

  /// Handles a peer's message before the leaderless protocol receives it, and returns true if the
  /// protocol must not receive it now. That applies to the messages of polls ([PartitionPolls]),
  /// even finished ones, and to a lookup that must be logged before it is answered.
  boolean receive(NodeId from, LeaderlessMessage message, Runnable redeliver) {
    if (message instanceof LeaderlessMessage.RetryLookupRequest query
        && machine.rules().conflict() == ConflictPolicy.LAST_WRITER_WINS) {
      queried.add(query.name(), host.monotonicNanos());
    }
    long id =
        switch (message) {
          case LeaderlessMessage.ItemResponse response -> response.id();
          case LeaderlessMessage.RetryLookupRequest request -> request.id();
          case LeaderlessMessage.RetryLookupResponse response -> response.id();
          default -> 0;
        };
    if (id < PartitionPolls.FIRST_ID) {
      return id < QuorumRounds.FIRST_ID
          && message instanceof LeaderlessMessage.RetryLookupRequest lookup
          && (counterPromises.withholds(lookup) || lookups.defers(from, lookup, redeliver));
    }
    if (message instanceof LeaderlessMessage.RetryLookupRequest request) {
      undated.respond(from, request);
    } else {
      polls.responded(from, id, message);
    }
    return true;
  }

  /// Dispatches the calls that wait for other nodes again, because the replica has stopped or
  /// entered another epoch, so that their queries are no longer valid.
  void restart() {
    polls.cancel().forEach(dispatch);
  }
}
