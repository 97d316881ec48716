package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Guards the checks that would stop working silently if a module or package were moved.
final class LayoutRules {
  private static final Pattern MODULE_FILE = Pattern.compile("[^/]+/[^/]+/src/main/.*");
  private static final Pattern QUOTED_NAME = Pattern.compile("\"(dev\\.gamut(?:\\.\\w+)+)\\.*\"");

  private static final Pattern INTERNAL_SOURCE =
      Pattern.compile("((?:common|database|tools|lab)/([^/]+))/src/main/java/dev/gamut/(\\w+)/.*");

  /// The packages in which modules retain the types that appear in released signatures.
  static final Map<String, String> RELEASED_PACKAGES = Map.of("io", "world", "rpc", "channel");

  private static final Pattern RELEASED_TYPE =
      Pattern.compile(".*/(world|channel)/(ClientWorld|Steps|ChannelStatus|package-info)\\.java");

  @Test
  void aModuleHasOneNameForItsDirectoryArtifactAndPackage() {
    Set<String> mismatches = new TreeSet<>();
    Map<String, String> names = new TreeMap<>();
    for (Source source : Sources.java()) {
      Matcher path = INTERNAL_SOURCE.matcher(source.path());
      if (path.matches() && !RELEASED_TYPE.matcher(source.path()).matches()) {
        names.put(path.group(1) + "/pom.xml", path.group(2));
        if (!path.group(3).equals(path.group(2).replace("-", ""))) {
          mismatches.add(source.path());
        }
      }
    }
    for (Source pom : Sources.all()) {
      String name = names.get(pom.path());
      if (name != null && !pom.lines().contains("  <artifactId>gamut-" + name + "</artifactId>")) {
        mismatches.add(pom.path());
      }
    }
    assertEquals(Set.of(), mismatches);
  }

  /// `./gamut` looks for changes in `*/*/src/main`, and would run stale code for any other path.
  @Test
  void mainSourcesAreWhereTheLauncherLooksForChanges() {
    List<String> misplaced =
        Sources.java().stream()
            .map(Source::path)
            .filter(path -> path.contains("src/main/") && !path.startsWith("examples/"))
            .filter(path -> !MODULE_FILE.matcher(path).matches())
            .toList();
    assertEquals(List.of(), misplaced);
  }

  /// The determinism rules and the CPU profile of the benchmarks select classes by such strings.
  @Test
  void packagesAndClassesNamedInStringsExist() {
    List<Source> sources = Sources.java();
    List<String> unknown = new ArrayList<>();
    for (Source source : sources) {
      if (!source.isTest() || source.path().startsWith("tests/architecture/")) {
        QUOTED_NAME
            .matcher(String.join("\n", source.lines()))
            .results()
            .filter(name -> !exists(sources, name.group(1)))
            .forEach(name -> unknown.add(source.path() + ": " + name.group()));
      }
    }
    assertEquals(List.of(), unknown);
  }

  private static boolean exists(List<Source> sources, String name) {
    String path = "/src/main/java/" + name.replace('.', '/');
    return sources.stream()
        .anyMatch(each -> each.path().contains(path + "/") || each.path().endsWith(path + ".java"));
  }
}
