package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.redis.protocol.RedisError;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelMatchers;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gateway for Redis clients, on its own port. Like the HTTP gateway, it is a client of the
/// cluster that runs inside a node, so every node serves all keys. It has as many event loops as
/// the node. Each has its own connections and client; [RedisGatewayState] has the rest.
///
///     RedisConnection              reads commands, and sends the replies in the same order
///     RedisCommandDispatcher       finds a command's implementation, and handles MULTI and WATCH
///     RedisJobRouter               passes a job to the [dev.gamut.redis.cluster.RedisService],
///                                  whose executor runs a single-partition table's jobs in order
///     RedisKeyQueues               for any other table, orders the jobs for each key on this node
///     OptimisticRedisTransaction   reads their keys, runs them, and writes conditionally
///
/// A node without a Redis port still runs the service, because it can lead a database's partition.
/// See `docs/internals/decisions/0053-redis-commands.md`.
public final class RedisGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RedisGateway.class);
  private static final int FIRST_OF_TLS = 0x16;
  private static final long CLOSE_SECONDS_MAX = 10;
  private static final long TOKEN_CHECK_MILLIS = 100;

  private final GatewayHost server;
  private final EventLoopGroup loops;
  private final Map<EventExecutor, RedisNode> nodes = new LinkedHashMap<>();
  private final ChannelGroup channels;
  private final RedisGatewayState shared;
  private final @Nullable TlsEndpoint tls;
  private final int connectionsMax;
  private volatile boolean isDraining;

  private RedisGateway(GatewayHost node, @Nullable RedisConfig config, RedisCounters counters) {
    this.server = node;
    this.loops =
        new MultiThreadIoEventLoopGroup(
            config == null ? 1 : node.gatewayConfig().workers(),
            new DefaultThreadFactory("redis", true),
            NettyTransport.preferred().ioHandlerFactory());
    this.channels = new DefaultChannelGroup(loops.next(), true);
    this.shared = new RedisGatewayState(node, config, counters, loops.next());
    if (config != null) {
      loops.forEach(loop -> nodes.put(loop, new RedisNode(node, config, shared, (EventLoop) loop)));
    }
    this.tls = node.tls();
    this.connectionsMax = node.gatewayConfig().redisConnectionsMax();
  }

  /// Blocks until the port is open.
  ///
  /// @param config null to open no port
  public static RedisGateway open(
      GatewayHost node, @Nullable RedisConfig config, RedisCounters counters) throws IOException {
    RedisGateway gateway = new RedisGateway(node, config, counters);
    gateway.shared.host.start(gateway.shared.service);
    if (config == null) {
      return gateway;
    }
    ChannelFuture bound =
        new ServerBootstrap()
            .group(gateway.loops)
            .channelFactory(
                (ChannelFactory<ServerChannel>) NettyTransport.preferred()::newServerSocket)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    gateway.accept(channel);
                  }
                })
            .bind(node.gatewayConfig().listenAddress(config.port()))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      gateway.close();
      throw new IOException(
          "cannot open Redis port "
              + config.port()
              + ": it may be in use. Choose another with redis.port in node.json",
          bound.cause());
    }
    gateway.channels.add(bound.channel());
    gateway.checkConnections(node.access());
    return gateway;
  }

  /// A blocked or subscribed connection sends no command that would notice a revoked token. A node
  /// that was declared lost learns of no revocation, so it ends all connections.
  @SuppressWarnings("ReferenceEquality")
  private void checkConnections(RequestAuthorizer checked) {
    RequestAuthorizer current = server.access();
    if (server.isLost()) {
      endConnections();
    } else if (tls != null && current != checked) {
      shared.connections().forEach(RedisConnection::checkToken);
    }
    if (!loops.isShuttingDown()) {
      var _ =
          loops.schedule(
              () -> checkConnections(current), TOKEN_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /// Synchronized so that the event loops together do not exceed the connection limit.
  private synchronized void accept(Channel channel) {
    if (shared.connectionCount() >= connectionsMax) {
      if (shared.isNewRefusal("connections")) {
        LOG.warn(
            LogLine.of(
                "too-many-connections",
                "over",
                "redis",
                "limit",
                connectionsMax,
                "help",
                "use fewer connections, or raise the node's file descriptor limit"));
      }
      refuse(channel, "max number of clients reached");
      return;
    }
    if (tls != null) {
      channel.pipeline().addLast(new FirstByte(tls));
    }
    RedisNode node = Objects.requireNonNull(nodes.get(channel.eventLoop()));
    channel.pipeline().addLast(new RedisConnection(node, channel));
    channels.add(channel);
    if (isDraining || server.isLost()) {
      drain(channel);
    }
  }

  private static void refuse(Channel channel, String reason) {
    Bytes answer = RespWriter.encode(RedisError.of(reason).answer(), false);
    channel
        .writeAndFlush(Unpooled.wrappedBuffer(answer.toByteArray()))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /// Tells encrypted connections from plain ones, which come through the same port so that they can
  /// be told what to do.
  private static final class FirstByte extends ByteToMessageDecoder {
    private final TlsEndpoint tls;

    FirstByte(TlsEndpoint tls) {
      this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) == FIRST_OF_TLS) {
        context.pipeline().replace(this, "tls", tls.accepting(context.alloc()));
      } else if (tls.acceptsPlain()) {
        context.pipeline().remove(this);
      } else {
        in.skipBytes(in.readableBytes());
        refuse(
            context.channel(),
            "this port accepts only TLS connections: use rediss:// or redis-cli --tls");
      }
    }
  }

  /// Closes the port, and lets each connection finish the commands that it has received.
  public void beginDrain() {
    channels.close(ChannelMatchers.isServerChannel()).awaitUninterruptibly();
    isDraining = true;
    endConnections();
  }

  /// Ends each open connection after the commands that it has received.
  public void endConnections() {
    channels.forEach(RedisGateway::drain);
  }

  private static void drain(Channel channel) {
    RedisConnection connection = channel.pipeline().get(RedisConnection.class);
    if (connection != null) {
      channel.eventLoop().execute(connection::drain);
    }
  }

  /// Waits for the connections to end, after [#beginDrain].
  ///
  /// @return the number of connections that are still open at the deadline
  public int awaitDrain(long deadlineNanos) {
    long nanos = Math.max(0, deadlineNanos - System.nanoTime());
    boolean isDone = channels.newCloseFuture().awaitUninterruptibly(nanos, TimeUnit.NANOSECONDS);
    return isDone ? 0 : channels.size();
  }

  @Override
  public void close() {
    if (loops.isShuttingDown()) {
      return;
    }
    channels.close().awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    nodes.values().forEach(node -> node.tables.close());
    shared.onService(shared.service::close);
    shared.host.close();
    loops
        .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
