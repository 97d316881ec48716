package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.architecture.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Ensures that every test belongs to a tier, and that every possible skip has a stated reason.
final class TestTierRules {
  private static final Pattern CONDITION = Pattern.compile("^\\s*@(Disabled|Enabled)");
  private static final Pattern ASSUMPTION = Pattern.compile("org\\.junit\\..*\\.Assumptions\\b");
  private static final Pattern MEMBER_CLASS = Pattern.compile("^ {2}(\\w+ )*class \\w+");
  private static final Pattern MEMBER_TEST =
      Pattern.compile(
          "^ {4,}@(Test|TestFactory|ParameterizedTest|RepeatedTest)(\\(.*)?$"
              + "|^ +(\\w+ )*class \\w+ extends \\w+(Contract|Test)\\b");

  /// These scripts start the parts, and are not parts themselves.
  private static final Set<String> DRIVERS = Set.of("run", "select");

  private static final List<Source> TESTS = Sources.java().stream().filter(Source::isTest).toList();

  @Test
  void noTestIsDisabledOrWaitsForAProperty() {
    assertEquals(List.of(), matching(CONDITION), "give the test a tag instead");
  }

  /// JUnit reports such a method only if its class also has a test that can run.
  @Test
  void noTestMethodIsPrivateOrStatic() {
    Pattern hidden = Pattern.compile("@(Test|TestFactory)\\n +(private|static) ");
    assertEquals(
        List.of(),
        TESTS.stream()
            .filter(test -> hidden.matcher(String.join("\n", test.lines())).find())
            .map(Source::path)
            .toList());
  }

  /// `EmptyFactoryCheck` applies only where `gamut-testing` is on the class path.
  @Test
  void noFactoryOrParameterizedTestCanBeEmpty() throws IOException {
    assertEquals(List.of(), matching(Pattern.compile("allowZeroInvocations\\s*=")));
    for (Source test : TESTS) {
      if (test.lines().stream().anyMatch(line -> line.strip().startsWith("@TestFactory"))) {
        String pom = Files.readString(Sources.ROOT.resolve(module(test)).resolve("pom.xml"));
        assertTrue(pom.contains(">gamut-testing<"), test.path() + " requires gamut-testing");
      }
    }
  }

  /// Surefire does not look for tests in a static member class.
  @Test
  void everyMemberClassWithTestsIsNested() {
    assertEquals(
        List.of(),
        TESTS.stream().filter(test -> hasHiddenTests(test.lines())).map(Source::path).toList(),
        "use an inner class with @Nested");
    assertTrue(hasHiddenTests(List.of("  static class A {", "    @Test")));
    assertTrue(hasHiddenTests(List.of("  static class A extends StoreContract {")));
    assertFalse(hasHiddenTests(List.of("  @Nested", "  class A {", "    @Test")));
  }

  private static boolean hasHiddenTests(List<String> lines) {
    boolean isAnnotated = false;
    boolean isNested = false;
    for (String line : lines) {
      isAnnotated |= line.strip().equals("@Nested");
      if (MEMBER_CLASS.matcher(line).find()) {
        isNested = isAnnotated;
        isAnnotated = false;
      }
      if (!isNested && MEMBER_TEST.matcher(line).find()) {
        return true;
      }
    }
    return false;
  }

  /// Without the tag, no part would run the full number of cases.
  @Test
  void everySampledTestIsTaggedRandomized() {
    List<String> tagged = matching(Pattern.compile("^ *@Tag\\(\"randomized\"\\)"));
    List<String> sampled = matching(Pattern.compile("Cases\\.count\\(|new CodecCheck[<]"));
    assertFalse(sampled.isEmpty());
    assertEquals(sampled, tagged);
  }

  @Test
  void everyClassThatCanSkipIsListed() throws IOException {
    List<String> listed =
        entries("tests/allowed-skips.txt").stream().map(line -> line.split("[#:]", 2)[0]).toList();
    assertEquals(Set.copyOf(listed), Set.copyOf(matching(ASSUMPTION)));
  }

  @Test
  void everyListedSkipNamesATestAndAReason() throws IOException {
    Pattern form = Pattern.compile("(\\w+)(?:#(\\w+))?: \\S.{10,}");
    List<String> wrong = new ArrayList<>();
    for (String line : entries("tests/allowed-skips.txt")) {
      var entry = form.matcher(line);
      if (!entry.matches() || (entry.group(2) != null && !has(entry.group(1), entry.group(2)))) {
        wrong.add(line);
      }
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void everyScriptIsAPart() throws IOException {
    List<String> commands = entries("tests/parts.txt").stream().map(String::strip).toList();
    try (Stream<Path> scripts = Files.list(Sources.ROOT.resolve(".ci"))) {
      List<String> unused =
          scripts
              .filter(Files::isRegularFile)
              .map(script -> script.getFileName().toString())
              .filter(name -> !DRIVERS.contains(name) && !commands.contains(".ci/" + name))
              .toList();
      assertEquals(List.of(), unused);
    }
  }

  @Test
  void everyPartWatchesPathsThatExist() throws IOException {
    List<String> missing =
        entries("tests/parts.txt").stream()
            .filter(line -> !line.startsWith(" "))
            .flatMap(line -> Stream.of(line.split(" ", -1)[3].split(",", -1)))
            .filter(path -> !path.equals("-") && !Files.exists(Sources.ROOT.resolve(path)))
            .toList();
    assertEquals(List.of(), missing);
  }

  /// The tests in `examples` run in `.ci/artifacts`, `.ci/spring-boot` and `.ci/tutorials`.
  @Test
  void everyModuleWithTestsIsInTheBuild() throws IOException {
    String pom = Files.readString(Sources.ROOT.resolve("pom.xml"));
    String artifacts =
        Files.readString(Sources.ROOT.resolve(".ci/artifacts"))
            + Files.readString(Sources.ROOT.resolve(".ci/spring-boot"));
    String page = Files.readString(Sources.ROOT.resolve("examples/README.md"));
    List<String> outside =
        TESTS.stream()
            .map(TestTierRules::module)
            .distinct()
            .filter(module -> !pom.contains("<module>" + module + "<"))
            .filter(module -> !artifacts.contains("$home/" + module + '"'))
            .filter(module -> !page.contains("cd " + module + " && mvn -q package"))
            .toList();
    assertEquals(List.of(), outside);
  }

  private static boolean has(String className, String method) {
    return TESTS.stream()
        .filter(test -> className(test).equals(className))
        .flatMap(test -> test.lines().stream())
        .anyMatch(line -> line.contains("void " + method + "("));
  }

  private static List<String> matching(Pattern pattern) {
    return TESTS.stream()
        .filter(test -> test.lines().stream().anyMatch(pattern.asPredicate()))
        .map(TestTierRules::className)
        .toList();
  }

  private static String module(Source test) {
    return test.path().substring(0, test.path().indexOf("/src/test/"));
  }

  private static String className(Source source) {
    return source.path().replaceAll(".*/|\\.java$", "");
  }

  private static List<String> entries(String file) throws IOException {
    return Files.readAllLines(Sources.ROOT.resolve(file)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }
}
