package dev.gamut.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.SavedTables;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.backup.KeyOptions;
import dev.gamut.cli.backup.TimeOption;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.sql.Source;
import dev.gamut.sql.TableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens the [Source] that the options of `gamut sql` select.
final class Sources {
  private Sources() {}

  static Source ofCluster(ConnectionOptions connection) throws IOException, InterruptedException {
    TcpClient client = connection.open();
    return new Source() {
      // The definitions that tables() last returned.
      private List<Table> tables = List.of();

      @Override
      public List<String> tables() throws InterruptedException {
        tables = ClusterSnapshot.all(client.catalog(connection.timeoutNanos()));
        return tables.stream().map(Table::name).toList();
      }

      @Override
      public List<String> read(Map<String, TableFile> files)
          throws IOException, InterruptedException {
        List<Table> named =
            tables.stream().filter(table -> files.containsKey(table.name())).toList();
        try (ClusterSnapshot reader = new ClusterSnapshot(connection.calls(client))) {
          reader.open(named);
          for (Table table : named) {
            TableFile file = requireNonNull(files.get(table.name()));
            for (ClusterSnapshot.Part part : reader.parts(table)) {
              part.read(
                  row -> {
                    for (Item.Sibling sibling : row.item().siblings()) {
                      try {
                        file.add(row.key(), sibling.value());
                      } catch (IOException e) {
                        throw new UncheckedIOException(e);
                      }
                    }
                  });
            }
          }
          return reader.missing();
        }
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  /// @param id the start of a backup's id; null to choose the backup for each query
  /// @param cluster the value of `--source`, or null
  static Source ofBackup(
      String location,
      KeyOptions key,
      @Nullable String id,
      TimeOption at,
      @Nullable String cluster,
      Consumer<String> progress)
      throws IOException {
    ZonedDateTime time = at.time();
    SavedTables saved =
        new SavedTables(key.open(location, BackupStorage.Access.READ, progress), id, time, cluster);
    return new Source() {
      @Override
      public List<String> tables() {
        return saved.names();
      }

      @Override
      public List<String> read(Map<String, TableFile> files) throws IOException {
        BackupSelector.Selection backup = saved.select(files.keySet());
        backup.skipped().forEach(progress);
        if (backup.isPoint()) {
          progress.accept("reading " + at.describe(backup));
        } else if (!backup.skipped().isEmpty()) {
          progress.accept("reading backup " + backup.id() + "; --backup-id selects another");
        }
        for (Map.Entry<String, TableFile> each : files.entrySet()) {
          saved.read(backup, each.getKey(), each.getValue()::add);
        }
        List<String> missing = new ArrayList<>(backup.missing());
        if (backup.isOutdated()) {
          missing.add("the writes after " + backup.id());
        }
        return missing;
      }

      @Override
      public void close() throws IOException {
        saved.close();
      }
    };
  }
}
