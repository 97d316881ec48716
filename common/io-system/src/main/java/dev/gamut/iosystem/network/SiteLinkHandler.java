package dev.gamut.iosystem.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Makes a connection that this end dialled behave as one to another site ([SiteLinkEmulation]).
/// What is sent and received takes its time and keeps its order. While the sites are cut off,
/// connecting gets no answer, and what is on the way is lost without a word: as with a real cut,
/// the connection is given up once its kernel would have waited long enough for an acknowledgement.
/// One that has lost something is of no use when the cut ends, and is reset then.
final class SiteLinkHandler extends ChannelDuplexHandler {
  /// How late the end of a cut may be noticed.
  private static final long PROBE_MILLIS = 100;

  /// What may be on its way in one direction, as in the buffers of a kernel: beyond it this end
  /// cannot write, or does not read. What was lost counts, because nobody acknowledges it.
  private static final long BYTES_MAX = 4 << 20;

  private static final int WRITABILITY = 1;

  /// An event that is on its way beside the bytes.
  private enum Event {
    CONNECTED
  }

  private final SiteLinkEmulation.SiteLink link;
  private final int unacknowledgedMillisMax;
  private final Queue<Transit> leaving = new ArrayDeque<>();
  private final Queue<Transit> arriving = new ArrayDeque<>();
  private @Nullable ChannelPromise connecting;
  private long leavingBytes;
  private long arrivingBytes;

  /// Whether something on the way was lost, and so nothing more can arrive.
  private boolean hasLost;

  private boolean isClosed;

  /// Something on its way.
  ///
  /// @param promise of what is sent; null for what is received
  private record Transit(Object message, @Nullable ChannelPromise promise) {}

  /// @param unacknowledgedMillisMax as in [SocketOpener]
  SiteLinkHandler(SiteLinkEmulation.SiteLink link, int unacknowledgedMillisMax) {
    this.link = link;
    this.unacknowledgedMillisMax = unacknowledgedMillisMax;
  }

  // Connecting.

  @Override
  public void connect(
      ChannelHandlerContext context,
      SocketAddress remote,
      SocketAddress local,
      ChannelPromise promise) {
    connecting = promise;
    connect(context, remote, local, context.channel().config().getConnectTimeoutMillis());
  }

  private void connect(
      ChannelHandlerContext context, SocketAddress remote, SocketAddress local, long millisLeft) {
    ChannelPromise promise = connecting;
    if (promise == null) {
      return;
    }
    if (link.condition().isCut() && millisLeft > 0) {
      Runnable again = () -> connect(context, remote, local, millisLeft - PROBE_MILLIS);
      after(context, PROBE_MILLIS, TimeUnit.MILLISECONDS, again);
      return;
    }
    connecting = null;
    if (link.condition().isCut()) {
      promise.tryFailure(new ConnectTimeoutException("connection timed out"));
    } else {
      var unused = context.connect(remote, local, promise);
    }
  }

  /// The handshake of TCP takes a round trip.
  @Override
  public void channelActive(ChannelHandlerContext context) {
    after(context, oneWayNanos(), TimeUnit.NANOSECONDS, () -> receive(context, Event.CONNECTED));
  }

  // What is on its way.

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    countLeaving(context, size(message));
    take(context, leaving, new Transit(message, promise));
  }

  private static long size(Object message) {
    return message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
  }

  private void countLeaving(ChannelHandlerContext context, long bytes) {
    boolean wasWritable = leavingBytes < BYTES_MAX;
    leavingBytes += bytes;
    boolean isWritable = leavingBytes < BYTES_MAX;
    ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
    if (isWritable != wasWritable && buffer != null) {
      buffer.setUserDefinedWritability(WRITABILITY, isWritable);
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (leaving.isEmpty()) {
      context.flush();
    }
  }

  private void countArriving(ChannelHandlerContext context, long bytes) {
    arrivingBytes += bytes;
    context.channel().config().setAutoRead(arrivingBytes < BYTES_MAX);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    countArriving(context, size(message));
    receive(context, message);
  }

  private void receive(ChannelHandlerContext context, Object message) {
    take(context, arriving, new Transit(message, null));
  }

  /// Netty removes all handlers after this event, so neither it nor earlier data can be delayed.
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    while (!isClosed && !arriving.isEmpty()) {
      arriveFirst(context, arriving);
    }
    isClosed = true;
    dropAll();
    context.fireChannelInactive();
  }

  /// Each gets a timer of its own, which lets the first of its direction arrive: so the order stays
  /// when the latency changes meanwhile.
  private void take(ChannelHandlerContext context, Queue<Transit> way, Transit transit) {
    long nanos = oneWayNanos();
    if (nanos == 0 && way.isEmpty()) {
      arrive(context, transit);
      return;
    }
    way.add(transit);
    after(context, nanos, TimeUnit.NANOSECONDS, () -> arriveFirst(context, way));
  }

  private void arriveFirst(ChannelHandlerContext context, Queue<Transit> way) {
    Transit first = way.poll();
    if (first != null) {
      arrive(context, first);
      if (first.promise() != null) {
        context.flush();
      }
    }
  }

  private void arrive(ChannelHandlerContext context, Transit transit) {
    ChannelPromise promise = transit.promise();
    if (isClosed) {
      drop(transit);
    } else if (hasLost || link.condition().isCut()) {
      lose(context, transit);
    } else if (promise != null) {
      countLeaving(context, -size(transit.message()));
      var unused = context.write(transit.message(), promise);
    } else if (transit.message() == Event.CONNECTED) {
      context.fireChannelActive();
    } else {
      countArriving(context, -size(transit.message()));
      context.fireChannelRead(transit.message());
    }
  }

  private long oneWayNanos() {
    return link.condition().roundTripNanos() / 2;
  }

  private static void after(
      ChannelHandlerContext context, long delay, TimeUnit unit, Runnable task) {
    var unused = context.executor().schedule(task, delay, unit);
  }

  // Cuts, and the end.

  private void lose(ChannelHandlerContext context, Transit transit) {
    drop(transit);
    if (!hasLost) {
      hasLost = true;
      awaitHeal(context, unacknowledgedMillisMax);
    }
  }

  private void awaitHeal(ChannelHandlerContext context, long millisLeft) {
    boolean isCut = link.condition().isCut();
    if (isCut && millisLeft > 0) {
      Runnable again = () -> awaitHeal(context, millisLeft - PROBE_MILLIS);
      after(context, PROBE_MILLIS, TimeUnit.MILLISECONDS, again);
    } else if (!isClosed) {
      // Whoever hears this closes the connection.
      context.fireExceptionCaught(
          new IOException(isCut ? "Connection timed out" : "Connection reset"));
    }
  }

  private static void drop(Transit transit) {
    ReferenceCountUtil.release(transit.message());
    if (transit.promise() != null) {
      transit.promise().trySuccess();
    }
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    isClosed = true;
    ChannelPromise waiting = connecting;
    connecting = null;
    if (waiting != null) {
      waiting.tryFailure(new ClosedChannelException());
    }
    var unused = context.close(promise);
  }

  private void dropAll() {
    for (Queue<Transit> way : List.of(leaving, arriving)) {
      for (Transit transit = way.poll(); transit != null; transit = way.poll()) {
        drop(transit);
      }
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    isClosed = true;
    dropAll();
  }
}
