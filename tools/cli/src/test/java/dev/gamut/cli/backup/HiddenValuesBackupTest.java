package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Version;
import dev.gamut.cli.Run;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An add-wins table shows a hidden value once the later one has expired, and so must a restored
/// copy of it.
@Tag("slow")
final class HiddenValuesBackupTest {
  private static final long TTL_MILLIS = 30_000;

  @Test
  void aHiddenValueOutlivesTheWinnerAfterARestore(@TempDir Path folder) {
    String location = folder.toString();
    EmbeddedConfig sites = EmbeddedConfig.inMemory().withNodes(2).withSites("east", "west");
    try (RestoreFixture on = new RestoreFixture(sites)) {
      on.run("table create t --strategy multi-leader --replicas 1 --conflict add-wins".split(" "));
      on.run("put", "t", "other", "plain");
      on.run("backup", "create", location);
      on.cluster.cut("east", "west");
      Version hidden = put(on, "east", Value.text("lasting"));
      // Each site has its own hybrid clock, so a later call can have an earlier timestamp.
      await(
          () -> put(on, "west", Value.text("fleeting").withTtl(TTL_MILLIS)).compareTo(hidden) > 0);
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

      await(() -> "lasting".equals(on.items("t").get("k")));
      on.run("restore", location, "t", "--as", "late");
      for (String table : List.of("early", "late")) {
        await(() -> !"fleeting".equals(on.items(table).get("k")));
        assertEquals(Map.of("k", "lasting", "other", "plain"), on.items(table), table);
      }
    }
  }

  private static Version put(RestoreFixture on, String site, Value value) {
    String[] addresses = on.cluster.addresses().toArray(String[]::new);
    try (Gamut client = Gamut.connect(ClientOptions.of(addresses).inSite(site))) {
      assertTrue(client.table("t").put(Key.of("k"), value).isApplied());
      return client.table("t").get("k").version();
    }
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadline < 0, "the condition did not become true");
      LockSupport.parkNanos(100_000_000);
    }
  }
}
