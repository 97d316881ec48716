package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptedPeersTest {
  @TempDir static Path certificates;
  private static TestCertificates authority;

  @TempDir Path directory;
  private final List<TestNode> nodes = new ArrayList<>();

  @BeforeAll
  static void certify() throws IOException {
    authority = new TestCertificates(certificates);
  }

  @AfterEach
  void close() {
    nodes.forEach(TestNode::close);
  }

  private TestNode start(int number, @Nullable TlsEndpoint tls) throws IOException {
    return open(number, TestNode.Setup.of(NettyTransport.NIO).tls(tls));
  }

  private TestNode open(int number, TestNode.Setup setup) throws IOException {
    TestNode node = new TestNode(number, directory, setup);
    nodes.add(node);
    return node;
  }

  private static TlsEndpoint tls(int number, boolean acceptsPlain) throws IOException {
    return TlsEndpoint.ofNode(
        new NodeId(number), "localhost", authority.node(number), acceptsPlain);
  }

  private static void assertSpeak(TestNode one, TestNode two) throws InterruptedException {
    one.knows(two);
    two.knows(one);
    one.expectReachable("+" + two.id());
    two.expectReachable("+" + one.id());
    one.send(two, "from one");
    two.send(one, "from two");
    two.expectFrame(one.id() + " " + Bytes.utf8("from one"));
    one.expectFrame(two.id() + " " + Bytes.utf8("from two"));
  }

  @Test
  void nodesWithCertificatesSpeak() throws Exception {
    assertSpeak(start(1, tls(1, false)), start(2, tls(2, false)));
  }

  @Test
  @Tag("slow")
  void aRelayConnectsAClientToADistantNode() throws Exception {
    TestNode target = start(2, tls(2, false));
    SiteLinkEmulation links = new SiteLinkEmulation("east", Map.of(target.address(), "west"));
    TestNode relay = open(1, TestNode.Setup.of(NettyTransport.NIO).tls(tls(1, false)).links(links));
    assertSpeak(relay, target);
    links.become(Map.of("west", new SiteLinkEmulation.Condition(1_200_000_000L, false)));
    ClientRecorder client = new ClientRecorder();
    dialer(relay)
        .dial(
            relay.address(),
            new Connection.Destination(TestNode.CLUSTER, 0, target.id(), () -> null),
            client);
    assertEquals(target.id(), client.awaitOpened().node());
  }

  @Test
  @Tag("slow")
  void aClientWaitsForTheHandshakeOfABusyNode() throws Exception {
    TestNode busy = start(1, tls(1, false));
    NettyDialer dialer = dialer(start(2, null));
    CompletableFuture<Boolean> work = new CompletableFuture<>();
    busy.world
        .loops()
        .getFirst()
        .post(() -> work.completeOnTimeout(true, 4, TimeUnit.SECONDS).join());
    ClientRecorder client = new ClientRecorder();
    dialer.dial(busy.address(), client);
    assertEquals(busy.id(), client.awaitOpened().node());
  }

  private static NettyDialer dialer(TestNode host) throws IOException {
    return new NettyDialer(
        host.world.loops().getFirst(),
        ClientIdentity.of(TestNode.CLUSTER, "test"),
        SiteLinkEmulation.NONE,
        TlsEndpoint.ofClient(Credentials.in(authority.none().toString())));
  }

  @Test
  void aNodeThatChangesOverSpeaksWithPlainAndWithEncryptedOnes() throws Exception {
    assertSpeak(start(1, tls(1, true)), start(2, null));
    assertSpeak(start(3, tls(3, true)), start(4, tls(4, false)));
    assertSpeak(start(5, tls(5, true)), start(6, tls(6, true)));
  }

  /// A connection of somebody with the certificate of a node.
  private static RawEnd dial(TestNode to, Path folder) throws Exception {
    JdkSslContext context =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(folder.resolve("tls.crt").toFile(), folder.resolve("tls.key").toFile())
                .trustManager(folder.resolve("ca.crt").toFile())
                .build();
    return new RawEnd(context.context().getSocketFactory().createSocket("127.0.0.1", to.port));
  }

  @Test
  void whoClaimsToBeANodeMustHaveItsCertificate() throws Exception {
    TestNode node = start(1, tls(1, false));
    try (RawEnd third = dial(node, authority.node(3))) {
      third.send(FrameKind.HELLO, node.helloFrom(2, 77).encode());
      Refused refused = Refused.decode(third.expect(FrameKind.REFUSED));
      assertEquals("the caller claims to be n2, but its certificate identifies n3", refused.text());
    }
    try (RawEnd administrator = dial(node, authority.administrator())) {
      administrator.send(FrameKind.HELLO, node.helloFrom(2, 77).encode());
      Refused refused = Refused.decode(administrator.expect(FrameKind.REFUSED));
      assertTrue(refused.text().endsWith("identifies the administrator"), refused.text());
    }
    try (RawEnd second = dial(node, authority.node(2))) {
      second.send(FrameKind.HELLO, node.helloFrom(2, 77).encode());
      second.expect(FrameKind.WELCOME);
    }
  }

  /// Why a node that dials another gets no connection.
  private static String refusal(TestNode from, TestNode to, NodeId meant) throws Exception {
    NettyLoop loop = from.world.loops().getFirst();
    CompletableFuture<String> ended = new CompletableFuture<>();
    FrameSocketHandler owner =
        new FrameSocketHandler() {
          @Override
          public void connected(FrameSocket socket) {
            socket.close("connected");
          }

          @Override
          public void receive(FrameSocket socket, FrameKind kind, Bytes payload) {}

          @Override
          public void ended(FrameSocket socket, String reason) {
            ended.complete(reason);
          }
        };
    SocketOpener opener = new SocketOpener(loop, 0, SiteLinkEmulation.NONE, tls(1, false));
    loop.post(() -> opener.open(to.address(), meant, new FrameSocket(loop, owner, to.address())));
    return ended.get(20, TimeUnit.SECONDS);
  }

  @Test
  void whoeverIsDialledMustHaveTheCertificateOfTheNodeThatIsMeant() throws Exception {
    TestNode node = start(1, tls(1, false));
    TestNode second = start(2, tls(2, false));
    assertEquals("connected", refusal(node, second, new NodeId(2)));
    assertEquals("its certificate identifies n2, not n3", refusal(node, second, new NodeId(3)));
  }

  @Test
  void theNamesOfHostsDoNotMatterAmongNodes() throws Exception {
    Path elsewhere = authority.make("moved", "uri:gamut:node/2", "dns:db2");
    TlsEndpoint moved = TlsEndpoint.ofNode(new NodeId(2), "localhost", elsewhere, false);
    assertSpeak(start(1, tls(1, false)), start(2, moved));
  }

  @Test
  void nodesOfDistantSitesSpeak() throws Exception {
    TestNode here = start(1, tls(1, false));
    SiteLinkEmulation links = new SiteLinkEmulation("there", Map.of(here.address(), "here"));
    links.become(Map.of("here", new SiteLinkEmulation.Condition(20_000_000, false)));
    TestNode.Setup there = TestNode.Setup.of(NettyTransport.NIO).tls(tls(2, false)).links(links);
    assertSpeak(here, open(2, there));
  }

  @Test
  void nodesConnectAnewWhenTheAuthorityOfTheirConnectionsIsRemoved() throws Exception {
    TestNode one = start(1, tls(1, false));
    TestNode two = start(2, tls(2, false));
    assertSpeak(one, two);
    TestCertificates next = new TestCertificates(directory.resolve("next"));
    for (int i = 1; i <= 2; i++) {
      next.addTo(certificates.resolve("n" + i));
    }
    for (int i = 1; i <= 2; i++) {
      Path renewed = next.node(i);
      for (String name : List.of("tls.crt", "tls.key", "ca.crt")) {
        Files.copy(
            renewed.resolve(name),
            certificates.resolve("n" + i).resolve(name),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
    one.expectReachable("-n2");
    // One of them may have looked at its files later, and end the first new connection too.
    do {
      one.send(two, "again");
    } while (two.frames.poll(100, TimeUnit.MILLISECONDS) == null);
  }
}
