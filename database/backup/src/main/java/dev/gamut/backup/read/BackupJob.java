package dev.gamut.backup.read;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupWriter;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.RepositoryLease;
import dev.gamut.base.Json;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.LastBackup;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes one backup, for `gamut backup` or a schedule: checks that the repository belongs to the
/// cluster, reads the tables, commits the manifest, and records the backup in the cluster.
public final class BackupJob {
  private final ClusterClient client;
  private final BackupPlatform platform;
  private final BackupManifestStore backups;
  private final Options options;
  private final Consumer<String> progress;
  private volatile @Nullable BackupRun run;

  /// @param tables empty for the whole cluster
  /// @param isNewLineageAllowed whether the repository may contain only other clusters' backups
  /// @param isFull whether all items are read, even if changes are tracked
  /// @param verify null to verify checksums, except of the tables that are read incrementally
  public record Options(
      List<String> tables,
      boolean isNewLineageAllowed,
      boolean isFull,
      ChunkWriter.@Nullable Verify verify) {
    public static final Options DEFAULT = new Options(List.of(), false, false, null);
  }

  /// Ties a backup to the process that takes it.
  public interface Owner {
    /// A backup that nothing builds on.
    Owner NONE = new Owner() {};

    /// Returns the id of the last restore point, or null without continuous archiving.
    default @Nullable String lastPoint() {
      return null;
    }

    /// Returns the time, on the clock that the restore points use.
    default long millis() {
      return 0;
    }

    /// Fails if the backup must not be committed any more.
    default void requireCurrent() {}

    /// Fails if the process has no memory for a backup with this many new chunks.
    default void requireMemory(long newChunks) throws IOException {}
  }

  /// @param storedBytes the size of the chunks that were written
  /// @param readItems the number of items that were read from the cluster
  /// @param damaged the chunks of earlier backups that were found missing or damaged
  public record Done(
      String id, Manifest manifest, long storedBytes, long readItems, List<String> damaged) {}

  public BackupJob(
      ClusterClient client,
      BackupPlatform platform,
      BackupManifestStore backups,
      Options options,
      Consumer<String> progress) {
    this.client = client;
    this.platform = platform;
    this.backups = backups;
    this.options = options;
    this.progress = progress;
  }

  /// Returns the number of items read so far. May be called from any thread.
  public long items() {
    BackupRun running = run;
    return running == null ? 0 : running.items();
  }

  /// Verifies that the repository is writable and that the cluster may use it.
  public void admit() throws IOException, InterruptedException {
    Catalog catalog = client.catalog();
    BackupSnapshotDescriber.requireNoRestore(catalog);
    var _ = history(catalog);
    RepositoryLease.forBackup(backups.storage(), platform).close();
    identify(catalog);
  }

  public Done run(Owner owner) throws IOException, InterruptedException {
    Catalog catalog = client.catalog();
    List<Manifest> history = history(catalog);
    ChunkWriter.Verify verify = options.verify();
    try (BackupWriter writer =
        BackupWriter.open(
            backups.storage(),
            history,
            requireNonNullElse(verify, ChunkWriter.Verify.checksum),
            platform)) {
      identify(catalog);
      ChunkWriter chunks = writer.chunks();
      chunks.beforeEachNewChunk(owner::requireMemory);
      if (options.isFull()) {
        chunks.partitions().clear();
      }
      var incremental =
          new IncrementalTableBackup(
              chunks,
              options.isFull() ? List.of() : history,
              requireNonNullElse(verify, ChunkWriter.Verify.size));
      BackupRun running = new BackupRun(client, platform, chunks, incremental, owner::millis);
      run = running;
      String follows = owner.lastPoint();
      Manifest read = running.run(options.tables(), progress);
      Manifest manifest =
          follows == null
              ? read
              : read.with(new Manifest.ArchiveLink(follows, running.readUntil()));
      owner.requireCurrent();
      String id = writer.commit(manifest);
      if (manifest.isOfCluster() && manifest.isComplete()) {
        record();
      }
      return new Done(id, manifest, chunks.storedBytes(), running.items(), chunks.damaged());
    }
  }

  private List<Manifest> history(Catalog catalog) throws IOException {
    ClusterLineage lineage = ClusterLineage.of(catalog);
    List<Manifest> history = BackupWriter.history(backups, lineage, options.isNewLineageAllowed());
    // Backups of 0.4.0 have no instance, but a complete one leaves a flag in its cluster.
    boolean hasNoPast =
        history.stream().allMatch(each -> each.lineage().instance().isEmpty())
            && catalog.flags().keySet().stream()
                .noneMatch(name -> name.startsWith(LastBackup.INSTANCE_PREFIX))
            && lineage.ancestors().isEmpty()
            && LastBackup.of(catalog) == null;
    for (Manifest each : history) {
      if (hasNoPast && !options.isNewLineageAllowed() && each.isOfCluster() && each.isComplete()) {
        throw BackupWriter.unrelated(backups.storage().location(), each.lineage().label(), lineage);
      }
    }
    return history;
  }

  /// Gives the cluster an instance id before cluster version 1, if the user may do that.
  private void identify(Catalog catalog) throws InterruptedException {
    if (ClusterLineage.of(catalog).instance().isEmpty()) {
      Reply _ = setFlag(ClusterLineage.newInstanceFlag(platform.randomLong()));
    }
  }

  /// Lets the status and metrics of the cluster show the backup.
  private void record() throws InterruptedException {
    Reply reply =
        setFlag(
            LastBackup.flag(
                Json.write(BackupManifestStore.absolute(backups.storage().location()))));
    if (!(reply instanceof Reply.Changed)) {
      progress.accept(
          "cannot record the backup for `gamut status`: " + BackupException.of(reply).text());
    }
  }

  private Reply setFlag(Flag flag) throws InterruptedException {
    return client.ask(new Call.Change(new CatalogChange.SetFlag(flag), client.timeoutNanos()));
  }
}
