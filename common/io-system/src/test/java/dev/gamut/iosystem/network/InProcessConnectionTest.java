package dev.gamut.iosystem.network;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.RealClock;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.frame.NodeIdentity;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InProcessConnectionTest {
  /// Has no port, so a socket cannot reach it.
  private static final String OWN = "advertised";

  private static final int MIB = 1 << 20;
  private static final Bytes LARGE = Bytes.wrap(new byte[MIB]);
  private static final TestNode.Setup SETUP = TestNode.Setup.of(NettyTransport.preferred());

  @TempDir Path directory;
  private final FatalRecorder fatal = new FatalRecorder();
  private final NettyLoop loop =
      new NettyLoop("client", NettyTransport.preferred(), new RealClock(0), fatal);
  private final LinkedBlockingQueue<ClientRecorder> accepted = new LinkedBlockingQueue<>();
  private final List<TestNode> nodes = new ArrayList<>();
  private final List<CompletableFuture<Void>> pauses = new ArrayList<>();
  private long handshakeNanos = SECONDS.toNanos(20);

  /// Both ends of an open connection, and what their owners have received.
  private record Pair(
      Connection client, ClientRecorder atClient, Connection node, ClientRecorder atNode) {}

  @AfterEach
  void close() {
    resume();
    nodes.forEach(TestNode::close);
    loop.close();
    fatal.assertNothing();
  }

  private TestNode start(TestNode.Setup setup) throws IOException {
    TestNode node = new TestNode(nodes.size() + 1, directory, setup);
    nodes.add(node);
    return node;
  }

  private TestNode startRecording(TestNode.Setup setup) throws IOException {
    return start(
        setup.handlers(
            unused -> {
              ClientRecorder recorder = new ClientRecorder();
              accepted.add(recorder);
              return recorder;
            }));
  }

  private Connection.Dialer dialer(TestNode node, String ownAddress) {
    var self =
        new ClientIdentity(
            TestNode.CLUSTER, ProtocolVersionRange.OURS, 32 * MIB, 8 * MIB, handshakeNanos, "test");
    return node.world.internalDialer(new NettyDialer(loop, self), ownAddress, () -> 0);
  }

  private ClientRecorder dial(TestNode node) {
    ClientRecorder client = new ClientRecorder();
    dialer(node, OWN).dial(OWN, client);
    return client;
  }

  private Pair connect(TestNode node) throws Exception {
    ClientRecorder atClient = dial(node);
    Connection client = atClient.awaitOpened();
    ClientRecorder atNode = awaitAccepted();
    return new Pair(client, atClient, atNode.awaitOpened(), atNode);
  }

  private ClientRecorder awaitAccepted() throws InterruptedException {
    ClientRecorder atNode = accepted.poll(20, SECONDS);
    assertNotNull(atNode);
    return atNode;
  }

  private static NettyLoop loopOf(Connection end) {
    return ((FrameConnection) end).loop();
  }

  /// Evaluates `query` on a loop, and waits for the end of that turn.
  private static <T> T ask(NettyLoop on, Supplier<T> query) throws Exception {
    CompletableFuture<T> result = new CompletableFuture<>();
    on.post(
        () -> {
          T value = query.get();
          on.atTurnEnd(() -> result.complete(value));
        });
    return result.get(20, SECONDS);
  }

  /// Sends a frame `count` times in one turn, and returns the queued bytes.
  private static long send(Connection end, Bytes frame, int count) throws Exception {
    return ask(
        loopOf(end),
        () -> {
          for (int i = 0; i < count; i++) {
            end.send(frame);
          }
          return end.queuedBytes();
        });
  }

  private void pause(NettyLoop paused) throws Exception {
    CompletableFuture<Void> entered = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    pauses.add(released);
    paused.post(
        () -> {
          entered.complete(null);
          released.join();
        });
    entered.get(20, SECONDS);
  }

  private void resume() {
    pauses.forEach(released -> released.complete(null));
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void framesReturnInOrderFromEachLoopThroughRepeatedBacklogs() throws Exception {
    TestNode node = start(SETUP.loops(3));
    for (int connections = 0; connections < 3; connections++) {
      ClientRecorder client = dial(node);
      Connection connection = client.awaitOpened();
      assertEquals(node.id(), connection.node());
      assertNotEquals(Connection.UNKNOWN, connection.acceptedAtNanos());
      for (int round = 0; round < 10; round++) {
        for (int i = 0; i < 1_000; i++) {
          Bytes frame = numbered(i);
          loop.post(() -> connection.send(frame));
        }
        for (int i = 0; i < 1_000; i++) {
          assertEquals(numbered(i), client.awaitFrame());
        }
      }
      assertEquals(0, send(connection, Bytes.EMPTY, 0));
    }
    assertEquals(3, node.world.clientConnections());
  }

  private static Bytes numbered(int i) {
    return Bytes.utf8(i + " ".repeat(i % 200 == 0 ? MIB : i));
  }

  @Test
  void theReceiverOwnsACopyOfExactlyTheFrame() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    byte[] buffer = new byte[4096];
    loop.post(
        () -> {
          pair.client.send(Bytes.wrap(buffer, 8, 3));
          Arrays.fill(buffer, (byte) 1);
        });
    Bytes frame = pair.atNode.awaitFrame();
    assertEquals(Bytes.wrap(new byte[3]), frame);
    assertEquals(3, frame.array().length);
  }

  @Test
  void aCloseFromEitherSideFollowsItsFramesAndDiscardsLaterOnes() throws Exception {
    TestNode node = startRecording(SETUP);
    Pair first = connect(node);
    assertClosesInOrder(first.client, first.atClient, first.atNode);
    Pair second = connect(node);
    assertClosesInOrder(second.node, second.atNode, second.atClient);
    var unused = send(second.node, Bytes.EMPTY, 0);
    assertEquals(0, ask(loopOf(second.node), node.world::clientConnections));
  }

  private static void assertClosesInOrder(Connection end, ClientRecorder own, ClientRecorder other)
      throws Exception {
    boolean isReentrant =
        ask(
            loopOf(end),
            () -> {
              for (int i = 0; i < 3; i++) {
                end.send(LARGE);
              }
              end.close();
              end.send(LARGE);
              end.close();
              return own.closed.isDone();
            });
    assertFalse(isReentrant);
    assertEquals("closed by the remote end: closed locally", other.awaitClosed());
    assertEquals(3, other.frames.size());
    assertEquals("closed locally", own.awaitClosed());
  }

  @Test
  void theNodeReadsNoRequestsWhileItsResponsesAreUnread() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    backlogWithUnreadRequest(pair);
    resume();
    assertEquals("request", pair.atNode.awaitFrame().toUtf8());
    assertEquals(0, send(pair.node, Bytes.EMPTY, 0));
  }

  /// Leaves the client paused, after it has sent a request that the node must not read.
  private void backlogWithUnreadRequest(Pair pair, Runnable... afterRequest) throws Exception {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    CompletableFuture<Void> backlogged = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    CompletableFuture<Void> entered = new CompletableFuture<>();
    pauses.addAll(List.of(backlogged, released));
    loop.post(
        () -> {
          entered.complete(null);
          backlogged.join();
          pair.client.send(Bytes.utf8("request"));
          Arrays.stream(afterRequest).forEach(Runnable::run);
          loop.atTurnEnd(
              () -> {
                sent.complete(null);
                released.join();
              });
        });
    entered.get(20, SECONDS);
    assertTrue(send(pair.node, LARGE, 2) > 2 * MIB);
    backlogged.complete(null);
    sent.get(20, SECONDS);
    assertEquals(0, ask(loopOf(pair.node), pair.atNode.frames::size));
  }

  @Test
  void aBackloggedNodeNoticesThatItsClientHasClosed() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    backlogWithUnreadRequest(pair, pair.client::close);
    assertHas("closed by the remote end", pair.atNode.awaitClosed());
  }

  @Test
  void theNodeClosesTheConnectionOfAStoppedClientAtItsLimit() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    pause(loop);
    for (int i = 0; i < 20; i++) {
      assertTrue(send(pair.node, LARGE, 1) <= ClientLimits.DEFAULT.outputBytesMax());
    }
    assertHas("reads too slowly", pair.atNode.awaitClosed());
    resume();
    assertHas("unexpectedly", pair.atClient.awaitClosed());
  }

  @Test
  void theBacklogsOfAllClientsShareOneLimitUntilTheyAreRead() throws Exception {
    TestNode node = startRecording(SETUP.clients(ClientLimits.DEFAULT.withOutputTotal(8 * MIB)));
    Pair first = connect(node);
    Pair second = connect(node);
    Pair third = connect(node);
    pause(loop);
    var unused = send(first.node, LARGE, 6) + send(second.node, LARGE, 6);
    assertHas("reads too slowly", second.atNode.awaitClosed());
    resume();
    unused = send(first.client, Bytes.EMPTY, 1);
    assertEquals(Bytes.EMPTY, first.atNode.awaitFrame());
    unused = send(third.node, LARGE, 6);
    for (int i = 0; i < 6; i++) {
      assertEquals(LARGE, third.atClient.awaitFrame());
    }
  }

  @Test
  void theClientClosesItsConnectionToAStoppedNodeAtItsLimit() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    pause(loopOf(pair.node));
    for (int i = 0; i < 20; i++) {
      assertTrue(send(pair.client, LARGE, 1) <= 8 * MIB);
    }
    assertHas("reads too slowly", pair.atClient.awaitClosed());
    resume();
    assertHas("unexpectedly", pair.atNode.awaitClosed());
  }

  @Test
  void oneOversizedResponseAtATimeIsExemptFromTheLimit() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    Bytes huge = Bytes.wrap(new byte[NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX + 8 * MIB]);
    for (int i = 0; i < 2; i++) {
      var unused = send(pair.node, huge, 1);
      assertEquals(huge.length(), pair.atClient.awaitFrame().length());
    }
    var unused = send(pair.node, huge, 2);
    assertHas("reads too slowly", pair.atNode.awaitClosed());
  }

  @Test
  void aRequestAboveTheNodesLimitClosesTheConnection() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    Bytes huge = Bytes.wrap(new byte[NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX + 1]);
    var unused = send(pair.client, huge, 1);
    assertHas("exceeds the remote limit", pair.atClient.awaitClosed());
    assertHas("unexpectedly", pair.atNode.awaitClosed());
    assertEquals(0, pair.atNode.frames.size());
  }

  @Test
  void aHandshakeWithAStoppedNodeTimesOutAndLeavesNoConnection() throws Exception {
    TestNode node = startRecording(SETUP);
    handshakeNanos = Duration.ofMillis(50).toNanos();
    pause(node.world.loops().getFirst());
    ClientRecorder client = dial(node);
    assertHas("did not respond in time", client.awaitClosed());
    resume();
    assertHas("unexpectedly", awaitAccepted().awaitClosed());
    assertFalse(ask(loop, client.opened::isDone));
  }

  @Test
  void closingTheClientsLoopClosesBothEnds() throws Exception {
    Pair pair = connect(startRecording(SETUP));
    loop.close();
    assertHas("this process is stopping", pair.atClient.awaitClosed());
    assertHas("unexpectedly", pair.atNode.awaitClosed());
  }

  @Test
  void aStoppingNodeDrainsThenClosesAndRejectsNewConnections() throws Exception {
    TestNode node = start(SETUP.loops(2));
    ClientRecorder client = dial(node);
    var unused = client.awaitOpened();
    node.world.drainClients();
    client.draining.get(20, SECONDS);
    assertHas("is stopping: connect to another node", dial(node).awaitClosed());
    node.close();
    assertEquals("closed by the remote end: the node is stopping", client.awaitClosed());
    assertHas("not listening", dial(node).awaitClosed());
  }

  @Test
  void connectionLimitsAndTheIdleTimeoutApply() throws Exception {
    TestNode full = start(SETUP.clients(ClientLimits.DEFAULT.withConnections(1)));
    var unused = dial(full).awaitOpened();
    assertHas("use fewer connections", dial(full).awaitClosed());
    TestNode impatient = start(SETUP.clients(new ClientLimits(9, 9, MIB, MIB, 1_000_000)));
    assertHas("idle for too long", dial(impatient).awaitClosed());
  }

  @Test
  void anotherClusterIsRejectedAndAnotherNodeIsReachedThroughARelay() throws Exception {
    TestNode node = start(SETUP);
    TestNode other = start(SETUP);
    node.knows(other);
    other.knows(node);
    node.expectReachable(1);
    Connection.Dialer dialer = dialer(node, node.address());
    ClientRecorder foreign = new ClientRecorder();
    dialer.dial(node.address(), destination(new UUID(1, 2), node.id()), foreign);
    assertHas("belongs to cluster", foreign.awaitClosed());
    ClientRecorder stale = new ClientRecorder();
    dialer.dial(node.address(), destination(TestNode.CLUSTER, other.id()), stale);
    assertEquals(other.id(), stale.awaitOpened().node());
    assertFalse(stale.closed.isDone());
  }

  private static Connection.Destination destination(UUID cluster, NodeId node) {
    return new Connection.Destination(cluster, 0, node, () -> null);
  }

  private TestNode startSecure(Path folder, boolean acceptsPlain) throws IOException {
    return startRecording(
        SETUP.tls(TlsEndpoint.ofNode(new NodeId(1), "127.0.0.1", folder, acceptsPlain)));
  }

  @Test
  void theCallerIsTheNodeOnlyWhileItsCertificateIsTrusted() throws Exception {
    assertEquals(Caller.ANYBODY, connect(startRecording(SETUP)).node.caller());
    Path folder = new TestCertificates(directory.resolve("first")).node(1);
    Path successor = new TestCertificates(directory.resolve("second")).none();
    TestNode node = startSecure(folder, false);
    Pair pair = connect(node);
    assertEquals(Caller.NODE, pair.node.caller());
    Files.copy(
        successor.resolve(Credentials.AUTHORITIES),
        folder.resolve(Credentials.AUTHORITIES),
        StandardCopyOption.REPLACE_EXISTING);
    assertHas("was issued by a CA that is not in", pair.atClient.awaitClosed());
    assertHas("was issued by a CA that is not in", dial(node).awaitClosed());
  }

  @Test
  void anExpiredCertificateGivesNoIdentity() throws Exception {
    Path expired =
        new TestCertificates(directory.resolve("authority"))
            .make("expired", Duration.ofDays(-1), "uri:gamut:node/1", "ip:127.0.0.1");
    assertHas(" expired at 20", dial(startSecure(expired, false)).awaitClosed());
    assertEquals(Caller.ANYBODY, connect(startSecure(expired, true)).node.caller());
  }
}
