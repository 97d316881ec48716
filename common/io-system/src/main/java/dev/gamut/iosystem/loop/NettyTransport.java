package dev.gamut.iosystem.loop;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/// How a loop hears of its sockets.
public enum NettyTransport {
  /// Linux' epoll through Netty's native library: exact wake-ups and `TCP_USER_TIMEOUT`.
  EPOLL,
  /// The JDK's selector: everywhere.
  NIO;

  /// The one to take when nobody chose: epoll where its library loads.
  public static NettyTransport preferred() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  /// @throws IllegalArgumentException if the event loop uses another transport
  static NettyTransport of(IoEventLoop eventLoop) {
    if (eventLoop.isIoType(NioIoHandler.class)) {
      return NIO;
    }
    if (eventLoop.isIoType(EpollIoHandler.class)) {
      return EPOLL;
    }
    throw new IllegalArgumentException("neither an NIO nor an epoll event loop: " + eventLoop);
  }

  public IoHandlerFactory ioHandlerFactory() {
    return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  public SocketChannel newSocket() {
    return this == EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
  }

  public ServerSocketChannel newServerSocket() {
    ServerSocketChannel socket =
        this == EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    // Netty's epoll transport mistakes each accepted connection for a short read, and would accept
    // one per turn instead of 16. On a busy loop, connections would time out in the backlog.
    ServerChannelRecvByteBufAllocator reads = socket.config().getRecvByteBufAllocator();
    reads.respectMaybeMoreData(false);
    return socket;
  }
}
