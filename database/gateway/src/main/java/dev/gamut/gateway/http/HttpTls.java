package dev.gamut.gateway.http;

import static com.linecorp.armeria.common.SessionProtocol.HTTP;
import static com.linecorp.armeria.common.SessionProtocol.HTTPS;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiError;
import dev.gamut.iosystem.tls.CertificateIdentity;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.iosystem.tls.UntrustedException;
import dev.gamut.model.Refusal;
import java.net.InetSocketAddress;
import java.time.Instant;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The encryption of the HTTP port, with the node's own certificate. Plain requests come through
/// the same port, so that they can be told what to do: they are answered only while the cluster
/// changes over.
final class HttpTls implements DecoratingHttpServiceFunction {
  /// The result of checking a connection's certificate, as long as the same authorities are
  /// believed and it has not ended.
  ///
  /// @param objection what speaks against it; null when it is to be believed, or there is none
  private record Checked(
      Bytes authorities, Instant end, boolean isAdministrator, @Nullable String objection) {}

  /// In a session: its [Checked].
  private static final String KNOWN = HttpTls.class.getName();

  private final TlsEndpoint tls;

  HttpTls(TlsEndpoint tls) {
    this.tls = tls;
  }

  /// @param encryption null for a port that is not encrypted
  static void open(ServerBuilder server, InetSocketAddress address, @Nullable HttpTls encryption) {
    if (encryption == null) {
      server.http(address);
    } else {
      server
          .port(address, HTTP, HTTPS)
          .tls(encryption.tls.keys())
          .tlsCustomizer(encryption.tls::customize)
          .decorator(encryption);
    }
  }

  /// Whether a connection has shown the administrator's certificate.
  ///
  /// @param session null for a connection that is not encrypted
  boolean isAdministrator(@Nullable SSLSession session) {
    return session != null && checked(session).isAdministrator();
  }

  /// Why the certificate of a connection is not trusted at this moment; null when it is, or none
  /// was shown.
  @Nullable String objection(@Nullable SSLSession session) {
    return session == null ? null : checked(session).objection();
  }

  /// Whether requests are accepted on a connection with this session, or without one.
  boolean accepts(@Nullable SSLSession session) {
    return session != null || tls.acceptsPlain();
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (!accepts(context.sslSession())) {
      return JsonResponses.refusal(
          request,
          ApiError.of(
              Refusal.INVALID_REQUEST,
              "this port accepts only TLS connections: send the request to https:// instead"
                  + " of http://"));
    }
    return service.serve(context, request);
  }

  private Checked checked(SSLSession session) {
    Bytes authorities = tls.authorities();
    if (session.getValue(KNOWN) instanceof Checked known
        && known.authorities().equals(authorities)
        && Instant.now().isBefore(known.end())) {
      return known;
    }
    Checked found;
    try {
      CertificateIdentity caller = tls.callerOf(session);
      Instant end = TlsEndpoint.certificateEnd(session);
      found = new Checked(authorities, end, caller.isAdministrator(), null);
    } catch (UntrustedException e) {
      found = new Checked(authorities, Instant.MAX, false, e.getMessage());
    }
    session.putValue(KNOWN, found);
    return found;
  }
}
