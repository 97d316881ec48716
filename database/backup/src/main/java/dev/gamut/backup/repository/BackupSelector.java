package dev.gamut.backup.repository;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Backups.Saved;
import dev.gamut.backup.storage.Layout;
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
  /// @param skipped for display: each newer backup that was not chosen, and why
  /// @param startedMillis see [RestorePoint#startedMillis]; 0 for a backup
  public record Selection(
      String id,
      Manifest manifest,
      List<String> missing,
      List<String> skipped,
      long startedMillis) {
    public boolean isPoint() {
      return startedMillis > 0;
    }
  }

  private final Backups backups;
  private final @Nullable String id;
  private final @Nullable ZonedDateTime at;
  private final Incomplete incomplete;

  /// @param id the beginning of a backup's id; null to choose one
  public BackupSelector(Backups backups, @Nullable String id, Incomplete incomplete) {
    this(backups, id, null, incomplete);
  }

  /// @param id the beginning of a backup's id, or the id of a restore point; null to choose one
  /// @param at the time to recover; null for the newest state
  public BackupSelector(
      Backups backups, @Nullable String id, @Nullable ZonedDateTime at, Incomplete incomplete) {
    if (id != null && at != null) {
      throw BackupException.usage(
          "both a backup and a time are specified", "Specify only one of them.");
    }
    this.at = at;
    this.backups = backups;
    this.id = id;
    this.incomplete = incomplete;
  }

  /// Chooses a backup of a whole cluster. One without tables is chosen only if none has tables.
  public Selection forCluster() throws IOException {
    return select(null, null);
  }

  /// Chooses a backup that contains all the named tables.
  ///
  /// @param reader the cluster that the command is connected to, whose own history is preferred
  public Selection forTables(Collection<String> tables, @Nullable Lineage reader)
      throws IOException {
    return select(tables, reader);
  }

  /// Returns whether an id is that of a backup or a restore point.
  public static boolean exists(Backups backups, String id) throws IOException {
    return backups.ids().contains(id) || archiveWith(backups, id) != null;
  }

  private static @Nullable Archive archiveWith(Backups backups, String point) throws IOException {
    if (Layout.millis(point) == 0 || backups.ids().contains(point)) {
      return null;
    }
    for (Archive archive : Archive.of(backups, backups.outlines().readable())) {
      if (archive.has(point)) {
        return archive;
      }
    }
    return null;
  }

  private Selection select(@Nullable Collection<String> tables, @Nullable Lineage reader)
      throws IOException {
    boolean allowsIncomplete = incomplete == Incomplete.ALLOW;
    Archive named = id == null ? null : archiveWith(backups, id);
    if (id != null && named != null) {
      return new PointSelector(List.of(named), tables, reader, incomplete != Incomplete.REJECT)
          .withId(named, id);
    }
    Backups.Inventory inventory = inventory();
    List<Archive> archives = id == null ? Archive.of(backups, inventory.readable()) : List.of();
    PointSelector points = new PointSelector(archives, tables, reader, allowsIncomplete);
    if (at != null) {
      return points.at(at, backups);
    }
    boolean isInBackup =
        tables == null
            || inventory.readable().stream()
                .anyMatch(each -> each.manifest().tableNames().containsAll(tables));
    Selection renamed = isInBackup ? null : points.latest(null);
    if (renamed != null) {
      return renamed;
    }
    Selection backup =
        tables == null ? backupOfCluster(inventory) : backupOfTables(inventory, tables, reader);
    try {
      return requireNonNullElse(points.latest(backup.manifest()), backup);
    } catch (BackupException failure) {
      throw failure.adding(
          "To use an earlier restore point, add --at TIME. To use the last backup, specify its"
              + " id: "
              + backup.id());
    }
  }

  private Selection backupOfCluster(Backups.Inventory inventory) throws IOException {
    List<Saved> candidates =
        inventory.readable().stream()
            .filter(each -> id != null || each.manifest().isOfCluster())
            .toList();
    List<Saved> withTables =
        candidates.stream().filter(each -> !each.manifest().tables().isEmpty()).toList();
    if (candidates.isEmpty()) {
      requireReadable(inventory, "");
      throw BackupException.refused(
          "there is no backup of all tables in " + backups.storage().location(),
          backups.listHint());
    }
    return choose(inventory, withTables.isEmpty() ? candidates : withTables, Manifest::missing);
  }

  private Selection backupOfTables(
      Backups.Inventory inventory, Collection<String> tables, @Nullable Lineage reader)
      throws IOException {
    List<Saved> candidates =
        inventory.readable().stream()
            .filter(each -> each.manifest().tableNames().containsAll(tables))
            .toList();
    if (candidates.isEmpty()) {
      requireReadable(inventory, "");
      throw notFound(tables, inventory);
    }
    List<Saved> own =
        candidates.stream()
            .filter(each -> reader != null && reader.descendsFrom(each.id(), each.manifest()))
            .toList();
    return choose(
        inventory, own.isEmpty() ? candidates : own, manifest -> manifest.missing(tables));
  }

  /// Returns the names of the tables in the backups that can be chosen.
  Set<String> tableNames() throws IOException {
    Archive named = id == null ? null : archiveWith(backups, id);
    if (id != null && named != null) {
      return new TreeSet<>(named.read(id).manifest().tableNames());
    }
    Backups.Inventory inventory = inventory();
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

  private static Set<String> tableNames(Backups.Inventory inventory) {
    Set<String> names = new TreeSet<>();
    inventory.readable().forEach(each -> names.addAll(each.manifest().tableNames()));
    return names;
  }

  private Backups.Inventory inventory() throws IOException {
    if (id == null) {
      return backups.outlines();
    }
    String only = backups.resolve(id);
    return new Backups.Inventory(
        List.of(only), List.of(new Saved(only, backups.read(only))), Map.of());
  }

  private Selection choose(
      Backups.Inventory inventory, List<Saved> candidates, Function<Manifest, List<String>> missing)
      throws IOException {
    requireOneHistory(candidates);
    List<Saved> complete =
        candidates.stream().filter(each -> missing.apply(each.manifest()).isEmpty()).toList();
    Saved chosen =
        incomplete == Incomplete.ALLOW || complete.isEmpty()
            ? candidates.getLast()
            : complete.getLast();
    requireReadable(inventory, chosen.id());
    List<String> lacks = missing.apply(chosen.manifest());
    if (incomplete == Incomplete.REJECT && !lacks.isEmpty()) {
      throw BackupException.refused(
          Text.format("backup %s is incomplete: %s", chosen.id(), String.join("; ", lacks)),
          "Add --allow-incomplete to restore what it contains. " + backups.listHint());
    }
    List<String> skipped = new ArrayList<>();
    for (Saved each : inventory.readable()) {
      if (each.id().compareTo(chosen.id()) > 0) {
        String why =
            candidates.contains(each)
                ? "it is incomplete: " + String.join("; ", missing.apply(each.manifest()))
                : isSameCluster(chosen, each)
                    ? "it does not contain the requested tables"
                    : "it belongs to cluster " + each.manifest().lineage().label();
        skipped.add("skipped the newer backup " + each.id() + ": " + why);
      }
    }
    Manifest whole = id == null ? backups.read(chosen.id()) : chosen.manifest();
    return new Selection(chosen.id(), whole, lacks, skipped, 0);
  }

  /// Fails if the candidates come from unrelated clusters, or from clusters that ran side by side,
  /// such as production and a copy restored from it.
  private void requireOneHistory(List<Saved> candidates) {
    List<Saved> newestByCluster = new ArrayList<>();
    Saved previous = candidates.getFirst();
    boolean isAmbiguous = false;
    for (Saved each : candidates) {
      boolean isKnown = newestByCluster.removeIf(other -> isSameCluster(each, other));
      if (!isSameCluster(each, previous)) {
        isAmbiguous |=
            isKnown || !each.manifest().lineage().isRelatedTo(previous.manifest().lineage());
      }
      newestByCluster.add(each);
      previous = each;
    }
    if (isAmbiguous) {
      StringBuilder remedy = new StringBuilder("Specify a backup by its id. The newest of each:");
      for (Saved each : newestByCluster) {
        remedy.append(
            Text.format(
                "\n  %s  cluster %s, %s, %,d items",
                each.id(),
                each.manifest().lineage().label(),
                Text.count(each.manifest().tables().size(), "table"),
                each.manifest().items()));
      }
      throw BackupException.refused(
          Text.format(
              "%s contains backups of %d clusters",
              backups.storage().location(), newestByCluster.size()),
          remedy.toString());
    }
  }

  private static boolean isSameCluster(Saved one, Saved other) {
    Lineage first = one.manifest().lineage();
    Lineage second = other.manifest().lineage();
    return first.continues(second) || second.continues(first);
  }

  /// Fails if a backup after the given one cannot be read: it might have been the right choice.
  private void requireReadable(Backups.Inventory inventory, String after) {
    for (String each : inventory.ids().reversed()) {
      BackupException unreadable = inventory.unreadable().get(each);
      if (unreadable != null && each.compareTo(after) > 0) {
        throw unreadable.adding("To use an older backup, specify its id. " + backups.listHint());
      }
    }
  }

  private BackupException notFound(Collection<String> tables, Backups.Inventory inventory) {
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
