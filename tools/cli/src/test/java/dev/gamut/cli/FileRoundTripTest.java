package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `gamut put` took from a file, `gamut get` writes into one.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FileRoundTripTest {
  private final TestNode node = new TestNode();

  @BeforeAll
  void table() {
    assertEquals(0, node.run("table", "create", "files", "--replicas", "1").exit());
  }

  @AfterAll
  void end() {
    node.close();
  }

  private String get(String... options) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String[] arguments = new String[options.length + 3];
    System.arraycopy(new String[] {"get", "files", "it"}, 0, arguments, 0, 3);
    System.arraycopy(options, 0, arguments, 3, options.length);
    Run run = node.runInto(OutputWriter.ofStandardOutput(out, () -> false), arguments);
    assertEquals(0, run.exit(), run.err());
    return Bytes.wrap(out.toByteArray()).toHex();
  }

  @ParameterizedTest
  @CsvSource({
    "89504e470d0a1a0a00, '', the head of a PNG",
    "610062, '', zeros as in a tar of texts",
    "fffe41000a00, '', UTF-16",
    "68690a, '', a text file",
    "7b0a20226122203a20310a7d0a, '', JSON over several lines",
    "6261736536343a41414141, 0a, a text that looks like Base64",
    "6869, 0a, a text without a line end",
    "'', 0a, nothing"
  })
  void aFileComesBackAsItWas(String stored, String added, String what) {
    byte[] bytes = HexFormat.of().parseHex(stored);
    assertEquals(0, node.pipe(bytes, "put", "files", "it", "-").exit());
    assertEquals(stored + added, get(), what);
    assertEquals(stored, get("--raw"), what);
    String base64 = Base64.getEncoder().encodeToString(bytes) + "\n";
    assertEquals(Bytes.utf8(base64).toHex(), get("--base64"), what);
  }

  @Test
  void theExportOfTheLargestValueIsImportedAlthoughItsEscapesEnlargeIt() {
    String value = "\u001b".repeat(1 << 20);
    node.run("table", "create", "escaped", "--replicas", "1");
    node.run("table", "create", "escaped-copy", "--replicas", "1");
    assertTrue(node.client().table("escaped").put("k", value).isApplied());

    Run imported = node.pipe(node.run("export", "escaped").out(), "import", "escaped-copy", "-");

    assertEquals(0, imported.exit(), imported.err());
    assertEquals(value, node.client().table("escaped-copy").get("k").text().orElseThrow());
  }

  @Test
  void anOversizedLineIsRejectedWithItsCause(@TempDir Path directory) throws IOException {
    String line = "{\"id\": \"k\", \"text\": \"" + "a".repeat(9 << 20) + "\"}\n";
    Path file = Files.writeString(directory.resolve("large.jsonl"), "{\"id\": \"a\"}\n" + line);
    Run run = node.run("import", "files", file.toString(), "--key", "id");
    assertEquals(ExitCode.REFUSED.code(), run.exit());
    assertTrue(run.err().contains("exceeds 8 MiB"), run.err());
  }

  @Test
  void textsAndBytesAreToldApartWhereTheyStandOnLines() {
    String[][] cases = {
      {"bytes", "ff", "base64:/w=="},
      {"text", "6261736536343a2f773d3d", "text:base64:/w=="},
      {"marked", "746578743a6261736536343a", "text:text:base64:"},
      {"other", "746578743a", "text:"},
    };
    node.run("table", "create", "lines", "--replicas", "1");
    for (String[] each : cases) {
      node.pipe(HexFormat.of().parseHex(each[1]), "put", "lines", each[0], "-");
      assertEquals(
          each[0] + "\t" + each[2] + "\n", node.run("scan", "lines", "--key", each[0]).out());
    }
    assertEquals(
        "base64:/w==\ntext:base64:/w==\n", node.run("get", "lines", "bytes", "text").out());
    String json = node.run("scan", "lines", "--key", "text", "--output", "json").out();
    assertTrue(json.contains("\"text\":\"base64:/w==\""), json);
    assertTrue(json.contains("\"value\":\"base64:/w==\""), "as in earlier releases: " + json);
  }

  @Test
  void oneFormIsAskedFor() {
    for (String options : new String[] {"--raw --base64", "--raw -o json", "other --raw"}) {
      Run refused = node.run(("get files it " + options).split(" ", -1));
      assertEquals(ExitCode.USAGE.code(), refused.exit(), options);
    }
  }
}
