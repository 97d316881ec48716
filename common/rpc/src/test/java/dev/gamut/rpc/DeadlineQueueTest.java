package dev.gamut.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.io.StepLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeadlineQueueTest {
  private final StepLoop world = new StepLoop();
  private final DeadlineQueue queue = new DeadlineQueue(world, world);

  private static final class Entry extends TimedTask {
    final List<Long> firedAt = new ArrayList<>();
    boolean isAbandoned;

    @Override
    public void fire(long nowNanos) {
      firedAt.add(nowNanos);
    }

    @Override
    public void abandon() {
      isAbandoned = true;
    }
  }

  @Test
  void everyEntryFiresAtItsTimeHoweverOftenItIsMoved() {
    RandomSource entropy = RandomSource.seeded(5);
    List<Entry> entries = new ArrayList<>();
    List<Long> expected = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      entries.add(new Entry());
      expected.add(0L);
    }
    for (int step = 0; step < 5_000; step++) {
      int index = entropy.below(entries.size());
      if (entropy.chance(0.3)) {
        queue.remove(entries.get(index));
        expected.set(index, 0L);
      } else {
        long at = world.monotonicNanos() + 1 + entropy.below(1_000_000L);
        queue.set(entries.get(index), at);
        expected.set(index, at);
      }
    }
    world.pass(2_000_000);
    for (int i = 0; i < entries.size(); i++) {
      List<Long> wanted = expected.get(i) == 0 ? List.of() : List.of(expected.get(i));
      assertEquals(wanted, entries.get(i).firedAt);
    }
    assertEquals(0, queue.size());
  }

  @Test
  void manyDeadlinesNeedFewTimers() {
    int steps = 10_000;
    for (int i = 0; i < steps; i++) {
      Entry entry = new Entry();
      queue.set(entry, world.monotonicNanos() + 1_000_000);
      world.pass(10);
      queue.remove(entry);
    }
    // Each step of the world is one too.
    assertTrue(world.timerCount() - steps <= 2, world.timerCount() + " timers");
  }

  @Test
  void closingTellsEveryEntryAndFiresNone() {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Entry entry = new Entry();
      entries.add(entry);
      queue.set(entry, 100 + i);
    }
    queue.close();
    world.pass(1_000);
    assertTrue(entries.stream().allMatch(entry -> entry.isAbandoned && entry.firedAt.isEmpty()));
  }
}
