package dev.gamut.ycsb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import site.ycsb.ByteIterator;
import site.ycsb.DBException;
import site.ycsb.Status;
import site.ycsb.StringByteIterator;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GamutBindingTest {
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded();
    cluster.client().createTable(TableSpec.leaderless("leaderless").lastWriterWins());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static GamutBinding open(String table) throws DBException {
    Properties properties = new Properties();
    properties.setProperty("gamut.nodes", String.join(",", cluster.addresses()));
    properties.setProperty("gamut.partitions", "3");
    properties.setProperty("table", table);
    GamutBinding binding = new GamutBinding();
    binding.setProperties(properties);
    binding.init();
    return binding;
  }

  private static Map<String, ByteIterator> record(Map<String, String> fields) {
    return StringByteIterator.getByteIteratorMap(fields);
  }

  private static Map<String, String> read(
      GamutBinding binding, String table, @Nullable Set<String> fields) {
    Map<String, ByteIterator> result = new HashMap<>();
    assertEquals(Status.OK, binding.read(table, "user1", fields, result));
    return StringByteIterator.getStringMap(result);
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "leaderless"})
  void anUpdateKeepsTheOtherFieldsAndCreatesNoRecord(String table) throws DBException {
    GamutBinding binding = open(table);
    try {
      Map<String, String> update = Map.of("b", "\"quoted\\\177");
      assertEquals(Status.NOT_FOUND, binding.update(table, "user1", record(update)));
      assertEquals(Status.OK, binding.insert(table, "user1", record(Map.of("a", "1", "b", "2"))));
      assertEquals(Status.OK, binding.update(table, "user1", record(update)));
      assertEquals(Map.of("a", "1", "b", "\"quoted\\\177"), read(binding, table, null));
      assertEquals(update, read(binding, table, Set.of("b")));
      assertEquals(Status.OK, binding.delete(table, "user1"));
      assertEquals(Status.NOT_FOUND, binding.read(table, "user1", null, new HashMap<>()));
    } finally {
      binding.cleanup();
    }
  }

  @Test
  void aScanReturnsTheRequestedRecordsInKeyOrderAcrossPartitions() throws DBException {
    GamutBinding binding = open("scanned");
    try {
      for (int i = 9; i > 0; i--) {
        assertEquals(Status.OK, binding.insert("scanned", "user" + i, record(Map.of("n", "" + i))));
      }
      assertEquals("234567", scan(binding, "user2", 6));
      assertEquals("89", scan(binding, "user8", 100));
    } finally {
      binding.cleanup();
    }
  }

  @SuppressWarnings("JdkObsolete") // YCSB's interface requires a Vector.
  private static String scan(GamutBinding binding, String first, int count) {
    Vector<HashMap<String, ByteIterator>> result = new Vector<>();
    assertEquals(Status.OK, binding.scan("scanned", first, count, null, result));
    return result.stream().map(row -> String.valueOf(row.get("n"))).collect(Collectors.joining());
  }

  @Test
  void aFailedCallIsAStatusAndTheClientStaysOpenForOtherThreads() throws DBException {
    GamutBinding first = open("shared");
    GamutBinding second = open("shared");
    first.cleanup();
    try {
      Map<String, ByteIterator> record = record(Map.of("a", "1"));
      assertEquals(Status.ERROR, second.insert("missing", "user1", record));
      assertEquals(Status.OK, second.insert("shared", "user1", record));
      assertEquals(Map.of("a", "1"), read(second, "shared", null));
    } finally {
      second.cleanup();
    }
  }
}
