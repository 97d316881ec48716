package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupTest {
  private final TestNode node = new TestNode();

  @TempDir private Path folder = Path.of("replaced");

  private String backups = "";

  @BeforeEach
  void fill() {
    backups = folder.resolve("backups").toString();
    node.run("table", "create", "stock", "--replicas", "1");
    node.run("put", "stock", "apples", "3");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private Run run(String... arguments) {
    Run run = node.run(arguments);
    assertEquals(0, run.exit(), run.err());
    return run;
  }

  /// For commands that ask no cluster.
  private static void local(String... arguments) {
    Run run = Run.gamut(arguments);
    assertEquals(0, run.exit(), run.err());
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(backups))) {
      List<Path> found = files.filter(Files::isRegularFile).sorted().toList();
      assertFalse(found.isEmpty(), "no files in " + backups);
      return found;
    }
  }

  @Test
  void aTableComesBackUnderAnotherNameAsItWas() {
    run("index", "create", "stock", "by-n", "--field", "n");
    run("put", "stock", "pears", "{\"n\": 4}");
    run("put", "stock", "plums", "5", "--ttl", "30m");
    run("put", "stock", "figs", "6", "--ttl", "1s");
    run("backup", backups);
    run("delete", "stock", "apples");
    while (node.run("get", "stock", "figs").exit() == 0) {
      Thread.onSpinWait();
    }
    run("restore", backups, "stock", "--as", "then");
    assertEquals("3\n", run("get", "then", "apples").out());
    String plums = run("get", "then", "plums", "--receipt").err();
    assertTrue(plums.contains("expires in "), plums);
    assertEquals(ExitCode.REFUSED.code(), node.run("get", "then", "figs").exit());
    assertTrue(run("query", "then", "by-n", "4").out().contains("pears"));
    assertEquals(ExitCode.REFUSED.code(), node.run("get", "stock", "apples").exit());
  }

  @Test
  void concurrentValuesAndCountersComeBack() {
    run("table", "create", "carts", "--strategy", "leaderless", "--replicas", "1");
    run("put", "carts", "u1", "pear");
    run("put", "carts", "u1", "plum");
    run(
        "table",
        "create",
        "likes",
        "--strategy",
        "leaderless",
        "--replicas",
        "1",
        "--conflict",
        "counter");
    run("update", "likes", "p1", "--add", "5");
    run("backup", backups, "carts", "likes");
    run("restore", backups, "carts", "--as", "carts2");
    run("restore", backups, "likes", "--as", "likes2");
    String both = run("get", "carts2", "u1").out();
    assertTrue(both.contains("pear") && both.contains("plum"), both);
    assertEquals("5\n", run("get", "likes2", "p1").out());
  }

  @Test
  void theSecondOneStoresOnlyWhatHasChanged() throws IOException {
    for (int i = 0; i < 50; i++) {
      run("put", "stock", "k" + i, "value " + i);
    }
    run("backup", backups);
    long before = size();
    run("put", "stock", "k7", "other");
    run("backup", backups);
    assertTrue(size() - before < 3_000, size() - before + " more bytes");
    local("backup", "check", backups, "--all");
    run("restore", backups, "stock", "--as", "then");
    assertEquals("other\n", run("get", "then", "k7").out());
    local("backup", "prune", backups, "--keep", "1");
    local("backup", "check", backups);
  }

  private long size() throws IOException {
    long size = 0;
    for (Path file : files()) {
      size += file.toString().contains("pieces") ? Files.size(file) : 0;
    }
    return size;
  }

  @Test
  void aDamagedOneDoesNotHideTheOthers() throws IOException {
    run("backup", backups);
    for (Path file : files()) {
      if (file.toString().endsWith(".json")) {
        Files.writeString(file, "{}");
      }
    }
    run("backup", backups);
    Run listed = Run.gamut("backup", "list", backups);
    assertEquals(0, listed.exit(), listed.err());
    assertEquals(2, listed.out().strip().lines().count(), listed.out());
    assertTrue(listed.out().contains("is damaged"), listed.out());
  }

  @Test
  @Tag("slow")
  void anyFlippedBitIsFound() throws IOException {
    run("backup", backups);
    for (Path file : files()) {
      byte[] bytes = Files.readAllBytes(file);
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] ^= 1;
        Files.write(file, bytes);
        assertEquals(
            ExitCode.REFUSED.code(),
            Run.gamut("backup", "check", backups).exit(),
            "byte " + i + " of " + file);
        bytes[i] ^= 1;
      }
      Files.write(file, bytes);
    }
    local("backup", "check", backups);
  }

  @Test
  void onlyTheOwnerCanReadIt() throws IOException {
    run("backup", backups);
    for (Path file : files()) {
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
  }

  @Test
  void nothingElseIsTouched() throws IOException {
    Files.writeString(folder.resolve("mine"), "mine");
    assertEquals(ExitCode.USAGE.code(), node.run("backup", folder.toString()).exit());
    run("backup", backups);
    Run refused = node.run("restore", backups, "stock");
    assertEquals(ExitCode.REFUSED.code(), refused.exit());
    assertTrue(refused.err().contains("--as"), refused.err());
    assertEquals(ExitCode.REFUSED.code(), node.run("restore", backups, "--cluster").exit());
    assertEquals(ExitCode.REFUSED.code(), node.run("restore", backups, "stok").exit());
    assertEquals(ExitCode.REFUSED.code(), node.run("backup", backups, "stok").exit());
    assertEquals("3\n", run("get", "stock", "apples").out());
  }

  @Test
  void aNewClusterContinuesTheBackupsOnlyAfterItIsRestoredFromThem() throws IOException {
    run("backup", backups);
    try (TestNode fresh = new TestNode()) {
      Run refused = fresh.run("backup", backups);
      assertEquals(ExitCode.REFUSED.code(), refused.exit(), refused.toString());
      assertTrue(refused.err().contains("--new-lineage"), refused.err());
      assertEquals(0, fresh.run("backup", backups, "--new-lineage").exit());
      local("backup", "prune", backups, "--keep", "1");
      assertEquals(0, fresh.run("restore", backups, "--cluster").exit());
      assertEquals("3\n", fresh.run("get", "stock", "apples").out());
      assertEquals(0, fresh.run("backup", backups).exit());
    }
    local("backup", "prune", backups, "--keep", "1");
    assertEquals(1, files().stream().filter(file -> file.toString().endsWith(".json")).count());
  }

  @Test
  void noCommandTakesAUrlForALocalPath() {
    String url = "gs://bucket/gamut";
    for (Run each :
        List.of(
            node.run("backup", url),
            node.run("restore", url, "stock"),
            node.run("import", "stock", url),
            Run.gamut("sql", "--backup", url, "select 1"),
            node.run("sql", "select 1", "--to", url + ".csv"))) {
      assertEquals(ExitCode.USAGE.code(), each.exit(), each.toString());
      assertTrue(each.err().contains(url), each.err());
    }
  }

  @Test
  void theClusterSaysWhenItWasSavedLast() {
    run("backup", backups);
    assertTrue(run("flag", "list").out().contains("gamut.backup"));
  }
}
