package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three isolated replicas each accept 2 MiB of siblings, so the merged item exceeds a request.
@Tag("slow")
final class OversizedSiblingsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final List<Integer> NODES = List.of(1, 2, 3);

  @TempDir Path directory;

  @Test
  void theItemIsMigratedAndRestored() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      writeInIsolation(cluster);
      assertHasAllSiblings(cluster, "t");

      String backup = directory.resolve("backup").toString();
      succeed(cluster, "backup", "create", backup, "t");
      succeed(cluster, "restore", backup, "t", "--as", "restored");
      assertHasAllSiblings(cluster, "restored");

      succeed(cluster, "table", "alter", "t", "--partitions", "2", "--wait", "120");
      assertHasAllSiblings(cluster, "t");

      String file = directory.resolve("t.jsonl").toString();
      succeed(cluster, "export", "t", file);
      Run imported = run(cluster, "import", "t", file);
      assertEquals(ExitCode.REFUSED.code(), imported.exit());
      assertTrue(imported.err().contains("the list of siblings has"), imported.err());
      assertHasAllSiblings(cluster, "t");
    }
  }

  private static void writeInIsolation(EmbeddedCluster cluster) {
    Table table = cluster.client().createTable(TableSpec.leaderless("t").withPartitions(1));
    assertTrue(table.put("other", "v", WriteOptions.DEFAULT.quorum(3)).isApplied());
    NODES.forEach(cluster::stop);
    WriteOptions alone = WriteOptions.DEFAULT.quorum(1).within(TIMEOUT);
    for (int node : NODES) {
      cluster.start(node);
      assertTrue(table.put("key", ("a" + node).repeat(1 << 19), alone).isApplied());
      assertTrue(table.put("key", ("b" + node).repeat(1 << 19), alone).isApplied());
      cluster.stop(node);
    }
    NODES.forEach(cluster::start);
  }

  private static void assertHasAllSiblings(EmbeddedCluster cluster, String table) {
    ReadOptions all = ReadOptions.DEFAULT.at(Level.atomic()).quorum(3).within(TIMEOUT);
    assertEquals(6, cluster.client().table(table).get("key", all).siblings().size());
  }

  private static void succeed(EmbeddedCluster cluster, String... arguments) {
    Run run = run(cluster, arguments);
    assertEquals(0, run.exit(), run.err());
  }

  private static Run run(EmbeddedCluster cluster, String... arguments) {
    Stream<String> server = Stream.of("--server", cluster.addresses().getFirst());
    return Run.gamut(Stream.concat(Stream.of(arguments), server).toArray(String[]::new));
  }
}
