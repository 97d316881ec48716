package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that iterators, feeds, locks and snapshots lose and leak nothing when they are ended.
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClientLifecycleTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final String INTERRUPTED = "InterruptedCallException, interrupted";

  private final EmbeddedCluster cluster = Gamut.embedded();
  private final Gamut other = cluster.client();
  private final StallingClient client = new StallingClient(cluster);
  private final Gamut gamut = client.gamut;
  private final Table table =
      gamut.createTable(TableSpec.consensus("items").withPartitions(1).withChanges(HOUR));

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private static void write(Table target, int from, int to) {
    Map<Key, Value> values = new LinkedHashMap<>();
    for (int i = from; i < to; i++) {
      values.put(Key.of("k", "" + i), Value.document("{\"n\":" + i + "}"));
    }
    target
        .within(SOON)
        .putAll(values, WriteOptions.DEFAULT)
        .forEach(each -> assertTrue(each.get().isApplied()));
  }

  @Test
  void anInterruptedIteratorResumesWithoutLosingItems() {
    Table leaderless = gamut.createTable(TableSpec.leaderless("tags").withPartitions(1));
    table.createIndex("by-n", "n");
    for (int i = 0; i < 1100; i += 100) {
      write(table, i, i + 100);
      write(leaderless, i, i + 100);
    }
    try (Snapshot snapshot = gamut.snapshot("items", "tags")) {
      for (Iterable<?> items :
          List.of(
              table.scan(),
              leaderless.scan(),
              table.query("by-n"),
              table.asSet("k"),
              table.asMap("k"),
              gamut.read(snapshot.splits("items").getFirst()),
              gamut.read(snapshot.splits("tags").getFirst()))) {
        Iterator<?> iterator = items.iterator();
        List<Object> seen = new ArrayList<>(List.of(iterator.next()));
        Thread.currentThread().interrupt();
        assertEquals(INTERRUPTED, BlockedCall.outcomeOf(iterator::next));
        client.stall();
        assertEquals(
            INTERRUPTED, BlockedCall.start(() -> iterator.forEachRemaining(seen::add)).interrupt());
        client.resume();
        iterator.forEachRemaining(seen::add);
        assertEquals(1100, seen.size());
        assertEquals(1100, seen.stream().map(Object::toString).distinct().count());
      }
    }
  }

  @Test
  void aClosedClientDeliversNoBufferedItem() {
    write(table, 0, 3);
    Iterator<?> items = table.scan().iterator();
    assertTrue(items.hasNext());
    gamut.close();
    assertThrows(GamutException.ClosedException.class, items::next);
  }

  @Test
  void anInterruptedFeedLosesNoChange() {
    try (Changes changes = table.changes(ChangePosition.NOW);
        Changes witness = table.changes(ChangePosition.NOW)) {
      assertEquals(INTERRUPTED, BlockedCall.start(() -> changes.poll(HOUR)).interrupt());
      for (int i = 0; i < 3; i++) {
        write(table, i, i + 1);
        assertEquals("" + i, witness.next().sortKeyText());
      }
      for (int i = 0; i < 3; i++) {
        Thread.currentThread().interrupt();
        assertEquals(INTERRUPTED, BlockedCall.outcomeOf(changes::next));
        assertEquals("" + i, changes.next().sortKeyText());
      }
    }
  }

  @Test
  void aClosedFeedDeliversNothingAndWakesItsReader() {
    write(table, 0, 3);
    Changes buffered = table.changes(ChangePosition.START);
    assertEquals("0", buffered.next().sortKeyText());
    buffered.close();
    assertThrows(GamutException.ClosedException.class, buffered::next);

    Changes idle = table.changes(ChangePosition.NOW);
    BlockedCall reader = BlockedCall.start(() -> idle.poll(HOUR));
    idle.close();
    assertEquals("ClosedException", reader.outcome());
  }

  @Test
  void aFeedThatReachesNoNodeLogsAWarning() throws Exception {
    String address = cluster.addresses().getFirst();
    cluster.stop(1);
    Logger logger = Logger.getLogger(Gamut.class.getName());
    CompletableFuture<LogRecord> logged = new CompletableFuture<>();
    logger.setFilter(logged::complete);
    try (Gamut lost =
            Gamut.connect(ClientOptions.of(address).withGivingUpAfter(Duration.ofMillis(1)));
        Changes changes = lost.table("items").changes(ChangePosition.START)) {
      assertEquals(Optional.empty(), changes.poll(Duration.ofMillis(1)));
      String details = Arrays.toString(logged.get(10, TimeUnit.SECONDS).getParameters());
      assertTrue(details.contains(address), details);
    } finally {
      logger.setFilter(null);
    }
  }

  private final class Subscriber implements Flow.Subscriber<ChangeEvent> {
    final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    final AtomicInteger count = new AtomicInteger();
    private final Consumer<Subscriber> handler;

    Subscriber(long demand, Consumer<Subscriber> handler) {
      this.handler = handler;
      table.async().changes(ChangePosition.START).subscribe(this);
      subscription.join().request(demand);
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
    }

    @Override
    public void onNext(ChangeEvent change) {
      count.incrementAndGet();
      handler.accept(this);
    }

    @Override
    public void onError(Throwable cause) {
      failure.complete(cause);
    }

    @Override
    public void onComplete() {
      failure.complete(new AssertionError("a feed has no end"));
    }
  }

  @Test
  void aCanceledSubscriptionReceivesNothing() {
    write(table, 0, 5);
    Subscriber subscriber = new Subscriber(100, self -> self.subscription.join().cancel());
    Await.until(() -> subscriber.count.get() > 0);
    gamut.close();
    assertEquals(1, subscriber.count.get());
    assertFalse(subscriber.failure.isDone());
  }

  @Test
  void aFailingSubscriberEndsOnlyItsSubscription() throws Exception {
    write(table, 0, 5);
    Subscriber subscriber = new Subscriber(1, self -> assertEquals(1, self.count.get()));
    Await.until(() -> subscriber.count.get() > 0);
    subscriber.subscription.join().request(4);
    assertInstanceOf(AssertionError.class, subscriber.failure.get(10, TimeUnit.SECONDS));
    assertEquals(5, table.scan().stream().count());
    assertEquals(2, subscriber.count.get());
  }

  @Test
  void subscribersLearnThatTheClientIsClosed() {
    write(table, 0, 1);
    Subscriber satisfied = new Subscriber(1, _ -> {});
    Subscriber waiting = new Subscriber(2, _ -> {});
    Await.until(() -> satisfied.count.get() + waiting.count.get() == 2);
    gamut.close();
    for (Subscriber each : List.of(satisfied, waiting, new Subscriber(1, _ -> {}))) {
      assertInstanceOf(GamutException.ClosedException.class, each.failure.resultNow());
    }
  }

  @Test
  void closingTheClientReleasesItsLocksAndWithdrawsItsRequests() {
    HeldLock held = gamut.lock("held").withLease(HOUR).acquire();
    CompletableFuture<String> lost = new CompletableFuture<>();
    held.onLost(lost::complete);
    try (HeldLock _ = other.lock("busy").acquire()) {
      BlockedCall waiter = BlockedCall.start(gamut.lock("busy").withLease(HOUR)::acquire);
      Await.until(() -> other.lock("busy").view().orElseThrow().waiting() == 1);
      gamut.close();
      assertEquals("ClosedException", waiter.outcome());
    }
    assertFalse(held.isHeld());
    assertEquals("the client is closed", lost.resultNow());
    assertEquals(List.of(), other.locks());
  }

  @Test
  void closingTheClientStopsALeaderBeforeAnotherIsElected() {
    CompletableFuture<Boolean> elected = new CompletableFuture<>();
    CompletableFuture<Boolean> ledUntilTheEnd = new CompletableFuture<>();
    Consumer<HeldLock> task =
        _ -> {
          elected.complete(true);
          assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          ledUntilTheEnd.complete(other.election("e").leader().isPresent());
        };
    BlockedCall leader = BlockedCall.start(() -> gamut.election("e").withLease(HOUR).run(task));
    assertTrue(elected.join());
    gamut.close();
    assertEquals("ClosedException", leader.outcome());
    assertTrue(ledUntilTheEnd.resultNow());
    assertEquals(List.of(), other.locks());
  }

  @Test
  void aTaskThatClosesItsOwnClientIsNotInterruptedAndKeepsItsException() {
    Consumer<HeldLock> task =
        _ -> {
          gamut.close();
          assertFalse(Thread.currentThread().isInterrupted());
          throw new ArithmeticException();
        };
    assertThrows(ArithmeticException.class, () -> gamut.election("e").withLease(HOUR).run(task));
    assertEquals(List.of(), other.locks());
  }

  @Test
  void aReleasedLockRunsNoTask() {
    HeldLock lock = gamut.lock("lock").acquire();
    lock.close();
    assertFalse(lock.run(_ -> write(table, 0, 1)));
    assertEquals(0, table.scan().stream().count());
  }

  @Test
  void aCallbackCanCloseALockAndTheClient() {
    HeldLock lock = gamut.lock("lock").withLease(HOUR).acquire();
    client.onOwnThread(
        () -> {
          lock.close();
          gamut.close();
        });
    Await.until(() -> BlockedCall.outcomeOf(gamut::tables).equals("ClosedException"));
    assertEquals(List.of(), other.locks());
  }

  @Test
  void closingTheClientEndsAWaitForFlags() {
    client.stall();
    BlockedCall waiter = BlockedCall.start(() -> assertFalse(gamut.flags().awaitReady(HOUR)));
    gamut.close();
    assertEquals("returned", waiter.outcome());
  }

  @Test
  void aSnapshotThatIsClosedJustBeforeItsClientIsReleased() {
    SnapshotSplit split;
    try (Snapshot snapshot = gamut.snapshot("items")) {
      split = snapshot.splits("items").getFirst();
    }
    gamut.close();
    Await.until(
        () ->
            BlockedCall.outcomeOf(() -> other.read(split).forEach(_ -> {}))
                .equals("SnapshotLostException"));
  }

  @Test
  void anEmptyCaFileIsRejected(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("ca.crt"), "");
    ClientOptions options =
        ClientOptions.of(cluster.addresses().getFirst()).withCredentials(directory, "token");
    var thrown = assertThrows(IllegalArgumentException.class, () -> Gamut.connect(options));
    assertTrue(String.valueOf(thrown.getMessage()).contains("ca.crt"));
  }
}
