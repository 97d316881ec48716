package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.wire.frame.HandshakeResponse;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The dialer of the clients inside a node. They reach that node through an [InProcessConnection],
/// so its advertised address need not resolve or be reachable from the node itself.
///
/// Their second route to a peer is the IP address of the peer's own connection, because DNS servers
/// can return the previous address of a restarted node for half a minute. While the link to the
/// peer is down, it is a relay.
public final class InternalDialer implements Connection.Dialer {
  private final NettyDialer sockets;
  private final String ownAddress;
  private final Supplier<@Nullable NodeListener> listener;
  private final PeerNetwork peers;
  private final LongSupplier roundTripNanos;

  /// Creates a dialer on the loop of `sockets`, through which it reaches other nodes.
  ///
  /// @param ownAddress the node's advertised address
  /// @param listener returns null until the node listens; thread-safe
  public InternalDialer(
      NettyDialer sockets,
      String ownAddress,
      Supplier<@Nullable NodeListener> listener,
      PeerNetwork peers,
      LongSupplier roundTripNanos) {
    this.sockets = sockets;
    this.ownAddress = ownAddress;
    this.listener = listener;
    this.peers = peers;
    this.roundTripNanos = roundTripNanos;
  }

  @Override
  public long clusterRoundTripNanos() {
    return roundTripNanos.getAsLong();
  }

  @Override
  public void dial(String address, Connection.Handler handler) {
    dial(address, sockets.identity().hello(), handler, () -> sockets.dial(address, handler));
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    Connection.Destination routed =
        new Connection.Destination(
            to.cluster(), to.instance(), to.node(), () -> peers.secondRoute(to.node()));
    dial(
        address,
        sockets.identity().hello(to),
        handler,
        () -> sockets.dial(address, routed, handler));
  }

  private void dial(String address, Hello hello, Connection.Handler handler, Runnable dialSocket) {
    if (address.equals(ownAddress)) {
      sockets.loop().post(() -> new Attempt(handler, dialSocket).start(hello));
    } else {
      dialSocket.run();
    }
  }

  /// The handshake with the node, and then the owner of the client's end.
  private final class Attempt implements InProcessConnection.Owner {
    private final NettyLoop loop = sockets.loop();
    private final Connection.Handler handler;
    private final Runnable dialSocket;
    private final InProcessConnection connection;
    private Loop.Timer deadline = () -> {};
    private @Nullable Refused refusal;

    Attempt(Connection.Handler handler, Runnable dialSocket) {
      this.handler = handler;
      this.dialSocket = dialSocket;
      connection =
          new InProcessConnection(loop, this, ownAddress, sockets.identity().outputBytesMax());
    }

    void start(Hello hello) {
      connection.dial();
      NodeListener node = listener.get();
      if (node == null || !node.isListening()) {
        connection.abort("connection refused: the node is not listening");
        return;
      }
      deadline =
          loop.schedule(
              loop.clock().monotonicNanos() + sockets.identity().handshakeNanosMax(),
              () -> connection.abort("the node did not respond in time"));
      node.connect(connection, hello, response -> loop.post(() -> responded(response)));
    }

    private void responded(HandshakeResponse response) {
      deadline.cancel();
      if (connection.isClosing()) {
        return;
      }
      switch (response) {
        case Welcome welcome -> {
          connection.welcomed(welcome);
          handler.opened(connection);
        }
        case Refused refused -> {
          refusal = refused;
          connection.abort("refused: " + refused.text());
        }
      }
    }

    @Override
    public void deliver(FrameConnection from, Bytes frame) {
      handler.receive(from, frame);
    }

    @Override
    public void draining() {
      handler.draining();
    }

    @Override
    public void closed(FrameConnection from, String reason) {
      deadline.cancel();
      Refused.Reason refused = refusal == null ? null : refusal.reason();
      if (refused == Refused.Reason.WRONG_NODE) {
        // The client's catalog has this address for another node, which a relay may reach.
        dialSocket.run();
        return;
      }
      if (refused == Refused.Reason.WRONG_CLUSTER) {
        handler.otherCluster();
      }
      handler.closed(from, reason);
    }
  }
}
