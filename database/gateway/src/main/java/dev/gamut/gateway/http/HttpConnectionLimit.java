package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Refusal;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Reserves some of the HTTP port's connections for health checks and metrics, so that clients that
/// hold all others cannot make an orchestrator restart a healthy node.
///
/// A connection's purpose is unknown until its first request. One that exceeds the clients' share
/// therefore gets a single response, which is `unavailable` for any other request. To keep the
/// reserve free, it is also closed after a few seconds, or when enough newer ones have arrived.
///
/// Thread-safe.
final class HttpConnectionLimit implements DecoratingHttpServiceFunction {
  private static final int RESERVE_MAX = 128;
  private static final long RESERVED_SECONDS_MAX = 10;
  private static final AttributeKey<Boolean> IS_RESERVED =
      AttributeKey.valueOf(HttpConnectionLimit.class, "IS_RESERVED");

  private final int reserve;
  private final int clientsMax;

  /// The connections that were admitted beyond the clients' share, oldest first.
  private final SequencedSet<Channel> reserved = new LinkedHashSet<>();

  private int clients;

  /// Creates the limit for one port.
  ///
  /// @param connectionsMax the number above which the port accepts no connection
  HttpConnectionLimit(int connectionsMax) {
    reserve = Math.min(RESERVE_MAX, connectionsMax / 8);
    clientsMax = connectionsMax - reserve;
  }

  /// Counts a new connection, and returns whether it may be used for any request.
  synchronized boolean admit(Channel connection) {
    boolean isClient = clients < clientsMax;
    if (isClient) {
      clients++;
    } else {
      reserve(connection);
    }
    var _ = connection.closeFuture().addListener(_ -> closed(connection, isClient));
    return isClient;
  }

  private void reserve(Channel connection) {
    connection.attr(IS_RESERVED).set(true);
    reserved.add(connection);
    if (reserved.size() > reserve / 2) {
      var _ = reserved.removeFirst().close();
    }
    Runnable close =
        () -> {
          var _ = connection.close();
        };
    Future<?> timer =
        connection.eventLoop().schedule(close, RESERVED_SECONDS_MAX, TimeUnit.SECONDS);
    var _ = connection.closeFuture().addListener(_ -> timer.cancel(false));
  }

  private synchronized void closed(Channel connection, boolean isClient) {
    if (isClient) {
      clients--;
    } else {
      reserved.remove(connection);
    }
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    Channel connection = context.log().partial().channel();
    if (connection == null || !connection.hasAttr(IS_RESERVED)) {
      return service.serve(context, request);
    }
    var _ = context.initiateConnectionShutdown();
    if (SignIn.isForAll(context.path()) || context.path().equals("/metrics")) {
      return service.serve(context, request);
    }
    String reason =
        Text.format(
            "this node has reached its limit of %d HTTP client connections; close idle"
                + " connections, or use smaller connection pools",
            clientsMax);
    return JsonResponses.refusal(request, ApiError.of(Refusal.UNAVAILABLE, reason));
  }
}
