package dev.gamut.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who leads while the cluster is out of reach.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ElectCommandTest {
  /// More than the command takes to lose its lead, and to give up a call after that.
  private static final long OUTAGE_SECONDS = 8;

  @Test
  void whoLosesTheLeadToAnOutageStandsByUntilItIsOver(@TempDir Path folder) throws Exception {
    Path led = folder.resolve("led");
    String program = "echo >> " + led + "; [ $(wc -l < " + led + ") = 2 ] || sleep 100";
    try (TestNode node = new TestNode();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletableFuture<Run> running =
          CompletableFuture.supplyAsync(
              () ->
                  node.run(
                      "elect", "a", "--lease", "1s", "--timeout", "1", "--", "sh", "-c", program),
              threads);
      while (!Files.exists(led)) {
        Thread.onSpinWait();
      }
      node.stop();
      assertThrows(
          TimeoutException.class, () -> running.get(OUTAGE_SECONDS, TimeUnit.SECONDS), "it ended");
      node.start();
      Run run = running.get(60, TimeUnit.SECONDS);
      assertEquals(0, run.exit(), run.err());
      String again = "standing by again: leadership was lost, and the program was terminated: ";
      assertTrue(run.err().contains(again), run.err());
      assertEquals(run.err().indexOf("standing by"), run.err().lastIndexOf("standing by"));
    }
  }
}
