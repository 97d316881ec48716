package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.ManifestCodec;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster loses all its disks, and starts again with the same configuration and cluster id.
@Tag("slow")
final class RebuiltClusterTest {
  private static final String CONFIGURATION = "embedded";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itsBackupsDoNotDisplaceTheLostData(boolean hasInstance, @TempDir Path folder)
      throws IOException {
    Path backups = folder.resolve("backups");
    String location = backups.toString();
    try (var lost = new RestoreFixture(EmbeddedConfig.onDisk(folder.resolve("lost")))) {
      lost.run("table", "create", "stock", "--partitions", "1");
      lost.run("put", "stock", "apples", "3");
      lost.run("backup", location);
      if (!hasInstance) {
        removeInstance(backups);
        lost.run("backup", location);
        assertEquals(0, Run.gamut("backup", "prune", location, "--keep", "1").exit());
        removeInstance(backups);
      }
    }
    Path empty = Files.createDirectory(folder.resolve("rebuilt"));
    Files.copy(folder.resolve("lost").resolve(CONFIGURATION), empty.resolve(CONFIGURATION));
    try (var rebuilt = new RestoreFixture(EmbeddedConfig.onDisk(empty))) {
      rebuilt.run("table", "create", "stock", "--partitions", "1");
      Run refused = rebuilt.attempt("backup", location);
      assertEquals(1, refused.exit(), refused.toString());
      assertTrue(refused.err().contains("same clusterId"), refused.err());

      rebuilt.run("table", "drop", "stock");
      rebuilt.run("restore", location, "--cluster");
      assertEquals(Map.of("apples", "3"), rebuilt.items("stock"));
      rebuilt.run("backup", location);
      Run pruned = Run.gamut("backup", "prune", location, "--keep", "1");
      assertTrue(pruned.out().contains("; 1 left"), pruned.toString());
    }
  }

  /// Rewrites the only manifest without an instance, as release 0.4.0 has none.
  private static void removeInstance(Path location) throws IOException {
    try (BackupManifestStore backups =
        BackupManifestStore.open(location.toString(), BackupStorage.Access.BACKUP, null, _ -> {})) {
      assertEquals(1, backups.ids().size());
      String id = backups.ids().getFirst();
      byte[] changed =
          Files.readString(location.resolve(RepositoryLayout.manifest(id)))
              .replaceFirst("\"instance\":\"[0-9a-f]{16}\",", "")
              .getBytes(StandardCharsets.UTF_8);
      backups.storage().delete(RepositoryLayout.manifest(id));
      String changedId = ManifestCodec.id(RepositoryLayout.millis(id), changed);
      backups.storage().write(RepositoryLayout.manifest(changedId), changed);
    }
  }
}
