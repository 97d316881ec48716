package dev.gamut.cli.certificate;

import dev.gamut.io.Credentials;
import dev.gamut.iosystem.tls.Pem;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// How the ports of nodes are reached without a client, to ask whether somebody is there.
///
/// @param factory null for connections that are not encrypted
public record NodeSockets(@Nullable SSLSocketFactory factory) {
  private static final int PATIENCE_MILLIS = 1000;

  public static final NodeSockets PLAIN = new NodeSockets(null);

  /// @param credentials null for connections that are not encrypted
  public static NodeSockets of(@Nullable Credentials credentials) throws IOException {
    return credentials == null ? PLAIN : of(Path.of(credentials.folder()));
  }

  /// Believes the authorities of a credentials folder, and shows nothing.
  public static NodeSockets of(Path credentials) throws IOException {
    return new NodeSockets(context(credentials).getSocketFactory());
  }

  /// Returns a client context that trusts the CAs in a credentials directory.
  public static SSLContext context(Path credentials) throws IOException {
    return context(credentials, null);
  }

  /// Returns a client context that trusts the CAs in a directory, and can present a certificate.
  public static SSLContext context(Path credentials, @Nullable KeyManagerFactory keys)
      throws IOException {
    try {
      KeyStore authorities = KeyStore.getInstance("PKCS12");
      authorities.load(null, null);
      for (X509Certificate each : Pem.certificates(credentials.resolve(Credentials.AUTHORITIES))) {
        authorities.setCertificateEntry("authority-" + authorities.size(), each);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up encrypted connections: " + e.getMessage(), e);
    }
  }

  /// The same socket or one that encrypts what passes it.
  public Socket over(Socket connected, String host) throws IOException {
    return factory == null
        ? connected
        : factory.createSocket(connected, host, connected.getPort(), true);
  }

  /// An HTTP request that is yet to be sent.
  ///
  /// @param address `host:port`
  public HttpURLConnection http(String address, String path) throws IOException {
    String scheme = factory == null ? "http://" : "https://";
    URI uri = URI.create(scheme + address + path);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    if (connection instanceof HttpsURLConnection encrypted && factory != null) {
      encrypted.setSSLSocketFactory(factory);
    }
    connection.setConnectTimeout(PATIENCE_MILLIS);
    connection.setReadTimeout(PATIENCE_MILLIS);
    return connection;
  }
}
