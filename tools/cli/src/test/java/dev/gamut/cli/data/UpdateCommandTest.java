package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// `gamut update` against a running node.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UpdateCommandTest {
  private final TestNode node = new TestNode();

  @BeforeAll
  void table() {
    assertEquals(0, node.run("table", "create", "stock", "--replicas", "1").exit());
  }

  @AfterAll
  void end() {
    node.close();
  }

  private Run run(String line) {
    return node.run(("update stock " + line).split(" ", -1));
  }

  private void assertRefused(ExitCode code, String reason, Run run) {
    assertEquals(code.code(), run.exit(), run.err());
    assertTrue(run.err().contains(reason), run.err());
  }

  @Test
  void aStockIsSoldUntilNothingIsLeft() {
    assertRefused(ExitCode.REFUSED, "the key holds nothing", run("tv --add count=-1"));
    assertEquals("2\n", run("tv --add count=2 --create {}").out());
    assertEquals("1\n", run("tv --add count=-1 --at-least 0").out());
    assertEquals("0\n", run("tv --add=count=-1 --at-least=0").out());
    assertRefused(
        ExitCode.REFUSED, "count would be -1, less than 0", run("tv --add count=-1 --at-least 0"));
  }

  @Test
  void stepsAreTakenInTheOrderOfTheCommandLine() {
    Run all =
        run(
            "ann --create {\"draft\":1} --add visits=1 --set name=Ann --append seen=4711"
                + " --remove draft --add sales=0.50 --at-most 1 --set on=true --output json");
    assertTrue(all.out().contains("\"numbers\":{\"visits\":1,\"sales\":0.50}"), all.out());
    assertEquals(
        "{\"visits\":1,\"name\":\"Ann\",\"seen\":[4711],\"sales\":0.50,\"on\":true}",
        node.run("get", "stock", "ann").out().strip());
  }

  @Test
  void stepsWithLineBreaksAreApplied() {
    Run all = run("bob --create={} --set=note=a\nb --append=l=1 --set=l=[\r\n2] --append=l=3");
    assertEquals(0, all.exit(), all.err());
    assertEquals(
        "{\"note\":\"a\\u000ab\",\"l\":[2,3]}",
        node.run("get", "stock", "bob").out().replaceAll("\\s", ""));
  }

  @Test
  void aNumberIsAddedToUnderEveryStrategy() {
    String[] create = "table create likes --strategy leaderless --conflict counter".split(" ");
    assertEquals(0, node.run(create).exit());
    for (String table : new String[] {"stock", "likes"}) {
      String one = "update " + table + " post1 --add ";
      assertEquals("1\n", node.run((one + "1").split(" ")).out());
      Run half = node.run((one + "0.5 --receipt --output json").split(" "));
      assertTrue(half.out().contains("\"number\":1.5,\"receipt\":{"), half.out());
      assertEquals("1.5\n", node.run("get", table, "post1").out());
      String items = node.run("export", table).out();
      assertTrue(items.contains("\"document\":1.5"), items);
    }
    assertRefused(ExitCode.USAGE, "omit the field", run("post1 --add one"));
    assertRefused(
        ExitCode.REFUSED, "it would be 0.5, less than 1", run("post1 --add -1 --at-least 1"));
  }

  @Test
  void whatCannotBeMeantIsExplained() {
    assertRefused(ExitCode.USAGE, "no update was specified", run("tv"));
    assertRefused(ExitCode.USAGE, "must follow an add step", run("tv --set a=1 --at-least 0"));
    assertRefused(ExitCode.USAGE, "'many' is not a number", run("tv --add count=many"));
    assertRefused(ExitCode.USAGE, "Use the form FIELD=VALUE", run("tv --set name"));
    assertRefused(ExitCode.USAGE, "looks like JSON", run("tv --set a={b:1}"));
  }
}
