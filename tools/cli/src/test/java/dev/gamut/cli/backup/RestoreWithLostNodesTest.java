package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores tables while two of five nodes are down, so that some new partitions lack a majority.
final class RestoreWithLostNodesTest {
  private static final List<String> TABLES = List.of("ordered", "leaderless");

  @Test
  void theRemedyInTheMessageCompletesTheRestore(@TempDir Path directory) throws Exception {
    String location = directory.resolve("backups").toString();
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(5))) {
      fixture.client().openTable(TableSpec.consensus("ordered").withPartitions(16)).put("k", "v");
      fixture
          .client()
          .openTable(TableSpec.leaderless("leaderless").withPartitions(16))
          .put("k", "v");
      fixture.run("backup", "create", location);
      TABLES.forEach(table -> fixture.run("table", "drop", table));
      fixture.cluster.stop(4);
      fixture.cluster.stop(5);

      for (String table : TABLES) {
        Run restore = fixture.attempt("restore", location, table, "--timeout", "3");
        assertEquals(4, restore.exit(), restore.err());
        assertTrue(restore.err().contains("gamut node drain NODE --lost"), restore.err());
        fixture.run("restore", "abandon", table);
      }

      for (String node : List.of("n4", "n5")) {
        Run drain = fixture.attempt("node", "drain", node, "--lost", "--wait", "0");
        assertTrue(drain.exit() == 0 || drain.exit() == 3, drain.err());
      }
      for (String table : TABLES) {
        fixture.run("restore", location, table);
        assertEquals(Map.of("k", "v"), fixture.items(table));
      }
    }
  }
}
