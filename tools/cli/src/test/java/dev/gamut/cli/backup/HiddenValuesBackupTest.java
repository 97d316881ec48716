package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An add-wins table shows a hidden value once the later one has expired, and so must a restored
/// copy of it.
@Tag("slow")
final class HiddenValuesBackupTest {
  private static final long TTL_SECONDS = 20;

  @Test
  void aHiddenValueOutlivesTheWinnerAfterARestore(@TempDir Path folder)
      throws InterruptedException {
    String location = folder.toString();
    EmbeddedConfig sites = EmbeddedConfig.inMemory().withNodes(2).withSites("east", "west");
    try (RestoreFixture on = new RestoreFixture(sites)) {
      on.run("table create t --strategy multi-leader --replicas 1 --conflict add-wins".split(" "));
      on.run("put", "t", "other", "plain");
      on.run("backup", "create", location);
      on.cluster.cut("east", "west");
      on.run("put", "t", "k", "lasting", "--site", "east");
      // The clocks of the sites can differ slightly.
      Thread.sleep(1_000);
      on.run("put", "t", "k", "fleeting", "--site", "west", "--ttl", TTL_SECONDS + "s");
      long expiresMillis = System.currentTimeMillis() + 1_000 * TTL_SECONDS;
      on.cluster.heal("east", "west");
      on.run("backup", "create", location);
      on.run("restore", location, "t", "--as", "early");
      assertEquals(Map.of("k", "fleeting", "other", "plain"), on.items("early"));

      for (Run read :
          List.of(
              on.run("export", "t"),
              Run.gamut("backup", "cat", location, "t"),
              Run.gamut("sql", "from t", "--backup-location", location))) {
        assertTrue(read.out().contains("fleeting"), read.toString());
        assertFalse(read.out().contains("lasting"), read.toString());
      }
      Run trial = Run.gamut("backup", "check", location, "--trial");
      assertEquals(0, trial.exit(), trial.toString());

      Thread.sleep(Math.max(0, expiresMillis + 1_000 - System.currentTimeMillis()));
      on.run("restore", location, "t", "--as", "late");
      for (String table : List.of("t", "early", "late")) {
        assertEquals(Map.of("k", "lasting", "other", "plain"), on.items(table), table);
      }
    }
  }
}
