package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.cli.local.ScratchCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// `gamut verify` on node processes.
@Timeout(300)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class VerifyCommandTest {
  @TempDir private Path directory = Path.of("replaced");

  private Run run(String command) {
    return Run.gamut(arguments(command).toArray(String[]::new));
  }

  private Stream<String> arguments(String command) {
    return Stream.concat(Stream.of(command.split(" ")), Stream.of("--data=" + directory));
  }

  private Process start(String command) throws IOException {
    Stream<String> java =
        Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "@" + Path.of(System.getProperty("gamut.build"), "lib", "jvm.options"),
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName());
    return new ProcessBuilder(Stream.concat(java, arguments(command)).toList())
        .redirectErrorStream(true)
        .start();
  }

  private static List<String> tables(ScratchCluster cluster) throws InterruptedException {
    try (TcpClient client = cluster.connect()) {
      return client.catalog(TimeUnit.SECONDS.toNanos(30)).userTables().stream()
          .map(table -> table.name())
          .toList();
    }
  }

  @Test
  void aSecureClusterIsVerifiedAndLeftAsItWas() throws IOException, InterruptedException {
    try (ScratchCluster cluster = ScratchCluster.startSingle(directory)) {
      assertEquals(0, run("up --secure").exit());
      assertEquals(0, run("table create verify-mine").exit());

      Run run = run("verify --seconds 10 --seed 1 --output json");

      assertEquals(0, run.exit(), run.out() + run.err());
      JsonNode guarantees = JsonMapper.shared().readTree(run.out()).path("guarantees");
      assertEquals(33, guarantees.size());
      assertEquals("held", guarantees.path(3).path("result").asString());
      assertEquals("not-exercised", guarantees.path(26).path("result").asString());
      assertEquals(List.of("verify-mine"), tables(cluster));
    }
  }

  @Test
  void aSignalDropsTheScratchTables() throws IOException, InterruptedException {
    try (ScratchCluster cluster = ScratchCluster.startSingle(directory)) {
      Process process = start("verify --seconds 600 --rate 20 --interfaces java");
      try {
        assertTrue(process.inputReader().lines().anyMatch(line -> line.contains("load")));
        assertFalse(tables(cluster).isEmpty());
        process.destroy();
        assertEquals(143, process.waitFor());
        assertEquals(List.of(), tables(cluster));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  @Test
  void aRestartedNodeEndsTheRunAsInconclusive() throws IOException, InterruptedException {
    try (ScratchCluster cluster = ScratchCluster.startSingle(directory)) {
      Process process = start("verify --seconds 600 --rate 20 --interfaces java");
      try {
        assertTrue(process.inputReader().lines().anyMatch(line -> line.contains("load")));
        assertEquals(0, run("restart n1").exit());
        assertTrue(process.waitFor(3, TimeUnit.MINUTES));
        assertEquals(3, process.exitValue());
        assertTrue(process.inputReader().lines().anyMatch(line -> line.contains("INCONCLUSIVE")));
        assertEquals(List.of(), tables(cluster));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  @Test
  void invalidOptionsAreRejected() {
    for (String option : List.of("--rate=0", "--seconds=9999", "--interfaces=ftp", "--site=a")) {
      assertEquals(2, run("verify " + option).exit(), option);
    }
  }
}
