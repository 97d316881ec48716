package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TransactionRetryQueueTest {
  /// Nobody waits so long.
  private static final long AT_ONCE = Long.MIN_VALUE / 2;

  private final TransactionRetryQueue queue =
      new TransactionRetryQueue(BlockingApiScheduler.SYSTEM);

  /// One of another caller.
  private TransactionRetryQueue.Entry add(Set<?> keys) {
    return CompletableFuture.supplyAsync(() -> queue.add(keys), task -> new Thread(task).start())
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
    assertTrue(queue.wants(Set.of("z", "b")));
    assertFalse(queue.wants(Set.of("b")));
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
    TransactionRetryQueue.Entry outer = queue.add(Set.of("x"));
    assertFalse(queue.wants(Set.of("x")));
    assertTrue(queue.await(queue.add(Set.of("x")), AT_ONCE));
    assertFalse(queue.await(add(Set.of("x")), AT_ONCE));
    queue.remove(outer);
  }

  @Test
  void nobodyWaitsForOneThatTakesLong() {
    TransactionRetryQueue.Entry slow = add(Set.of("x"));
    TransactionRetryQueue.Entry next = add(Set.of("x"));
    assertTrue(queue.await(next, System.nanoTime() + 60_000_000_000L));
    queue.remove(slow);
  }
}
