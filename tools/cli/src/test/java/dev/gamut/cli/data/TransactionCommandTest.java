package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `gamut transaction` against a running node.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransactionCommandTest {
  private final TestNode node = new TestNode();

  @BeforeAll
  void tables() {
    for (String table : new String[] {"stock", "accounts", "orders"}) {
      assertEquals(0, node.run("table", "create", table, "--replicas", "1").exit());
    }
    node.run("put", "stock", "tv", "{\"count\":5}");
    node.run("put", "accounts", "ann", "{\"money\":700}");
  }

  @AfterAll
  void end() {
    node.close();
  }

  private void assertRefused(ExitCode code, String reason, Run run) {
    assertEquals(code.code(), run.exit(), run.err());
    assertTrue(run.err().contains(reason), run.err());
    assertEquals("", run.out());
  }

  /// The one that the help shows.
  private static String example() {
    String help = Run.gamut("transaction", "--help").out();
    return help.substring(help.indexOf("{\"items\""), help.indexOf("Exit codes"));
  }

  @Test
  void theOrderOfTheHelpIsDoneOnceAndWhileThereIsMoney() {
    Run done = node.pipe(example(), "transaction", "-", "--output", "json");
    assertEquals(0, done.exit(), done.err());
    assertTrue(done.out().startsWith("{\"outcome\":\"applied\",\"version\":\""), done.out());
    assertEquals("{\"money\":400}\n", node.run("get", "accounts", "ann").out());
    assertRefused(
        ExitCode.REFUSED,
        "transaction aborted: 'o1' of table orders: the key holds something already",
        node.pipe(example(), "transaction", "-"));
    assertEquals(0, node.pipe(example().replace("o1", "o2"), "transaction", "-").exit());
    assertRefused(
        ExitCode.REFUSED,
        "'ann' of table accounts: money would be -200, less than 0",
        node.pipe(example().replace("o1", "o3"), "transaction", "-"));
    assertEquals("{\"count\":3}\n", node.run("get", "stock", "tv").out());
    assertEquals(ExitCode.REFUSED.code(), node.run("get", "orders", "o3").exit());
  }

  @Test
  void anErrorInJsonHasTheCauseTheTableAndTheKey() {
    String items =
        """
        {"items": [{"table": "orders", "key": "a", "text": "x"},
                   {"table": "stock", "key": "b", "sort": "c", "ifPresent": true}]}
        """;
    assertRefused(
        ExitCode.REFUSED,
        "\"cause\":\"missing\",\"table\":\"stock\",\"key\":\"b\",\"sort\":\"c\"}",
        node.pipe(items, "transaction", "-", "--output", "json"));
  }

  @Test
  void aRangeIsCheckedOrDeleted() {
    node.run("table", "create", "rooms", "--replicas", "1");
    String book =
        """
        {"items": [{"table": "rooms", "within": "7", "ifOnly": []},
                   {"table": "rooms", "key": "7", "sort": "monday", "text": "ann"}]}
        """;
    assertEquals(0, node.pipe(book, "transaction", "-").exit());
    assertRefused(
        ExitCode.REFUSED, "The range has other items", node.pipe(book, "transaction", "-"));
    String clear = "{\"items\": [{\"table\": \"rooms\", \"within\": \"7\", \"delete\": true}]}";
    assertEquals(0, node.pipe(clear, "transaction", "-").exit());
    assertEquals(0, node.pipe(book, "transaction", "-").exit());
    String unknown = "{\"items\": [{\"table\": \"rooms\", \"index\": \"none\", \"ifOnly\": []}]}";
    assertRefused(ExitCode.USAGE, "none", node.pipe(unknown, "transaction", "-"));
  }

  @Test
  void everyWriteReportsADuplicateValue() {
    node.run("table", "create", "users", "--replicas", "1");
    assertEquals(
        0, node.run("index", "create", "users", "by-n", "--field", "n", "--unique").exit());
    String shown = node.run("table", "show", "users.by-n").out();
    assertTrue(shown.contains("\n  index of: users\n") && !shown.contains("synchronous"), shown);
    node.run("put", "users", "ann", "{\"n\":1}");
    node.run("put", "users", "bob", "{\"n\":0}");
    String items =
        "{\"items\": [{\"table\": \"users\", \"key\": \"cy\", \"document\": {\"n\": 1}}]}";
    for (Run run :
        List.of(
            node.run("put", "users", "cy", "{\"n\":1}", "--output", "json"),
            node.run("update", "users", "bob", "--add", "n=1", "--output", "json"),
            node.pipe(items, "transaction", "-", "--output", "json"))) {
      assertRefused(ExitCode.REFUSED, "\"cause\":\"duplicate\"", run);
      assertRefused(ExitCode.REFUSED, "\"index\":\"by-n\",\"existingKey\":\"ann\"", run);
    }
    String tooLong = "{\"n\":\"" + "x".repeat(2_000) + "\"}";
    assertRefused(
        ExitCode.USAGE, "too large for the index", node.run("put", "users", "cy", tooLong));
  }

  @Test
  void aChangeThatExceedsTheSizeLimitHasTheExitCodeOfALimit() {
    node.run("table", "create", "small", "--replicas", "1", "--max-value-size", "10");
    node.run("put", "small", "k", "{\"n\":1}");
    String items =
        """
        {"items": [{"table": "small", "key": "k",
                    "change": {"steps": [{"add": "n", "amount": 1000000}]}}]}
        """;
    assertRefused(ExitCode.USAGE, "10 are allowed", node.pipe(items, "transaction", "-"));
    assertRefused(
        ExitCode.USAGE, "10 are allowed", node.run("update", "small", "k", "--add", "n=1000000"));
  }

  @Test
  void filesAreReadAsEditorsAndShellsWriteThem(@TempDir Path folder) throws IOException {
    String json =
        "\ufeff{\"items\": [{\"table\": \"orders\", \"key\": \"é\", \"text\": \"ü\"}]}\r\n";
    Path file = folder.resolve("order.json");
    for (var charset :
        new java.nio.charset.Charset[] {
          StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE
        }) {
      Files.write(file, json.getBytes(charset));
      Run run = node.run("transaction", file.toString());
      assertEquals(0, run.exit(), charset + run.err());
      assertEquals("ü\n", node.run("get", "orders", "é").out());
      node.run("delete", "orders", "é");
    }
  }

  @Test
  void whatIsNoTransactionIsExplainedWithItsPlace(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("order.json");
    String name = file.toString();
    assertRefused(ExitCode.USAGE, name + " does not exist", node.run("transaction", name));
    assertRefused(ExitCode.USAGE, "is a directory", node.run("transaction", folder.toString()));
    Files.writeString(file, "{\"items\": [\n  {\"table\": orders}]}");
    assertRefused(
        ExitCode.USAGE,
        name + ": it is not valid JSON: at byte 24 in line 2: expected a value",
        node.run("transaction", name));
    Files.writeString(
        file, "{\"items\": [{\"table\": \"orders\", \"key\": \"a\", \"txt\": \"x\"}]}");
    assertRefused(ExitCode.USAGE, "items[0]: unknown field 'txt'", node.run("transaction", name));
    Files.writeString(
        file, "{\"items\": [{\"table\": \"order\", \"key\": \"a\", \"text\": \"x\"}]}");
    assertRefused(ExitCode.REFUSED, "does not exist", node.run("transaction", name));
    Files.write(file, new byte[(4 << 20) + 1]);
    assertRefused(ExitCode.USAGE, "is larger than 4194304 bytes", node.run("transaction", name));
    assertRefused(
        ExitCode.USAGE, "standard input: it is not valid JSON", node.pipe("", "transaction", "-"));
  }
}
