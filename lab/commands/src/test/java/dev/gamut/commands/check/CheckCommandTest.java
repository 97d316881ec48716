package dev.gamut.commands.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class CheckCommandTest {
  private static final String WRITE =
      """
      {"process": 0, "type": "invoke", "f": "write", "value": 1}
      {"process": 0, "type": "ok", "f": "write", "value": 1}
      {"process": 1, "type": "invoke", "f": "read", "value": null}
      """;

  private final StringWriter out = new StringWriter();

  @TempDir private Path folder = Path.of("replaced");

  private int run(String history, String... more) throws Exception {
    Path file = folder.resolve("history");
    Files.writeString(file, history);
    String[] arguments = java.util.Arrays.copyOf(more, more.length + 1);
    arguments[more.length] = file.toString();
    CheckCommand command = new CheckCommand();
    CommandLine line = new CommandLine(command);
    line.setOut(new PrintWriter(out)).setErr(new PrintWriter(new StringWriter()));
    line.parseArgs(arguments);
    return command.call();
  }

  @Test
  void theVerdictIsTheExitCode() throws Exception {
    String right = WRITE + "{\"process\": 1, \"type\": \"ok\", \"f\": \"read\", \"value\": 1}\n";
    String wrong = WRITE + "{\"process\": 1, \"type\": \"ok\", \"f\": \"read\", \"value\": 2}\n";
    assertEquals(ExitCode.DONE.code(), run(right, "--model", "cas-register"));
    Path page = folder.resolve("why.html");
    assertEquals(
        ExitCode.REFUSED.code(), run(wrong, "--model", "cas-register", "--html", page.toString()));
    assertTrue(out.toString().contains("read"), out.toString());
    assertTrue(Files.readString(page).contains("read"), "nothing is drawn");
  }

  @Test
  void weakerLevelsHaveTheSameExitCodesAndASentence() throws Exception {
    String stale = WRITE + "{\"process\": 1, \"type\": \"ok\", \"f\": \"read\", \"value\": null}\n";
    assertEquals(ExitCode.REFUSED.code(), run(stale, "--model", "register"));
    assertEquals(ExitCode.DONE.code(), run(stale, "--model", "register", "--level", "sequential"));
    String own = stale.replace("\"process\": 1", "\"process\": 0");
    Path page = folder.resolve("why.html");
    assertEquals(
        ExitCode.REFUSED.code(),
        run(own, "--model=register", "--level=causal", "--output=json", "--html=" + page));
    String sentence = "session 0 read nothing (line 3) after it had written 1 (line 1)";
    assertTrue(out.toString().contains(sentence), out.toString());
    assertTrue(Files.readString(page).contains(sentence));
  }

  @Test
  void transactionsAreJudgedByLevelsOfIsolation() throws Exception {
    String skew =
        """
        {"process": 0, "type": "invoke", "f": "txn", "value": [["w", "x", 1], ["r", "y", null]]}
        {"process": 1, "type": "invoke", "f": "txn", "value": [["w", "y", 1], ["r", "x", null]]}
        {"process": 0, "type": "ok", "f": "txn", "value": [["w", "x", 1], ["r", "y", null]]}
        {"process": 1, "type": "ok", "f": "txn", "value": [["w", "y", 1], ["r", "x", null]]}
        """;
    String model = "--model=rw-register";
    assertEquals(ExitCode.REFUSED.code(), run(skew, model));
    assertTrue(out.toString().contains("G2-item: session "), out.toString());
    assertEquals(ExitCode.DONE.code(), run(skew, model, "--level=snapshot-isolation"));
    assertThrows(CommandException.class, () -> run(skew, model, "--level=causal"));
    assertThrows(CommandException.class, () -> run(skew, model, "--initial=0"));
  }

  private static String granted(int process, String token) {
    return Text.format(
        """
        {"process": %d, "type": "invoke", "f": "acquire"}
        {"process": %d, "type": "ok", "f": "acquire"%s}
        """,
        process, process, token);
  }

  @Test
  void aMutexWithTokensIsALockWithALease() throws Exception {
    String two = granted(1, ", \"value\": 7") + granted(2, ", \"value\": 8");
    assertEquals(ExitCode.REFUSED.code(), run(two, "--model=mutex"));
    String sentence = "session 2 acquired the lock with token 8 (line 3) while session 1 held it";
    assertTrue(out.toString().contains("concurrent-holders: " + sentence), out.toString());
    assertEquals(ExitCode.DONE.code(), run(two, "--model=mutex", "--permits=2"));
    assertThrows(CommandException.class, () -> run(two, "--model=mutex", "--permits=0"));
  }

  @Test
  void aMutexWithoutTokensIsAPlainOne() throws Exception {
    String two = granted(1, "") + granted(2, "");
    assertEquals(ExitCode.REFUSED.code(), run(two, "--model=mutex"));
    assertTrue(out.toString().contains("not linearizable"), out.toString());
    assertThrows(CommandException.class, () -> run(two, "--model=mutex", "--permits=2"));
  }

  @Test
  void boundsOfStalenessNeedTimes() {
    CommandException refusal =
        assertThrows(
            CommandException.class, () -> run(WRITE, "--model=register", "--level=bounded=2s"));
    assertTrue(String.valueOf(refusal.getMessage()).contains("the field time"));
    assertThrows(
        CommandException.class, () -> run(WRITE, "--model=register", "--level=bounded=soon"));
    assertThrows(CommandException.class, () -> run(WRITE, "--model=register", "--level=strong"));
  }

  @Test
  void operationsInJsonAreObjectsAndTheBrokenRuleIsASentence() throws Exception {
    String wrong = WRITE + "{\"process\": 1, \"type\": \"ok\", \"f\": \"read\", \"value\": 2}\n";
    run(wrong, "--model", "register", "--output", "json");
    String json = out.toString();
    assertTrue(json.contains("\"reason\":\"read returned 2, which was never written\""), json);
    assertTrue(json.contains("\"stuck\":{\"process\":1,\"type\":\"ok\",\"f\":\"read\""), json);
  }

  @Test
  void whatIsThereAtFirstAndWhatAFailureSaysCanBeChosen() throws Exception {
    String refused =
        "{:process 1 :type :invoke :f :cas :value [1 2]}\n"
            + "{:process 1 :type :fail :f :cas :value [1 2]}";
    String[] model = {"--model", "cas-register", "--initial", "1", "--failed-cas"};
    assertEquals(ExitCode.DONE.code(), run(refused, model[0], model[1], model[2], model[3]));
    assertEquals(
        ExitCode.REFUSED.code(),
        run(refused, model[0], model[1], model[2], model[3], model[4], "mismatch"));
  }

  @Test
  void aByteOrderMarkAndLineEndsOfWindowsAreReadOver() throws Exception {
    String windows = "\ufeff" + WRITE.replace("\n", "\r\n\r\n");
    assertEquals(ExitCode.DONE.code(), run(windows, "--model", "register"));
  }

  @Test
  void whatIsNoHistoryIsUnreadableInput() throws IOException {
    CommandException refused =
        assertThrows(CommandException.class, () -> run("dear diary", "--model", "register"));
    assertEquals(ExitCode.USAGE, refused.exit());
  }

  @Test
  void aLineThatIsNoOperationIsNamedWithWhatIsWrong() {
    CommandException refused =
        assertThrows(
            CommandException.class, () -> run(WRITE + "{\"process\": 1}\n", "--model", "register"));
    assertEquals(ExitCode.USAGE, refused.exit());
    assertTrue(refused.text().contains("line 4"), refused.text());
  }

  @Test
  void whatIsNotDecidedInTimeIsUndecided() throws Exception {
    assertEquals(ExitCode.UNKNOWN.code(), run(WRITE, "--model", "register", "--limit", "0.000001"));
  }

  @Test
  void aModelThatIsNoneIsAnsweredWithTheNearest() {
    CommandException refused =
        assertThrows(CommandException.class, () -> run(WRITE, "--model", "cas-registr"));
    assertEquals(ExitCode.USAGE, refused.exit());
    assertTrue(refused.text().contains("did you mean \"cas-register\"?"), refused.text());
  }

  @Test
  void aLimitIsAboveZero() {
    CommandException refused =
        assertThrows(
            CommandException.class, () -> run(WRITE, "--model", "register", "--limit", "0"));
    assertEquals(ExitCode.USAGE, refused.exit());
  }
}
