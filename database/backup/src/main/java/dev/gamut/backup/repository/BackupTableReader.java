package dev.gamut.backup.repository;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the tables in a backup repository without restoring them.
public final class BackupTableReader implements AutoCloseable {
  private final BackupManifestStore backups;
  private final BackupSelector selector;
  private final List<String> names;

  /// Receives the items of a table.
  public interface Reader {
    void take(ExportedItem item) throws IOException;
  }

  /// Takes ownership of a repository, and closes it if this fails.
  ///
  /// @param id the beginning of a backup's id; null to choose a backup for each [#select]
  /// @param at the time to read; null for the newest state
  public BackupTableReader(
      BackupManifestStore backups, @Nullable String id, @Nullable ZonedDateTime at)
      throws IOException {
    this(backups, id, at, null);
  }

  /// Takes ownership of a repository, and reads the history of one of its clusters.
  ///
  /// @param source see [BackupSelector#withSource]
  public BackupTableReader(
      BackupManifestStore backups,
      @Nullable String id,
      @Nullable ZonedDateTime at,
      @Nullable String source)
      throws IOException {
    this.backups = backups;
    try {
      this.selector =
          new BackupSelector(backups, id, at, Incomplete.AS_LAST_RESORT).withSource(source);
      this.names = List.copyOf(selector.tableNames());
    } catch (IOException | RuntimeException e) {
      backups.close();
      throw e;
    }
  }

  /// Returns the names of the tables that can be selected.
  public List<String> names() {
    return names;
  }

  /// Returns the newest backup or restore point in which all the given tables are complete, or else
  /// the newest backup that contains them.
  public Selection select(Collection<String> tables) throws IOException {
    return selector.forTables(tables, null);
  }

  /// Reads one of the selected tables.
  public void read(Selection selection, String table, Reader each) throws IOException {
    // An item is tracked as deleted only some time after it has expired.
    long millis = selection.manifest().timeMillis();
    new BaseBackupFallback(backups, _ -> {})
        .read(
            selection,
            table,
            (item, _) -> {
              ExportedItem unexpired = item.at(millis);
              if (!unexpired.values().isEmpty()) {
                each.take(unexpired);
              }
            });
  }

  @Override
  public void close() throws IOException {
    backups.close();
  }
}
