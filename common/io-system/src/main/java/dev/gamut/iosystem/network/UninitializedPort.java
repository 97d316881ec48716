package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.iosystem.RealClock;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.ProtocolVersionRange;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The native port of a node that does not know its cluster or id yet. It refuses every handshake
/// as [Refused.Reason#UNINITIALIZED], and can ask other addresses for their state. Thread-safe.
public final class UninitializedPort implements AutoCloseable {
  static final String SOFTWARE = "gamut discovery ";

  /// The random name lets this process recognize its own probes.
  private final ClientIdentity self =
      ClientIdentity.of(Hello.ANY_CLUSTER, SOFTWARE + UUID.randomUUID());

  private final NettyLoop loop;
  private final SocketOpener opener;
  private final ConnectionAuthenticator callers;
  private final Function<Hello, String> status;
  private final Channel port;

  /// What is at an address.
  public enum State {
    /// A node of a cluster.
    MEMBER,
    /// Another node that has no cluster yet.
    UNINITIALIZED,
    /// This port.
    SELF,
    /// Nothing that completes a handshake.
    UNKNOWN
  }

  /// The result of [#probe].
  ///
  /// @param text the status of an uninitialized node, or the error
  /// @param cluster that of a member, otherwise null
  public record Probe(State state, String text, @Nullable UUID cluster) {
    public Probe(State state, String text) {
      this(state, text, null);
    }
  }

  /// Opens the port.
  ///
  /// @param status sees each authenticated handshake, and returns the text of its refusal
  public UninitializedPort(
      InetSocketAddress address,
      @Nullable TlsEndpoint tls,
      Function<Hello, String> status,
      FatalHandler fatal)
      throws IOException {
    this.status = status;
    loop = NettyLoop.inBackground("discovery", new RealClock(0), fatal);
    opener = new SocketOpener(loop, 0, SiteLinkEmulation.NONE, tls);
    callers = new ConnectionAuthenticator(tls);
    try {
      port = NodeListener.listen(loop, address, PeerLimits.DEFAULT, tls, Refuser::new);
    } catch (IOException e) {
      loop.close();
      throw e;
    }
  }

  /// Attempts a handshake with an address. The future never fails.
  public CompletableFuture<Probe> probe(String address) {
    CompletableFuture<Probe> result = new CompletableFuture<>();
    ClientHandshake.Listener listener =
        new ClientHandshake.Listener() {
          @Override
          public void welcomed(FrameSocket socket, Welcome welcome) {
            result.complete(new Probe(State.MEMBER, "it is n" + welcome.node(), welcome.cluster()));
            socket.close();
          }

          @Override
          public void failed(FrameSocket socket, ClientHandshake.Failure failure) {
            result.complete(toProbe(failure));
          }
        };
    ClientHandshake handshake =
        new ClientHandshake(self::hello, self.handshakeNanosMax(), listener);
    loop.post(() -> opener.open(address, null, new FrameSocket(loop, handshake, address)));
    return result;
  }

  private static Probe toProbe(ClientHandshake.Failure failure) {
    Refused refusal = failure.refusal();
    if (refusal != null && refusal.reason() == Refused.Reason.UNINITIALIZED) {
      return new Probe(State.UNINITIALIZED, refusal.text());
    }
    return refusal != null && refusal.reason() == Refused.Reason.IDENTITY_IN_USE
        ? new Probe(State.SELF, refusal.text())
        : new Probe(State.UNKNOWN, failure.reason());
  }

  /// Returns when the port is free.
  @Override
  public void close() {
    port.close().awaitUninterruptibly();
    loop.close();
  }

  private final class Refuser implements FrameSocketHandler {
    @Override
    public void connected(FrameSocket socket) {
      long deadline = loop.clock().monotonicNanos() + self.handshakeNanosMax();
      loop.schedule(deadline, () -> socket.close("handshake timed out"));
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (kind != FrameKind.HELLO) {
        throw new MalformedException("expected a handshake, received a " + kind + " frame");
      }
      Hello hello = Hello.decode(payload);
      boolean isOwn = hello.software().equals(self.software());
      Refused.Reason state = isOwn ? Refused.Reason.IDENTITY_IN_USE : Refused.Reason.UNINITIALIZED;
      Refused refused =
          callers.judge(socket.session(), hello, socket.remote())
                  instanceof ConnectionAuthenticator.Finding.Refused(String reason)
              ? new Refused(Refused.Reason.OTHER, ProtocolVersionRange.OURS, reason)
              : new Refused(state, ProtocolVersionRange.OURS, status.apply(hello));
      socket.closeAfter(FrameKind.REFUSED, refused.encode(), refused.text());
    }

    @Override
    public void ended(FrameSocket socket, String reason) {}
  }
}
