package dev.gamut.backup.repository;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Bytes;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the tables in a backup repository without restoring them.
public final class SavedTables implements AutoCloseable {
  private final Backups backups;
  private final BackupSelector selector;
  private final List<String> names;

  private SavedTables(Backups backups, @Nullable String id) throws IOException {
    this.backups = backups;
    this.selector = new BackupSelector(backups, id, Incomplete.AS_LAST_RESORT);
    this.names = List.copyOf(selector.tableNames());
  }

  /// Receives the items of a table.
  public interface Reader {
    void take(ExportedItem item) throws IOException;
  }

  /// @param id the beginning of a backup's id; null to choose a backup for each [#select]
  public static SavedTables open(String location, @Nullable String id, Consumer<String> progress)
      throws IOException {
    Backups backups = Backups.open(location, BackupStorage.Access.READ, progress);
    try {
      return new SavedTables(backups, id);
    } catch (IOException | RuntimeException e) {
      backups.close();
      throw e;
    }
  }

  /// Returns the names of the tables that can be selected.
  public List<String> names() {
    return names;
  }

  /// Returns the newest backup in which all the given tables are complete, or else the newest that
  /// contains them.
  public Backup select(Collection<String> tables) throws IOException {
    return new Backup(selector.forTables(tables, null), new Pieces(backups.storage()));
  }

  /// One backup, chosen for some tables.
  public static final class Backup {
    private final Selection selection;
    private final Pieces pieces;

    private Backup(Selection selection, Pieces pieces) {
      this.selection = selection;
      this.pieces = pieces;
    }

    public String id() {
      return selection.id();
    }

    /// Returns what the backup lacks of the selected tables, for display.
    public List<String> missing() {
      return selection.missing();
    }

    /// Returns a note for each newer backup that was not chosen.
    public List<String> skipped() {
      return selection.skipped();
    }

    /// Reads one of the selected tables.
    public void read(String table, Reader each) throws IOException {
      TableBackup saved = Objects.requireNonNull(selection.manifest().table(table), table);
      for (Region region : saved.regions()) {
        for (String line : pieces.lines(region)) {
          ExportedItem item = ExportedItem.parse(Bytes.utf8(line));
          if (item == null) {
            throw Backups.damaged(region.pieces().getLast().file(), "a line is not an item");
          }
          each.take(item);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    backups.close();
  }
}
