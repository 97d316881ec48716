package dev.gamut.bench.loadtool;

import dev.gamut.base.Text;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// A program on Maven Central. It is downloaded into the cache on first use, and is never on
/// Gamut's class path.
///
/// @param name the name of its cache directory, without the version
public record MavenArtifact(String name, String group, String artifact, String version) {
  public static final MavenArtifact YCSB = new MavenArtifact("ycsb", "site.ycsb", "core", "0.17.0");
  static final MavenArtifact POSTGRES_JDBC =
      new MavenArtifact("postgresql-jdbc", "org.postgresql", "postgresql", "42.7.15");

  private static final String PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";

  /// Returns the directory that contains its jar and those of its dependencies.
  public Path jars(Path cache, Consumer<String> progress) throws IOException, InterruptedException {
    Path folder = cache.resolve(name + "-" + version).toAbsolutePath();
    // Created last, so that an interrupted download is repeated.
    Path complete = folder.resolve("complete");
    if (!Files.exists(complete)) {
      download(folder, progress);
      Files.createFile(complete);
    }
    return folder.resolve("lib");
  }

  private void download(Path folder, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path maven = ExternalPrograms.onPath("mvn");
    if (maven == null) {
      throw unavailable("Maven is not on PATH");
    }
    progress.accept("downloading " + name + " " + version + " with Maven, once");
    Files.createDirectories(folder);
    Files.writeString(
        folder.resolve("pom.xml"),
        ExternalPrograms.resource(MavenArtifact.class, "download-pom.xml")
            .replace("@GROUP@", group)
            .replace("@ARTIFACT@", artifact)
            .replace("@VERSION@", version));
    List<String> copy =
        List.of(
            maven.toString(),
            "--batch-mode",
            PLUGIN + ":copy-dependencies",
            "-DincludeScope=runtime",
            "-DoutputDirectory=" + folder.resolve("lib"));
    if (!ExternalPrograms.run(folder, copy)) {
      throw unavailable("Maven failed (log: " + folder.resolve("log") + ")");
    }
  }

  private SystemUnavailableException unavailable(String cause) {
    return new SystemUnavailableException(
        Text.format(
            "cannot download %s %s: %s. The first run needs Maven 3.10 or newer and access to"
                + " Maven Central.",
            name, version, cause));
  }
}
