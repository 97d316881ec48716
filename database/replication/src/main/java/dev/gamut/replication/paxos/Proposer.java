package dev.gamut.replication.paxos;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.RandomSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The Paxos proposer, which lets any replica decide the changes of a key one at a time. It repeats
/// Paxos (Lamport 2001) for each key, as CASPaxos does (Rystsov 2018), and adds a commit phase that
/// writes the decision into the item, as Cassandra does.
///
///     prepare   collect promises from a quorum, and first finish any proposal that is in doubt
///     choose    let the caller choose a proposal, based on what the quorum holds
///     accept    store the proposal locally, so that a crash cannot reuse its dot, then on a quorum
///     commit    send the decision to all acceptors, and report a write once it is applied locally
///
/// An operation takes two round trips, or one if this proposer made the key's previous decision. A
/// proposer that meets a higher ballot retries after a randomized backoff.
///
/// Once an operation has proposed, it may have been decided until the opposite is decided. Its
/// outcome is looked up in what a quorum holds, and it is reported as failed only after a proposal
/// that changes nothing has been decided at a higher ballot.
///
/// Further rules:
///
/// - The backoff range doubles with each consecutive rejection, up to `backoffNanosMax` or four
///   times the duration of the key's last prepare phase, whichever is longer. A competitor needs up
///   to three round trips without interruption, so a fixed limit would cause a livelock between
///   distant replicas. They can still preempt each other for a few seconds.
/// - A proposal is logged as soon as its dot is assigned, even if the journal is full, so that a
///   crash cannot lose that dot and retain later ones. A round that a change of acceptors has
///   invalidated receives no dot.
/// - The proposals of one attempt share a dot but not a timestamp. The client receives the
///   timestamp of the decided one.
/// - An acceptor repeats a lost promise for the same ballot. If it rejects a request only because
///   it lags, the proposer continues unless too many do so.
/// - A slow continuation returns to the prepare phase only if some acceptor has rejected it.
/// - A read decides a proposal without changes only if it consulted its own replica alone.
/// - A proposer that reaches no majority rejects new operations.
/// - Before cluster version 1, acceptors ignore proposals more than 500 ms ahead of their clock,
///   which can block the key until that time. A proposer that meets one when it retries reports an
///   unknown outcome.
///
/// See `docs/internals/protocols/paxos.md`.
public final class Proposer {
  /// Keys whose last ballot is remembered, so that the next operation needs one round trip.
  private static final Limit KEYS_MAX = new Limit("paxos.cached-keys", 10_000, 0, 3);

  /// The backoff can grow to this many round trips. A competing proposer needs up to three without
  /// interruption: to prepare, to finish a proposal that is in doubt, and to decide its own.
  private static final int BACKOFF_ROUND_TRIPS = 4;

  /// A longer prepare phase includes an outage or a pause, which must not prolong the backoff.
  private static final long ROUND_TRIP_NANOS_MAX = 2_000_000_000L;

  private static final RarePath PREPARE_AGAIN = new RarePath("paxos.prepare-again");
  private static final RarePath PREEMPTED = new RarePath("paxos.preempted");

  private final NodeId self;
  private Acceptors acceptors;
  private final long proposer;
  private final PaxosConfig config;
  private final RandomSource entropy;

  /// The state of each key with operations or a remembered ballot. Idle keys are in LRU order.
  private final LinkedHashMap<Bytes, PaxosKeyRound> keys = new LinkedHashMap<>();

  /// Exceeds the rounds of all evicted keys, so that no ballot is used for two proposals.
  private long unusedRound;

  private final Map<Long, PaxosKeyRound> byRound = new LinkedHashMap<>();
  private final Map<Long, PaxosKeyRound> byOperation = new HashMap<>();
  private long lastId;

  /// The local acceptor rejects ballots whose round is below this.
  private long floor;

  /// When the outstanding timer fires.
  private long timerNanos = Long.MAX_VALUE;

  /// The time of the current step.
  private Now now = new Now(0, 0);

  private List<PaxosEffect> effects = List.of();

  /// @param origin this replica's origin, which makes its ballots unique
  /// @param seed must differ between starts; it determines backoffs, round ids and proposer ids
  public Proposer(NodeId self, Acceptors acceptors, long origin, PaxosConfig config, long seed) {
    this.self = self;
    this.acceptors = acceptors;
    this.config = config;
    this.entropy = RandomSource.seeded(seed);
    this.lastId = entropy.nextLong() >>> 8;
    this.proposer = Ballot.newProposer(origin, entropy);
  }

  public void step(PaxosEvent event, Now now, List<PaxosEffect> effects) {
    start(now, effects);
    switch (event) {
      case PaxosEvent.Begin begun -> start(begun);
      case PaxosEvent.Propose(long operation, Bytes proposal) ->
          propose(operation, PaxosKeyRound.Aim.OWN, proposal);
      case PaxosEvent.ProposeNothing(long operation, Bytes view) ->
          propose(operation, PaxosKeyRound.Aim.NOTHING, view);
      case PaxosEvent.Finish(long operation) -> finish(operation);
      case PaxosEvent.Cancel(long operation) -> cancel(operation);
      case PaxosEvent.Received(NodeId from, PaxosMessage.Answer answer) -> received(from, answer);
      case PaxosEvent.Raised(long refusedBelow) -> floor = Math.max(floor, refusedBelow);
      case PaxosEvent.TimerFired() -> timerFired();
    }
    end();
  }

  /// Switches to another set of acceptors. Promises and acceptances of the previous set may not be
  /// a quorum of the new one, so every round restarts.
  public void reconfigure(Acceptors next, Now now, List<PaxosEffect> effects) {
    start(now, effects);
    acceptors = next;
    keys.values().forEach(key -> key.lastDecided = null);
    for (PaxosKeyRound key : List.copyOf(byRound.values())) {
      if (key.isAbortable()) {
        prepare(key);
      } else {
        key.isVoid = true;
      }
    }
    end();
  }

  private void start(Now stepNow, List<PaxosEffect> stepEffects) {
    now = stepNow;
    effects = stepEffects;
  }

  /// Releases the effects, which can be large, at the end of a step.
  private void end() {
    effects = List.of();
  }

  private void start(PaxosEvent.Begin begun) {
    PaxosKeyRound key = keys.computeIfAbsent(begun.key(), PaxosKeyRound::new);
    key.operations.add(new PaxosKeyRound.Operation(begun));
    byOperation.put(begun.operation(), key);
    if (key.phase == PaxosKeyRound.Phase.IDLE) {
      next(key);
    }
  }

  /// Starts the first queued operation of a key.
  private void next(PaxosKeyRound key) {
    Ballot held = key.lastDecided;
    Ballot following = held == null || BallotFloor.isBelow(held, floor) ? null : held.following();
    if (held == null || following == null || key.needsPromises() || PREPARE_AGAIN.isTaken()) {
      prepare(key);
      return;
    }
    // No other proposer is known to have intervened. The acceptors reject the round if one has.
    newRound(key, following, held);
    effects.add(key.choose(List.of()));
  }

  private void newRound(PaxosKeyRound key, Ballot ballot, Ballot after) {
    byRound.remove(key.id);
    key.renew(++lastId, ballot, after);
    byRound.put(key.id, key);
  }

  private void prepare(PaxosKeyRound key) {
    key.lastDecided = null;
    long roundMin = Math.max(Math.max(floor, unusedRound), now.wallMillis());
    Ballot ballot = key.highest.next(proposer, roundMin);
    newRound(key, ballot, ballot);
    key.phase = PaxosKeyRound.Phase.PREPARE;
    key.preparedAtNanos = now.monotonicNanos();
    send(key);
  }

  /// Sends the message of the current phase to every acceptor that has not responded.
  private void send(PaxosKeyRound key) {
    due(key, now.monotonicNanos() + config.resendNanos());
    for (NodeId acceptor : acceptors.asked()) {
      PaxosMessage message = key.messageTo(acceptor, self);
      if (message != null) {
        effects.add(new PaxosEffect.Send(acceptor, message));
      }
    }
  }

  private void due(PaxosKeyRound key, long atNanos) {
    key.dueNanos = atNanos;
    ensureTimer(atNanos);
  }

  private void ensureTimer(long atNanos) {
    if (atNanos < timerNanos) {
      timerNanos = atNanos;
      effects.add(new PaxosEffect.SetTimer(atNanos));
    }
  }

  private void received(NodeId from, PaxosMessage.Answer answer) {
    PaxosKeyRound key = byRound.get(answer.id());
    if (key == null) {
      return;
    }
    switch (answer) {
      case PaxosMessage.Promise promise -> promised(key, from, promise);
      case PaxosMessage.Accepted(_, Ballot ballot) -> accepted(key, from, ballot);
      case PaxosMessage.Refused refused -> rejected(key, from, refused);
      case PaxosMessage.Committed(_, Ballot ballot) -> {
        if (key.phase == PaxosKeyRound.Phase.COMMIT_HERE
            && from.equals(self)
            && ballot.equals(key.ballot)) {
          committed(key);
        }
      }
    }
  }

  private void promised(PaxosKeyRound key, NodeId from, PaxosMessage.Promise promise) {
    if (key.phase != PaxosKeyRound.Phase.PREPARE || !promise.ballot().equals(key.ballot)) {
      return;
    }
    key.promises.put(from, promise);
    key.discardOutdatedPromises();
    if (!acceptors.isQuorum(key.promises.keySet())) {
      return;
    }
    measureRoundTrip(key);
    PaxosMessage.Promise doubtful = key.proposalInDoubt();
    if (doubtful == null) {
      effects.add(key.choose(key.views()));
    } else {
      key.isContended = true;
      key.aim = PaxosKeyRound.Aim.ANOTHERS;
      key.proposal = doubtful.state().proposal();
      accept(key);
    }
  }

  private void measureRoundTrip(PaxosKeyRound key) {
    key.roundTripNanos = Math.min(now.monotonicNanos() - key.preparedAtNanos, ROUND_TRIP_NANOS_MAX);
  }

  private void propose(long operation, PaxosKeyRound.Aim aim, Bytes proposal) {
    PaxosKeyRound key = choosing(operation);
    key.aim = aim;
    key.proposal = proposal;
    if (key.isVoid) {
      prepare(key);
      return;
    }
    key.operations.getFirst().proposed |= aim == PaxosKeyRound.Aim.OWN;
    accept(key);
  }

  /// Returns whether an operation's next proposal will be discarded because the acceptors have
  /// changed. The caller is then asked to choose again.
  public boolean isVoid(long operation) {
    return choosing(operation).isVoid;
  }

  /// Returns the id that the messages about an operation's next proposal will have.
  public long round(long operation) {
    return choosing(operation).id;
  }

  /// Returns whether a new operation on a key can probably skip the prepare phase.
  public boolean mayContinue(Bytes key) {
    PaxosKeyRound round = keys.get(key);
    return round != null && (round.lastDecided != null || !round.operations.isEmpty());
  }

  private PaxosKeyRound choosing(long operation) {
    PaxosKeyRound key = byOperation.get(operation);
    if (key == null || key.phase != PaxosKeyRound.Phase.CHOOSE) {
      throw new IllegalStateException("operation " + operation + " has nothing to choose");
    }
    return key;
  }

  /// Starts the accept phase on the local acceptor. A proposal is durable at its proposer before
  /// any other node has it, so that a crash cannot cause its dot to be assigned twice.
  private void accept(PaxosKeyRound key) {
    key.phase = PaxosKeyRound.Phase.ACCEPT_HERE;
    send(key);
  }

  private void accepted(PaxosKeyRound key, NodeId from, Ballot ballot) {
    if (!key.isAccepting() || !ballot.equals(key.ballot) || key.accepted.contains(from)) {
      return;
    }
    key.accepted.add(from);
    boolean here = key.phase == PaxosKeyRound.Phase.ACCEPT_HERE;
    key.phase = PaxosKeyRound.Phase.ACCEPT;
    if (key.refusals == 0 && PREEMPTED.isTaken()) {
      backOff(key);
    } else if (acceptors.isQuorum(key.accepted)) {
      decided(key);
    } else if (here) {
      send(key);
    }
  }

  private void decided(PaxosKeyRound key) {
    for (NodeId acceptor : acceptors.asked()) {
      if (!acceptor.equals(self)) {
        effects.add(new PaxosEffect.Send(acceptor, key.commit()));
      }
    }
    key.refusals = 0;
    if (key.aim == PaxosKeyRound.Aim.NOTHING) {
      reportOutcome(key);
    }
    key.phase = PaxosKeyRound.Phase.COMMIT_HERE;
    send(key);
  }

  private void reportOutcome(PaxosKeyRound key) {
    long done = key.operations.removeFirst().id;
    byOperation.remove(done);
    effects.add(key.outcome(done));
  }

  /// The local replica has applied the decision, so its reads and the next operation see it.
  private void committed(PaxosKeyRound key) {
    if (key.aim == PaxosKeyRound.Aim.OWN) {
      reportOutcome(key);
    }
    key.lastDecided = key.isVoid ? null : key.ballot;
    proceed(key);
  }

  private void proceed(PaxosKeyRound key) {
    if (key.operations.isEmpty()) {
      key.phase = PaxosKeyRound.Phase.IDLE;
      key.isContended = false;
      byRound.remove(key.id);
      key.dueNanos = Long.MAX_VALUE;
      keys.putLast(key.name, key);
      if (KEYS_MAX.isExceededBy(keys.size())) {
        evictOldestKey();
      }
    } else {
      next(key);
    }
  }

  /// Evicts the least recently used idle key. Evicting a recent one would raise `unusedRound`
  /// faster than the wall clock, from which ballot rounds are derived.
  private void evictOldestKey() {
    for (PaxosKeyRound key : keys.values()) {
      if (key.phase == PaxosKeyRound.Phase.IDLE) {
        unusedRound = Math.max(unusedRound, key.ballot.round() + 1);
        keys.remove(key.name);
        return;
      }
    }
  }

  private void finish(long operation) {
    PaxosKeyRound key = choosing(operation);
    key.operations.removeFirst();
    byOperation.remove(operation);
    key.refusals = 0;
    proceed(key);
  }

  private void cancel(long operation) {
    PaxosKeyRound key = byOperation.get(operation);
    if (key != null && key.operations.getFirst().id != operation) {
      byOperation.remove(operation);
      key.operations.removeIf(queued -> queued.id == operation);
    }
  }

  private void rejected(PaxosKeyRound key, NodeId from, PaxosMessage.Refused refused) {
    Ballot promised = refused.promised();
    key.highest = promised.compareTo(key.highest) > 0 ? promised : key.highest;
    if (!key.isAbortable() || !refused.ballot().equals(key.ballot)) {
      return;
    }
    if (promised.compareTo(key.ballot) > 0) {
      if (key.phase == PaxosKeyRound.Phase.PREPARE && !from.equals(self)) {
        measureRoundTrip(key);
      }
      backOff(key);
    } else if (key.isStuck(from, self, acceptors)) {
      // The acceptor only lacks the decision that this round continues, so no backoff is needed.
      prepare(key);
    }
  }

  private void backOff(PaxosKeyRound key) {
    key.lastDecided = null;
    key.isContended = true;
    key.phase = PaxosKeyRound.Phase.PAUSE;
    long limit = Math.max(config.backoffNanosMax(), BACKOFF_ROUND_TRIPS * key.roundTripNanos);
    long most =
        Math.min(
            limit,
            Math.max(config.backoffNanosMin() << key.refusals, key.refusals * key.roundTripNanos));
    key.refusals = Math.min(key.refusals + 1, 16);
    due(key, now.monotonicNanos() + entropy.below(most));
  }

  private void timerFired() {
    timerNanos = Long.MAX_VALUE;
    long next = Long.MAX_VALUE;
    for (PaxosKeyRound key : List.copyOf(byRound.values())) {
      if (now.monotonicNanos() < key.dueNanos) {
        next = Math.min(next, key.dueNanos);
      } else if (key.phase == PaxosKeyRound.Phase.PAUSE || key.isStuck()) {
        prepare(key);
      } else {
        send(key);
      }
    }
    ensureTimer(next);
  }
}
