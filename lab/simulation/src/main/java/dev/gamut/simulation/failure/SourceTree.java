package dev.gamut.simulation.failure;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A source tree of Gamut.
public record SourceTree(Path root) {
  private static final String FAILURES = "lab/simulation/failures";

  /// Identifies the code that ran.
  ///
  /// @param commit the hash, or [#UNKNOWN] followed by whatever is known instead
  /// @param modified `yes`, `no` or [#UNKNOWN]: whether there were uncommitted changes
  public record Revision(String commit, String modified) {
    static final String UNKNOWN = "unknown";

    /// Returns the revision of a build whose commit is not available.
    public static Revision ofRelease() {
      String version = Revision.class.getPackage().getImplementationVersion();
      return new Revision(version == null ? UNKNOWN : UNKNOWN + ", version " + version, UNKNOWN);
    }
  }

  /// Returns the directory of the failure records.
  public Path failures() {
    return root.resolve(FAILURES);
  }

  /// Asks Git for the current revision. Failure records do not count as modifications.
  public Revision revision() throws InterruptedException {
    // Without this test, Git would describe a repository that merely contains the source tree.
    String commit = Files.exists(root.resolve(".git")) ? git("rev-parse", "HEAD") : null;
    if (commit == null) {
      return Revision.ofRelease();
    }
    String changes = git("status", "--porcelain", "--", ".", ":(exclude)" + FAILURES);
    return new Revision(
        commit, changes == null ? Revision.UNKNOWN : changes.isEmpty() ? "no" : "yes");
  }

  /// Returns the output of a Git command, or null if it fails or Git is not installed.
  public @Nullable String git(String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "--no-optional-locks"));
    command.addAll(List.of(arguments));
    try {
      Process git =
          new ProcessBuilder(command)
              .directory(root.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try (InputStream in = git.getInputStream()) {
        String output = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        return git.waitFor() == 0 ? output : null;
      }
    } catch (IOException _) {
      return null;
    }
  }
}
