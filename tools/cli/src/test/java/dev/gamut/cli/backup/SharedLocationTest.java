package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two clusters store their backups in one location.
@Tag("slow")
final class SharedLocationTest {
  @Test
  void everyReadingCommandTakesTheClusterFromSource(@TempDir Path directory) {
    String location = directory.resolve("backups").toString();
    String source;
    try (var first = new RestoreFixture(EmbeddedConfig.onDisk(directory.resolve("first")))) {
      backUp(first, location, "first");
      source = ClusterLineage.of(first.client().catalog()).instance();
    }
    try (var second = new RestoreFixture(EmbeddedConfig.onDisk(directory.resolve("second")))) {
      String id = backUp(second, location, "second");
      second.run("restore", location, "stock", "--as", "other", "--source", source);
      assertEquals(Map.of("owner", "first"), second.items("other"));
      assertEquals(2, second.attempt("restore", "--list", "--source", source).exit());
      assertEquals(2, second.attempt("sql", "from stock", "--source", source).exit());

      Run check = Run.gamut("backup", "check", location, "--source", source);
      assertTrue(check.exit() == 0 && !check.out().contains(id), check.toString());
    }

    Run ambiguous = Run.gamut("backup", "cat", location, "stock");
    assertEquals(1, ambiguous.exit(), ambiguous.toString());
    assertTrue(ambiguous.err().contains("--source"), ambiguous.err());
    assertTrue(ambiguous.err().contains(source), ambiguous.err());
    Run items = Run.gamut("backup", "cat", location, "stock", "--source", source);
    assertTrue(items.out().contains("first"), items.toString());
    Run rows = Run.gamut("sql", "from stock", "--backup-location", location, "--source", source);
    assertTrue(rows.out().contains("first"), rows.toString());

    Run pruned = Run.gamut("backup", "prune", location, "--keep", "1");
    assertTrue(pruned.out().contains("; 2 left"), pruned.toString());
    assertTrue(pruned.out().contains("--forget-cluster"), pruned.toString());
  }

  /// Returns the id of the backup.
  private static String backUp(RestoreFixture cluster, String location, String owner) {
    cluster.run("table", "create", "stock", "--partitions", "1");
    cluster.run("put", "stock", "owner", owner);
    Run backup = cluster.run("backup", "create", location, "--new-lineage");
    return backup.out().strip().lines().toList().getLast();
  }
}
