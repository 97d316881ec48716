package dev.gamut.node.admission;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.Priority;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// Delays the writes of one event loop, so that stores under pressure can catch up before they
/// stall.
///
/// Each partition has a queue for each kind of [Traffic], and the busy queues share the loop's rate
/// equally. That rate falls exponentially with the pressure, so the pressure settles where the rate
/// equals what the store can compact. No estimate of the disk's speed is needed.
///
/// See `docs/internals/decisions/0011-rocksdb.md`.
final class WritePacer {
  /// The longest delay of a write. After a second, a client would send it again.
  static final long DELAY_NANOS_MAX = 700_000_000;

  /// The most that one write can delay later ones in its queue. A large write must not block the
  /// queue for longer than the store's pressure is likely to last.
  private static final long COST_NANOS_MAX = 2_000_000_000L;

  /// The rate allowed for interactive writes when a store first comes under pressure.
  private static final double BYTES_PER_SECOND_MAX = 96 << 20;

  /// How many times the allowed write rate halves as the pressure rises from 0 to 1 (a stall).
  private static final int HALVINGS = 12;

  /// Writes that are due within this time are released together, so that they share a journal sync.
  private static final Limit BURST_NANOS =
      new Limit(
          "admission.pacing-burst", Duration.ofMillis(10), Duration.ZERO, Duration.ofMillis(1));

  private final Loop loop;
  private final Clock clock;
  private final Map<QueueId, Queue> queues = new HashMap<>();
  private long delayedWrites;
  private boolean isClosed;

  /// A class of writes with its own queue and relative rate: the writes of one priority, or the
  /// steps of a data transfer between replicas.
  enum Traffic {
    /// The steps of a data transfer between replicas. They have a high rate, because a replica that
    /// receives a snapshot must catch up faster than clients write.
    TRANSFER(4),
    CONTROL(4),
    INTERACTIVE(1),
    BATCH(0.5),
    BACKGROUND(0.25);

    private final double weight;

    Traffic(double weight) {
      this.weight = weight;
    }

    static Traffic of(Priority priority) {
      return switch (priority) {
        case CONTROL -> CONTROL;
        case INTERACTIVE -> INTERACTIVE;
        case BATCH -> BATCH;
        case BACKGROUND -> BACKGROUND;
      };
    }
  }

  private record QueueId(PartitionId partition, Traffic traffic) {}

  private record Delayed(long dueNanos, Runnable write) {}

  WritePacer(Loop loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  /// Whether no write is waiting, and none has to wait for an earlier one.
  boolean isIdle() {
    return queues.isEmpty();
  }

  /// Returns how long the next write of a partition in the given class would be delayed.
  long delayNanos(PartitionId partition, Traffic traffic) {
    Queue queue = queues.get(new QueueId(partition, traffic));
    return queue == null ? 0 : Math.max(0, queue.nextNanos - clock.monotonicNanos());
  }

  /// Runs a write when it is due: immediately, or within [#DELAY_NANOS_MAX]. The writes of a queue
  /// run in order.
  void submit(PartitionId partition, Traffic traffic, double pressure, long bytes, Runnable write) {
    if (pressure == 0 && isIdle()) {
      write.run();
      return;
    }
    Queue queue = queues.computeIfAbsent(new QueueId(partition, traffic), _ -> new Queue());
    double rate = bytesPerSecond(pressure, traffic) / queues.size();
    queue.add(pressure == 0 ? 0 : (long) (1e9 * bytes / rate), write);
  }

  private static double bytesPerSecond(double pressure, Traffic traffic) {
    return traffic.weight * BYTES_PER_SECOND_MAX * StrictMath.pow(2, -HALVINGS * pressure);
  }

  void removeIdleQueues() {
    long now = clock.monotonicNanos();
    queues.values().removeIf(queue -> queue.waiting.isEmpty() && queue.nextNanos <= now);
  }

  /// The number of writes that were delayed since the start.
  long delayedWrites() {
    return delayedWrites;
  }

  void close() {
    isClosed = true;
  }

  private final class Queue {
    private final ArrayDeque<Delayed> waiting = new ArrayDeque<>();

    /// The earliest time at which the queue's next write may run. By then, the earlier writes have
    /// taken as long as their size requires at the allowed rate.
    private long nextNanos = clock.monotonicNanos();

    private boolean isScheduled;

    void add(long costNanos, Runnable write) {
      long now = clock.monotonicNanos();
      long dueNanos = Math.clamp(nextNanos, now, now + DELAY_NANOS_MAX);
      nextNanos = dueNanos + Math.min(costNanos, COST_NANOS_MAX);
      if (waiting.isEmpty() && !BURST_NANOS.isExceededBy(dueNanos - now)) {
        write.run();
        return;
      }
      delayedWrites++;
      waiting.add(new Delayed(dueNanos, write));
      scheduleRelease();
    }

    private void scheduleRelease() {
      if (!isScheduled && !waiting.isEmpty()) {
        isScheduled = true;
        loop.schedule(waiting.element().dueNanos(), this::release);
      }
    }

    private void release() {
      if (isClosed) {
        return;
      }
      long untilNanos = clock.monotonicNanos() + BURST_NANOS.get();
      while (!waiting.isEmpty() && waiting.element().dueNanos() <= untilNanos) {
        waiting.remove().write().run();
      }
      isScheduled = false;
      scheduleRelease();
    }
  }
}
