package dev.gamut.cli.backup;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// `--source`: the cluster whose backups are read from a location that several clusters use.
public final class SourceOption {
  @Option(
      names = "--source",
      paramLabel = "CLUSTER",
      description =
          "If several clusters use the location: the instance or UUID of the one to read, from"
              + " `gamut backup list`.")
  private @Nullable String cluster;

  /// Returns null if no cluster is specified.
  public @Nullable String cluster() {
    return cluster;
  }

  public boolean isGiven() {
    return cluster != null;
  }
}
