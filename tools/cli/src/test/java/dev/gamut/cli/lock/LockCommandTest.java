package dev.gamut.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.cli.lock.LocksCommand.LockList;
import dev.gamut.client.HeldLock;
import dev.gamut.model.lock.LockView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Programs that run while they hold a lock, and what people type wrongly.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LockCommandTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final TestNode node = new TestNode();

  @AfterAll
  void end() {
    node.close();
  }

  @Test
  void theProgramKnowsItsTokenAndItsExitCodeIsTheCommands(@TempDir Path folder) throws IOException {
    Path said = folder.resolve("said");
    String program = "echo $GAMUT_LOCK $GAMUT_FENCING_TOKEN >> " + said + "; exit 7";
    assertEquals(7, node.run("lock", "nightly", "--", "sh", "-c", program).exit());
    assertEquals(7, node.run("elect", "nightly", "--", "sh", "-c", program).exit());
    String[] words = Files.readString(said).split("\\s+", -1);
    assertEquals("nightly", words[0]);
    assertTrue(Long.parseLong(words[3]) > Long.parseLong(words[1]));
    assertTrue(node.client().lock("nightly").view().isEmpty());
  }

  @Test
  void whatFollowsTheProgramIsForTheProgram(@TempDir Path folder) throws IOException {
    Path said = folder.resolve("said");
    String program = "echo $0 $* > " + said;
    List<String> line = List.of("lock", "own", "--server", node.address(), "--lease", "5s", "sh");
    List<String> all = new ArrayList<>(line);
    all.addAll(List.of("-c", program, "--lease", "soon", "--", "-x"));
    assertEquals(0, Run.gamut(all.toArray(String[]::new)).exit());
    assertEquals("--lease soon -- -x", Files.readString(said).strip());
  }

  @Test
  void whoDoesNotWaitHearsWhoHoldsTheLock() {
    try (HeldLock lock = node.client().lock("busy").withOwner("ann").acquire(SOON)) {
      Run run = node.run("lock", "busy", "--no-wait", "--", "true");
      assertEquals(1, run.exit());
      assertTrue(
          run.err().matches("(?s)gamut: 'busy' is held by ann, for .*s \\(fencing.*"), run.err());
      run = node.run("lock", "busy", "--wait", "100ms", "--", "true");
      assertEquals(1, run.exit());
      assertTrue(run.err().startsWith("waiting: 'busy' is held by ann, for "), run.err());
      assertTrue(lock.isHeld());
    }
  }

  @Test
  void theProgramEndsWhenItsLockIsTakenAway(@TempDir Path folder) throws Exception {
    Path started = folder.resolve("started");
    String program = "touch " + started + "; exec sleep 100";
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletableFuture<Run> running =
          CompletableFuture.supplyAsync(
              () -> node.run("lock", "taken", "--lease", "5s", "--", "sh", "-c", program), threads);
      // The lock is granted before the program starts.
      while (!Files.exists(started) && !running.isDone()) {
        Thread.onSpinWait();
      }
      Run release = node.run("locks", "release", "taken");
      assertTrue(release.out().startsWith("released 'taken', held by process "), release.out());
      Run run = running.get(20, TimeUnit.SECONDS);
      assertEquals(1, run.exit());
      assertTrue(run.err().startsWith("gamut: lock 'taken' was lost, and the program"), run.err());
    }
  }

  @Test
  void locksAreListedWithHoldersAndWaiters() {
    try (HeldLock lock = node.client().semaphore("listed", 2).withOwner("bo").acquire(SOON)) {
      String token = "" + lock.fencingToken();
      String text = node.run("locks").out();
      assertTrue(text.contains("listed (2 permits)\n  held by bo for "), text);
      assertTrue(text.contains("fencing token " + token), text);
      String json = node.run("locks", "--output", "json").out();
      assertTrue(
          json.contains("{\"lock\":\"listed\",\"permits\":2,\"holders\":[{\"owner\":\"bo\""));
      assertTrue(json.contains("\"fencingToken\":" + token), json);
      assertEquals(1, node.run("locks", "release", "listed", "--token", "1" + token).exit());
      assertEquals(0, node.run("locks", "release", "listed", "--token", token).exit());
    }
    assertEquals(1, node.run("locks", "release", "listed").exit());
  }

  @Test
  void moreWaitersThanAreListedAreCounted() {
    LockView lock = new LockView("many", 1, List.of(), List.of(), 3);
    assertEquals("many\n  and 3 more waiting", LockList.text(lock, 0));
  }

  @Test
  void whatIsTypedWronglyIsExplained() {
    refused(2, "program ./nowhere was not found", "lock", "a", "--", "./nowhere");
    refused(2, "program no-such-program was not found", "elect", "a", "--", "no-such-program");
    refused(2, "a lock name must have 1 to 200 characters", "lock", " ", "--", "true");
    refused(2, "a lease of 1 ms", "lock", "a", "--lease", "1ms", "--", "true");
    refused(
        2,
        "--lease is 'soon', which is not a valid duration",
        "lock",
        "a",
        "--lease",
        "soon",
        "--",
        "true");
    refused(
        2, "--wait is '-1', which is not a valid duration", "lock", "a", "--wait=-1", "--", "true");
    refused(2, "a lock must have 1 to 10000 permits", "lock", "a", "--permits", "0", "--", "true");
    refused(2, "Missing required parameter: 'PROGRAM", "lock", "a");
  }

  private void refused(int exit, String message, String... arguments) {
    Run run = node.run(arguments);
    assertTrue(run.err().startsWith("gamut: " + message), String.join(" ", arguments) + run.err());
    assertEquals(exit, run.exit());
  }
}
