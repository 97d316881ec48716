package dev.gamut.iosystem.tls;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The contents of a credentials folder at one time.
///
/// @param chain the own certificate and those up to its authority; empty without one
/// @param key of the own certificate
/// @param authorities the text of `ca.crt`
/// @param trust checks certificates against it
/// @param token of a user; empty without one
record TlsMaterial(
    List<X509Certificate> chain,
    @Nullable PrivateKey key,
    Bytes authorities,
    X509ExtendedTrustManager trust,
    String token) {
  private static final int TOKEN_SIZE_MAX = 256;

  /// @param files by name; those that are missing are not in it
  /// @throws IOException that says which file is wrong, and what to do
  static TlsMaterial of(Path folder, Map<String, Bytes> files) throws IOException {
    Bytes certificate = files.get(Credentials.CERTIFICATE);
    List<X509Certificate> chain =
        certificate == null
            ? List.of()
            : Pem.certificates(folder.resolve(Credentials.CERTIFICATE), certificate);
    PrivateKey key =
        chain.isEmpty()
            ? null
            : key(folder.resolve(Credentials.KEY), files.get(Credentials.KEY), chain.getFirst());
    Path file = folder.resolve(Credentials.AUTHORITIES);
    Bytes authorities = files.get(Credentials.AUTHORITIES);
    if (authorities == null) {
      throw new CredentialsException(
          file + " is missing: it must contain the public certificate of the cluster's CA");
    }
    return new TlsMaterial(
        chain,
        key,
        authorities,
        trust(file, authorities),
        token(folder.resolve(Credentials.TOKEN), files.get(Credentials.TOKEN)));
  }

  /// Checks that the certificate confirms what the key signs: one of the two may have been replaced
  /// before the other. This costs a client that starts cold more than all the rest.
  void requireKeyOfCertificate(Path folder) throws IOException {
    if (key == null) {
      return;
    }
    X509Certificate owner = chain.getFirst();
    String algorithm = owner.getPublicKey().getAlgorithm();
    String name =
        switch (algorithm) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> algorithm;
        };
    byte[] text = {1, 2, 3};
    boolean fits;
    try {
      Signature signature = Signature.getInstance(name);
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(owner.getPublicKey());
      signature.update(text);
      fits = signature.verify(signed);
    } catch (GeneralSecurityException e) {
      throw new CredentialsException(
          folder.resolve(Credentials.KEY) + " cannot be used for signing: " + e, e);
    }
    if (!fits) {
      throw new CredentialsException(
          folder.resolve(Credentials.KEY)
              + " does not match the certificate "
              + folder.resolve(Credentials.CERTIFICATE));
    }
  }

  /// When the chain ends; never without one.
  Instant end() {
    return end(chain);
  }

  static Instant end(List<X509Certificate> chain) {
    return chain.stream()
        .map(each -> each.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }

  /// Why other nodes will not believe this one by its certificate; null when they will, if they
  /// know the same authorities. Nodes are servers and clients of each other.
  @Nullable String objection(NodeId self) {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    if (shown.length == 0) {
      return "is missing";
    }
    if (!holder().covers(self)) {
      return "identifies " + holder() + ", but this node is " + self;
    }
    try {
      trust.checkServerTrusted(shown, ReloadingTrustCheck.UNKNOWN);
      trust.checkClientTrusted(shown, ReloadingTrustCheck.UNKNOWN);
      return null;
    } catch (CertificateException e) {
      return "will be rejected by other nodes: " + e.getMessage();
    }
  }

  CertificateIdentity holder() {
    return chain.isEmpty() ? CertificateIdentity.NOBODY : CertificateIdentity.of(chain.getFirst());
  }

  private static PrivateKey key(Path file, @Nullable Bytes pem, X509Certificate owner)
      throws IOException {
    if (pem == null) {
      throw new CredentialsException(
          file + " is missing: it must contain the private key of " + certificateOf(file));
    }
    return Pem.key(file, pem, owner.getPublicKey());
  }

  /// The certificate that a key lies beside.
  private static Path certificateOf(Path key) {
    return key.resolveSibling(Credentials.CERTIFICATE);
  }

  private static X509ExtendedTrustManager trust(Path file, Bytes pem) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate authority : Pem.certificates(file, pem)) {
        store.setCertificateEntry("authority-" + store.size(), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      for (TrustManager found : factory.getTrustManagers()) {
        if (found instanceof X509ExtendedTrustManager trust) {
          return trust;
        }
      }
      throw new IOException("this Java runtime does not support certificate validation");
    } catch (GeneralSecurityException e) {
      throw new CredentialsException(
          file + " contains unusable certificates: " + e.getMessage(), e);
    }
  }

  private static String token(Path file, @Nullable Bytes text) throws IOException {
    String token = text == null ? "" : text.toUtf8().strip();
    if (token.length() > TOKEN_SIZE_MAX) {
      throw new CredentialsException(file + " must contain only a token");
    }
    return token;
  }
}
