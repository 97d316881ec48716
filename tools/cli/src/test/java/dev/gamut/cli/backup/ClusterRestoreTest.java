package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Limits;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores the backup of a cluster with two sites into a single node.
@Tag("slow")
final class ClusterRestoreTest {
  private static final String LONG_KEY = "k".repeat(4_096);

  private static final List<String> TABLES =
      List.of("accounts", "carts", "carts-siblings", "consumers", "profiles");

  private static String backups = "";
  private static String incomplete = "";
  private static long oldToken;
  private static long tokenAfterBackup;

  private final RestoreFixture on = new RestoreFixture(EmbeddedConfig.inMemory());

  @BeforeAll
  static void backUp(@TempDir Path folder) {
    backups = folder.resolve("backups").toString();
    incomplete = folder.resolve("incomplete").toString();
    try (var lost =
        new RestoreFixture(EmbeddedConfig.inMemory().withSites("eu", "us").withNodes(4))) {
      Table accounts = lost.client().createTable(TableSpec.consensus("accounts").withPartitions(1));
      oldToken = token(lost);
      var _ = accounts.put("ann", "100", WriteOptions.DEFAULT.fencedBy("job", token(lost)));
      var _ = lost.client().createTable(profiles()).put("ann", "Bern");
      lost.run("table", "alter", "accounts", "--changes", "1d");
      lost.run("index", "create", "accounts", "by-city", "--field", "city", "--scope", "global");
      lost.run("table", "create", "carts", "--strategy", "leaderless", "--partitions", "1");
      lost.run("put", "carts", LONG_KEY, "pear");
      lost.run("put", "carts", LONG_KEY, "plum");
      lost.run("table", "alter", "carts", "--strategy", "consensus", "--siblings", "latest");
      lost.run("flag", "set", "sale", "on");
      lost.run("user", "create", "shop", "--write", "accounts");
      lost.run("table", "alter", "carts", "--changes", "1d");
      lost.client().consumer("mailer").restart(lost.client().table("carts"), ChangePosition.START);
      lost.run("backup", backups);
      tokenAfterBackup = token(lost);

      Table thumbs = lost.client().createTable(TableSpec.local("thumbs").withPartitions(4));
      for (int i = 0; i < 40; i++) {
        var _ = thumbs.put("k" + i, "v");
      }
      lost.cluster.stop(4);
      Run run = lost.attempt("backup", incomplete, "thumbs", "--timeout", "1");
      assertEquals(4, run.exit(), run.err());
    }
  }

  private static TableSpec profiles() {
    return TableSpec.multiLeader("profiles").withPartitions(1);
  }

  private static long token(RestoreFixture cluster) {
    try (HeldLock lock = cluster.client().lock("job").acquire(Duration.ofSeconds(30))) {
      return lock.fencingToken();
    }
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void assertOnlyNewTokensAreAccepted() {
    assertNotEquals(
        0, on.attempt("put", "accounts", "ann", "0", "--fenced-by", "job:" + oldToken).exit());
    on.run("put", "accounts", "ann", "40", "--fenced-by", "job:" + token(on));
  }

  @Test
  void everythingAppearsTogetherAndARerunChangesNothing() throws IOException {
    var _ = token(on);
    RestoreFixture.withoutLastChunk(
        backups,
        "profiles",
        () -> assertNotEquals(0, on.attempt("restore", backups, "--cluster").exit()));
    assertEquals(List.of(), on.tables());
    assertFalse(on.run("user", "list").out().contains("shop"));
    assertTrue(on.attempt("table", "create", "accounts").err().contains("restore"));

    Run run = on.run("restore", backups, "--cluster");
    assertTrue(run.err().contains("strategy leaderless instead of multi-leader"), run.err());
    assertEquals(TABLES, on.tables());
    assertEquals(1, on.items("carts-siblings").size());
    assertTrue(on.run("user", "list").out().contains("shop"));
    assertTrue(on.client().catalog().flags().containsKey("sale"));
    assertFalse(TableRestore.isRestoringCluster(on.client().catalog()));
    assertEquals("Bern", on.client().openTable(profiles()).get("ann").text().orElseThrow());
    assertEquals("carts", on.client().openTable(TableSpec.leaderless("carts")).name());
    assertOnlyNewTokensAreAccepted();

    Run again = on.attempt("restore", backups, "--cluster");
    assertEquals(1, again.exit());
    assertTrue(again.err().contains("already been restored"), again.err());
    assertEquals(Map.of("ann", "40"), on.items("accounts"));
  }

  @Test
  void lockHoldersOfTheLostClusterCannotWrite() {
    on.run("restore", backups, "--cluster");
    for (String table : List.of("accounts", "carts")) {
      Run stale = on.attempt("put", table, "ann", "0", "--fenced-by", "job:" + tokenAfterBackup);
      assertNotEquals(0, stale.exit(), table);
      on.run("put", table, "ann", "40", "--fenced-by", "job:" + token(on));
    }
  }

  @Test
  void aDryRunLeavesTheClusterEmpty() {
    String out = on.run("restore", backups, "--cluster", "--dry-run").out();
    assertTrue(out.contains("items then, no table now"), out);
    assertEquals(Map.of(), on.client().catalog().tables());
    assertEquals(Map.of(), on.client().catalog().flags());
  }

  @Test
  void aConsumerThatStartsTooEarlyDoesNotBlockTheRestore() {
    assertThrows(
        GamutException.NoSuchTableException.class,
        () -> on.client().consumer("mailer").run(on.client().table("carts"), _ -> {}));
    assertEquals(List.of("consumers"), on.tables());
    on.run("put", "consumers", "other", "data");
    assertEquals(1, on.attempt("restore", backups, "--cluster").exit());
    on.run("delete", "consumers", "other");
    on.run("restore", backups, "--cluster");
    assertEquals(TABLES, on.tables());
    assertFalse(on.items("consumers").isEmpty());
  }

  @Test
  void aConsumerFollowsARestoredTableThroughItsNextConversion() {
    on.run("restore", backups, "--cluster");
    Table carts = on.client().table("carts");
    var _ = carts.put("after-restore", "1");
    on.run("table", "alter", "carts", "--partitions", "2");
    var mailer = on.client().consumer("mailer");
    var gone =
        assertThrows(
            GamutException.ChangesGoneException.class,
            () -> mailer.run(carts, _ -> fail("a change was delivered")));
    mailer.restart(carts, gone.position());
    var first =
        assertThrows(
            AssertionError.class,
            () ->
                on.client()
                    .consumer("mailer")
                    .run(
                        carts,
                        change -> {
                          throw new AssertionError(change.key().toString());
                        }));
    assertTrue(first.toString().contains("after-restore"), first.toString());
  }

  @Test
  void theStatusShowsAConsumerThatHasNotRunSinceTheRestore() {
    on.run("restore", backups, "--cluster");
    var _ = on.client().table("carts").put("after-restore", "1");
    String status = on.attempt("status").out();
    assertTrue(status.contains("consumer mailer: expired"), status);
  }

  @Test
  void aRerunRestoresTheUsersAfterThePublishedTablesHaveChanged() {
    for (int i = 0; i < Limits.USER_COUNT_MAX; i++) {
      var user = new User("u" + i, Bytes.utf8(Text.format("%032d", i)), Map.of());
      var create = new CatalogChange.SetUser(user, CatalogChange.SetUser.Part.NEW);
      var _ = on.client().call(new Call.Change(create, Duration.ofSeconds(30).toNanos()));
    }
    assertNotEquals(0, on.attempt("restore", backups, "--cluster").exit());
    assertEquals(TABLES, on.tables());
    on.run("table", "create", "later", "--partitions", "1");
    on.client().dropTable("profiles");
    on.run("user", "delete", "u0");

    on.run("restore", backups, "--cluster");
    assertTrue(on.run("user", "list").out().contains("shop"));
    assertFalse(on.tables().contains("profiles"));
    assertFalse(TableRestore.isRestoringCluster(on.client().catalog()));
    assertEquals(List.of(), on.unfinished());
  }

  @Test
  void aSingleTableKeepsItsFencingTokensInANewCluster() {
    on.run("restore", backups, "accounts");
    assertOnlyNewTokensAreAccepted();
  }

  @Test
  void fencingTokensAreOmittedOnlyOnRequest() {
    long token = token(on);
    Run refused = on.attempt("restore", backups, "accounts");
    assertEquals(1, refused.exit(), refused.err());
    assertEquals(List.of(), on.unfinished());
    on.run("restore", backups, "profiles");
    on.run("restore", backups, "accounts", "--skip-fences");
    on.run("put", "accounts", "ann", "40", "--fenced-by", "job:" + token);
  }

  @Test
  void anIncompleteBackupNeedsAnOptionAndExitsWithFour() {
    assertEquals(1, on.attempt("restore", incomplete, "thumbs").exit());
    assertEquals(List.of(), on.tables());
    Run run = on.attempt("restore", incomplete, "thumbs", "--allow-incomplete", "-o", "json");
    assertEquals(4, run.exit(), run.err());
    assertTrue(run.out().contains("\"complete\":false"), run.out());
    assertFalse(on.items("thumbs").isEmpty());
  }

  @Test
  void aTokenThatNoClusterHasIssuedFencesOnlyItsOwnLock(@TempDir Path folder) {
    String location = folder.resolve("foreign").toString();
    try (var lost = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Table table = lost.client().createTable(TableSpec.consensus("t").withPartitions(1));
      var _ = table.put("k", "1", WriteOptions.DEFAULT.fencedBy("x", Long.MAX_VALUE));
      var _ = table.put("k", "2", WriteOptions.DEFAULT.fencedBy("y", (1L << 53) - 1));
      lost.run("backup", location);
    }
    assertEquals(0, Run.gamut("backup", "check", location, "--trial").exit());
    on.run("restore", location, "t", "--as", "named");
    assertTrue(token(on) < 1L << 50);
    on.client().dropTable("named");

    assertTrue(on.run("restore", location, "--cluster").err().contains("no cluster has issued"));
    long token = token(on);
    assertTrue(token < 1L << 50);
    on.run("put", "t", "k", "3", "--fenced-by", "job:" + token);
    assertEquals(1, on.attempt("put", "t", "k", "4", "--fenced-by", "x:" + token).exit());

    on.run("restore", location, "t", "--replace", "--skip-fences");
    on.run("put", "t", "k", "4", "--fenced-by", "x:" + token);
  }
}
