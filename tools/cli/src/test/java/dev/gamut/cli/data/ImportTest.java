package dev.gamut.cli.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What an import leaves in a table, the first time and the next.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ImportTest {
  private final TestNode node = new TestNode();

  @TempDir private Path folder = Path.of("replaced");

  @AfterAll
  void end() {
    node.close();
  }

  private void create(String table, String... more) {
    String[] arguments = new String[more.length + 5];
    System.arraycopy(
        new String[] {"table", "create", table, "--partitions", "1"}, 0, arguments, 0, 5);
    System.arraycopy(more, 0, arguments, 5, more.length);
    Run run = node.run(arguments);
    assertEquals(0, run.exit(), run.err());
  }

  private Run load(String table, String text, String... more) {
    String[] arguments = new String[more.length + 5];
    String rejects = folder.resolve("rejects").toString();
    System.arraycopy(new String[] {"import", table, "-", "--rejects", rejects}, 0, arguments, 0, 5);
    System.arraycopy(more, 0, arguments, 5, more.length);
    return node.pipe(text, arguments);
  }

  @Test
  void repeatingAnImportIntoALeaderlessTableChangesNothing() {
    create("carts", "--strategy", "leaderless", "-N", "1", "-R", "1", "-W", "1");
    String lines = "{\"id\":\"x\",\"n\":1}\n{\"id\":\"y\"}\n{\"id\":\"x\",\"n\":2}\n";
    assertEquals(0, load("carts", lines).exit());
    String first = node.run("scan", "carts", "--output", "json").out();
    assertTrue(first.contains("{\"id\":\"x\",\"n\":2}") && !first.contains("siblings"), first);
    assertEquals(0, load("carts", lines).exit());
    assertEquals(first, node.run("scan", "carts", "--output", "json").out());
    assertEquals(0, load("carts", "{\"id\":\"x\",\"n\":3}\n").exit());
    assertEquals("{\"id\":\"x\",\"n\":3}\n", node.run("get", "carts", "x").out());
  }

  @Test
  void anExportRestoresKeysSortKeysAndValuesAsTheyWere() {
    create("source", "--strategy", "leaderless", "-N", "1", "-R", "1", "-W", "1");
    create("copy", "--strategy", "leaderless", "-N", "1", "-R", "1", "-W", "1");
    node.run("put", "source", "k", "one", "--sort", "a");
    node.run("put", "source", "k", "{\"id\": 1.50}", "--sort", "b");
    node.run("put", "source", "base64:k", "line\nbreak");
    node.pipe(new byte[] {(byte) 0xff, 0}, "put", "source", "bytes", "-");
    node.run("put", "source", "cart", "apples");
    node.run("put", "source", "cart", "pears");
    Run export = node.run("export", "source");
    assertEquals(5, export.out().lines().count());
    assertTrue(export.out().contains("\"siblings\":["), export.out());
    for (int i = 0; i < 2; i++) {
      Run load = load("copy", export.out());
      assertEquals(0, load.exit(), load.err());
      String copy = node.run("export", "copy").out();
      assertEquals(withoutVersions(export.out()), withoutVersions(copy));
    }
  }

  private static String withoutVersions(String lines) {
    return lines.replaceAll("\"(version|context)\":\"[^\"]*\"", "");
  }

  @Test
  void aFieldThatNoRecordHasIsSaidOnceWithThoseThereAre() {
    create("named", "--replicas", "1");
    Run run = load("named", "{\"key\":1,\"n\":1}\n{\"key\":2,\"n\":1}\n");
    assertEquals(ExitCode.REFUSED.code(), run.exit());
    assertTrue(run.err().startsWith("gamut: no record has a field id\n"), run.err());
    assertTrue(run.err().contains("--key. Available fields: key, n"), run.err());
  }

  @Test
  void aFileThatEndsTooEarlySaysHowMuchIsWritten() {
    create("part", "--replicas", "1");
    String big = "{\"id\":2,\"t\":\"" + "x".repeat(20_000) + "\"}";
    Run run = load("part", "[{\"id\":1},\n" + big + ",\n{\"id\":3,");
    assertEquals(ExitCode.USAGE.code(), run.exit());
    assertTrue(run.err().contains("is truncated in the object that starts in line 3"), run.err());
    assertTrue(run.err().contains("2 records were written."), run.err());
  }

  /// What the columns were still holds for them: the rows that are left do not show it.
  @Test
  void rejectedRowsAreCorrectedAndImportedWithTheSameOptions() throws IOException {
    create("people", "--replicas", "1");
    String options = "--key nr --delimiter ; --number Preis --decimal comma --encoding UTF-8";
    String table =
        """
        Liste 2026

        Nr;Name;Code;Preis;Notiz
        1;Zoë;007;1.234,50;"a;b"
        2;Ann;8001;zwei;"say ""hi\"""
        3;Bob;12;1.500
        4;Eve;13;2,25;x;y
        Total;;;3.737,00
        """;
    Run first = load("people", table, options.split(" ", -1));
    assertEquals(ExitCode.REFUSED.code(), first.exit(), first.err());
    String kept = Files.readString(folder.resolve("rejects"));
    assertEquals(
        "\ufeff"
            + """
            (number with comma);(text);(text);(number with comma);(text)
            Nr;Name;Code;Preis;Notiz
            2;Ann;8001;zwei;"say ""hi\"""
            4;Eve;13;2,25;x;y
            Total;;;3.737,00
            """,
        kept);
    String corrected = kept.replace("zwei", "2.000").replace("x;y", "x");
    Run second = load("people", corrected, options.split(" ", -1));
    assertEquals(0, second.exit(), second.err());
    assertEquals(
        """
        {"Nr":1,"Name":"Zoë","Code":"007","Preis":1234.50,"Notiz":"a;b"}
        {"Nr":2,"Name":"Ann","Code":"8001","Preis":2000,"Notiz":"say \\"hi\\""}
        {"Nr":3,"Name":"Bob","Code":"12","Preis":1500}
        {"Nr":4,"Name":"Eve","Code":"13","Preis":2.25,"Notiz":"x"}
        {"Nr":"Total","Preis":3737.00}
        """,
        node.run("get", "people", "1", "2", "3", "4", "Total").out());
  }

  @Test
  void anUnfinishedRedisCommitIsNotImported() {
    create("staged");
    create("staged-copy");
    node.run("put", "staged", "@redis", "marker", "--sort", "pending");
    node.run("put", "staged", "@redis", "chunk", "--sort", "staged/00000000");
    assertEquals(1, load("staged-copy", node.run("export", "staged").out()).exit());
    node.run("put", "staged", "plain", "text");
    Run run = load("staged-copy", node.run("export", "staged").out());
    assertEquals(1, run.exit());
    assertTrue(
        run.out().contains("2 lines rejected") && run.err().contains("export it again"), run.err());
    assertEquals(
        List.of(true),
        node.run("export", "staged-copy").out().lines().map(it -> it.contains("plain")).toList());
  }

  @Test
  void aMissingRedisCollectionIsAddedWholeAndUnderANewId() {
    create("live");
    String id = "00000000000000aa";
    String header = "{'@redis':{'format':1,'type':'hash','id':'ID','count':1,'next':0}}";
    node.run("put", "live", "h", header.replace('\'', '"').replace("ID", id));
    node.run("put", "live", "@redis", "entry", "--sort", "owner/" + id);
    String incomplete = node.run("export", "live").out();
    node.run("put", "live", "@redis", "element", "--sort", "data/" + id + "/f00");
    String export = node.run("export", "live").out();
    node.run("delete", "live", "h");
    assertEquals(1, load("live", incomplete, "--if-absent").exit());
    assertEquals(1, node.run("get", "live", "h").exit());

    long before = node.run("export", "live").out().lines().count();
    Run run = load("live", export, "--if-absent");
    assertEquals(0, run.exit(), run.err());
    String newId = node.run("get", "live", "h").out().replaceAll("(?s).*(\\p{XDigit}{16}).*", "$1");
    assertEquals(
        "element\n", node.run("get", "live", "@redis", "--sort", "data/" + newId + "/f00").out());
    assertTrue(load("live", export, "--if-absent").out().contains("skipped 3 records"));
    assertEquals(before + 3, node.run("export", "live").out().lines().count());
  }

  @Test
  void aLargeRedisCollectionIsImportedOnlyWholeAndIntoATableWithoutOthers() {
    create("queues");
    create("queues-copy");
    node.run(
        "put",
        "queues",
        "h",
        "{\"@redis\":{\"format\":1,\"type\":\"hash\","
            + "\"id\":\"00000000000000aa\",\"count\":1,\"next\":0}}");
    Run incomplete = load("queues-copy", node.run("export", "queues").out());
    assertEquals(1, incomplete.exit());
    assertTrue(incomplete.err().contains("without their elements"), incomplete.err());

    node.run("put", "queues", "@redis", "element", "--sort", "data/00000000000000aa/f00");
    node.run("put", "queues", "plain", "text");
    String export = node.run("export", "queues").out();
    assertEquals(0, load("queues-copy", export, "--ttl", "1d").exit());
    assertEquals(
        List.of(false),
        node.run("export", "queues-copy")
            .out()
            .lines()
            .filter(line -> line.contains("data/"))
            .map(line -> line.matches(".*\"expires\\w*\":\"?\\d.*"))
            .toList());
    Run again = load("queues-copy", export);
    assertEquals(1, again.exit());
    assertTrue(
        again.out().contains("2 lines rejected") && again.err().contains("new table"), again.err());
  }
}
