package dev.gamut.iosystem.tls;

import dev.gamut.io.Credentials;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/// Checks certificates against those authorities that the folder has at the time, and says in plain
/// words what is wrong with one that is refused.
final class ReloadingTrustCheck {
  static final String RENEW = "renew it with gamut cert renew";

  /// The kind of key exchange, as Java calls all of TLS 1.3.
  static final String UNKNOWN = "UNKNOWN";

  private static final int DNS = 2;
  private static final int ADDRESS = 7;

  private final TlsCredentialsDirectory folder;

  ReloadingTrustCheck(TlsCredentialsDirectory folder) {
    this.folder = folder;
  }

  /// Checks whom this end has dialled, its host name too where the engine is told to.
  void checkDialled(X509Certificate[] chain, String keyType, SSLEngine engine)
      throws UntrustedException {
    try {
      folder.current().trust().checkServerTrusted(chain, keyType, engine);
    } catch (CertificateException e) {
      throw refusal(engine.getPeerHost() + ":" + engine.getPeerPort(), chain, e);
    }
  }

  /// Checks whom this end has dialled once more, in case the handshake resumed an earlier session
  /// and did not. Its name is that of the session.
  void checkResumed(X509Certificate[] chain, SSLSession session) throws UntrustedException {
    try {
      folder.current().trust().checkServerTrusted(chain, UNKNOWN);
    } catch (CertificateException e) {
      throw refusal(session.getPeerHost() + ":" + session.getPeerPort(), chain, e);
    }
  }

  /// Checks who has dialled this end.
  void checkCaller(X509Certificate[] chain) throws UntrustedException {
    try {
      folder.current().trust().checkClientTrusted(chain, UNKNOWN);
    } catch (CertificateException e) {
      throw refusal("the caller", chain, e);
    }
  }

  private UntrustedException refusal(String whose, X509Certificate[] chain, Exception cause) {
    return new UntrustedException(
        "the certificate of " + whose + " " + reason(chain, cause), cause);
  }

  private String reason(X509Certificate[] chain, Exception cause) {
    Instant now = Instant.now();
    for (X509Certificate certificate : chain) {
      Instant end = certificate.getNotAfter().toInstant();
      Instant begin = certificate.getNotBefore().toInstant();
      if (now.isAfter(end)) {
        return "expired at " + end + ": " + RENEW;
      }
      if (now.isBefore(begin)) {
        return "is not valid until " + begin + ": check this machine's clock";
      }
    }
    for (Throwable it = cause; it != null; it = it.getCause()) {
      if (it instanceof CertPathBuilderException) {
        return "was issued by a CA that is not in "
            + folder.path().resolve(Credentials.AUTHORITIES);
      }
    }
    if (String.valueOf(cause.getMessage()).startsWith("No ")) {
      List<String> names = CertificateIdentity.names(chain[0], DNS, ADDRESS);
      return "does not match the host name; it is valid for: "
          + (names.isEmpty() ? "none" : String.join(", ", names));
    }
    return "was rejected: " + cause.getMessage();
  }
}
