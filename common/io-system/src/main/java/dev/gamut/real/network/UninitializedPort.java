package dev.gamut.real.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.real.RealClock;
import dev.gamut.real.loop.FatalHandler;
import dev.gamut.real.loop.NettyLoop;
import dev.gamut.real.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Versions;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The native port of a node that does not know its cluster or id yet. It refuses every handshake
/// as [Refused.Reason#UNINITIALIZED], and can ask other addresses for their state. Thread-safe.
public final class UninitializedPort implements AutoCloseable {
  private static final ClientIdentity SELF =
      ClientIdentity.of(Hello.ANY_CLUSTER, "gamut discovery");

  private final NettyLoop loop;
  private final SocketOpener opener;
  private final CallerCheck callers;
  private final Function<Hello, String> status;
  private final Channel port;

  /// What is at an address.
  public enum State {
    /// A node of a cluster.
    MEMBER,
    /// Another node that has no cluster yet, or this one.
    UNINITIALIZED,
    /// Nothing that completes a handshake.
    UNKNOWN
  }

  /// The result of [#probe].
  ///
  /// @param text the status of an uninitialized node, or the error
  public record Probe(State state, String text) {}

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
    opener = new SocketOpener(loop, 0, SiteLinks.NONE, tls);
    callers = new CallerCheck(tls);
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
            result.complete(new Probe(State.MEMBER, "it is n" + welcome.node()));
            socket.close();
          }

          @Override
          public void failed(FrameSocket socket, ClientHandshake.Failure failure) {
            Refused refusal = failure.refusal();
            result.complete(
                refusal != null && refusal.reason() == Refused.Reason.UNINITIALIZED
                    ? new Probe(State.UNINITIALIZED, refusal.text())
                    : new Probe(State.UNKNOWN, failure.reason()));
          }
        };
    ClientHandshake handshake =
        new ClientHandshake(SELF::hello, SELF.handshakeNanosMax(), listener);
    loop.post(() -> opener.open(address, null, new FrameSocket(loop, handshake, address)));
    return result;
  }

  /// Returns when the port is free.
  @Override
  public void close() {
    port.close().awaitUninterruptibly();
    loop.close();
  }

  private final class Refuser implements FrameSocket.Owner {
    @Override
    public void connected(FrameSocket socket) {
      long deadline = loop.clock().monotonicNanos() + SELF.handshakeNanosMax();
      loop.schedule(deadline, () -> socket.close("handshake timed out"));
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (kind != FrameKind.HELLO) {
        throw new MalformedException("expected a handshake, received a " + kind + " frame");
      }
      Hello hello = Hello.decode(payload);
      Refused refused =
          callers.judge(socket.session(), hello, socket.remote())
                  instanceof CallerCheck.Finding.Refused(String reason)
              ? new Refused(Refused.Reason.OTHER, Versions.OURS, reason)
              : new Refused(Refused.Reason.UNINITIALIZED, Versions.OURS, status.apply(hello));
      socket.closeAfter(FrameKind.REFUSED, refused.encode(), refused.text());
    }

    @Override
    public void ended(FrameSocket socket, String reason) {}
  }
}
