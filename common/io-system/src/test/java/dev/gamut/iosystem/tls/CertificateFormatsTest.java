package dev.gamut.iosystem.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.testing.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Keys and certificates as cert-manager and Helm write them.
final class CertificateFormatsTest {
  @TempDir private Path folder = Path.of("replaced");

  @ParameterizedTest
  @CsvSource({"RSA, 2048", "EC, 256", "EC, 384", "EC, 521"})
  void keysInPkcs1AndSec1FormatAreRead(String algorithm, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    String label = algorithm + " PRIVATE KEY-----\r\n";
    String body = Base64.getMimeEncoder().encodeToString(innerKey(pair.getPrivate().getEncoded()));
    Path file =
        Files.writeString(
            folder.resolve("tls.key"), "-----BEGIN " + label + body + "\r\n-----END " + label);
    assertArrayEquals(pair.getPrivate().getEncoded(), Pem.key(file, pair.getPublic()).getEncoded());
  }

  /// Returns the content of the third element of a `PrivateKeyInfo`.
  private static byte[] innerKey(byte[] info) {
    int algorithm = headerSize(info, 0) + 3;
    int key = algorithm + 2 + info[algorithm + 1];
    return Arrays.copyOfRange(info, key + headerSize(info, key), info.length);
  }

  private static int headerSize(byte[] der, int at) {
    return der[at + 1] < 0 ? 2 + (der[at + 1] & 0x7f) : 2;
  }

  @ParameterizedTest
  @CsvSource({
    "gamut:ca, gamut:node, any node",
    "gamut:ca, gamut:admin, the administrator",
    "gamut:ca, gamut:nodes, no node",
    "company, gamut:node, no node",
    "company, gamut:admin, no node"
  })
  void aCommonNameCountsOnlyUnderADedicatedAuthority(String issuer, String subject, String holder)
      throws IOException {
    Path made = new TestCertificates(folder, issuer).make(subject, "dns:db1");
    assertEquals(
        holder,
        CertificateIdentity.of(Pem.certificates(made.resolve("tls.crt")).getFirst()).toString());
  }
}
