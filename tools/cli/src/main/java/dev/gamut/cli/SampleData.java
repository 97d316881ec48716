package dev.gamut.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locates the sample data in a checkout or an installed release.
public final class SampleData {
  public static final String CITIES = "examples/cities.jsonl.gz";

  private SampleData() {}

  /// Returns the path of [#CITIES], relative to the working directory if it is there, or null if it
  /// is not installed.
  public static @Nullable Path cities() {
    return Stream.of(
            "", System.getProperty("gamut.build", ""), System.getProperty("gamut.home", ""))
        .map(folder -> Path.of(folder).resolve(CITIES))
        .filter(Files::isReadable)
        .findFirst()
        .orElse(null);
  }
}
