package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.NodeIdentity;
import io.netty.channel.Channel;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections of clients: spread over the node's loops in turn, bounded in number and by what
/// each may leave unread. The handshake happens on the first loop, which also keeps the counts.
public final class ClientListener {
  /// A client that pauses is no lost machine: it gets longer than a peer before its socket is given
  /// up, even if it lets its receive buffer fill.
  private static final int UNACKNOWLEDGED_MILLIS_MAX = 30_000;

  /// What waits for a client is counted from here on: its socket is not writable then, and says so
  /// when it is again.
  private static final long COUNTED_FROM = 3 << 19;

  private static final String UPSTREAM = "upstream of ";

  private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);

  private final List<NettyLoop> loops;
  private final NodeIdentity self;
  private final ClientLimits limits;
  private final IntFunction<Connection.Handler> handlers;
  private final ConnectionLimiter places;
  private final Set<FrameConnection> open = Collections.newSetFromMap(new IdentityHashMap<>());
  private final AtomicInteger connections = new AtomicInteger();

  /// Bytes that wait for clients which read slowly.
  private final AtomicLong unread = new AtomicLong();

  private int next;
  private boolean stopping;

  /// @param handlers gives, for the index of a loop, who owns the connections there; asked on the
  ///   first loop, once a connection
  public ClientListener(
      List<NettyLoop> loops,
      NodeIdentity self,
      ClientLimits limits,
      IntFunction<Connection.Handler> handlers) {
    this.loops = List.copyOf(loops);
    this.self = self;
    this.limits = limits;
    this.handlers = handlers;
    places = new ConnectionLimiter(limits.connectionsMax(), limits.perAddressMax());
  }

  /// How many clients are connected; from any thread.
  public int connections() {
    return connections.get();
  }

  /// Takes a place for a client, or says why there is none.
  @Nullable Refused enter(String address) {
    if (stopping) {
      return self.refuse(
          Refused.Reason.STOPPING, self.node() + " is stopping: connect to another node");
    }
    if (!places.enter(address)) {
      return self.refuse(
          Refused.Reason.TOO_MANY_CONNECTIONS,
          Text.format(
              "%s has %d client connections; the limit is %d in total and %d per address:"
                  + " use fewer connections",
              self.node(), places.total(), limits.connectionsMax(), limits.perAddressMax()));
    }
    return null;
  }

  /// Takes over a connection for which [#enter] gave a place.
  void accept(FrameSocket socket, Hello hello, String address) {
    int index = Math.floorMod(next++, loops.size());
    Line line = new Line(address, handlers.apply(index), List.of(socket));
    line.unchecked = hello;
    accept(socket, hello.payloadSizeMax(), line, index);
  }

  /// Connects a client inside this node, for which [#enter] gave a place.
  ///
  /// @param onAccept runs on the connection's loop, before the node sends anything
  void accept(
      InProcessConnection client,
      InProcessConnection.Identity identity,
      Hello hello,
      Runnable onAccept) {
    int index = Math.floorMod(next++, loops.size());
    NettyLoop loop = loops.get(index);
    String address = InProcessConnection.ADDRESS;
    Line line = new Line(address, handlers.apply(index), List.of());
    line.unchecked = hello;
    var connection = new InProcessConnection(loop, line, address, limits.outputBytesMax());
    open.add(connection);
    connections.incrementAndGet();
    loop.post(
        () -> {
          connection.accept(client, identity, hello.payloadSizeMax());
          onAccept.run();
          line.begin(connection);
        });
  }

  /// Takes the two places of a relayed connection, or says why it cannot.
  @Nullable Refused enterRelay(String address) {
    Refused refused = enter(address);
    if (refused == null) {
      refused = enter(UPSTREAM + address);
      if (refused != null) {
        places.leave(address);
      }
    }
    return refused;
  }

  /// Takes over both sockets of a relay, which stay on the first loop. Neither is read while the
  /// client does not read, so the target paces its responses as on a direct connection. Pausing for
  /// the target's own backlog would deadlock, because the target pauses in the same way.
  void acceptRelay(
      ConnectionRelay.Client client,
      Connection.Handler ofClient,
      FrameSocket target,
      Welcome welcome,
      Connection.Handler ofTarget) {
    String address = client.address();
    accept(
        client.socket(),
        client.hello().payloadSizeMax(),
        new Line(address, ofClient, List.of(client.socket(), target)),
        0);
    accept(target, welcome.payloadSizeMax(), new Line(UPSTREAM + address, ofTarget, List.of()), 0);
  }

  private void accept(FrameSocket socket, int sendPayloadSizeMax, Line line, int index) {
    open.add(socket);
    connections.incrementAndGet();
    boolean isRelayTarget = line.sources.isEmpty();
    socket.open(
        isRelayTarget ? NodeIdentity.NODE_PAYLOAD_SIZE_MAX : self.payloadSizeMax(),
        sendPayloadSizeMax,
        limits.outputBytesMax());
    socket.unacknowledgedMillisMax(UNACKNOWLEDGED_MILLIS_MAX);
    socket.owner(line);
    if (index == 0) {
      line.begin(socket);
    } else {
      socket.moveTo(loops.get(index), () -> line.begin(socket));
    }
  }

  /// Refuses new clients from now on, and asks the connected ones to leave; on the first loop.
  public void drain() {
    stopping = true;
    open.forEach(socket -> socket.loop().post(socket::announceDrain));
  }

  /// Refuses new clients from now on and says goodbye to those that are connected; on the first
  /// loop.
  public void stop(String reason) {
    stopping = true;
    for (FrameConnection socket : List.copyOf(open)) {
      socket.loop().post(() -> socket.goodbye(reason));
    }
  }

  /// Ends the connections of those whose certificates are not believed any more; on the first loop.
  void checkAgain(TlsEndpoint tls) {
    for (FrameConnection socket : open) {
      socket.loop().post(() -> socket.checkAgain(tls));
    }
  }

  private void leave(FrameConnection socket, String address) {
    open.remove(socket);
    places.leave(address);
    connections.decrementAndGet();
  }

  /// The connection of one client after the handshake.
  private final class Line implements FrameSocketHandler, InProcessConnection.Owner {
    private final String address;
    private final Connection.Handler handler;

    /// The sockets that are not read while this one is not writable.
    private final List<FrameSocket> sources;

    private Loop.@Nullable Timer idle;

    /// Of what waits for this client, the part that is in [#unread].
    private long counted;

    private boolean slow;

    /// The handshake, until this node knows the instance of its cluster.
    private @Nullable Hello unchecked;

    Line(String address, Connection.Handler handler, List<FrameSocket> sources) {
      this.sources = sources;
      this.address = address;
      this.handler = handler;
    }

    void begin(FrameConnection socket) {
      watchIdleness(socket);
      handler.opened(socket);
    }

    /// One timer a connection, set anew only when it has run: activity costs nothing.
    private void watchIdleness(FrameConnection socket) {
      long end = socket.lastActiveNanos() + limits.idleNanos();
      if (socket.loop().clock().monotonicNanos() - end >= 0) {
        socket.goodbye("idle for too long");
        return;
      }
      idle = socket.loop().schedule(end, () -> watchIdleness(socket));
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (kind != FrameKind.DATA) {
        throw new MalformedException("unexpected " + kind + " frame after the handshake");
      }
      deliver(socket, payload);
    }

    @Override
    public void deliver(FrameConnection socket, Bytes payload) {
      if (unchecked != null && self.instance().getAsLong() != 0) {
        Refused refused = self.checkInstance(unchecked);
        if (refused != null) {
          socket.goodbye(refused.text());
          return;
        }
        unchecked = null;
      }
      handler.receive(socket, payload);
    }

    /// The target of a relay has no sources, and is not a client.
    @Override
    public boolean lingers() {
      return !sources.isEmpty();
    }

    @Override
    public void draining() {
      handler.draining();
    }

    @Override
    public boolean mayWait(long bytes, long limitedBytes) {
      slow =
          limitedBytes > limits.outputBytesMax()
              || (bytes > COUNTED_FROM
                  && count(bytes) - (bytes - limitedBytes) > limits.outputBytesTotalMax());
      return !slow;
    }

    @Override
    public boolean mayQueue(long bytes, long limitedBytes) {
      return mayWait(bytes, limitedBytes);
    }

    @Override
    public void backlogCleared() {
      count(0);
    }

    private long count(long bytes) {
      long more = bytes - counted;
      counted = bytes;
      return unread.addAndGet(more);
    }

    /// Who does not read its answers asks for no more.
    @Override
    public void writabilityChanged(Channel channel) {
      if (channel.isWritable()) {
        count(0);
      }
      sources.forEach(source -> source.setReading(channel.isWritable()));
    }

    @Override
    public void ended(FrameSocket socket, String reason) {
      closed(socket, reason);
    }

    @Override
    public void closed(FrameConnection socket, String reason) {
      count(0);
      if (slow) {
        LOG.warn(LogLine.of("client-closed", "from", address, "reason", reason));
      }
      if (idle != null) {
        idle.cancel();
        handler.closed(socket, reason);
      }
      loops.getFirst().post(() -> leave(socket, address));
    }
  }
}
