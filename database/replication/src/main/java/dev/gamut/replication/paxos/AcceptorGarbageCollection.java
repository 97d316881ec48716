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

/// Has an acceptor let go of the states of keys that nobody asks for any more: why that is safe
/// says `docs/internals/protocols/paxos.md` (Collecting).
///
/// It goes round through all states, lap by lap. What was promised a while ago it refuses from then
/// on, for every key at once ([BallotFloor]); what is in doubt below that floor it has finished;
/// and when a lap finds none it is *settled* up to there, for ever. It asks the others to get as
/// far, and drops what every one of them is settled of. While a replica moves it rests.
///
/// Time only chooses when.
public final class AcceptorGarbageCollection {
  private static final long NEVER = Long.MIN_VALUE;

  /// Keys that are finished at a time.
  private static final Limit FINISHING_MAX = new Limit("paxos.finishing-keys", 16, 1, 2);

  /// Keys in one record of a log.
  private static final Limit DROP_COUNT_MAX = new Limit("paxos.dropped-keys", 512, 1, 2);

  private final GarbageCollectionConfig config;
  private List<NodeId> others = List.of();
  private boolean resting = true;
  private BallotFloor floor = BallotFloor.NONE;

  /// This acceptor is in doubt of nothing below this round.
  private long settled;

  /// What others are settled of, as they said in this epoch.
  private final Map<NodeId, Long> told = new TreeMap<>();

  /// Who waits for this one to be settled.
  private final Map<NodeId, Long> askedBy = new TreeMap<>();

  /// Only looked up.
  private final Set<Bytes> finishing = new HashSet<>();

  /// The latest round that was promised when this was last looked at, and when that was.
  private long promised;

  private long promisedNanos = NEVER;
  private long lastLap;
  private long endedNanos = NEVER;
  private @Nullable Lap lap;

  /// The step being made.
  private Now now = new Now(0, 0);

  private List<GarbageCollectionEffect> effects = List.of();

  /// A walk through all states.
  private static final class Lap {
    final long refusedBelow;
    Bytes from = Bytes.EMPTY;
    boolean asked;

    /// Whether something is in doubt below the floor.
    boolean doubtful;

    /// Whether something waits for others to be settled.
    boolean waiting;

    /// The latest round that was promised for a key that is kept.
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

  /// Effects that the collection wants carried out, in this order.
  public sealed interface GarbageCollectionEffect {
    /// May be lost.
    record Send(NodeId to, PaxosMessage.OfFloor message) implements GarbageCollectionEffect {}

    /// Appends to the acceptor's log: a [PaxosMessage.Raise] or a [PaxosMessage.Drop].
    record Log(PaxosMessage message) implements GarbageCollectionEffect {}

    /// Reads the states of the next keys, in their order.
    ///
    /// @param from a key; empty for the first
    record Walk(long lap, Bytes from) implements GarbageCollectionEffect {}

    /// Has a key's last proposal decided, or something after it.
    record Finish(Bytes key) implements GarbageCollectionEffect {}
  }

  /// Events for the collection.
  public sealed interface GarbageCollectionEvent {
    /// Some time has passed. What is read and logged is paced by this.
    ///
    /// @param floor the acceptor's: durable, and everything before it can be walked through
    /// @param count of states that the acceptor keeps
    record Tick(BallotFloor floor, long count) implements GarbageCollectionEvent {}

    /// The answer to [GarbageCollectionEffect.Walk].
    ///
    /// @param next where to go on; null when that was all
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

  /// An epoch of the catalog has begun, or this acceptor. What others said in an older one does not
  /// count: one of them may be another acceptor by now.
  ///
  /// @param homes the other acceptors
  /// @param moving whether one is to be replaced: it may not have taken over yet what is dropped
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

  /// What had been promised when it was last looked at is a while old by now.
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
