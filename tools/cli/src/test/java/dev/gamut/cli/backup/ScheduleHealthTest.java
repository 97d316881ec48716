package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The backup schedule in the health summary of an embedded cluster.
@Tag("slow")
final class ScheduleHealthTest {
  private static String awaitStatus(RestoreFixture fixture, String expected)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (true) {
      String status = fixture.run("status").out();
      if (status.contains(expected)) {
        return status;
      }
      assertTrue(System.nanoTime() - deadline < 0, status);
      Thread.sleep(500);
    }
  }

  @Test
  void aWrongKeyOrAMissingMountDegradesTheClusterUntilItIsRepaired(@TempDir Path directory)
      throws Exception {
    Path key = directory.resolve("key");
    Path mount = directory.resolve("backups");
    assertEquals(0, Run.gamut("backup", "key", "create", key.toString()).exit());
    String secret = Files.readString(key);
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3))) {
      fixture.run(
          "backup",
          "schedule",
          "set",
          "--to=" + mount,
          "--key-file=" + key,
          "--continuous",
          "--wait");
      Files.writeString(key, "not the key of this repository");
      String status = awaitStatus(fixture, "n1, n2, n3 cannot open the backup repository");
      assertTrue(status.startsWith("degraded") && status.contains("backup key file"), status);
      Files.writeString(key, secret);
      var _ = awaitStatus(fixture, "healthy: ");

      Files.move(mount, directory.resolve("unmounted"));
      var _ = awaitStatus(fixture, "the backup schedule is failing");
      var _ = awaitStatus(fixture, "the AWS variables on n1, n2, n3");
      assertFalse(Files.exists(mount));
      fixture.run("backup", "schedule", "remove");
      var _ = awaitStatus(fixture, "healthy: ");
    }
  }
}
