package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replica logs a repaired item as one journal record, with all of its siblings.
final class LargeSiblingsTest {
  @Test
  void anInMemoryReplicaCatchesUpWithTheLargestValues() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      Table table = cluster.client().createTable(TableSpec.leaderless("large").withPartitions(1));
      cluster.stop(3);
      assertTrue(table.put("key", "a".repeat(1 << 20)).isApplied());
      assertTrue(table.put("key", "b".repeat(1 << 20)).isApplied());
      cluster.start(3);
      cluster.stop(1);
      assertEquals(2, table.get("key", ReadOptions.DEFAULT.at(Level.atomic())).siblings().size());
    }
  }

  @Test
  @Tag("large")
  void siblingsFromThreeIsolatedReplicasAreReadAndDeleted() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      Table table = cluster.client().createTable(TableSpec.leaderless("large").withPartitions(1));
      assertTrue(table.put("other", "v", WriteOptions.DEFAULT.quorum(3)).isApplied());
      List<Integer> nodes = List.of(1, 2, 3);
      nodes.forEach(cluster::stop);
      WriteOptions alone = WriteOptions.DEFAULT.quorum(1).within(Duration.ofSeconds(20));
      for (int node : nodes) {
        cluster.start(node);
        assertTrue(table.put("key", "a".repeat(1 << 20), alone).isApplied());
        assertTrue(table.put("key", "b".repeat(1 << 20), alone).isApplied());
        cluster.stop(node);
      }
      nodes.forEach(cluster::start);

      ReadOptions all =
          ReadOptions.DEFAULT.at(Level.atomic()).quorum(3).within(Duration.ofSeconds(20));
      assertEquals(6, table.get("key", all).siblings().size());
      assertTrue(table.delete("key").isApplied());
      assertEquals(0, table.get("key", all).siblings().size());
    }
  }
}
