package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.nemesis.StepFault.Action;
import dev.gamut.simulation.world.ProtocolStep;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Injects faults at protocol steps, whose windows are too short for faults at random times.
///
/// Once armed, it waits until the [StepSelector] selects a step. It then injects a [StepFault] into
/// the sender, the receiver or another node, either before the message leaves or shortly after.
/// [FaultKind#STEP_REPEATED] injects the same fault again when the step recurs in that partition,
/// or when the partition's next leader starts its term.
final class StepNemesis {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /// Longer than the leases of jobs and locks, and than the limit of a cutover's budget.
  static final long NANOS_MAX = 12 * SECOND;

  private static final long EXCLUSIVE_NANOS_MAX = 2 * SECOND;
  private static final long RECURS_WITHIN_NANOS = 3 * SECOND;
  private static final int REPEATS_MAX = 5;
  private static final long BRIEF_NANOS = 400 * MILLI;

  /// These leave a participant running with stale state.
  private static final List<Action> DISCONNECTIONS =
      List.of(
          Action.PAUSE,
          Action.ISOLATE,
          Action.ISOLATE_OUTGOING,
          Action.ISOLATE_BOTH,
          Action.CUT_LINK);

  /// These discard volatile state while the operation continues.
  private static final List<Action> REBOOTS =
      List.of(
          Action.REBOOT,
          Action.REBOOT_ISOLATED,
          Action.REBOOT_ALL,
          Action.STALL_DISK_AND_REBOOT,
          Action.STALL_DISKS_AND_REBOOT_ALL);

  private static final List<String> TERM_STARTS = List.of("Raft.NOOP.append", "Raft.JOINED.append");

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final TargetSelector targets;
  private final ActiveFaults active;

  /// Those that this run uses. A bug that needs two faults usually needs two similar ones.
  private final List<Action> actions;

  private @Nullable StepSelector selector;
  private @Nullable FaultKind armed;
  private @Nullable Series series;
  private long quietUntilNanos;

  private enum Victim {
    SENDER,
    RECEIVER,
    ANY_NODE
  }

  StepNemesis(SimulatedWorld world, Nemesis.Targets targets, ActiveFaults active) {
    this.world = world;
    this.draws = new SeededRandom(world.entropy("step nemesis").nextLong());
    this.targets = new TargetSelector(targets, draws);
    this.active = active;
    this.actions =
        switch (draws.below(5)) {
          case 0 -> REBOOTS;
          case 1, 2 -> DISCONNECTIONS;
          default -> List.of(Action.values());
        };
  }

  /// Starts to observe steps, if the run's mix has faults for them.
  ///
  /// @param preferred see [StepSelector]
  void start(List<String> preferred) {
    double rate =
        world.mix().rate(FaultKind.STEP_INTERRUPTED) + world.mix().rate(FaultKind.STEP_REPEATED);
    if (selector == null && rate > 0) {
      StepSelector created = new StepSelector(draws, preferred, world.nowNanos());
      selector = created;
      world.network().steps().listen(step -> reached(step, created));
    }
  }

  /// Injects a fault at the next step that is selected.
  void arm(FaultKind kind) {
    if (armed != FaultKind.STEP_REPEATED) {
      armed = kind;
    }
  }

  void disarm() {
    armed = null;
    series = null;
  }

  private void reached(ProtocolStep step, StepSelector steps) {
    StepSelector.Statistics statistics = steps.count(step.name());
    long now = world.nowNanos();
    FaultKind kind = armed;
    if (series != null && series.continuesAt(step)) {
      series.strike(step);
    } else if (kind != null && now >= quietUntilNanos && steps.selects(statistics, now)) {
      armed = null;
      Series started = new Series(kind, step);
      if (kind == FaultKind.STEP_REPEATED) {
        series = started;
      }
      started.strike(step);
    }
  }

  /// One fault, or the same fault several times in a row.
  private final class Series {
    private final FaultKind kind;
    private final ProtocolStep first;
    private final Action action;
    private final Victim victim;
    private final boolean followsLeaders;

    /// Whether each fault ends the one before, so that a majority remains available.
    private final boolean endsPrevious;

    private int remaining;
    private long notBeforeNanos;
    private long notAfterNanos;
    private @Nullable StepFault previous;

    Series(FaultKind kind, ProtocolStep first) {
      this.kind = kind;
      this.first = first;
      this.action = actions.get(draws.below(actions.size()));
      this.victim =
          draws.chance(0.15)
              ? Victim.ANY_NODE
              : draws.chance(0.5) ? Victim.SENDER : Victim.RECEIVER;
      boolean isRepeated = kind == FaultKind.STEP_REPEATED;
      this.followsLeaders = isRepeated && isFromLeader(first) && draws.chance(0.6);
      this.endsPrevious = draws.chance(0.8);
      this.remaining = isRepeated ? 2 + draws.below(REPEATS_MAX) : 1;
    }

    private static boolean isFromLeader(ProtocolStep step) {
      return step.name().endsWith(".append") || step.name().startsWith("Raft.InstallSnapshot.");
    }

    boolean continuesAt(ProtocolStep step) {
      long now = world.nowNanos();
      return remaining > 0
          && now >= notBeforeNanos
          && now <= notAfterNanos
          && (followsLeaders ? TERM_STARTS.contains(step.name()) : step.name().equals(first.name()))
          && Objects.equals(step.partition(), first.partition())
          && (previous == null || !previous.affects(step));
    }

    void strike(ProtocolStep step) {
      remaining--;
      StepFault fault = new StepFault(targets, kind, step, victimOf(step));
      StepFault ended = endsPrevious ? previous : null;
      previous = fault;
      long delay = drawDelay(step);
      long nanos = delay + duration(step);
      active.add(fault::end, nanos, nanos);
      if (delay == 0) {
        fault.inject(action);
      } else {
        world.after(delay, () -> fault.inject(action));
      }
      if (ended != null) {
        world.after(delay, ended::end);
      }
      long now = world.nowNanos();
      notBeforeNanos = now + (followsLeaders ? delay : Math.min(nanos, 200 * MILLI));
      notAfterNanos = now + nanos + RECURS_WITHIN_NANOS;
      // Sometimes the next fault may follow at once, and hit the recovery from this one.
      long quiet = draws.chance(0.25) ? delay : Math.min(nanos, EXCLUSIVE_NANOS_MAX);
      quietUntilNanos = now + quiet + 1;
    }

    private long duration(ProtocolStep step) {
      if (action.isBrief() && step.from().id() != null && step.to().id() != null) {
        return BRIEF_NANOS;
      }
      return followsLeaders ? draws.between(SECOND, 3 * SECOND) : drawDuration();
    }

    private SimulatedMachine victimOf(ProtocolStep step) {
      return switch (followsLeaders ? Victim.SENDER : victim) {
        case SENDER -> step.from();
        case RECEIVER -> step.to();
        case ANY_NODE -> targets.anyNode();
      };
    }
  }

  /// Before the message leaves, within the next few round trips, or while a disk write completes.
  private long drawDelay(ProtocolStep step) {
    long oneWay = world.network().link(step.from(), step.to()).leastNanos();
    return switch (draws.below(5)) {
      case 0, 1 -> 0;
      case 2, 3 -> draws.between(oneWay, 6 * oneWay);
      default -> draws.between(oneWay, oneWay + (MILLI << draws.below(5)));
    };
  }

  /// Shorter than any timeout, around an election timeout, or beyond deadlines and leases.
  private long drawDuration() {
    int percent = draws.below(100);
    if (percent < 20) {
      return draws.between(5 * MILLI, 300 * MILLI);
    }
    if (percent < 60) {
      return draws.between(300 * MILLI, 1_200 * MILLI);
    }
    return percent < 93
        ? draws.between(1_200 * MILLI, 4 * SECOND)
        : draws.between(4 * SECOND, NANOS_MAX);
  }
}
