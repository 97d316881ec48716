package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.Changes;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Previewing, repeating and undoing restores, and what change feed readers see of them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RecoveryCommandsTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final RestoreFixture on = new RestoreFixture(EmbeddedConfig.inMemory());
  private String backups = "";

  @BeforeEach
  void chooseLocation(@TempDir Path folder) {
    backups = folder.resolve("backups").toString();
  }

  @AfterAll
  void close() {
    on.close();
  }

  /// Backs up tables with one item, and then changes it. Returns the id of the backup.
  private String backUp(String... names) {
    for (String name : names) {
      TableSpec spec = TableSpec.consensus(name).withPartitions(2).withChanges(Duration.ofDays(1));
      var _ = on.client().createTable(spec).put("k", "saved");
    }
    String[] command =
        Stream.concat(Stream.of("backup", backups), Stream.of(names)).toArray(String[]::new);
    String id = on.run(command).out().lines().toList().getLast();
    Stream.of(names).forEach(name -> on.run("put", name, "k", "changed"));
    return id;
  }

  private void assertRejected(String reason, String... command) {
    Run run = on.attempt(command);
    assertEquals(1, run.exit(), run.err());
    assertTrue(run.err().contains(reason), run.err());
  }

  @Test
  void aDryRunCountsTheItemsAndChangesNothing() {
    backUp("seen");
    on.run("put", "seen", "later", "x");
    var before = on.client().catalog().tables();
    String json = on.run("restore", backups, "seen", "--replace", "--dry-run", "-o", "json").out();
    assertTrue(json.contains("\"itemsThen\":1,\"itemsNow\":2"), json);
    String text = on.run("restore", backups, "seen", "--as", "other", "--dry-run").out();
    assertTrue(text.contains(" ago\n  other: 1 items then, no table now"), text);
    assertRejected("already exists", "restore", backups, "seen", "--dry-run");
    assertEquals(2, on.attempt("restore", "--abandon", "--dry-run").exit());
    assertEquals(before, on.client().catalog().tables());
  }

  @Test
  void aRepeatNeedsConfirmationAlsoAfterADropOfThePreviousTableAndAMigration() {
    String id = backUp("twice");
    on.run("restore", backups, "twice", "--replace", "--backup", id);
    on.run("put", "twice", "k", "later");
    assertRejected("--again", "restore", backups, "twice", "--replace");
    on.client().dropTable("twice-before-restore");
    on.run("table", "alter", "twice", "--partitions", "1");
    assertRejected(
        "--again", "restore", backups, "twice", "--replace", "--backup", id.substring(0, 10));
    assertRejected("was dropped or renamed", "restore", "--undo", "twice");
    assertEquals(Map.of("k", "later"), on.items("twice"));
    on.run("restore", backups, "twice", "--replace", "--again");
    assertEquals(Map.of("k", "saved"), on.items("twice"));
  }

  @Test
  void aRunThatWasInterruptedAfterTheSwapFinishesWithoutAnotherOne() {
    String id = backUp("late");
    TableSpec spec = on.client().table("late").spec();
    take(new RestoreStep.Stage(spec, null, id + "/late"));
    take(new RestoreStep.Swap(List.of(on.unfinished().getFirst().id())));
    on.run("restore", backups, "late", "--replace");
    assertEquals(List.of(), on.unfinished());
    assertFalse(on.tables().contains("late-before-restore-2"));
  }

  private void take(RestoreStep step) {
    Call change = new Call.Change(new CatalogChange.OfRestore(step), WAIT.toNanos());
    assertInstanceOf(Reply.Changed.class, on.client().call(change));
  }

  @Test
  void anUndoReversesOneReplacementForAllOfItsTables() {
    backUp("a", "b");
    assertRejected("no replacement", "restore", "--undo", "a");
    on.run("restore", backups, "a", "b", "--replace");
    on.run("put", "a", "k", "first");
    on.run("restore", backups, "a", "--replace", "--again");
    on.run("put", "a", "k", "second", "--fenced-by", "job:7");
    assertRejected("different restores", "restore", "--undo", "a", "b");
    assertRejected("undo the later restore", "restore", "--undo", "b");
    on.run("restore", "--undo", "a", "--dry-run");
    assertEquals(Map.of("k", "second"), on.items("a"));

    on.run("restore", "--undo", "a");
    assertTrue(on.run("restore", "--undo", "a").out().contains("already undone"));
    assertEquals(Map.of("k", "first"), on.items("a"));
    assertEquals(Map.of("k", "second"), on.items("a-before-undo"));

    on.run("restore", "--undo", "a", "--again");
    assertRejected("newer holder", "put", "a", "k", "stale", "--fenced-by", "job:6");
    assertEquals(Map.of("k", "changed"), on.items("a"));
    assertEquals(Map.of("k", "changed"), on.items("b"));
  }

  @Test
  void anUndoReportsTheNamesThatItLeavesWithoutATable() {
    backUp("stays", "goes");
    on.client().dropTable("goes");
    on.run("restore", backups, "stays", "goes", "--replace");
    String preview = on.run("restore", "--undo", "stays", "--dry-run", "-o", "json").out();
    assertTrue(preview.contains("\"absent\":[\"goes\"]"), preview);
    String text = on.run("restore", "--undo", "stays").out();
    assertTrue(text.contains("no table is named goes"), text);
    assertFalse(on.tables().contains("goes"));
  }

  @Test
  void rejectionsAfterAnUndoMentionIt() {
    backUp("back");
    on.run("restore", backups, "back", "--replace");
    on.run("restore", "--undo", "back");
    assertRejected("that was undone", "restore", backups, "back", "--replace");
    assertRejected("no earlier replacement", "restore", "--undo", "back", "--again");
  }

  @Test
  void anEarlierReplacementIsUndoneAlthoughItsTableWasDropped() {
    backUp("gap");
    on.run("restore", backups, "gap", "--replace");
    on.client().dropTable("gap");
    on.run("restore", backups, "gap", "--replace");
    on.run("restore", "--undo", "gap");
    on.run("restore", "--undo", "gap", "--again");
    assertEquals(Map.of("k", "changed"), on.items("gap"));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"dropped", "renamed", "undone", "returned", "recreated"})
  void readersAndConsumersAreToldThatChangesAreGone(String name) {
    backUp(name);
    Table table = on.client().table(name);
    TableSpec spec = table.spec();
    if (name.equals("undone")) {
      on.run("restore", backups, name, "--replace");
    }
    ChangePosition position = positionAfterAWrite(table);
    var consumer = on.client().consumer(name);
    consumer.restart(table, position);
    switch (name) {
      case "undone" -> on.run("restore", "--undo", name);
      case "returned" -> {
        on.run("restore", backups, name, "--replace");
        on.run("restore", "--undo", name);
      }
      case "dropped" -> {
        on.client().dropTable(name);
        on.run("restore", backups, name);
      }
      case "renamed" -> {
        on.run("restore", backups, name, "--as", "copy");
        on.client().dropTable(name);
        on.run("table", "rename", "copy", name);
      }
      default -> {
        on.run("table", "rename", name, "retired");
        var _ = on.client().createTable(spec);
      }
    }
    ChangePosition current = positionAfterAWrite(table);
    assertThrows(
        GamutException.ChangesGoneException.class, () -> table.changes(position).poll(WAIT));
    Runnable consume =
        () ->
            consumer.run(
                table,
                change -> {
                  throw new AssertionError(change.keyText());
                });
    assertThrows(GamutException.ChangesGoneException.class, consume::run);
    String status = on.attempt("status").out();
    assertTrue(status.contains("consumer " + name + ": expired"), status);

    consumer.restart(table, current);
    var _ = table.put("resumed", "x");
    assertEquals("resumed", assertThrows(AssertionError.class, consume::run).getMessage());
  }

  @Test
  void anUndoEndsEarlierPositionsDespiteACachedCatalogOrAMigration() {
    backUp("idle");
    Table table = on.client().table("idle");
    ChangePosition before = positionAfterAWrite(table);
    on.run("restore", backups, "idle", "--replace");
    on.run("restore", "--undo", "idle");
    assertThrows(GamutException.ChangesGoneException.class, () -> firstKey(table, before));
    ChangePosition after;
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertTrue(changes.poll(WAIT).isPresent());
      after = ChangePosition.parse(changes.position().toString());
    }
    assertFalse(firstKey(table, after).isEmpty());
    on.run("table", "alter", "idle", "--partitions", "1");
    assertThrows(GamutException.ChangesGoneException.class, () -> firstKey(table, before));
    assertFalse(firstKey(table, after).isEmpty());
  }

  @Test
  void thePositionOfASnapshotAfterAnUndoIsValid() {
    backUp("reread");
    on.run("restore", backups, "reread", "--replace");
    on.run("restore", "--undo", "reread");
    try (var snapshot = on.client().snapshot("reread")) {
      ChangePosition position = snapshot.position("reread");
      on.run("put", "reread", "later", "x");
      assertEquals("later", firstKey(on.client().table("reread"), position));
    }
  }

  private static String firstKey(Table table, ChangePosition from) {
    try (Changes changes = table.changes(from)) {
      return changes.poll(Duration.ofSeconds(10)).orElseThrow().keyText();
    }
  }

  @Test
  void aRestoreIsRejectedIfAnotherHasSwappedSomeOfItsTables() {
    String id = backUp("shared", "own");
    take(new RestoreStep.Stage(on.client().table("shared").spec(), null, id + "/shared"));
    take(new RestoreStep.Swap(List.of(on.unfinished().getFirst().id())));
    assertRejected("another restore", "restore", backups, "shared", "own", "--replace");
    assertEquals(Map.of("k", "changed"), on.items("own"));
    on.run("restore", "--abandon", "shared");
    on.run("restore", backups, "shared", "own", "--replace", "--again");
    String json = on.run("restore", "--undo", "own", "-o", "json").out();
    assertTrue(json.contains("\"tables\":[\"own\",\"shared\"]"), json);
    assertTrue(json.contains("\"replacedEarlier\":[\"shared\"]"), json);
  }

  @Test
  void aTableFromAnotherClusterDoesNotGetAnIdOfThatCluster() {
    backUp("moved");
    try (RestoreFixture other = new RestoreFixture(EmbeddedConfig.inMemory())) {
      other.run("restore", backups, "moved");
      int id = other.client().table("moved").lineage().newest().id().value();
      assertTrue(id > on.client().catalog().counters().table());
    }
  }

  private static ChangePosition positionAfterAWrite(Table table) {
    var _ = table.put("first", "x");
    try (Changes changes = table.changes(ChangePosition.NOW)) {
      var _ = table.put("second", "x");
      assertTrue(changes.poll(WAIT).isPresent());
      return changes.position();
    }
  }
}
