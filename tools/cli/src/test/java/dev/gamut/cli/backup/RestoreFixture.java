package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// An embedded cluster and commands that connect to it.
final class RestoreFixture implements AutoCloseable {
  final EmbeddedCluster cluster;

  RestoreFixture(EmbeddedConfig config) {
    cluster = Gamut.embedded(config);
  }

  Gamut client() {
    return cluster.client();
  }

  Run attempt(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", String.join(",", cluster.addresses())));
    return Run.gamut(all.toArray(String[]::new));
  }

  Run run(String... arguments) {
    Run run = attempt(arguments);
    assertEquals(0, run.exit(), run.err());
    return run;
  }

  List<String> tables() {
    return client().tables().stream().map(TableSpec::name).toList();
  }

  List<Table> unfinished() {
    return TableRestore.unfinished(client().catalog());
  }

  Map<String, String> items(String table) {
    Map<String, String> items = new TreeMap<>();
    // By default a scan of a leaderless table reads one replica, which may lag.
    boolean hasQuorums = client().table(table).spec().strategy().hasQuorums();
    ReadOptions options =
        hasQuorums ? ReadOptions.DEFAULT.at(Level.regular()) : ReadOptions.DEFAULT;
    for (Row row : client().table(table).scan().with(options)) {
      items.put(row.key().partitionKey().toUtf8(), row.text());
    }
    return items;
  }

  /// Runs an action while the last chunk of a table is missing from the newest backup.
  static void withoutLastChunk(String location, String table, Runnable action) {
    try {
      Path chunk = lastChunk(location, table);
      byte[] bytes = Files.readAllBytes(chunk);
      Files.delete(chunk);
      action.run();
      Files.write(chunk, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path lastChunk(String location, String table) throws IOException {
    try (BackupManifestStore backups =
        BackupManifestStore.open(location, BackupStorage.Access.READ, null, _ -> {})) {
      Manifest manifest = backups.read(backups.ids().getLast());
      var regions = Objects.requireNonNull(manifest.table(table)).regions();
      return Path.of(location, regions.getLast().chunks().getLast().file());
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
