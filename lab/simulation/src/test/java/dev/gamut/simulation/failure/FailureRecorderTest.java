package dev.gamut.simulation.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailureRecorderTest {
  private static final String MESSAGE = "liveness: 3 of 20 operations\nstatus: fixed\n\n\tat X";

  private SourceTree checkout = new SourceTree(Path.of(""));

  @BeforeEach
  void createRepository(@TempDir Path root) throws IOException, InterruptedException {
    checkout = new SourceTree(root);
    git("init");
    commit();
  }

  private void commit() throws IOException, InterruptedException {
    git("-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "--allow-empty", "-mx");
  }

  private void git(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-c", "commit.gpgsign=false"));
    command.addAll(List.of(arguments));
    ProcessBuilder git = new ProcessBuilder(command).directory(checkout.root().toFile());
    // A Git hook that runs the tests sets variables that point to the real repository.
    git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    assertEquals(0, git.start().waitFor(), command.toString());
  }

  private static String fail(FailureRecorder recorder, long seed, String message) {
    return recorder.record(seed, "simulate --seed " + seed + " --strategy any", message);
  }

  private String fail(long seed) throws InterruptedException {
    return fail(new FailureRecorder(checkout, null), seed, MESSAGE);
  }

  private List<Path> files() throws IOException {
    return FailureRecord.filesIn(checkout.failures());
  }

  @Test
  void aRecordHasTheCommitTheCommandAndTheMessage() throws IOException, InterruptedException {
    String output = fail(7);
    assertEquals("recorded in " + files().getFirst(), output);
    String text = Files.readString(files().getFirst());
    assertEquals(
        """
        status: open
        commit: HASH
        modified: no
        command: ./gamut simulate --seed 7 --strategy any
        message: liveness: 3 of 20 operations
          status: fixed
            at X
        cause:
        fix:
        reason:
        """,
        text.replaceFirst("[0-9a-f]{40,}", "HASH"));
    assertEquals(List.of(), FailureRecord.parse(text).problems());
    assertTrue(FailureRecord.parse(text).isOpen());
  }

  @Test
  void aLongStackTraceDoesNotDisplaceItsCause() {
    String frames = "\n\tat Frame".repeat(1024);
    String message = "failure" + frames + "\nCaused by: violation" + frames;
    String text = FailureRecord.open(SourceTree.Revision.ofRelease(), "gamut", message).text();
    assertTrue(text.contains("Caused by: violation\n    at Frame"), text);
    assertEquals(8, text.lines().filter(line -> line.contains("at Frame")).count());
  }

  @Test
  void onlyChangesOutsideTheRecordsCountAsModifications() throws IOException, InterruptedException {
    fail(7);
    assertEquals("no", checkout.revision().modified());
    Files.writeString(checkout.root().resolve("New.java"), "");
    assertEquals("yes", checkout.revision().modified());
    Path nested = Files.createDirectory(checkout.root().resolve("unpacked"));
    assertTrue(new SourceTree(nested).revision().commit().startsWith("unknown"));
  }

  @Test
  void aFailureIsRecordedAgainOnlyIfItReturnsAfterBeingClosed()
      throws IOException, InterruptedException {
    fail(7);
    assertEquals("this failure is already recorded", fail(7));
    commit();
    assertEquals("this failure is already recorded", fail(7));
    Path file = files().getFirst();
    String closed = Files.readString(file).replace("status: open", "status: fixed");
    Files.writeString(file, closed);
    fail(7);
    assertEquals(2, files().size());
    assertEquals(closed, Files.readString(file));
  }

  @Test
  void hundredsOfFailuresLeaveABoundedNumberOfRecords() throws IOException, InterruptedException {
    FailureRecorder recorder = new FailureRecorder(checkout, null);
    for (int seed = 0; seed < 100; seed++) {
      fail(recorder, seed, "liveness: " + seed + " operations");
    }
    assertEquals(FailureRecorder.SIMILAR_MAX, files().size());
    for (int seed = 100; seed < 200; seed++) {
      fail(recorder, seed, "x".repeat(seed));
    }
    assertEquals(FailureRecorder.OPEN_MAX, files().size());
    assertTrue(fail(200).startsWith("not recorded, because "));
  }

  @Test
  void aRecordThatCannotBeWrittenIsPrinted() throws IOException, InterruptedException {
    Path blocked = Files.createFile(checkout.root().resolve("file")).resolve("records");
    FailureRecorder recorder = new FailureRecorder(checkout, blocked);
    String output = fail(recorder, 7, MESSAGE);
    assertTrue(output.startsWith("cannot write " + blocked), output);
    assertTrue(output.contains("message: liveness: 3 of 20 operations"), output);
    assertEquals("this failure is already recorded", fail(recorder, 7, MESSAGE));
  }

  @Test
  void aReleasePrintsTheRecordAndWritesItOnRequest() throws IOException, InterruptedException {
    String command = "command: gamut simulate --seed 7 --strategy any";
    assertTrue(fail(new FailureRecorder(null, null), 7, MESSAGE).contains(command));
    assertTrue(fail(new FailureRecorder(null, checkout.failures()), 7, MESSAGE).contains(command));
    assertEquals(List.of(), FailureRecord.parse(Files.readString(files().getFirst())).problems());
  }

  @Test
  void closingARecordRequiresAnExplanation() {
    String head =
        "commit: 5de2f918\nmodified: no\ncommand: ./gamut simulate --seed 1\nmessage: m\nstatus: ";
    for (String valid :
        List.of(
            "fixed\ncause: c\nfix: 5de2f918 Subject",
            "dismissed\ncause:\n  c\nreason: Trade-off 5: r")) {
      assertEquals(List.of(), FailureRecord.parse(head + valid).problems());
    }
    for (String invalid :
        List.of(
            "fixed\nfix: 5de2f918",
            "fixed\ncause: c\nfix: soon",
            "dismissed\ncause: c\nreason:",
            "dismissed\ncause: c\nreason: Guarantee 30: r",
            "closed\ncause: c",
            "open\nstatus: fixed",
            "open\nnote: n")) {
      assertFalse(FailureRecord.parse(head + invalid).problems().isEmpty(), invalid);
    }
    assertFalse(FailureRecord.parse("").problems().isEmpty());
  }
}
