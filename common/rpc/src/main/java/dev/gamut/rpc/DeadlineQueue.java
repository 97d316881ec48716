package dev.gamut.rpc;

import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Multiplexes many timed tasks onto one timer of the event loop. At 100,000 operations per second,
/// a timer for each would cost more than the operations.
///
/// The tasks form a binary heap. The timer is set for the earliest task and is never postponed. If
/// that task has been removed when it fires, the timer is simply set again.
public final class DeadlineQueue {
  private final Loop loop;
  private final Clock clock;
  private @Nullable TimedTask[] heap = new TimedTask[64];
  private int size;
  private long armedAtNanos = Long.MAX_VALUE;
  private Loop.@Nullable Timer timer;

  public DeadlineQueue(Loop loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  /// Schedules a task, or reschedules it if it is already queued.
  public void set(TimedTask entry, long atNanos) {
    entry.atNanos = atNanos;
    if (entry.heapIndex < 0) {
      if (size == heap.length) {
        heap = Arrays.copyOf(heap, 2 * size);
      }
      place(entry, size++);
      siftUp(entry);
    } else {
      siftUp(entry);
      siftDown(entry);
    }
    arm();
  }

  /// Removes a task, if it is queued.
  public void remove(TimedTask entry) {
    int hole = entry.heapIndex;
    if (hole < 0) {
      return;
    }
    entry.heapIndex = -1;
    TimedTask last = at(--size);
    heap[size] = null;
    if (hole < size) {
      place(last, hole);
      siftUp(last);
      siftDown(last);
    }
  }

  int size() {
    return size;
  }

  /// Stops the timer, and abandons all queued tasks.
  public void close() {
    if (timer != null) {
      timer.cancel();
    }
    armedAtNanos = Long.MIN_VALUE;
    while (size > 0) {
      TimedTask entry = at(size - 1);
      remove(entry);
      entry.abandon();
    }
  }

  private void fired() {
    if (armedAtNanos == Long.MIN_VALUE) {
      return;
    }
    armedAtNanos = Long.MAX_VALUE;
    long now = clock.monotonicNanos();
    while (size > 0 && at(0).atNanos <= now) {
      TimedTask first = at(0);
      remove(first);
      first.fire(now);
    }
    arm();
  }

  private void arm() {
    if (size == 0 || at(0).atNanos >= armedAtNanos) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    armedAtNanos = at(0).atNanos;
    timer = loop.schedule(armedAtNanos, this::fired);
  }

  private void siftUp(TimedTask entry) {
    int index = entry.heapIndex;
    while (index > 0) {
      TimedTask parent = at((index - 1) >>> 1);
      if (parent.atNanos <= entry.atNanos) {
        break;
      }
      int next = parent.heapIndex;
      place(parent, index);
      index = next;
    }
    place(entry, index);
  }

  private void siftDown(TimedTask entry) {
    int index = entry.heapIndex;
    while (2 * index + 1 < size) {
      int child = 2 * index + 1;
      if (child + 1 < size && at(child + 1).atNanos < at(child).atNanos) {
        child++;
      }
      if (entry.atNanos <= at(child).atNanos) {
        break;
      }
      place(at(child), index);
      index = child;
    }
    place(entry, index);
  }

  private void place(TimedTask entry, int index) {
    heap[index] = entry;
    entry.heapIndex = index;
  }

  private TimedTask at(int index) {
    return java.util.Objects.requireNonNull(heap[index]);
  }
}
