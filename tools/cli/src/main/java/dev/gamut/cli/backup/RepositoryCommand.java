package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that works on an existing backup repository and needs no cluster.
abstract class RepositoryCommand implements Callable<Integer> {
  @Mixin OutputOptions output = new OutputOptions();

  @Mixin KeyOptions key = new KeyOptions();

  @Parameters(
      index = "0",
      paramLabel = "LOCATION",
      description = "A directory, or s3://BUCKET/PREFIX.")
  String location = "";

  BackupStorage.Access access() {
    return BackupStorage.Access.READ;
  }

  abstract ExitCode run(BackupManifestStore backups) throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    try (BackupManifestStore backups = key.open(location, access(), output::progress)) {
      return run(backups).code();
    }
  }
}
