package dev.gamut.iosystem;

import dev.gamut.base.RandomSource;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.network.ClientIdentity;
import dev.gamut.iosystem.network.NettyDialer;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.Hello;
import dev.gamut.world.ClientWorld;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The real world as a client needs it: one loop on a thread of its own, which keeps no program
/// from ending, and connections over TCP.
public final class RealClientWorld implements ClientWorld.Provider {
  private static final Logger LOG = LoggerFactory.getLogger(RealClientWorld.class);

  /// Only nodes stamp writes, so a client's time of day has no say in anything.
  private static final long WALL_ERROR_MILLIS = 0;

  private static final String LOOP_NAME = "gamut-client";

  @Override
  public ClientWorld open() {
    return open(Hello.ANY_CLUSTER);
  }

  /// A world in which only nodes of this cluster are spoken to: another may have its ports by now.
  public static ClientWorld open(UUID cluster) {
    return open(cluster, SiteLinkEmulation.NONE);
  }

  @Override
  public ClientWorld open(Credentials credentials) {
    return open(Hello.ANY_CLUSTER, SiteLinkEmulation.NONE, credentials);
  }

  /// @param links what the way to each node is made to be like
  public static ClientWorld open(UUID cluster, SiteLinkEmulation links) {
    return openWith(cluster, links, null);
  }

  /// @param credentials null for connections that are not encrypted
  /// @throws IllegalArgumentException when they are wrong: it says which file, and what to do
  public static ClientWorld open(
      UUID cluster, SiteLinkEmulation links, @Nullable Credentials credentials) {
    try {
      return openWith(
          cluster, links, credentials == null ? null : TlsEndpoint.ofClient(credentials));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// @param tls null for connections that are not encrypted
  public static ClientWorld openWith(
      UUID cluster, SiteLinkEmulation links, @Nullable TlsEndpoint tls) {
    return openWith(cluster, links, tls, sockets -> sockets);
  }

  /// Opens a world whose dialer is built on the one for sockets.
  ///
  /// @param tls null for connections that are not encrypted
  public static ClientWorld openWith(
      UUID cluster,
      SiteLinkEmulation links,
      @Nullable TlsEndpoint tls,
      Function<NettyDialer, Connection.Dialer> dialers) {
    LoopAlarm alarm = new LoopAlarm();
    NettyLoop loop = NettyLoop.inBackground(LOOP_NAME, new RealClock(WALL_ERROR_MILLIS), alarm);
    return open(loop, alarm, cluster, links, tls, dialers);
  }

  /// Opens a world on a server's event loop instead of a thread of its own. The client must be
  /// closed from another thread, before the event loop is shut down.
  ///
  /// @param tls null for connections that are not encrypted
  public static ClientWorld openOn(
      EventLoop eventLoop,
      UUID cluster,
      SiteLinkEmulation links,
      @Nullable TlsEndpoint tls,
      Function<NettyDialer, Connection.Dialer> dialers) {
    LoopAlarm alarm = new LoopAlarm();
    NettyLoop loop =
        NettyLoop.sharing(eventLoop, LOOP_NAME, new RealClock(WALL_ERROR_MILLIS), alarm);
    return open(loop, alarm, cluster, links, tls, dialers);
  }

  private static ClientWorld open(
      NettyLoop loop,
      LoopAlarm alarm,
      UUID cluster,
      SiteLinkEmulation links,
      @Nullable TlsEndpoint tls,
      Function<NettyDialer, Connection.Dialer> dialers) {
    ClientIdentity self = ClientIdentity.of(cluster, "gamut client");
    RandomSource entropy = RandomSource.seeded(new SecureRandom().nextLong());
    Connection.Dialer dialer = dialers.apply(new NettyDialer(loop, self, links, tls));
    return new ClientWorld(loop, loop.clock(), entropy, dialer, alarm, loop);
  }

  /// A client is part of someone else's program, which is not ours to end.
  private static final class LoopAlarm implements FatalHandler, ClientWorld.Alarm {
    private @Nullable Throwable cause;
    private @Nullable Consumer<Throwable> listener;

    @Override
    public void fatal(String where, Throwable escaped) {
      LOG.error("{} failed; this client cannot complete any more requests", where, escaped);
      Consumer<Throwable> told;
      synchronized (this) {
        cause = escaped;
        told = listener;
      }
      if (told != null) {
        told.accept(escaped);
      }
    }

    @Override
    public void whenBroken(Consumer<Throwable> newListener) {
      Throwable already;
      synchronized (this) {
        listener = newListener;
        already = cause;
      }
      if (already != null) {
        newListener.accept(already);
      }
    }
  }
}
