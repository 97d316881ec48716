package dev.gamut.commands.faults.client;

import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The credentials of a test's user on a secure cluster.
///
/// @param directory contains the CA certificates
/// @param token empty if the client authenticates with `certificate`
public record FaultTestCredentials(
    Path directory, SSLContext tls, String token, @Nullable KeyManagerFactory certificate) {
  /// Reads what `gamut user create --save` wrote.
  public static FaultTestCredentials read(Path directory) throws IOException {
    return of(Credentials.in(directory.toString()));
  }

  /// Reads a user's token or, if there is none, an administrator's certificate.
  public static FaultTestCredentials of(Credentials credentials) throws IOException {
    Path directory = Path.of(credentials.folder());
    Path file = directory.resolve(Credentials.TOKEN);
    String token =
        credentials.token().isEmpty() && Files.exists(file)
            ? Files.readString(file).strip()
            : credentials.token();
    KeyManagerFactory certificate = token.isEmpty() ? readCertificate(directory) : null;
    return new FaultTestCredentials(
        directory, NodeSockets.context(directory, certificate), token, certificate);
  }

  private static KeyManagerFactory readCertificate(Path directory) throws IOException {
    List<X509Certificate> chain = Pem.certificates(directory.resolve(Credentials.CERTIFICATE));
    char[] password = {};
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          "client",
          Pem.key(directory.resolve(Credentials.KEY), chain.getFirst().getPublicKey()),
          password,
          chain.toArray(X509Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, password);
      return keys;
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "cannot use the certificate in " + directory + ": " + e.getMessage(), e);
    }
  }
}
