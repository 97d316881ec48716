package dev.gamut.iosystem.network;

import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.tls.TlsEndpoint;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects sockets for a loop, and knows the options of all of ours.
public final class SocketOpener {
  private static final Logger LOG = LoggerFactory.getLogger(SocketOpener.class);
  private static final int CONNECT_MILLIS_MAX = 3_000;

  /// An idle connection whose other end has lost its machine is noticed in less than a minute
  /// instead of two hours (with epoll only).
  private static final int KEEPALIVE_IDLE_SECONDS = 30;

  private static final int KEEPALIVE_INTERVAL_SECONDS = 5;
  private static final int KEEPALIVE_PROBES = 3;
  static final int WRITABLE_BELOW = 512 << 10;
  static final int UNWRITABLE_ABOVE = 1 << 20;

  private final NettyLoop loop;

  /// How often connecting to a host failed that has several addresses: the next time it is the next
  /// one's turn. Touched by the loop only.
  private final Map<String, Integer> failedByHost = new HashMap<>();

  private final DuplicateLogFilter notEncrypted = new DuplicateLogFilter();
  private final int unacknowledgedMillisMax;
  private final SiteLinkEmulation links;
  private final @Nullable TlsEndpoint tls;

  /// @param unacknowledgedMillisMax after how long without an acknowledgement of what was sent the
  ///   kernel gives a connection up (`TCP_USER_TIMEOUT`, RFC 5482; with epoll only); 0 for its
  ///   default, which is about a quarter of an hour
  /// @param links what the way to each node is like
  /// @param tls null for connections that are not encrypted
  public SocketOpener(
      NettyLoop loop,
      int unacknowledgedMillisMax,
      SiteLinkEmulation links,
      @Nullable TlsEndpoint tls) {
    this.loop = loop;
    this.unacknowledgedMillisMax = unacknowledgedMillisMax;
    this.links = links;
    this.tls = tls;
  }

  /// Sets the options of a socket, connected or accepted.
  @SuppressWarnings("unchecked") // The map pairs every option with a value of its type.
  static void setOptions(
      NettyTransport transport,
      int unacknowledgedMillisMax,
      BiConsumer<ChannelOption<Object>, Object> socket) {
    Map<ChannelOption<?>, Object> options = new LinkedHashMap<>();
    options.put(ChannelOption.TCP_NODELAY, true);
    options.put(ChannelOption.SO_KEEPALIVE, true);
    options.put(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT);
    options.put(ChannelOption.RECVBUF_ALLOCATOR, ReceiveBuffers.SHARED);
    options.put(
        ChannelOption.WRITE_BUFFER_WATER_MARK,
        new WriteBufferWaterMark(WRITABLE_BELOW, UNWRITABLE_ABOVE));
    if (transport == NettyTransport.EPOLL) {
      options.put(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
      options.put(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_INTERVAL_SECONDS);
      options.put(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
      if (unacknowledgedMillisMax > 0) {
        options.put(EpollChannelOption.TCP_USER_TIMEOUT, unacknowledgedMillisMax);
      }
    }
    options.forEach((option, value) -> socket.accept((ChannelOption<Object>) option, value));
  }

  /// Starts to connect a socket to `host:port`; it says itself what came of it. A host may have
  /// several addresses (localhost has one of IPv6 and one of IPv4): one is tried each time, and the
  /// next one after a failure.
  ///
  /// @param node that must answer there, if the connection is encrypted; null for any
  void open(String address, @Nullable NodeId node, FrameSocket socket) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(0, colon)).replaceAll("^\\[|\\]$", "");
    int port = port(address.substring(colon + 1));
    if (host.isEmpty() || port < 0) {
      loop.post(() -> socket.failed("not an address of the form host:port: " + address));
      return;
    }
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      connect(new Target(new InetSocketAddress(literal, port), host, node, true), socket);
    } else {
      // Looking up a name may block for seconds, so it happens beside the loop.
      Thread.ofVirtual().start(() -> lookUp(host, port, node, socket));
    }
  }

  private void lookUp(String host, int port, @Nullable NodeId node, FrameSocket socket) {
    try {
      InetAddress[] all = InetAddress.getAllByName(host);
      loop.post(() -> connect(target(host, port, node, all), socket));
    } catch (UnknownHostException e) {
      loop.post(
          () -> {
            socket.owner().unknownHost();
            socket.failed("cannot resolve host " + host);
          });
    }
  }

  private Target target(String host, int port, @Nullable NodeId node, InetAddress[] all) {
    int turn = failedByHost.getOrDefault(host, 0) % all.length;
    return new Target(new InetSocketAddress(all[turn], port), host, node, turn == all.length - 1);
  }

  /// @param isLast whether no other address of the host is left to be tried
  private record Target(
      InetSocketAddress address, String host, @Nullable NodeId node, boolean isLast) {}

  /// With the certificates of the time, which may have to be read first.
  private void connect(Target target, FrameSocket socket) {
    if (tls == null || tls.isFresh()) {
      connect(target, socket, tls);
    } else {
      tls.refresh(() -> loop.post(() -> connect(target, socket, tls)));
    }
  }

  private void connect(Target target, FrameSocket socket, @Nullable TlsEndpoint encrypting) {
    if (socket.isClosing()) {
      socket.failed("closed");
      return;
    }
    NettyTransport transport = loop.transport();
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop.eventLoop())
            .channelFactory(transport::newSocket)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
            .handler(handler(target, socket, encrypting));
    setOptions(transport, unacknowledgedMillisMax, bootstrap::option);
    ChannelFuture connected = bootstrap.connect(target.address());
    connected.addListener(outcome -> tell(target, socket, outcome));
  }

  /// A socket that is not connected yet has the address that was dialled as its other end.
  private ChannelHandler handler(
      Target target, FrameSocket socket, @Nullable TlsEndpoint encrypting) {
    SiteLinkEmulation.SiteLink link = links.to(socket.remote());
    if (link == null && encrypting == null) {
      return socket;
    }
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        // What is on its way, or half of a record, keeps its buffer: the loop's shared one is too
        // large for that.
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator());
        if (link != null) {
          channel.pipeline().addLast(new SiteLinkHandler(link, unacknowledgedMillisMax));
        }
        if (encrypting == null) {
          channel.pipeline().addLast(socket);
        } else {
          encrypt(channel, target, socket, encrypting);
        }
      }
    };
  }

  private void encrypt(Channel channel, Target target, FrameSocket socket, TlsEndpoint encrypting) {
    SslHandler handler =
        encrypting.dialling(channel.alloc(), target.host(), target.address().getPort());
    Consumer<String> failed = reason -> notEncrypted(target, socket, encrypting, reason);
    channel
        .pipeline()
        .addLast(
            handler, new OutboundTlsHandshake(loop, encrypting, target.node(), socket, failed));
  }

  private void notEncrypted(
      Target target, FrameSocket socket, TlsEndpoint encrypting, String reason) {
    if (!encrypting.acceptsPlain() || socket.isClosing()) {
      socket.failed(reason);
      return;
    }
    String address = socket.remote();
    if (notEncrypted.isNews(address, reason)) {
      LOG.warn(LogLine.of("not-encrypted", "to", address, "reason", reason));
    }
    connect(target, socket, null);
  }

  private void tell(Target target, FrameSocket socket, Future<?> outcome) {
    if (!outcome.isSuccess()) {
      Throwable cause = Objects.requireNonNull(outcome.cause());
      loop.run(() -> failed(target, socket, cause));
    }
  }

  private void failed(Target target, FrameSocket socket, Throwable cause) {
    failedByHost.merge(target.host(), 1, Integer::sum);
    boolean isRefusal = isRefusal(cause);
    if (isRefusal && target.isLast()) {
      socket.owner().nobodyListens();
    }
    socket.failed(isRefusal ? "connection refused" : reason(cause));
  }

  /// The number of the error (ECONNREFUSED) is not told, only its text; where the text is another,
  /// a refusal passes for any other failure.
  private static boolean isRefusal(Throwable cause) {
    return cause instanceof ConnectException && reason(cause).endsWith("Connection refused");
  }

  static String reason(Throwable cause) {
    // Netty repeats the address in the message, and the address is known to whoever logs it.
    return cause instanceof IOException && cause.getMessage() != null
        ? String.valueOf(cause.getMessage()).replaceAll(": ([^ /]*/)?[\\[\\]0-9a-fA-F.:]+$", "")
        : String.valueOf(cause);
  }

  private static int port(String text) {
    try {
      int port = Integer.parseInt(text);
      return port > 0 && port <= 0xffff ? port : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  /// Gives every read of a loop the same buffer, because what is read is copied out before the next
  /// read: ten thousand idle connections then hold no buffer at all, and a busy one pays for no
  /// allocation. A handler that keeps the buffer (TLS does, for a record that is not whole) keeps
  /// it, and the loop takes another.
  private static final class ReceiveBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    static final ReceiveBuffers SHARED = new ReceiveBuffers();

    private static final int SIZE = 64 << 10;

    private static final FastThreadLocal<@Nullable ByteBuf> OF_LOOP =
        new FastThreadLocal<>() {
          @Override
          protected void onRemoval(@Nullable ByteBuf buffer) {
            if (buffer != null) {
              buffer.release();
            }
          }
        };

    private ReceiveBuffers() {}

    @Override
    @SuppressWarnings(
        "deprecation") // Netty's interface still demands the handle of its version 4.0.
    public RecvByteBufAllocator.Handle newHandle() {
      return new MaxMessageHandle() {
        @Override
        public int guess() {
          return SIZE;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
          return take();
        }
      };
    }

    private static ByteBuf take() {
      ByteBuf buffer = OF_LOOP.get();
      if (buffer == null || buffer.refCnt() != 1) {
        if (buffer != null) {
          buffer.release();
        }
        buffer = Unpooled.directBuffer(SIZE, SIZE);
        OF_LOOP.set(buffer);
      }
      return buffer.clear().retain();
    }
  }
}
