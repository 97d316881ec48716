package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.testing.ClosedPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What people type wrongly, against a running node: a message that says what to do, the documented
/// exit code, and nothing half done.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BadInputTest {
  private static final int KEY_SIZE_MAX = 4096;
  private static final int VALUE_SIZE_MAX = 1 << 20;

  private final EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory());
  private final InputStream terminal = System.in;

  @BeforeAll
  void tables() {
    assertEquals(0, run("table", "create", "carts", "--replicas", "1").exit());
    assertEquals(0, run("table", "create", "cities", "--replicas", "1").exit());
  }

  @AfterAll
  void end() {
    System.setIn(terminal);
    cluster.close();
  }

  private Run run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", cluster.addresses().getFirst()));
    return Run.gamut(all.toArray(String[]::new));
  }

  private void refused(ExitCode exit, String message, String... arguments) {
    Run run = run(arguments);
    assertTrue(run.err().contains("gamut: " + message), String.join(" ", arguments) + run.err());
    assertEquals(exit.code(), run.exit(), run.err());
    assertEquals("", run.out());
  }

  private static void standardInput(byte[] content) {
    System.setIn(new ByteArrayInputStream(content));
  }

  private static void standardInput(String content) {
    standardInput(content.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void anUnknownTableIsAnsweredWithTheNearestByEveryCommand() {
    for (String command :
        List.of(
            "get citis a",
            "put citis a b",
            "delete citis a",
            "scan citis",
            "import citis -",
            "table show citis",
            "table drop citis")) {
      Run run = run(command.split(" ", -1));
      assertEquals(ExitCode.REFUSED.code(), run.exit(), command);
      assertTrue(run.err().startsWith("gamut: table "), command + run.err());
      assertTrue(
          run.err().matches("(?s).*citis.? does not exist; did you mean .cities.\\?.*"), run.err());
    }
  }

  @Test
  void aKeyMayHaveAllItsBytesAndNotOneMore() {
    String longest = "k".repeat(KEY_SIZE_MAX);
    String message = "not sent: the key has 4097 bytes; the limit is 4096";
    assertEquals(0, run("put", "carts", longest, "v").exit());
    assertEquals(0, run("get", "carts", longest).exit());
    for (String verb : List.of("get", "delete")) {
      refused(ExitCode.USAGE, message, verb, "carts", longest + "k");
    }
    refused(ExitCode.USAGE, message, "put", "carts", longest + "k", "v");
    refused(ExitCode.USAGE, message, "put", "carts", longest, "v", "--sort", "s");
    refused(
        ExitCode.USAGE,
        "--prefix has 4097 bytes, but a key can have at most 4096",
        "scan",
        "carts",
        "--prefix",
        longest + "k");
    refused(
        ExitCode.USAGE, "not sent: the partition key must not be empty", "put", "carts", "", "v");
  }

  @Test
  void aValueMayHaveAllItsBytesAndNotOneMore(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("value");
    Files.write(file, new byte[VALUE_SIZE_MAX]);
    assertEquals(0, run("put", "carts", "big", "@" + file).exit());
    Files.write(file, new byte[VALUE_SIZE_MAX + 1]);
    refused(
        ExitCode.USAGE,
        file + " exceeds the limit of 1048576 bytes for a value",
        "put",
        "carts",
        "bigger",
        "@" + file);
    standardInput(new byte[VALUE_SIZE_MAX + 1]);
    refused(ExitCode.USAGE, "standard input exceeds the limit", "put", "carts", "bigger", "-");
    assertEquals(ExitCode.REFUSED.code(), run("get", "carts", "bigger").exit());
  }

  @Test
  void aValueNamedByAFileIsTheFilesContent(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("note");
    Files.writeString(file, "# no comment\n--help \"quoted\"");
    assertEquals(0, run("put", "carts", "note", "@" + file).exit());
    assertTrue(run("get", "carts", "note").out().contains("--help \"quoted\""));
    refused(ExitCode.USAGE, folder + " is a directory", "put", "carts", "x", "@" + folder);
    refused(ExitCode.USAGE, "file not found: nowhere", "put", "carts", "x", "@nowhere");
  }

  @Test
  void flagsOutOfTheirRangeAreWrongUsage() {
    refused(ExitCode.USAGE, "--limit is 0", "scan", "carts", "--limit", "0");
    refused(ExitCode.USAGE, "--timeout is 0.0 seconds", "get", "carts", "a", "--timeout", "0");
    refused(ExitCode.USAGE, "--timeout is 301.0 seconds", "get", "carts", "a", "--timeout", "301");
    refused(
        ExitCode.USAGE,
        "unknown consistency level 'strong'",
        "get",
        "carts",
        "a",
        "--level",
        "strong");
    refused(ExitCode.USAGE, "--from z is not before --to a", "scan", "carts", "--from=z", "--to=a");
    refused(
        ExitCode.USAGE,
        "partitions: 0 is out of range: expected 1 to 4096",
        "table",
        "create",
        "x",
        "--partitions",
        "0");
    refused(
        ExitCode.USAGE,
        "write quorum: 257 is out of range: expected 1 to 7",
        "table",
        "alter",
        "carts",
        "--write-quorum",
        "257");
    refused(
        ExitCode.USAGE,
        "--revert cannot be combined with other changes",
        "table",
        "alter",
        "carts",
        "--back",
        "--partitions",
        "5");
    refused(ExitCode.USAGE, "--balance always covers all tables", "status", "--balance", "carts");
    refused(
        ExitCode.USAGE,
        "partitions: 'many' is not a whole number",
        "table",
        "create",
        "x",
        "--partitions",
        "many");
    refused(
        ExitCode.USAGE,
        "--strategy is 'consenus'; did you mean \"consensus\"?",
        "table",
        "create",
        "x",
        "--strategy",
        "consenus");
    assertFalse(run("table", "list").out().contains("x:"));
  }

  @Test
  void aNodeThatIsNotThereIsUnavailableAndAnAddressThatIsNoneWrongUsage() throws IOException {
    Run wrong = Run.gamut("get", "carts", "a", "--server", "localhost:99999");
    assertEquals(ExitCode.USAGE.code(), wrong.exit());
    assertTrue(
        wrong.err().contains("--server is localhost:99999, but must be HOST:PORT"), wrong.err());
    try (ClosedPort closed = new ClosedPort()) {
      Run silent = Run.gamut("get", "carts", "a", "--server", closed.address(), "--timeout", "1");
      assertEquals(ExitCode.UNAVAILABLE.code(), silent.exit(), silent.err());
      assertTrue(silent.err().contains("connection refused at " + closed.address()), silent.err());
    }
  }

  @Test
  void wrongLinesOfStandardInputAreNamedAndKeptAndTheOthersAreIn(@TempDir Path folder)
      throws IOException {
    Path rejects = folder.resolve("rejects");
    standardInput(
        Text.format(
            """
            {"id":"a","n":1}
            not json
            {"n":2}
            {"id":["x"]}

            {"id":"b"} {"id":"c"}
            {"id":"%s"}
            {"id":"d"}
            """,
            "k".repeat(KEY_SIZE_MAX + 1)));
    Run run = run("import", "carts", "-", "--rejects", rejects.toString());
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.err());
    assertTrue(run.out().startsWith("wrote 2 records in "), run.out());
    assertTrue(run.out().contains("5 lines rejected, saved to " + rejects), run.out());
    assertTrue(run.err().contains("line 2: invalid JSON: "), run.err());
    assertTrue(run.err().contains("line 3: missing field id\n"), run.err());
    assertTrue(run.err().contains("line 4: field id is neither a string nor a number"), run.err());
    assertTrue(run.err().contains("line 6: unexpected content after the JSON object"), run.err());
    assertTrue(
        run.err().contains("line 7: the key has 4,097 bytes, but the limit is 4,096"), run.err());
    assertTrue(run.err().contains("2 records, "), "a rate, and no bar without an end");
    assertFalse(run.err().contains("%"), run.err());
    List<String> kept = Files.readAllLines(rejects);
    assertEquals(List.of("not json", "{\"n\":2}", "{\"id\":[\"x\"]}"), kept.subList(0, 3));
    assertEquals(5, kept.size());
    assertEquals(0, run("get", "carts", "d").exit());
    assertEquals(ExitCode.REFUSED.code(), run("get", "carts", "b").exit());
  }

  @Test
  void standardInputIsSampledForATableByRangeThatIsNotCut() throws IOException {
    run("table", "create", "sampled", "--partition-by", "range", "--replicas", "1");
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 4_000; i++) {
      lines.append(Text.format("{\"id\":\"%04d\"}%n", i));
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    }
    standardInput(packed.toByteArray());
    Run run = run("import", "sampled", "-");
    assertEquals(0, run.exit(), run.err());
    assertTrue(
        run.err()
            .contains(
                "split sampled into 8 partitions, at 0500, 1000, 1500, 2000, 2500, 3000, 3500\n"),
        run.err());
    assertTrue(run.out().startsWith("wrote 4,000 records"), run.out());
    String all = run("scan", "sampled", "--limit", "5000").out();
    assertEquals(4_000, all.lines().count());
  }

  @Test
  void nothingThatCanBeReadLeavesATableByRangeUncut() {
    run("table", "create", "uncut", "--partition-by", "range", "--replicas", "1");
    standardInput("");
    assertEquals(0, run("import", "uncut", "-").exit());
    assertTrue(run("table", "list").out().contains("split into up to 8 partitions"));
  }

  @Test
  void whatCannotBeImportedAtAllIsUnreadableInputAndStays(@TempDir Path folder) throws IOException {
    Path lines = folder.resolve("lines.jsonl");
    refused(
        ExitCode.USAGE,
        "file " + lines + " does not exist or is not readable",
        "import",
        "carts",
        lines.toString());
    refused(ExitCode.USAGE, folder + " is a directory", "import", "carts", folder.toString());
    Files.writeString(lines, "{\"id\":\"kept\"}\nwrong\n");
    String name = lines.toString();
    refused(
        ExitCode.USAGE,
        "--rejects is the same as the input file",
        "import",
        "carts",
        name,
        "--rejects",
        name);
    assertEquals("{\"id\":\"kept\"}\nwrong\n", Files.readString(lines));
    refused(
        ExitCode.USAGE,
        "cannot save rejected lines to " + folder.resolve("no/where"),
        "import",
        "carts",
        name,
        "--rejects",
        folder.resolve("no/where").toString());
    refused(ExitCode.USAGE, "--key is empty", "import", "carts", name, "--key", "");
    assertEquals(ExitCode.REFUSED.code(), run("get", "carts", "kept").exit());
    Path packed = folder.resolve("lines.jsonl.gz");
    Files.write(packed, new byte[] {0x1f, (byte) 0x8b, 8, 0, 0, 0});
    refused(
        ExitCode.USAGE,
        packed + " is a truncated or corrupt gzip file",
        "import",
        "carts",
        packed.toString());
  }
}
