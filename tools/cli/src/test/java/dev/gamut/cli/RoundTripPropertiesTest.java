package dev.gamut.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Bytes;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableCopy;
import dev.gamut.model.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Properties of generated tables: `select *` equals a scan, and backup then restore is the
/// identity. `-Dseed=N` replays one seed, and `-Dseeds=N` runs the first N.
@Tag("slow")
final class RoundTripPropertiesTest {
  private static final EmbeddedConfig CLUSTER =
      EmbeddedConfig.inMemory().withSites("eu", "us", "asia");

  @TempDir private Path directory = Path.of("replaced");

  /// One value of an item, without its version, which a restore does not preserve.
  private record Stored(Key key, Value value, long deadlineMillis) {
    @Override
    public String toString() {
      return List.of(
              base64(key.partitionKey()), base64(key.sortKey()), value.kind(), deadlineMillis)
          + base64(value.bytes());
    }

    private static String base64(Bytes bytes) {
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
  }

  @TestFactory
  Stream<DynamicTest> sqlAndBackupsPreserveGeneratedTables() {
    Long only = Long.getLong("seed");
    LongStream seeds =
        only == null ? LongStream.rangeClosed(1, Long.getLong("seeds", 1)) : LongStream.of(only);
    return seeds.mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> check(seed)));
  }

  private void check(long seed) {
    String backups = directory.resolve("backups-" + seed).toString();
    try (EmbeddedCluster source = Gamut.embedded(CLUSTER);
        EmbeddedCluster target = Gamut.embedded(CLUSTER)) {
      List<String> tables = TableGenerator.createTables(source.client(), seed);
      run(source, "backup", backups);
      for (String table : tables) {
        checkSql(source, table, backups);
      }
      run(target, "restore", backups, "--cluster");
      for (String table : tables) {
        assertEquals(definition(source, table), definition(target, table));
        assertSameRows(scan(source, table), scan(target, table), "restored " + table);
      }
      String table = tables.get(Math.floorMod(seed, tables.size()));
      run(source, "restore", backups, table, "--as", "copy");
      assertSameRows(scan(source, table), scan(source, "copy"), "copy of " + table);
    }
  }

  private void checkSql(EmbeddedCluster cluster, String table, String backups) {
    List<String> scanned =
        scan(cluster, table).stream()
            .map(each -> SqlRows.ofItem(each.key(), each.value()))
            .toList();
    String query = "select * from \"" + table + "\"";
    assertSameRows(scanned, rows(cluster, query), table);
    // The second query covers both the backup as a source and Parquet as a format.
    String file = directory.resolve("rows.parquet").toString();
    run(cluster, "sql", query, "--backup", backups, "--to", file);
    assertSameRows(
        scanned, rows(cluster, "from '" + file + "'"), table + " from backup to Parquet");
  }

  private static List<String> rows(EmbeddedCluster cluster, String query) {
    return run(cluster, "sql", query, "--output", "json").lines().map(SqlRows::ofLine).toList();
  }

  private static List<Stored> scan(EmbeddedCluster cluster, String table) {
    List<Stored> values = new ArrayList<>();
    Table scanned = cluster.client().table(table);
    // By default a scan of a table with quorums reads one replica, which may lag.
    ReadOptions options =
        scanned.spec().strategy().hasQuorums()
            ? ReadOptions.DEFAULT.quorum(scanned.spec().quorums().read())
            : ReadOptions.DEFAULT;
    for (Row row : scanned.scan().with(options)) {
      for (Item.Sibling sibling : row.siblings()) {
        values.add(new Stored(row.key(), sibling.value(), sibling.deadlineMillis()));
      }
    }
    assertFalse(values.isEmpty(), table + " is empty");
    return values;
  }

  private static List<Object> definition(EmbeddedCluster cluster, String name) {
    var table = requireNonNull(cluster.client().catalog().tables().get(name), name);
    return List.of(
        TableCopy.forNew(table.spec()),
        table.indexes().stream().map(index -> index.name() + index.fields()).toList());
  }

  /// Compares multisets, and reports one row of each difference.
  private static <T> void assertSameRows(List<T> expected, List<T> actual, String what) {
    List<T> missing = new ArrayList<>(expected);
    List<T> unexpected = actual.stream().filter(row -> !missing.remove(row)).toList();
    assertEquals(missing.stream().findFirst(), unexpected.stream().findFirst(), what);
  }

  private static String run(EmbeddedCluster cluster, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", cluster.addresses().getFirst()));
    Run run = Run.gamut(all.toArray(String[]::new));
    assertEquals(0, run.exit(), all + "\n" + run.err());
    return run.out();
  }
}
