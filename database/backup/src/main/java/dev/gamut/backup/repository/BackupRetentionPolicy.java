package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Status;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Text;
import dev.gamut.model.BackupStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides which backups `prune` deletes: those that enough newer, retained backups can replace.
///
/// A backup replaces an older one if it descends from it, contains all its tables completely, and
/// is restorable. Only a complete backup of the cluster replaces a backup of the cluster.
///
/// Restore points need a base backup, so a base is replaced only by a backup whose cluster has the
/// last point of the archive in its history.
public final class BackupRetentionPolicy {
  /// An archive with a restore point this long before a backup may still be in use.
  private static final long ARCHIVE_IDLE_MILLIS = 3_600_000;

  private final BackupChunkReader chunks;
  private final Map<String, Long> sizes;
  private final Policy policy;
  private final List<Archive> archives;
  private final Map<String, Long> archiveEnds;
  private final Map<String, Boolean> verified = new HashMap<>();

  /// @param keep how many newer backups must be able to replace a backup
  /// @param forgottenTables tables that a replacement need not contain
  /// @param forgottenClusters the UUIDs or instances of clusters whose backups the later backups of
  ///   any other cluster can replace
  /// @param horizonMillis if not [Long#MAX_VALUE], the time back to which the cluster must stay
  ///   restorable. Only backups up to then replace others, also those with tables dropped since
  /// @param owner if not null, only the backups of this cluster are deleted, and those of its
  ///   ancestors that ended where it started
  public record Policy(
      int keep,
      Set<String> forgottenTables,
      Set<String> forgottenClusters,
      long horizonMillis,
      @Nullable ClusterLineage owner) {
    public Policy(int keep, Set<String> forgottenTables, Set<String> forgottenClusters) {
      this(keep, forgottenTables, forgottenClusters, Long.MAX_VALUE, null);
    }

    /// Returns the policy that retains what is needed to restore any time since the given one.
    public static Policy since(long millis, ClusterLineage owner) {
      return new Policy(1, Set.of(), Set.of(), millis, owner);
    }
  }

  /// @param removed ids, the oldest first
  /// @param kept the oldest first
  /// @param reasons by id: why a backup is kept although it is not among the newest
  /// @param damaged files that kept a newer backup from replacing an older one
  public record Decision(
      List<String> removed, List<Saved> kept, Map<String, String> reasons, List<String> damaged) {}

  /// @param sizes of the chunks that exist, by file name
  /// @param archiveEnds the time of the last restore point, by archive
  BackupRetentionPolicy(
      BackupChunkReader chunks,
      Map<String, Long> sizes,
      List<Archive> archives,
      Map<String, Long> archiveEnds,
      Policy policy) {
    this.archives = archives;
    this.archiveEnds = archiveEnds;
    this.chunks = chunks;
    this.sizes = sizes;
    this.policy = policy;
  }

  /// @param backups the oldest first
  /// @param committed the ids of those that their writers can no longer withdraw
  Decision decide(List<Saved> backups, Set<String> committed) throws IOException {
    policy.forgottenClusters().forEach(name -> requireUnambiguous(name, backups));
    List<String> removed = new ArrayList<>();
    List<Saved> kept = new ArrayList<>();
    Map<String, String> reasons = new LinkedHashMap<>();
    Set<String> damaged = new TreeSet<>();
    Set<String> foreign = foreignArchives(backups);
    for (Saved backup : backups.reversed()) {
      if (foreign.contains(backup.manifest().lineage().archive())) {
        kept.add(backup);
        continue;
      }
      List<String> obstacles = new ArrayList<>();
      List<Manifest> replacements = new ArrayList<>();
      for (Saved newer : kept) {
        String obstacle =
            committed.contains(newer.id()) ? obstacle(backup, newer.manifest()) : "are unfinished";
        if (obstacle.isEmpty()) {
          replacements.add(newer.manifest());
        } else {
          obstacles.add(obstacle);
        }
      }
      if (replacements.size() >= policy.keep()) {
        if (areEnoughRestorable(replacements, backup.manifest(), damaged)) {
          removed.add(backup.id());
          continue;
        }
        obstacles.addFirst("are damaged");
      }
      if (kept.size() >= policy.keep()) {
        String why = obstacles.stream().distinct().limit(3).collect(Collectors.joining(", or "));
        reasons.put(backup.id(), "newer backups " + why);
      }
      kept.add(backup);
    }
    return new Decision(removed.reversed(), kept.reversed(), reasons, List.copyOf(damaged));
  }

  /// A copy that was started from the configuration of its original has the same UUID.
  private static void requireUnambiguous(String name, List<Saved> backups) {
    List<List<Saved>> named =
        BackupClusterSelector.byCluster(backups).stream()
            .filter(cluster -> BackupClusterSelector.writer(cluster.getLast()).isNamed(name))
            .toList();
    if (named.size() > 1) {
      throw BackupException.refused(
          Text.format("%d clusters with backups have the id %s", named.size(), name),
          "Nothing was deleted. Specify the instance of one with --forget-cluster:\n  "
              + named.stream()
                  .map(BackupRetentionPolicy::describe)
                  .collect(Collectors.joining("\n  ")));
    }
  }

  private static String describe(List<Saved> cluster) {
    ClusterLineage writer = BackupClusterSelector.writer(cluster.getLast());
    if (!writer.instance().isEmpty()) {
      return writer.describe();
    }
    return writer.describe()
        + " has no instance. To release its backups, delete these files and prune without"
        + " --forget-cluster:"
        + cluster.stream()
            .map(each -> "\n    " + RepositoryLayout.manifest(each.id()))
            .collect(Collectors.joining());
  }

  /// Returns the clusters, by the names of their archives, whose history the owner does not have.
  private Set<String> foreignArchives(List<Saved> backups) {
    ClusterLineage owner = policy.owner();
    Set<String> foreign = new HashSet<>();
    for (Saved each : backups) {
      ClusterLineage writer = each.manifest().lineage();
      if (owner != null
          && (!owner.descendsFrom(each.id(), each.manifest())
              || !owner.includes(writer, archiveEnd(writer)))) {
        foreign.add(writer.archive());
      }
    }
    return foreign;
  }

  private long archiveEnd(ClusterLineage writer) {
    return archiveEnds.getOrDefault(writer.archive(), 0L);
  }

  /// Returns why a newer manifest does not cover an older one; empty if it does.
  private String obstacle(Saved backup, Manifest newer) throws IOException {
    Manifest older = backup.manifest();
    ClusterLineage writer = older.lineage();
    if (policy.forgottenClusters().stream().noneMatch(writer::isNamed)) {
      if (!newer.lineage().descendsFrom(backup.id(), older)) {
        return "do not descend from cluster " + writer.label();
      }
      if (older.link() != null && !newer.lineage().includes(writer, archiveEnd(writer))) {
        return "do not descend from the last restore point of cluster " + writer.label();
      }
    } else if (older.link() != null
        && !newer.lineage().includes(writer, archiveEnd(writer))
        && archiveEnd(writer) > newer.timeMillis()) {
      return "precede the last restore point of cluster " + writer.label();
    }
    // A base backup is usable only from the next restore point on.
    long usableMillis =
        Math.max(newer.timeMillis(), newer.lastReadMillis())
            + (newer.link() == null ? 0 : BackupStatus.GAP_MILLIS);
    if (usableMillis > policy.horizonMillis()) {
      return "are within the retention period";
    }
    if (older.link() != null
        && newer.link() == null
        && newer.lineage().continues(writer)
        && archiveEnd(writer) > newer.timeMillis() - ARCHIVE_IDLE_MILLIS) {
      return "are not base backups of its restore points";
    }
    if (policy.horizonMillis() != Long.MAX_VALUE && newer.isOfCluster() && newer.isComplete()) {
      return "";
    }
    for (TableBackup table : older.tables()) {
      TableBackup successor = newer.table(table.name());
      if (table.status() == Status.MISSING || policy.forgottenTables().contains(table.name())) {
        continue;
      }
      if (successor == null || !successor.isComplete()) {
        return Text.format(
            successor == null ? "do not contain table %s" : "contain table %s incompletely",
            table.name());
      }
    }
    if (older.isOfCluster() && !(newer.isOfCluster() && isCompleteUnlessForgotten(newer))) {
      return "are not complete backups of the cluster";
    }
    return renamedTableObstacle(older, newer);
  }

  /// Returns why later restore points still need the older of two base backups; empty if they do
  /// not. A table that the newer one lacks under a forgotten name may have been renamed since.
  private String renamedTableObstacle(Manifest older, Manifest newer) throws IOException {
    if (older.link() == null || newer.link() == null || newer.isComplete()) {
      return "";
    }
    for (Archive archive : archives) {
      if (!archive.name().equals(older.lineage().archive())) {
        continue;
      }
      for (TableBackup table : older.tables()) {
        if (table.isComplete() && Archive.in(newer, table) == null) {
          for (String name : archive.namesAfter(newer.timeMillis(), table)) {
            if (!policy.forgottenTables().contains(name)) {
              return "are not base backups of table " + name;
            }
          }
        }
      }
    }
    return "";
  }

  private boolean isCompleteUnlessForgotten(Manifest manifest) {
    return manifest.otherMissing().isEmpty()
        && manifest.tables().stream()
            .allMatch(
                table -> table.isComplete() || policy.forgottenTables().contains(table.name()));
  }

  private boolean areEnoughRestorable(
      List<Manifest> replacements, Manifest older, Set<String> damaged) throws IOException {
    Set<String> shared = new HashSet<>();
    older.chunks().forEach(chunk -> shared.add(chunk.digest()));
    int restorable = 0;
    for (Manifest each : replacements) {
      if (isRestorable(each, shared, damaged) && ++restorable == policy.keep()) {
        return true;
      }
    }
    return false;
  }

  /// Chunks that the older backup shares are not read: damage to them affects both backups, so
  /// keeping the older one would save nothing.
  private boolean isRestorable(Manifest manifest, Set<String> shared, Set<String> damaged)
      throws IOException {
    for (Chunk chunk : manifest.chunks()) {
      if (!chunk.matchesSize(sizes.get(chunk.file()))
          || (!shared.contains(chunk.digest()) && !isIntact(chunk))) {
        damaged.add(chunk.file());
        return false;
      }
    }
    return true;
  }

  private boolean isIntact(Chunk chunk) throws IOException {
    Boolean isIntact = verified.get(chunk.digest());
    if (isIntact == null) {
      isIntact = chunks.isIntact(chunk);
      verified.put(chunk.digest(), isIntact);
    }
    return isIntact;
  }
}
