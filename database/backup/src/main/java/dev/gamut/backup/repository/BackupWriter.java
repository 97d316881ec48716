package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Text;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Adds one backup to a repository, under a [RepositoryLease]: first its chunks, then its manifest.
public final class BackupWriter implements AutoCloseable {
  /// Earlier backups that are searched for regions to reuse.
  private static final Limit HISTORY_MAX = new Limit("backup.history", 30, 1, 4);

  /// A file size that no chunk matches.
  private static final Long ABSENT = Long.MIN_VALUE;

  private final BackupStorage storage;
  private final RepositoryLease lease;
  private final ChunkWriter chunks;

  /// The latest time in the ids of the backups that existed when this one started.
  private final long latestMillis;

  private BackupWriter(
      BackupStorage storage, RepositoryLease lease, ChunkWriter chunks, long latestMillis) {
    this.latestMillis = latestMillis;
    this.storage = storage;
    this.lease = lease;
    this.chunks = chunks;
  }

  /// @param earlier the result of [#history]
  public static BackupWriter open(
      BackupStorage storage, List<Manifest> earlier, ChunkWriter.Verify verify, InstantSource clock)
      throws IOException {
    long latestMillis =
        new BackupManifestStore(storage)
            .ids().stream().mapToLong(RepositoryLayout::millis).max().orElse(0);
    RepositoryLease lease = RepositoryLease.forBackup(storage, clock);
    try {
      return new BackupWriter(
          storage,
          lease,
          new ChunkWriter(storage, verify, lease.condemnedByOthers(), earlier),
          latestMillis);
    } catch (IOException | RuntimeException e) {
      lease.close();
      throw e;
    }
  }

  /// Returns the backups of a lineage back to its last complete backup of the cluster, the newest
  /// first. During an outage there are many, so only the newest copy of each table and its newest
  /// complete copy retain their items.
  ///
  /// @param isNewLineageAllowed whether the repository may contain only other clusters' backups
  public static List<Manifest> history(
      BackupManifestStore backups, ClusterLineage lineage, boolean isNewLineageAllowed)
      throws IOException {
    List<Manifest> own = new ArrayList<>();
    Map<TableIdentity, Boolean> hasCompleteCopy = new HashMap<>();
    String otherCluster = null;
    for (String id : backups.ids().reversed()) {
      Manifest each;
      try {
        each = backups.read(id);
      } catch (InterruptedIOException | ClosedByInterruptException stopped) {
        throw stopped;
      } catch (BackupException | IOException _) {
        continue; // A damaged, unreadable or just pruned backup is no reason to make no new one.
      }
      if (lineage.descendsFrom(id, each) || lineage.isRelatedTo(each.lineage())) {
        own.add(withoutSuperseded(each, hasCompleteCopy));
        if (HISTORY_MAX.isReachedBy(own.size()) || (each.isOfCluster() && each.isComplete())) {
          break;
        }
      } else if (otherCluster == null && !each.tables().isEmpty()) {
        otherCluster = each.lineage().label();
      }
    }
    if (own.isEmpty() && otherCluster != null && !isNewLineageAllowed) {
      throw unrelated(backups.storage().location(), otherCluster, lineage);
    }
    return own;
  }

  private record TableIdentity(String cluster, String instance, int id, String name) {}

  /// @param hasCompleteCopy the tables of the newer backups; receives those of this one
  private static Manifest withoutSuperseded(
      Manifest manifest, Map<TableIdentity, Boolean> hasCompleteCopy) {
    List<Manifest.TableBackup> tables = new ArrayList<>();
    for (Manifest.TableBackup table : manifest.tables()) {
      var identity =
          new TableIdentity(
              manifest.cluster(),
              manifest.lineage().instance(),
              table.tracking().table(),
              table.name());
      Boolean newer = hasCompleteCopy.get(identity);
      if (newer == null || (!newer && table.isComplete())) {
        hasCompleteCopy.put(identity, table.isComplete());
        tables.add(table);
      } else {
        tables.add(table.with(List.of(), List.of(), BackupChangeTracking.NONE));
      }
    }
    return manifest.with(tables);
  }

  public static BackupException unrelated(
      String location, String otherCluster, ClusterLineage lineage) {
    return BackupException.refused(
        Text.format(
            "%s contains backups of cluster %s, and this cluster%s was not restored from them",
            location,
            otherCluster,
            otherCluster.startsWith(lineage.cluster())
                ? " only has the same clusterId and"
                : " (" + lineage.cluster() + ")"),
        Text.format(
            "If this cluster replaces that one, first run `gamut restore %s --cluster`. Otherwise"
                + " use another location, or run `gamut backup` with --new-lineage once, to store"
                + " both clusters here.",
            location));
  }

  public ChunkWriter chunks() {
    return chunks;
  }

  /// Writes the manifest once all its chunks are durable, and returns the id of the backup.
  public String commit(Manifest manifest) throws IOException {
    storage.sync(RepositoryLayout.CHUNKS);
    requireChunks(manifest);
    byte[] encoded = ManifestCodec.encode(manifest);
    // If a clock was wrong, the newest backup must still not be taken for an old one and pruned.
    String id = ManifestCodec.id(Math.max(manifest.timeMillis(), latestMillis + 1), encoded);
    lease.condemn(List.of(RepositoryLayout.manifest(id)));
    storage.write(RepositoryLayout.manifest(id), encoded);
    try {
      requireChunks(manifest);
    } catch (BackupException lost) {
      storage.delete(RepositoryLayout.manifest(id));
      lease.condemnNothing();
      throw lost;
    }
    storage.sync(RepositoryLayout.MANIFESTS);
    lease.condemnNothing();
    return id;
  }

  private void requireChunks(Manifest manifest) throws IOException {
    // In this order: prune stops condemning a chunk only after it has deleted it.
    Set<String> condemned = lease.condemnedByOthers();
    Set<Chunk> needed = manifest.chunks();
    Map<String, Long> sizes = new HashMap<>();
    needed.forEach(chunk -> sizes.put(chunk.file(), ABSENT));
    storage.scan(
        RepositoryLayout.CHUNKS,
        "",
        BackupStorage.LAST,
        file -> sizes.replace(file.name(), file.bytes()));
    for (Chunk chunk : needed) {
      if (condemned.contains(chunk.file()) || !chunk.matchesSize(sizes.get(chunk.file()))) {
        throw BackupException.unavailable(
            Text.format(
                "%s in %s was deleted or changed during the backup",
                chunk.file(), storage.location()),
            "No backup was added. Run it again: chunks that are already stored are reused.");
      }
    }
  }

  @Override
  public void close() {
    lease.close();
  }
}
