package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `gamut table alter` where it takes a copy of the table.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class MigratedTablesTest {
  private final TestNode node = new TestNode();

  @AfterEach
  void close() {
    node.close();
  }

  private Run run(String... arguments) {
    Run run = node.run(arguments);
    assertEquals(0, run.exit(), run.err());
    return run;
  }

  private String refusal(String... arguments) {
    Run run = node.run(arguments);
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.out() + run.err());
    return run.err();
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void siblingsAreRefusedUntilTheyMayGoToAnotherTable() {
    run("table", "create", "carts", "--strategy", "leaderless", "--partitions", "2");
    run("put", "carts", "ann", "apples");
    run("put", "carts", "ann", "pears");
    assertHas(
        "1 key has several values", refusal("table", "alter", "carts", "--strategy", "consensus"));
    run("table", "alter", "carts", "--strategy", "consensus", "--siblings", "latest");
    assertEquals("pears\n", run("get", "carts", "ann").out());
    assertHas("apples", run("scan", "carts-siblings").out());
    run("table", "alter", "carts", "--back");
    assertHas("already reverted", refusal("table", "alter", "carts", "--back"));
    assertHas("leaderless", run("table", "show", "carts").out());
    assertEquals("pears\n", run("get", "carts", "ann").out());
  }

  @Test
  void whatCallersUseIsNotTakenAwayUnlessThatIsForced() {
    run("table", "create", "stock", "--partitions", "2", "--ttl", "1h");
    run("put", "stock", "apples", "{\"count\": 1}");
    run("update", "stock", "apples", "--add", "count=2");
    String[] alter = {"table", "alter", "stock", "--strategy", "leaderless"};
    run("table", "alter", "stock", "--partitions", "3");
    assertHas("last used", refusal(alter));
    assertHas(
        "5 replicas on 1 nodes",
        refusal("table", "alter", "stock", "--strategy", "leaderless", "-N", "5", "--dry-run"));
    assertHas(
        "transactions are rejected",
        run("table", "alter", "stock", "--strategy", "leaderless", "--dry-run").err());
    assertHas("consensus", run("table", "show", "stock").out());
    run("table", "alter", "stock", "--strategy", "leaderless", "--force");
    Run read = run("get", "stock", "apples", "--receipt");
    assertEquals("{\"count\": 3}\n", read.out());
    assertHas("expires in ", read.err());
  }

  @Test
  void aTableThatWasNeverCopiedHasNoWayBackAndNothingToCancel() {
    run("table", "create", "stock", "--partitions", "1");
    assertHas("no migration to revert", refusal("table", "alter", "stock", "--back"));
    assertHas("nothing to cancel", refusal("table", "alter", "stock", "--cancel"));
  }

  @Test
  void aBackupHasTheTableAndNeitherItsCopyNorWhatItReplaced(@TempDir Path folder) {
    String backups = folder.resolve("backups").toString();
    run("table", "create", "stock", "--partitions", "1", "--changes", "1h");
    run("index", "create", "stock", "by-n", "--field", "n");
    run("put", "stock", "pears", "{\"n\": 4}");
    run("table", "alter", "stock", "--partitions", "3");
    run("table", "create", "carts", "--strategy", "leaderless", "--partitions", "1");
    run("put", "carts", "ann", "apples");
    run("put", "carts", "ann", "pears");
    // It waits for the siblings to be merged.
    var _ = node.client().table("carts").convert(_ -> TableSpec.consensus("carts"), Duration.ZERO);
    assertHas("becomes", run("status", "carts").out());
    String saved = run("backup", backups).out();
    assertFalse(saved.contains("copy_") || saved.contains("replaced_"), saved);
    run("restore", backups, "stock", "--as", "then");
    assertHas("pears", run("query", "then", "by-n", "4").out());
    run("table", "alter", "then", "--back");
    assertEquals(1, node.client().table("then").spec().partitionCount());
    run("table", "drop", "then");
    run("restore", backups, "carts", "--as", "baskets");
    assertFalse(run("status", "baskets").out().contains("becomes"));
    run("table", "drop", "stock");
    assertFalse(node.client().catalog().tables().keySet().toString().contains("replaced_"));
    run("table", "alter", "carts", "--cancel");
    assertFalse(run("status", "carts").out().contains("becomes"));
  }

  @Test
  void theStatusListsReplacedTablesUntilTheyAreDropped() {
    run("table", "create", "stock", "--partitions", "1", "--changes", "1h");
    run("put", "stock", "pears", "4");
    run("table", "alter", "stock", "--partitions", "2", "--max-pause", "2");
    String name =
        node.client().catalog().tables().keySet().stream()
            .filter(each -> each.startsWith("replaced_"))
            .findFirst()
            .orElseThrow();
    assertHas("replaced table " + name + " (consensus, 1 partition)", run("status").out());
    assertHas(name, run("status", "stock", "--output", "json").out());
    run("table", "drop", name);
    assertFalse(run("status").out().contains(name));
    assertEquals("4\n", run("get", "stock", "pears").out());
  }

  @Test
  void theLimitOfTheCutoverCanBeChangedWhileAConversionRuns() {
    run("table", "create", "carts", "--strategy", "leaderless", "--partitions", "1");
    run("put", "carts", "ann", "apples");
    run("put", "carts", "ann", "pears");
    assertHas("not being migrated", refusal("table", "alter", "carts", "--max-pause", "3"));
    var _ = node.client().table("carts").convert(_ -> TableSpec.consensus("carts"), Duration.ZERO);
    assertEquals(
        ExitCode.USAGE.code(), node.run("table", "alter", "carts", "--max-pause", "0").exit());
    Run waiting = node.run("table", "alter", "carts", "--max-pause", "3", "--wait", "0");
    assertEquals(ExitCode.UNKNOWN.code(), waiting.exit(), waiting.err());
    assertHas(
        "\"pauseLimitMillis\":3000",
        run("status", "carts", "--output", "json").out().replace(" ", ""));
  }

  @Test
  void goingBackConvertsTheRenamedTableAndNotTheOneWithItsFormerName() {
    run("table", "create", "stock", "--partitions", "1");
    run("table", "alter", "stock", "--partitions", "2");
    run("table", "rename", "stock", "old");
    run("table", "create", "stock", "--partitions", "3");
    run("table", "alter", "old", "--back");
    assertEquals(1, node.client().table("old").spec().partitionCount());
    assertEquals(3, node.client().table("stock").spec().partitionCount());
  }

  @Test
  void aGlobalIndexGoesOn() {
    run("table", "create", "orders", "--partitions", "2", "--changes", "1h");
    run("index", "create", "orders", "by-n", "--field", "n", "--scope", "global");
    run("put", "orders", "o1", "{\"n\": 4}");
    run("table", "alter", "orders", "--partitions", "3");
    assertHas("o1", run("query", "orders", "by-n", "4").out());
  }
}
