package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.TestNode;
import dev.gamut.cli.data.ScanPages;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.Documents;
import dev.gamut.client.KeyRange;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.frame.Hello;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands that run while their table is converted, and the check that precedes a conversion.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class CommandsAcrossMigrationsTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int ITEMS = 2_500;

  private final TestNode node = new TestNode();

  @AfterAll
  void close() {
    node.close();
  }

  private Table open(TableSpec spec) {
    return node.client().openTable(spec.withPartitions(1)).within(LONG);
  }

  private void convert(TableSpec wanted) {
    assertTrue(node.client().table(wanted.name()).convert(_ -> wanted.withPartitions(1), LONG));
  }

  private static void fill(Table table) {
    for (int first = 0; first < ITEMS; first += 500) {
      Map<Key, Value> items = new LinkedHashMap<>();
      IntStream.range(first, first + 500).forEach(i -> items.put(Key.of("k" + i), Value.text("x")));
      assertTrue(
          table.putAll(items, WriteOptions.DEFAULT).stream().allMatch(it -> it.get().isApplied()));
    }
  }

  /// Exports a table, and runs each action just before the line with its number is written.
  private Run export(String table, Map<Integer, Runnable> actions) {
    StringWriter text = new StringWriter();
    PrintWriter out =
        new PrintWriter(text) {
          private int lines;

          @Override
          public void println(String line) {
            actions.getOrDefault(++lines, () -> {}).run();
            super.println(line);
          }
        };
    Run run = Run.into(out, "export", table, "--server", node.address());
    return new Run(run.exit(), text.toString(), run.err());
  }

  @Test
  @Tag("slow")
  void anExportHasEachItemOnceAcrossChangesOfStrategyAndKeyOrder() {
    fill(open(TableSpec.leaderless("exported").lastWriterWins()));
    Runnable twice =
        () -> {
          convert(TableSpec.local("exported"));
          convert(TableSpec.consensus("exported"));
        };
    Runnable reorder = () -> convert(TableSpec.leaderless("exported").byRange());
    Run run = export("exported", Map.of(1, twice, 1_001, reorder));
    assertEquals(0, run.exit(), run.err());
    assertEquals(ITEMS, run.out().lines().count());
    assertEquals(ITEMS, run.out().lines().distinct().count());
  }

  @Test
  void anImportSplitsALeaderlessTableUnlessAWriteCameFirst(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.write(
            directory.resolve("items.jsonl"),
            IntStream.range(0, 100).mapToObj(i -> "{\"id\":\"k" + i + "\"}").toList());
    for (String name : List.of("unused", "used")) {
      Table table = node.client().openTable(TableSpec.leaderless(name).withPartitions(3).byRange());
      assertTrue(name.equals("unused") || table.put("first", "x").isApplied());
      Run run =
          Run.gamut("import", name, file.toString(), "--key", "id", "--server", node.address());
      assertEquals(0, run.exit(), run.err());
      Table reopened =
          node.client().openTable(TableSpec.leaderless(name).withPartitions(3).byRange());
      assertEquals(name.equals("unused") ? 3 : 1, reopened.spec().partitionCount());
      assertTrue(reopened.get("k99").text().isPresent());
    }
  }

  private ScanPages pages(TcpClient client, String table, ScanRange range) {
    return new ScanPages(client, table, range, ReadTerms.within(LONG.toNanos()), false);
  }

  private TcpClient connect() {
    return TcpClient.of(List.of(node.address()), Hello.ANY_CLUSTER);
  }

  @Test
  void aScanCanStopAtATableThatWasConvertedBeforeItBegan() throws InterruptedException {
    assertTrue(open(TableSpec.consensus("outdated")).put("k", "v").isApplied());
    try (TcpClient client = connect()) {
      var outdated = Tables.find(client, "outdated", LONG.toNanos());
      convert(TableSpec.leaderless("outdated"));
      List<Key> keys = new ArrayList<>();
      var stoppedAt =
          pages(client, "outdated", new ScanRange.All())
              .readAll(
                  outdated,
                  table -> table.spec().strategy().hasQuorums(),
                  row -> keys.add(row.key()));
      assertEquals(Tables.find(client, "outdated", LONG.toNanos()), stoppedAt);
      assertEquals(List.of(), keys);
    }
  }

  /// Twelve partitions, so that some are finished and others not started at each conversion.
  @Test
  @Tag("slow")
  void aCountHasEachKeyOnceAcrossChangesOfPartitionsAndKeyOrder() throws InterruptedException {
    fill(node.client().openTable(TableSpec.consensus("counted").withPartitions(12)).within(LONG));
    Map<Integer, Runnable> actions =
        Map.of(
            1, () -> convert(TableSpec.local("counted")),
            1_900, () -> convert(TableSpec.leaderless("counted").byRange()));
    List<Key> keys = new ArrayList<>();
    try (TcpClient client = connect()) {
      pages(client, "counted", new ScanRange.All())
          .readKeys(
              Tables.find(client, "counted", LONG.toNanos()),
              key -> {
                keys.add(key);
                actions.getOrDefault(keys.size(), () -> {}).run();
              });
    }
    assertEquals(ITEMS, keys.size());
    assertEquals(ITEMS, keys.stream().distinct().count());
  }

  @Test
  void aCountMatchesAScanAndTransfersNoValues() throws InterruptedException {
    List<Bytes> splits = List.of(Bytes.utf8("k1"), Bytes.utf8("k15"), Bytes.utf8("k3"));
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("ranges").byRange().cutAt(splits),
            TableSpec.leaderless("hashes").withPartitions(3))) {
      Table table = node.client().openTable(spec).within(LONG);
      IntStream.range(0, 40).forEach(i -> table.put("k" + i, "value"));
      table.put("k11", "sibling or replacement");
      table.delete("k12");
      for (String prefix : List.of("k", "k1", "k39", "z")) {
        assertEquals(
            table.scanPrefix(prefix).stream().count() + "\n",
            node.run("count", spec.name(), "--prefix", prefix).out());
      }
      try (TcpClient client = connect()) {
        ReadTerms terms = ReadTerms.within(LONG.toNanos());
        var scan = new Call.Scan(spec.name(), new ScanRange.All(), PageRequest.first(9), terms);
        Reply.Page page =
            client.ask(new SliceScan(scan, SliceScan.Slice.ALL, true), Reply.Page.class);
        assertEquals(9, page.rows().stream().filter(row -> row.item().sizeBytes() == 0).count());
      }
    }
  }

  @Test
  void anExportFailsIfAnotherTableTakesTheName() {
    fill(open(TableSpec.consensus("recreated")));
    Runnable recreate =
        () -> {
          node.client().dropTable("recreated");
          fill(open(TableSpec.consensus("recreated")));
        };
    Run run = export("recreated", Map.of(1, recreate));
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.err());
    assertTrue(run.err().contains("was dropped or replaced"), run.err());
  }

  private static byte[] records(int round) {
    String padding = "x".repeat(1_000);
    return IntStream.range(0, ITEMS)
        .mapToObj(
            i -> Text.format("{\"id\":\"k%d\",\"round\":%d,\"p\":\"%s\"}\n", i, round, padding))
        .collect(Collectors.joining())
        .getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void anImportReplacesValuesInATableThatStartsToKeepSiblings(@TempDir Path folder) {
    Table table = open(TableSpec.consensus("imported"));
    InputStream conversion =
        new ByteArrayInputStream(new byte[0]) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            convert(TableSpec.leaderless("imported"));
            return -1;
          }
        };
    InputStream terminal = System.in;
    System.setIn(
        new SequenceInputStream(
            new SequenceInputStream(new ByteArrayInputStream(records(1)), conversion),
            new ByteArrayInputStream(records(2))));
    try {
      String rejects = folder.resolve("rejects").toString();
      Run run = node.run("import", "imported", "-", "--key", "id", "--rejects", rejects);
      assertEquals(0, run.exit(), run.err());
    } finally {
      System.setIn(terminal);
    }
    assertTrue(table.spec().strategy().hasQuorums());
    // Reading the text of a key with siblings throws.
    assertEquals(
        ITEMS, table.scan().stream().filter(row -> row.text().contains("\"round\":2")).count());
  }

  /// Returns why a conversion would be refused; empty if it would not.
  private String objection(String table, String... options) {
    String line = "table alter " + table + " --dry-run " + String.join(" ", options);
    Run run = node.run(line.split(" ", -1));
    assertEquals(0, run.exit(), run.err());
    int at = run.out().indexOf("would be rejected");
    return at < 0 ? "" : run.out().substring(at);
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void whatTheClientAndTheToolsChooseDoesNotBlockAConversion() {
    Table table = open(TableSpec.leaderless("carts"));
    Documents<Integer> carts = table.as(Integer.class).merging(Math::max);
    carts.put("ann", 1);
    carts.update("ann", count -> count + 1);
    table.asSet("tags").add("red");
    assertEquals(0, node.run("export", "carts").exit());
    assertEquals("", objection("carts", "--strategy consensus"));
    assertEquals("", objection("carts", "--conditional-only"));
    assertHas("puts are rejected", objection("carts", "--conflict counter --siblings latest"));
  }

  @Test
  void whatAnApplicationChoosesBlocksAConversionThatRejectsIt() {
    Table table = open(TableSpec.leaderless("events").lastWriterWins().byRange());
    assertFalse(table.scan(KeyRange.between("a", "b")).iterator().hasNext());
    assertHas("range scans are rejected", objection("events", "--partition-by hash"));
    assertEquals("", objection("events", "--strategy consensus"));

    assertFalse(table.scan().with(ReadOptions.DEFAULT.at(Level.regular())).iterator().hasNext());
    String objection = objection("events", "--strategy consensus");
    assertHas("reads at level regular are rejected: last used", objection);
    assertHas("through the Java client", objection);
  }

  @Test
  void aDryRunValidatesAnAlterationThatNeedsNoCopy() {
    open(TableSpec.consensus("plain"));
    assertEquals(0, node.run("table", "alter", "plain", "--ttl", "1h", "--dry-run").exit());
    for (String line : new String[] {"nosuch --ttl 1h", "plain --replicas 5", "plain -R 1"}) {
      int real = node.run(("table alter " + line).split(" ", -1)).exit();
      assertTrue(real != 0, line);
      assertEquals(real, node.run(("table alter " + line + " --dry-run").split(" ", -1)).exit());
    }
  }
}
