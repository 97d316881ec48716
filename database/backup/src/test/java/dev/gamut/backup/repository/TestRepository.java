package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// A backup repository in memory, with a clock that only the test advances. Backups write to it
/// from several threads.
public final class TestRepository {
  public static final ClusterLineage CLUSTER = new ClusterLineage("a", "1", List.of());

  public final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();
  public final BackupManifestStore backups = new BackupManifestStore(storage((_, _) -> {}));
  private final Map<String, Long> written = new ConcurrentHashMap<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  final InstantSource clock = () -> now;

  /// Runs before each operation on the storage.
  public interface Hook {
    void before(String operation, String name) throws IOException;
  }

  void advance(Duration duration) {
    now = now.plus(duration);
  }

  /// Adds a backup of the cluster. See [#backUp(BackupStorage, Lineage, boolean, String...)].
  String backUp(String... tables) throws IOException {
    return backUp(CLUSTER, tables);
  }

  String backUp(ClusterLineage lineage, String... tables) throws IOException {
    return backUp(backups.storage(), lineage, true, tables);
  }

  public String backUpTables(String... tables) throws IOException {
    return backUp(backups.storage(), CLUSTER, false, tables);
  }

  /// @param tables `name=line` for a complete table, `name~line` for a partial one, and `name~` for
  ///   a missing one
  public String backUp(
      BackupStorage storage, ClusterLineage lineage, boolean isOfCluster, String... tables)
      throws IOException {
    advance(Duration.ofSeconds(1));
    long cut = now.toEpochMilli();
    List<Manifest> history = BackupWriter.history(new BackupManifestStore(storage), lineage, true);
    try (BackupWriter writer =
        BackupWriter.open(storage, history, ChunkWriter.Verify.checksum, clock)) {
      List<TableBackup> saved = new ArrayList<>();
      for (String table : tables) {
        saved.add(save(table, writer.chunks()));
      }
      Manifest.Numbers numbers = new Manifest.Numbers(1, 1);
      return writer.commit(
          new Manifest(
              lineage, "0.5.0", cut, isOfCluster, numbers, List.of(), saved, List.of(), List.of()));
    }
  }

  private static TableBackup save(String table, ChunkWriter chunks) throws IOException {
    String[] parts = table.split("[=~]", -1);
    List<Region> regions =
        parts[1].isEmpty()
            ? List.of()
            : List.of(
                chunks.store("0", parts[1].lines().toList(), chunks.earlierRegions(parts[0])));
    List<String> reasons = table.contains("~") ? List.of("n3 is down") : List.of();
    TableSpec spec = TableSpec.consensus(parts[0]).forNodes(1);
    return new TableBackup(spec, List.of(), regions, reasons, null, SavedFences.NONE);
  }

  /// Returns the lineage of a new cluster after `restore --cluster` from a backup.
  ClusterLineage restored(String id, String cluster) throws IOException {
    return ClusterLineage.parse(
        cluster, "2".repeat(16), ClusterLineage.flagAfterRestoring(id, backups.read(id)).value());
  }

  PruneRun.Plan prune(int keep) throws IOException {
    return prune(backups.storage(), new BackupRetentionPolicy.Policy(keep, Set.of(), Set.of()));
  }

  PruneRun.Plan prune(BackupStorage storage, BackupRetentionPolicy.Policy policy)
      throws IOException {
    return new PruneRun(new BackupManifestStore(storage), policy, _ -> {}).run(clock);
  }

  /// Returns the lines of all tables of a backup.
  ///
  /// @throws BackupException if it is damaged
  List<String> lines(String id) throws IOException {
    List<String> lines = new ArrayList<>();
    for (TableBackup table : backups.read(id).tables()) {
      for (Region region : table.regions()) {
        lines.addAll(new BackupChunkReader(backups.storage()).lines(region));
      }
    }
    return lines;
  }

  /// Returns the file name of the first chunk of a backup.
  public String firstChunk(String id) throws IOException {
    return backups.read(id).chunks().iterator().next().file();
  }

  public void flipBit(String name) throws IOException {
    byte[] bytes = backups.storage().read(name);
    bytes[bytes.length / 2] ^= 1;
    files.put(name, bytes);
  }

  /// Returns a view of the repository for one command.
  public BackupStorage storage(Hook hook) {
    return new Memory(hook);
  }

  private final class Memory implements BackupStorage {
    private final Hook hook;

    Memory(Hook hook) {
      this.hook = hook;
    }

    @Override
    public String location() {
      return "memory";
    }

    @Override
    public byte[] read(String name) throws IOException {
      hook.before("read", name);
      byte[] bytes = files.get(name);
      if (bytes == null) {
        throw new NoSuchFileException(name);
      }
      return bytes.clone();
    }

    @Override
    public void write(String name, byte[] bytes) throws IOException {
      hook.before("write", name);
      byte[] stored = bytes.clone();
      if (name.startsWith(RepositoryLayout.LEASES)) {
        // Commands appear to run on different hosts.
        String lease = new String(bytes, StandardCharsets.UTF_8);
        stored = lease.replace("processSpace", "elsewhere").getBytes(StandardCharsets.UTF_8);
      }
      files.put(name, stored);
      // The clock of the storage is a day behind.
      written.put(name, now.minus(Duration.ofDays(1)).toEpochMilli());
    }

    @Override
    public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
      hook.before("list", directory);
      for (Map.Entry<String, byte[]> each : List.copyOf(files.subMap(from, to).entrySet())) {
        String name = each.getKey();
        if (name.startsWith(directory) && RepositoryLayout.isOwnFile(name)) {
          visitor.visit(new Stored(name, each.getValue().length, written.getOrDefault(name, 0L)));
        }
      }
    }

    @Override
    public void delete(String name) throws IOException {
      hook.before("delete", name);
      files.remove(name);
    }

    @Override
    public void sync(String directory) throws IOException {
      hook.before("sync", directory);
    }

    @Override
    public void close() {}
  }
}
