package dev.gamut.backup.repository;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Text;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Deletes the backups that [BackupRetentionPolicy] selects, and then the files that no remaining
/// backup needs.
///
///     lease       announce the run, and stop if another backup or prune holds a live lease
///     plan        read all manifests, and select the backups and files to delete
///     archives    delete the restore points that precede the remaining base backups
///     manifests   delete the selected manifests, and sync their directory
///     chunks      for each batch of files: condemn them by listing them in the lease, check that
///                 no backup has started or been added, and delete them
///
/// Manifests are deleted before their chunks, so an interrupted run leaves every remaining backup
/// intact. If any manifest is unreadable, nothing is deleted, because the chunks that it needs are
/// unknown. [RepositoryLease] explains why pruning is safe while other commands run.
///
/// See `docs/internals/formats/backup.md`.
public final class PruneRun {
  /// Files that are condemned together.
  private static final Limit BATCH = new Limit("backup.prune-batch", 500, 1, 10);

  private final int batchSize = BATCH.getInt();
  private final BackupManifestStore backups;
  private final BackupStorage storage;
  private final BackupRetentionPolicy.Policy policy;
  private final Consumer<String> progress;

  /// @param garbage the files that no remaining backup needs
  /// @param floors for each archive that loses base backups, the time before which it is deleted
  /// @param archived the totals of the archive files that are deleted
  public record Plan(
      BackupRetentionPolicy.Decision decision,
      List<Stored> garbage,
      List<Floor> floors,
      ArchiveFileTotals archived) {
    public long freedBytes() {
      return garbage.stream().mapToLong(Stored::bytes).sum() + archived.bytes();
    }
  }

  /// The time from which the files of an archive are kept.
  public record Floor(Archive archive, long millis) {}

  public PruneRun(
      BackupManifestStore backups, BackupRetentionPolicy.Policy policy, Consumer<String> progress) {
    this.backups = backups;
    this.storage = backups.storage();
    this.policy = policy;
    this.progress = progress;
  }

  /// Returns what [#run] would delete, without writing anything.
  public Plan dryRun() throws IOException {
    return plan(backups.inventory(), Set.of());
  }

  /// Returns what was deleted.
  public Plan run(InstantSource clock) throws IOException {
    try (RepositoryLease lease = RepositoryLease.forPrune(storage, clock)) {
      lease.requireExclusive();
      // In this order: whoever can delete a file of a backup condemned it before the backup
      // existed.
      BackupManifestStore.Inventory inventory = backups.inventory();
      Plan plan = plan(inventory, lease.condemnedByOthers());
      lease.requireExclusive();
      try {
        delete(plan, lease);
      } catch (BackupException stopped) {
        throw BackupException.unavailable(
            "prune stopped early: " + stopped.text(),
            "The remaining backups are intact. Run it again to free the rest of the space.");
      }
      return plan;
    }
  }

  private Plan plan(BackupManifestStore.Inventory inventory, Set<String> condemnedByOthers)
      throws IOException {
    for (String id : inventory.ids()) {
      BackupException unreadable = inventory.unreadable().get(id);
      if (unreadable != null) {
        throw BackupException.refused(
            "cannot determine which chunks are still needed: " + unreadable.text(),
            "Nothing was deleted. If that backup is lost, delete this one file and prune again.");
      }
    }
    List<Stored> files = new ArrayList<>(storage.list(RepositoryLayout.CHUNKS));
    Map<String, Long> sizes = new HashMap<>();
    files.forEach(each -> sizes.put(each.name(), each.bytes()));
    sizes.keySet().removeAll(condemnedByOthers);
    // Listed again, because a manifest is no longer condemned once it has been withdrawn.
    Set<String> committed = new HashSet<>(backups.ids());
    committed.removeIf(id -> condemnedByOthers.contains(RepositoryLayout.manifest(id)));
    List<Archive> archives = Archive.of(backups, inventory.readable());
    Map<String, Long> archiveEnds = new HashMap<>();
    for (Archive archive : archives) {
      archiveEnds.put(archive.name(), RepositoryLayout.millis(archive.end()));
    }
    BackupRetentionPolicy.Decision decision =
        new BackupRetentionPolicy(
                new BackupChunkReader(storage), sizes, archives, archiveEnds, policy)
            .decide(inventory.readable(), committed);

    Set<String> needed = new HashSet<>();
    for (Saved backup : decision.kept()) {
      for (Chunk chunk : backup.manifest().chunks()) {
        needed.add(chunk.file());
        if (!sizes.containsKey(chunk.file())) {
          needed.add(RepositoryLayout.quarantined(chunk.digest()));
        }
      }
    }
    files.addAll(storage.list(RepositoryLayout.QUARANTINE));
    for (String directory : List.of(RepositoryLayout.MANIFESTS, RepositoryLayout.LEASES)) {
      storage.list(directory).stream()
          .filter(each -> RepositoryLayout.isTemporary(each.name()))
          .forEach(files::add);
    }
    files.removeIf(each -> needed.contains(each.name()));
    List<Floor> floors = new ArrayList<>();
    ArchiveFileTotals archived = new ArchiveFileTotals();
    for (Archive archive : archives) {
      if (archive.bases().stream().anyMatch(base -> decision.removed().contains(base.id()))) {
        long millis = floor(archive, requireNonNull(archiveEnds.get(archive.name())), decision);
        floors.add(new Floor(archive, millis));
        archive.scan(0, millis, archived::add);
      }
    }
    return new Plan(decision, files, floors, archived);
  }

  /// Returns the time that precedes all remaining base backups of an archive. The points after a
  /// deleted base stay if an older one does: they build on that, and an archive has no holes.
  private static long floor(
      Archive archive, long endMillis, BackupRetentionPolicy.Decision decision) {
    return archive.bases().stream()
        .filter(base -> !decision.removed().contains(base.id()))
        .mapToLong(base -> RepositoryLayout.millis(Archive.follows(base)))
        .min()
        .orElse(Math.max(endMillis + 1, RepositoryLayout.millis(decision.kept().getLast().id())));
  }

  private void deleteArchived(Floor floor, RepositoryLease lease) throws IOException {
    Archive archive = floor.archive();
    Set<String> days = new TreeSet<>();
    List<String> batch = new ArrayList<>();
    // A base whose first point is missing is not listed as recoverable, so those go first.
    for (Saved base : archive.bases()) {
      if (RepositoryLayout.millis(Archive.follows(base)) < floor.millis()) {
        batch.add(RepositoryLayout.point(archive.name(), Archive.follows(base)));
      }
    }
    deleteAndClear(batch, days, lease);
    archive.scan(
        0,
        floor.millis(),
        file -> {
          batch.add(file.name());
          if (batch.size() == batchSize) {
            deleteAndClear(batch, days, lease);
          }
        });
    deleteAndClear(batch, days, lease);
    for (String day : days) {
      storage.delete(day);
    }
  }

  /// @param days receives the directories of the files
  private void deleteAndClear(List<String> files, Set<String> days, RepositoryLease lease)
      throws IOException {
    for (int from = 0; from < files.size(); from += batchSize) {
      lease.requireHeld();
      var _ =
          ParallelStorageRequests.map(
              storage,
              files.subList(from, Math.min(from + batchSize, files.size())),
              name -> {
                storage.delete(name);
                return name;
              });
    }
    files.forEach(name -> days.add(name.substring(0, name.lastIndexOf('/') + 1)));
    files.clear();
  }

  private void delete(Plan plan, RepositoryLease lease) throws IOException {
    for (Floor floor : plan.floors()) {
      deleteArchived(floor, lease);
    }
    for (String id : plan.decision().removed()) {
      lease.requireHeld();
      storage.delete(RepositoryLayout.manifest(id));
    }
    // A manifest that came back after a power failure would lack its chunks.
    storage.sync(RepositoryLayout.MANIFESTS);
    Set<String> kept = new HashSet<>();
    plan.decision().kept().forEach(each -> kept.add(each.id()));
    List<String> garbage = plan.garbage().stream().map(Stored::name).toList();
    for (int from = 0; from < garbage.size(); from += batchSize) {
      deleteBatch(garbage.subList(from, Math.min(from + batchSize, garbage.size())), kept, lease);
      if (from + batchSize < garbage.size()) {
        progress.accept(Text.format("deleted %,d of %,d files", from + batchSize, garbage.size()));
      }
    }
    lease.condemnNothing();
    lease.removeExpired();
  }

  private void deleteBatch(List<String> files, Set<String> kept, RepositoryLease lease)
      throws IOException {
    try {
      lease.condemn(files);
    } catch (IOException e) {
      throw BackupException.unavailable(
          Text.format(
              "cannot write the lease that deleting chunks requires: %s. If %s is full, free 1 MB",
              e.getMessage(), storage.location()),
          "");
    }
    try {
      lease.requireExclusive();
      if (!kept.containsAll(backups.ids())) {
        throw BackupException.refused("a backup was added to " + storage.location(), "");
      }
      for (String file : files) {
        lease.requireHeld();
        storage.delete(file);
      }
    } catch (BackupException stopped) {
      lease.condemnNothing();
      throw stopped;
    }
  }
}
