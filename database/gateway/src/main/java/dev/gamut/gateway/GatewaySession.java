package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.SessionToken;
import org.jspecify.annotations.Nullable;

/// Applies session guarantees to an HTTP or gRPC call. The header `gamut-session` contains a
/// session token, or `new`. A call on items without it starts a session that adds no guarantee to
/// that call, so that every response has a token.
final class GatewaySession {
  static final String HEADER = "gamut-session";
  private static final String NEW = "new";

  private final GatewayRequest request;
  private final SessionMarks session;
  private final boolean isNamed;

  private GatewaySession(GatewayRequest request, SessionToken seen, boolean isNamed) {
    this.request = request;
    this.session = new SessionMarks(seen);
    this.isNamed = isNamed;
  }

  /// Returns the session of a request, or null if it has none.
  static @Nullable GatewaySession of(GatewayRequest request, Call call) {
    GatewaySession begun = request.session;
    if (begun != null) {
      return begun;
    }
    String token = request.headers().get(HEADER);
    if (token == null && !(call instanceof Call.OfItems)) {
      return null;
    }
    GatewaySession session = new GatewaySession(request, seen(token), token != null);
    request.session = session;
    return session;
  }

  private static SessionToken seen(@Nullable String token) {
    return token == null || token.equals(NEW)
        ? SessionToken.EMPTY
        : ApiException.reading(HEADER + ": ", () -> SessionToken.parse(token));
  }

  /// Adds the session to a read's terms. If the request had no session header, the read keeps its
  /// consistency level instead of defaulting to `session`.
  private ReadTerms in(ReadTerms terms) {
    ReadTerms inSession = terms.in(session);
    return isNamed ? inSession : inSession.with(terms.level(), terms.timeoutNanos());
  }

  private WriteTerms in(WriteTerms terms) {
    return new WriteTerms(true, terms.quorum(), terms.timeoutNanos(), terms.session()).in(session);
  }

  /// Returns a copy of the call that runs in this session. A call that neither reads nor writes
  /// items is returned unchanged.
  Call in(Call call) {
    return switch (call) {
      case Call.ItemRead read -> readInSession(read);
      case Call.ItemWrite write -> write.withTerms(in(write.terms()));
      case Call.Named named -> new Call.Named(in(named.write()), named.operation(), named.age());
      default -> call;
    };
  }

  private Call readInSession(Call.ItemRead read) {
    return switch (read) {
      case Call.Get get -> new Call.Get(get.table(), get.key(), in(withReceipt(get.terms())));
      case Call.GetMany many -> in(many);
      case Call.Scan scan ->
          new Call.Scan(scan.table(), scan.range(), scan.page(), in(scan.terms()));
      case Call.Query query ->
          new Call.Query(query.table(), query.range(), query.page(), in(query.terms()));
      case SelectiveRead(var inner, var selection) ->
          new SelectiveRead((Call.ItemRead) readInSession(inner), selection);
      case SliceScan _ -> read;
    };
  }

  Call.GetMany in(Call.GetMany many) {
    return new Call.GetMany(many.table(), many.keys(), in(withReceipt(many.terms())));
  }

  /// Returns terms that request a receipt. That costs no extra message, because nodes return a
  /// receipt for the session in any case.
  private static ReadTerms withReceipt(ReadTerms terms) {
    return new ReadTerms(
        terms.level(), true, terms.quorum(), terms.timeoutNanos(), terms.session());
  }

  /// Sets the response headers with the updated session token and the receipt, and returns `reply`.
  /// Call it on the client's event loop, once the session has no operation in flight.
  Reply told(Reply reply) {
    request.setResultHeaders(session.token().text(), ReceiptHeader.of(reply));
    return reply;
  }

  /// Sends the session token in the trailers of a streamed response, whose headers were already
  /// sent with its first part.
  static void tellAtEnd(ServiceRequestContext context) {
    GatewaySession begun = GatewayRequest.of(context).session;
    if (begun != null) {
      String token = begun.session.token().text();
      context.mutateAdditionalResponseTrailers(trailers -> trailers.set(HEADER, token));
    }
  }
}
