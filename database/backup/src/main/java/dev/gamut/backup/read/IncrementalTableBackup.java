package dev.gamut.backup.read;

import dev.gamut.backup.repository.BackupChangeTracking;
import dev.gamut.backup.repository.ChangeChunkWriter;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.MergedReplicaScans;
import dev.gamut.model.Table;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Saves a table as its previous backup plus the items that have changed since, where that is
/// possible and worthwhile.
public final class IncrementalTableBackup {
  /// A smaller table is read completely, which is quick and keeps its item count exact.
  private static final Limit ITEMS_MIN = new Limit("backup.incremental-items", 10_000, 1, 10);

  /// A table is read completely once its changes reach this fraction of its size.
  private static final Limit CHANGED_PARTS_MAX = new Limit("backup.incremental-divisor", 3, 1, 1);

  /// Or once they take this many chunks more than its regions.
  private static final Limit EXTRA_CHUNKS_MAX = new Limit("backup.incremental-chunks", 100, 0, 1);

  /// Or after this time. A full read also verifies the checksums of the stored chunks.
  private static final Limit FULL_READ_MILLIS =
      new Limit("backup.full-read-millis", 7 * 86_400_000L, 10_000, 60_000);

  private final ChunkWriter chunks;
  private final List<Manifest> earlier;
  private final ChunkWriter.Verify verify;

  /// @param base the table on which the changes build; null if it has to be read completely
  record Outcome(@Nullable TableBackup base, BackupChangeTracking tracking) {}

  private static final class TooManyChangesException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /// @param earlier the backups to build on, the newest first; empty to read everything
  /// @param verify how their chunks are verified
  public IncrementalTableBackup(
      ChunkWriter chunks, List<Manifest> earlier, ChunkWriter.Verify verify) {
    this.chunks = chunks;
    this.earlier = earlier;
    this.verify = verify;
  }

  /// Stores the changes of a table. Otherwise returns the positions that precede a full read.
  ///
  /// @param progress called for each changed item
  Outcome read(ClusterSnapshot reader, Table table, Runnable progress)
      throws IOException, InterruptedException {
    TableBackup base = base(reader, table);
    BackupChangeTracking changed = base == null ? null : changes(reader, table, base, progress);
    if (changed != null) {
      return new Outcome(base, changed);
    }
    ChangeCaptureResult now = changes(reader, table, Map.of(), (_, _, _) -> {});
    return new Outcome(
        null,
        new BackupChangeTracking(
            table.id().value(),
            now.isTracked() ? now.positions() : Map.of(),
            reader.snapshotMillis(),
            List.of()));
  }

  private @Nullable TableBackup base(ClusterSnapshot reader, Table table) throws IOException {
    ClusterLineage lineage = ClusterLineage.of(reader.catalog());
    // Table ids and positions are meaningful only in the cluster instance that assigned them.
    TableBackup base =
        earlier.stream()
            .filter(
                manifest ->
                    !manifest.lineage().instance().isEmpty()
                        && lineage.continues(manifest.lineage()))
            .flatMap(manifest -> manifest.tables().stream())
            .filter(saved -> saved.tracking().table() == table.id().value() && saved.isComplete())
            .findFirst()
            .orElse(null);
    boolean isUsable =
        base != null
            && base.name().equals(table.name())
            && !base.tracking().positions().isEmpty()
            && ITEMS_MIN.isReachedBy(base.items())
            && !FULL_READ_MILLIS.isReachedBy(
                Math.abs(reader.snapshotMillis() - base.tracking().readMillis()))
            && !EXTRA_CHUNKS_MAX.isReachedBy(
                base.tracking().changes().size() - base.regions().size())
            && reader.missing(table.name()).isEmpty()
            && chunks.areIntact(base, verify);
    return isUsable ? base : null;
  }

  private @Nullable BackupChangeTracking changes(
      ClusterSnapshot reader, Table table, TableBackup base, Runnable progress)
      throws IOException, InterruptedException {
    ChangeChunkWriter writer = new ChangeChunkWriter(chunks::write);
    long[] count = {base.tracking().count()};
    long[] bytes = {base.tracking().bytes()};
    long countMax = base.items() / CHANGED_PARTS_MAX.get();
    long bytesMax = base.bytes() / CHANGED_PARTS_MAX.get();
    try {
      ChangeCaptureResult captured =
          changes(
              reader,
              table,
              base.tracking().positions(),
              (_, key, item) -> {
                bytes[0] += writer.add(table, key, item);
                progress.run();
                if (++count[0] > countMax || bytes[0] > bytesMax) {
                  throw new TooManyChangesException();
                }
              });
      if (captured.isBroken() || !captured.reasons().isEmpty()) {
        return null;
      }
      writer.flush();
      return base.tracking().plus(writer.of(table), captured.positions());
    } catch (TooManyChangesException _) {
      return null;
    }
  }

  /// Returns the tracked changes of a table since earlier positions.
  private static ChangeCaptureResult changes(
      ClusterSnapshot reader, Table table, Map<String, Bytes> positions, ChangeCapture.Sink sink)
      throws IOException, InterruptedException {
    MergedReplicaScans scans = reader.replicas();
    ClusterClient calls = scans.clientFor(table);
    return Objects.requireNonNull(
        new ChangeCapture(
                calls, reader.viewsOf(table), scans.down(), ChangeCapture.PAGE_COUNT.getInt(), sink)
            .read(List.of(table), _ -> positions)
            .get(table.id()));
  }
}
