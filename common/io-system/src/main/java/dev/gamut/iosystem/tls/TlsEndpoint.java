package dev.gamut.iosystem.tls;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Credentials;
import dev.gamut.wire.frame.Hello;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Encrypts connections (TLS 1.3 and 1.2) with what a credentials folder has in it at the time, see
/// [Credentials]. From any thread.
///
/// Event loops only see what was read last. Whoever needs the newest has the files read again
/// before, by a worker: [#refresh].
///
/// Whoever dials checks the other end during the handshake: a node, that it is a node; others, that
/// the certificate has the host's name. Whoever is dialled checks the caller's certificate after
/// the handshake ([#callerOf]), so that it can answer in words instead of with an alert's number.
public final class TlsEndpoint {
  /// Sessions are not worth keeping: a connection lasts, and each checks certificates anew.
  private static final long SESSION_SECONDS_MAX = 1;

  private static final int GOODBYE_MILLIS_MAX = 500;
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final TlsCredentialsDirectory folder;
  private final String token;
  private final boolean acceptsPlain;
  private final ReloadingTrustCheck trust;
  private final SslContext dialling;
  private final SslContext accepting;

  TlsEndpoint(
      TlsCredentialsDirectory folder, String token, boolean acceptsPlain, SslProvider provider)
      throws IOException {
    this.folder = folder;
    this.token = token;
    this.acceptsPlain = acceptsPlain;
    trust = new ReloadingTrustCheck(folder);
    dialling =
        SslContextBuilder.forClient()
            .sslProvider(provider)
            .protocols(PROTOCOLS)
            .sessionTimeout(SESSION_SECONDS_MAX)
            .keyManager(keys())
            .trustManager(new HandshakeTrust(trust))
            .build();
    accepting = customize(SslContextBuilder.forServer(keys()).sslProvider(provider)).build();
  }

  /// @throws IOException that says which file is wrong, and what to do
  public static TlsEndpoint ofClient(Credentials credentials) throws IOException {
    Path folder = Path.of(credentials.folder());
    return new TlsEndpoint(
        new TlsCredentialsDirectory(folder, System::nanoTime, null),
        credentials.token(),
        false,
        SslContext.defaultClientProvider());
  }

  /// @param host the node's advertised host, for which its certificate should be valid
  /// @param acceptsPlain see [#acceptsPlain]
  /// @throws IOException that says which file is wrong, and what to do
  public static TlsEndpoint ofNode(NodeId node, String host, Path folder, boolean acceptsPlain)
      throws IOException {
    TlsCredentialsDirectory found = readNodeFolder(folder, node, host);
    CertificateIdentity holder = found.current().holder();
    if (!holder.covers(node)) {
      throw new CredentialsException(
          folder.resolve(Credentials.CERTIFICATE)
              + " identifies "
              + holder
              + ", but this node is "
              + node);
    }
    found.warnUnlessFit();
    return new TlsEndpoint(found, "", acceptsPlain, SslContext.defaultServerProvider());
  }

  /// Opens the credentials of a node that does not have an id yet.
  ///
  /// @throws IOException that says which file is wrong, and what to do
  public static TlsEndpoint ofUnidentifiedNode(Path folder, boolean acceptsPlain)
      throws IOException {
    return new TlsEndpoint(
        readNodeFolder(folder, null, null), "", acceptsPlain, SslContext.defaultServerProvider());
  }

  private static TlsCredentialsDirectory readNodeFolder(
      Path folder, @Nullable NodeId node, @Nullable String host) throws IOException {
    TlsCredentialsDirectory found =
        new TlsCredentialsDirectory(folder, System::nanoTime, node, host);
    if (found.current().chain().isEmpty()) {
      throw new CredentialsException(
          folder.resolve(Credentials.CERTIFICATE)
              + " is missing: create a certificate for each node with gamut cert create");
    }
    found.current().requireKeyOfCertificate(folder);
    return found;
  }

  /// Returns the identity in this end's current certificate.
  public CertificateIdentity holder() {
    return folder.current().holder();
  }

  /// Returns the certificates that this end currently presents, starting with its own.
  public List<X509Certificate> chain() {
    return folder.current().chain();
  }

  /// Whether the files were read within the last second.
  public boolean isFresh() {
    return folder.isFresh();
  }

  /// Has a worker read the files again, unless they are fresh, and then call back.
  public void refresh(Runnable then) {
    TlsWorkers.FILES.execute(
        () -> {
          try {
            folder.refresh();
          } finally {
            then.run();
          }
        });
  }

  /// Has a worker read the files again, even if they are fresh, and pass on the current [#token].
  public void reloadToken(Consumer<String> then) {
    TlsWorkers.FILES.execute(
        () -> {
          try {
            folder.refresh(true);
          } finally {
            then.accept(token());
          }
        });
  }

  /// Whether connections that are not encrypted are accepted, and dialled where encrypted ones
  /// fail: while a cluster changes over.
  public boolean acceptsPlain() {
    return acceptsPlain;
  }

  /// The text of `ca.crt`: certificates that were checked before it changed are to be checked
  /// again.
  public Bytes authorities() {
    return folder.current().authorities();
  }

  /// Of the user that this end is; empty for none.
  public String token() {
    return token.isEmpty() ? folder.current().token() : token;
  }

  /// When the own certificate ends, or one of those between it and its authority.
  public Instant certificateEnd() {
    return folder.current().end();
  }

  /// The own certificate, for a server that another library opens.
  public KeyManagerFactory keys() {
    return new KeyManagerFactoryWrapper(new ReloadingTlsKey(folder));
  }

  /// Sets up a server for such connections, also one that another library opens.
  public SslContextBuilder customize(SslContextBuilder server) {
    return server
        .protocols(PROTOCOLS)
        .sessionTimeout(SESSION_SECONDS_MAX)
        .clientAuth(ClientAuth.OPTIONAL)
        .trustManager(new HandshakeTrust(trust));
  }

  /// For a connection that this end dials.
  public SslHandler dialling(ByteBufAllocator allocator, String host, int port) {
    SslHandler handler = dialling.newHandler(allocator, host, port, TlsWorkers.HANDSHAKES);
    SSLEngine engine = handler.engine();
    SSLParameters parameters = engine.getSSLParameters();
    boolean isNode = folder.current().holder().isNode();
    parameters.setEndpointIdentificationAlgorithm(isNode ? "" : "HTTPS");
    engine.setSSLParameters(parameters);
    handler.setHandshakeTimeout(Hello.HANDSHAKE_NANOS_MAX, TimeUnit.NANOSECONDS);
    return prepared(handler);
  }

  /// For a connection that this end has accepted.
  public SslHandler accepting(ByteBufAllocator allocator) {
    return prepared(accepting.newHandler(allocator, TlsWorkers.HANDSHAKES));
  }

  /// Whoever does not read gets no goodbye either, and its connection is closed.
  private static SslHandler prepared(SslHandler handler) {
    handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MILLIS_MAX);
    return handler;
  }

  /// The objection to whoever is at the other end of a connection that this end dialled, or null.
  ///
  /// @param node who was meant; null when any node will do, or any host of the right name
  public @Nullable String objection(SSLSession session, @Nullable NodeId node) {
    X509Certificate[] chain = certificates(session);
    try {
      trust.checkResumed(chain, session);
    } catch (UntrustedException e) {
      return e.getMessage();
    }
    CertificateIdentity other = holder(chain);
    if (!folder.current().holder().isNode()) {
      return null;
    }
    boolean isMeant = node == null ? other.isNode() : other.covers(node);
    return isMeant
        ? null
        : "its certificate identifies " + other + ", not " + (node == null ? "a node" : node);
  }

  /// The caller that has dialled this end, by the certificate that was shown, if any.
  ///
  /// @throws UntrustedException when the certificate is not to be believed
  public CertificateIdentity callerOf(SSLSession session) throws UntrustedException {
    return callerOf(List.of(certificates(session)));
  }

  /// Returns the identity of a caller that has these certificates.
  ///
  /// @throws UntrustedException if they are not trusted
  public CertificateIdentity callerOf(List<X509Certificate> presented) throws UntrustedException {
    X509Certificate[] chain = presented.toArray(X509Certificate[]::new);
    if (chain.length > 0) {
      trust.checkCaller(chain);
    }
    return holder(chain);
  }

  /// When the certificates of the other end are good no more; never without one.
  public static Instant certificateEnd(SSLSession session) {
    return TlsMaterial.end(List.of(certificates(session)));
  }

  /// Has a worker check the certificate of a connection that lasts once more.
  ///
  /// @param refused hears, from the worker, why it is not to be believed any more
  public void checkAgain(SSLSession session, Consumer<String> refused) {
    checkAgain(List.of(certificates(session)), refused);
  }

  /// Has a worker check a caller's certificates again, and report why they are no longer trusted.
  public void checkAgain(List<X509Certificate> chain, Consumer<String> refused) {
    TlsWorkers.FILES.execute(
        () -> {
          try {
            var unused = callerOf(chain);
          } catch (UntrustedException e) {
            refused.accept(String.valueOf(e.getMessage()));
          }
        });
  }

  private static CertificateIdentity holder(X509Certificate[] chain) {
    return chain.length == 0 ? CertificateIdentity.NOBODY : CertificateIdentity.of(chain[0]);
  }

  private static X509Certificate[] certificates(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toArray(X509Certificate[]::new);
    } catch (SSLPeerUnverifiedException nothingShown) {
      return new X509Certificate[0];
    }
  }

  /// The check of certificates during a handshake: whom this end has dialled. Of a caller the
  /// handshake proves only that it has the key of its certificate, and [TlsEndpoint#callerOf]
  /// checks the rest.
  private static final class HandshakeTrust extends X509ExtendedTrustManager {
    private final ReloadingTrustCheck trust;

    HandshakeTrust(ReloadingTrustCheck trust) {
      this.trust = trust;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
        throws UntrustedException {
      trust.checkDialled(chain, keyType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine) {}

    /// Empty, because callers show the one certificate that they have, whoever asks.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, Socket socket) {
      throw new UnsupportedOperationException("only engines are checked");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType) {
      throw new UnsupportedOperationException("only engines are checked");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket) {
      throw new UnsupportedOperationException("only engines are checked");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType) {
      throw new UnsupportedOperationException("only engines are checked");
    }
  }
}
