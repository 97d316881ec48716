package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.architecture.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The programs in `examples` are built on their own, by `.ci/artifacts`, as users' are.
final class ExampleRules {
  private static final Pattern REVISION = Pattern.compile("<revision>([^<]+)</revision>");
  private static final Pattern VERSION =
      Pattern.compile("<([a-z0-9-]+)\\.version>([^<]+)</\\1\\.version>");
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  private static String read(String file) throws IOException {
    return Files.readString(Sources.ROOT.resolve(file));
  }

  private static Map<String, String> versions(String pom) {
    Map<String, String> versions = new TreeMap<>();
    VERSION.matcher(pom).results().forEach(it -> versions.put(it.group(1), it.group(2)));
    return versions;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "examples/program/pom.xml",
        "examples/calls/pom.xml",
        "examples/shop/pom.xml",
        "examples/spring-boot/pom.xml",
        "tests/ecosystem/kafka/pom.xml"
      })
  void examplesNameTheVersionsOfTheBuild(String example) throws IOException {
    String pom = read("pom.xml");
    Map<String, String> versions = versions(pom);
    Matcher revision = REVISION.matcher(pom);
    while (revision.find()) {
      versions.put("gamut", revision.group(1));
    }
    Map<String, String> named = versions(read(example));
    versions.keySet().retainAll(named.keySet());
    assertEquals(versions, named);
  }

  /// So the code on the page is code that is tested.
  @Test
  void thePageOnResilienceShowsCodeOfItsExample() throws IOException {
    String page = read("examples/calls/README.md");
    assertTrue(JAVA.matcher(page).find(), "the page shows no code");
    List<String> sources =
        Sources.java().stream()
            .filter(source -> source.path().startsWith("examples/calls/"))
            .map((Source source) -> withoutSpace(String.join("\n", source.lines())))
            .toList();
    List<String> unknown =
        JAVA.matcher(page)
            .results()
            .map((MatchResult block) -> block.group(1))
            .filter(code -> sources.stream().noneMatch(it -> it.contains(withoutSpace(code))))
            .toList();
    assertEquals(List.of(), unknown, "examples/calls has no such code");
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s+", "");
  }
}
