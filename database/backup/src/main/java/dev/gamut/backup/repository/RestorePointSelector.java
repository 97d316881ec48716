package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorableTimeRanges.Window;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.model.BackupStatus;
import java.io.IOException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the restore point that a command reads.
final class RestorePointSelector {
  private final List<Archive> archives;
  private final @Nullable Collection<String> tables;
  private final @Nullable ClusterLineage head;
  private final boolean allowsIncomplete;

  /// @param skipped see [Selection#skipped]
  private record Found(Archive archive, RestorePoint point, List<String> skipped) {}

  /// @param tables null for the whole cluster
  /// @param head see [BackupClusterSelector#head]
  RestorePointSelector(
      List<Archive> archives,
      @Nullable Collection<String> tables,
      @Nullable ClusterLineage head,
      boolean allowsIncomplete) {
    this.archives = archives;
    this.tables = tables;
    this.head = head;
    this.allowsIncomplete = allowsIncomplete;
  }

  /// Returns the point with an id.
  Selection withId(Archive archive, String id) throws IOException {
    RestorePoint point = archive.read(id);
    for (String table : names(point)) {
      if (point.manifest().table(table) == null) {
        throw BackupException.refused(
            "restore point "
                + id
                + " has no table "
                + table
                + NameSuggestions.hint(table, point.manifest().tableNames()),
            archive.backups().listHint());
      }
    }
    return select(new Found(archive, point, List.of()), true);
  }

  /// Returns the newest usable point that is later than a backup, or null if there is none.
  @Nullable Selection latest(Manifest backup) throws IOException {
    Found found = findLatest(backup);
    return found == null ? null : select(found);
  }

  /// Returns the newest usable point for tables that no backup has, or null if there is none.
  ///
  /// @throws BackupException if there are such points only outside the history of the head
  @Nullable Selection renamed() throws IOException {
    List<Found> others = new ArrayList<>();
    for (Archive archive : archives.reversed()) {
      Found found = findLatest(archive, 0);
      if (found != null) {
        if (isOwn(archive, found.point().millis())) {
          return select(found);
        }
        others.add(found);
      }
    }
    if (!others.isEmpty()) {
      throw ambiguous("of the requested tables", others);
    }
    return null;
  }

  /// Returns the id of the newest usable point that is later than a backup, or else its own.
  String latestId(Saved backup) throws IOException {
    try {
      Found found = findLatest(backup.manifest());
      return found == null ? backup.id() : found.point().id();
    } catch (BackupException _) {
      return backup.id(); // The last point is damaged.
    }
  }

  private @Nullable Found findLatest(Manifest backup) throws IOException {
    for (Archive archive : archives) {
      if (archive.name().equals(backup.lineage().archive())) {
        return findLatest(archive, backup.snapshotMillis());
      }
    }
    return null;
  }

  private @Nullable Found findLatest(Archive archive, long afterMillis) throws IOException {
    for (RestorePoint point = newest(archive);
        point != null && point.millis() > afterMillis;
        point = archive.previousSpan(point)) {
      if (isUsable(archive, point)) {
        return new Found(archive, point, List.of());
      }
    }
    return null;
  }

  /// Returns the last point that the head did not leave behind when it was restored.
  private @Nullable RestorePoint newest(Archive archive) throws IOException {
    long fork = head == null ? Long.MAX_VALUE : head.forkMillis(archive.lineage());
    String id = archive.lastBefore(fork == Long.MAX_VALUE ? fork : fork + 1);
    return id == null ? null : archive.read(id);
  }

  /// Describes the points of all clusters that may have writes which the chosen state lacks.
  List<String> skippedBy(Manifest chosen) throws IOException {
    List<String> skipped = new ArrayList<>();
    for (Archive archive : archives) {
      boolean isChosen = archive.name().equals(chosen.lineage().archive());
      RestorePoint newest = unusableNewerPoint(archive, chosen);
      if (newest != null) {
        skipped.add(whySkipped(archive, newest));
      }
      String end = archive.end();
      if (isChosen && end.isEmpty()) {
        skipped.add(
            "the restore points of this cluster are missing from "
                + RepositoryLayout.archive(archive.name()));
      }
      ClusterLineage successor = isChosen && head != null ? head : chosen.lineage();
      long fork = successor.forkMillis(archive.lineage());
      boolean isAncestor = fork != Long.MAX_VALUE;
      if (isAncestor
          ? RepositoryLayout.millis(end) > fork
          : !isChosen && RepositoryLayout.millis(end) > chosen.timeMillis()) {
        skipped.add(
            Text.format(
                "skipped the restore points up to %s: they belong to cluster %s%s",
                end,
                archive.lineage().label(),
                isAncestor ? ", and follow the state that was restored from it" : ""));
      }
    }
    return skipped;
  }

  /// Returns whether the cluster of the chosen state has a later point that cannot be restored.
  /// Points from after the requested tables were dropped do not count.
  boolean hasUnusableNewerPoint(Manifest chosen) throws IOException {
    for (Archive archive : archives) {
      for (RestorePoint point = unusableNewerPoint(archive, chosen);
          point != null && point.millis() > chosen.snapshotMillis() && !isUsable(archive, point);
          point = archive.previousSpan(point)) {
        if (names(point).stream().anyMatch(point.manifest().tableNames()::contains)) {
          return true;
        }
      }
    }
    return false;
  }

  private @Nullable RestorePoint unusableNewerPoint(Archive archive, Manifest chosen)
      throws IOException {
    RestorePoint newest =
        archive.name().equals(chosen.lineage().archive()) ? newest(archive) : null;
    return newest != null && newest.millis() > chosen.snapshotMillis() && !isUsable(archive, newest)
        ? newest
        : null;
  }

  private String whySkipped(Archive archive, RestorePoint newest) {
    return Text.format(
        "skipped the newer restore points up to %s: %s",
        newest.id(), String.join("; ", obstacles(archive, newest)));
  }

  /// Returns the last usable point at or before a time.
  ///
  /// @throws BackupException if the history of the head has no such point, or there is no head
  Selection at(ZonedDateTime time, BackupManifestStore backups) throws IOException {
    long millis = time.toInstant().toEpochMilli();
    List<Found> found = new ArrayList<>();
    List<String> obstacles = List.of();
    for (Archive archive : archives) {
      RestorePoint newest = null;
      for (String id : archive.ids(millis - BackupStatus.GAP_MILLIS, millis + 1).reversed()) {
        RestorePoint point = archive.read(id);
        newest = newest == null ? point : newest;
        if (isUsable(archive, point)) {
          List<String> skipped =
              newest.id().equals(id) ? List.of() : List.of(whySkipped(archive, newest));
          found.add(new Found(archive, point, skipped));
          break;
        }
        if (obstacles.isEmpty() && (head == null || isOwn(archive, point.millis()))) {
          obstacles = obstacles(archive, point);
        }
      }
    }
    if (found.isEmpty()) {
      throw notRecoverable(time, obstacles, backups);
    }
    return select(
        found.stream()
            .filter(each -> isOwn(each.archive(), each.point().millis()))
            .max(Comparator.comparingLong(each -> each.point().millis()))
            .orElseThrow(() -> ambiguous("at " + RestoreTimeFormat.text(time), found)));
  }

  /// @param wanted describes the requested point
  /// @param others points outside the history of the head
  private BackupException ambiguous(String wanted, List<Found> others) {
    BackupManifestStore backups = others.getFirst().archive().backups();
    StringBuilder remedy =
        new StringBuilder(
            backups.listHint()
                + "\nTo use one of these points, specify its id with --backup-id, or the"
                + " instance of its cluster with --source:");
    others.forEach(
        each ->
            remedy.append(
                "\n  " + each.point().id() + "  cluster " + each.archive().lineage().describe()));
    return BackupException.refused(
        head == null
            ? Text.format(
                "%s contains backups of several clusters, so the restore point %s is ambiguous",
                backups.storage().location(), wanted)
            : Text.format(
                "the history of cluster %s has no usable restore point %s", head.label(), wanted),
        remedy.toString());
  }

  private boolean isOwn(Archive archive, long millis) {
    return head != null && head.includes(archive.lineage(), millis);
  }

  private Collection<String> names(RestorePoint point) {
    return tables == null ? point.manifest().tableNames() : tables;
  }

  private boolean isUsable(Archive archive, RestorePoint point) {
    if (!allowsIncomplete) {
      return obstacles(archive, point).isEmpty();
    }
    List<TableBackup> wanted =
        names(point).stream().map(point.manifest()::table).filter(Objects::nonNull).toList();
    return wanted.size() == names(point).size()
        && wanted.stream().anyMatch(table -> archive.hasBase(point, table));
  }

  /// Returns why the requested tables cannot be restored completely to a point.
  private List<String> obstacles(Archive archive, RestorePoint point) {
    List<String> obstacles =
        new ArrayList<>(tables == null ? point.manifest().otherMissing() : List.of());
    for (String name : names(point)) {
      TableBackup table = point.manifest().table(name);
      if (table == null) {
        obstacles.add(
            "table "
                + name
                + " did not exist"
                + NameSuggestions.hint(name, point.manifest().tableNames()));
      } else if (!archive.hasBase(point, table)) {
        obstacles.add(
            "table " + name + " has no earlier backup that its archived changes continue");
      } else {
        obstacles.addAll(table.missing());
      }
    }
    if (tables == null && point.manifest().tables().isEmpty()) {
      obstacles.add("the cluster had no tables");
    }
    return obstacles;
  }

  private Selection select(Found found) throws IOException {
    return select(found, false);
  }

  /// @param isNamed whether the user has specified the id of the point
  private Selection select(Found found, boolean isNamed) throws IOException {
    RestorePoint point = found.point();
    Manifest manifest = found.archive().resolve(point, names(point));
    List<String> missing =
        new ArrayList<>(tables == null ? manifest.missing() : manifest.missing(tables));
    if (!missing.isEmpty() && !allowsIncomplete) {
      throw BackupException.refused(
          Text.format("restore point %s is incomplete: %s", point.id(), String.join("; ", missing)),
          "Choose another time. " + found.archive().backups().listHint());
    }
    List<String> stale = new ArrayList<>();
    boolean hasAlternative = false;
    for (TableBackup table : point.manifest().tables()) {
      boolean hasBase = found.archive().hasBase(point, table);
      // A backup saves what the remaining replicas have, but a point skips their partition.
      boolean isBehind = !table.isComplete() && !table.spec().strategy().ordersWrites();
      if (names(point).contains(table.name()) && (isBehind || !hasBase)) {
        long until = found.archive().completeUntil(point, table);
        String backup = laterBackup(found, table.name(), until);
        String earlier = hasBase ? null : found.archive().completePoint(until, table);
        hasAlternative |= backup != null || earlier != null;
        if (hasBase || backup != null) {
          stale.add(describeStale(table.name(), until, backup));
        }
        if (earlier != null) {
          stale.add(
              Text.format(
                  "table %s: its archived changes are interrupted; restore point %s is the last"
                      + " that has it completely",
                  table.name(), earlier));
        }
      }
    }
    if (hasAlternative && !isNamed) {
      throw BackupException.refused(
          Text.format("restore point %s is incomplete: %s", point.id(), String.join("; ", stale)),
          "Specify a restore point or backup by its id. To combine them, restore this point, and"
              + " then those tables from the other id, with --replace if they exist.");
    }
    missing.addAll(stale);
    return new Selection(
        point.id(),
        manifest,
        missing,
        found.skipped(),
        point.startedMillis(),
        !found.skipped().isEmpty());
  }

  /// Returns the id of the cluster's last backup between a time and a point with items of a table.
  private static @Nullable String laterBackup(Found found, String name, long afterMillis)
      throws IOException {
    for (Saved each : found.archive().backups().outlines().readable().reversed()) {
      Manifest backup = each.manifest();
      TableBackup table = backup.table(name);
      if (backup.lineage().archive().equals(found.archive().name())
          && backup.snapshotMillis() > afterMillis
          && backup.snapshotMillis() <= found.point().millis()
          && table != null
          && table.status() != Manifest.Status.MISSING) {
        return each.id();
      }
    }
    return null;
  }

  private static String describeStale(String table, long untilMillis, @Nullable String backup) {
    return Text.format(
        "table %s: may lack all changes%s, also those on reachable nodes%s",
        table,
        untilMillis == 0 ? "" : " after " + Instant.ofEpochMilli(untilMillis),
        backup == null ? "" : "; backup " + backup + " may have more");
  }

  private BackupException notRecoverable(
      ZonedDateTime time, List<String> obstacles, BackupManifestStore backups) throws IOException {
    if (archives.isEmpty()) {
      return BackupException.refused(
          backups.storage().location() + " has backups, but no restore points between them",
          "Specify a backup by its id. "
              + backups.listHint()
              + "\nTo archive restore points, use `gamut backup schedule set --continuous`.");
    }
    long millis = time.toInstant().toEpochMilli();
    long before = Long.MIN_VALUE;
    long after = Long.MAX_VALUE;
    for (Archive archive : archives) {
      if (head != null && !isOwn(archive, 0)) {
        continue;
      }
      for (Window window : windows(RestorableTimeRanges.of(archive))) {
        before = window.toMillis() <= millis ? Math.max(before, window.toMillis()) : before;
        after = window.fromMillis() > millis ? Math.min(after, window.fromMillis()) : after;
      }
    }
    String where =
        before == Long.MIN_VALUE
            ? after == Long.MAX_VALUE ? "not recoverable" : "before the first restore point"
            : after == Long.MAX_VALUE
                ? "after the last restore point"
                : "in a gap between restore points";
    return BackupException.refused(
        RestoreTimeFormat.text(time)
            + " is "
            + where
            + (obstacles.isEmpty() ? "" : ": " + String.join("; ", obstacles)),
        (before == Long.MIN_VALUE
                ? ""
                : "The nearest earlier time is '"
                    + RestoreTimeFormat.selecting(before, time.getZone())
                    + "'.\n")
            + (after == Long.MAX_VALUE
                ? ""
                : "The nearest later time is '"
                    + RestoreTimeFormat.selecting(after, time.getZone())
                    + "'.\n")
            + "`gamut backup list "
            + backups.storage().location()
            + "` shows the recoverable time ranges.");
  }

  /// Returns the windows that all requested tables have in common.
  private List<Window> windows(RestorableTimeRanges all) {
    if (tables == null) {
      return all.ofCluster();
    }
    List<Window> common = List.of(new Window(Long.MIN_VALUE, Long.MAX_VALUE));
    for (String table : tables) {
      List<Window> own = all.byTable().getOrDefault(table, List.of());
      common =
          common.stream()
              .flatMap(
                  one ->
                      own.stream()
                          .map(
                              other ->
                                  new Window(
                                      Math.max(one.fromMillis(), other.fromMillis()),
                                      Math.min(one.toMillis(), other.toMillis()))))
              .filter(window -> window.fromMillis() <= window.toMillis())
              .toList();
    }
    return common;
  }
}
