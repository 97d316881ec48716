package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.LogLine;
import dev.gamut.base.LogRateLimiter;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Caller;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.NettyTransport;
import dev.gamut.iosystem.network.ConnectionAuthenticator.Finding;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import dev.gamut.wire.frame.NodeIdentity;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one port of a node, for clients and peers: accepts, hears who is calling, and hands the
/// connection on or refuses it. On the node's first loop.
///
/// A stranger gets ten seconds, a frame of 1 KiB and one of a bounded number of places; a slow or
/// silent one costs a place and nothing else.
public final class NodeListener {
  private static final Logger LOG = LoggerFactory.getLogger(NodeListener.class);

  /// For whoever watches who signs in; the server gives it a file of its own.
  private static final Logger AUDIT_LOG = LoggerFactory.getLogger("audit");

  private static final int BACKLOG = 1024;
  private static final long CERTIFICATES_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CLOSE_SECONDS_MAX = 5;

  private final NettyLoop loop;
  private final NodeIdentity self;
  private final HandshakeLimits limits;
  private final PeerNetwork peers;
  private final ClientListener clients;
  private final @Nullable TlsEndpoint tls;
  private final LongSupplier roundTripNanos;
  private final ConnectionAuthenticator callers;
  private final ConnectionLimiter halfOpen;
  private final DuplicateLogFilter refusals = new DuplicateLogFilter();
  private final LogRateLimiter signIns = new LogRateLimiter();
  private volatile @Nullable Channel channel;

  /// Limits for strangers, before they have said who they are.
  ///
  /// @param nanosMax in which the handshake must be done
  /// @param halfOpenMax connections in their handshake at the same time; what comes on top is
  ///   closed
  /// @param halfOpenPerAddressMax from one remote address, so that a single slow stranger does not
  ///   shut the interface for all others
  public record HandshakeLimits(long nanosMax, int halfOpenMax, int halfOpenPerAddressMax) {
    public static final HandshakeLimits DEFAULT =
        new HandshakeLimits(Hello.HANDSHAKE_NANOS_MAX, 1024, 256);

    public HandshakeLimits {
      Invariant.require(nanosMax > 0, "handshake time not positive: %d", nanosMax);
      Invariant.require(
          halfOpenPerAddressMax > 0 && halfOpenPerAddressMax <= halfOpenMax,
          "bound per address not in [1, %d]: %d",
          halfOpenMax,
          halfOpenPerAddressMax);
    }

    /// Returns a copy with another limit for the connections in their handshake, of which one
    /// address gets at most three quarters.
    public HandshakeLimits withHalfOpen(int max) {
      return new HandshakeLimits(nanosMax, max, Math.min(halfOpenPerAddressMax, max - max / 4));
    }
  }

  /// @param tls null for connections that are not encrypted
  public NodeListener(
      NettyLoop loop,
      NodeIdentity self,
      HandshakeLimits limits,
      PeerNetwork peers,
      ClientListener clients,
      LongSupplier roundTripNanos,
      @Nullable TlsEndpoint tls) {
    this.loop = loop;
    this.self = self;
    this.limits = limits;
    this.peers = peers;
    this.clients = clients;
    this.roundTripNanos = roundTripNanos;
    this.tls = tls;
    callers = new ConnectionAuthenticator(tls);
    halfOpen = new ConnectionLimiter(limits.halfOpenMax(), limits.halfOpenPerAddressMax());
  }

  /// Starts to listen; not from the loop. Port 0 takes a free one.
  public InetSocketAddress bind(InetSocketAddress address, PeerLimits peerLimits)
      throws IOException {
    Channel bound = listen(loop, address, peerLimits, tls, Stranger::new);
    channel = bound;
    if (tls != null) {
      loop.post(() -> watchCertificates(tls, tls.authorities()));
    }
    return (InetSocketAddress) bound.localAddress();
  }

  /// Opens a port whose connections each get a new owner; not from the loop.
  static Channel listen(
      NettyLoop loop,
      InetSocketAddress address,
      PeerLimits peerLimits,
      @Nullable TlsEndpoint tls,
      Supplier<FrameSocketHandler> owners)
      throws IOException {
    NettyTransport transport = loop.transport();
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop.eventLoop(), loop.eventLoop())
            .channelFactory(transport::newServerSocket)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel accepted) {
                    if (tls != null) {
                      // Records that are not whole keep their buffers.
                      accepted.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator());
                      accepted.pipeline().addLast(new TlsDetector(tls));
                    }
                    accepted.pipeline().addLast(new FrameSocket(loop, owners.get(), "stranger"));
                  }
                });
    SocketOpener.setOptions(
        transport, peerLimits.unacknowledgedMillisMax(), bootstrap::childOption);
    ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      // The native transport does not throw this type, by which callers recognize a used port.
      BindException failure = new BindException("cannot listen on " + address);
      failure.initCause(bound.cause());
      throw failure;
    }
    return bound.channel();
  }

  /// Has the certificates read again all the time, for those who connect to this node.
  ///
  /// Connections last, and may outlive a certificate. But who removes an authority wants to be rid
  /// of those that it has signed for, at once.
  private void watchCertificates(TlsEndpoint tls, Bytes before) {
    Bytes now = tls.authorities();
    if (!now.equals(before)) {
      clients.checkAgain(tls);
      peers.checkAgain(tls);
    }
    long next = loop.clock().monotonicNanos() + CERTIFICATES_NANOS;
    loop.schedule(next, () -> tls.refresh(() -> loop.post(() -> watchCertificates(tls, now))));
  }

  /// Returns whether the port is open; from any thread.
  boolean isListening() {
    Channel bound = channel;
    return bound != null && bound.isOpen();
  }

  /// Performs the handshake of a client inside this node, with the same checks as on the port; from
  /// any thread.
  ///
  /// @param respond receives the response, on any of the node's loops
  void connect(InProcessConnection client, Hello hello, Consumer<HandshakeResponse> respond) {
    loop.post(() -> greetInProcess(client, hello, respond));
  }

  private void greetInProcess(
      InProcessConnection client, Hello hello, Consumer<HandshakeResponse> respond) {
    String address = InProcessConnection.ADDRESS;
    String caller = "client " + hello.software();
    List<X509Certificate> chain = tls == null ? List.of() : tls.chain();
    Refused refusal;
    switch (callers.judgeInProcess(chain)) {
      case Finding.Refused(String reason) -> refusal = refuseSignIn(address, address, reason);
      case Finding.Known(Caller proven) -> {
        HandshakeResponse answer = self.answer(hello);
        refusal = answer instanceof Refused refused ? refused : clients.enter(address);
        if (refusal == null && answer instanceof Welcome welcome) {
          refusals.forget(caller + " at " + address);
          Welcome stamped = stamped(welcome);
          var identity = new InProcessConnection.Identity(proven, chain);
          clients.accept(client, identity, hello, () -> respond.accept(stamped));
        }
      }
    }
    if (refusal != null) {
      if (refusal.reason() != Refused.Reason.WRONG_NODE) {
        logRefusal(refusal, caller, address);
      }
      respond.accept(refusal);
    }
  }

  private Welcome stamped(Welcome welcome) {
    return welcome.at(loop.clock().monotonicNanos()).withRoundTrip(roundTripNanos.getAsLong());
  }

  /// Audits a failed authentication, and returns the response.
  private Refused refuseSignIn(String address, String remote, String reason) {
    if (signIns.isNews(address + reason, loop.clock().monotonicNanos())) {
      AUDIT_LOG.info(LogLine.of("sign-in-refused", "from", remote, "reason", reason));
    }
    return self.refuse(Refused.Reason.OTHER, reason);
  }

  private void logRefusal(Refused refused, String caller, String address) {
    if (refusals.isNews(caller + " at " + address, refused.text())) {
      LOG.warn(
          LogLine.of("caller-refused", "caller", caller, "at", address, "reason", refused.text()));
    }
  }

  /// Accepts no more; not from the loop.
  public void close() {
    if (channel != null) {
      channel.close().awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  /// A connection before its handshake.
  private final class Stranger implements FrameSocketHandler {
    private String address = "";
    private boolean hasPlace;
    private Loop.@Nullable Timer deadline;
    private @Nullable ConnectionRelay relay;

    @Override
    public void connected(FrameSocket socket) {
      address = hostOf(socket.remote());
      if (!halfOpen.enter(address)) {
        if (refusals.isNews(address, "half-open")) {
          LOG.warn(LogLine.of("too-many-handshakes", "from", address));
        }
        socket.close("too many pending handshakes");
        return;
      }
      hasPlace = true;
      deadline =
          loop.schedule(
              loop.clock().monotonicNanos() + limits.nanosMax(),
              () -> socket.close("handshake timed out"));
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (relay != null) {
        throw new MalformedException("a frame was sent before the handshake response");
      }
      if (kind != FrameKind.HELLO) {
        throw new MalformedException("expected a handshake, received a " + kind + " frame");
      }
      Hello hello;
      try {
        hello = Hello.decode(payload);
      } catch (MalformedException e) {
        Refused refused = self.refuse(Refused.Reason.MALFORMED, String.valueOf(e.getMessage()));
        refuse(socket, refused, "somebody");
        return;
      }
      greet(socket, hello);
    }

    private void greet(FrameSocket socket, Hello hello) {
      SSLSession session = socket.session();
      String caller =
          (hello.role() == ConnectionRole.PEER
                  ? "peer n" + hello.node()
                  : "client " + hello.software())
              + (session == null ? "" : " with TLS");
      switch (callers.judge(session, hello, address)) {
        case Finding.Refused(String reason) ->
            refuse(socket, refuseSignIn(address, socket.remote(), reason), caller);
        case Finding.Known known -> greet(socket, hello, known.caller(), caller);
      }
    }

    private void greet(FrameSocket socket, Hello hello, Caller proven, String caller) {
      switch (judge(hello)) {
        case Refused refused
            when refused.reason() == Refused.Reason.WRONG_NODE
                && hello.role() == ConnectionRole.CLIENT ->
            relay(socket, hello, proven);
        case Refused refused -> refuse(socket, refused, caller);
        case Welcome welcome -> {
          socket.caller(proven);
          welcome(socket, hello, welcome, caller);
        }
      }
    }

    private void relay(FrameSocket socket, Hello hello, Caller proven) {
      String from = socket.remote();
      Runnable onWelcome =
          () -> {
            leave();
            if (tls != null) {
              AUDIT_LOG.info(LogLine.of("relayed", "from", from, "to", "n" + hello.target()));
            }
          };
      // Clients try a relay whenever a node is down, so these refusals are not logged.
      Consumer<Refused> onRefusal =
          refused -> socket.closeAfter(FrameKind.REFUSED, refused.encode(), refused.text());
      relay =
          new ConnectionRelay(
              self,
              clients,
              new ConnectionRelay.Client(socket, hello, address, onWelcome, onRefusal));
      relay.start(peers, proven);
    }

    /// Relayed connections are counted apart from those of the relay's own gateways.
    private String limitKey(Hello hello) {
      return hello.role() == ConnectionRole.CLIENT ? address : "relay at " + address;
    }

    private HandshakeResponse judge(Hello hello) {
      HandshakeResponse answer = self.answer(hello);
      if (answer instanceof Refused refused) {
        if (refused.reason() == Refused.Reason.IDENTITY_IN_USE) {
          peers.ownIdentityInUse(refused.text());
        } else if (refused.reason() == Refused.Reason.OTHER_MEMBERS) {
          peers.membersDiffer(hello, refused.text());
        }
        return refused;
      }
      Refused objection =
          switch (hello.role()) {
            case PEER -> peers.objection(hello);
            case CLIENT, RELAYED_CLIENT, RELAYED_ADMINISTRATOR, RELAYED_NODE ->
                clients.enter(limitKey(hello));
          };
      return objection == null ? answer : objection;
    }

    private void welcome(FrameSocket socket, Hello hello, Welcome welcome, String caller) {
      leave();
      refusals.forget(caller + " at " + address);
      socket.send(FrameKind.WELCOME, stamped(welcome).encode());
      switch (hello.role()) {
        case PEER -> peers.accept(socket, hello);
        case CLIENT, RELAYED_CLIENT, RELAYED_ADMINISTRATOR, RELAYED_NODE ->
            clients.accept(socket, hello, limitKey(hello));
      }
    }

    private void refuse(FrameSocket socket, Refused refused, String caller) {
      logRefusal(refused, caller, address);
      socket.closeAfter(FrameKind.REFUSED, refused.encode(), "refused: " + refused.text());
    }

    @Override
    public void ended(FrameSocket socket, String reason) {
      leave();
      if (relay != null) {
        relay.cancel();
      }
      LOG.debug("connection from {} closed before its handshake: {}", address, reason);
    }

    private void leave() {
      if (hasPlace) {
        hasPlace = false;
        halfOpen.leave(address);
      }
      if (deadline != null) {
        deadline.cancel();
      }
    }
  }

  /// The remote address without its port.
  private static String hostOf(String remote) {
    int colon = remote.lastIndexOf(':');
    return colon < 0 ? remote : remote.substring(0, colon);
  }
}
