package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Chooses the backup or restore point that a command reads. Unless the user specifies an id or a
/// time, that is the newest one that is complete for the request. Where the choice would be a
/// guess, the user has to make it.
public final class BackupSelector {
  /// How to treat a backup that lacks some of the requested data.
  public enum Incomplete {
    /// Skip it, and fail if there is no other. The error suggests `--allow-incomplete`.
    REJECT,
    /// Skip it, unless there is no other.
    AS_LAST_RESORT,
    /// Choose it like any other.
    ALLOW
  }

  /// @param missing what the backup lacks of the requested data; a command then exits with 4
  /// @param skipped for display: the newer backups and restore points that were not chosen, and why
  /// @param startedMillis see [RestorePoint#startedMillis]; 0 for a backup
  /// @param isOutdated whether a newer state of the same cluster was requested, but is incomplete
  public record Selection(
      String id,
      Manifest manifest,
      List<String> missing,
      List<String> skipped,
      long startedMillis,
      boolean isOutdated) {
    /// Returns whether this is all of the requested state.
    public boolean isExact() {
      return missing.isEmpty() && !isOutdated;
    }

    public boolean isPoint() {
      return startedMillis > 0;
    }

    private Selection skipping(List<String> others, boolean isOlder) {
      return new Selection(id, manifest, missing, others, startedMillis, isOlder);
    }
  }

  private final BackupManifestStore backups;
  private final @Nullable String id;
  private final @Nullable ZonedDateTime at;
  private final Incomplete incomplete;
  private final @Nullable String source;

  /// @param id the beginning of a backup's id; null to choose one
  public BackupSelector(BackupManifestStore backups, @Nullable String id, Incomplete incomplete) {
    this(backups, id, null, incomplete);
  }

  /// @param id the beginning of a backup's id, or the id of a restore point; null to choose one
  /// @param at the time to recover; null for the newest state
  public BackupSelector(
      BackupManifestStore backups,
      @Nullable String id,
      @Nullable ZonedDateTime at,
      Incomplete incomplete) {
    this(backups, id, at, incomplete, null);
  }

  private BackupSelector(
      BackupManifestStore backups,
      @Nullable String id,
      @Nullable ZonedDateTime at,
      Incomplete incomplete,
      @Nullable String source) {
    if (id != null && at != null) {
      throw BackupException.usage(
          "both a backup and a time are specified", "Specify only one of them.");
    }
    this.at = at;
    this.backups = backups;
    this.id = id;
    this.incomplete = incomplete;
    this.source = source;
  }

  /// Returns a selector that reads only the history of one cluster: its own backups and restore
  /// points, and those of its ancestors up to the state that was restored.
  ///
  /// @param cluster the instance or UUID of a cluster; null to infer it, see
  ///   [BackupClusterSelector#head]
  public BackupSelector withSource(@Nullable String cluster) {
    return new BackupSelector(backups, id, at, incomplete, cluster);
  }

  /// Chooses a backup of a whole cluster. One without tables is chosen only if none has tables.
  public Selection forCluster() throws IOException {
    return select(null, null);
  }

  /// Returns what [#forCluster] chooses, or, where it asks for an id, the newest state of each
  /// cluster. The result is empty if there is no backup of a whole cluster.
  public List<Selection> forEachCluster() throws IOException {
    BackupManifestStore.Inventory inventory = inventory();
    List<Saved> candidates = ofCluster(inventory);
    if (candidates.isEmpty()) {
      return List.of();
    }
    List<Archive> archives = Archive.of(backups, inventory.readable());
    ClusterLineage head =
        new BackupClusterSelector(inventory.readable(), archives).head(candidates, null);
    RestorePointSelector points =
        new RestorePointSelector(archives, null, head, incomplete == Incomplete.ALLOW);
    List<Selection> all = new ArrayList<>();
    for (List<Saved> history :
        head == null ? BackupClusterSelector.byCluster(candidates) : List.of(candidates)) {
      all.add(choose(inventory, history, Manifest::missing, points));
    }
    return all;
  }

  /// Chooses a backup that contains all the named tables.
  ///
  /// @param reader the cluster that the command is connected to, see [BackupClusterSelector#head]
  public Selection forTables(Collection<String> tables, @Nullable ClusterLineage reader)
      throws IOException {
    return select(tables, reader);
  }

  /// Returns whether an id is that of a backup or a restore point.
  public static boolean exists(BackupManifestStore backups, String id) throws IOException {
    return backups.ids().contains(id) || archiveWith(backups, id) != null;
  }

  /// Returns whether the cluster that wrote a selection has archived restore points.
  public boolean isArchived(Selection selection) throws IOException {
    String name = selection.manifest().lineage().archive();
    return selection.isPoint()
        || Archive.of(backups, backups.outlines().readable()).stream()
            .anyMatch(archive -> archive.name().equals(name));
  }

  private static @Nullable Archive archiveWith(BackupManifestStore backups, String point)
      throws IOException {
    if (RepositoryLayout.millis(point) == 0 || backups.ids().contains(point)) {
      return null;
    }
    for (Archive archive : Archive.of(backups, backups.outlines().readable())) {
      if (archive.has(point)) {
        return archive;
      }
    }
    return null;
  }

  private Selection select(@Nullable Collection<String> tables, @Nullable ClusterLineage reader)
      throws IOException {
    if (source == null) {
      return select(tables, reader, null);
    }
    ClusterLineage cluster = BackupClusterSelector.named(source, backups);
    if (id == null) {
      return select(tables, reader, cluster);
    }
    Selection selection = select(tables, reader, null);
    Manifest manifest = selection.manifest();
    if (selection.isPoint()
        ? !cluster.includes(manifest.lineage(), manifest.timeMillis())
        : !cluster.descendsFrom(selection.id(), manifest)) {
      throw BackupException.refused(
          selection.id() + " is not in the history of cluster " + cluster.label(),
          "Omit --source or --backup-id. If an unfinished restore has selected this id, `gamut"
              + " restore abandon` removes it.");
    }
    return selection;
  }

  /// @param specified the cluster whose history is read; null to infer it
  private Selection select(
      @Nullable Collection<String> tables,
      @Nullable ClusterLineage reader,
      @Nullable ClusterLineage specified)
      throws IOException {
    Archive named = id == null ? null : archiveWith(backups, id);
    if (id != null && named != null) {
      return new RestorePointSelector(
              List.of(named), tables, reader, incomplete != Incomplete.REJECT)
          .withId(named, id);
    }
    BackupManifestStore.Inventory inventory = inventory();
    List<Archive> archives = id == null ? Archive.of(backups, inventory.readable()) : List.of();
    List<Saved> candidates =
        tables == null
            ? ofCluster(inventory)
            : inventory.readable().stream()
                .filter(each -> each.manifest().tableNames().containsAll(tables))
                .toList();
    // A restore point can have tables under names that no backup has.
    List<Saved> considered =
        at != null || candidates.isEmpty() ? withTables(inventory.readable()) : candidates;
    ClusterLineage head =
        specified != null
            ? specified
            : new BackupClusterSelector(inventory.readable(), archives)
                .head(considered, id == null ? reader : null);
    RestorePointSelector points =
        new RestorePointSelector(archives, tables, head, incomplete == Incomplete.ALLOW);
    if (at != null) {
      return points.at(at, backups);
    }
    if (candidates.isEmpty()) {
      Selection renamed = tables == null ? null : points.renamed();
      if (renamed != null) {
        return renamed.skipping(
            points.skippedBy(renamed.manifest()),
            id == null && points.hasUnusableNewerPoint(renamed.manifest()));
      }
      requireReadable(inventory, "");
      throw notFound(tables, inventory);
    }
    List<Saved> history =
        candidates.stream()
            .filter(each -> head != null && head.descendsFrom(each.id(), each.manifest()))
            .toList();
    Function<Manifest, List<String>> missing =
        manifest -> tables == null ? manifest.missing() : manifest.missing(tables);
    if (history.isEmpty()) {
      throw ambiguous(
          head,
          BackupClusterSelector.byCluster(candidates),
          missing,
          new RestorePointSelector(archives, tables, null, incomplete == Incomplete.ALLOW));
    }
    return choose(inventory, history, missing, points);
  }

  private List<Saved> ofCluster(BackupManifestStore.Inventory inventory) {
    return withTables(
        inventory.readable().stream()
            .filter(each -> id != null || each.manifest().isOfCluster())
            .toList());
  }

  /// Omits the backups without tables, unless there are no others.
  private static List<Saved> withTables(List<Saved> candidates) {
    List<Saved> withTables =
        candidates.stream().filter(each -> !each.manifest().tables().isEmpty()).toList();
    return withTables.isEmpty() ? candidates : withTables;
  }

  /// Returns the names of the tables in the backups that can be chosen.
  Set<String> tableNames() throws IOException {
    Archive named = id == null ? null : archiveWith(backups, id);
    if (id != null && named != null) {
      return new TreeSet<>(named.read(id).manifest().tableNames());
    }
    BackupManifestStore.Inventory inventory = inventory();
    Set<String> names = tableNames(inventory);
    // A table may have been renamed since the last backup.
    for (Archive archive :
        id == null ? Archive.of(backups, inventory.readable()) : List.<Archive>of()) {
      String last =
          archive.lastBefore(at == null ? Long.MAX_VALUE : at.toInstant().toEpochMilli() + 1);
      if (last != null) {
        names.addAll(archive.read(last).manifest().tableNames());
      }
    }
    return names;
  }

  private static Set<String> tableNames(BackupManifestStore.Inventory inventory) {
    Set<String> names = new TreeSet<>();
    inventory.readable().forEach(each -> names.addAll(each.manifest().tableNames()));
    return names;
  }

  private BackupManifestStore.Inventory inventory() throws IOException {
    if (id == null) {
      return backups.outlines();
    }
    String only = backups.resolve(id);
    return new BackupManifestStore.Inventory(
        List.of(only), List.of(new Saved(only, backups.read(only))), Map.of());
  }

  /// Returns the newest suitable backup of one history, or a later restore point.
  private Selection choose(
      BackupManifestStore.Inventory inventory,
      List<Saved> history,
      Function<Manifest, List<String>> missing,
      RestorePointSelector points)
      throws IOException {
    Saved backup = newest(history, missing);
    requireReadable(inventory, backup.id());
    List<String> lacks = missing.apply(backup.manifest());
    if (incomplete == Incomplete.REJECT && !lacks.isEmpty()) {
      throw BackupException.refused(
          Text.format("backup %s is incomplete: %s", backup.id(), String.join("; ", lacks)),
          "Add --allow-incomplete to restore what it contains. " + backups.listHint());
    }
    Selection chosen;
    try {
      chosen = points.latest(backup.manifest());
    } catch (BackupException failure) {
      throw failure.adding(
          "To use an earlier restore point, add --at TIME. To use the last backup, specify its"
              + " id: "
              + backup.id());
    }
    if (chosen == null) {
      Manifest whole = id == null ? backups.read(backup.id()) : backup.manifest();
      chosen = new Selection(backup.id(), whole, lacks, List.of(), 0, false);
    }
    List<String> skipped = new ArrayList<>();
    boolean isOutdated = points.hasUnusableNewerPoint(chosen.manifest());
    for (Saved each : inventory.readable()) {
      if (each.id().compareTo(backup.id()) > 0 && each.id().compareTo(chosen.id()) > 0) {
        String why =
            history.contains(each)
                ? "it is incomplete: " + String.join("; ", missing.apply(each.manifest()))
                : BackupClusterSelector.writer(each).continues(BackupClusterSelector.writer(backup))
                    ? "it does not contain the requested tables"
                    : "it belongs to cluster " + each.manifest().lineage().label();
        isOutdated |= history.contains(each);
        skipped.add("skipped the newer backup " + each.id() + ": " + why);
      }
    }
    skipped.addAll(points.skippedBy(chosen.manifest()));
    isOutdated &= id == null;
    if (isOutdated) {
      skipped.add(
          "the data is older than requested; to accept that, add --backup-id " + chosen.id());
    }
    return chosen.skipping(skipped, isOutdated);
  }

  private Saved newest(List<Saved> history, Function<Manifest, List<String>> missing) {
    List<Saved> complete =
        history.stream().filter(each -> missing.apply(each.manifest()).isEmpty()).toList();
    return (incomplete == Incomplete.ALLOW || complete.isEmpty() ? history : complete).getLast();
  }

  private BackupException ambiguous(
      @Nullable ClusterLineage head,
      List<List<Saved>> clusters,
      Function<Manifest, List<String>> missing,
      RestorePointSelector points)
      throws IOException {
    StringBuilder remedy =
        new StringBuilder(
            "Specify a cluster with --source and its instance, or a backup or restore point with"
                + " --backup-id. The newest of each cluster:");
    for (List<Saved> cluster : clusters) {
      Saved backup = newest(cluster, missing);
      Manifest manifest = backup.manifest();
      String latest = points.latestId(backup);
      remedy.append(
          Text.format(
              "\n  %s  cluster %s, %s",
              latest,
              manifest.lineage().describe(),
              latest.equals(backup.id())
                  ? Text.count(manifest.tables().size(), "table")
                      + ", "
                      + BackupText.items(manifest)
                  : "a restore point"));
    }
    String location = backups.storage().location();
    if (head == null && clusters.size() == 1) {
      return BackupException.refused(
          "the target cluster has the UUID of the backups in "
              + location
              + ", but not their instance",
          remedy.toString());
    }
    return BackupException.refused(
        head == null
            ? Text.format("%s contains backups of %d clusters", location, clusters.size())
            : Text.format(
                "no backup of the requested tables in %s is in the history of cluster %s",
                location, head.label()),
        remedy.toString());
  }

  /// Fails if a backup after the given one cannot be read: it might have been the right choice.
  private void requireReadable(BackupManifestStore.Inventory inventory, String after) {
    for (String each : inventory.ids().reversed()) {
      BackupException unreadable = inventory.unreadable().get(each);
      if (unreadable != null && each.compareTo(after) > 0) {
        throw unreadable.adding("To use an older backup, specify its id. " + backups.listHint());
      }
    }
  }

  private BackupException notFound(
      @Nullable Collection<String> tables, BackupManifestStore.Inventory inventory) {
    if (tables == null) {
      return BackupException.refused(
          "there is no backup of all tables in " + backups.storage().location(),
          backups.listHint());
    }
    Set<String> known = tableNames(inventory);
    for (String table : tables) {
      if (!known.contains(table)) {
        String where = id == null ? backups.storage().location() : inventory.ids().getFirst();
        return BackupException.refused(
            where + " has no table " + table + NameSuggestions.hint(table, known),
            backups.listHint());
      }
    }
    return BackupException.refused(
        "no single backup contains " + String.join(", ", tables),
        "Read the tables separately. " + backups.listHint());
  }
}
