package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.HeldLock;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.FencingTokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores retain fencing tokens, also those that a convergent table has for a later migration.
@Tag("slow")
final class InheritedFencesTest {
  private final RestoreFixture on = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3));

  @AfterEach
  void close() {
    on.close();
  }

  private static String token(RestoreFixture on) {
    try (HeldLock lock = on.client().lock("job").acquire(Duration.ofSeconds(30))) {
      return "job:" + lock.fencingToken();
    }
  }

  /// Makes the table reject a token, which it returns, and leaves the table leaderless.
  private String fence() {
    String outdated = token(on);
    on.run("table", "alter", "t", "--strategy", "consensus");
    on.run("put", "t", "k", "v", "--fenced-by", token(on));
    on.run("table", "alter", "t", "--strategy", "leaderless", "--force");
    return outdated;
  }

  private void assertRejects(String table, String token) {
    on.run("table", "alter", table, "--strategy", "consensus");
    String error = on.attempt("put", table, "k", "w", "--fenced-by", token).err();
    assertTrue(error.contains("newer holder"), table + ": " + error);
  }

  @Test
  void anUnrelatedClusterRestoresAConvergentTableWithoutItsTokens(@TempDir Path folder) {
    String backups = folder.toString();
    on.run("table", "create", "t", "--partitions", "1");
    on.run("put", "t", "k", "v", "--fenced-by", "job:1000000000000");
    on.run("table", "alter", "t", "--strategy", "leaderless", "--force");
    on.run("table", "create", "ordered", "--partitions", "1");
    on.run("put", "ordered", "k", "v", "--fenced-by", "job:1000000000000");
    on.run("backup", backups);
    try (var other = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3))) {
      String token = token(other);
      assertEquals(1, other.attempt("restore", backups, "t", "ordered").exit());
      String notes = other.run("restore", backups, "t").err();
      assertTrue(notes.contains("fencing tokens of t cannot be restored"), notes);
      other.run("table", "alter", "t", "--strategy", "consensus");
      other.run("put", "t", "k", "w", "--fenced-by", token);
    }
  }

  @Test
  void aRestoreAndItsUndoRetainMoreTokensThanFitInMemory(@TempDir Path folder) {
    String backups = folder.toString();
    on.run("table", "create", "t", "--partitions", "1", "--replicas", "1");
    on.run("put", "t", "k", "v", "--fenced-by", "leader:7");
    var table = on.client().table("t").async();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int token = 10; token <= 20 + FencingTokens.COUNT_MAX; token++) {
      writes.add(table.put("k", "v", WriteOptions.DEFAULT.fencedBy("a" + token, token)));
      if (writes.size() == 200) {
        writes.forEach(CompletableFuture::join);
        writes.clear();
      }
    }
    writes.forEach(CompletableFuture::join);
    on.run("backup", backups, "t");
    on.run("restore", backups, "t", "--as", "copy");
    assertAcceptsFrom("copy", 7);
    on.run("restore", backups, "t", "--replace");
    on.run("put", "t", "k", "v", "--fenced-by", "leader:8");
    on.run("restore", "--undo", "t");
    assertAcceptsFrom("t", 8);
  }

  private void assertAcceptsFrom(String table, long token) {
    String error = on.attempt("put", table, "k", "w", "--fenced-by", "leader:" + (token - 1)).err();
    assertTrue(error.contains("has a newer holder"), error);
    on.run("put", table, "k", "w", "--fenced-by", "leader:" + token);
    on.run("put", table, "k", "w", "--fenced-by", "idle:1");
  }

  @Test
  void tokensSurviveAReplacementABackupAndAnUndo(@TempDir Path folder) {
    String backups = folder.toString();
    on.run("table", "create", "t", "--strategy", "leaderless", "--partitions", "1");
    on.run("backup", backups, "t");
    String first = fence();
    on.run("restore", backups, "t", "--replace");
    on.cluster.stop(1);
    on.run("backup", backups, "t");
    on.cluster.start(1);
    on.run("restore", backups, "t", "--as", "copy");
    assertRejects("copy", first);

    String second = fence();
    on.cluster.stop(1);
    on.run("restore", "--undo", "t");
    on.cluster.start(1);
    on.run("backup", backups, "t");
    on.run("restore", backups, "t", "--as", "undone");
    assertRejects("undone", second);
    assertRejects("t", second);
  }
}
