package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// What programs depend on: `.ci/artifacts` builds one that does.
final class Artifacts {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
  private static final Pattern OURS = Pattern.compile("<artifactId>gamut-([a-z-]+)</artifactId>");

  /// Of use only to the build itself.
  private static final Set<String> INTERNAL =
      Set.of(
          "testing", "browser", "architecture", "integration", "fuzz", "conformance", "mutation");

  private static List<String> all(Pattern pattern, String file) throws IOException {
    String text = Files.readString(Sources.ROOT.resolve(file));
    return pattern.matcher(text).results().map((MatchResult found) -> found.group(1)).toList();
  }

  @Test
  void theBomHasEveryModule() throws IOException {
    Set<String> modules = new TreeSet<>();
    for (String directory : all(MODULE, "pom.xml")) {
      modules.add(all(OURS, directory + "/pom.xml").getFirst());
    }
    modules.removeAll(INTERNAL);
    assertEquals(modules, new TreeSet<>(all(OURS, "clients/bom/pom.xml")));
  }
}
