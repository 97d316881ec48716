package dev.gamut.gateway.http;

import dev.gamut.gateway.ApiError;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Refusal;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds the HTTP port while the process has no running node, so that an orchestrator can tell a
/// slow start from a dead process. The liveness check succeeds, and all other requests get 503.
public final class ProbeServer implements AutoCloseable {
  private static final int TLS_HANDSHAKE = 0x16;
  private static final int TIMEOUT_SECONDS = 5;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("probes", true), NioIoHandler.newFactory());
  private final @Nullable TlsEndpoint tls;
  private final String mode;

  /// An event loop that ends without a quiet period may leave its channels open.
  private final ChannelGroup channels = new DefaultChannelGroup(loop.next(), true);

  private ProbeServer(@Nullable TlsEndpoint tls, String mode) {
    this.tls = tls;
    this.mode = mode;
  }

  /// Blocks until the port is open.
  ///
  /// @param tls null if the node's connections are not encrypted
  /// @param mode what the readiness check reports
  public static ProbeServer open(InetSocketAddress address, @Nullable TlsEndpoint tls, String mode)
      throws IOException {
    ProbeServer server = new ProbeServer(tls, mode);
    int port = address.getPort();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(server.loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(server.new Initializer())
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      server.close();
      throw new IOException(
          "cannot open HTTP port " + port + ": it may be in use. Choose another with --http-port",
          bound.cause());
    }
    server.channels.add(bound.channel());
    return server;
  }

  /// Returns when the port is free.
  @Override
  public void close() {
    channels.close().awaitUninterruptibly();
    loop.shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private final class Initializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      channels.add(channel);
      channel
          .pipeline()
          .addLast(
              new ReadTimeoutHandler(TIMEOUT_SECONDS),
              new OptionalTls(),
              new HttpServerCodec(),
              new Responder());
    }
  }

  private final class OptionalTls extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (tls != null && in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
        tls.refresh(() -> {});
        context.pipeline().replace(this, "tls", tls.accepting(context.alloc()));
      } else {
        context.pipeline().remove(this);
      }
    }
  }

  private final class Responder extends SimpleChannelInboundHandler<HttpRequest> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
      String path = request.uri().split("\\?", 2)[0];
      boolean isLiveness = path.equals(HealthProbes.LIVENESS);
      String body = isLiveness ? HealthProbes.LIVE_BODY : unavailableBody(path);
      FullHttpResponse response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              isLiveness ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
              Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
      response
          .headers()
          .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
          .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private String unavailableBody(String path) {
      if (HealthProbes.isProbe(path)) {
        return HealthProbes.readinessBody(mode);
      }
      String reason = "this node is not serving (" + mode + "); use another node";
      return FlagEvaluationRoutes.errorBody(path, ApiError.of(Refusal.UNAVAILABLE, reason))
          .toStringUtf8();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
