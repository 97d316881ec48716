package dev.gamut.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class FairShareBulkheadTest {
  private final FairShareBulkhead<String> capacity = new FairShareBulkhead<>(1_000);

  private void flood(String who) {
    while (capacity.tryTake(who, 1)) {
      // Until there is no more for it.
    }
  }

  @Test
  void oneAloneGetsMostButNotAll() {
    flood("a");
    assertEquals(800, (double) capacity.usedBy("a"), 1);
  }

  @Test
  void whoComesLaterStillGetsAShare() {
    flood("a");
    assertTrue(capacity.tryTake("b", 1));
    flood("b");
    assertEquals(160, (double) capacity.usedBy("b"), 2);
    assertTrue(capacity.tryTake("c", 10));
  }

  @Test
  void sharesBecomeEqualAsCallsEnd() {
    flood("a");
    flood("b");
    for (int i = 0; i < 2_000; i++) {
      capacity.release(i % 2 == 0 || capacity.usedBy("b") < 1 ? "a" : "b", 1);
      flood("b");
      flood("a");
    }
    assertEquals((double) capacity.usedBy("a"), (double) capacity.usedBy("b"), 100);
  }

  @Test
  void nothingGoesBeyondTheCapacity() {
    assertFalse(capacity.tryTake("a", 1_001));
    assertTrue(capacity.tryTake("a", 1_000));
    assertFalse(capacity.tryTake("b", 1));
    capacity.release("a", 1_000);
    assertEquals(0, capacity.used());
  }
}
