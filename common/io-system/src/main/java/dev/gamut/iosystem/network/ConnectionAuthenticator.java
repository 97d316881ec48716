package dev.gamut.iosystem.network;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.io.Caller;
import dev.gamut.iosystem.tls.CertificateIdentity;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.iosystem.tls.UntrustedException;
import dev.gamut.model.User;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Judges what a caller shows of itself: its certificate, and the token in its greeting.
final class ConnectionAuthenticator {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAuthenticator.class);

  private final @Nullable TlsEndpoint tls;
  private final DuplicateLogFilter objections = new DuplicateLogFilter();

  ConnectionAuthenticator(@Nullable TlsEndpoint tls) {
    this.tls = tls;
  }

  /// The caller's identity, or the reason why it is sent away.
  sealed interface Finding {
    record Known(Caller caller) implements Finding {}

    record Refused(String reason) implements Finding {}
  }

  /// @param address of the caller, for the log
  Finding judge(@Nullable SSLSession session, Hello hello, String address) {
    if (tls == null) {
      return new Finding.Known(Caller.ANYBODY);
    }
    Finding finding = session == null ? plain(hello) : judge(tls, session, hello);
    return tls.acceptsPlain() ? letIn(finding, address) : finding;
  }

  /// Authenticates a client inside this node as if it had presented the node's certificates.
  Finding judgeInProcess(List<X509Certificate> chain) {
    if (tls == null) {
      return new Finding.Known(Caller.ANYBODY);
    }
    Finding finding;
    try {
      finding = new Finding.Known(caller(tls.callerOf(chain), tls.token()));
    } catch (UntrustedException e) {
      finding = new Finding.Refused(String.valueOf(e.getMessage()));
    }
    return tls.acceptsPlain() ? letIn(finding, InProcessConnection.ADDRESS) : finding;
  }

  /// While a cluster changes over nobody is sent away, but whoever would be later is told, so that
  /// it can be put right before.
  private Finding letIn(Finding finding, String address) {
    String reason =
        switch (finding) {
          case Finding.Refused(String text) -> text;
          case Finding.Known(Caller.Anybody unused) ->
              "the caller presented neither a token nor a certificate";
          case Finding.Known unused -> null;
        };
    if (reason != null && objections.isNews(address + reason, "")) {
      LOG.warn(LogLine.of("refused-later", "at", address, "reason", reason));
    }
    return finding instanceof Finding.Refused ? new Finding.Known(Caller.ANYBODY) : finding;
  }

  private static Finding plain(Hello hello) {
    return new Finding.Refused(
        "this node accepts only TLS connections: "
            + (hello.role() == ConnectionRole.PEER
                ? "configure certificates for n" + hello.node() + " ('tls' in its node.json)"
                : hello.software().startsWith(UninitializedPort.SOFTWARE)
                    ? "start the new node with --tls"
                    : "configure the client's credentials"
                        + " (--credentials, or ClientOptions.withCredentials in Java)"));
  }

  private static Finding judge(TlsEndpoint tls, SSLSession session, Hello hello) {
    CertificateIdentity holder;
    try {
      holder = tls.callerOf(session);
    } catch (UntrustedException e) {
      return new Finding.Refused(String.valueOf(e.getMessage()));
    }
    if (hello.role() == ConnectionRole.PEER) {
      NodeId claimed = new NodeId(hello.node());
      return holder.covers(claimed)
          ? new Finding.Known(Caller.NODE)
          : new Finding.Refused(
              "the caller claims to be " + claimed + ", but its certificate identifies " + holder);
    }
    return hello.role() == ConnectionRole.CLIENT
        ? new Finding.Known(caller(holder, hello.token()))
        : relayed(holder, hello);
  }

  /// Only a node is trusted to report how it authenticated the client whose connection it relays.
  private static Finding relayed(CertificateIdentity relay, Hello hello) {
    if (!relay.isNode()) {
      return new Finding.Refused(
          "only a node may relay a connection, but the certificate identifies " + relay);
    }
    if (hello.role() == ConnectionRole.RELAYED_NODE) {
      return new Finding.Known(Caller.NODE);
    }
    return new Finding.Known(
        hello.role() == ConnectionRole.RELAYED_ADMINISTRATOR
            ? Caller.ADMINISTRATOR
            : caller(CertificateIdentity.NOBODY, hello.token()));
  }

  /// A token counts more than the administrator's certificate: whoever has both and shows a token
  /// wants to be that user.
  private static Caller caller(CertificateIdentity holder, String token) {
    if (holder.isNode()) {
      return Caller.NODE;
    }
    if (!token.isEmpty()) {
      return new Caller.User(User.digest(token));
    }
    return holder.isAdministrator() ? Caller.ADMINISTRATOR : Caller.ANYBODY;
  }
}
