package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.cli.Run;
import dev.gamut.client.Changes;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores of named tables, into a cluster of three nodes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RestoreTest {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final Condition ALWAYS = new Condition.Always();

  private final RestoreFixture on = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3));
  private String backups = "";

  @BeforeEach
  void chooseLocation(@TempDir Path folder) {
    backups = folder.resolve("backups").toString();
  }

  @AfterAll
  void close() {
    on.close();
  }

  private Table create(String name, String strategy) {
    Map<String, Object> options = Map.of("strategy", strategy, "partitions", 2, "changes", "1d");
    return on.client().createTable(TableOptions.create(name, options));
  }

  private Item.Sibling stored(String table, String key) {
    Reply reply =
        on.client().call(new Call.Get(table, Key.of(key), ReadTerms.within(WAIT.toNanos())));
    return Objects.requireNonNull(((Reply.Read) reply).item()).single();
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "single-leader", "leaderless", "local"})
  void itemsAreRestoredExactlyAndAreNotChangeEvents(String strategy) {
    Table table = create(strategy, strategy);
    var _ = table.putJson("large", "{\n \"text\": \"" + "x".repeat(2_000) + "\"\n}");
    on.run("put", strategy, "brief", "1", "--ttl", "1h");
    // Redis commands can set a TTL above ten years.
    Value century = Value.text("1").withTtl(Duration.ofDays(36_500).toMillis());
    Call put = new Call.Put(strategy, Key.of("long"), century, ALWAYS, WAIT.toNanos());
    assertInstanceOf(Reply.Written.class, on.client().call(put));
    on.run("table", "alter", strategy, "--max-value-size", "100");
    on.run("backup", backups, strategy);
    String copy = strategy + "-copy";
    on.run("restore", backups, strategy, "--as", copy);

    assertEquals(on.items(strategy), on.items(copy));
    for (String key : List.of("brief", "long")) {
      assertEquals(stored(strategy, key).deadlineMillis(), stored(copy, key).deadlineMillis());
    }
    Table restored = on.client().table(copy);
    assertEquals(table.spec().named(copy), TableCopy.forNew(restored.spec()));
    var _ = restored.put("later", "1");
    try (Changes changes = restored.changes(ChangePosition.START)) {
      assertEquals(Key.of("later"), changes.poll(WAIT).orElseThrow().key());
      assertTrue(changes.poll(Duration.ZERO).isEmpty());
    }
  }

  @Test
  void concurrentValuesAreLoadedInTheOrderInWhichTheyWereWritten() {
    Version later = new Version(HybridTime.ofMillis(2_000), new Dot(1, 1));
    Version earlier = new Version(HybridTime.ofMillis(1_000), new Dot(2, 1));
    String line =
        Text.format(
            "{\"key\": \"k\", \"siblings\": [{\"value\": \"%s\", \"version\": \"%s\"},"
                + " {\"value\": \"%s\", \"version\": \"%s\"}]}",
            "plum", later.token(), "pear", earlier.token());
    ExportedItem item = Objects.requireNonNull(ExportedItem.parse(Bytes.utf8(line)));
    assertEquals(
        List.of("pear", "plum"),
        item.oldestFirst().stream().map(each -> each.value().asText()).toList());
  }

  @Test
  void anInterruptedRestoreIsInvisibleAndResumes() throws IOException {
    var _ = create("first", "consensus").put("k", "1");
    var _ = create("second", "leaderless").put("k", "2");
    on.run("backup", backups, "first", "second");
    Stream.of("first", "second").forEach(on.client()::dropTable);
    List<String> before = on.tables();

    RestoreFixture.withoutLastChunk(
        backups,
        "second",
        () -> assertNotEquals(0, on.attempt("restore", backups, "first", "second").exit()));
    assertEquals(before, on.tables());
    String hidden = on.unfinished().getFirst().name();
    assertEquals(1, on.attempt("get", hidden, "k").exit());
    assertEquals(1, on.attempt("put", hidden, "k", "3").exit());
    assertTrue(on.run("restore", "--list").out().contains("first  hidden"));
    assertTrue(on.attempt("status").out().contains("gamut restore list"));

    assertTrue(on.run("restore", backups, "first", "second").err().contains("first: resuming"));
    assertEquals(Map.of("k", "1"), on.items("first"));
    assertEquals(Map.of("k", "2"), on.items("second"));
    assertEquals(List.of(), on.unfinished());
  }

  @Test
  void anUnfinishedRestoreIsAbandonedOrSuperseded() throws IOException {
    Table table = create("twice", "consensus");
    var _ = table.put("old", "1");
    on.run("backup", backups, "twice");
    String[] restore = {"restore", backups, "twice", "--as", "again"};
    Runnable fail = () -> assertNotEquals(0, on.attempt(restore).exit());
    RestoreFixture.withoutLastChunk(backups, "twice", fail);
    on.run("restore", "--abandon", "again");
    assertEquals(List.of(), on.unfinished());
    assertEquals(1, on.attempt("restore", "--abandon", "again").exit());

    RestoreFixture.withoutLastChunk(backups, "twice", fail);
    var _ = table.delete("old");
    var _ = table.put("new", "2");
    String newer = on.run("backup", backups, "twice").out().lines().toList().getLast();
    Run other = on.run("restore", backups, "twice", "--as", "again", "--backup", newer);
    assertTrue(other.err().contains("removed the unfinished restore"), other.err());
    assertEquals(Map.of("new", "2"), on.items("again"));
  }

  @Test
  void aRerunKeepsItsBackupWhenANewerOneContainsTheDamage() throws IOException {
    Table table = create("damaged", "consensus");
    var _ = table.put("k", "1");
    on.run("backup", backups, "damaged");
    var _ = table.delete("k");
    String[] restore = {"restore", backups, "damaged", "--replace"};
    RestoreFixture.withoutLastChunk(
        backups, "damaged", () -> assertNotEquals(0, on.attempt(restore).exit()));
    on.run("backup", backups, "damaged");

    Run rerun = on.run(restore);
    assertTrue(rerun.err().contains("resuming the unfinished restore from"), rerun.err());
    assertEquals(Map.of("k", "1"), on.items("damaged"));
  }

  @Test
  void concurrentRunsOfOneRestorePublishOneTable() {
    Table table = create("shared", "leaderless");
    for (int i = 0; i < 50; i++) {
      var _ = table.put("k" + i, "v");
    }
    on.run("backup", backups, "shared");
    String[] restore = {"restore", backups, "shared", "--as", "once"};
    CompletableFuture<Run> other = CompletableFuture.supplyAsync(() -> on.attempt(restore));
    List<Run> runs = List.of(on.attempt(restore), other.join());
    assertTrue(runs.stream().anyMatch(run -> run.exit() == 0), runs.toString());
    assertEquals(on.items("shared"), on.items("once"));
    on.run("restore", "--abandon");
  }

  @Test
  void indexesAreCompleteWhenTheTableAppears() {
    Table table = create("people", "consensus");
    on.run("index", "create", "people", "by-age", "--field", "age");
    on.run("index", "create", "people", "by-city", "--field", "city", "--scope", "global");
    var _ = table.putJson("ann", "{\"age\": 30, \"city\": \"Bern\"}");
    on.run("backup", backups, "people");
    var _ = table.delete("ann");
    on.run("restore", backups, "people", "--replace");
    assertTrue(on.run("query", "people", "by-age", "30").out().contains("ann"));
    assertTrue(on.run("query", "people", "by-city", "Bern").out().contains("ann"));

    // The index of each table follows that table, under its new name.
    var session = on.client().session();
    var _ = session.table("people-before-restore").putJson("bob", "{\"city\": \"Bern\"}");
    var _ = session.table("people").putJson("cy", "{\"city\": \"Bern\"}");
    assertEquals(
        1,
        session.table("people-before-restore").query("by-city").equalTo("Bern").stream().count());
    assertEquals(2, session.table("people").query("by-city").equalTo("Bern").stream().count());
  }

  @Test
  void aReplacementReportsTheSettingsThatItReverts() {
    var _ = create("tokens", "consensus");
    on.run("table", "alter", "tokens", "--ttl", "1h");
    on.run("index", "create", "tokens", "kept", "--field", "a", "--scope", "global");
    on.run("index", "create", "tokens", "changed", "--field", "b");
    on.run("backup", backups, "tokens");
    on.run("table", "alter", "tokens", "--ttl", "never");
    on.run("index", "drop", "tokens", "changed");
    on.run("index", "create", "tokens", "changed", "--field", "c");
    on.run("index", "create", "tokens", "added", "--field", "d", "--scope", "global");

    String out = on.run("restore", backups, "tokens", "--replace", "--output", "json").out();

    assertTrue(out.contains("1h instead of never"), out);
    assertTrue(out.contains("index changed of table tokens is defined differently"), out);
    assertTrue(out.contains("index added of table tokens is not in the backup"), out);
    assertFalse(out.contains("index kept"), out);
  }

  @Test
  void aReplacementReportsARevertedDurabilityOption() {
    var _ = create("ledger", "single-leader");
    on.run("table", "alter", "ledger", "--acknowledge", "sync", "--when-too-few", "go-on");
    on.run("backup", backups, "ledger");
    on.run("table", "alter", "ledger", "--when-too-few", "refuse");

    String err = on.run("restore", backups, "ledger", "--replace").err();

    assertTrue(err.contains("of table ledger: when too few continue instead of reject\n"), err);
  }

  @Test
  void theLocksRetainTheirOptionsIfTheNewClusterHasTheSite() {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(1);
    try (RestoreFixture lost = new RestoreFixture(config.withSites("eu"))) {
      lost.run("table", "create", "t", "--home", "eu");
      lost.run("table", "alter", LocksTable.NAME, "--home", "eu", "--reads", "lease");
      lost.run("backup", backups);
    }
    try (RestoreFixture same = new RestoreFixture(config.withSites("eu"))) {
      same.run("restore", backups, "--cluster");
      assertEquals(
          Map.of("home", "eu", "reads", "lease"), LocksTable.options(same.client().catalog()));
    }
    try (RestoreFixture other = new RestoreFixture(config.withSites("us"))) {
      String planned = other.run("restore", backups, "t", "--dry-run").err();
      assertTrue(planned.contains("home unset instead of eu"), planned);
      String err = other.run("restore", backups, "--cluster").err();
      assertTrue(err.contains("this cluster has no site eu"), err);
      assertEquals(Map.of("reads", "lease"), LocksTable.options(other.client().catalog()));
    }
  }

  @Test
  void aReplacementDoesNotReportOptionsThatAreAdaptedToTheCluster() {
    var _ = create("wide", "consensus").put("k", "1");
    on.run("backup", backups, "wide");
    try (RestoreFixture small = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(1))) {
      small.run("restore", backups, "wide");

      String err = small.run("restore", backups, "wide", "--replace").err();

      assertTrue(err.contains("adapted to this cluster: replicas 1 instead of 3"), err);
      assertFalse(err.contains("changes options"), err);
    }
  }

  @Test
  void aReplacedTableIsKeptAndItsReadersAreTold() {
    Table table = create("orders", "consensus");
    var _ = table.put("k", "saved");
    on.run("backup", backups, "orders");
    on.run("put", "orders", "k", "wrong", "--fenced-by", "job:7");
    var consumer = on.client().consumer("mailer");
    ChangePosition position;
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertTrue(changes.poll(WAIT).isPresent());
      assertTrue(changes.poll(WAIT).isPresent());
      position = changes.position();
      consumer.restart(table, position);
      Run run = on.run("restore", backups, "orders", "--replace", "--output", "json");
      assertTrue(run.out().contains("\"orders\":\"orders-before-restore\""), run.out());
      assertThrows(GamutException.ChangesGoneException.class, () -> changes.poll(WAIT));
    }
    assertThrows(
        GamutException.ChangesGoneException.class, () -> table.changes(position).poll(WAIT));
    assertThrows(GamutException.ChangesGoneException.class, () -> consumer.run(table, _ -> {}));

    var _ = table.put("later", "1");
    assertEquals(Map.of("k", "saved", "later", "1"), on.items("orders"));
    assertEquals(Map.of("k", "wrong"), on.items("orders-before-restore"));
    assertNotEquals(0, on.attempt("put", "orders", "k", "stale", "--fenced-by", "job:6").exit());
    assertThrows(
        GamutException.TableExistsException.class,
        () -> on.client().openTable(TableSpec.leaderless("orders")));

    consumer.restart(table, ChangePosition.START);
    var first =
        assertThrows(
            AssertionError.class,
            () ->
                consumer.run(
                    table,
                    change -> {
                      throw new AssertionError(change.key().toString());
                    }));
    assertTrue(first.toString().contains("later"), first.toString());

    on.run("restore", backups, "orders", "--replace", "--again");
    assertEquals(Map.of("k", "saved", "later", "1"), on.items("orders-before-restore-2"));
  }

  @Tag("slow")
  @Test
  void aTableWithALostPartitionIsReplacedOnlyWithoutItsFences() {
    Table table = on.client().createTable(TableSpec.consensus("frail").withPartitions(1));
    var _ = table.put("k", "saved");
    on.run("backup", backups, "frail");
    on.client().dropTable("frail");
    var _ = on.client().createTable(TableSpec.local("frail").withPartitions(8));
    on.run("index", "create", "frail", "later", "--field", "age");
    // The commands connect to the first node.
    int node =
        Objects.requireNonNull(on.client().catalog().table("frail")).partitions().stream()
            .mapToInt(partition -> partition.replicas().getFirst().value())
            .filter(each -> each != 1)
            .max()
            .orElseThrow();
    on.cluster.stop(node);
    try {
      Run refused = on.attempt("restore", backups, "frail", "--replace");
      assertEquals(4, refused.exit(), refused.err());
      Run run = on.run("restore", backups, "frail", "--replace", "--skip-fences", "--force");
      assertTrue(run.err().contains("the index later of table frail is not in"), run.err());
      assertEquals(Map.of("k", "saved"), on.items("frail"));
    } finally {
      on.cluster.start(node);
    }
  }

  @Test
  void aBackupOmitsDeletedItemsThatOneReplicaStillHas() {
    Map<String, Object> options =
        Map.of("strategy", "leaderless", "partitions", 1, "conflict", "counter");
    Table table = on.client().createTable(TableOptions.create("visits", options));
    Stream.of("kept", "deleted", "reset").forEach(key -> table.counter(key).add(5));
    on.run("backup", backups, "visits");
    on.run("restore", backups, "visits", "--replace");
    on.cluster.stop(3);
    try {
      var _ = table.delete("deleted");
      var _ = table.delete("reset");
      Stream.of("kept", "reset").forEach(key -> table.counter(key).add(1));
    } finally {
      on.cluster.start(3);
    }
    on.run("backup", backups, "visits");
    on.run("restore", backups, "visits", "--as", "visits-again");
    assertEquals(Map.of("kept", "6", "reset", "1"), on.items("visits-again"));
  }

  @Test
  void aRenamedTableAnswersOnlyToItsNewName() {
    Table blue = create("blue", "leaderless");
    var _ = blue.put("k", "blue");
    var _ = create("green", "consensus").put("k", "green");
    assertEquals(1, on.attempt("table", "rename", "blue", "green").exit());
    assertEquals(2, on.attempt("table", "rename", "blue", "a.b").exit());
    on.run("table", "rename", "blue", "gray");
    assertThrows(GamutException.NoSuchTableException.class, () -> blue.put("lost", "1"));
    on.run("table", "rename", "green", "blue");
    assertEquals("green", blue.get("k").text().orElseThrow());
    assertEquals(Map.of("k", "blue"), on.items("gray"));
    assertFalse(on.tables().contains("green"));
  }

  @Test
  void aLeaderlessTableIsRestoredWhileANodeIsDown() {
    var _ = create("carts", "leaderless").put("k", "1");
    on.run("backup", backups, "carts");
    on.cluster.stop(3);
    try {
      assertTrue(on.run("restore", backups, "carts", "--as", "back").err().contains("n3 is down"));
      assertEquals(Map.of("k", "1"), on.items("back"));
    } finally {
      on.cluster.start(3);
    }
  }
}
