package dev.gamut.iosystem.network;

import dev.gamut.base.NodeId;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.iosystem.tls.UntrustedException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stands behind the `SslHandler` of a connection that this end has dialled, until both ends have
/// agreed on their keys. Only then does the [FrameSocket] come, and hears that it is connected.
final class OutboundTlsHandshake extends ChannelInboundHandlerAdapter {
  private static final String CLOSED = "the connection was closed during the TLS handshake";

  private final NettyLoop loop;
  private final TlsEndpoint tls;
  private final @Nullable NodeId node;
  private final FrameSocket socket;
  private final Consumer<String> failed;
  private boolean isConnected;
  private boolean isDone;

  /// @param node that must answer; null for any
  /// @param failed hears why there is no encrypted connection, unless none was made at all
  OutboundTlsHandshake(
      NettyLoop loop,
      TlsEndpoint tls,
      @Nullable NodeId node,
      FrameSocket socket,
      Consumer<String> failed) {
    this.loop = loop;
    this.tls = tls;
    this.node = node;
    this.socket = socket;
    this.failed = failed;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    loop.entered(context.channel());
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (!isDone) {
      loop.left(context.channel());
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    isConnected = true;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent completion)) {
      return;
    }
    if (!completion.isSuccess()) {
      fail(context, reason(completion.cause()));
      return;
    }
    SslHandler handler = context.pipeline().get(SslHandler.class);
    String objection = tls.objection(handler.engine().getSession(), node);
    if (objection != null || socket.isClosing()) {
      fail(context, objection == null ? CLOSED : objection);
      return;
    }
    isDone = true;
    loop.left(context.channel());
    context.pipeline().addLast(socket);
    context.fireChannelActive();
    context.pipeline().remove(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(context, reason(cause));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    // A SiteLinkHandler may still have been delaying channelActive.
    isConnected = true;
    fail(context, CLOSED);
  }

  private void fail(ChannelHandlerContext context, String reason) {
    if (isConnected && !isDone) {
      isDone = true;
      loop.left(context.channel());
      var unused = context.channel().close();
      loop.run(() -> failed.accept(reason));
    }
  }

  private static String reason(Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      return CLOSED;
    }
    for (Throwable it = cause; it != null; it = it.getCause()) {
      if (it instanceof UntrustedException) {
        return String.valueOf(it.getMessage());
      }
      if (it instanceof NotSslRecordException) {
        return "the node does not accept TLS connections: omit the credentials, or configure"
            + " certificates for the node ('tls' in its node.json)";
      }
    }
    // Some exceptions have nothing to say but their names.
    String text = cause.getMessage();
    return "TLS handshake failed: " + (text == null ? cause : text);
  }
}
