package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A graceful shutdown replicates the `async` writes that the node has acknowledged.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class AsyncShutdownTest {
  /// The site of each node, in the order of the node numbers.
  private static final List<String> SITES = List.of("a", "b", "c");

  @Test
  void aLeaderReplicatesItsWritesBeforeItStops() {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withSites(SITES.toArray(String[]::new));
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      TableSpec spec = TableSpec.singleLeader("events").with(Acknowledgement.ASYNC);
      Table events = cluster.client().createTable(spec.withPartitions(1));
      int leader = leaderOf(events);
      String site = SITES.get(leader - 1);
      List<String> others = SITES.stream().filter(other -> !other.equals(site)).toList();

      others.forEach(other -> cluster.cut(site, other));
      assertTrue(events.put("key", "unreplicated").isApplied());
      others.forEach(other -> cluster.heal(site, other));
      cluster.stop(leader);

      assertEquals("unreplicated", events.get("key").text().orElseThrow());
    }
  }

  /// Commits a write, and returns the number of the node that served it.
  private static int leaderOf(Table table) {
    WriteResult written = table.put("key", "committed", WriteOptions.DEFAULT.withReceipt());
    assertEquals("committed", table.get("key").text().orElseThrow());
    return written.receipt().orElseThrow().servedBy().value();
  }
}
