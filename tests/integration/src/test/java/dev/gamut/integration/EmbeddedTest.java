package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Clusters inside a program, as programs start them.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class EmbeddedTest {
  private static TableSpec carts(int replicas) {
    return new TableSpec("carts", StrategyKind.CONSENSUS, PartitionBy.HASH, 4, replicas, List.of());
  }

  @Test
  void aWholeDatabaseInOneLine() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Table table = cluster.client().createTable(carts(1));
      table.put("alice", "3 apples");
      assertEquals("3 apples", table.get("alice").text().orElseThrow());
      assertTrue(cluster.httpAddresses().isEmpty());
    }
  }

  @Tag("slow")
  @Test
  void aUsedPortIsReportedAsABindFailure(@TempDir Path directory) throws IOException {
    EmbeddedConfig config = EmbeddedConfig.onDisk(directory).withHttp();
    List<String> addresses;
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      addresses = List.of(cluster.addresses().getFirst(), cluster.httpAddresses().getFirst());
      cluster.client().createTable(carts(1)).put("alice", "3 apples");
      cluster.stop(1);
      for (String address : addresses) {
        assertBindFailure(address, () -> cluster.start(1));
      }
      for (String address : addresses) {
        assertBindFailure(address, () -> Gamut.embedded(config).close());
      }
    }
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      assertEquals(addresses.subList(0, 1), cluster.addresses());
      assertEquals("3 apples", cluster.client().table("carts").get("alice").text().orElseThrow());
    }
  }

  private static void assertBindFailure(String address, Executable start) throws IOException {
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      var failure = assertThrows(UncheckedIOException.class, start);
      assertTrue(failure.getCause() instanceof BindException, failure.getMessage());
    }
  }

  @Test
  void whatIsInMemoryOutlivesAStopOfItsNode() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Table table = cluster.client().createTable(carts(1));
      for (int i = 0; i < 500; i++) {
        table.put("k" + i, "v" + i);
      }
      cluster.stop(1);
      cluster.stop(1);
      cluster.start(1);
      for (int i = 0; i < 500; i++) {
        assertEquals("v" + i, table.get("k" + i).text().orElseThrow());
      }
    }
  }

  @Test
  @Tag("slow")
  void moreThanTheJournalHoldsCanBeWritten() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      Table table = cluster.client().createTable(carts(1));
      String megabyte = "x".repeat(1 << 20);
      for (int i = 0; i < 200; i++) {
        assertTrue(table.put("k" + i % 8, megabyte).isApplied());
      }
      assertEquals(megabyte, table.get("k7").text().orElseThrow());
    }
  }

  @Test
  @Tag("slow")
  void aFolderKeepsTheData(@TempDir Path folder) {
    EmbeddedConfig config = EmbeddedConfig.onDisk(folder.resolve("cluster")).withNodes(3);
    List<String> addresses;
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      addresses = cluster.addresses();
      cluster.client().createTable(carts(3)).put("alice", "3 apples");
    }
    try (EmbeddedCluster again = Gamut.embedded(config)) {
      assertEquals(addresses, again.addresses());
      Table table = again.client().table("carts");
      assertEquals("3 apples", table.get("alice").text().orElseThrow());
    }
    UncheckedIOException thrown =
        assertThrows(UncheckedIOException.class, () -> Gamut.embedded(config.withNodes(1)));
    assertTrue(String.valueOf(thrown.getMessage()).contains("3 nodes, not 1"));
  }

  @Test
  void aFolderOfSomethingElseIsRefused(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("embedded"), "a note\n");
    UncheckedIOException thrown =
        assertThrows(
            UncheckedIOException.class, () -> Gamut.embedded(EmbeddedConfig.onDisk(folder)));
    assertTrue(String.valueOf(thrown.getMessage()).contains("use another directory"));
  }

  @Test
  void closingTwiceIsFineAndEndsItsClient() {
    EmbeddedCluster cluster = Gamut.embedded();
    Gamut client = cluster.client();
    cluster.close();
    cluster.close();
    assertThrows(GamutException.ClosedException.class, client::tables);
    assertThrows(IllegalStateException.class, () -> cluster.start(1));
  }

  @Test
  void aClientsDeadlineIsThatOfEveryCallThatDoesNotSayItsOwn() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      ClientOptions options =
          ClientOptions.of(cluster.addresses().getFirst()).withDeadline(Duration.ofMillis(100));
      try (Gamut client = Gamut.connect(options)) {
        cluster.client().createTable(TableSpec.local("t"));
        Table table = client.table("t");
        table.within(Duration.ofSeconds(30)).put("k", "v");
        cluster.stop(1);
        ReadOptions receipt = ReadOptions.DEFAULT.withReceipt();
        // Five seconds are usual; each of these would take them.
        assertTimeout(
            Duration.ofSeconds(4),
            () -> {
              assertThrows(GamutException.class, () -> table.get("k"));
              assertThrows(GamutException.class, () -> table.get("k", receipt));
              assertThrows(GamutException.class, () -> table.as(String.class).get("k"));
              assertThrows(GamutException.class, () -> table.update("k", value -> value));
            });
      }
    }
  }

  @Test
  void clustersDoNotMeet() {
    try (EmbeddedCluster first = Gamut.embedded();
        EmbeddedCluster second = Gamut.embedded()) {
      first.client().createTable(carts(1)).put("k", "v");
      assertFalse(second.client().catalog().tables().containsKey("carts"));
    }
  }

  @Test
  void aClientOfAnyAddressFindsOutWhetherAnybodyIsThere() {
    try (EmbeddedCluster cluster = Gamut.embedded();
        Gamut client = Gamut.connect(cluster.addresses().getFirst())) {
      client.createTable(carts(1)).put("k", "v");
      assertEquals("v", cluster.client().table("carts").get("k").text().orElseThrow());
      assertThrows(GamutException.NoSuchTableException.class, () -> client.table("cart").get("k"));
    }
  }
}
