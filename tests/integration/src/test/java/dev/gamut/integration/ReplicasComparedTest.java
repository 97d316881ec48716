package dev.gamut.integration;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes compare what they hold of leaderless tables, on their real stores; `/metrics` says so.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ReplicasComparedTest {
  private static final String COMPARISONS = "gamut_replica_comparisons_total{table=\"carts\"}";
  private static final String DIFFERENCES = "gamut_replica_differences_total{table=\"carts\"}";

  /// With the injected bug, both other replicas lose every fourth of 300 writes.
  private static final String LOST_WRITES_REPORTED =
      "differences between replicas.*was: <(9\\d|1[0-5]\\d)\\.0>";

  @TempDir private Path folder = Path.of("replaced");

  private double sum(EmbeddedCluster cluster, String sample)
      throws IOException, InterruptedException {
    double sum = 0;
    for (String address : cluster.httpAddresses()) {
      sum += HttpCalls.metrics(address).value(sample);
    }
    return sum;
  }

  private static Table carts(EmbeddedCluster cluster, PartitionBy order) {
    return cluster
        .client()
        .createTable(new TableSpec("carts", StrategyKind.LEADERLESS, order, 2, 3, splits(order)));
  }

  private static List<Bytes> splits(PartitionBy order) {
    return order == PartitionBy.HASH ? List.of() : List.of(Bytes.utf8("k15"));
  }

  /// Each partition has six pairs: twelve comparisons are one of each.
  private void awaitComparisons(EmbeddedCluster cluster, int more)
      throws IOException, InterruptedException {
    for (String address : cluster.httpAddresses()) {
      awaitReplica(address);
    }
    double before = sum(cluster, COMPARISONS);
    while (sum(cluster, COMPARISONS) < before + more) {
      Thread.onSpinWait();
    }
  }

  /// A node exports the counters once it has opened its replica, possibly after `createTable`.
  private static void awaitReplica(String address) throws IOException, InterruptedException {
    while (!HttpCalls.metrics(address).has(COMPARISONS)) {
      Thread.onSpinWait();
    }
  }

  private void equal(EmbeddedConfig config, PartitionBy order)
      throws IOException, InterruptedException {
    try (EmbeddedCluster cluster = Gamut.embedded(config.withNodes(3).withHttp())) {
      Table table = carts(cluster, order);
      for (int i = 0; i < 300; i++) {
        table.put("k" + i % 200, "v" + i);
      }
      table.delete("k7");
      awaitComparisons(cluster, 24);
      assertEquals(0, sum(cluster, DIFFERENCES), "differences between replicas");
    }
  }

  @Test
  void onlyLostWritesAreReportedOnDisk() {
    assertDetected(
        Defect.LOSE_TAKEN_VALUE,
        LOST_WRITES_REPORTED,
        () ->
            equal(
                EmbeddedConfig.onDisk(Files.createTempDirectory(folder, "run")), PartitionBy.HASH));
  }

  @Test
  void onlyLostWritesAreReportedInMemory() {
    assertDetected(
        Defect.LOSE_TAKEN_VALUE,
        LOST_WRITES_REPORTED,
        () -> equal(EmbeddedConfig.inMemory(), PartitionBy.RANGE));
  }

  @Test
  void countersStayWhenAReplicaLeaves() throws IOException, InterruptedException {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3).withHttp();
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      Gamut gamut = cluster.client();
      gamut.createTable(
          new TableSpec("carts", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 2, List.of()));
      PartitionDescriptor partition = partition(gamut);
      NodeId from = partition.replicas().getFirst();
      String left = cluster.httpAddresses().get(from.value() - 1);
      awaitReplica(left);
      while (HttpCalls.metrics(left).value(COMPARISONS) < 2) {
        Thread.onSpinWait();
      }
      gamut.moveReplica(partition.id(), from, free(partition), false);
      while (partition(gamut).participants().contains(from)
          || HttpCalls.metrics(left).has("gamut_replicas{role=\"home\",table=\"carts\"}")) {
        Thread.onSpinWait();
      }
      assertTrue(HttpCalls.metrics(left).value(COMPARISONS) >= 2);
    }
  }

  private static PartitionDescriptor partition(Gamut gamut) {
    return gamut.catalog().partitions().values().stream()
        .filter(each -> !each.table().equals(TableId.CATALOG))
        .findFirst()
        .orElseThrow();
  }

  private static NodeId free(PartitionDescriptor partition) {
    return Stream.of(1, 2, 3)
        .map(NodeId::new)
        .filter(node -> !partition.participants().contains(node))
        .findFirst()
        .orElseThrow();
  }
}
