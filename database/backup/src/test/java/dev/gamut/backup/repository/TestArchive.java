package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A continuous archive of one table, `t`, whose points and base backups a test writes. Times are
/// seconds from an arbitrary start.
public final class TestArchive {
  private static final long START_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private static final int TABLE = 7;
  private static final int SECOND_TABLE = 6;

  public final TestRepository repository;
  final BackupManifestStore backups;
  final ClusterLineage lineage;
  private TableSpec spec;
  final List<RestorePoint> points = new ArrayList<>();
  private final TreeMap<Bytes, String> items = new TreeMap<>();
  private final List<String> changes = new ArrayList<>();
  private long since;

  /// Whether there is also an empty table, `u`, which loses no changes.
  boolean hasSecondTable;

  public TestArchive() {
    this(TableSpec.consensus("t"));
  }

  TestArchive(TableSpec spec) {
    this(new TestRepository(), TestRepository.CLUSTER, spec.forNodes(1));
  }

  private TestArchive(TestRepository repository, ClusterLineage lineage, TableSpec spec) {
    this.repository = repository;
    this.backups = repository.backups;
    this.lineage = lineage;
    this.spec = spec;
  }

  /// Returns the still empty archive, in the same repository, of a cluster restored from a point.
  TestArchive restored(RestorePoint fork) {
    String ancestors = ClusterLineage.flagAfterRestoring(fork.id(), fork.manifest()).value();
    return new TestArchive(repository, ClusterLineage.parse("copy", "2", ancestors), spec);
  }

  static ZonedDateTime time(int seconds) {
    return Instant.ofEpochMilli(millis(seconds)).atZone(ZoneOffset.UTC);
  }

  static long millis(int seconds) {
    return START_MILLIS + 1_000L * seconds;
  }

  /// @param value null to delete the item
  public void write(String key, @Nullable String value) {
    Bytes encodedKey = Key.of(key).encodedKey(spec.partitionBy());
    String line =
        value == null
            ? null
            : Json.write(JsonFields.of("key", key, "value", value, "version", "1-2-3"));
    items.compute(encodedKey, (_, _) -> line);
    String encoded = Base64.getEncoder().encodeToString(encodedKey.toByteArray());
    changes.add(TABLE + " " + encoded + (line == null ? "" : " " + line) + "\n");
  }

  void rename(String name) {
    spec = spec.named(name);
  }

  /// Makes the next point record that the changes since the previous one are missing.
  void loseChanges() {
    changes.clear();
    since = 0;
  }

  /// @param reasons why the table is incomplete
  public void point(int seconds, String... reasons) throws IOException {
    BackupStorage storage = backups.storage();
    List<BackupChangeTracking.Changes> chunks = new ArrayList<>();
    if (!changes.isEmpty()) {
      byte[] text = String.join("", changes).getBytes(StandardCharsets.UTF_8);
      byte[] bytes = ChunkCompression.fast(text);
      String prefix = RepositoryLayout.archived(lineage.archive(), millis(seconds) - 1);
      Manifest.Chunk chunk = new Manifest.Chunk(storage.digest(bytes), bytes.length, prefix);
      storage.write(chunk.file(), bytes);
      chunks.add(new BackupChangeTracking.Changes(chunk, changes.size(), text.length));
      changes.clear();
    }
    since = since == 0 ? millis(seconds) : since;
    points.add(
        RestorePoint.write(
            storage,
            manifest(seconds, List.of(), List.of(reasons), chunks),
            millis(seconds) - 1,
            points.isEmpty() ? null : points.getLast(),
            hasSecondTable ? Map.of(TABLE, since, SECOND_TABLE, millis(0)) : Map.of(TABLE, since)));
  }

  /// Adds a base backup that follows the last point, and returns its id.
  ///
  /// @param dropped the names of empty tables that only this backup contains
  public String base(int seconds, String... dropped) throws IOException {
    return base(seconds, List.of(), dropped);
  }

  /// @param reasons why the table is incomplete
  String base(int seconds, List<String> reasons, String... dropped) throws IOException {
    try (BackupWriter writer =
        BackupWriter.open(
            backups.storage(), List.of(), ChunkWriter.Verify.checksum, repository.clock)) {
      ChunkWriter chunks = writer.chunks();
      Region region = chunks.store("0", List.copyOf(items.values()), chunks.earlierRegions("t"));
      Manifest manifest = manifest(seconds, List.of(region), reasons, List.of());
      List<TableBackup> tables = new ArrayList<>(manifest.tables());
      for (String name : dropped) {
        tables.add(
            new TableBackup(
                spec.named(name), List.of(), List.of(), List.of(), null, SavedFences.NONE));
      }
      return writer.commit(
          manifest
              .with(tables)
              .with(
                  new Manifest.ArchiveLink(
                      points.getLast().id(),
                      hasSecondTable
                          ? Map.of(TABLE, millis(seconds), SECOND_TABLE, millis(seconds))
                          : Map.of(TABLE, millis(seconds)))));
    }
  }

  private Manifest manifest(
      int seconds,
      List<Region> regions,
      List<String> reasons,
      List<BackupChangeTracking.Changes> chunks) {
    TableBackup table =
        new TableBackup(spec, List.of(), List.of(), reasons, null, SavedFences.NONE)
            .with(regions, List.of(), new BackupChangeTracking(TABLE, Map.of(), 0, chunks));
    TableBackup second =
        new TableBackup(spec.named("u"), List.of(), List.of(), List.of(), null, SavedFences.NONE)
            .with(
                List.of(),
                List.of(),
                new BackupChangeTracking(SECOND_TABLE, Map.of(), 0, List.of()));
    return new Manifest(
        lineage,
        "0.5.0",
        millis(seconds),
        true,
        new Manifest.Numbers(TABLE, 1),
        List.of(),
        hasSecondTable ? List.of(table, second) : List.of(table),
        List.of(),
        List.of());
  }

  /// Returns the table at a time as `key=value` pairs; the newest state for a negative time.
  String read(int seconds) throws IOException {
    return read(seconds, null);
  }

  /// Like [#read(int)], for a command that is connected to the cluster.
  String readOwn(int seconds) throws IOException {
    return read(seconds, lineage);
  }

  private String read(int seconds, @Nullable ClusterLineage reader) throws IOException {
    ZonedDateTime time = seconds < 0 ? null : time(seconds);
    Manifest manifest =
        new BackupSelector(backups, null, time, BackupSelector.Incomplete.REJECT)
            .forTables(List.of("t"), reader)
            .manifest();
    Set<String> pairs = new TreeSet<>();
    try (BackupItemReader saved =
        BackupItemReader.open(
            new BackupChunkReader(backups.storage()), manifest.tables().getFirst(), 1, _ -> {})) {
      for (BackupItemReader.Batch batch = saved.next(); batch != null; batch = saved.next()) {
        for (Bytes line : batch.lines()) {
          JsonNode item = JsonMapper.shared().readTree(line.toUtf8());
          pairs.add(item.path("key").asString() + "=" + item.path("value").asString());
        }
      }
    }
    return String.join(" ", pairs);
  }

  Archive archive() throws IOException {
    return Archive.of(backups, backups.outlines().readable()).getFirst();
  }

  /// Returns the recoverable ranges as `from-to`.
  List<String> windows() throws IOException {
    return RestorableTimeRanges.of(archive()).ofCluster().stream()
        .map(each -> seconds(each.fromMillis()) + "-" + seconds(each.toMillis()))
        .toList();
  }

  private static long seconds(long millis) {
    return (millis - START_MILLIS) / 1_000;
  }
}
