package dev.gamut.replication.paxos;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Removes an acceptor's Paxos state for keys that are no longer in use. See
/// `docs/internals/protocols/paxos.md`.
///
/// It scans all key states repeatedly; each scan is a *lap*. It raises a floor that rejects old
/// ballots for all keys at once ([BallotFloor]), and has proposals below that floor finished if
/// they are *in doubt* (accepted, but not known to be decided). When a lap finds none, the acceptor
/// is permanently *settled* up to the floor. It asks the other acceptors to settle as far, and
/// drops the states below the round at which all are settled. It pauses while a replica moves.
///
/// Clocks affect only when states are collected, not whether that is safe.
///
/// Safety requires that a proposer discovers every proposal that may have been decided, and treats
/// none as undecided that a later decision has superseded. With P for the rejected rounds and S for
/// the settled ones:
///
/// - A deleted promise is below P, so P rejects every ballot that the promise rejected.
/// - A state without an undecided proposal has applied the decision that followed its acceptance,
///   or a later one. Decisions carry the entire state, and every promise includes the item.
/// - Another acceptor may have a proposal that the deleted decision superseded. It is below S, so
///   that acceptor does not consider it undecided.
/// - One acceptor may report an undecided proposal and settle afterward, while a second responds
///   after deleting its state. Each promise therefore includes S, and the proposer requests any
///   promise with an undecided proposal below it again.
/// - An acceptor that has deleted the continued promise rejects a continuation. A proposer attempts
///   none below its own replica's P.
/// - A late prepare or accept request is below P. A late commit creates no state.
///
/// During a move, the joining replica could copy an undecided proposal from one acceptor, and miss
/// the decision that another had deleted; hence the pause. It adopts the highest floors that it
/// copies. Confirmations from earlier epochs or runs are discarded. Nothing is copied from a lost
/// replica, whose promises matter only as part of a majority whose other members are copied.
public final class AcceptorGarbageCollection {
  private static final long NEVER = Long.MIN_VALUE;

  /// The maximum number of keys whose undecided proposals are being finished concurrently.
  private static final Limit FINISHING_MAX = new Limit("paxos.finishing-keys", 16, 1, 2);

  /// The maximum number of keys in one `Drop` log record.
  private static final Limit DROP_COUNT_MAX = new Limit("paxos.dropped-keys", 512, 1, 2);

  private final GarbageCollectionConfig config;
  private List<NodeId> others = List.of();
  private boolean resting = true;
  private BallotFloor floor = BallotFloor.NONE;

  /// Below this round, this acceptor has no accepted proposal whose outcome it does not know.
  private long settled;

  /// The round below which each other acceptor has reported being settled in this epoch.
  private final Map<NodeId, Long> told = new TreeMap<>();

  /// The acceptors that wait for this one to be settled, and the round that each requested.
  private final Map<NodeId, Long> askedBy = new TreeMap<>();

  /// The keys whose proposals are being finished. Never iterated, so its order does not matter.
  private final Set<Bytes> finishing = new HashSet<>();

  /// The highest promised round at the last sample, and when that sample was taken.
  private long promised;

  private long promisedNanos = NEVER;
  private long lastLap;
  private long endedNanos = NEVER;
  private @Nullable Lap lap;

  /// The time and the effects of the current step.
  private Now now = new Now(0, 0);

  private List<GarbageCollectionEffect> effects = List.of();

  /// One scan of all of the acceptor's key states.
  private static final class Lap {
    final long refusedBelow;
    Bytes from = Bytes.EMPTY;
    boolean asked;

    /// Whether the scan found a proposal below the floor that is not known to be decided.
    boolean doubtful;

    /// Whether the scan found a state that can be dropped only once all acceptors are settled.
    boolean waiting;

    /// The highest promised round among the states that the scan retained.
    long highest;

    Lap(long refusedBelow) {
      this.refusedBelow = refusedBelow;
    }

    void keep(AcceptorState state) {
      highest = Math.max(highest, state.promised().round());
      boolean quiet = BallotFloor.isBelow(state.promised(), refusedBelow);
      doubtful |= isDoubtful(state);
      waiting |= quiet && !state.isInDoubt();
    }

    boolean isDoubtful(AcceptorState state) {
      return state.isInDoubt() && BallotFloor.isBelow(state.accepted(), refusedBelow);
    }
  }

  /// An action that the garbage collector asks its node to perform, in the order of emission.
  public sealed interface GarbageCollectionEffect {
    /// Sends a message to another acceptor. The message may be lost.
    record Send(NodeId to, PaxosMessage.OfFloor message) implements GarbageCollectionEffect {}

    /// Appends to the acceptor's log: a [PaxosMessage.Raise] or a [PaxosMessage.Drop].
    record Log(PaxosMessage message) implements GarbageCollectionEffect {}

    /// Reads the next page of acceptor states, in key order.
    ///
    /// @param from the first key to read; empty for the start
    record Walk(long lap, Bytes from) implements GarbageCollectionEffect {}

    /// Runs Paxos on a key, so that its last accepted proposal or a later one is decided.
    record Finish(Bytes key) implements GarbageCollectionEffect {}
  }

  /// An input to the garbage collector: a tick, a message, or the completion of an effect.
  public sealed interface GarbageCollectionEvent {
    /// A periodic event that paces the collector's reads and log writes.
    ///
    /// @param floor the acceptor's durable floor; a scan sees all states logged before it
    /// @param count the number of key states that the acceptor stores
    record Tick(BallotFloor floor, long count) implements GarbageCollectionEvent {}

    /// The answer to [GarbageCollectionEffect.Walk].
    ///
    /// @param next the key at which the scan continues; null after the last page
    record Walked(long lap, List<Held> states, @Nullable Bytes next)
        implements GarbageCollectionEvent {}

    /// The state of a key.
    record Held(Bytes key, AcceptorState state) {}

    /// The answer to [GarbageCollectionEffect.Finish].
    record Finished(Bytes key) implements GarbageCollectionEvent {}

    record Received(NodeId from, PaxosMessage.OfFloor message) implements GarbageCollectionEvent {}
  }

  public AcceptorGarbageCollection(GarbageCollectionConfig config) {
    this.config = config;
  }

  /// Restarts collection at startup or in a new catalog epoch. Reports from earlier epochs are
  /// discarded, because an acceptor may have been replaced since.
  ///
  /// @param homes the other acceptors
  /// @param moving whether an acceptor is being replaced. Collection then pauses, because the new
  ///   acceptor may not yet have copied the states that would be dropped
  public void reconfigure(List<NodeId> homes, boolean moving) {
    others = List.copyOf(homes);
    resting = moving;
    told.clear();
    askedBy.clear();
    lap = null;
  }

  public void step(
      GarbageCollectionEvent event, Now stepNow, List<GarbageCollectionEffect> stepEffects) {
    now = stepNow;
    effects = stepEffects;
    switch (event) {
      case GarbageCollectionEvent.Tick(BallotFloor durable, long count) -> {
        floor = durable;
        tick(count);
      }
      case GarbageCollectionEvent.Walked(
              long number,
              List<GarbageCollectionEvent.Held> states,
              Bytes next) -> {
        Lap under = lap;
        if (under != null && number == lastLap) {
          walked(under, states);
          proceed(under, next);
        }
      }
      case GarbageCollectionEvent.Finished(Bytes key) -> finishing.remove(key);
      case GarbageCollectionEvent.Received(NodeId from, PaxosMessage.OfFloor message) -> {
        if (!resting && others.contains(from)) {
          received(from, message);
        }
      }
    }
  }

  private void tick(long count) {
    boolean first = endedNanos == NEVER;
    boolean due = first || now.monotonicNanos() - endedNanos >= config.lapNanos();
    if (lap == null && !resting && due && (first || count > 0 || !askedBy.isEmpty())) {
      lap = new Lap(floor.refusedBelow());
      lastLap++;
    }
    if (lap != null && !lap.asked) {
      lap.asked = true;
      effects.add(new GarbageCollectionEffect.Walk(lastLap, lap.from));
    }
  }

  private void walked(Lap under, List<GarbageCollectionEvent.Held> states) {
    long settledBelow = settledEverywhere();
    List<Bytes> dropped = new ArrayList<>();
    for (GarbageCollectionEvent.Held held : states) {
      if (floor.mayDrop(held.state(), settledBelow)) {
        dropped.add(held.key());
        continue;
      }
      under.keep(held.state());
      if (under.isDoubtful(held.state()) && !FINISHING_MAX.isReachedBy(finishing.size())) {
        if (finishing.add(held.key())) {
          effects.add(new GarbageCollectionEffect.Finish(held.key()));
        }
      }
    }
    for (int i = 0; i < dropped.size(); i += DROP_COUNT_MAX.getInt()) {
      List<Bytes> some = dropped.subList(i, Math.min(dropped.size(), i + DROP_COUNT_MAX.getInt()));
      effects.add(new GarbageCollectionEffect.Log(new PaxosMessage.Drop(some, settledBelow)));
    }
  }

  private long settledEverywhere() {
    if (Defect.COLLECT_STATE_UNSETTLED.isPlanted()) {
      return floor.refusedBelow();
    }
    long least = settled;
    for (NodeId other : others) {
      least = Math.min(least, told.getOrDefault(other, 0L));
    }
    return least;
  }

  private void proceed(Lap under, @Nullable Bytes next) {
    if (next != null) {
      under.from = next;
      under.asked = false;
      return;
    }
    lap = null;
    endedNanos = now.monotonicNanos();
    if (!under.doubtful) {
      settled = Math.max(settled, under.refusedBelow);
      tellThoseWhoWait();
    }
    for (NodeId other : others) {
      if (under.waiting && told.getOrDefault(other, 0L) < under.refusedBelow) {
        effects.add(
            new GarbageCollectionEffect.Send(other, new PaxosMessage.Settle(under.refusedBelow)));
      }
    }
    raiseIfQuiet(under);
  }

  private void tellThoseWhoWait() {
    for (Map.Entry<NodeId, Long> waiting : new TreeMap<>(askedBy).entrySet()) {
      if (settled >= waiting.getValue()) {
        askedBy.remove(waiting.getKey());
        effects.add(
            new GarbageCollectionEffect.Send(waiting.getKey(), new PaxosMessage.Settled(settled)));
      }
    }
  }

  /// Raises the floor above the highest round that was promised at the last sample, once that
  /// sample is `quietNanos` old, and then takes a new sample.
  private void raiseIfQuiet(Lap ended) {
    boolean first = promisedNanos == NEVER;
    if (settled < floor.refusedBelow()
        || (!first && now.monotonicNanos() - promisedNanos < config.quietNanos())) {
      return;
    }
    if (promised >= floor.refusedBelow() && promised > 0) {
      raise(promised + 1);
    }
    promised = ended.highest;
    promisedNanos = now.monotonicNanos();
  }

  private void raise(long round) {
    effects.add(new GarbageCollectionEffect.Log(new PaxosMessage.Raise(new BallotFloor(round, 0))));
  }

  private void received(NodeId from, PaxosMessage.OfFloor message) {
    switch (message) {
      case PaxosMessage.Settle(long below) -> {
        if (below > settled) {
          askedBy.merge(from, below, Math::max);
        }
        if (below > floor.refusedBelow()) {
          raise(below);
        }
        effects.add(new GarbageCollectionEffect.Send(from, new PaxosMessage.Settled(settled)));
      }
      case PaxosMessage.Settled(long below) -> told.merge(from, below, Math::max);
    }
  }
}
