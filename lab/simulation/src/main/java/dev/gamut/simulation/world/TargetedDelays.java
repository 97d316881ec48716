package dev.gamut.simulation.world;

import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.MessageFormat.Message;
import dev.gamut.simulation.world.MessageFormat.Traffic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Selects the messages of one class of traffic that are delayed, and decides when they arrive.
///
/// A target is a message type and a sender. After a hit, a target is left alone for a few seconds,
/// so a message that is sent twice in a run is delayed about as often as a heartbeat. Each run
/// selects only some of the types, so that protocols with many steps still reach their last one.
final class TargetedDelays {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long DELAY_NANOS_MAX = 10 * SECOND;
  private static final long PAUSE_NANOS_MEAN = 5 * SECOND;
  private static final long BURST_NANOS_MAX = 6 * SECOND;
  private static final double[] SHARES_OF_TYPES = {0.25, 0.5, 1};

  /// The share of hits after which all messages of the target are delayed for a while, including
  /// retries. This is what makes a lease expire while its holder continues to work.
  private static final double BURSTS = 0.12;

  /// A type is rare if it accounts for at most one in this many messages.
  private static final int RARE_ONE_IN = 40;

  private final SimulatedWorld world;
  private final Traffic traffic;
  private final SeededRandom draws;
  private final double shareOfTypes;
  private final Map<String, Type> types = new HashMap<>();

  /// Delayed messages that arrive right after a rare message of their partition.
  private final List<Delay> awaiting = new ArrayList<>();

  private long messageCount;

  private static final class Type {
    final boolean isSelected;
    final Map<Integer, Target> bySender = new HashMap<>();
    long count;

    Type(boolean isSelected) {
      this.isSelected = isSelected;
    }
  }

  private static final class Target {
    long pausedUntil;
    long burstUntil;
  }

  /// The delay of one message.
  final class Delay {
    private final long partition;
    private final long nanos;
    private final boolean isInBurst;
    private @Nullable Runnable delivery;

    private Delay(long partition, long nanos, boolean isInBurst) {
      this.partition = partition;
      this.nanos = nanos;
      this.isInBurst = isInBurst;
    }

    /// Whether the retries of the message are delayed too.
    boolean isInBurst() {
      return isInBurst;
    }

    /// Runs the delivery once, when the delay ends.
    void start(Runnable newDelivery) {
      delivery = newDelivery;
      world.after(nanos, this::end);
    }

    private void end() {
      Runnable due = delivery;
      delivery = null;
      awaiting.remove(this);
      if (due != null) {
        due.run();
      }
    }
  }

  TargetedDelays(SimulatedWorld world, Traffic traffic, SeededRandom draws) {
    this.world = world;
    this.traffic = traffic;
    this.draws = draws;
    this.shareOfTypes = SHARES_OF_TYPES[draws.below(SHARES_OF_TYPES.length)];
  }

  boolean isActive() {
    return world.chance(traffic.delay) > 0;
  }

  /// Returns the delay of a message, which the caller must start, or null if it is on time.
  @Nullable Delay select(String typeName, Message message, SimulatedMachine sender) {
    if (!isActive()) {
      return null;
    }
    // The first type is always selected, so that the fault occurs.
    Type type =
        types.computeIfAbsent(
            typeName, _ -> new Type(types.isEmpty() || draws.chance(shareOfTypes)));
    if (++type.count * RARE_ONE_IN <= ++messageCount) {
      releaseAfter(message);
    }
    if (!type.isSelected) {
      return null;
    }
    Target target = type.bySender.computeIfAbsent(sender.number(), _ -> new Target());
    long now = world.nowNanos();
    if (now >= target.pausedUntil && draws.chance(world.chance(traffic.delay))) {
      world.note(traffic.delay + " selects " + typeName + " from " + sender);
      target.burstUntil = draws.chance(BURSTS) ? now + draws.between(SECOND, BURST_NANOS_MAX) : now;
      target.pausedUntil = target.burstUntil + draws.exponential(PAUSE_NANOS_MEAN);
      if (target.burstUntil == now) {
        return drawDelay(message);
      }
    }
    return now < target.burstUntil
        ? new Delay(message.partition(), target.burstUntil - now + draws.below(SECOND / 10), true)
        : null;
  }

  /// A node rejects a request whose timeout has expired, so most delays end before it does.
  private Delay drawDelay(Message message) {
    long timeout = message.timeoutNanos();
    long limit = timeout == 0 ? DELAY_NANOS_MAX : Math.clamp(timeout, MILLI, DELAY_NANOS_MAX);
    int choice = draws.below(10);
    long nanos =
        switch (choice) {
          case 0 -> Math.min(DELAY_NANOS_MAX, limit + anyScale(DELAY_NANOS_MAX));
          case 1, 2, 3 -> anyScale(limit);
          case 4, 5, 6 -> draws.between(MILLI, limit);
          default -> limit / 10 * 9;
        };
    Delay delay = new Delay(message.partition(), nanos, false);
    if (choice > 6) {
      awaiting.add(delay);
    }
    return delay;
  }

  /// Draws a duration from a millisecond up to the limit; each power of two is equally likely.
  private long anyScale(long limitNanos) {
    int doublings = Long.SIZE - Long.numberOfLeadingZeros(limitNanos / MILLI);
    long low = MILLI << draws.below(doublings);
    return Math.min(limitNanos, draws.between(low, 2 * low));
  }

  /// Rare messages start and end the phases of protocols. A stale message that arrives right after
  /// one finds states that last too briefly for a random delay.
  private void releaseAfter(Message rare) {
    for (Delay delay : awaiting) {
      if (delay.partition == rare.partition() && draws.chance(0.3)) {
        world.after(anyScale(64 * MILLI) / 2, delay::end);
      }
    }
  }
}
