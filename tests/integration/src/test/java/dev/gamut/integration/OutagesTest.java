package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Table;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What goes on by itself once the cluster is back.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class OutagesTest {
  private final EmbeddedCluster cluster = Gamut.embedded();
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
  private Gamut gamut;
  private Table orders;

  @BeforeEach
  void connect() {
    gamut =
        Gamut.connect(
            ClientOptions.of(cluster.addresses().getFirst()).withDeadline(Duration.ofSeconds(1)));
    orders =
        cluster
            .client()
            .openTable(
                TableSpec.consensus("orders").withPartitions(2).withChanges(Duration.ofDays(1)));
    orders.put("a", "1");
  }

  @AfterEach
  void close() {
    gamut.close();
    cluster.close();
  }

  /// Long enough for everything that a client does now and then to fail.
  private void awaitFailures() {
    for (int i = 0; i < 5; i++) {
      assertThrows(GamutException.UnavailableException.class, () -> gamut.table("orders").get("a"));
    }
  }

  private Thread consume() {
    return Thread.ofVirtual()
        .start(
            () ->
                gamut
                    .consumer("mailer")
                    .run(gamut.table("orders"), change -> seen.add(change.text().orElse("-"))));
  }

  private void end(Thread program) throws InterruptedException {
    program.interrupt();
    program.join();
  }

  @Test
  void aConsumerGoesOnAfterAnOutage() throws InterruptedException {
    Thread consumer = consume();
    assertEquals("1", seen.take());
    cluster.stop(1);
    awaitFailures();
    cluster.start(1);
    orders.put("b", "2");
    assertEquals("2", seen.take());
    end(consumer);
  }

  @Test
  void consumersAndElectionsMayBeginBeforeTheirCluster() throws InterruptedException {
    cluster.stop(1);
    Thread consumer = consume();
    Thread leader =
        Thread.ofVirtual().start(() -> gamut.election("scheduler").run(_ -> seen.add("led")));
    awaitFailures();
    cluster.start(1);
    leader.join();
    seen.remove("led");
    assertEquals("1", seen.take());
    end(consumer);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockRequestWarnsOfAnOutageAndKeepsWaiting(boolean isQueued) throws Exception {
    Logger logger = Logger.getLogger(Gamut.class.getName());
    CountDownLatch warned = new CountDownLatch(1);
    logger.setFilter(
        entry -> {
          String text = new SimpleFormatter().formatMessage(entry);
          if (text.startsWith("the request for lock 'job' is waiting for the cluster: ")) {
            warned.countDown();
          }
          return true;
        });
    DistributedLock lock = cluster.client().lock("job");
    FutureTask<HeldLock> waiter = new FutureTask<>(gamut.lock("job")::acquire);
    long token;
    try (HeldLock first = lock.acquire()) {
      token = first.fencingToken();
      if (isQueued) {
        Thread.startVirtualThread(waiter);
        assertFalse(warned.await(3, TimeUnit.SECONDS), "a busy lock is not an outage");
        cluster.stop(1);
      } else {
        cluster.stop(1);
        Thread.startVirtualThread(waiter);
      }
      assertTrue(warned.await(15, TimeUnit.SECONDS), "no warning");
      cluster.start(1);
    } finally {
      logger.setFilter(null);
    }
    try (HeldLock second = waiter.get()) {
      assertTrue(second.fencingToken() > token);
    }
  }

  /// As lambdas of Kotlin may throw it.
  @Test
  void aCheckedExceptionOfAHandlerHasTheChangeComeAgain() throws InterruptedException {
    Thread consumer =
        Thread.ofVirtual()
            .start(
                () ->
                    gamut
                        .consumer("kotlin")
                        .run(
                            gamut.table("orders"),
                            change -> {
                              seen.add(change.keyText());
                              if (seen.size() == 1) {
                                OutagesTest.<RuntimeException>raise(new IOException("no mail"));
                              }
                            }));
    while (seen.size() < 2) {
      assertFalse(Thread.currentThread().isInterrupted());
      Thread.onSpinWait();
    }
    assertEquals("a", seen.take());
    assertEquals("a", seen.take());
    end(consumer);
  }

  @SuppressWarnings("unchecked")
  private static <E extends Exception> void raise(Exception checked) throws E {
    throw (E) checked;
  }
}
