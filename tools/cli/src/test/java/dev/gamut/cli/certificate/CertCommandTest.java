package dev.gamut.cli.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.iosystem.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands with real files, and what a TLS peer says of these.
@Tag("slow")
final class CertCommandTest {
  @TempDir private static Path made = Path.of("replaced");
  @TempDir private Path folder = Path.of("replaced");

  @BeforeAll
  static void makeCertificates() {
    String out = made.resolve("made").toString();
    Run run = Run.gamut("cert", "create", "--nodes", "DB1.internal,::7", "--out", out);
    assertEquals(0, run.exit(), run.err());
    assertTrue(run.out().contains("--credentials " + out + "/admin"), run.out());
  }

  @BeforeEach
  void copyThem() throws IOException {
    copy(made.resolve("made"), folder.resolve("now"));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path each : files.toList()) {
        Files.copy(each, to.resolve(from.relativize(each).toString()));
      }
    }
  }

  private Path now(String file) {
    return folder.resolve("now", file);
  }

  private Run run(String command, String... more) {
    List<String> arguments =
        Stream.concat(Stream.of("cert", command, now("").toString()), Stream.of(more)).toList();
    return Run.gamut(arguments.toArray(String[]::new));
  }

  private static void done(Run run) {
    assertEquals(0, run.exit(), run.err());
  }

  private static void refused(String message, Run run) {
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.out());
    assertTrue(run.err().startsWith("gamut: " + message), run.err());
  }

  private static void unusable(String message, Run run) {
    assertEquals(ExitCode.USAGE.code(), run.exit(), run.out());
    assertTrue(run.err().startsWith("gamut: " + message), run.err());
  }

  private static List<X509Certificate> chain(Path folder) throws IOException {
    return Pem.certificates(folder.resolve("tls.crt"));
  }

  /// Whether who has one folder accepts a peer that has the other.
  private static boolean believes(Path own, Path peer) throws Exception {
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    for (X509Certificate each : Pem.certificates(own.resolve("ca.crt"))) {
      authorities.setCertificateEntry(each.getSerialNumber().toString(), each);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(authorities);
    X509TrustManager trust = (X509TrustManager) factory.getTrustManagers()[0];
    try {
      trust.checkClientTrusted(chain(peer).toArray(X509Certificate[]::new), "EC");
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  private static String names(Path folder) throws IOException, CertificateException {
    return String.valueOf(chain(folder).getFirst().getSubjectAlternativeNames());
  }

  @Test
  void certificatesSayWhoTheirHolderIsAndWhereItIsReached() throws Exception {
    assertEquals(
        "[[2, db1.internal], [2, localhost], [7, 127.0.0.1], [7, 0:0:0:0:0:0:0:1], [6,"
            + " gamut:node/1]]",
        names(now("n1")));
    assertTrue(names(now("n2")).startsWith("[[7, 0:0:0:0:0:0:0:7], "), names(now("n2")));
    assertEquals("[[6, gamut:admin]]", names(now("admin")));
    assertTrue(believes(now("n1"), now("n2")));
    assertTrue(believes(now("n1"), now("admin")));
  }

  @Test
  void keysBelongToTheirCertificatesAndAreReadByTheirOwnerAlone() throws Exception {
    for (String name : List.of("n1", "n2", "admin")) {
      X509Certificate certificate = chain(now(name)).getFirst();
      Path file = now(name).resolve("tls.key");
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      assertTrue(
          new Keytool.Identity(Pem.key(file, certificate.getPublicKey()), certificate).isWhole(),
          name);
    }
  }

  @Test
  void certificatesAreGoodForHostsWhoseClocksAreADayBehind() throws IOException {
    X509Certificate certificate = chain(now("n1")).getFirst();
    Instant begin = certificate.getNotBefore().toInstant();
    Instant made = Files.getLastModifiedTime(now("n1/tls.crt")).toInstant();
    assertTrue(begin.isBefore(made.minus(23, ChronoUnit.HOURS)), begin + " " + made);
    assertEquals(
        366, ChronoUnit.DAYS.between(begin, certificate.getNotAfter().toInstant()), "and a year");
  }

  @Test
  void oneNodeIsRenewedAloneAndMayHaveMoved() throws Exception {
    String other = Files.readString(now("n1/tls.crt"));
    String key = Files.readString(now("n2/tls.key"));
    Run run =
        run(
            "renew",
            "--nodes",
            "2=db2.internal,n2=db2.internal",
            "--days",
            "10",
            "--output",
            "json");
    done(run);
    assertTrue(run.out().contains("\"name\":\"n2\",\"host\":\"db2.internal\""), run.out());
    assertEquals(other, Files.readString(now("n1/tls.crt")));
    assertNotEquals(key, Files.readString(now("n2/tls.key")));
    assertTrue(names(now("n2")).startsWith("[[2, db2.internal], "), names(now("n2")));
    assertTrue(believes(now("n1"), now("n2")));
  }

  @Test
  void filesOfANewAuthorityMayReachTheHostsInAnyOrder() throws Exception {
    copy(now(""), folder.resolve("old"));
    Path old = folder.resolve("old");
    done(run("renew", "--authority"));
    assertTrue(believes(old.resolve("n1"), now("n2")), "who has the old files, who has new ones");
    assertTrue(believes(now("n1"), old.resolve("n2")), "and the other way round");
    refused("a CA rotation is already in progress", run("renew", "--authority"));

    copy(now(""), folder.resolve("both"));
    Path both = folder.resolve("both");
    done(run("retire"));
    assertTrue(believes(both.resolve("n1"), now("n2")));
    assertTrue(believes(now("n1"), both.resolve("n2")));
    assertFalse(believes(now("n1"), old.resolve("n2")));
    assertFalse(believes(old.resolve("n1"), now("n2")));
    refused("there is no previous CA to retire", run("retire"));
  }

  @Test
  void whatIsMissingOrDoesNotFitIsNamed() throws IOException {
    Files.delete(now("n2/tls.crt"));
    refused(now("n2/tls.crt") + " is missing", run("list"));
    refused(now("n2/tls.crt") + " is missing", run("renew"));
    Files.copy(now("n1/tls.key"), now("authority/ca.key"), StandardCopyOption.REPLACE_EXISTING);
    refused(
        now("authority/ca.key") + " does not match the ca.crt in the same directory",
        run("renew", "--nodes", "n1"));
    Files.writeString(now("authority/ca.key"), "secret");
    unusable(
        now("authority/ca.key") + " contains no unencrypted private key",
        run("renew", "--nodes", "n1"));
    Files.delete(now("authority/ca.key"));
    refused(now("authority/ca.key") + " is missing", run("renew", "--nodes", "n1"));
    Files.writeString(now("n1/tls.crt"), "nothing");
    unusable(now("n1/tls.crt") + " contains no certificate", run("list"));
    refused("no certificate found for 'amdin'; did you mean", run("renew", "--nodes", "amdin"));
    refused("no certificates found in ", Run.gamut("cert", "list", folder + "/nowhere"));
  }

  @Test
  void theCaKeyAloneIssuesCertificatesThatExistingClientsTrust() throws Exception {
    Path recovered = folder.resolve("recovered");
    Path key = Files.createDirectories(recovered.resolve("authority")).resolve("ca.key");
    Files.copy(now("authority/ca.key"), key);
    done(Run.gamut("cert", "renew", recovered.toString()));
    assertTrue(believes(now("n1"), recovered.resolve("admin")));

    // Releases up to 0.4.0 wrote the key without the certificate.
    Files.writeString(key, Files.readString(key).replaceFirst("(?s)-----BEGIN CERTIFICATE.*", ""));
    String[] renew = {"cert", "renew", recovered.toString(), "--nodes", "n1=new.internal"};
    refused(key.resolveSibling("ca.crt") + " is missing", Run.gamut(renew));
    Files.copy(now("n2/ca.crt"), key.resolveSibling("ca.crt"));
    done(Run.gamut(renew));
    assertTrue(believes(now("admin"), recovered.resolve("n1")));
  }

  @Test
  void whatIsNoHostMakesNothing() {
    record Wrong(String nodes, String message) {}
    for (Wrong wrong :
        List.of(
            new Wrong("db1,DB1", "--nodes lists the host db1 twice"),
            new Wrong("::1,0:0::1", "--nodes lists the host 0:0:0:0:0:0:0:1 twice"),
            new Wrong("", "--nodes contains an empty host name"),
            new Wrong("db1,,db3", "--nodes contains an empty host name"),
            new Wrong("db1 db2", "--nodes: 'db1 db2' is not a valid host"),
            new Wrong("db1:7400", "--nodes: 'db1:7400' is not a valid host"),
            new Wrong("0.0.0.0", "--nodes: '0.0.0.0' is not a valid host"),
            new Wrong("3", "--nodes: '3' is not a valid host"))) {
      Path out = folder.resolve("new");
      Run run = Run.gamut("cert", "create", "--nodes", wrong.nodes(), "--out", out.toString());
      assertEquals(ExitCode.USAGE.code(), run.exit());
      assertTrue(run.err().startsWith("gamut: " + wrong.message() + "\n"), run.err());
      assertFalse(Files.exists(out));
    }
  }

  @Test
  void aFolderThatIsThereStaysAsItIs() {
    refused(
        now("") + " already exists",
        Run.gamut("cert", "create", "--nodes", "db1", "--out", now("").toString()));
  }

  @Test
  void everyHostIsListedAndDroppedOnesAreReported() {
    String first = run("renew", "--nodes", "node=a.example,node=b.test").out();
    assertTrue(first.contains(" a.example,b.test ") && !first.contains("warning"), first);
    String json = run("list", "--output", "json").out();
    assertTrue(json.contains("\"hosts\":[\"a.example\",\"b.test\"]"), json);
    String second = run("renew", "--nodes", "node=*.example").out();
    assertTrue(second.contains("no longer covers b.test:"), second);
  }

  @Test
  void aRotationAsksToReplaceTheStoredKey() {
    String out = run("renew", "--authority").out();
    assertTrue(out.contains("Replace your stored copy of " + now("authority/ca.key")), out);
  }
}
