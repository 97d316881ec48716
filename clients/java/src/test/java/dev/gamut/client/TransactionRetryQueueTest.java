package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.RangePart;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.wire.RangeRead;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TransactionRetryQueueTest {
  /// Nobody waits so long.
  private static final long AT_ONCE = Long.MIN_VALUE / 2;

  private final TransactionRetryQueue queue =
      new TransactionRetryQueue(BlockingApiScheduler.SYSTEM);

  private static TransactionFootprint using(Set<?> keys) {
    return new TransactionFootprint(keys, List.of(), List.of());
  }

  /// One of another caller.
  private TransactionRetryQueue.Entry add(Set<?> keys) {
    return CompletableFuture.supplyAsync(
            () -> queue.add(using(keys)), task -> new Thread(task).start())
        .join();
  }

  @Test
  void whoeverWantsTheSameKeysGoesOneAfterTheOther() {
    TransactionRetryQueue.Entry first = add(Set.of("x", "y"));
    TransactionRetryQueue.Entry second = add(Set.of("y", "z"));
    TransactionRetryQueue.Entry third = add(Set.of("z"));
    TransactionRetryQueue.Entry other = add(Set.of("a"));
    assertTrue(queue.await(first, AT_ONCE));
    assertFalse(queue.await(second, AT_ONCE));
    assertFalse(queue.await(third, AT_ONCE), "it came after one that waits");
    assertTrue(queue.await(other, AT_ONCE));
    queue.remove(first);
    assertTrue(queue.await(second, AT_ONCE));
    queue.remove(second);
    assertTrue(queue.await(third, AT_ONCE));
    assertTrue(queue.wants(using(Set.of("z", "b"))));
    assertFalse(queue.wants(using(Set.of("b"))));
  }

  @Test
  void whoeverWaitsGoesOnOnceTheOneBeforeHasGone() throws InterruptedException {
    TransactionRetryQueue.Entry first = add(Set.of("x"));
    TransactionRetryQueue.Entry second = add(Set.of("x"));
    Thread waiting = Thread.ofVirtual().start(() -> queue.await(second, Long.MAX_VALUE / 2));
    queue.remove(first);
    waiting.join();
    assertTrue(queue.await(second, AT_ONCE));
  }

  @Test
  void oneInsideAnothersFunctionDoesNotWaitForIt() {
    TransactionRetryQueue.Entry outer = queue.add(using(Set.of("x")));
    assertFalse(queue.wants(using(Set.of("x"))));
    assertTrue(queue.await(queue.add(using(Set.of("x"))), AT_ONCE));
    assertFalse(queue.await(add(Set.of("x")), AT_ONCE));
    queue.remove(outer);
  }

  /// A transaction that has read the first item of room `a`, and inserts another.
  private static TransactionFootprint booking(String table, String room, String night) {
    RangeRead first =
        new RangeRead(RangePart.spanOf(KeyRange.within("a").range()), null, false, 1, List.of());
    Key key = Key.of(room, night);
    return new TransactionFootprint(
        Set.of(key),
        List.of(new Call.Put(table, key, Value.text(""), new Condition.Always(), 1)),
        List.of(new ValidatedRange("t", first, null, true, List.of(Key.of("a", "5")))));
  }

  @Test
  void anInsertOverlapsOnlyTheRangesThatItWouldChange() {
    TransactionFootprint reader = booking("t", "b", "1");
    assertTrue(reader.overlaps(booking("t", "a", "4")));
    assertTrue(booking("t", "a", "4").overlaps(reader));
    assertFalse(reader.overlaps(booking("t", "a", "6")), "it follows the last result");
    assertFalse(reader.overlaps(booking("t", "c", "4")));
    assertFalse(reader.overlaps(booking("other", "a", "4")));
  }

  @Test
  void nobodyWaitsForOneThatTakesLong() {
    TransactionRetryQueue.Entry slow = add(Set.of("x"));
    TransactionRetryQueue.Entry next = add(Set.of("x"));
    assertTrue(queue.await(next, System.nanoTime() + 60_000_000_000L));
    queue.remove(slow);
  }
}
