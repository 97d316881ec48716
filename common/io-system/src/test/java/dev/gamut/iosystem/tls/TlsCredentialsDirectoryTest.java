package dev.gamut.iosystem.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.io.Credentials;
import dev.gamut.testing.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsCredentialsDirectoryTest {
  @TempDir Path directory;
  private long nanos = 17;
  private TestCertificates authority;
  private Path folder;
  private Path other;

  @BeforeEach
  void certify() throws IOException {
    authority = new TestCertificates(directory);
    folder = authority.node(1);
    other = authority.node(2);
  }

  private TlsCredentialsDirectory open() throws IOException {
    return new TlsCredentialsDirectory(folder, () -> nanos, null);
  }

  private static TlsMaterial read(TlsCredentialsDirectory opened) {
    opened.refresh();
    return opened.current();
  }

  private void replace(String file) throws IOException {
    Files.copy(other.resolve(file), folder.resolve(file), StandardCopyOption.REPLACE_EXISTING);
  }

  private void aSecondPasses() {
    nanos += TimeUnit.SECONDS.toNanos(1);
  }

  @Test
  void filesAreReadAgainAfterASecondAndOnlyWhenBothAreNew() throws IOException {
    TlsCredentialsDirectory opened = open();
    TlsMaterial first = read(opened);
    assertEquals(List.of(new NodeId(1)), first.holder().nodes());
    replace(Credentials.CERTIFICATE);
    aSecondPasses();
    assertSame(first, read(opened));
    replace(Credentials.KEY);
    assertSame(first, read(opened));
    aSecondPasses();
    assertEquals(List.of(new NodeId(2)), read(opened).holder().nodes());
  }

  @Test
  void whatIsGoneOrCutOffIsNotBelieved() throws IOException {
    Files.writeString(folder.resolve(Credentials.TOKEN), "gamut_secret\n");
    TlsCredentialsDirectory opened = open();
    TlsMaterial first = read(opened);
    assertEquals("gamut_secret", first.token());
    for (String name :
        List.of(
            Credentials.AUTHORITIES, Credentials.CERTIFICATE, Credentials.KEY, Credentials.TOKEN)) {
      Path file = folder.resolve(name);
      String text = Files.readString(file);
      Files.delete(file);
      aSecondPasses();
      assertSame(first, read(opened), name);
      if (!name.equals(Credentials.TOKEN)) {
        Files.writeString(file, text.substring(0, text.length() / 2));
        aSecondPasses();
        assertSame(first, read(opened), name);
      }
      Files.writeString(file, text);
    }
    aSecondPasses();
    assertSame(first, read(opened));
  }

  private void assertRefused(String message) {
    String found = String.valueOf(assertThrows(IOException.class, this::openNode).getMessage());
    assertTrue(found.contains(message), found);
  }

  private TlsEndpoint openNode() throws IOException {
    return TlsEndpoint.ofNode(new NodeId(1), "localhost", folder, false);
  }

  @Test
  void aNodeDoesNotStartWithWrongFilesAndSaysWhich() throws IOException {
    replace(Credentials.KEY);
    assertRefused("tls.key does not match the certificate ");
    replace(Credentials.CERTIFICATE);
    assertRefused("tls.crt identifies n2, but this node is n1");
    Files.writeString(folder.resolve(Credentials.KEY), "-----BEGIN RSA PRIVATE KEY-----");
    assertRefused("convert it with openssl pkcs8 -topk8 -nocrypt");
    Files.delete(folder.resolve(Credentials.KEY));
    assertRefused("tls.key is missing");
    Files.delete(folder.resolve(Credentials.CERTIFICATE));
    assertRefused("for each node with gamut cert create");
    Files.writeString(folder.resolve(Credentials.AUTHORITIES), "nothing");
    assertRefused("ca.crt contains no certificate");
    Files.delete(folder.resolve(Credentials.AUTHORITIES));
    assertRefused("ca.crt is missing");
    folder = folder.resolve("none");
    assertRefused("certificate directory ");
  }

  /// Others would refuse the node from its next connection on, and nobody would know why.
  @Test
  void aNodeDoesNotTakeACertificateThatOtherNodesRefuse() throws IOException {
    TlsCredentialsDirectory opened =
        new TlsCredentialsDirectory(folder, () -> nanos, new NodeId(1));
    TlsMaterial first = read(opened);
    List<Path> unfit =
        List.of(
            authority.make("web", "uri:gamut:node/1", "usage:server"),
            authority.make("ended", Duration.ofDays(-1), "uri:gamut:node/1"),
            new TestCertificates(directory.resolve("stranger")).node(1),
            authority.node(2));
    for (Path each : unfit) {
      other = each;
      replace(Credentials.CERTIFICATE);
      replace(Credentials.KEY);
      aSecondPasses();
      assertSame(first, read(opened), each.toString());
    }
    other = authority.make("both", "uri:gamut:node/1", "usage:server", "usage:client");
    replace(Credentials.CERTIFICATE);
    replace(Credentials.KEY);
    aSecondPasses();
    assertNotSame(first, read(opened));
  }

  private boolean adopts(TlsCredentialsDirectory opened, String... names) throws IOException {
    TlsMaterial before = opened.current();
    other = authority.make("db0", names);
    replace(Credentials.CERTIFICATE);
    replace(Credentials.KEY);
    aSecondPasses();
    return !read(opened).chain().equals(before.chain());
  }

  private TlsCredentialsDirectory openAt(String host) throws IOException {
    return new TlsCredentialsDirectory(folder, () -> nanos, new NodeId(1), host);
  }

  @Test
  void aNodeDoesNotTakeACertificateThatNoLongerCoversItsHost() throws IOException {
    String node = "uri:gamut:node";
    TlsCredentialsDirectory opened = openAt("db1.internal");
    assertFalse(adopts(opened, "uri:gamut:node/2", "dns:db1.internal"));
    assertTrue(adopts(opened, node, "dns:db2.internal"));
    assertTrue(adopts(opened, node, "dns:DB1.internal"));
    for (String wrong : List.of("dns:db2.internal", "dns:*", "dns:*.db1.internal", "dns:db1")) {
      assertFalse(adopts(opened, node, wrong), wrong);
    }
    assertTrue(adopts(opened, node, "dns:balancer", "dns:*.internal"));

    opened = openAt("[::1]");
    assertTrue(adopts(opened, node, "ip:::1"));
    assertFalse(adopts(opened, node, "ip:127.0.0.1"));
    assertTrue(adopts(opened, node, "ip:127.0.0.1", "ip:::1"));

    opened = openAt("db0");
    assertTrue(adopts(opened, node, "dns:db0"));
    assertTrue(adopts(opened, node), "the common name counts if there is no DNS name");
    assertFalse(adopts(opened, node, "dns:db1"));
  }

  /// Whoever removes an authority wants to be rid of it at once.
  @Test
  void anAuthorityIsForgottenAlsoWhenItHasSignedForTheNodeItself() throws IOException {
    TlsCredentialsDirectory opened =
        new TlsCredentialsDirectory(folder, () -> nanos, new NodeId(1));
    TlsMaterial first = read(opened);
    other = new TestCertificates(directory.resolve("new")).none();
    replace(Credentials.AUTHORITIES);
    aSecondPasses();
    assertNotEquals(first.authorities(), read(opened).authorities());
  }
}
