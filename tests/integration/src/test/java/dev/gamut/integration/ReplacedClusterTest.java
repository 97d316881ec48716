package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients whose addresses come to lead to another cluster, as after disaster recovery.
@Tag("slow")
@Timeout(120)
final class ReplacedClusterTest {
  private static final TableSpec ORDERS =
      TableSpec.consensus("orders").withPartitions(1).withChanges(Duration.ofHours(1));

  @TempDir Path lost;
  @TempDir Path rebuilt;

  /// Starts an empty cluster on the ports of the lost one.
  private EmbeddedCluster rebuild(boolean hasSameId) throws IOException {
    String identity = Files.readString(lost.resolve("embedded"));
    Files.writeString(
        rebuilt.resolve("embedded"),
        hasSameId ? identity : identity.replaceFirst("cluster .*", "cluster 0000000000000001"));
    return Gamut.embedded(EmbeddedConfig.onDisk(rebuilt));
  }

  private static CompletableFuture<Void> start(Runnable task) {
    return CompletableFuture.runAsync(task, Thread.ofVirtual()::start);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readersConsumersAndCallsFailInsteadOfWaiting(boolean hasSameId) throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(lost));
        // Unlike a member's address, this one is dialed without naming a cluster.
        Gamut gamut =
            Gamut.connect(cluster.addresses().getFirst().replace("127.0.0.1", "localhost"))) {
      Table orders = gamut.createTable(ORDERS);
      assertTrue(orders.put("o1", "1").isApplied());
      CountDownLatch delivered = new CountDownLatch(2);
      List<CompletableFuture<Void>> tasks = new ArrayList<>();
      tasks.add(
          start(() -> orders.changes(ChangePosition.START).forEach(_ -> delivered.countDown())));
      tasks.add(start(() -> gamut.consumer("mailer").run(orders, _ -> delivered.countDown())));
      delivered.await();
      cluster.stop(1);
      assertEquals(
          GamutException.UnavailableException.class,
          assertThrows(GamutException.class, () -> orders.get("o1")).getClass());
      assertFalse(tasks.stream().anyMatch(CompletableFuture::isDone));

      try (EmbeddedCluster other = rebuild(hasSameId)) {
        other.client().createTable(TableSpec.consensus("new").withPartitions(1));
        tasks.add(start(() -> gamut.table("new").spec()));
        for (CompletableFuture<Void> task : tasks) {
          assertInstanceOf(
              GamutException.ClusterReplacedException.class,
              assertThrows(ExecutionException.class, task::get).getCause());
        }
      }
    }
  }
}
