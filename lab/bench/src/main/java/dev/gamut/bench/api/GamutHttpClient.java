package dev.gamut.bench.api;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Calls Gamut's HTTP API over cleartext HTTP/2, so that it needs no more connections than gRPC.
/// Keys must be ASCII text that needs no percent-encoding.
public final class GamutHttpClient implements ApiClient {
  private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(NioIoHandler.newFactory());
  private final Bootstrap bootstrap =
      new Bootstrap().group(loops).channel(NioSocketChannel.class).handler(new Http2Initializer());
  private final List<Integer> ports;
  private final List<ChannelFuture> connections = new ArrayList<>();
  private final String path;

  /// @param ports one loopback port for each connection
  public GamutHttpClient(List<Integer> ports, String table) throws InterruptedException {
    path = "/v1/tables/" + table + "/items/";
    this.ports = List.copyOf(ports);
    try {
      for (int port : ports) {
        connections.add(bootstrap.connect("127.0.0.1", port).sync());
      }
    } finally {
      if (connections.size() < ports.size()) {
        close();
      }
    }
  }

  @Override
  public CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value) {
    return send(client, key, value).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(int client, byte[] key) {
    return send(client, key, null);
  }

  /// Sends a `PUT` of the body, or a `GET` if there is none.
  private CompletableFuture<byte @Nullable []> send(
      int client, byte[] key, byte @Nullable [] body) {
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method(body == null ? "GET" : "PUT")
            .scheme("http")
            .authority("127.0.0.1")
            .path(path + new String(key, StandardCharsets.US_ASCII));
    Exchange exchange = new Exchange(headers, body);
    ChannelFuture connection = connection(client % ports.size());
    if (connection.isDone()) {
      exchange.start(connection);
    } else {
      var _ = connection.addListener(_ -> exchange.start(connection));
    }
    return exchange.result;
  }

  /// Reconnects if the node has closed the connection, as it does while other systems are measured.
  private synchronized ChannelFuture connection(int index) {
    ChannelFuture connection = connections.get(index);
    if (connection.isDone() && !connection.channel().isActive()) {
      connection = bootstrap.connect("127.0.0.1", ports.get(index));
      var _ = connections.set(index, connection);
    }
    return connection;
  }

  @Override
  public void close() {
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static final class Http2Initializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      // Flushes are combined, as grpc-java's write queue does.
      channel
          .pipeline()
          .addLast(
              new FlushConsolidationHandler(256, true),
              Http2FrameCodecBuilder.forClient().encoderEnforceMaxConcurrentStreams(true).build(),
              new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
    }
  }

  /// One request and its response. Used only by the event loop of the connection.
  private static final class Exchange extends SimpleChannelInboundHandler<Http2Frame> {
    private final CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final Http2Headers request;
    private final byte @Nullable [] body;
    private int status;

    Exchange(Http2Headers request, byte @Nullable [] body) {
      this.request = request;
      this.body = body;
    }

    void start(ChannelFuture connection) {
      failUnlessSuccessful(connection);
      if (connection.isSuccess()) {
        var _ =
            new Http2StreamChannelBootstrap(connection.channel())
                .handler(this)
                .open()
                .addListener(this::failUnlessSuccessful);
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext stream) {
      ChannelFuture sent = stream.write(new DefaultHttp2HeadersFrame(request, body == null));
      if (body != null) {
        sent = stream.write(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(body), true));
      }
      var _ = sent.addListener(this::failUnlessSuccessful);
      stream.flush();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext stream, Http2Frame frame) {
      boolean isLast = false;
      if (frame instanceof Http2HeadersFrame headers) {
        status = headers.headers().getInt(":status", status);
        isLast = headers.isEndStream();
      } else if (frame instanceof Http2DataFrame data) {
        received.writeBytes(ByteBufUtil.getBytes(data.content()));
        isLast = data.isEndStream();
      }
      if (isLast) {
        complete();
      }
    }

    private void complete() {
      if (status / 100 == 2) {
        result.complete(received.toByteArray());
      } else if (status == 404 && body == null) {
        result.complete(null);
      } else {
        String error = "HTTP " + status + " " + received.toString(StandardCharsets.UTF_8);
        result.completeExceptionally(new IOException(error));
      }
    }

    void failUnlessSuccessful(Future<?> step) {
      if (!step.isSuccess()) {
        result.completeExceptionally(step.cause());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext stream, Throwable failure) {
      result.completeExceptionally(failure);
    }

    @Override
    public void channelInactive(ChannelHandlerContext stream) {
      if (!result.isDone()) {
        result.completeExceptionally(new IOException("stream closed before the response"));
      }
    }
  }
}
