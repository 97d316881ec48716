package dev.gamut.backup.repository;

import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Invariant;
import dev.gamut.model.LastBackup;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The contents of one backup. [ManifestCodec] stores it as `docs/internals/formats/backup.md`
/// specifies.
///
/// @param timeMillis the time of the snapshot, in milliseconds since 1970
/// @param isOfCluster whether it is a backup of all tables, with flags and users
/// @param numbers the cluster's counters of table ids and client ids
/// @param otherMissing what could not be read apart from tables, such as the users
/// @param flags, users as in the catalog; empty in a backup of named tables
/// @param lockOptions the options `home` and `reads` of the locks' table, if they are set; empty in
///   a backup of named tables
/// @param link null unless restore points build on this backup
public record Manifest(
    ClusterLineage lineage,
    String release,
    long timeMillis,
    boolean isOfCluster,
    Numbers numbers,
    List<String> otherMissing,
    List<TableBackup> tables,
    List<SavedFlag> flags,
    List<SavedUser> users,
    Map<String, String> lockOptions,
    @Nullable ArchiveLink link) {

  /// The flag that is set while `gamut restore --cluster` is unfinished.
  public static final String RESTORE_FLAG = TableRestore.CLUSTER_FLAG;

  /// Flags that describe one cluster, and would be false in a cluster restored from it.
  private static final Set<String> UNSAVED_FLAGS =
      Set.of(LastBackup.FLAG, ClusterLineage.FLAG, RESTORE_FLAG);

  public Manifest {
    otherMissing = List.copyOf(otherMissing);
    tables = List.copyOf(tables);
    flags =
        flags.stream()
            .filter(flag -> !UNSAVED_FLAGS.contains(flag.name()))
            .filter(flag -> !flag.name().startsWith(ClusterLineage.INSTANCE_PREFIX))
            .toList();
    users = List.copyOf(users);
    lockOptions = Collections.unmodifiableMap(new TreeMap<>(lockOptions));
  }

  /// Creates a manifest without options for the locks, on which no restore point builds.
  public Manifest(
      ClusterLineage lineage,
      String release,
      long timeMillis,
      boolean isOfCluster,
      Numbers numbers,
      List<String> otherMissing,
      List<TableBackup> tables,
      List<SavedFlag> flags,
      List<SavedUser> users) {
    this(
        lineage,
        release,
        timeMillis,
        isOfCluster,
        numbers,
        otherMissing,
        tables,
        flags,
        users,
        Map.of(),
        null);
  }

  public Manifest with(List<TableBackup> other) {
    return new Manifest(
        lineage,
        release,
        timeMillis,
        isOfCluster,
        numbers,
        otherMissing,
        other,
        flags,
        users,
        lockOptions,
        link);
  }

  public Manifest with(ArchiveLink other) {
    return new Manifest(
        lineage,
        release,
        timeMillis,
        isOfCluster,
        numbers,
        otherMissing,
        tables,
        flags,
        users,
        lockOptions,
        other);
  }

  public record Numbers(int table, long client) {}

  /// The place of a base backup in a continuous archive.
  ///
  /// @param follows the id of a restore point that was complete before the backup started
  /// @param readUntil by table id: a restore point that started later has everything that the
  ///   backup has of the table
  public record ArchiveLink(String follows, Map<Integer, Long> readUntil) {
    public ArchiveLink {
      readUntil = Collections.unmodifiableMap(new TreeMap<>(readUntil));
    }
  }

  /// How much of a table a backup contains.
  public enum Status {
    /// All items. The table may be empty.
    COMPLETE,
    /// Some items; others, or some writes, may be absent.
    PARTIAL,
    /// Only the definition.
    MISSING;

    /// Returns the status of a table from what was read and what was not.
    static Status of(boolean isEmpty, List<String> reasons) {
      return reasons.isEmpty() ? COMPLETE : isEmpty ? MISSING : PARTIAL;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A table and its items.
  ///
  /// @param spec without the options that refer to other tables by id
  /// @param partitions the ranges of regions that a later backup may reuse without reading them
  /// @param reasons why the table is not complete, without its name; empty if it is
  /// @param migration the last migration by `gamut table alter`; null if there was none
  public record TableBackup(
      TableSpec spec,
      List<SavedIndex> indexes,
      List<Region> regions,
      List<SavedPartition> partitions,
      List<String> reasons,
      @Nullable Migration migration,
      SavedFences fences,
      BackupChangeTracking tracking) {
    public TableBackup {
      for (SavedPartition each : partitions) {
        Invariant.require(
            each.start() >= 0 && each.start() <= each.end() && each.end() <= regions.size(),
            "a partition refers to regions that do not exist");
      }
      partitions = List.copyOf(partitions);
      indexes = List.copyOf(indexes);
      regions = List.copyOf(regions);
      reasons = List.copyOf(reasons);
    }

    /// Creates a table of which no partition can be reused.
    public TableBackup(
        TableSpec spec,
        List<SavedIndex> indexes,
        List<Region> regions,
        List<String> reasons,
        @Nullable Migration migration,
        SavedFences fences) {
      this(
          spec, indexes, regions, List.of(), reasons, migration, fences, BackupChangeTracking.NONE);
    }

    /// Returns this table with other items.
    public TableBackup with(
        List<Region> items, List<SavedPartition> reusable, BackupChangeTracking changes) {
      return new TableBackup(spec, indexes, items, reusable, reasons, migration, fences, changes);
    }

    /// Returns this table with other fencing tokens.
    public TableBackup with(SavedFences other) {
      return new TableBackup(
          spec, indexes, regions, partitions, reasons, migration, other, tracking);
    }

    /// Returns this table with other indexes.
    public TableBackup withIndexes(List<SavedIndex> other) {
      return new TableBackup(
          spec, other, regions, partitions, reasons, migration, fences, tracking);
    }

    public String name() {
      return spec.name();
    }

    public Status status() {
      return Status.of(regions.isEmpty() && tracking.changes().isEmpty(), reasons);
    }

    public boolean isComplete() {
      return reasons.isEmpty();
    }

    /// Returns the reasons, each with the name of the table.
    public List<String> missing() {
      return reasons.stream().map(reason -> "table " + name() + ": " + reason).toList();
    }

    TableBackup withReasons(List<String> other) {
      return new TableBackup(
          spec, indexes, regions, partitions, other, migration, fences, tracking);
    }

    private TableBackup outline(
        Function<List<Region>, List<Chunk>> chunks,
        Function<BackupChangeTracking, List<BackupChangeTracking.Changes>> changes) {
      List<Region> total =
          regions.isEmpty()
              ? regions
              : List.of(new Region("", "", items(), bytes(), chunks.apply(regions)));
      return new TableBackup(
          spec,
          indexes,
          total,
          List.of(),
          reasons,
          migration,
          SavedFences.NONE,
          tracking.outline(changes.apply(tracking)));
    }

    /// Returns the number of items before the [BackupChangeTracking#changes].
    public long items() {
      return regions.stream().mapToLong(Region::items).sum();
    }

    public long bytes() {
      return regions.stream().mapToLong(Region::bytes).sum();
    }
  }

  /// A partition that was read completely from a snapshot.
  ///
  /// @param start the index of its first region in the table
  /// @param end the index after its last region
  public record SavedPartition(Validity validity, int start, int end) {}

  /// The snapshots that contain exactly the saved items of a partition.
  ///
  /// @param state see `ClusterSnapshot.Contents`
  /// @param fromMillis the time of the snapshot that was read: an earlier one may have more items
  /// @param untilMillis when the first item expires; [Long#MAX_VALUE] if none does
  public record Validity(String state, long fromMillis, long untilMillis) {
    boolean includes(long millis) {
      return fromMillis <= millis && millis < untilMillis;
    }
  }

  /// What a table was before its last migration.
  ///
  /// @param from the earlier strategy, replicas and partitions: what [TableSpec#write] stores
  /// @param millis the time of the cutover, in milliseconds since 1970
  public record Migration(TableSpec from, long millis) {}

  /// The fencing tokens that the partitions of a table have seen.
  ///
  /// @param floor the lowest token that is accepted for a lock that is not listed
  /// @param tokens the highest token of each lock
  public record SavedFences(long floor, Map<String, Long> tokens) {
    static final SavedFences NONE = new SavedFences(0, Map.of());

    public SavedFences {
      tokens = Collections.unmodifiableMap(new TreeMap<>(tokens));
    }
  }

  /// The definition of an index. A restore builds its entries from the items.
  ///
  /// @param synchronous null for a local or asynchronous index
  public record SavedIndex(
      String name, List<String> fields, boolean isGlobal, @Nullable Synchronous synchronous) {
    /// @param isReady whether its build had completed, so that the items satisfy it
    public record Synchronous(boolean isUnique, boolean isReady) {}

    public SavedIndex(String name, List<String> fields, boolean isGlobal) {
      this(name, fields, isGlobal, null);
    }

    public static SavedIndex of(SynchronousIndex index, boolean isReady) {
      return new SavedIndex(
          index.index().name(),
          index.index().fields(),
          true,
          new Synchronous(index.isUnique(), isReady));
    }

    public boolean isSynchronous() {
      return synchronous != null;
    }

    public boolean isUnique() {
      return synchronous != null && synchronous.isUnique();
    }

    /// Returns whether this is a synchronous index that the items must satisfy.
    public boolean isEnforced() {
      return synchronous != null && synchronous.isReady();
    }

    /// Returns whether two indexes differ at most in the progress of their builds.
    public boolean hasDefinitionOf(SavedIndex other) {
      return name.equals(other.name)
          && fields.equals(other.fields)
          && isGlobal == other.isGlobal
          && isSynchronous() == other.isSynchronous()
          && isUnique() == other.isUnique();
    }
  }

  public record SavedFlag(String name, int share, String value) {}

  /// @param digest the SHA-256 of the token, in hexadecimal
  public record SavedUser(String name, String digest, Map<String, String> rights) {}

  /// Consecutive items of a table.
  ///
  /// @param first the XXH64 of the first key, which identifies the region across backups
  /// @param content the SHA-256 of all lines
  /// @param bytes the length of all lines
  /// @param chunks a chunk with lines, followed by chunks with the changes since
  public record Region(String first, String content, long items, long bytes, List<Chunk> chunks) {
    public Region {
      Invariant.require(!chunks.isEmpty(), "region %s has no chunks", first);
      chunks = List.copyOf(chunks);
    }
  }

  /// A file with items.
  ///
  /// @param digest the SHA-256 of the file, in hexadecimal
  /// @param bytes the size of the file, or [#UNKNOWN_SIZE]
  /// @param archived for a chunk of a restore point, see [RepositoryLayout#archived]; otherwise
  ///   empty
  public record Chunk(String digest, long bytes, String archived) {
    /// Format 1 does not record sizes.
    static final long UNKNOWN_SIZE = -1;

    public Chunk {
      Invariant.require(
          RepositoryLayout.isDigest(digest), "'%s' is not a valid chunk name", digest);
      Invariant.require(
          archived.isEmpty()
              || RepositoryLayout.isOwnFile(RepositoryLayout.archivedChanges(archived, digest)),
          "'%s' is not in an archive",
          archived);
    }

    public Chunk(String digest, long bytes) {
      this(digest, bytes, "");
    }

    public String file() {
      return archived.isEmpty()
          ? RepositoryLayout.chunk(digest)
          : RepositoryLayout.archivedChanges(archived, digest);
    }

    /// Returns whether a file of the given size can be this chunk; null stands for no file.
    boolean matchesSize(@Nullable Long stored) {
      return stored != null && (bytes == UNKNOWN_SIZE ? stored > 0 : stored == bytes);
    }
  }

  /// Returns a small copy for listing and choosing backups. It has the same tables, statuses and
  /// totals, but no fences, flags or users, and its regions and changes cannot be read.
  public Manifest outline() {
    return outline(
        regions -> List.of(regions.getFirst().chunks().getFirst()), BackupChangeTracking::total);
  }

  /// @param chunks returns the chunks to retain of a table's regions
  /// @param changes returns the changes to retain
  Manifest outline(
      Function<List<Region>, List<Chunk>> chunks,
      Function<BackupChangeTracking, List<BackupChangeTracking.Changes>> changes) {
    List<TableBackup> outlines =
        tables.stream().map(table -> table.outline(chunks, changes)).toList();
    return new Manifest(
        lineage,
        release,
        timeMillis,
        isOfCluster,
        numbers,
        otherMissing,
        outlines,
        List.of(),
        List.of(),
        Map.of(),
        link);
  }

  /// Returns when a base backup had been read, on the clock of the restore points; otherwise 0.
  long lastReadMillis() {
    return link == null ? 0 : link.readUntil().values().stream().reduce(0L, Math::max);
  }

  /// Returns the time after which a restore point is newer than this backup. The nodes round the
  /// [#timeMillis] up, so for a base backup it can be later than the next point.
  long snapshotMillis() {
    return lastReadMillis() == 0 ? timeMillis : Math.min(timeMillis, lastReadMillis());
  }

  /// Returns the UUID of the cluster that was backed up.
  public String cluster() {
    return lineage.cluster();
  }

  public @Nullable TableBackup table(String name) {
    return tables.stream().filter(table -> table.name().equals(name)).findFirst().orElse(null);
  }

  /// Returns the tables that a restore creates. The commands of release 0.5.0 save the rows of a
  /// synchronous index as a table, from which this recovers the definition.
  public List<TableBackup> restorableTables() {
    List<TableBackup> restorable = new ArrayList<>();
    for (TableBackup table : tables) {
      List<SavedIndex> indexes = new ArrayList<>(table.indexes());
      for (TableBackup rows : tables) {
        SynchronousIndex index =
            rows.name().startsWith(table.name() + ".") ? SynchronousIndex.of(rows.spec()) : null;
        if (index != null) {
          indexes.add(SavedIndex.of(index, index.state() == SynchronousIndex.State.READY));
        }
      }
      if (!SynchronousIndex.isTable(table.spec())) {
        restorable.add(table.withIndexes(indexes));
      }
    }
    return restorable;
  }

  public List<String> tableNames() {
    return tables.stream().map(TableBackup::name).toList();
  }

  public boolean isComplete() {
    return missing().isEmpty();
  }

  /// Returns everything that could not be read, for display.
  public List<String> missing() {
    List<String> missing = new ArrayList<>(otherMissing);
    tables.forEach(table -> missing.addAll(table.missing()));
    return missing;
  }

  /// Returns what could not be read of the named tables, for display.
  List<String> missing(Collection<String> names) {
    return tables.stream()
        .filter(table -> names.contains(table.name()))
        .flatMap(table -> table.missing().stream())
        .toList();
  }

  /// Returns all chunks that the backup needs.
  public Set<Chunk> chunks() {
    Set<Chunk> chunks = new LinkedHashSet<>();
    tables.forEach(table -> table.regions().forEach(region -> chunks.addAll(region.chunks())));
    tables.forEach(table -> table.tracking().changes().forEach(each -> chunks.add(each.chunk())));
    return chunks;
  }

  public long items() {
    return tables.stream().mapToLong(TableBackup::items).sum();
  }

  /// Returns the number of changes that are stored on top of the [#items].
  public long changeCount() {
    return tables.stream().mapToLong(table -> table.tracking().count()).sum();
  }

  public long bytes() {
    return tables.stream().mapToLong(TableBackup::bytes).sum();
  }
}
