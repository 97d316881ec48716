package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ProtocolEventProcessor;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.Acceptors;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosConfig;
import dev.gamut.replication.paxos.PaxosEffect;
import dev.gamut.replication.paxos.PaxosEvent;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.replication.paxos.Proposer;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Coordinates the conditional writes and linearizable reads of a leaderless partition with per-key
/// Paxos (`docs/internals/protocols/paxos.md`). This replica is the proposer. A proposed write
/// supersedes exactly the values that the proposer has read.
final class PaxosCoordinator extends ProtocolEventProcessor<PaxosEvent> {
  private static final long MILLI = 1_000_000;
  private static final long SETTLE_RETRY_MILLIS_MAX = 10_000;

  private static final Result.Refused ISOLATED =
      Result.Refused.forNow(
          Result.Reason.QUORUM_NOT_REACHED, "this node cannot reach a majority of the replicas");

  private final ReplicaHost host;
  private final PaxosHost replica;
  private final MergeRules rules;
  private final Proposer proposer;
  private final DecisionWriteBack writeBack;
  private final Map<Long, PaxosOperation> attempts = new LinkedHashMap<>();

  /// The keys whose undecided Paxos proposal this replica is completing ([#complete]). Each maps to
  /// the ballot that the local acceptor has yet to see committed, or to [Ballot#NONE] once it has.
  private final Map<Bytes, Ballot> completing = new HashMap<>();

  private Loop.@Nullable Timer timer;
  private long lastId;
  private boolean closed;

  /// Creates the Paxos proposer of one replica.
  ///
  /// @param origin the origin of this replica's dots and ballots
  PaxosCoordinator(
      ReplicaHost host, Acceptors acceptors, long origin, MergeRules rules, PaxosHost replica) {
    this.host = host;
    this.replica = replica;
    this.rules = rules;
    this.writeBack = new DecisionWriteBack(host.self(), replica);
    this.proposer =
        new Proposer(host.self(), acceptors, origin, PaxosConfig.defaults(), host.seed());
  }

  /// Starts a client's conditional write or linearizable read.
  ///
  /// The operation must see all acknowledged unconditional writes. The items that a majority
  /// returns with its promises usually contain them. A quorum read runs first if more replicas than
  /// a majority are needed, or if the proposer can skip the prepare phase.
  void start(NodeCall call, Bytes encodedKey) {
    LeaderlessCapabilities terms = replica.terms();
    if (!replica.rounds().reaches(terms.majority())) {
      call.answer(ISOLATED, null);
      return;
    }
    PaxosOperation attempt = new PaxosOperation(encodedKey, call);
    long id = ++lastId;
    attempts.put(id, attempt);
    attempt.deadlineTimer = host.loop().schedule(call.deadlineNanos(), () -> expired(id));
    boolean isRead = ConditionEvaluator.isRead(call);
    QuorumRounds.Goal readers = terms.decisionReaders(isRead);
    boolean mayLackWrites = terms.mayLackWrites(replica.rounds());
    if (readers.wanted() > terms.majority()
        || (mayLackWrites && !isRead && proposer.mayContinue(encodedKey))) {
      replica.rounds().read(encodedKey, readers, call.deadlineNanos(), read -> afterRead(id, read));
    } else {
      boolean needsViews = mayLackWrites || (isRead && !terms.table().quorums().conditionalOnly());
      prepare(call, attempt, new PaxosEvent.Begin(id, encodedKey, needsViews, isRead));
    }
  }

  /// Starts an operation's Paxos round. For a session's request, it first reads the local item,
  /// which contains the writes that the session has seen. The items that arrive with the promises
  /// might lack those writes, because that majority need not include this replica.
  private void prepare(NodeCall call, PaxosOperation attempt, PaxosEvent.Begin begin) {
    if (call.sessionNeed() == null || replica.terms().table().quorums().conditionalOnly()) {
      step(begin);
      return;
    }
    replica.item(
        attempt.encodedKey,
        item -> {
          attempt.read = item;
          if (attempt.call != null) {
            step(begin);
          }
        });
  }

  private void afterRead(long id, QuorumRounds.Round read) {
    PaxosOperation attempt = attempts.get(id);
    if (attempt == null) {
      return;
    }
    if (read.reached() == QuorumRounds.Reached.NONE) {
      attempts.remove(id);
      attempt.answer(replica, replica.terms().tooFewReaders(), List.of());
      return;
    }
    if (read.reached() == QuorumRounds.Reached.REQUIRED) {
      attempt.level = Level.Kind.EVENTUAL;
    }
    attempt.read = read.merged();
    step(new PaxosEvent.Begin(id, attempt.encodedKey, ConditionEvaluator.isRead(attempt.call)));
  }

  private void start(long id, PaxosOperation attempt) {
    attempts.put(id, attempt);
    step(new PaxosEvent.Begin(id, attempt.encodedKey));
  }

  /// If no majority of replicas is reachable, rejects the calls that have not proposed a write, so
  /// that their clients can try another node.
  void rejectIfIsolated() {
    if (attempts.isEmpty() || replica.rounds().reaches(replica.terms().majority())) {
      return;
    }
    new LinkedHashMap<>(attempts)
        .forEach(
            (id, attempt) -> {
              if (attempt.call != null && attempt.version == null && attempts.remove(id, attempt)) {
                attempt.answer(replica, ISOLATED, List.of());
                step(new PaxosEvent.Cancel(id));
              }
            });
  }

  /// Determines the outcome of a proposal to which this replica assigned a dot, typically before a
  /// restart.
  void resume(Bytes encodedKey, Version version) {
    PaxosOperation attempt = new PaxosOperation(encodedKey, null);
    attempt.version = version;
    start(++lastId, attempt);
  }

  /// Runs a Paxos round on a key so that any undecided proposal for it is completed or superseded,
  /// and then runs `done`.
  void decide(Bytes encodedKey, Runnable done) {
    PaxosOperation attempt = new PaxosOperation(encodedKey, null);
    attempt.done = done;
    start(++lastId, attempt);
  }

  /// Runs rounds for a key until this replica's acceptor has committed `accepted` or a later
  /// ballot.
  ///
  /// Callers share one operation per key, which ends without a proposal once that ballot is
  /// committed. Needless proposals must be avoided: each leaves the other acceptors undecided for a
  /// round trip, so that their replicas would start rounds of their own.
  void complete(Bytes encodedKey, Ballot accepted) {
    Ballot awaited = completing.get(encodedKey);
    if (awaited == null || awaited.compareTo(accepted) < 0) {
      completing.put(encodedKey, accepted);
    }
    if (awaited == null) {
      startCompletion(encodedKey);
    }
  }

  private void startCompletion(Bytes encodedKey) {
    PaxosOperation attempt = new PaxosOperation(encodedKey, null);
    attempt.isCompletion = true;
    // An acceptor that has meanwhile accepted a higher ballot is still in doubt afterward.
    attempt.done = () -> startCompletion(encodedKey);
    start(++lastId, attempt);
  }

  /// Called when this replica's acceptor has applied a commit.
  void committed(Bytes encodedKey, Ballot ballot) {
    completing.computeIfPresent(
        encodedKey, (_, awaited) -> awaited.compareTo(ballot) <= 0 ? Ballot.NONE : awaited);
  }

  boolean isIdle() {
    return attempts.isEmpty();
  }

  /// Switches to a new set of acceptors.
  void reconfigure(Acceptors acceptors) {
    writeBack.reconfigure();
    feedAfter(
        () -> {
          List<PaxosEffect> effects = new ArrayList<>();
          proposer.reconfigure(acceptors, now(), effects);
          effects.forEach(this::execute);
        });
  }

  void received(NodeId from, PaxosMessage.Answer answer) {
    if (answer instanceof PaxosMessage.Committed) {
      writeBack.committed(from, answer.id());
    }
    step(new PaxosEvent.Received(from, answer));
  }

  /// Notifies the proposer that the local acceptor rejects all ballots below this round.
  void raised(long refusedBelow) {
    step(new PaxosEvent.Raised(refusedBelow));
  }

  private void step(PaxosEvent event) {
    if (!closed) {
      feed(event);
    }
  }

  @Override
  public void process(PaxosEvent event) {
    List<PaxosEffect> effects = new ArrayList<>();
    proposer.step(event, now(), effects);
    effects.forEach(this::execute);
  }

  private Now now() {
    return host.now();
  }

  private void execute(PaxosEffect effect) {
    switch (effect) {
      case PaxosEffect.Send(NodeId to, PaxosMessage message) -> {
        if (to.equals(host.self())) {
          replica.sendToLocalAcceptor(message);
        } else {
          replica.send(to, message);
        }
      }
      case PaxosEffect.Choose choose -> collectViews(choose);
      case PaxosEffect.Decided(long id, List<NodeId> accepted) -> decided(id, accepted);
      case PaxosEffect.NothingDecided(long id, List<NodeId> accepted) ->
          nothingDecided(id, accepted);
      case PaxosEffect.SetTimer(long atNanos) -> {
        Loop.Timer old = timer;
        timer = host.loop().schedule(atNanos, () -> step(new PaxosEvent.TimerFired()));
        if (old != null) {
          old.cancel();
        }
      }
    }
  }

  /// Collects the key's items from the replicas' promises, and chooses what to propose. A round
  /// that skipped the prepare phase has no promises, and uses the local item instead. That item is
  /// current, because a round skips the phase only if this replica made the key's last decision.
  private void collectViews(PaxosEffect.Choose choose) {
    if (choose.views().isEmpty()) {
      replica.item(choose.key(), item -> choose(choose, Map.of(host.self(), item)));
      return;
    }
    Map<NodeId, Item> views = new LinkedHashMap<>();
    choose.views().forEach(view -> views.put(view.from(), ItemWriter.decode(view.bytes())));
    choose(choose, views);
  }

  private void choose(PaxosEffect.Choose choose, Map<NodeId, Item> views) {
    long id = choose.operation();
    expireIfLate(id);
    PaxosOperation attempt = attempts.get(id);
    if (attempt == null) {
      step(new PaxosEvent.Finish(id));
      return;
    }
    if (attempt.isCompletion && completing.remove(attempt.encodedKey, Ballot.NONE)) {
      finish(id);
      return;
    }
    writeBack.forget(attempt);
    attempt.setView(views);
    if (proposer.isVoid(id)) {
      // The round restarts whatever is proposed. A dot assigned here would not be logged.
      proposeNoChange(id, attempt);
      return;
    }
    evaluate(choose, attempt, List.copyOf(views.keySet()));
  }

  private void evaluate(
      PaxosEffect.Choose choose, PaxosOperation attempt, List<NodeId> responders) {
    long id = choose.operation();
    Item known = attempt.view;
    Item merged = rules.settle(known);
    Item visible = merged.at(host.wallMillis());
    Version assigned = attempt.version;
    NodeCall call = attempt.call;
    if (call != null && assigned == null && isIdReused(call, merged)) {
      attempt.answer(
          replica,
          ConditionEvaluator.rejection(call, LeaderlessEffect.Reason.ID_REUSED),
          responders);
      finish(id);
      return;
    }
    Version applied =
        assigned != null && merged.seen().covers(assigned.dot())
            ? decided(attempt, assigned, merged)
            : earlierAttemptVersion(attempt, merged);
    if (applied != null && assigned != null && !applied.dot().equals(assigned.dot())) {
      attempt.earlier = applied;
      proposeNoChange(id, attempt);
    } else if (applied != null) {
      if (assigned != null && merged.seen().covers(assigned.dot())) {
        settle(attempt.encodedKey, assigned, known);
      }
      acknowledge(attempt, applied, responders);
      finish(id);
    } else if (call != null
        && ConditionEvaluator.isConditionSatisfied(call, rules.shown(visible))) {
      propose(id, attempt, call, merged);
    } else if (choose.views().isEmpty() || !ConditionEvaluator.isRead(call)) {
      // A write is rejected only once no proposal of any of its attempts can be decided.
      proposeNoChange(id, attempt);
    } else {
      if (replica.terms().table().quorums().sloppy() && !attempt.seesConditionalWrite()) {
        attempt.level = Level.Kind.EVENTUAL;
      }
      writeBack.respondAfterRepair(
          attempt, ConditionEvaluator.readResult(call, rules.shown(visible)), responders);
      finish(id);
    }
  }

  /// Acknowledges a write that another proposer, or an earlier attempt, has decided.
  private void acknowledge(PaxosOperation attempt, Version version, List<NodeId> answered) {
    if (attempt.view.seen().covers(version.dot())) {
      writeBack.respondAfterRepair(
          attempt, new Result.Written(new Outcome.Applied(version)), answered);
    } else {
      // The client's retry looks the write up, and waits until enough replicas have it.
      attempt.answer(replica, ConditionEvaluator.timeoutResult(true), answered);
    }
  }

  /// Stores a write that this replica proposed, and that another proposer has completed. It does
  /// not wait for anti-entropy, because the only replica that has applied the write could lose its
  /// data, leaving a permanent gap in this replica's dots. If the item's timestamp is too far in
  /// the future, tries again later.
  private void settle(Bytes encodedKey, Version assigned, Item known) {
    long waitMillis = Math.min(replica.aheadMillis(known.time()), SETTLE_RETRY_MILLIS_MAX);
    if (waitMillis <= 0) {
      replica.settle(encodedKey, assigned.dot(), known);
    } else {
      long atNanos = host.monotonicNanos() + waitMillis * MILLI;
      var _ = host.loop().schedule(atNanos, () -> resume(encodedKey, assigned));
    }
  }

  /// Returns whether a different write has used the call's operation ID. This is checked in each
  /// round, because such a write may have arrived since the previous one.
  private boolean isIdReused(NodeCall call, Item merged) {
    return replica.isIdReused(call) || ConditionEvaluator.isIdReused(call, merged);
  }

  /// Returns the version that another attempt of this write produced, or null. That attempt may
  /// have been applied after this one arrived, and may already be superseded.
  private @Nullable Version earlierAttemptVersion(PaxosOperation attempt, Item merged) {
    if (attempt.earlier != null) {
      return attempt.earlier;
    }
    Version stored = ConditionEvaluator.earlierAttemptVersion(attempt.call, merged);
    return stored == null ? replica.appliedVersion(attempt) : stored;
  }

  /// Returns the version with which an operation's write was decided. An operation can make several
  /// proposals, which have the same dot but different timestamps, and any of them may be the one
  /// that was decided.
  private Version decided(PaxosOperation attempt, Version assigned, Item merged) {
    Item.Sibling sibling = merged.sibling(assigned.dot());
    Version known = sibling == null ? replica.appliedVersion(attempt) : sibling.version();
    return known != null && known.dot().equals(assigned.dot()) ? known : assigned;
  }

  /// Proposes a Paxos value that leaves the key unchanged. Deciding it ensures that no earlier,
  /// undecided proposal can take effect later.
  private void proposeNoChange(long id, PaxosOperation attempt) {
    TransferredItem unchanged = TransferredItem.of(attempt.encodedKey, attempt.view);
    step(
        new PaxosEvent.ProposeNothing(
            id, new LeaderlessLogRecord.Merge(List.of(unchanged)).encode()));
  }

  private void propose(long id, PaxosOperation attempt, NodeCall call, Item merged) {
    Version assigned = attempt.version;
    if (assigned != null && replica.aheadMillis(merged.time()) > 0) {
      // Adopting that timestamp would block this replica's writes to all keys.
      respondWithTimeout(attempt);
      proposeNoChange(id, attempt);
      return;
    }
    Version version =
        assigned == null
            ? replica.assignVersion(merged.time())
            : replica.renew(assigned.dot(), merged.time());
    if (version == null) {
      attempt.answer(
          replica,
          ConditionEvaluator.rejection(call, LeaderlessEffect.Reason.CLOCK_AHEAD),
          List.of());
      finish(id);
      return;
    }
    attempt.version = version;
    replica.recordConflicts(attempt.encodedKey, attempt.view);
    Value carried = ((Operation.Write) call.request().operation()).carriedValue();
    Value value = carried == null ? Value.TOMBSTONE : carried;
    WriteName name = WriteName.of(call.request().envelope().operation());
    Item.Sibling sibling = new Item.Sibling(version, value, name);
    Write write =
        new Write(attempt.encodedKey, sibling, merged.seen(), replica.markersReplacing(merged));
    writeBack.proposed(attempt, proposer.round(id), write);
    step(new PaxosEvent.Propose(id, new LeaderlessLogRecord.ReplicatedWrite(write).encode()));
  }

  private void finish(long id) {
    attempts.remove(id);
    step(new PaxosEvent.Finish(id));
  }

  private void decided(long id, List<NodeId> accepted) {
    PaxosOperation attempt = attempts.remove(id);
    if (attempt != null && attempt.version != null) {
      writeBack.respondAfterCommit(
          attempt, new Result.Written(new Outcome.Applied(attempt.version)), accepted);
    }
  }

  private void nothingDecided(long id, List<NodeId> accepted) {
    PaxosOperation attempt = attempts.remove(id);
    if (attempt == null) {
      return;
    }
    attempt.done.run();
    Version assigned = attempt.version;
    if (assigned != null) {
      replica.settle(attempt.encodedKey, assigned.dot(), Item.NOTHING);
    }
    Version earlier = attempt.earlier;
    if (earlier == null) {
      Item visible = rules.shown(rules.settle(attempt.view).at(host.wallMillis()));
      attempt.answer(replica, ConditionEvaluator.readResult(attempt.call, visible), accepted);
    } else {
      attempt.holders.clear();
      acknowledge(attempt, earlier, accepted);
    }
  }

  private void respondWithTimeout(PaxosOperation attempt) {
    attempt.answer(replica, ConditionEvaluator.timeoutResult(attempt.version != null), List.of());
  }

  /// Times out an operation whose deadline has passed. Its timer is not enough, because after a
  /// process pause a response can arrive before the timer fires.
  private void expireIfLate(long id) {
    PaxosOperation attempt = attempts.get(id);
    NodeCall call = attempt == null ? null : attempt.call;
    if (call != null && host.monotonicNanos() >= call.deadlineNanos()) {
      expired(id);
    }
  }

  /// Responds to an operation with a timeout. If it has assigned a dot, its Paxos rounds continue,
  /// because the dot remains a gap in the frontier until its outcome is known.
  private void expired(long id) {
    PaxosOperation attempt = attempts.get(id);
    if (attempt == null || attempt.call == null) {
      return;
    }
    respondWithTimeout(attempt);
    if (attempt.version == null) {
      attempts.remove(id);
      step(new PaxosEvent.Cancel(id));
    }
  }

  void close() {
    closed = true;
    if (timer != null) {
      timer.cancel();
    }
    attempts.values().forEach(this::respondWithTimeout);
    attempts.clear();
  }
}
