package dev.gamut.backup.repository;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.item.ExportLineWriter;
import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Bytes;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reaches a restore point from an older base backup if a chunk of the newer one turns out to be
/// missing or damaged. Every usable base gives the same items, see [Archive]. Used by one thread.
public final class BaseBackupFallback {
  private final BackupManifestStore backups;
  private final Consumer<String> progress;
  private final Set<String> damaged = new HashSet<>();

  /// Receives the items of a table.
  public interface Reader {
    /// @param line the item as `gamut export` writes it
    void take(ExportedItem item, Bytes line) throws IOException;
  }

  /// Work that reads a backup or restore point.
  public interface Work<T> {
    T run(Selection selection) throws IOException, InterruptedException;
  }

  /// @param progress is told of each fallback
  public BaseBackupFallback(BackupManifestStore backups, Consumer<String> progress) {
    this.backups = backups;
    this.progress = progress;
  }

  /// Runs some work, and repeats it from an older base whenever it fails because of a chunk.
  public <T> T run(Selection first, Work<T> work) throws IOException, InterruptedException {
    for (Selection selection = first; ; ) {
      try {
        return work.run(selection);
      } catch (BackupException failure) {
        selection = after(failure, selection);
      }
    }
  }

  /// Reads each item of a selected table once, in key order. Hidden values are omitted.
  public void read(Selection first, String name, Reader reader) throws IOException {
    ExportedItem last = null;
    for (Selection selection = first; ; ) {
      TableBackup table = requireNonNull(selection.manifest().table(name), name);
      Bytes read = last == null ? null : last.key().encodedKey(table.spec().partitionBy());
      try (BackupItemReader items =
          BackupItemReader.open(new BackupChunkReader(backups.storage()), table, _ -> {})) {
        for (BackupItemReader.Batch batch = items.next(); batch != null; batch = items.next()) {
          for (int i = 0; i < batch.items().size(); i++) {
            ExportedItem item = batch.items().get(i);
            if (read == null
                || item.key().encodedKey(table.spec().partitionBy()).compareTo(read) > 0) {
              deliver(item, batch.lines().get(i), table.spec(), selection, reader);
              last = item;
            }
          }
        }
        return;
      } catch (BackupException failure) {
        selection = after(failure, selection);
      }
    }
  }

  private static void deliver(
      ExportedItem item, Bytes line, TableSpec table, Selection selection, Reader reader)
      throws IOException {
    if (item.values().size() > 1 && ItemConversion.hidesValues(table)) {
      ExportedItem winner = item.winnerAt(selection.manifest().timeMillis());
      reader.take(
          winner, Bytes.utf8(ExportLineWriter.ofBackup(winner.toRow(), table.ttlMillis() > 0)));
    } else {
      reader.take(item, line);
    }
  }

  /// Returns the same restore point, built on backups that need none of the files that have failed.
  ///
  /// @throws BackupException the given failure, if there are no such backups
  public Selection after(BackupException failure, Selection selection) throws IOException {
    String file = failure.file();
    if (file == null || !selection.isPoint()) {
      throw failure;
    }
    boolean isNew = damaged.add(file);
    List<Saved> intact = bases(selection).stream().map(this::withoutDamagedTables).toList();
    Manifest other = isNew ? resolve(selection, intact) : null;
    if (other == null) {
      throw failure.adding(alternatives(selection, intact));
    }
    progress.accept(failure.text() + "; reaching the same restore point from an older backup");
    Selection repaired = selection;
    for (TableBackup table : selection.manifest().tables()) {
      // The other tables keep their bases, on which the progress of a restore depends.
      if (isDamaged(other.with(List.of(table)))) {
        repaired = with(repaired, requireNonNull(other.table(table.name())));
      }
    }
    return repaired;
  }

  /// Returns the same restore point, with one table built on the newest base that gives an accepted
  /// result. If no base does, the selection is unchanged.
  public Selection rebased(Selection selection, String name, Predicate<TableBackup> isAccepted)
      throws IOException {
    List<Saved> bases = selection.isPoint() ? bases(selection) : List.of();
    for (int count = bases.size(); count > 0; count--) {
      for (Archive archive : Archive.of(backups, bases.subList(0, count))) {
        try {
          Manifest other = archive.resolve(archive.read(selection.id()), List.of(name));
          TableBackup table = other.table(name);
          if (table != null && isAccepted.test(table)) {
            return with(selection, table);
          }
        } catch (BackupException _) {
          // This base lacks some of the points that follow it.
        }
      }
    }
    return selection;
  }

  private List<Saved> bases(Selection selection) throws IOException {
    String archive = selection.manifest().lineage().archive();
    return backups.inventory().readable().stream()
        .filter(each -> each.manifest().lineage().archive().equals(archive))
        .toList();
  }

  private static Selection with(Selection selection, TableBackup table) {
    Manifest manifest = selection.manifest();
    return new Selection(
        selection.id(),
        manifest.with(
            manifest.tables().stream()
                .map(each -> each.name().equals(table.name()) ? table : each)
                .toList()),
        selection.missing(),
        selection.skipped(),
        selection.startedMillis(),
        selection.isOutdated());
  }

  private Saved withoutDamagedTables(Saved backup) {
    Manifest manifest = backup.manifest();
    return new Saved(
        backup.id(),
        manifest.with(
            manifest.tables().stream()
                .filter(table -> !isDamaged(manifest.with(List.of(table))))
                .toList()));
  }

  private boolean isDamaged(Manifest manifest) {
    return manifest.chunks().stream().anyMatch(chunk -> damaged.contains(chunk.file()));
  }

  private @Nullable Manifest resolve(Selection selection, List<Saved> intact) throws IOException {
    Manifest first = selection.manifest();
    for (Archive archive : Archive.of(backups, intact)) {
      try {
        Manifest other = archive.resolve(archive.read(selection.id()), first.tableNames());
        return other.missing().equals(first.missing()) && !isDamaged(other) ? other : null;
      } catch (BackupException _) {
        // The older base lacks some of the points that follow it.
      }
    }
    return null;
  }

  private static String alternatives(Selection selection, List<Saved> intact) {
    List<String> tables = selection.manifest().tableNames();
    return "This restore point cannot be read without that file. To use another, add --at TIME."
        + intact.reversed().stream()
            .filter(each -> each.manifest().tableNames().containsAll(tables))
            .filter(each -> each.manifest().missing(tables).isEmpty())
            .findFirst()
            .map(each -> " The last backup that does not need it has the id " + each.id())
            .orElse("");
  }
}
