package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.cli.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The key of an encrypted backup repository.
public final class KeyOptions {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "The file with the key or passphrase of an encrypted backup location. Default:"
              + " GAMUT_BACKUP_KEY_FILE, or the passphrase in GAMUT_BACKUP_PASSPHRASE.")
  private @Nullable Path file;

  public boolean isGiven() {
    return file != null;
  }

  static boolean isInEnvironment() {
    return !(variable("GAMUT_BACKUP_KEY_FILE") + variable("GAMUT_BACKUP_PASSPHRASE")).isEmpty();
  }

  private static String variable(String name) {
    return Objects.requireNonNullElse(System.getenv(name), "");
  }

  /// Returns null if no key is specified.
  @Nullable RepositorySecret secret() {
    if (file != null) {
      return RepositorySecret.ofFile(file);
    }
    String path = variable("GAMUT_BACKUP_KEY_FILE");
    String passphrase = variable("GAMUT_BACKUP_PASSPHRASE");
    if (!path.isEmpty() && !passphrase.isEmpty()) {
      throw CommandException.usage(
          "both GAMUT_BACKUP_KEY_FILE and GAMUT_BACKUP_PASSPHRASE are set", "Unset one of them.");
    }
    if (!path.isEmpty()) {
      return RepositorySecret.ofFile(Path.of(path));
    }
    return passphrase.isEmpty()
        ? null
        : RepositorySecret.ofText(passphrase, "GAMUT_BACKUP_PASSPHRASE");
  }

  /// Opens a repository with this key.
  public BackupManifestStore open(
      String location, BackupStorage.Access access, Consumer<String> progress) throws IOException {
    return BackupManifestStore.open(location, access, secret(), progress);
  }
}
