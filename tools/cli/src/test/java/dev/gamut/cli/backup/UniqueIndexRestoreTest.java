package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.GamutException.BadRequestException;
import dev.gamut.client.GamutException.DuplicateValueException;
import dev.gamut.client.Table;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.DuplicateValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Restores and imports of tables that have unique or synchronous indexes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UniqueIndexRestoreTest {
  private static final String INDEX = "by-seat";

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

  private static String seat(int number) {
    return "{\"seat\":" + number + "}";
  }

  /// Creates a table in which the keys `k0`, `k1`, … have the given seats.
  private Table create(TableSpec spec, int... seats) {
    Table table = on.client().createTable(spec.withPartitions(2));
    for (int i = 0; i < seats.length; i++) {
      assertTrue(table.putJson("k" + i, seat(seats[i])).isApplied());
    }
    return table;
  }

  private static void assertTaken(RestoreFixture cluster, String name, int seat, String owner) {
    Table table = cluster.client().table(name);
    assertTrue(table.indexStatus(INDEX).isReady());
    assertEquals(
        Key.of(owner),
        assertThrows(DuplicateValueException.class, () -> table.putJson("other", seat(seat)))
            .existingKey());
  }

  private static void assertFails(int exit, String message, Run run) {
    assertEquals(exit, run.exit(), run.err());
    assertTrue(run.err().contains(message), run.err());
  }

  @Test
  void aCopyAReplacementAndAnUndoKeepTheIndexes() {
    Table table = create(TableSpec.consensus("kept"), 1, 2);
    table.openUniqueIndex(INDEX, "seat");
    table.openSynchronousIndex("by-row", "row");
    on.run("backup", backups, "kept");
    assertTrue(table.putJson("k0", seat(3)).isApplied());

    on.run("restore", backups, "kept", "--as", "copy");
    assertTaken(on, "copy", 1, "k0");
    IndexStatus other = on.client().table("copy").indexStatus("by-row");
    assertTrue(other.isReady() && !other.isUnique());

    on.run("restore", backups, "kept", "--replace");
    assertTaken(on, "kept", 1, "k0");
    assertTaken(on, "kept-before-restore", 3, "k0");

    on.run("restore", "undo", "kept");
    assertTaken(on, "kept", 3, "k0");
    assertTrue(table.putJson("k2", seat(1)).isApplied());
  }

  @Test
  void aSmallerClusterAndATrialRestoreBuildTheIndex() {
    create(TableSpec.singleLeader("moved"), 1, 2).openUniqueIndex(INDEX, "seat");
    on.run("backup", backups);
    try (RestoreFixture small = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(1))) {
      small.run("restore", backups, "--cluster");
      assertTaken(small, "moved", 2, "k1");
    }
    Run trial = Run.gamut("backup", "check", backups, "--trial");
    assertEquals(0, trial.exit(), trial.err());
  }

  @Test
  void aReplacementKeepsAUniqueIndexThatIsNewerThanTheBackup() {
    Table table = create(TableSpec.consensus("newer"), 1, 2);
    on.run("backup", backups, "newer");
    table.openUniqueIndex(INDEX, "seat");
    Run run = on.run("restore", backups, "newer", "--replace");
    assertTrue(run.err().contains("newer.by-seat is not in the backup, but is kept"), run.err());
    assertTaken(on, "newer", 1, "k0");
  }

  @Test
  void aReplacementLosesNeitherOfTwoUniqueIndexesWithOneName() {
    Table table = create(TableSpec.consensus("redefined"), 1, 2);
    table.openUniqueIndex(INDEX, "seat");
    on.run("backup", backups, "redefined");
    table.dropIndex(INDEX);
    table.openUniqueIndex(INDEX, "row");
    assertFails(
        1,
        "[seat] in the backup, but [row] in the current table",
        on.attempt("restore", backups, "redefined", "--replace"));

    on.run("index", "drop", "redefined", INDEX);
    on.run("restore", backups, "redefined", "--replace");
    assertTaken(on, "redefined", 1, "k0");
  }

  @Test
  void duplicatesStopARestoreUntilTheIndexIsSkipped() {
    Table table = create(TableSpec.consensus("twice"), 7, 7, 8);
    on.run("backup", backups, "twice");
    assertTrue(table.delete("k1").isApplied());
    table.openUniqueIndex(INDEX, "seat");

    for (int run = 0; run < 2; run++) {
      Run stopped = on.attempt("restore", backups, "twice", "--replace");
      assertFails(1, "[7]: 'k0', 'k1'", stopped);
      assertFails(1, "--skip-index twice.by-seat", stopped);
      assertFalse(stopped.err().contains("Run the same command again"), stopped.err());
    }
    assertFalse(table.get("k1").isPresent());
    assertFails(
        2,
        "twice.by-row",
        on.attempt("restore", backups, "twice", "--replace", "--skip-index", "twice.by-row"));

    on.run("restore", backups, "twice", "--replace", "--skip-index", "twice.by-seat");
    assertTrue(table.get("k1").isPresent());
    assertTrue(table.putJson("k3", seat(7)).isApplied());
  }

  @Test
  void anIndexThatAwaitedRepairIsRestoredInThatState() {
    Table table = create(TableSpec.consensus("unrepaired"), 7, 7, 8);
    assertThrows(BadRequestException.class, () -> table.openUniqueIndex(INDEX, "seat"));
    on.run("backup", backups, "unrepaired");

    Run run = on.run("restore", backups, "unrepaired", "--as", "repaired");
    assertTrue(run.err().contains("still has conflicts"), run.err());
    assertTrue(run.err().contains("`gamut index list repaired --duplicates`"), run.err());
    Table restored = on.client().table("repaired");
    assertEquals(1, restored.indexDuplicates(INDEX).count());
    assertTrue(restored.delete("k1").isApplied());
    restored.openUniqueIndex(INDEX, "seat");
    assertTaken(on, "repaired", 7, "k0");
  }

  @Test
  void aTableThatCannotSupportTheIndexIsRejectedBeforeItIsLoaded() {
    var _ = create(TableSpec.leaderless("migrated"), 1);
    on.run("backup", backups, "migrated");
    on.client().dropTable("migrated");
    create(TableSpec.consensus("migrated")).openUniqueIndex(INDEX, "seat");

    assertFails(1, "a leaderless table", on.attempt("restore", backups, "migrated", "--replace"));
    assertEquals(List.of(), on.unfinished());
  }

  @Test
  void anUndoWarnsOfAUniqueIndexThatThePreviousTableLacks() {
    Table table = create(TableSpec.consensus("undone"), 1);
    on.run("backup", backups, "undone");
    on.run("restore", backups, "undone", "--replace");
    table.openUniqueIndex(INDEX, "seat");
    String out = on.run("restore", "undo", "undone", "--dry-run").out();
    assertTrue(out.contains("has no unique index by-seat"), out);
  }

  @Test
  void anImportRejectsOnlyItsDuplicatesEachTime(@TempDir Path folder) throws IOException {
    create(TableSpec.consensus("imported"), 1, 2).openUniqueIndex(INDEX, "seat");
    String duplicate = "{\"id\":\"c\",\"seat\":2}";
    Path file = folder.resolve("seats.jsonl");
    Files.write(
        file, List.of("{\"id\":\"k0\",\"seat\":3}", "{\"id\":\"b\",\"seat\":1}", duplicate));

    for (String option : List.of("--key=id", "--key=id", "--if-absent")) {
      Run run = on.attempt("import", "imported", file.toString(), option);
      assertFails(1, "line 3: " + new DuplicateValue(INDEX, Key.of("k1")).reason(), run);
      assertEquals(List.of(duplicate), Files.readAllLines(Path.of(file + ".rejects")));
      assertEquals(Set.of("k0", "k1", "b"), on.items("imported").keySet());
    }
  }
}
