package dev.gamut.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.TestNode;
import dev.gamut.client.HeldLock;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// The process of `gamut lock` gets signals while its program runs.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class LockedProcessTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  /// Says its own id and that of what it started; both hear of no signal that can be ignored.
  private static final String STUBBORN = "trap '' TERM; sleep 300 & echo $$; echo $!; wait";

  private final TestNode node = new TestNode();

  @AfterAll
  void end() {
    node.close();
  }

  private Process start(String lock, String script) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"));
    command.add(System.getProperty("java.class.path"));
    command.addAll(List.of("dev.gamut.cli.Main", "lock", lock, "--server", node.address()));
    command.addAll(List.of("--lease", "8s", "--", "sh", "-c", script));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  private static ProcessHandle next(BufferedReader ids) throws IOException {
    return ProcessHandle.of(Long.parseLong(ids.readLine())).orElseThrow();
  }

  private static void send(String signal, Process process) throws Exception {
    new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start().waitFor();
  }

  @Test
  void nothingOfTheProgramOutlivesItsKilledCommand() throws Exception {
    assertGoneBeforeTheNextHolder("killed", "KILL");
  }

  @Test
  void nothingOfTheProgramOutlivesTheLeaseOfItsPausedCommand() throws Exception {
    assertGoneBeforeTheNextHolder("paused", "STOP");
  }

  private void assertGoneBeforeTheNextHolder(String lock, String signal) throws Exception {
    Process command = start(lock, STUBBORN);
    try (BufferedReader ids = command.inputReader()) {
      ProcessHandle program = next(ids);
      ProcessHandle below = next(ids);
      assertTrue(program.isAlive() && below.isAlive());
      send(signal, command);
      try (HeldLock next = node.client().lock(lock).acquire(SOON)) {
        assertTrue(next.isHeld());
        assertFalse(isRunning(program), "the program ran when the next one had its lock");
        assertFalse(isRunning(below), "what it had started ran");
      }
    } finally {
      command.destroyForcibly().waitFor();
    }
  }

  /// One that has ended stays, as a zombie, until its parent hears of it, which may be paused.
  private static boolean isRunning(ProcessHandle process) {
    try {
      Path state = Path.of("/proc", "" + process.pid(), "stat");
      return process.isAlive() && !Files.readString(state).contains(") Z ");
    } catch (IOException _) {
      return process.isAlive();
    }
  }

  @Test
  void signalsGoOnToTheProgramAndTheLockIsFreeOnceItHasEnded() throws Exception {
    Process command = start("told", "trap 'exit 5' TERM; echo $$; sleep 100 & wait");
    try (BufferedReader ids = command.inputReader()) {
      assertTrue(next(ids).isAlive());
      send("TERM", command);
      assertTrue(command.waitFor(60, TimeUnit.SECONDS));
      assertEquals(5, command.exitValue());
      assertTrue(node.client().lock("told").view().isEmpty());
    }
  }
}
