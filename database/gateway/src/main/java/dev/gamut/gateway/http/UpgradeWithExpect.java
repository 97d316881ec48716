package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;

/// Declines the upgrade to HTTP/2 of a request that waits for `100 Continue`.
///
/// Armeria would send `101 Switching Protocols` first, contrary to RFC 9110 §7.8. curl then sends
/// the HTTP/2 preface instead of the body, and the request fails.
final class UpgradeWithExpect extends ChannelInboundHandlerAdapter {
  private static final String ARMERIA_UPGRADER = "HttpServerUpgradeHandler#0";

  private UpgradeWithExpect() {}

  /// Does nothing on a connection that cannot be upgraded.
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
