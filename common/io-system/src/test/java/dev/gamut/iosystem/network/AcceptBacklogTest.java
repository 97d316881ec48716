package dev.gamut.iosystem.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.iosystem.loop.NettyTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.ServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class AcceptBacklogTest {
  @ParameterizedTest
  @EnumSource(NettyTransport.class)
  void oneTurnAcceptsABatchOfWaitingConnections(NettyTransport transport) throws Exception {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, transport.ioHandlerFactory());
    ServerSocketChannel server = transport.newServerSocket();
    FirstTurn turn = new FirstTurn();
    try {
      server.config().setAutoRead(false);
      server.pipeline().addLast(turn);
      loop.register(server).sync();
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).sync();
      for (int i = 0; i < 40; i++) {
        new Socket(InetAddress.getLoopbackAddress(), server.localAddress().getPort()).close();
      }
      server.config().setAutoRead(true);
      assertEquals(16, turn.accepted.get(20, TimeUnit.SECONDS));
    } finally {
      server.close().sync();
      loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).sync();
    }
  }

  private static final class FirstTurn extends ChannelInboundHandlerAdapter {
    final CompletableFuture<Integer> accepted = new CompletableFuture<>();
    private int count;

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      count++;
      ((Channel) connection).unsafe().closeForcibly();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      accepted.complete(count);
    }
  }
}
