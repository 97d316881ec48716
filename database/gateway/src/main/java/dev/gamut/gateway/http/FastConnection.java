package dev.gamut.gateway.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The state of a connection that the fast path needs for either version of HTTP. Confined to the
/// connection's event loop.
final class FastConnection {
  private final Channel channel;
  private final @Nullable SSLSession sslSession;
  private long noticedNanos = System.nanoTime();

  /// Creates the state of a connection.
  ///
  /// @param channel the connection, which must have completed its TLS handshake if it is encrypted
  FastConnection(Channel channel) {
    this.channel = channel;
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    sslSession = tls == null ? null : tls.engine().getSession();
  }

  Channel channel() {
    return channel;
  }

  /// Returns the connection's TLS session, or null if it is not encrypted.
  @Nullable SSLSession sslSession() {
    return sslSession;
  }

  /// Schedules a task after [FastPath#BODY_DELAY_MAX], the time for which the fast path waits for a
  /// request's body.
  Future<?> afterBodyDelay(Runnable task) {
    return channel
        .eventLoop()
        .schedule(task, FastPath.BODY_DELAY_MAX.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Records that Armeria has received a request, which restarts its idle timer.
  void passedToArmeria() {
    noticedNanos = System.nanoTime();
  }

  /// Returns whether Armeria has seen no request on this connection for so long that it must
  /// receive the next one. Otherwise it would eventually close the connection as idle.
  boolean looksIdle(FastPath.Timeouts timeouts) {
    return System.nanoTime() - noticedNanos > timeouts.unnoticed().toNanos();
  }
}
