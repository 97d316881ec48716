package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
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
}
