package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupTableReader;
import dev.gamut.backup.repository.TestArchive;
import dev.gamut.backup.repository.TestRepository;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The repository commands on a directory, without a cluster.
final class FolderRepositoryTest {
  private final TestRepository writer = new TestRepository();

  @TempDir private Path root = Path.of("replaced");

  private String backUp(String... tables) throws IOException {
    try (BackupManifestStore backups =
        BackupManifestStore.open(root.toString(), BackupStorage.Access.BACKUP, null, _ -> {})) {
      return writer.backUp(backups.storage(), TestRepository.CLUSTER, true, tables);
    }
  }

  private Run run(int exit, String command, String... options) {
    List<String> arguments = new ArrayList<>(List.of("backup", command, root.toString()));
    arguments.addAll(List.of(options));
    Run run = Run.gamut(arguments.toArray(String[]::new));
    assertEquals(exit, run.exit(), run.toString());
    return run;
  }

  private Path create(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    return Files.writeString(file, text);
  }

  /// Returns the size and modification time of every file and directory.
  private Map<Path, String> state() throws IOException {
    Map<Path, String> state = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        state.put(file, attributes.size() + " " + attributes.lastModifiedTime());
      }
    }
    return state;
  }

  @Test
  void readingCommandsChangeNothingEvenWhenTheyFindDamage() throws IOException {
    String old = backUp("stock=1");
    try (BackupManifestStore backups =
        BackupManifestStore.open(root.toString(), BackupStorage.Access.READ, null, _ -> {})) {
      create(backups.read(old).chunks().iterator().next().file(), "damaged");
    }
    backUp("stock=2");
    Files.delete(root.resolve("lock"));
    Map<Path, String> before = state();
    run(0, "list");
    run(0, "check");
    String checked = run(1, "check", "--all", "-o", "json").out();
    assertTrue(checked.contains("\"damaged\":[\"" + old + "\"]"), checked);
    String planned = run(0, "prune", "--keep", "1", "--dry-run").out();
    assertTrue(planned.contains("would remove " + old), planned);
    assertEquals(before, state());
  }

  @Test
  void anIncompleteBackupIsListedAndCheckedAsSuch() throws IOException {
    backUp("orders=", "stock~1", "thumbs~");
    String listed = run(0, "list").out();
    assertTrue(listed.contains("orders, stock (partial), thumbs (missing)"), listed);
    String json = run(0, "list", "-o", "json").out();
    assertTrue(json.contains("\"thumbs\":{\"status\":\"missing\""), json);
    String checked = run(4, "check", "-o", "json").out();
    assertTrue(checked.contains("table thumbs: n3 is down"), checked);
  }

  @Test
  void pruneDeletesLeftoversOfGamutAndNoOtherFiles() throws IOException {
    List<Path> foreign = new ArrayList<>(List.of(create("lost+found/#12", "x")));
    String id = backUp("stock=1");
    for (String name :
        List.of(
            "backups/._" + id + ".json",
            "backups/2024-01-31-grafana.json",
            "backups/part-00001",
            "pieces/catalog.pdf",
            "pieces/ab/" + "cd".repeat(32) + ".jsonl.gz",
            "pieces/copy/ab/" + "ab".repeat(32) + ".jsonl.gz",
            "leases/car.json",
            "damaged/photo.jpg")) {
      foreign.add(create(name, "x"));
    }
    List<Path> own =
        List.of(
            create("pieces/ab/part-" + new UUID(1, 2), "x"),
            create("backups/part-" + new UUID(1, 2), "x"),
            create(RepositoryLayout.chunk("ab".repeat(32)), "x"),
            create(RepositoryLayout.quarantined("ab".repeat(32)), "x"));
    run(0, "prune", "--keep", "1");
    assertEquals(
        foreign, Stream.concat(foreign.stream(), own.stream()).filter(Files::exists).toList());
    run(0, "check", "--all");
  }

  @Test
  void anErrorWhileListingIsReported() throws IOException {
    backUp("stock=1");
    create("pieces/00", "a file where a directory belongs");
    String error = run(4, "prune", "--keep", "1").err();
    assertTrue(error.contains("pieces/00"), error);
  }

  @Test
  void pruneIsRefusedWhileABackupIsBeingRead() throws IOException {
    backUp("stock=1");
    try (BackupTableReader reading =
        new BackupTableReader(
            BackupManifestStore.open(root.toString(), BackupStorage.Access.READ, null, _ -> {}),
            null,
            null)) {
      assertEquals(List.of("stock"), reading.names());
      run(1, "prune", "--keep", "1");
    }
    run(0, "prune", "--keep", "1");
  }

  @Test
  void aLocationThatLooksLikeAnUnsupportedUrlIsRejected() {
    for (String location :
        List.of(
            "gs://bucket/x", "S3://bucket", "s3:/bucket", "s3:bucket", "file:///x", "me@host:x")) {
      BackupException failure =
          assertThrows(
              BackupException.class,
              () -> BackupManifestStore.open(location, BackupStorage.Access.BACKUP, null, _ -> {}));
      assertEquals(BackupException.Kind.USAGE, failure.kind(), location);
      assertEquals(ExitCode.USAGE.code(), Run.gamut("backup", "list", location).exit(), location);
    }
    assertEquals(ExitCode.REFUSED.code(), Run.gamut("backup", "list", "./gs://bucket").exit());
    assertEquals(ExitCode.REFUSED.code(), Run.gamut("backup", "list", "nightly-02:30").exit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "check", "prune --keep 1", "cat orders"})
  void aWrongLocationIsReportedAsSuchAndLeftUnchanged(String command, @TempDir Path parent)
      throws IOException {
    Path repository = parent.resolve("backups");
    Files.createDirectories(repository.resolve("backups"));
    Files.createDirectories(repository.resolve("pieces"));
    Map<Path, String> errors =
        Map.of(
            parent.resolve("typo"),
            "typo does not exist",
            Files.createDirectory(parent.resolve("mount")),
            "mount is empty",
            parent,
            "Did you mean " + repository + "?");
    errors.forEach(
        (location, error) -> {
          List<String> arguments = new ArrayList<>(List.of(("backup " + command).split(" ")));
          arguments.add(2, location.toString());
          Run run = Run.gamut(arguments.toArray(String[]::new));
          assertEquals(1, run.exit(), run.err());
          assertTrue(run.err().contains(error), run.err());
        });
    assertFalse(Files.exists(parent.resolve("typo")) || Files.exists(parent.resolve("lock")));
  }

  private void copy(TestRepository repository) throws IOException {
    for (Map.Entry<String, byte[]> file : repository.files.entrySet()) {
      Files.write(create(file.getKey(), ""), file.getValue());
    }
  }

  /// Copies a repository into the directory, without the first chunk of one backup.
  private void copyDamaged(TestRepository repository, String backup) throws IOException {
    copy(repository);
    Files.delete(root.resolve(repository.firstChunk(backup)));
  }

  @Test
  void aCheckReportsThatARestoreWouldSkipTheNewestPoints() throws IOException {
    TestArchive archive = new TestArchive();
    archive.point(0);
    var _ = archive.base(5);
    archive.point(10);
    archive.point(20, "n3 is down");
    copy(archive.repository);
    String notes = run(0, "check").err();
    assertTrue(notes.contains("2026-01-01T00-00-10") && notes.contains("n3 is down"), notes);
  }

  @Test
  void aMissingArchiveIsAFaultAndIsReportedByReadingCommands() throws IOException {
    TestArchive archive = new TestArchive();
    archive.point(0);
    archive.write("a", "1");
    var _ = archive.base(5);
    archive.point(10);
    archive.repository.files.keySet().removeIf(name -> name.startsWith("archive/"));
    copy(archive.repository);
    assertTrue(run(1, "check").err().contains(".point.gz is missing"));
    assertTrue(run(0, "cat", "t").err().contains("restore points of this cluster are missing"));
  }

  @Test
  void aCheckCoversTheBaseOfTheRestorePointsAfterABackupOfOtherTables() throws IOException {
    TestArchive archive = new TestArchive();
    archive.point(0);
    archive.write("a", "1");
    String base = archive.base(5);
    archive.point(10);
    String manual = archive.repository.backUpTables("other=1");
    copyDamaged(archive.repository, base);
    String errors = run(1, "check").err();
    assertTrue(errors.contains(base) && errors.contains("schedule set"), errors);
    run(0, "check", "--backup", manual);
  }

  @Test
  void aCheckCoversTheLastBackupOfTheClusterAfterABackupOfSomeTables() throws IOException {
    String cluster = writer.backUp(writer.backups.storage(), TestRepository.CLUSTER, true, "a=1");
    writer.backUpTables("other=2");
    copyDamaged(writer, cluster);
    assertTrue(run(1, "check", "-o", "json").out().contains("\"damaged\":[\"" + cluster));
  }
}
