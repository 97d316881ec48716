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

  /// @param channel has completed its TLS handshake, if it is encrypted
  FastConnection(Channel channel) {
    this.channel = channel;
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    sslSession = tls == null ? null : tls.engine().getSession();
  }

  Channel channel() {
    return channel;
  }

  /// Returns null if the connection is not encrypted.
  @Nullable SSLSession sslSession() {
    return sslSession;
  }

  /// Runs a task when the body of a request that is held now is overdue.
  Future<?> afterBodyDelay(Runnable task) {
    return channel
        .eventLoop()
        .schedule(task, FastPath.BODY_DELAY_MAX.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Records that Armeria has received a request, which restarts its idle timer.
  void passedToArmeria() {
    noticedNanos = System.nanoTime();
  }

  /// Returns whether Armeria needs the next request, to know that the connection is in use.
  boolean looksIdle(FastPath.Timeouts timeouts) {
    return System.nanoTime() - noticedNanos > timeouts.unnoticed().toNanos();
  }
}
