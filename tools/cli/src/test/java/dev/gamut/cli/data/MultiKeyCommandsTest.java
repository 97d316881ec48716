package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Tests `gamut delete --range` and `gamut get --consistent` against a running node.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MultiKeyCommandsTest {
  private final TestNode node = new TestNode();

  @AfterAll
  void end() {
    node.close();
  }

  private Run run(String line) {
    return node.run(line.split(" ", -1));
  }

  private void assertUsage(String reason, String line) {
    Run run = run(line);
    assertEquals(ExitCode.USAGE.code(), run.exit(), run.err());
    assertTrue(run.err().contains(reason), run.err());
  }

  @Test
  void aRangeIsDeletedOnlyIfItIsExplicit() {
    assertEquals(0, run("table create orders --replicas 1").exit());
    run("put orders ann {\"n\":1} --sort 1");
    run("put orders ann {\"n\":2} --sort 2");
    run("put orders bob {\"n\":1}");
    run("put orders cy {\"n\":2}");
    run("put orders di {\"n\":2} --sort 1");

    assertUsage("KEY is missing", "delete orders");
    assertUsage("the range is the whole table", "delete orders --range");
    assertUsage("the range is the whole table", "delete orders --range --prefix=");
    assertUsage("--sort-from is empty", "delete orders --range --key ann --sort-from=");
    assertUsage("--prefix requires --range", "delete orders ann --prefix a");
    assertUsage("--if-present cannot be combined", "delete orders --range --all --if-present");

    assertEquals(0, run("delete orders di --sort 1 --if-present").exit());
    assertEquals(
        "{\"outcome\":\"applied\",\"deleted\":2}\n",
        run("delete orders --range --key ann --output json").out());
    assertEquals("1 item deleted\n", run("delete orders --range --all --where {\"n\":1}").out());
    assertEquals("1\n", run("count orders").out());
  }

  @Test
  void aConsistentGetPrintsTheValuesInOrder() {
    assertEquals(0, run("table create accounts --replicas 1").exit());
    run("put accounts ann 1");
    run("put accounts bob 2");
    assertEquals("2\n1\n", run("get accounts bob ann --consistent").out());
    assertUsage("cannot be combined", "get accounts ann --consistent --level eventual");
  }
}
