package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.jspecify.annotations.Nullable;

/// Adds the [FastPath] to a connection after Armeria has chosen its codec, and before the codec
/// sees the first request. Armeria has no callback for that moment: it chooses after the TLS
/// handshake, or after the first bytes of a plain connection. If a pipeline is not the expected
/// one, nothing is added and Armeria serves all requests. [DotSegments] is added at the same time.
final class FastPathInstaller extends ChannelInboundHandlerAdapter {
  /// The number of initial bytes from which Armeria detects a connection's protocol. They suffice
  /// to recognize TLS and the HTTP/2 preface, and are fewer than any complete request.
  private static final int DETECTION_SIZE = 5;

  private static final String ARMERIA_UPGRADER = "HttpServerUpgradeHandler#0";

  private final @Nullable FastPath fastPath;
  private int passedSize;

  /// @param fastPath null for a connection above the [HttpConnectionLimit]
  FastPathInstaller(@Nullable FastPath fastPath) {
    this.fastPath = fastPath;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      int size = Math.min(DETECTION_SIZE - passedSize, bytes.readableBytes());
      passedSize += size;
      context.fireChannelRead(bytes.readBytes(size));
      if (passedSize == DETECTION_SIZE) {
        ChannelPipeline pipeline = context.pipeline();
        if (pipeline.get(ApplicationProtocolNegotiationHandler.class) != null) {
          pipeline.addLast(new AfterHandshake());
        } else {
          install(pipeline);
        }
        pipeline.remove(this);
      }
    }
    context.fireChannelRead(message);
  }

  private void install(ChannelPipeline pipeline) {
    boolean isUpgradable = pipeline.context(ARMERIA_UPGRADER) != null;
    DotSegments.install(pipeline, isUpgradable ? ARMERIA_UPGRADER : Http1FastPath.ARMERIA_DECODER);
    if (fastPath != null && !Http2FastPath.install(pipeline, fastPath)) {
      Http1FastPath.install(pipeline, fastPath);
      UpgradeWithExpect.decline(pipeline);
    }
  }

  /// Installs the fast path when the TLS handshake completes, after Armeria has configured the
  /// pipeline for the negotiated protocol.
  private final class AfterHandshake extends ChannelInboundHandlerAdapter {
    /// Gives up installing the fast path if data arrives before the handshake completes. The data
    /// may be a request, and the fast path could not keep track of its response.
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      context.pipeline().remove(this);
      context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          install(context.pipeline());
        }
        context.pipeline().remove(this);
      }
      context.fireUserEventTriggered(event);
    }
  }

  /// Declines the upgrade to HTTP/2 of a request that waits for `100 Continue`.
  ///
  /// Armeria would send `101 Switching Protocols` first, contrary to RFC 9110 §7.8. curl then sends
  /// the HTTP/2 preface instead of the body, and the request fails.
  private static final class UpgradeWithExpect extends ChannelInboundHandlerAdapter {
    private UpgradeWithExpect() {}

    /// Adds this handler before Armeria's HTTP/2 upgrade handler. Does nothing on a connection that
    /// cannot be upgraded.
    static void decline(ChannelPipeline pipeline) {
      if (pipeline.context(ARMERIA_UPGRADER) != null) {
        pipeline.addBefore(ARMERIA_UPGRADER, null, new UpgradeWithExpect());
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request
          && request.headers().contains(HttpHeaderNames.EXPECT)) {
        request.headers().remove(HttpHeaderNames.UPGRADE);
      }
      context.fireChannelRead(message);
    }
  }
}
