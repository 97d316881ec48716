package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.ArchiveCheck;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupItemReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.BackupRetentionPolicy;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorableTimeRanges;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.Key;
import dev.gamut.simulation.backup.BackupWriteHistory.Period;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks that every backup and restore point that was reported is readable for as long as the
/// retention policy requires, with contents that the history permits.
final class RepositoryChecks {
  /// The archiver never uses a time twice, so its clock can be slightly ahead.
  private static final long ARCHIVER_AHEAD_MILLIS = 10;

  private final BackupManifestStore backups;
  private final BackupWriteHistory history;
  private final Map<String, Manifest> manifests = new TreeMap<>();
  private final Map<String, Period> reported = new TreeMap<>();

  /// The start of each reported restore point, by its time.
  private final NavigableMap<Long, Long> points = new TreeMap<>();

  private long lastReportedMillis;

  /// The time before which the schedule may delete what later times do not need.
  private final LongSupplier horizon;

  /// Deletes at least as much as any manual prune so far.
  private BackupRetentionPolicy.Policy policy =
      new BackupRetentionPolicy.Policy(Integer.MAX_VALUE, Set.of(), Set.of());

  private interface Check {
    void run() throws IOException;
  }

  RepositoryChecks(
      SimulatedRepository repository, BackupWriteHistory history, LongSupplier horizon) {
    this.backups = repository.inspect();
    this.history = history;
    this.horizon = horizon;
  }

  void allow(BackupRetentionPolicy.Policy next) {
    Set<String> forgotten = new TreeSet<>(policy.forgottenTables());
    forgotten.addAll(next.forgottenTables());
    policy = new BackupRetentionPolicy.Policy(next.keep(), forgotten, Set.of());
  }

  /// Returns when the last reported restore point started, even if a prune may delete it.
  long lastReportedMillis() {
    return lastReportedMillis;
  }

  private long lastPointMillis() {
    return points.isEmpty() ? 0 : points.lastEntry().getValue();
  }

  @Override
  public String toString() {
    return reported.size() + " backups, " + points.size() + " restore points";
  }

  /// Throws an error, because commands and the schedule would retry after an exception.
  private static void require(Check check) {
    try {
      check.run();
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("a retained backup or restore point is readable: " + e, e);
    }
  }

  void backupReported(String id, Period period) {
    require(
        () -> {
          // A command that was paused after its commit can report a backup that has been replaced.
          if (!backups.ids().contains(id) && backups.ids().getLast().compareTo(id) > 0) {
            return;
          }
          reported.put(id, period);
          var _ = manifest(id);
          checkContents(withId(id));
        });
  }

  void pointReported(long millis) {
    require(
        () -> {
          if (millis == 0 || points.containsKey(millis)) {
            return;
          }
          lastReportedMillis = startOf(millis);
          if (isRetained(lastReportedMillis)) {
            Selection point = at(millis);
            points.put(millis, point.startedMillis());
            checkContents(point);
            checkDefault(point);
          }
        });
  }

  /// Checks what a restore of a table selects without a time, also right after a rename.
  private void checkDefault(Selection point) throws IOException {
    for (String name : point.manifest().tableNames()) {
      if (stored().stream()
          .map(each -> each.manifest().table(name))
          .allMatch(table -> table == null || table.isComplete())) {
        Selection latest =
            new BackupSelector(backups, null, Incomplete.REJECT).forTables(List.of(name), null);
        Invariant.check(
            latest.manifest().timeMillis() >= point.startedMillis() - ARCHIVER_AHEAD_MILLIS
                && latest.missing().isEmpty()
                && !(latest.isOutdated() && latest.skipped().isEmpty()),
            "the default for table %s is its newest state: %s, after %s",
            name,
            latest.id(),
            point.id());
      }
    }
  }

  /// Returns when the restore point with a time started, or that time if it has been deleted.
  private long startOf(long millis) throws IOException {
    for (Archive archive : Archive.of(backups, stored())) {
      for (String id : archive.ids(millis, millis + 1)) {
        return archive.read(id).startedMillis();
      }
    }
    return millis;
  }

  private Selection withId(String id) throws IOException {
    return new BackupSelector(backups, id, Incomplete.ALLOW).forCluster();
  }

  private Selection at(long millis) throws IOException {
    ZonedDateTime time = Instant.ofEpochMilli(millis).atZone(ZoneOffset.UTC);
    Selection point = new BackupSelector(backups, null, time, Incomplete.REJECT).forCluster();
    Invariant.check(
        point.manifest().timeMillis() == millis && point.missing().isEmpty(),
        "the time of a complete restore point selects it: %s, %s",
        time,
        point.id());
    return point;
  }

  /// Returns whether a restore point that started at this time must still exist.
  private boolean isRetained(long startedMillis) throws IOException {
    return startedMillis > horizon.getAsLong() - BackupStatus.GAP_MILLIS
        && stored().stream()
                .map(each -> each.manifest().link())
                .filter(
                    link ->
                        link != null
                            && link.readUntil().values().stream()
                                .anyMatch(each -> each >= startedMillis))
                .count()
            < policy.keep();
  }

  Period periodOf(Selection selection) {
    return selection.isPoint()
        ? new Period(
            selection.startedMillis() - ARCHIVER_AHEAD_MILLIS, selection.manifest().timeMillis())
        : requireNonNull(reported.get(selection.id()));
  }

  Selection lastBackup() throws IOException {
    return withId(backups.ids().getLast());
  }

  /// Returns a random backup or restore point that was reported and is retained, or null.
  @Nullable Selection draw(RandomSource random) throws IOException {
    var point =
        points.isEmpty()
            ? null
            : points.ceilingEntry(random.between(points.firstKey(), points.lastKey()));
    if (point != null && random.chance(0.6) && isRetained(point.getValue())) {
      return at(point.getKey());
    }
    List<String> ids = backups.ids().stream().filter(reported::containsKey).toList();
    return ids.isEmpty() ? null : withId(ids.get(random.below(ids.size())));
  }

  Map<Key, List<ValueWithExpiry>> read(Selection selection, String name) throws IOException {
    BackupSimulationData data = history.lastBinding(name).table.data;
    Map<Key, List<ValueWithExpiry>> items = new LinkedHashMap<>();
    new BaseBackupFallback(
            backups,
            line -> {
              throw new AssertionError(line);
            })
        .read(
            selection,
            name,
            (item, _) -> {
              List<ValueWithExpiry> values =
                  item.values().stream()
                      .flatMap(each -> data.writtenValues(each).stream())
                      .toList();
              Invariant.check(
                  items.put(item.key(), values) == null, "a backup has each key once: %s", item);
            });
    return items;
  }

  /// Returns the stored values that [#read] omits.
  Map<Key, List<ValueWithExpiry>> readHidden(Selection selection, String name) throws IOException {
    BackupSimulationData data = history.lastBinding(name).table.data;
    Map<Key, List<ValueWithExpiry>> shown = read(selection, name);
    Map<Key, List<ValueWithExpiry>> hidden = new LinkedHashMap<>();
    TableBackup table = requireNonNull(selection.manifest().table(name), name);
    try (var items =
        BackupItemReader.open(new BackupChunkReader(backups.storage()), table, _ -> {})) {
      for (var batch = items.next(); batch != null; batch = items.next()) {
        for (ExportedItem item : batch.items()) {
          List<ValueWithExpiry> visible = shown.getOrDefault(item.key(), List.of());
          hidden.put(
              item.key(),
              item.values().stream()
                  .flatMap(each -> data.writtenValues(each).stream())
                  .filter(each -> !visible.contains(each))
                  .toList());
        }
      }
    }
    return hidden;
  }

  private void checkContents(Selection selection) throws IOException {
    Manifest manifest = selection.manifest();
    Period period = periodOf(selection);
    Invariant.check(
        !manifest.isOfCluster()
            || manifest.tableNames().containsAll(history.namesThroughout(period)),
        "a backup has all tables: %s has %s",
        selection.id(),
        manifest.tableNames());
    Map<String, Map<Key, List<ValueWithExpiry>>> tables = new TreeMap<>();
    List<String> ofOneMoment = new ArrayList<>();
    long moment = period.fromMillis();
    for (TableBackup table : manifest.tables()) {
      if (table.isComplete() && history.names().contains(table.name())) {
        Map<Key, List<ValueWithExpiry>> items = read(selection, table.name());
        tables.put(table.name(), items);
        if (table.spec().strategy().ordersWrites() && table.spec().strategy().isReplicated()) {
          ofOneMoment.add(table.name());
          moment = Math.max(moment, history.latestStart(items));
        }
      }
    }
    for (var table : tables.entrySet()) {
      String violation =
          history.violation(
              table.getKey(),
              table.getValue(),
              ofOneMoment.contains(table.getKey())
                  ? new Period(moment, period.toMillis())
                  : period);
      Invariant.check(
          violation == null,
          "a backup has the preceding writes: %s, %s",
          selection.id(),
          String.valueOf(violation));
    }
  }

  /// Checks that only replaced backups were deleted, and that the others have their chunks.
  void checkRetention() {
    require(
        () -> {
          List<Saved> remaining = stored();
          Set<String> chunks = files(RepositoryLayout.CHUNKS);
          for (String id : reported.keySet()) {
            if (backups.ids().contains(id)) {
              manifest(id)
                  .chunks()
                  .forEach(
                      chunk ->
                          Invariant.check(
                              chunks.contains(chunk.file()),
                              "a retained backup has its chunks: %s",
                              id));
            } else {
              List<Manifest> newer =
                  remaining.stream()
                      .filter(other -> other.id().compareTo(id) > 0)
                      .map(Saved::manifest)
                      .toList();
              Invariant.check(
                  isReplaced(manifest(id), newer), "prune deletes only replaced backups: %s", id);
            }
          }
        });
  }

  private boolean isReplaced(Manifest deleted, List<Manifest> newer) {
    List<String> needed =
        deleted.tables().stream()
            .filter(TableBackup::isComplete)
            .map(TableBackup::name)
            .filter(name -> !policy.forgottenTables().contains(name))
            .toList();
    Predicate<Manifest> covers =
        each ->
            (each.isOfCluster() || !deleted.isOfCluster())
                && needed.stream()
                    .map(each::table)
                    .allMatch(table -> table != null && table.isComplete());
    return newer.stream().filter(covers).count() >= policy.keep()
        || newer.stream()
            .anyMatch(
                each ->
                    each.timeMillis() <= horizon.getAsLong()
                        && (covers.test(each) || (each.isOfCluster() && each.isComplete())));
  }

  /// Checks the whole repository, which must have a complete backup.
  void checkAll() {
    checkRetention();
    require(
        () -> {
          for (var point : points.entrySet()) {
            if (isRetained(point.getValue())) {
              checkContents(at(point.getKey()));
            }
          }
          for (Archive archive : Archive.of(backups, stored())) {
            checkArchive(archive);
          }
          Selection latest = new BackupSelector(backups, null, Incomplete.REJECT).forCluster();
          Invariant.check(
              latest.manifest().timeMillis() >= lastPointMillis(),
              "the default is the newest state: %s",
              latest.id());
        });
  }

  private void checkArchive(Archive archive) throws IOException {
    List<String> faults = ArchiveCheck.after(archive, archive.bases().getLast(), _ -> {}).faults();
    Invariant.check(faults.isEmpty(), "the archive is intact: %s", faults);
    RestorableTimeRanges windows = RestorableTimeRanges.of(archive);
    for (RestorableTimeRanges.Window window : windows.ofCluster()) {
      checkContents(at(window.fromMillis()));
      checkContents(at(window.toMillis()));
    }
    for (String id : archive.ids(0, Long.MAX_VALUE)) {
      if (!points.containsKey(RepositoryLayout.millis(id))
          && isRetained(archive.read(id).startedMillis())) {
        checkContents(withId(id));
      }
    }
  }

  /// Checks the result of a prune that keeps one backup and forgets all former tables.
  ///
  /// @param hasRemovedBase whether it has deleted a base backup, and therefore restore points
  void checkFreed(boolean hasRemovedBase) throws IOException {
    List<Saved> remaining = stored();
    Set<String> garbage = files(RepositoryLayout.CHUNKS);
    garbage.addAll(files(RepositoryLayout.LEASES));
    for (Saved each : remaining) {
      each.manifest().chunks().forEach(chunk -> garbage.remove(chunk.file()));
      if (each.manifest().link() == null && !each.equals(remaining.getLast())) {
        garbage.add(each.id());
      }
    }
    for (Archive archive : Archive.of(backups, remaining)) {
      List<Saved> bases = archive.bases();
      if (bases.getLast().manifest().isComplete()
          && bases
              .getLast()
              .manifest()
              .tableNames()
              .containsAll(remaining.getLast().manifest().tableNames())) {
        bases.subList(0, bases.size() - 1).forEach(each -> garbage.add(each.id()));
      }
      long first =
          bases.stream()
              .map(Archive::follows)
              .mapToLong(RepositoryLayout::millis)
              .min()
              .orElseThrow();
      archive.files(0, hasRemovedBase ? first : 0).forEach(file -> garbage.add(file.name()));
    }
    Invariant.check(garbage.isEmpty(), "prune deletes what is not needed: %s", garbage);
  }

  private List<Saved> stored() throws IOException {
    List<Saved> all = new ArrayList<>();
    for (String id : backups.ids()) {
      all.add(new Saved(id, manifest(id)));
    }
    return all;
  }

  private Manifest manifest(String id) throws IOException {
    if (!manifests.containsKey(id)) {
      manifests.put(id, backups.read(id));
    }
    return requireNonNull(manifests.get(id));
  }

  private Set<String> files(String directory) throws IOException {
    return new TreeSet<>(
        backups.storage().list(directory).stream().map(BackupStorage.Stored::name).toList());
  }
}
