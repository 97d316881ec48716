package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Caller;
import dev.gamut.io.Connection;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import dev.gamut.wire.frame.NodeIdentity;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects a client to another node than the one that it has reached, for example through a load
/// balancer. The relay authenticates the client's certificate, and then copies frames in both
/// directions without reading them. The target authorizes each request. On the first loop.
///
/// - A relay rejects the handshake immediately if it has no connection to the target, so that a
///   failed node is reported without delay.
/// - A relayed handshake is never relayed again, which prevents loops.
/// - Any node accepts a handshake for a removed node, so that the client can refresh its catalog.
/// - A relay dials the IP address of its peer connection, because DNS servers can return the old
///   address of a restarted node for 30 seconds.
/// - A relay that shuts down asks its clients to finish their requests and reconnect.
///
/// With TLS, the relay reports the result of verifying the client's certificate as the role of its
/// own handshake, which the target accepts only with a node's certificate. Release 0.5.0 rejects
/// these roles; it would ignore a handshake option and give the client the relay's privileges. A
/// relayed connection uses two of the relay's client connections.
///
/// See `docs/internals/decisions/0063-relayed-connections.md`.
final class ConnectionRelay implements ClientHandshake.Listener {
  /// Below the client's handshake timeout, so that the client receives the reason.
  private static final long HANDSHAKE_NANOS_MAX = Hello.HANDSHAKE_NANOS_MAX / 2;

  private final NodeIdentity self;
  private final ClientListener clients;
  private final Client client;
  private @Nullable FrameSocket upstream;

  /// A client whose handshake has not been answered yet.
  ///
  /// @param address its IP address
  /// @param onWelcome runs before its socket gets a new owner
  /// @param onRefusal answers the handshake and closes the socket
  record Client(
      FrameSocket socket,
      Hello hello,
      String address,
      Runnable onWelcome,
      Consumer<Refused> onRefusal) {}

  ConnectionRelay(NodeIdentity self, ClientListener clients, Client client) {
    this.self = self;
    this.clients = clients;
    this.client = client;
  }

  void start(PeerNetwork peers, Caller caller) {
    Hello hello = relayedHello(client.hello(), caller);
    ClientHandshake handshake = new ClientHandshake(() -> hello, HANDSHAKE_NANOS_MAX, this);
    upstream = peers.dial(new NodeId(hello.target()), handshake);
    if (upstream == null) {
      refuse("it is not connected to that node");
    }
  }

  private static Hello relayedHello(Hello hello, Caller caller) {
    ConnectionRole role =
        switch (caller) {
          case Caller.Anybody unused -> ConnectionRole.RELAYED_CLIENT;
          case Caller.User unused -> ConnectionRole.RELAYED_CLIENT;
          case Caller.Administrator unused -> ConnectionRole.RELAYED_ADMINISTRATOR;
          case Caller.Node unused -> ConnectionRole.RELAYED_NODE;
        };
    return new Hello(
            hello.versions(),
            role,
            hello.cluster(),
            0,
            0,
            hello.target(),
            Math.min(hello.payloadSizeMax(), NodeIdentity.NODE_PAYLOAD_SIZE_MAX),
            hello.software())
        .withInstance(hello.instance())
        .withToken(caller instanceof Caller.User ? hello.token() : "");
  }

  /// Abandons the attempt, because the client has disconnected.
  void cancel() {
    if (upstream != null) {
      upstream.close("the client disconnected");
    }
  }

  @Override
  public void welcomed(FrameSocket target, Welcome welcome) {
    if (client.socket().isClosing()) {
      target.close();
      return;
    }
    Refused refused = clients.enterRelay(client.address());
    if (refused != null) {
      client.onRefusal().accept(refused);
      target.close();
      return;
    }
    client.onWelcome().run();
    FrameSocket source = client.socket();
    source.send(FrameKind.WELCOME, welcome.encode());
    clients.acceptRelay(client, new Pipe(target), target, welcome, new Pipe(source));
  }

  @Override
  public void failed(FrameSocket target, ClientHandshake.Failure failure) {
    refuse(failure.reason());
  }

  private void refuse(String reason) {
    if (!client.socket().isClosing()) {
      String text = self.node() + " cannot relay to n" + client.hello().target() + ": " + reason;
      client.onRefusal().accept(self.refuse(Refused.Reason.WRONG_NODE, text));
    }
  }

  /// Passes the frames and the end of one socket on to the other.
  private record Pipe(FrameSocket to) implements Connection.Handler {
    @Override
    public void opened(Connection from) {}

    @Override
    public void receive(Connection from, Bytes frame) {
      to.send(frame);
    }

    @Override
    public void draining() {
      to.announceDrain();
    }

    @Override
    public void closed(Connection from, String reason) {
      if (!to.isClosing()) {
        to.goodbye(reason.substring(0, Math.min(reason.length(), Hello.HANDSHAKE_SIZE_MAX / 4)));
      }
    }
  }
}
