package dev.gamut.integration;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.User;
import dev.gamut.model.internal.LegacyClusterIdFlag;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What an earlier release stored is opened, and all of it found.
@Timeout(value = 180, unit = TimeUnit.SECONDS)
final class StoredDataTest {
  private static void unpack(String name, Path folder) throws IOException {
    InputStream resource = requireNonNull(StoredDataTest.class.getResourceAsStream(name));
    try (ZipInputStream zip = new ZipInputStream(resource)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = folder.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(requireNonNull(target.getParent()));
          Files.copy(zip, target);
        }
      }
    }
    for (String line : Files.readAllLines(folder.resolve("embedded"))) {
      if (line.startsWith("n")) {
        awaitFreePort(Integer.parseInt(line.split(" ", -1)[1]));
      }
    }
  }

  /// The samples store ephemeral ports, which another test's connection can hold in TIME_WAIT.
  private static void awaitFreePort(int port) throws IOException {
    for (int seconds = 0; ; seconds++) {
      try {
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        return;
      } catch (BindException e) {
        if (seconds == 120) {
          throw e;
        }
        LockSupport.parkNanos(1_000_000_000);
      }
    }
  }

  private static List<String> keys(Iterable<Row> rows) {
    List<String> keys = new java.util.ArrayList<>();
    rows.forEach(row -> keys.add(row.keyText()));
    return keys;
  }

  /// One node with a table of each strategy, whose documents have two indexes and times to live.
  @Test
  void indexesAndTimesToLive(@TempDir Path folder) throws IOException {
    unpack("data-2.zip", folder);
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder))) {
      Gamut gamut = cluster.client();
      for (String name : List.of("consensus", "leaderless", "local")) {
        Table table = gamut.table(name);
        assertEquals(List.of("bern", "ever", "oslo"), keys(table.query("by-country")), name);
        assertEquals(List.of("oslo"), keys(table.query("by-people").from(200_000)), name);
        assertEquals(3_650L * 86_400_000, table.spec().ttlMillis());
        var indexes = requireNonNull(gamut.catalog().table(name)).indexes();
        assertEquals(
            List.of("by-country", "by-people"), indexes.stream().map(IndexSpec::name).toList());
      }
    }
  }

  /// One node whose logs have changes of documents, and transactions over two tables.
  @Test
  void changesAndTransactions(@TempDir Path folder) throws IOException {
    unpack("data-3.zip", folder);
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder))) {
      Gamut gamut = cluster.client();
      Table stock = gamut.table("stock");
      assertEquals("{\"count\":4,\"buyers\":[\"ann\"]}", stock.get("tv").text().orElseThrow());
      assertEquals("{\"count\":13}", stock.get("radio").text().orElseThrow());
      for (String buyer : List.of("ann", "bob", "eve")) {
        assertEquals(
            "{\"money\":93}", gamut.table("accounts").get(buyer).text().orElseThrow(), buyer);
      }
    }
  }

  /// One node that knows two users.
  @Test
  void users(@TempDir Path folder) throws IOException {
    unpack("data-5.zip", folder);
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder))) {
      Gamut gamut = cluster.client();
      assertEquals("3 apples", gamut.table("carts").get("ann").text().orElseThrow());
      Reply reply = gamut.call(new Call.GetUsers(10_000_000_000L));
      Map<String, User> users = assertInstanceOf(Reply.CatalogIs.class, reply).catalog().users();
      assertEquals(Set.of("ann", "boss"), users.keySet());
      User ann = requireNonNull(users.get("ann"));
      assertEquals(Map.of("carts", Right.WRITE, "stock", Right.READ), ann.rights());
      assertEquals(Bytes.EMPTY, ann.digest());
      while (!Files.readString(folder.resolve("n1/identity")).startsWith("gamut data 3")) {
        assertInstanceOf(Reply.CatalogIs.class, gamut.call(new Call.GetUsers(10_000_000_000L)));
      }
    }
    assertEquals("gamut data 3", Files.readAllLines(folder.resolve("n1/identity")).getFirst());
  }

  /// Two sites that have written without each other: counters, sets, and values of which one lost.
  @Test
  void whatSitesHaveMerged(@TempDir Path folder) throws IOException {
    unpack("data-4.zip", folder);
    EmbeddedConfig config = EmbeddedConfig.onDisk(folder).withNodes(2).withSites("eu", "us");
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      Gamut gamut = cluster.client();
      assertEquals(41, gamut.table("likes").counter("post1").get());
      assertEquals("0.5", gamut.table("likes").counter("post2").getDecimal().toString());
      assertEquals(
          Set.of("red", "green", "blue"),
          Set.copyOf(gamut.table("tags").asSet("post1").members().stream().toList()));
      assertEquals("Boston", gamut.table("profiles").get("ann").text().orElseThrow());
      Item.Sibling lost = gamut.conflicts("profiles", 10).conflicts().getFirst().lost();
      assertEquals("Lyon", lost.value().asText());
    }
  }

  /// Two nodes of which one has taken replicas over from the other, after a third had come and
  /// gone.
  @Test
  void nodesAndReplicasThatHaveMoved(@TempDir Path folder) throws IOException {
    unpack("data-6.zip", folder);
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder).withNodes(2))) {
      Gamut gamut = cluster.client();
      assertEquals(2, gamut.catalog().members().size());
      assertEquals(new NodeId(4), gamut.catalog().nextNode());
      for (String name : List.of("stock", "log")) {
        Table table = gamut.table(name);
        assertEquals("before", table.get("tv").text().orElseThrow());
        assertEquals("after", table.get("radio").text().orElseThrow());
        PartitionDescriptor partition =
            requireNonNull(gamut.catalog().table(name)).partitions().getFirst();
        assertTrue(partition.hasJoined(partition.replicas().getFirst()), name);
      }
    }
  }

  /// Two nodes with catalog format 12, disk reports, and a counter reset that only n1 has.
  @Test
  void dataFormatThree(@TempDir Path folder) throws IOException {
    unpack("data-8.zip", folder);
    List<String> identity = Files.readAllLines(folder.resolve("n1/identity"));
    assertEquals("gamut data 3", identity.getFirst());
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder).withNodes(2))) {
      Gamut gamut = cluster.client();
      assertEquals("2", gamut.table("stock").get("tv").text().orElseThrow());
      assertEquals(
          identity.getLast(), "instance " + LegacyClusterIdFlag.instanceOf(gamut.catalog()));
      cluster.stop(2);
      assertEquals(2, gamut.table("likes").counter("post").get());
    }
  }

  /// Two nodes in data format 2, with a transaction, a migrated table and accepted replicas:
  /// command formats 8 and 9, and catalog format 10. The earlier samples have data format 1.
  @Test
  void dataFormatTwo(@TempDir Path folder) throws IOException {
    unpack("data-7.zip", folder);
    assertEquals("gamut data 2", Files.readAllLines(folder.resolve("n1/identity")).getFirst());
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.onDisk(folder).withNodes(2))) {
      Gamut gamut = cluster.client();
      assertEquals("2", gamut.table("stock").get("tv").text().orElseThrow());
      assertEquals("tv", gamut.table("orders").get("ann").text().orElseThrow());
      Table carts = gamut.table("carts");
      assertEquals(StrategyKind.LEADERLESS, carts.spec().strategy());
      assertEquals("before", carts.get("ann").text().orElseThrow());
      assertEquals("after", carts.get("bob").text().orElseThrow());
      for (String key : List.of("a", "b", "c", "d")) {
        assertEquals(key, gamut.table("notes").get(key).text().orElseThrow());
      }
    }
  }
}
