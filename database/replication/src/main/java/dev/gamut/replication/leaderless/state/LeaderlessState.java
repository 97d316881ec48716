package dev.gamut.replication.leaderless.state;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that all components of a leaderless replica share: its initial state, clock and
/// timers, and the time and effect list of the current step.
public final class LeaderlessState {
  private static final long NEVER = Long.MAX_VALUE;

  private final LeaderlessInitialState start;
  private final UnresponsiveReplicas unresponsive = new UnresponsiveReplicas();
  private final HybridClock clock;
  private final FrontierLimit frontierLimit;

  /// The deadline that was last given to the node for each timer; `NEVER` if the timer is not set.
  private final long[] setFor = new long[LeaderlessTimer.values().length];

  private long lastId;
  private WritePermits permits = WritePermits.WITHOUT_MARKERS;
  private Now now = new Now(0, 0);
  private List<LeaderlessEffect> effects = List.of();

  public LeaderlessState(LeaderlessInitialState start) {
    this.start = start;
    clock = new HybridClock(start, unresponsive, this::isUpgraded);
    frontierLimit = new FrontierLimit(start);
    lastId = start.firstId();
    Arrays.fill(setFor, NEVER);
  }

  public LeaderlessInitialState start() {
    return start;
  }

  public void setPermits(WritePermits newPermits) {
    permits = newPermits;
  }

  /// Returns whether writes carry markers. Last-writer-wins needs none.
  public boolean writesMarkers() {
    return start.rules().keepsSiblings() && permits.markers().getAsBoolean();
  }

  /// Returns whether all nodes read the formats of cluster version 1.
  public boolean isUpgraded() {
    return permits.markers().getAsBoolean();
  }

  /// Returns the version for a write that no client requested; null if none is permitted now.
  public @Nullable Version nextOwnVersion(HybridTime after) {
    boolean isPermitted = !start.replicaSet().isLeaving() && permits.ownWrites().getAsBoolean();
    // The write follows a future timestamp of its key when it is applied.
    return isPermitted
        ? clock.next(clock.isFuture(after, now) ? HybridTime.ZERO : after, now)
        : null;
  }

  public UnresponsiveReplicas unresponsive() {
    return unresponsive;
  }

  public HybridClock clock() {
    return clock;
  }

  public FrontierLimit frontierLimit() {
    return frontierLimit;
  }

  /// Starts a step at the given time. The step's effects are appended to the given list.
  public void begin(Now stepNow, List<LeaderlessEffect> stepEffects) {
    now = stepNow;
    effects = stepEffects;
  }

  /// Ends a step, and releases its effects because they can be large.
  public void end() {
    effects = List.of();
  }

  /// Sets the current time for a method that is called outside a step.
  public void at(Now time) {
    now = time;
  }

  public Now now() {
    return now;
  }

  public long nowNanos() {
    return now.monotonicNanos();
  }

  public void add(LeaderlessEffect effect) {
    effects.add(effect);
  }

  public void send(NodeId to, LeaderlessMessage message) {
    effects.add(new LeaderlessEffect.Send(to, message));
  }

  /// Returns a unique request ID. A response may arrive after the requester has restarted, and must
  /// not be mistaken for the response to a new request.
  public long nextId() {
    return ++lastId;
  }

  /// Ensures that a timer fires no later than the given time. Only an earlier deadline reschedules
  /// it, because a timer that fires early is set again.
  public void ensure(LeaderlessTimer timer, long atNanos) {
    if (atNanos < setFor[timer.ordinal()]) {
      setFor[timer.ordinal()] = atNanos;
      effects.add(new LeaderlessEffect.SetTimer(timer, atNanos));
    }
  }

  /// Returns whether a timer that has fired is due. A timer that fired early is set again.
  public boolean fired(LeaderlessTimer timer) {
    long at = setFor[timer.ordinal()];
    if (nowNanos() < at) {
      if (at != NEVER) {
        effects.add(new LeaderlessEffect.SetTimer(timer, at));
      }
      return false;
    }
    setFor[timer.ordinal()] = NEVER;
    return true;
  }
}
