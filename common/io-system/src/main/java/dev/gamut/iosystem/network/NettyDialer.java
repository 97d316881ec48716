package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.network.ClientHandshake.Failure;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects a client to nodes, on one loop. There is no retry here: who asked hears `closed` with a
/// reason and knows best what to do.
public final class NettyDialer implements Connection.Dialer {
  private static final int UNACKNOWLEDGED_MILLIS_MAX = 10_000;
  private static final long FIRST_ATTEMPT_SECONDS = 3;

  /// The head start of the direct attempt, as between the address families of RFC 8305.
  private static final long RELAY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// A direct attempt to a stale address hangs for seconds, during which the node may come up.
  private static final long RELAY_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NettyLoop loop;
  private final ClientIdentity self;
  private final @Nullable TlsEndpoint tls;
  private final SocketOpener opener;

  private final SiteLinkEmulation links;
  private final CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();
  private volatile long clusterRoundTripNanos;

  public NettyDialer(NettyLoop loop, ClientIdentity self) {
    this(loop, self, SiteLinkEmulation.NONE, null);
  }

  /// @param links what the way to each node is like
  /// @param tls null for connections that are not encrypted
  public NettyDialer(
      NettyLoop loop, ClientIdentity self, SiteLinkEmulation links, @Nullable TlsEndpoint tls) {
    this.loop = loop;
    this.self = self;
    this.tls = tls;
    opener = new SocketOpener(loop, UNACKNOWLEDGED_MILLIS_MAX, links, tls);
    this.links = links;
  }

  NettyLoop loop() {
    return loop;
  }

  ClientIdentity identity() {
    return self;
  }

  /// From any thread; the handler is called on this dialer's loop.
  @Override
  public void dial(String address, Connection.Handler handler) {
    start(new Race(address, self.hello(), () -> null, handler));
  }

  @Override
  public void dial(String address, Connection.Destination to, Connection.Handler handler) {
    Supplier<@Nullable String> relay = () -> links.allowsRelay(address) ? to.relay().get() : null;
    start(new Race(address, self.hello(to), relay, handler));
  }

  @Override
  public long clusterRoundTripNanos() {
    return clusterRoundTripNanos;
  }

  @Override
  public void setClusterRoundTrip(long nanos) {
    clusterRoundTripNanos = nanos;
  }

  /// Blocks until a connection has opened or failed, for at most three seconds.
  public void awaitFirstAttempt() {
    firstAttempt.completeOnTimeout(false, FIRST_ATTEMPT_SECONDS, TimeUnit.SECONDS).join();
  }

  private void start(Race race) {
    if (loop.isCurrent()) {
      race.start();
    } else {
      loop.post(race::start);
    }
  }

  /// The direct attempt and the one through a relay. The first to complete its handshake wins.
  private final class Race {
    private final String address;
    private final Hello hello;
    private final Supplier<@Nullable String> relays;
    private final Connection.Handler handler;
    private final List<FrameSocket> attempts = new ArrayList<>();
    private Loop.Timer relayTimer = () -> {};
    private @Nullable Failure directFailure;
    private @Nullable Failure relayFailure;
    private boolean isWon;

    Race(
        String address,
        Hello hello,
        Supplier<@Nullable String> relays,
        Connection.Handler handler) {
      this.address = address;
      this.hello = hello;
      this.relays = relays;
      this.handler = handler;
    }

    void start() {
      startRelayAfter(RELAY_DELAY_NANOS);
      open(address, false);
    }

    private void startRelayAfter(long nanos) {
      relayTimer = loop.schedule(loop.clock().monotonicNanos() + nanos, this::startRelay);
    }

    private void startRelay() {
      String relay = relays.get();
      if (relay != null && !relay.equals(address)) {
        open(relay, true);
      } else if (directFailure == null) {
        startRelayAfter(RELAY_DELAY_NANOS);
      }
    }

    private void open(String route, boolean isRelay) {
      Attempt attempt = new Attempt(isRelay);
      ClientHandshake handshake =
          new ClientHandshake(attempt::greeting, self.handshakeNanosMax(), attempt);
      FrameSocket socket = new FrameSocket(loop, handshake, route);
      attempts.add(socket);
      opener.open(route, null, socket);
    }

    private final class Attempt implements ClientHandshake.Listener {
      private final boolean isRelay;
      private String token = "";

      Attempt(boolean isRelay) {
        this.isRelay = isRelay;
      }

      Hello greeting() {
        token = tls == null ? "" : tls.token();
        return hello.withToken(token);
      }

      @Override
      public void welcomed(FrameSocket socket, Welcome welcome) {
        String objection = self.objection(welcome);
        if (objection != null) {
          socket.goodbye(objection);
          return;
        }
        isWon = true;
        clusterRoundTripNanos = welcome.roundTripNanos();
        firstAttempt.complete(true);
        relayTimer.cancel();
        attempts.remove(socket);
        List.copyOf(attempts).forEach(other -> other.close("connected by another route"));
        socket.accepted(welcome, isRelay);
        socket.open(self.payloadSizeMax(), welcome.payloadSizeMax(), self.outputBytesMax());
        socket.owner(new Line(handler, token));
        handler.opened(socket);
      }

      @Override
      public void failed(FrameSocket socket, Failure failure) {
        attempts.remove(socket);
        if (isWon) {
          return;
        }
        if (isRelay) {
          relayFailure = failure;
          if (directFailure == null) {
            startRelayAfter(RELAY_RETRY_NANOS);
          }
        } else {
          directFailure = failure;
          relayTimer.cancel();
          if (attempts.isEmpty() && relayFailure == null) {
            startRelay();
          }
        }
        if (attempts.isEmpty() && directFailure != null) {
          report(socket, directFailure);
        }
      }
    }

    private void report(FrameSocket socket, Failure direct) {
      firstAttempt.complete(false);
      if (direct.isUnknownHost()) {
        handler.nobodyThere();
      }
      if (relayFailure != null) {
        handler.relayFailed(relayFailure.reason());
      }
      if (direct.isOtherCluster() || (relayFailure != null && relayFailure.isOtherCluster())) {
        handler.otherCluster();
      }
      handler.closed(socket, direct.reason());
    }
  }

  /// The owner of a connection after its handshake.
  private final class Line implements FrameSocketHandler {
    private final Connection.Handler handler;
    private final String token;
    private boolean isReloading;

    Line(Connection.Handler handler, String token) {
      this.handler = handler;
      this.token = token;
    }

    @Override
    public void tokenRejected() {
      if (tls == null || token.isEmpty() || isReloading) {
        return;
      }
      isReloading = true;
      tls.reloadToken(current -> loop.post(() -> reloaded(current)));
    }

    private void reloaded(String current) {
      isReloading = false;
      if (!current.equals(token)) {
        handler.tokenReplaced();
      }
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (kind != FrameKind.DATA) {
        throw new MalformedException("unexpected " + kind + " frame");
      }
      handler.receive(socket, payload);
    }

    @Override
    public void draining() {
      handler.draining();
    }

    @Override
    public void ended(FrameSocket socket, String reason) {
      handler.closed(socket, reason);
    }
  }
}
