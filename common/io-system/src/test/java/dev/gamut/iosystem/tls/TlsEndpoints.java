package dev.gamut.iosystem.tls;

import dev.gamut.io.Credentials;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// Ends of encrypted connections with an implementation of TLS of the test's choice.
public final class TlsEndpoints {
  private TlsEndpoints() {}

  public static TlsEndpoint of(SslProvider provider, Credentials credentials, boolean acceptsPlain)
      throws IOException {
    return of(provider, credentials, acceptsPlain, System::nanoTime);
  }

  /// @param nanoTime by which the files are read again
  public static TlsEndpoint of(
      SslProvider provider, Credentials credentials, boolean acceptsPlain, LongSupplier nanoTime)
      throws IOException {
    TlsCredentialsDirectory folder =
        new TlsCredentialsDirectory(Path.of(credentials.folder()), nanoTime, null);
    return new TlsEndpoint(folder, credentials.token(), acceptsPlain, provider);
  }
}
