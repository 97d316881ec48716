package dev.gamut.iosystem.tls;

import dev.gamut.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Certificates and private keys as text, RFC 7468.
public final class Pem {
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String KEY = "PRIVATE KEY";
  private static final Pattern KEY_BLOCK =
      Pattern.compile("-----BEGIN ((?:RSA |EC )?" + KEY + ")-----([^-]+)-----END \\1-----");

  private Pem() {}

  public static String of(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    try {
      for (X509Certificate certificate : certificates) {
        text.append(block(CERTIFICATE, certificate.getEncoded()));
      }
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
    return text.toString();
  }

  /// In PKCS #8, without a password.
  public static String of(PrivateKey key) {
    return block(KEY, key.getEncoded());
  }

  private static String block(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  /// At least one, in the order of the file.
  ///
  /// @throws CredentialsException when the file has something else in it
  public static List<X509Certificate> certificates(Path file) throws IOException {
    return certificates(file, Bytes.wrap(Files.readAllBytes(file)));
  }

  /// Returns the certificates that follow the private key in a key file; empty if there are none.
  public static List<X509Certificate> certificatesAfterKey(Path file) throws IOException {
    String text = Bytes.wrap(Files.readAllBytes(file)).toUtf8();
    int start = text.indexOf("-----BEGIN " + CERTIFICATE + "-----");
    return start < 0 ? List.of() : certificates(file, Bytes.utf8(text.substring(start)));
  }

  /// @param text that the file has
  static List<X509Certificate> certificates(Path file, Bytes text) throws CredentialsException {
    List<X509Certificate> found;
    try {
      found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(text.toByteArray()))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException e) {
      throw new CredentialsException(
          file + " contains no certificates in PEM format: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new CredentialsException(file + " contains no certificate");
    }
    return found;
  }

  /// Reads an unencrypted private key in PKCS #8, PKCS #1 or SEC 1 format.
  ///
  /// @param owner the public key that belongs to it
  /// @throws CredentialsException when the file has something else in it
  public static PrivateKey key(Path file, PublicKey owner) throws IOException {
    return key(file, Bytes.wrap(Files.readAllBytes(file)), owner);
  }

  /// @param text that the file has
  static PrivateKey key(Path file, Bytes text, PublicKey owner) throws CredentialsException {
    Matcher found = KEY_BLOCK.matcher(text.toUtf8());
    if (!found.find()) {
      throw new CredentialsException(
          file
              + " contains no unencrypted private key in PEM format (PKCS #8, PKCS #1 or SEC 1):"
              + " convert it with openssl pkcs8 -topk8 -nocrypt");
    }
    String algorithm = owner.getAlgorithm();
    try {
      byte[] key = Base64.getMimeDecoder().decode(found.group(2));
      byte[] encoded = found.group(1).equals(KEY) ? key : Pkcs8.wrap(key, owner);
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new CredentialsException(
          file
              + " contains no private key for the certificate's algorithm "
              + algorithm
              + ": "
              + e.getMessage(),
          e);
    }
  }
}
