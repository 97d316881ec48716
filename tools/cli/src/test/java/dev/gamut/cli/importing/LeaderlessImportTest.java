package dev.gamut.cli.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Imports into leaderless tables whose quorums do not overlap.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class LeaderlessImportTest {
  @TempDir private Path folder = Path.of("replaced");

  @Test
  void anImportGoesOnWhileAReplicaIsAway() throws Exception {
    Path file = folder.resolve("records.jsonl");
    Files.writeString(
        file, "{\"id\":\"a\",\"n\":1}\n{\"id\":\"b\",\"n\":2}\n{\"id\":\"a\",\"n\":3}\n");
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3);
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      String to = cluster.addresses().getFirst();
      String[] create = "table create carts --strategy leaderless -R 1 -W 1 --server".split(" ");
      List<String> all = new ArrayList<>(List.of(create));
      all.add(to);
      assertEquals(0, Run.gamut(all.toArray(String[]::new)).exit());
      for (int round = 0; round < 3; round++) {
        if (round == 2) {
          cluster.stop(3);
        }
        Run run = Run.gamut("import", "carts", file.toString(), "--server", to);
        assertEquals(0, run.exit(), run.err());
        if (round < 2) {
          assertEquals(1, cluster.client().table("carts").get("a").siblings().size());
        }
      }
    }
  }

  @Test
  void anExportOfCountersMakesTheSameSumsHoweverOftenItIsImported() throws Exception {
    Path file = folder.resolve("likes.jsonl");
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      String to = cluster.addresses().getFirst();
      for (String table : List.of("likes", "copies")) {
        run(to, "table", "create", table, "--strategy", "leaderless", "--conflict", "counter");
      }
      run(to, "update", "likes", "post1", "--add", "2.50");
      run(to, "update", "likes", "post2", "--add", "-7");
      run(to, "export", "likes", file.toString());
      run(to, "update", "copies", "post2", "--add", "100");
      for (int round = 0; round < 2; round++) {
        run(to, "import", "copies", file.toString());
        assertEquals("2.50", run(to, "get", "copies", "post1").strip());
        assertEquals("-7", run(to, "get", "copies", "post2").strip());
      }
      Files.writeString(file, "{\"id\":\"a\",\"n\":1}\n");
      Run refused = Run.gamut("import", "copies", file.toString(), "--server", to);
      assertEquals(1, refused.exit(), refused.err());
      assertTrue(refused.err().contains("accepts only numbers"), refused.err());
    }
  }

  @Test
  void aValueThatOnlyALaggingReplicaStillHasIsWrittenAgain() throws Exception {
    String file = Files.writeString(folder.resolve("a.jsonl"), "{\"id\":\"k\"}\n").toString();
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3).withSites("a", "b", "c");
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      String to = cluster.addresses().getFirst();
      List<String> tables = List.of("leaderless", "multi-leader");
      for (String table : tables) {
        run(
            to,
            "table",
            "create",
            table,
            "--strategy",
            table,
            "--partitions",
            "1",
            "--default-level",
            "eventual");
        run(to, "import", table, file, "--site", "a");
        while (Run.gamut("get", table, "k", "--site", "b", "--server", to).exit() != 0) {
          Thread.onSpinWait();
        }
      }
      cluster.cut("a", "b");
      cluster.cut("a", "c");
      List<String> imported = new ArrayList<>();
      for (String table : tables) {
        run(to, "delete", table, "k", "--site", "b");
        run(to, "import", table, file, "--site", "a");
        if (run(to, "export", table).contains("\"k\"")) {
          imported.add(table);
        }
      }
      assertEquals(tables, imported);
    }
  }

  private static String run(String to, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", to));
    Run run = Run.gamut(all.toArray(String[]::new));
    assertEquals(0, run.exit(), run.err());
    return run.out();
  }
}
