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
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A graceful shutdown replicates the `async` writes that the node has acknowledged.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class AsyncShutdownTest {
  /// The site of each node, in the order of the node numbers.
  private static final List<String> SITES = List.of("a", "b", "c");

  @TempDir private Path folder = Path.of("replaced");

  @Test
  void aLeaderReplicatesItsWritesBeforeItStops() {
    try (EmbeddedCluster cluster = start(EmbeddedConfig.inMemory())) {
      Table events = createTable(cluster, "events");
      int leader = leaderOf(events);
      writeUnreplicated(cluster, events, leader);
      cluster.stop(leader);
      assertKept(events);
    }
  }

  /// The last node to stop must not find that its followers are gone.
  @Tag("slow")
  @Test
  void aClusterReplicatesItsWritesBeforeAnyNodeCloses() {
    int last = SITES.size();
    String name;
    try (EmbeddedCluster cluster = start(EmbeddedConfig.onDisk(folder))) {
      Table events = createTable(cluster, "events0");
      for (int i = 1; leaderOf(events) != last; i++) {
        events = createTable(cluster, "events" + i);
      }
      name = events.name();
      writeUnreplicated(cluster, events, last);
    }
    try (EmbeddedCluster cluster = start(EmbeddedConfig.onDisk(folder))) {
      cluster.stop(last);
      assertKept(cluster.client().table(name));
    }
  }

  @Tag("slow")
  @Test
  void anInterruptedThreadClosesTheClusterCompletely() {
    try (EmbeddedCluster cluster = start(EmbeddedConfig.onDisk(folder))) {
      Table events = createTable(cluster, "events");
      writeUnreplicated(cluster, events, leaderOf(events));
      Thread.currentThread().interrupt();
    }
    assertTrue(Thread.interrupted());
    try (EmbeddedCluster cluster = start(EmbeddedConfig.onDisk(folder))) {
      assertKept(cluster.client().table("events"));
    }
  }

  private static EmbeddedCluster start(EmbeddedConfig config) {
    return Gamut.embedded(config.withSites(SITES.toArray(String[]::new)));
  }

  private static Table createTable(EmbeddedCluster cluster, String name) {
    TableSpec spec = TableSpec.singleLeader(name).with(Acknowledgement.ASYNC);
    return cluster.client().createTable(spec.withPartitions(1));
  }

  private static void writeUnreplicated(EmbeddedCluster cluster, Table table, int leader) {
    String site = SITES.get(leader - 1);
    List<String> others = SITES.stream().filter(other -> !other.equals(site)).toList();
    others.forEach(other -> cluster.cut(site, other));
    assertTrue(table.put("key", "unreplicated").isApplied());
    others.forEach(other -> cluster.heal(site, other));
  }

  private static void assertKept(Table table) {
    assertEquals("unreplicated", table.get("key").text().orElseThrow(), "the acknowledged write");
  }

  /// Commits a write, and returns the number of the node that served it.
  private static int leaderOf(Table table) {
    WriteResult written = table.put("key", "committed", WriteOptions.DEFAULT.withReceipt());
    assertEquals("committed", table.get("key").text().orElseThrow());
    return written.receipt().orElseThrow().servedBy().value();
  }
}
