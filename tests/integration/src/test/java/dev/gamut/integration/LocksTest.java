package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.DistributedLock;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.model.lock.LockView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Locks as programs use them.
@Timeout(120)
final class LocksTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static EmbeddedCluster cluster;
  private static Gamut gamut;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
    gamut = cluster.client();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void oneAtATimeHasALockAndTokensRise() {
    DistributedLock backup = gamut.lock("backup").withOwner("ann");
    long first;
    try (HeldLock lock = backup.acquire(SOON)) {
      first = lock.fencingToken();
      assertTrue(lock.isHeld());
      assertTrue(backup.tryAcquire().isEmpty());
      GamutException busy =
          assertThrows(
              GamutException.LockBusyException.class,
              () -> gamut.lock("backup").acquire(Duration.ofMillis(300)));
      assertTrue(("" + busy.getMessage()).startsWith("'backup' is held by ann, for "));
    }
    try (HeldLock lock = backup.acquire(SOON)) {
      assertTrue(lock.fencingToken() > first);
    }
    assertTrue(backup.view().isEmpty());
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void theFirstLockOfAClusterMayBeWaitedForWithoutEnd() {
    try (EmbeddedCluster fresh = Gamut.embedded();
        HeldLock lock = fresh.client().lock("first").acquire()) {
      assertTrue(lock.isHeld());
      assertTrue(fresh.client().lock("first").tryAcquire().isEmpty());
    }
  }

  @Test
  void whoWaitsIsServedInOrder() throws Exception {
    List<Integer> served = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> waiters = new ArrayList<>();
      try (HeldLock first = gamut.lock("queue").acquire(SOON)) {
        for (int i = 0; i < 5; i++) {
          int number = i;
          waiters.add(
              threads.submit(
                  () -> {
                    try (HeldLock lock = gamut.lock("queue").acquire(SOON)) {
                      assertTrue(lock.isHeld());
                      served.add(number);
                    }
                  }));
          awaitWaiters("queue", i + 1);
        }
        assertTrue(first.isHeld());
      }
      for (Future<?> waiter : waiters) {
        waiter.get(20, TimeUnit.SECONDS);
      }
    }
    assertEquals(List.of(0, 1, 2, 3, 4), served);
  }

  private static void awaitWaiters(String lock, int count) {
    Await.until(() -> gamut.lock(lock).view().map(LockView::waiting).orElse(0) >= count);
  }

  @Test
  void aHolderThatIsGoneLosesItsLockWithItsLease() {
    long began;
    try (StallingClient client = new StallingClient(cluster)) {
      Gamut dying = client.gamut;
      // Connects first, so that the measured time is that of the lease.
      dying.lock("warm-up").acquire(SOON).close();
      began = System.nanoTime();
      dying.lock("orphan").withLease(Duration.ofSeconds(1)).acquire(SOON);
      client.breakLoop();
    }
    try (HeldLock next = gamut.lock("orphan").acquire(SOON)) {
      long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      assertTrue(waited >= 900, "the lease of a second ended after " + waited + " ms");
      assertTrue(next.isHeld());
    }
  }

  @Test
  void aHolderHearsThatItsLockWasTakenAway() throws InterruptedException {
    try (HeldLock lock = gamut.lock("taken").withLease(Duration.ofSeconds(5)).acquire(SOON)) {
      CountDownLatch heard = new CountDownLatch(1);
      lock.onLost(_ -> heard.countDown());
      assertTrue(gamut.release(lock.claim()));
      assertFalse(gamut.release(lock.claim()));
      assertTrue(heard.await(20, TimeUnit.SECONDS));
      assertFalse(lock.isHeld());
      assertFalse(lock.run(_ -> {}));
    }
  }

  @Test
  void aTaskIsInterruptedWhenItsLockIsLost() {
    try (HeldLock lock = gamut.lock("task").withLease(Duration.ofSeconds(1)).acquire(SOON)) {
      boolean wasHeld =
          lock.run(
              held -> {
                gamut.release(held.claim());
                while (!Thread.currentThread().isInterrupted()) {
                  Thread.onSpinWait();
                }
              });
      assertFalse(wasHeld);
      assertFalse(Thread.currentThread().isInterrupted());
    }
  }

  @Test
  void severalHoldASemaphore() {
    DistributedLock workers = gamut.semaphore("workers", 2);
    try (HeldLock one = workers.acquire(SOON);
        HeldLock two = workers.acquire(SOON)) {
      assertTrue(one.fencingToken() < two.fencingToken());
      assertTrue(workers.tryAcquire().isEmpty());
      GamutException other =
          assertThrows(
              GamutException.BadRequestException.class,
              () -> gamut.semaphore("workers", 3).tryAcquire());
      assertTrue(("" + other.getMessage()).contains("permit count is 2 for as long as 'workers'"));
    }
  }

  @Test
  void oneLeadsAndAnotherTakesOver() throws Exception {
    List<String> led = new ArrayList<>();
    CountDownLatch leads = new CountDownLatch(1);
    CountDownLatch resigns = new CountDownLatch(1);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<?> first =
          threads.submit(
              () ->
                  gamut
                      .election("scheduler")
                      .withOwner("first")
                      .run(
                          _ -> {
                            led.add("first");
                            leads.countDown();
                            awaitQuietly(resigns);
                          }));
      assertTrue(leads.await(20, TimeUnit.SECONDS));
      assertEquals("first", gamut.election("scheduler").leader().orElseThrow().owner());
      Future<?> second =
          threads.submit(() -> gamut.election("scheduler").run(_ -> led.add("second")));
      awaitWaiters("scheduler", 1);
      resigns.countDown();
      first.get(20, TimeUnit.SECONDS);
      second.get(20, TimeUnit.SECONDS);
    }
    assertEquals(List.of("first", "second"), led);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void theTableOfTheLocksIsNoOtherTable() {
    gamut.lock("any").tryAcquire().orElseThrow().close();
    assertThrows(GamutException.class, () -> gamut.table("gamut.locks").put("a", "b"));
    assertThrows(GamutException.class, () -> gamut.dropTable("gamut.locks"));
  }
}
