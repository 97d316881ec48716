package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.RealClock;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.iosystem.tls.TlsEndpoints;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.frame.Hello;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("providers")
final class EncryptedConnectionTest {
  @TempDir static Path certificates;
  private static TestCertificates authority;
  private static Path node;
  private static Path administrator;
  private static Path clients;

  @TempDir Path directory;
  private final SslProvider provider;
  private final NettyTransport transport;
  private final FatalRecorder fatal = new FatalRecorder();
  private final NettyLoop loop;
  private final LinkedBlockingQueue<Caller> callers = new LinkedBlockingQueue<>();
  private @Nullable TestNode started;

  /// BoringSSL is there where a server's libraries are.
  static List<SslProvider> providers() {
    return OpenSsl.isAvailable()
        ? List.of(SslProvider.JDK, SslProvider.OPENSSL)
        : List.of(SslProvider.JDK);
  }

  EncryptedConnectionTest(SslProvider provider) {
    this.provider = provider;
    transport = provider == SslProvider.JDK ? NettyTransport.NIO : NettyTransport.preferred();
    loop = new NettyLoop("client", transport, new RealClock(0), fatal);
  }

  @BeforeAll
  static void certify() throws IOException {
    authority = new TestCertificates(certificates.resolve("one"));
    node = authority.node(1);
    administrator = authority.administrator();
    clients = authority.none();
  }

  @AfterEach
  void close() {
    if (started != null) {
      started.close();
    }
    loop.close();
    fatal.assertNothing();
  }

  /// Sends back whatever comes, and keeps who has come.
  private final class Door implements Connection.Handler {
    @Override
    public void opened(Connection connection) {
      callers.add(connection.caller());
    }

    @Override
    public void receive(Connection connection, Bytes frame) {
      connection.send(frame);
    }

    @Override
    public void closed(Connection connection, String reason) {}
  }

  private TestNode start(Path folder, boolean acceptsPlain) throws IOException {
    TlsEndpoint tls = TlsEndpoints.of(provider, in(folder), acceptsPlain);
    TestNode.Setup setup =
        TestNode.Setup.of(transport).loops(3).handlers(unused -> new Door()).tls(tls);
    started = new TestNode(1, directory, setup);
    return started;
  }

  private ClientRecorder dial(String address, @Nullable Credentials credentials)
      throws IOException {
    return dial(
        address, credentials == null ? null : TlsEndpoints.of(provider, credentials, false));
  }

  private ClientRecorder dial(String address, @Nullable TlsEndpoint tls) {
    ClientRecorder recorder = new ClientRecorder();
    ClientIdentity self = ClientIdentity.of(Hello.ANY_CLUSTER, "test");
    new NettyDialer(loop, self, SiteLinkEmulation.NONE, tls).dial(address, recorder);
    return recorder;
  }

  private static Credentials in(Path folder) {
    return Credentials.in(folder.toString());
  }

  @Test
  void framesComeBackInOrderFromEachLoop() throws Exception {
    TestNode opened = start(node, false);
    for (int connections = 0; connections < 6; connections++) {
      ClientRecorder client = dial(opened.address(), in(clients));
      Connection connection = client.awaitOpened();
      loop.post(
          () -> {
            for (int i = 0; i < 2_000; i++) {
              connection.send(Bytes.utf8("frame " + i));
            }
            connection.send(Bytes.wrap(new byte[1 << 20]));
          });
      for (int i = 0; i < 2_000; i++) {
        assertEquals("frame " + i, client.awaitFrame().toUtf8());
      }
      assertEquals(1 << 20, client.awaitFrame().length());
    }
  }

  private String refusal(Path nodes, @Nullable Credentials credentials) throws Exception {
    return dial(start(nodes, false).address(), credentials).awaitClosed();
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void aClientThatDoesNotEncryptHearsWhatToDo() throws Exception {
    assertHas("accepts only TLS connections: configure the client's cred", refusal(node, null));
  }

  @Test
  void aNodeOfAnotherAuthorityIsNotBelieved() throws Exception {
    Path other = new TestCertificates(certificates.resolve("other")).none();
    String reason = refusal(node, in(other));
    assertHas(" was issued by a CA that is not in " + other.resolve("ca.crt"), reason);
  }

  @Test
  void aNodeWhoseCertificateHasEndedIsNotBelieved() throws Exception {
    Path ended = authority.make("ended", Duration.ofDays(-1), "uri:gamut:node/1", "ip:127.0.0.1");
    String reason = refusal(ended, in(clients));
    assertHas(" expired at 20", reason);
  }

  @Test
  void aNodeIsReachedUnderTheNamesOfItsCertificateOnly() throws Exception {
    Path other = authority.make("elsewhere", "uri:gamut:node/1", "dns:db1", "ip:10.0.0.1");
    assertHas(" it is valid for: db1, 10.0.0.1", refusal(other, in(clients)));
  }

  @Test
  void aNodeThatDoesNotEncryptGetsNoToken() throws Exception {
    TestNode plain = new TestNode(1, directory, TestNode.Setup.of(transport));
    started = plain;
    String reason = dial(plain.address(), in(clients).withToken("gamut_secret")).awaitClosed();
    assertHas("does not accept TLS connections", reason);
  }

  @Test
  void whoeverClosesDuringTheHandshakeIsSaidToHaveClosed() throws Exception {
    try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ClientRecorder client = dial("127.0.0.1:" + listening.getLocalPort(), in(clients));
      try (Socket accepted = listening.accept()) {
        accepted.shutdownOutput();
        assertHas("the connection was closed during the TLS handshake", client.awaitClosed());
      }
    }
  }

  @Test
  void aCallerIsKnownByWhatItShows() throws Exception {
    String address = start(node, false).address();
    assertEquals(Caller.ANYBODY, caller(address, in(clients)));
    assertEquals(Caller.ADMINISTRATOR, caller(address, in(administrator)));
    assertEquals(Caller.NODE, caller(address, in(authority.node(2))));
    Bytes digest =
        Bytes.wrap(
            HexFormat.of()
                .parseHex("29fcd249dc516b64db8e7f67c6ec0042a04cc40348269ef289cbf59b2316bf6f"));
    assertEquals(new Caller.User(digest), caller(address, in(clients).withToken("gamut_secret")));
    assertEquals(
        new Caller.User(digest), caller(address, in(administrator).withToken("gamut_secret")));
  }

  private Caller caller(String address, @Nullable Credentials credentials) throws Exception {
    dial(address, credentials).awaitOpened();
    return callers.poll(20, TimeUnit.SECONDS);
  }

  @Test
  void aCallerWithAWrongCertificateHearsWhatIsWrong() throws Exception {
    String address = start(node, false).address();
    Path ended = authority.make("past", Duration.ofDays(-1), "uri:gamut:admin");
    assertHas(
        "the certificate of the caller expired at 20", dial(address, in(ended)).awaitClosed());
    Path other = new TestCertificates(certificates.resolve("forger")).administrator();
    Files.copy(
        clients.resolve("ca.crt"), other.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    assertHas("caller was issued by a CA", dial(address, in(other)).awaitClosed());
  }

  @Test
  void whileAClusterChangesOverPlainCallersAreTakenToo() throws Exception {
    String address = start(node, true).address();
    assertEquals(Caller.ANYBODY, caller(address, null));
    assertEquals(Caller.ADMINISTRATOR, caller(address, in(administrator)));
    Path ended = authority.make("gone", Duration.ofDays(-1), "uri:gamut:admin");
    assertEquals(Caller.ANYBODY, caller(address, in(ended)));
  }

  /// Sessions are not resumed past it either.
  @Test
  void whoIsBelievedChangesWithTheFiles() throws Exception {
    String address = start(node, false).address();
    TestCertificates next = new TestCertificates(certificates.resolve("next"));
    Path folder = Files.createDirectories(directory.resolve("client"));
    replace(clients, folder);
    AtomicLong nanos = new AtomicLong();
    TlsEndpoint tls = TlsEndpoints.of(provider, in(folder), false, nanos::get);
    for (int i = 0; i < 3; i++) {
      assertEchoes(dial(address, tls));
    }
    replace(next.none(), folder);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertHas("was issued by a CA that is not in", dial(address, tls).awaitClosed());
    replace(clients, folder);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertEchoes(dial(address, tls));
  }

  @Test
  void whoseAuthorityIsRemovedLosesItsConnection() throws Exception {
    TestCertificates next = new TestCertificates(certificates.resolve("successor"));
    Path folder = authority.make("relieved", "uri:gamut:node/1", "ip:127.0.0.1");
    next.addTo(folder);
    String address = start(folder, false).address();
    ClientRecorder before = dial(address, in(administrator));
    Path successor = next.administrator();
    replace(clients, successor);
    ClientRecorder after = dial(address, in(successor));
    assertEchoes(before);
    assertEchoes(after);
    replace(next.none(), folder);
    assertHas("caller was issued by a CA that is not in", before.awaitClosed());
    assertEchoes(after);
  }

  private static void replace(Path from, Path to) throws IOException {
    String name = Credentials.AUTHORITIES;
    Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
  }

  private void assertEchoes(ClientRecorder client) throws Exception {
    Connection connection = client.awaitOpened();
    loop.post(() -> connection.send(Bytes.utf8("echo")));
    assertEquals("echo", client.awaitFrame().toUtf8());
  }
}
