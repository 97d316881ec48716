package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.data.Tables;
import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.commands.bench.BenchmarkTableTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `gamut latency` and `gamut capacity` on node processes.
@Timeout(300)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class MeasuringCommandsTest {
  private static final String[] CAPACITY = {
    "capacity", "stock", "--keys", "100", "--warm-up-seconds", "1", "--seconds", "0.2"
  };

  @TempDir private Path temporary = Path.of("replaced");

  private String[] here(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--data", temporary.resolve("cluster").toString(), "--timeout", "60"));
    return all.toArray(String[]::new);
  }

  private String run(String... arguments) {
    Run run = Run.gamut(here(arguments));
    assertEquals(0, run.exit(), run.err());
    return run.out();
  }

  /// Tells a command to end once it says that it does this.
  private void interrupt(String saying, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + Path.of(System.getProperty("gamut.build"), "lib", "jvm.options"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(here(arguments)));
    Process process =
        new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (BufferedReader said = process.errorReader()) {
      String line = said.readLine();
      while (line != null && !line.startsWith(saying)) {
        line = said.readLine();
      }
      assertTrue(line != null, "it ended before it said: " + saying);
      process.destroy();
      assertTrue(process.waitFor(60, TimeUnit.SECONDS), "it did not end");
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void aClusterIsMeasuredAndLeftAsItWas() throws IOException, InterruptedException {
    try (ScratchCluster _ = ScratchCluster.start(temporary.resolve("cluster"))) {
      String latency = run("latency", "--seconds", "2", "--output", "json");
      for (String row :
          List.of("main memory", "round trip to n3", "get, one replica", "put, durable on 2")) {
        assertTrue(latency.contains("\"name\":\"" + row + "\""), latency);
      }
      assertEquals("no tables yet\n", run("table", "list"));

      run("table", "create", "stock");
      run("put", "stock", "apples", "3");
      String text = run("latency", "stock", "--seconds", "1");
      assertTrue(text.contains("get, linearizable"), text);
      String capacity = run(CAPACITY);
      assertTrue(capacity.contains("Stay below "), capacity);
      assertEquals("1\n", run("count", "stock"));

      interrupt("measuring gets and puts", "latency");
      assertTrue(run("table", "list").matches("stock: [^\n]*\n"), run("table", "list"));
      interrupt("offering", CAPACITY);
      assertEquals("1\n", run("count", "stock"));
      assertEquals(
          ExitCode.USAGE.code(), Run.gamut(here("bench", "stock", "--clients", "0")).exit());
      assertEquals(ExitCode.REFUSED.code(), Run.gamut(here("bench", "stok")).exit());
      interrupt("   1 s", "bench", "stock", "--keys", "2000");
      assertEquals("1\n", run("count", "stock"));

      run("table", "create", "tickets", "--strategy", "leaderless", "--conditional-only");
      String levels = run("levels", "tickets");
      assertTrue(levels.contains("answered by a majority, using Paxos"), levels);
      assertEquals("0\n", run("count", "tickets"));
    }
  }

  @Test
  void itemsThatCannotBeRemovedAreReported() throws IOException, InterruptedException {
    try (ScratchCluster cluster = ScratchCluster.startSingle(temporary.resolve("cluster"));
        TcpClient client = cluster.connect()) {
      run("table", "create", "stock");
      long timeoutNanos = TimeUnit.SECONDS.toNanos(5);
      BenchmarkTableTarget target =
          new BenchmarkTableTarget(
              client,
              Tables.find(client, "stock", timeoutNanos),
              new BenchmarkTableTarget.Items(10, 100),
              timeoutNanos);
      target.fill();
      cluster.cluster().kill(cluster.cluster().nodes().getFirst());
      String message = assertThrows(CommandException.class, target::close).toString();
      assertTrue(message.contains("cannot remove the benchmark items from table stock"), message);
    }
  }
}
