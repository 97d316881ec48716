package dev.gamut.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupTableReader;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.backup.KeyOptions;
import dev.gamut.cli.backup.TimeOption;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.sql.DuckDbTableFile;
import dev.gamut.sql.SqlTableSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens the [SqlTableSource] that the options of `gamut sql` select.
final class Sources {
  private Sources() {}

  static SqlTableSource ofCluster(ConnectionOptions connection)
      throws IOException, InterruptedException {
    TcpClient client = connection.open();
    return new SqlTableSource() {
      // The definitions that tables() last returned.
      private List<Table> tables = List.of();

      @Override
      public List<String> tables() throws InterruptedException {
        tables = ClusterSnapshot.all(client.catalog(connection.timeoutNanos()));
        return tables.stream().map(Table::name).toList();
      }

      @Override
      public List<String> read(Map<String, DuckDbTableFile> files)
          throws IOException, InterruptedException {
        List<Table> named =
            tables.stream().filter(table -> files.containsKey(table.name())).toList();
        try (ClusterSnapshot reader = new ClusterSnapshot(connection.calls(client))) {
          reader.open(named);
          for (Table table : named) {
            DuckDbTableFile file = requireNonNull(files.get(table.name()));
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
  static SqlTableSource ofBackup(
      String location,
      KeyOptions key,
      @Nullable String id,
      TimeOption at,
      @Nullable String cluster,
      Consumer<String> progress)
      throws IOException {
    ZonedDateTime time = at.time();
    BackupTableReader saved =
        new BackupTableReader(
            key.open(location, BackupStorage.Access.READ, progress), id, time, cluster);
    return new SqlTableSource() {
      @Override
      public List<String> tables() {
        return saved.names();
      }

      @Override
      public List<String> read(Map<String, DuckDbTableFile> files) throws IOException {
        BackupSelector.Selection backup = saved.select(files.keySet());
        backup.skipped().forEach(progress);
        if (backup.isPoint()) {
          progress.accept("reading " + at.describe(backup));
        } else if (!backup.skipped().isEmpty()) {
          progress.accept("reading backup " + backup.id() + "; --backup-id selects another");
        }
        for (Map.Entry<String, DuckDbTableFile> each : files.entrySet()) {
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
