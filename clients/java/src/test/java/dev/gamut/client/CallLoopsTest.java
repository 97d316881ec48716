package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which calls are a loop, with times that the test gives.
final class CallLoopsTest {
  private static final long CALL_NANOS = 700_000;
  private static final long BETWEEN_NANOS = 10_000;
  private static final Call GET = new Call.Get("stock", Key.of("k"), ReadTerms.within(1));
  private static final Call PUT =
      new Call.Put("stock", Key.of("k"), Value.text("v"), new Condition.Always(), 1);

  private final List<CallLoop> heard = new ArrayList<>();
  private final CallLoops loops = new CallLoops(() -> place(), heard::add, 0);
  private String place = "Shop.java:42";
  private int looks;
  private long now;

  private String place() {
    looks++;
    return place;
  }

  private void make(Call call, int times, long betweenNanos) {
    for (int i = 0; i < times; i++) {
      now += CALL_NANOS;
      loops.ended(call, now - CALL_NANOS, now);
      now += betweenNanos;
    }
  }

  @Test
  void aPlaceIsNoticedOnceHoweverOftenItsLoopRuns() {
    make(GET, 1_000, BETWEEN_NANOS);
    make(GET, 1_000, BETWEEN_NANOS);
    assertEquals(1, heard.size());
    assertEquals(
        "30 sequential gets on table 'stock' at Shop.java:42 took 21 ms;"
            + " table.getAll(keys) takes about 1.3 ms"
            + " if the calls do not depend on each other",
        heard.getFirst().toString());
    place = "Shop.java:50";
    make(PUT, 1_000, BETWEEN_NANOS);
    assertEquals(2, heard.size());
    assertEquals(CallLoop.Batch.PUT_ALL, heard.getLast().batch());
    assertEquals(2, loops.found().size());
  }

  @Test
  void fewCallsAreNotLookedAt() {
    for (int i = 0; i < 100; i++) {
      make(GET, CallLoops.CALLS / 2 - 1, BETWEEN_NANOS);
      now += CallLoops.PAUSE_NANOS;
    }
    assertEquals(0, looks);
  }

  @Test
  void callsWithPausesOrWithOthersBetweenThemAreNoLoop() {
    make(GET, 1_000, CallLoops.PAUSE_NANOS);
    make(GET, 1_000, 2 * CALL_NANOS);
    for (int i = 0; i < 1_000; i++) {
      make(GET, 1, BETWEEN_NANOS);
      make(PUT, 1, BETWEEN_NANOS);
    }
    assertEquals(List.of(), heard);
  }

  @Test
  void callsOfManyThreadsAreNoLoop() throws InterruptedException {
    for (int i = 0; i < 1_000; i++) {
      Thread.ofVirtual().start(() -> make(GET, 1, BETWEEN_NANOS)).join();
    }
    assertEquals(0, looks);
  }

  @Test
  void oneThreadsLoopIsFoundAmongTheCallsOfMany() throws InterruptedException {
    for (int i = 0; i < 10 * CallLoops.CALLS; i++) {
      make(GET, 1, BETWEEN_NANOS);
      Thread.ofVirtual().start(() -> loops.ended(GET, now - CALL_NANOS, now)).join();
    }
    assertEquals(1, heard.size());
  }

  @Test
  void callsFromDifferentPlacesAreNoLoop() {
    for (int i = 0; i < 1_000; i++) {
      place = "Shop.java:" + i;
      make(GET, CallLoops.CALLS / 2, BETWEEN_NANOS);
    }
    assertEquals(List.of(), heard);
  }

  @Test
  void thePlacesAreBoundedAndLooksAreRare() {
    for (int i = 0; i < 2 * CallLoops.CALL_SITES_MAX; i++) {
      place = "Shop.java:" + i;
      make(GET, 10 * CallLoops.CALLS, BETWEEN_NANOS);
    }
    assertEquals(CallLoops.CALL_SITES_MAX, loops.found().size());
    int before = looks;
    make(GET, 100_000, BETWEEN_NANOS);
    assertEquals(before, looks);
    assertEquals(Duration.ofMillis(21).toMillis(), heard.getFirst().took().toMillis());
  }
}
