package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import dev.gamut.server.discovery.Discovery;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// The life of nodes that are always started with the same options.
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("slow")
final class SeedsTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Map<ServeSetting, String> SINGLE = Map.of(ServeSetting.SINGLE_NODE, "true");

  @TempDir private Path folder = Path.of("replaced");

  @Test
  void nodesCreateAClusterRecoverJoinAndRejoinAfterRemoval() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.start(3, Map.of());
      nodes.awaitMode(3, "discovering");
      assertEquals("200 {\"live\":true}", nodes.probe(3, "/livez"));
      nodes.startAll(3, Map.of());
      nodes.awaitMode(3, "serving");
      assertEquals(new NodeId(4), nodes.identity(3).nodeId());
      assertEquals(nodes.identity(0).members(), nodes.identity(1).members());
      assertEquals(nodes.identity(0).members(), nodes.identity(2).members());
      try (Gamut gamut = Gamut.connect(nodes.address(0))) {
        Table orders = gamut.createTable(TableSpec.consensus("orders"));
        orders.put("k", "v");
        for (int i = 0; i < 3; i++) {
          assertRecovers(nodes, i);
        }
        assertRejoins(nodes, gamut);
        assertEquals("v", orders.get("k").text().orElseThrow());
        assertEquals(4, gamut.catalog().members().size());
      }
    }
  }

  private static void assertRecovers(SeededNodes nodes, int index) throws IOException {
    NodeConfig before = nodes.identity(index);
    nodes.wipe(index);
    nodes.start(index, Map.of());
    nodes.awaitMode(index, "serving");
    assertEquals(before.clusterId(), nodes.identity(index).clusterId());
    assertEquals(before.nodeId(), nodes.identity(index).nodeId());
  }

  private static void assertRejoins(SeededNodes nodes, Gamut gamut) throws IOException {
    String archive = "removed-" + nodes.identity(3).clusterName();
    drain(nodes, gamut, new NodeId(4));
    change(gamut, new CatalogChange.RemoveMember(new NodeId(4)));
    nodes.awaitMode(3, "removed");
    assertTrue(nodes.probe(3, "/v1/tables").matches("(?s)503 .*\"code\":\"unavailable\".*"));
    nodes.await(() -> nodes.probe(0, "/v1/status").matches("200 (?!.*\"n4\").*\\s*"));
    assertEquals("200 {\"live\":true}", nodes.probe(3, "/livez"));
    nodes.stop(3);
    nodes.start(3, Map.of());
    nodes.awaitMode(3, "serving");
    assertEquals(new NodeId(5), nodes.identity(3).nodeId());
    assertTrue(Files.exists(nodes.data(3).resolve(archive + "-n4/identity")));

    drain(nodes, gamut, new NodeId(5));
    nodes.stop(3);
    change(gamut, new CatalogChange.RemoveMember(new NodeId(5)));
    nodes.start(3, Map.of());
    nodes.await(() -> Files.exists(nodes.data(3).resolve(archive + "-n5")));
    nodes.awaitMode(3, "serving");
    assertEquals(new NodeId(6), nodes.identity(3).nodeId());
  }

  @Test
  void aNodeThatWasDeclaredLostRejectsRequestsUntilThatIsCanceled() throws IOException {
    NodeId lost = new NodeId(3);
    try (SeededNodes nodes = new SeededNodes(folder)) {
      growToThree(nodes);
      try (Gamut gamut = Gamut.connect(nodes.address(0))) {
        nodes.stop(2);
        Call declare =
            new Call.Change(
                new CatalogChange.SetMemberState(lost, Member.State.LOST), TIMEOUT_NANOS);
        nodes.await(() -> gamut.call(declare) instanceof Reply.Changed);
        nodes.start(2, Map.of());
        nodes.awaitMode(2, "declared lost");
        assertEquals("503 {\"mode\":\"declared lost\"}", nodes.probe(2, "/health"));
        assertEquals("200 {\"live\":true}", nodes.probe(2, "/livez"));
        for (String path : List.of("/v1/tables/t/items/k", "/v1/cluster", "/v1/hot")) {
          String response = nodes.probe(2, path);
          assertTrue(response.matches("(?s)503 .*declared lost.*"), response);
        }
        assertEquals(-1, pingRedis(nodes, 2));
        nodes.await(() -> nodes.probe(0, "/v1/cluster").contains("n3 was declared lost but is"));

        change(gamut, new CatalogChange.SetMemberState(lost, Member.State.JOINING));
        nodes.awaitMode(2, "serving");
        assertTrue(nodes.probe(2, "/v1/tables").startsWith("200 "));
        assertEquals('+', pingRedis(nodes, 2));
      }
    }
  }

  private static void growToThree(SeededNodes nodes) throws IOException {
    nodes.startAll(1, SINGLE);
    for (int i = 1; i < 3; i++) {
      nodes.start(i, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.awaitMode(i, "serving");
    }
  }

  /// Returns the first byte of the reply, or -1 if the node ends the connection.
  private static int pingRedis(SeededNodes nodes, int index) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.redisPort(index))) {
      socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.UTF_8));
      return socket.getInputStream().read();
    }
  }

  static void drain(SeededNodes nodes, Gamut gamut, NodeId node) {
    change(gamut, new CatalogChange.SetMemberState(node, Member.State.DRAINING));
    nodes.await(
        () ->
            gamut.catalog().partitions().values().stream()
                .noneMatch(partition -> partition.participants().contains(node)));
  }

  static void change(Gamut gamut, CatalogChange change) {
    Reply reply = gamut.call(new Call.Change(change, TIMEOUT_NANOS));
    assertTrue(reply instanceof Reply.Changed, reply.toString());
  }

  @Test
  void nodesThatHaveAllMovedFindEachOtherThroughTheSeeds() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      nodes.start(1, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.awaitMode(1, "serving");
      nodes.await(() -> nodes.probe(0, "/v1/cluster").contains("\"replicas\":1,\"leads\":0"));
      nodes.stop(0);
      nodes.stop(1);
      nodes.start(2, moved(nodes, 0, nodes.address(0)));
      nodes.awaitMode(2, "waiting for a quorum");
      nodes.start(3, moved(nodes, 1, nodes.address(1)));
      nodes.awaitMode(2, "serving");
      nodes.awaitMode(3, "serving");
      awaitAddresses(nodes, 2, 3);

      nodes.stop(2);
      nodes.start(
          2,
          Map.of(
              ServeSetting.SEEDS,
              nodes.address(3),
              ServeSetting.DATA_DIRECTORY,
              nodes.data(0).toString()));
      nodes.awaitMode(2, "serving");
      awaitAddresses(nodes, 2, 3);
    }
  }

  private static Map<ServeSetting, String> moved(SeededNodes nodes, int data, String from) {
    return Map.of(
        ServeSetting.SEEDS,
        nodes.address(2) + "," + nodes.address(3),
        ServeSetting.DATA_DIRECTORY,
        nodes.data(data).toString(),
        ServeSetting.MOVED_FROM,
        from);
  }

  /// Waits until each of the nodes has the addresses of all of them in its catalog.
  private static void awaitAddresses(SeededNodes nodes, int... indexes) {
    for (int asked : indexes) {
      for (int listed : indexes) {
        nodes.await(() -> nodes.probe(asked, "/v1/status").contains(nodes.address(listed) + '"'));
      }
    }
  }

  @Test
  void aDataDirectoryStartsAtAnotherAddressOnlyIfItsPreviousOneIsSpecified() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      nodes.start(1, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.awaitMode(1, "serving");
      Map<ServeSetting, String> withoutData = Map.of(ServeSetting.MOVED_FROM, nodes.address(1));
      assertContains("gamut node replace n2", nodes.startRejected(3, withoutData));
      nodes.stop(1);
      String remedy = "--moved-from " + nodes.address(1);
      Map<ServeSetting, String> copy =
          Map.of(ServeSetting.DATA_DIRECTORY, nodes.data(1).toString());
      assertContains(remedy, nodes.startRejected(2, copy));
      assertContains(remedy, nodes.startRejected(2, moved(nodes, 1, nodes.address(0))));
      assertContains(remedy, nodes.startRejected(1, Map.of(ServeSetting.HOST, "localhost")));

      nodes.start(2, moved(nodes, 1, nodes.address(1)));
      nodes.awaitMode(2, "serving");
      awaitAddresses(nodes, 0, 2);
      nodes.stop(2);
      assertContains(
          "--moved-from " + nodes.address(2),
          nodes.startRejected(3, moved(nodes, 1, nodes.address(1))));
    }
  }

  @Test
  void aSecureNodeStartsWithoutTlsOnlyAfterItHasAcceptedPlainConnections() throws IOException {
    Map<ServeSetting, String> secure = new HashMap<>(SINGLE);
    secure.put(ServeSetting.TLS, new TestCertificates(folder).node(1).toString());
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      nodes.stop(0);
      nodes.start(0, secure);
      nodes.stop(0);
      assertContains("belongs to a secure cluster", nodes.startRejected(0, SINGLE));
      assertContains("belongs to a secure cluster", nodes.startRejected(0, SINGLE));

      secure.put(ServeSetting.TLS_ACCEPT_PLAIN, "true");
      nodes.startAll(1, secure);
      nodes.stop(0);
      nodes.startAll(1, SINGLE);
    }
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  /// The fourth node advertises the address of the third, which is restarting.
  @Test
  void anEmptyNodeTakesAMembersIdOnlyIfTheClusterReachesItAtThatAddress() throws IOException {
    AtomicBoolean isWaiting = new AtomicBoolean();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getMessage().contains("is the address of n3, but no member has connected")) {
              isWaiting.set(true);
            }
          }
        };
    Logger log = (Logger) LoggerFactory.getLogger(Discovery.class);
    Level level = log.getLevel();
    log.setLevel(Level.INFO);
    appender.start();
    log.addAppender(appender);
    try (SeededNodes nodes = new SeededNodes(folder)) {
      growToThree(nodes);
      nodes.stop(2);
      String port = nodes.address(2).substring("127.0.0.1:".length());
      nodes.start(3, Map.of(ServeSetting.PORT, port, ServeSetting.LISTEN, "127.0.0.2"));
      Path identity = nodes.data(3).resolve(NodeOptions.IDENTITY_FILE);
      nodes.await(() -> isWaiting.get() || Files.exists(identity));
      assertFalse(Files.exists(identity));
      nodes.start(2, Map.of());
      nodes.awaitMode(2, "serving");
      assertFalse(Files.exists(identity));
    } finally {
      log.detachAppender(appender);
      log.setLevel(level);
    }
  }

  /// The advertised address refuses connections, like a stale DNS answer.
  @Test
  void aNodeIsReachedAtTheAddressOfItsOwnConnections() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      nodes.start(
          1,
          Map.of(
              ServeSetting.SEEDS,
              nodes.address(0),
              ServeSetting.HOST,
              "127.0.0.2",
              ServeSetting.LISTEN,
              "127.0.0.1"));
      nodes.awaitMode(1, "serving");
      nodes.await(() -> nodes.probe(0, "/v1/cluster").contains("2 nodes are serving"));
      nodes.await(() -> nodes.probe(1, "/v1/cluster").contains("2 nodes are serving"));
      try (Gamut gamut = Gamut.connect(nodes.address(0))) {
        Reply.Statuses statuses = (Reply.Statuses) gamut.call(new Call.GetStatus(TIMEOUT_NANOS));
        assertEquals(2, statuses.members().stream().filter(each -> each.status() != null).count());
      }
    }
  }

  @Test
  void neitherACopyNorAnEmptySingleNodeStartsNextToItsCluster() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      nodes.start(1, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.awaitMode(1, "serving");
      Files.createDirectories(nodes.data(2));
      for (String file : List.of("identity", "addresses", "node.json")) {
        Files.copy(nodes.data(1).resolve(file), nodes.data(2).resolve(file));
      }
      assertContains("still running", nodes.startRejected(2, moved(nodes, 2, nodes.address(1))));

      nodes.wipe(0);
      assertContains("a running cluster has a member", nodes.startRejected(0, SINGLE));
    }
  }

  @Test
  void aNodeThatLearnsLateOfItsOutdatedDirectoryRestartsInPlace() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(3, Map.of());
      nodes.stop(2);
      Path original = Files.move(nodes.data(2), folder.resolve("original"));
      nodes.start(2, Map.of());
      nodes.awaitMode(2, "serving");
      nodes.wipe(2);
      nodes.stop(1);
      nodes.stop(0);
      Files.move(original, nodes.data(2));
      nodes.start(2, Map.of());
      nodes.await(() -> nodes.probe(2, "/health").contains("serving"));
      nodes.startAll(2, Map.of());
      nodes.awaitMode(2, "serving");
      assertEquals("200 {\"mode\":\"serving\"}", nodes.probe(2, "/health"));
    }
  }

  @Test
  void aSingleNodeKeepsItsClusterUntilItHasGrown() throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.startAll(1, SINGLE);
      long cluster = nodes.identity(0).clusterId();
      nodes.stop(0);
      nodes.startAll(1, SINGLE);
      assertEquals(cluster, nodes.identity(0).clusterId());

      nodes.start(1, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.awaitMode(1, "serving");
      assertEquals(cluster, nodes.identity(1).clusterId());

      // The catalog has no quorum without this node.
      nodes.wipe(1);
      nodes.start(1, Map.of(ServeSetting.SEEDS, nodes.address(0)));
      nodes.await(() -> Files.exists(nodes.data(1).resolve("identity")));
      assertEquals(new NodeId(2), nodes.identity(1).nodeId());

      nodes.stop(0);
      AssertionError refused = assertThrows(AssertionError.class, () -> nodes.startAll(1, SINGLE));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("replace --single-node"),
          refused.getMessage());
    }
  }
}
