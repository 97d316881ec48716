package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import dev.gamut.base.Defect;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Every injected bug has a call site and a test that detects it. That test fails if the bug is
/// never reached or not detected; these rules fail if there is no such test.
final class InjectedBugRules {
  /// The files that may call `Defect.plant`, with the reason for each.
  private static final Map<String, String> MAY_ENABLE_BUGS =
      Map.of(
          "InjectedBug.java", "implements assertDetected",
          "TestModeTest.java", "shows that an ordinary JVM rejects the call",
          "BugScenarios.java", "measures detection rates on request",
          "DemoCommand.java", "shows how the simulator finds a bug",
          "SimulateCommandTest.java", "needs a failing run to check how it is reported",
          "DropDuringMoveTest.java", "holds a drop back until a replica move has reached its stage",
          "LossAfterDropTest.java", "holds a drop back until nodes have been declared lost",
          "ComparingCost.java", "measures how long anti-entropy takes to find lost writes");

  private static BugReferences references;

  @BeforeAll
  static void parseSources() throws IOException {
    references =
        new BugReferences(
            Sources.java().stream()
                .filter(source -> source.lines().stream().anyMatch(line -> line.contains("Defect")))
                .toList());
  }

  private static List<Defect> bugsNotIn(Set<String> names) {
    return Stream.of(Defect.values()).filter(bug -> !names.contains(bug.name())).toList();
  }

  @Test
  void everyBugHasACallSite() {
    assertEquals(
        List.of(),
        bugsNotIn(references.callSites()),
        "bugs that no product code tests with isPlanted()");
  }

  @Test
  void everyBugHasAScenario() {
    assertEquals(
        List.of(),
        bugsNotIn(references.scenarios()),
        "bugs that no test method passes to InjectedBug.assertDetected or BugScenario.detect");
  }

  @Test
  void testsEnableBugsOnlyThroughAssertDetected() {
    List<String> files =
        references.enablingFiles().stream()
            .map(file -> String.valueOf(Path.of(file).getFileName()))
            .sorted()
            .toList();
    assertEquals(
        List.copyOf(new TreeSet<>(MAY_ENABLE_BUGS.keySet())),
        files,
        "files that call Defect.plant; use InjectedBug.assertDetected instead");
  }

  private static BugReferences parse(String path, String members) throws IOException {
    return new BugReferences(List.of(new Source(path, List.of("class A {", members, "}"))));
  }

  @Test
  void onlyATestThatRunsAScenarioCountsAsOne() throws IOException {
    BugReferences test =
        parse(
            "m/src/test/A.java",
            """
            @Test void direct() { assertDetected(Defect.DIRECT, "check", this::run); }
            @TestFactory Object factory() { return tests(detect(Defect.SIMULATED, "check").on()); }
            @ParameterizedTest @CsvSource({"IN_CSV, SECOND_COLUMN"})
            void csv(Defect bug, String check) { assertDetected(bug, check, this::run); }
            @ParameterizedTest @EnumSource(names = "IN_ENUM")
            void named(Defect bug) { assertDetected(bug, "check", this::run); }

            // assertDetected(Defect.IN_COMMENT, "check", this::run);
            @Test void mention() { print("assertDetected(Defect.IN_STRING)", Defect.MENTIONED); }
            void unused() { assertDetected(Defect.NOT_IN_A_TEST, "check", this::run); }
            @Test void built() { detect(Defect.NEVER_RUN, "check"); }
            @ParameterizedTest @EnumSource(names = "UNUSED") void other(Defect bug) { print(bug); }
            @ParameterizedTest @EnumSource(names = "LEFT_OUT", mode = EXCLUDE)
            void rest(Defect bug) { assertDetected(bug, "check", this::run); }
            """);
    assertEquals(Set.of("DIRECT", "SIMULATED", "IN_CSV", "IN_ENUM"), test.scenarios());
  }

  @Test
  void onlyAConditionInProductCodeCountsAsACallSite() throws IOException {
    String members =
        """
        void direct() { if (Defect.DIRECT.isPlanted()) {} }
        void forwarded() { sync(Defect.FORWARDED); }
        void sync(Defect bug) { if (bug.isPlanted()) {} }
        void mention() { print(Defect.MENTIONED); } // Defect.IN_COMMENT.isPlanted()
        """;
    assertEquals(
        Set.of("DIRECT", "FORWARDED", "bug"), parse("m/src/main/A.java", members).callSites());
    assertEquals(Set.of(), parse("m/src/test/A.java", members).callSites());
  }
}
