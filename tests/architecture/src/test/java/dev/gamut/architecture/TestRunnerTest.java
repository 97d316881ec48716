package dev.gamut.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `./gamut test` and `.ci/select` in a small checkout with its own list of parts.
final class TestRunnerTest {
  private static final String PARTS =
      """
      first always 20 -
          echo first >>target/ran
      second rotation 8 a
          echo second >>target/ran; test ! -e target/broken
      third rotation 8 b
          echo third >>target/ran
      fourth rotation 5 c
          echo fourth >>target/ran
      reports never 1 -
          read_reports >target/results && check_results target/results
      """;

  @TempDir private Path checkout;

  private record Result(int code, String output) {}

  @BeforeEach
  void createCheckout() throws IOException {
    for (String script :
        List.of(
            "gamut",
            ".ci/select",
            ".ci/upgrade",
            "tools/launcher/tools.sh",
            "tools/launcher/test.sh",
            "tools/launcher/test-parts.sh",
            "tools/launcher/test-results.sh")) {
      Path copy = checkout.resolve(script);
      Files.createDirectories(copy.getParent());
      Files.copy(Sources.ROOT.resolve(script), copy, StandardCopyOption.COPY_ATTRIBUTES);
    }
    write("tests/parts.txt", PARTS);
    write("tests/allowed-skips.txt", "DiskTest#mounts: needs privileges.\n");
    report("<testcase name=\"reads\" time=\"0\"/>");
  }

  @Test
  void aFailedRunResumesWithThePartThatFailed() throws Exception {
    write("target/broken", "");
    assertEquals(1, test("--full").code());
    assertEquals("first second third fourth", takeRan());

    Files.delete(checkout.resolve("target/broken"));
    Result resumed = test("--full", "--output", "json");
    assertEquals(0, resumed.code(), resumed.output());
    assertEquals("second", takeRan());
    assertTrue(
        resumed.output().contains("{\"name\":\"first\",\"result\":\"resumed\",\"seconds\":"));
  }

  @Test
  void aChangedSourceACompleteRunAndRestartRepeatEveryPart() throws Exception {
    test("--part", "first");
    write("a/Changed.java", "");
    test("--full");
    assertEquals("first first second third fourth", takeRan());
    test("--full");
    assertEquals("first second third fourth", takeRan());
    test("--part", "first");
    test("--full", "--restart");
    assertEquals("first first second third fourth", takeRan());
  }

  @Test
  void aPartThatPassedOnChangedSourcesRunsAgainAfterTheChangeIsUndone() throws Exception {
    write("tests/parts.txt", "edit never 1 -\n    test -e target/ran || touch New.java\n" + PARTS);
    assertEquals(1, test("--full").code());

    Files.delete(checkout.resolve("New.java"));
    assertEquals(0, test("--full").code());
    assertEquals("first second third fourth first second third fourth", takeRan());
  }

  @Test
  void aBackgroundPartOverlapsOnlyPartsThatAlwaysRunAndCanFailTheRun() throws Exception {
    String background =
        """
        checks background 1 -
            for i in 1 2 3 4 5 6 7 8 9; do test -s target/ran || sleep 1; done; \
        echo checks >>target/ran; echo a finding; false
        """;
    write("tests/parts.txt", background + PARTS);
    assertEquals("checks,first\n", run(List.of(".ci/select")).output());
    Result result = test("--part", "checks,first,second");
    assertEquals(1, result.code(), result.output());
    assertTrue(result.output().contains("==== checks\na finding"), result.output());
    assertEquals("first checks second", takeRan());
  }

  @Test
  void theOutputOfATestIsNotReadAsPartOfTheReport() throws Exception {
    String output = "<![CDATA[text\n    <failure/>\n]]]]><![CDATA[>\n</testsuite>\n]]>";
    String test = "<testcase name=\"reads\">\n    <system-out>" + output + "</system-out>\n  ";
    report(test + "</testcase>");
    assertReports(0, "passed");
    report(test + "</testcase>\n  <testcase name=\"writes\">\n    <skipped/>\n  </testcase>");
    assertReports(1, "DiskTest#writes was skipped");
  }

  @Test
  void aOneLineErrorOfMavenIsShown() throws Exception {
    write("maven.log", "\033[0m[ERROR] No repository -> [Help 1]\n[ERROR] [Help 1] link\n\033[0m");
    String filter = ". tools/launcher/test-results.sh; show_tests <maven.log";
    assertEquals("No repository\n", run(List.of("sh", "-c", filter)).output());
  }

  @Test
  void anOlderMavenOnPathIsNotUsed() throws Exception {
    String find =
        """
        . tools/launcher/tools.sh
        mvn() { echo "Apache Maven $0 (abc)"; }
        jdk=unused cache=cache maven_version=pinned
        find_maven
        echo "$maven"
        """;
    String downloaded = "cache/maven-pinned/bin/mvn";
    write(downloaded, "");
    assertTrue(checkout.resolve(downloaded).toFile().setExecutable(true));
    assertEquals(downloaded + "\n", run(List.of("sh", "-c", find, "3.9.16")).output());
    assertEquals("mvn\n", run(List.of("sh", "-c", find, "3.10.0")).output());
    assertEquals("mvn\n", run(List.of("sh", "-c", find, "4.0.0")).output());
  }

  @Test
  void anUnknownPartIsRejectedBeforeAnyRuns() throws Exception {
    Result result = test("--part", "first,frist");
    assertEquals(2, result.code());
    assertTrue(result.output().contains("unknown part 'frist'"), result.output());
    assertTrue(Files.notExists(checkout.resolve("target/ran")));
  }

  @Test
  void onlyAListedSkipPasses() throws Exception {
    String passed = "<testcase name=\"reads\" time=\"0\"/>\n  ";
    String skipped = "(Path)[1]\">\n    <skipped message=\"no\"/>\n  </testcase>";
    report(passed + "<testcase name=\"mounts" + skipped);
    assertReports(0, "skipped DiskTest#mounts: needs privileges.");
    report(passed + "<testcase name=\"writes" + skipped);
    assertReports(1, "DiskTest#writes was skipped");
    report("");
    assertReports(1, "DiskTest# was skipped");
  }

  @Test
  void aFailureOrARunWithoutTestsFails() throws Exception {
    report("<testcase name=\"reads\">\n    <failure>wrong</failure>\n  </testcase>");
    assertReports(1, "failed");
    report("<testcase name=\"mounts\">\n    <skipped/>\n  </testcase>");
    assertReports(1, "no test ran");
  }

  @Test
  void ciRunsThePartWhoseTurnItIsAndWhatFitsInTheRemainingTime() throws Exception {
    assertEquals("first\n", run(List.of(".ci/select")).output());
    Result selected = run(List.of(".ci/select", "1200"));
    assertTrue(selected.output().contains("second,third\n"), selected.output());
    assertTrue(selected.output().contains("fourth is left to the full tier"), selected.output());
  }

  @Test
  void ciRunsFewerPartsOnASlowMachine() throws Exception {
    // Ten minutes remain, at two thirds of the estimated speed.
    Result selected = run(List.of(".ci/select", "1800"));
    assertTrue(selected.output().contains("fourth\n"), selected.output());
    assertTrue(selected.output().contains("second is left to the full tier"), selected.output());
  }

  @Test
  void theSummaryNamesTheTestsThatFailed() throws Exception {
    report("<testcase name=\"reads\" time=\"0\">\n    <failure/>\n  </testcase>");
    write("tests/parts.txt", "reports never 1 -\n    read_reports >\"$out/test.results\"; false\n");
    assertReports(1, "Failed: DiskTest#reads\nTests run: 1, Failures: 1");
  }

  @Test
  void theSummaryIncludesTheFirstLinesOfEachMessage() throws Exception {
    report(
        """
        <testcase name="reads" time="0">
            <failure message="&#10;got &lt;1&gt; &amp; &quot;a&quot;&#10;&#9;two&#10;three" \
        type="E"><![CDATA[trace
        ]]></failure>
          </testcase>
          <testcase name="writes" time="0">
            <error type="p.Timeout"><![CDATA[ message="trace"]]></error>
          </testcase>\
        """);
    write("tests/parts.txt", "reports never 1 -\n    read_reports >\"$out/test.results\"; false\n");
    assertReports(
        1,
        """
        Failed: DiskTest#reads: got <1> & "a" | two
        Failed: DiskTest#writes: p.Timeout
        Tests run: 2, Failures: 1, Errors: 1\
        """);
  }

  private void assertReports(int code, String text) throws Exception {
    Result result = test("--part", "reports");
    assertEquals(code, result.code(), result.output());
    assertTrue(result.output().contains(text), result.output());
  }

  private void report(String cases) throws IOException {
    write(
        "group/module/target/fast/surefire-reports/TEST-p.DiskTest.xml",
        "<testsuite name=\"p.DiskTest\">\n  " + cases + "\n</testsuite>");
  }

  private String takeRan() throws IOException {
    Path ran = checkout.resolve("target/ran");
    String names = String.join(" ", Files.readAllLines(ran));
    Files.delete(ran);
    return names;
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(checkout.resolve(name).getParent());
    Files.writeString(checkout.resolve(name), text);
  }

  private Result test(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("./gamut", "test"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  private Result run(List<String> command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(checkout.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("GIT_CEILING_DIRECTORIES", String.valueOf(checkout.getParent()));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }
}
