package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Invariant;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.model.BackupStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// One state of a cluster in its continuous archive: its catalog, and the items that have changed
/// since the previous restore point. See `docs/internals/formats/backup.md`.
///
/// @param id its time and checksum, in the form of a backup's id
/// @param manifest has no regions. Its `timeMillis` is the time of the point, which contains no
///   write that started later
/// @param startedMillis the point contains every write that was acknowledged before this time
/// @param previous the id of the previous point; empty for the first
/// @param since by table id: the time of the point after which no change of the table is missing
public record RestorePoint(
    String id,
    Manifest manifest,
    long startedMillis,
    String previous,
    Map<Integer, Long> since,
    Span span) {
  private static final int FORMAT = 1;

  /// Consecutive points without a gap that have the same tables in the same condition. Listing an
  /// archive reads one point of each span.
  ///
  /// @param fromMillis the time of its first point
  /// @param previous the id of the last point of the previous span; empty for the first
  public record Span(long fromMillis, String previous) {}

  public long millis() {
    return manifest.timeMillis();
  }

  public long since(Manifest.TableBackup table) {
    return since.getOrDefault(table.tracking().table(), millis());
  }

  /// Stores a point, once its chunks are durable.
  ///
  /// @param previous null for the first point of an archive
  public static RestorePoint write(
      BackupStorage storage,
      Manifest manifest,
      long startedMillis,
      @Nullable RestorePoint previous,
      Map<Integer, Long> since)
      throws IOException {
    String previousId = previous == null ? "" : previous.id();
    Span span =
        previous != null && previous.isContinuedBy(manifest, since)
            ? previous.span()
            : new Span(manifest.timeMillis(), previousId);
    Map<String, Object> fields =
        JsonFields.of(
            "format",
            FORMAT,
            "started",
            startedMillis,
            "previous",
            previousId,
            "since",
            new TreeMap<>(since),
            "span",
            JsonFields.of("from", span.fromMillis(), "previous", span.previous()),
            "manifest",
            ManifestCodec.fields(manifest));
    byte[] encoded = ChunkCompression.fast(Json.write(fields).getBytes(StandardCharsets.UTF_8));
    String id = ManifestCodec.id(manifest.timeMillis(), encoded);
    String archive = manifest.lineage().archive();
    storage.sync(RepositoryLayout.archiveDay(archive, startedMillis));
    storage.write(RepositoryLayout.point(archive, id), encoded);
    storage.sync(RepositoryLayout.archiveDay(archive, manifest.timeMillis()));
    return new RestorePoint(id, manifest, startedMillis, previousId, since, span);
  }

  private boolean isContinuedBy(Manifest next, Map<Integer, Long> nextSince) {
    return next.timeMillis() - millis() <= BackupStatus.GAP_MILLIS
        && since.equals(nextSince)
        && condition(manifest).equals(condition(next));
  }

  private static List<String> condition(Manifest manifest) {
    List<String> condition = new ArrayList<>(manifest.otherMissing());
    manifest
        .tables()
        .forEach(
            table ->
                condition.add(
                    table.tracking().table() + " " + table.name() + " " + table.isComplete()));
    return condition;
  }

  /// @throws NoSuchFileException if the point does not exist
  /// @throws BackupException if it is damaged or of an unknown format
  public static RestorePoint read(BackupStorage storage, String archive, String id)
      throws IOException {
    String file = RepositoryLayout.point(archive, id);
    return decode(
        file,
        id,
        BackupManifestStore.readChecked(
            storage, file, bytes -> ManifestCodec.matchesChecksum(id, bytes)));
  }

  static RestorePoint decode(String file, String id, byte[] encoded) {
    if (!ManifestCodec.matchesChecksum(id, encoded)) {
      throw BackupManifestStore.damaged(file, "SHA-256 checksum mismatch");
    }
    try {
      JsonNode root = JsonMapper.shared().readTree(BackupChunkReader.decompress(file, encoded));
      if (root.path("format").asInt() != FORMAT) {
        throw BackupException.refused(
            file + " has a format that this release cannot read", "Use the release that wrote it.");
      }
      Map<Integer, Long> since = new TreeMap<>();
      root.path("since")
          .forEachEntry((table, millis) -> since.put(Integer.valueOf(table), millis.asLong()));
      Span span =
          new Span(
              root.path("span").path("from").asLong(),
              root.path("span").path("previous").asString());
      RestorePoint point =
          new RestorePoint(
              id,
              ManifestCodec.decode(file, root.path("manifest")),
              root.path("started").asLong(),
              root.path("previous").asString(),
              since,
              span);
      Invariant.require(
          point.millis() == RepositoryLayout.millis(id)
              && RepositoryLayout.millis(point.previous()) < point.millis()
              && RepositoryLayout.millis(span.previous()) < point.millis(),
          "its times are out of order");
      return point;
    } catch (JacksonException | IllegalArgumentException e) {
      throw BackupManifestStore.damaged(file, String.valueOf(e.getMessage()));
    }
  }
}
