package dev.gamut.commands.latency;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.wire.frame.FrameDecoder;
import dev.gamut.wire.frame.FrameEncoder;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// A question and its answer over one TCP connection, again and again.
final class TcpRoundTripProbe {
  private static final int PATIENCE_MILLIS = 3000;
  private static final int MESSAGE_SIZE = 64;

  private TcpRoundTripProbe() {}

  /// Between two threads of this process.
  static Histogram onLoopback(long forNanos) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, loopback);
        Socket near = new Socket(loopback, server.getLocalPort());
        Socket far = server.accept()) {
      near.setTcpNoDelay(true);
      near.setSoTimeout(PATIENCE_MILLIS);
      far.setTcpNoDelay(true);
      // It ends when its socket is closed.
      Thread _ = Thread.ofPlatform().daemon().name("echo").start(() -> echo(far));
      byte[] message = new byte[MESSAGE_SIZE];
      InputStream in = near.getInputStream();
      OutputStream out = near.getOutputStream();
      return Timed.repeat(
          forNanos,
          () -> {
            out.write(message);
            in.readNBytes(message, 0, MESSAGE_SIZE);
          });
    }
  }

  private static void echo(Socket socket) {
    byte[] message = new byte[MESSAGE_SIZE];
    try {
      while (socket.getInputStream().readNBytes(message, 0, MESSAGE_SIZE) == MESSAGE_SIZE) {
        socket.getOutputStream().write(message);
      }
    } catch (IOException _) {
      // The other end has gone.
    }
  }

  /// To a node and back, without a request that it would have to carry out.
  ///
  /// @param address `host:port` for frames
  /// @param sockets by which nodes of this cluster are reached
  static Histogram toNode(String address, long forNanos, NodeSockets sockets) throws IOException {
    try (NodeConnection node = new NodeConnection(address, sockets)) {
      return Timed.repeat(forNanos, node::ping);
    }
  }

  /// A client's connection to one node, for nothing but to ask whether it is there.
  static final class NodeConnection implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 3000;

    private Socket socket = new Socket();
    private final FrameDecoder decoder = new FrameDecoder(Hello.HANDSHAKE_SIZE_MAX);
    private final byte[] buffer = new byte[Hello.HANDSHAKE_SIZE_MAX];

    /// @param address `host:port` for frames
    NodeConnection(String address, NodeSockets sockets) throws IOException {
      int colon = address.lastIndexOf(':');
      int port = Integer.parseInt(address.substring(colon + 1));
      try {
        String host = address.substring(0, colon);
        socket.connect(new InetSocketAddress(host, port), PATIENCE_MILLIS);
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        socket = sockets.over(socket, host);
        Hello hello =
            new Hello(
                ProtocolVersionRange.OURS,
                ConnectionRole.CLIENT,
                Hello.ANY_CLUSTER,
                0,
                0,
                0,
                Hello.HANDSHAKE_SIZE_MAX,
                "gamut lab latency");
        ask(FrameKind.HELLO, hello.encode(), FrameKind.WELCOME);
      } catch (IOException failure) {
        socket.close();
        throw failure;
      }
    }

    /// A question and its answer.
    void ping() throws IOException {
      ask(FrameKind.PING, Bytes.EMPTY, FrameKind.PONG);
    }

    private void ask(FrameKind question, Bytes payload, FrameKind answer) throws IOException {
      ByteWriter out = new ByteWriter(128);
      FrameEncoder.encode(question, payload, out);
      socket.getOutputStream().write(out.take().toByteArray());
      while (true) {
        int count = socket.getInputStream().read(buffer);
        if (count < 0) {
          throw new IOException("the node closed the connection");
        }
        ByteBuffer read = ByteBuffer.wrap(buffer, 0, count);
        while (next(read)) {
          if (decoder.kind() == answer) {
            return;
          }
        }
      }
    }

    private boolean next(ByteBuffer read) throws IOException {
      try {
        return decoder.next(read);
      } catch (MalformedException strange) {
        throw new IOException("no Gamut node responds at that address", strange);
      }
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  /// Times something that is done again and again.
  static final class Timed {
    static final long HIGHEST_NANOS = TimeUnit.SECONDS.toNanos(600);

    /// So many tell something whatever they take.
    private static final int COUNT_MIN = 5;

    private Timed() {}

    @FunctionalInterface
    interface Step {
      void run() throws IOException;
    }

    /// Leaves out the first fifth of the time, in which code is compiled and caches fill.
    static Histogram repeat(long forNanos, Step step) throws IOException {
      Histogram nanos = new Histogram(HIGHEST_NANOS, 3);
      long begun = System.nanoTime();
      long last = begun;
      while (last - begun < forNanos || nanos.getTotalCount() < COUNT_MIN) {
        step.run();
        long now = System.nanoTime();
        if (last - begun >= forNanos / 5) {
          nanos.recordValue(Math.min(now - last, HIGHEST_NANOS));
        }
        last = System.nanoTime();
      }
      return nanos;
    }
  }
}
