package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// What commands say while processes of a local cluster are killed and frozen.
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class MissingNodesTest {
  private static final String WAITS = "60";

  @TempDir private Path temporary = Path.of("replaced");

  private Run run(String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "--data";
    all[1] = temporary.resolve("cluster").toString();
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return Run.gamut(all);
  }

  private void assertStatus(String first, String second) {
    String status = run("status").out();
    String[] lines = status.split("\n", 3);
    assertTrue(lines[0].matches(first), status);
    assertTrue(lines[1].startsWith(second), status);
    assertTrue(
        status.lines().filter(line -> !line.contains("--data")).allMatch(this::fits), status);
  }

  private boolean fits(String line) {
    return line.length() <= 60;
  }

  @Test
  void aScanWithALongTimeoutOutlastsAPause() throws Exception {
    try (ScratchCluster _ = ScratchCluster.start(temporary.resolve("cluster"))) {
      String create = "table create cache --strategy local --partitions 3 --timeout " + WAITS;
      assertEquals(0, run(create.split(" ", -1)).exit());
      assertEquals(0, run("put", "cache", "k", "v", "--timeout", WAITS).exit());
      assertEquals(0, run("pause", "n3").exit());
      var resumed =
          CompletableFuture.supplyAsync(
              () -> run("resume", "n3"), CompletableFuture.delayedExecutor(15, TimeUnit.SECONDS));
      Run scan = run("scan", "cache", "--timeout", WAITS);
      assertEquals(0, resumed.get().exit());
      assertEquals(0, scan.exit(), scan.err());
      assertEquals("k\tv\n", scan.out());
    }
  }

  @Test
  void theCauseAndTheCommandThatHelpsAreNamed() throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(temporary.resolve("cluster"))) {
      Run created = run("table", "create", "stock", "--timeout", WAITS);
      assertEquals(0, created.exit(), created.err());
      assertEquals(0, run("put", "stock", "apples", "3", "--timeout", WAITS).exit());
      assertStatus("healthy: 3 nodes are serving", "n1  serving ");

      assertEquals(0, run("kill", "n2").exit());
      assertStatus("degraded for \\d+s: n2 is stopped", "  Start it: gamut local start n2 --data ");

      assertEquals(0, run("pause", "n3").exit());
      Run get = run("get", "stock", "apples", "--timeout", "2");
      assertEquals(ExitCode.UNAVAILABLE.code(), get.exit());
      String cause = "1 of 3 nodes responds, and table stock needs 2";
      assertTrue(get.err().startsWith("gamut: " + cause + "\n"), get.err());
      assertTrue(get.err().contains("n3 is paused: gamut local resume n3 --data "), get.err());
      assertStatus("unavailable: " + cause, "  n3 is paused: gamut local resume n3");

      assertEquals(0, run("resume", "n3").exit());
      assertEquals("3\n", run("get", "stock", "apples", "--timeout", WAITS).out());
      assertEquals(0, run("down").exit());
      Run down = run("get", "stock", "apples");
      assertEquals(ExitCode.UNAVAILABLE.code(), down.exit());
      assertTrue(down.err().contains("Start it with `gamut local up`."), down.err());
      assertEquals(3, scratch.cluster().nodes().size());
    }
  }
}
