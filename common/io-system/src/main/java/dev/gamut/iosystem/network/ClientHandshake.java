package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Loop;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The owner of a socket that a client or a relay has dialed, until the node responds.
final class ClientHandshake implements FrameSocketHandler {
  private final Supplier<Hello> hello;
  private final long timeoutNanos;
  private final Listener listener;
  private Loop.Timer deadline = () -> {};
  private @Nullable Refused refusal;
  private boolean isUnknownHost;

  /// Why no connection was established.
  ///
  /// @param refusal the node's response, or null if there was none
  record Failure(String reason, @Nullable Refused refusal, boolean isUnknownHost) {
    boolean isOtherCluster() {
      return refusal != null && refusal.reason() == Refused.Reason.WRONG_CLUSTER;
    }
  }

  /// Receives the outcome on the socket's loop.
  interface Listener {
    /// Must give the socket a new owner, or close it.
    void welcomed(FrameSocket socket, Welcome welcome);

    /// Called when the socket ends without having got a new owner.
    void failed(FrameSocket socket, Failure failure);
  }

  /// @param hello is queried once connected; its token is sent only if the socket is encrypted
  ClientHandshake(Supplier<Hello> hello, long timeoutNanos, Listener listener) {
    this.hello = hello;
    this.timeoutNanos = timeoutNanos;
    this.listener = listener;
  }

  @Override
  public void connected(FrameSocket socket) {
    Hello sent = socket.session() == null ? hello.get().withToken("") : hello.get();
    socket.send(FrameKind.HELLO, sent.encode());
    long end = socket.loop().clock().monotonicNanos() + timeoutNanos;
    deadline = socket.loop().schedule(end, () -> socket.close("the node did not respond in time"));
  }

  @Override
  public void receive(FrameSocket socket, FrameKind kind, Bytes payload) throws MalformedException {
    if (kind == FrameKind.WELCOME) {
      Welcome welcome = Welcome.decode(payload);
      deadline.cancel();
      listener.welcomed(socket, welcome);
    } else if (kind == FrameKind.REFUSED) {
      refusal = Refused.decode(payload);
      socket.close("refused: " + refusal.text());
    } else {
      throw new MalformedException("unexpected " + kind + " frame");
    }
  }

  @Override
  public void unknownHost() {
    isUnknownHost = true;
  }

  @Override
  public void ended(FrameSocket socket, String reason) {
    deadline.cancel();
    listener.failed(socket, new Failure(reason, refusal, isUnknownHost));
  }
}
