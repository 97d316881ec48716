package dev.gamut.gateway.http;

import dev.gamut.gateway.LongPollRequests;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Closes the connections of the HTTP port without cutting off a request. Armeria's graceful
/// shutdown does not see the [FastPath], and does not ask clients to leave.
///
///     HTTP/1.1   responses say `Connection: close`; an idle connection is closed
///     HTTP/2     GOAWAY, and the connection closes after its last stream
///     both       [LongPollRequests] end
///
/// Thread-safe.
final class HttpConnectionDrain {
  /// A client that was active more recently probably has its next request on the way.
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final AttributeKey<Boolean> GOING_AWAY =
      AttributeKey.valueOf(HttpConnectionDrain.class, "GOING_AWAY");

  private final Set<Channel> ports = ConcurrentHashMap.newKeySet();
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

  void opened(Channel connection) {
    ports.add(connection.parent());
    connections.add(connection);
    var _ = connection.closeFuture().addListener(_ -> connections.remove(connection));
  }

  /// Stops accepting connections, and waits for the open ones to end.
  ///
  /// @return the number of connections that are still open at the deadline
  int run(long deadlineNanos) {
    long begun = System.nanoTime();
    do {
      ports.stream().filter(Channel::isOpen).forEach(port -> port.close().awaitUninterruptibly());
      boolean isLate = System.nanoTime() - begun >= IDLE_NANOS;
      connections.forEach(each -> each.eventLoop().execute(() -> advance(each, isLate)));
      LockSupport.parkNanos(POLL_NANOS);
    } while (!connections.isEmpty() && System.nanoTime() - deadlineNanos < 0);
    return connections.size();
  }

  private static void advance(Channel connection, boolean isLate) {
    if (isLate) {
      LongPollRequests.end(connection);
    }
    Http1FastPath http1 = connection.pipeline().get(Http1FastPath.class);
    boolean closes;
    if (connection.pipeline().get(Http2ConnectionHandler.class) != null) {
      closes = connection.attr(GOING_AWAY).getAndSet(true) == null;
    } else {
      closes = http1 == null ? isLate : http1.isIdleFor(IDLE_NANOS);
    }
    if (closes) {
      var _ = connection.close();
    }
  }
}
