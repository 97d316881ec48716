package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.io.Loop;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.PeerNetwork.PeerContext;
import dev.gamut.iosystem.network.PeerNetwork.PeerMetrics;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.FrameKind;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.NodeIdentity;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way to one peer, and from it.
///
/// Both nodes dial, so that a link comes back however it broke. Frames are taken from either
/// connection. Both nodes send on the one that the lower number dialled, as long as it stands: then
/// acknowledgements of TCP ride on frames of the other direction, instead of being packets of their
/// own. The other one is the spare.
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  private final PeerContext context;
  private final NodeId peer;
  private final LongAdder dropped = new LongAdder();
  private final AtomicLong onTheWayBytes = new AtomicLong();
  private final TrafficCounters traffic = new TrafficCounters();
  private final DuplicateLogFilter failures = new DuplicateLogFilter();
  private final Line line = new Line();
  private final Backoff backoff;

  private @Nullable String address;

  /// Another place where the peer may be, which is tried in turns with the first.
  private @Nullable String otherAddress;

  private boolean triesOther;
  private @Nullable FrameSocket dialling;
  private @Nullable FrameSocket dialled;
  private @Nullable FrameSocket accepted;
  private volatile @Nullable FrameSocket sender;
  private volatile @Nullable String observedAddress;
  private long incarnation;
  private long rejectedIncarnation;
  private @Nullable String rejection;
  private boolean closed;

  PeerLink(PeerContext context, NodeId peer) {
    this.context = context;
    this.peer = peer;
    this.backoff = new Backoff(context, this::dial);
  }

  /// Where to dial from now on.
  ///
  /// @param other another place where the peer may be; null for none
  void address(String address, @Nullable String other) {
    otherAddress = address.equals(other) ? null : other;
    if (address.equals(this.address)) {
      return;
    }
    this.address = address;
    triesOther = false;
    backoff.reset();
    if (dialling != null) {
      dialling.close("the address changed");
    }
    if (dialled != null) {
      dialled.goodbye("the address changed");
    }
    dial();
  }

  @Nullable String observedAddress() {
    return observedAddress;
  }

  boolean hasAddress() {
    return address != null;
  }

  boolean isForgettable() {
    return !hasAddress() && accepted == null && dialled == null && dialling == null;
  }

  long droppedFrames() {
    return dropped.sum();
  }

  PeerMetrics metrics() {
    FrameSocket socket = sender;
    long queued = onTheWayBytes.get() + (socket == null ? 0 : socket.queuedBytes());
    long most = context.limits().roomFor(0);
    return new PeerMetrics(peer, isReachable(), traffic.copy(), dropped.sum(), queued, most);
  }

  void close(String reason) {
    closed = true;
    address = null;
    backoff.cancel();
    for (FrameSocket socket : new @Nullable FrameSocket[] {dialling, dialled, accepted}) {
      if (socket != null) {
        socket.goodbye(reason);
      }
    }
  }

  void checkAgain(TlsEndpoint tls) {
    for (FrameSocket socket : new @Nullable FrameSocket[] {dialled, accepted}) {
      if (socket != null) {
        socket.checkAgain(tls);
      }
    }
  }

  // Sending.

  void send(Bytes frame) {
    FrameSocket socket = sender;
    if (socket == null
        || frame.length() > socket.sendPayloadSizeMax()
        || socket.limitedBytesWith(frame) > context.limits().roomFor(frame.length())) {
      dropped.increment();
      return;
    }
    socket.send(FrameKind.DATA, frame);
  }

  /// From another loop: the frame changes over at once, and counts against the bound meanwhile.
  void sendFromElsewhere(Bytes frame) {
    // An oversized frame counts only in part, because it might never fit.
    int length = Math.min(frame.length(), NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX);
    if (onTheWayBytes.addAndGet(length) > context.limits().roomFor(frame.length())) {
      onTheWayBytes.addAndGet(-length);
      dropped.increment();
      return;
    }
    context
        .loop()
        .post(
            () -> {
              onTheWayBytes.addAndGet(-length);
              send(frame);
            });
  }

  /// From any thread.
  boolean isWritable() {
    FrameSocket socket = sender;
    return socket != null && socket.isWritable();
  }

  boolean isReachable() {
    return sender != null;
  }

  // Dialling.

  private void dial() {
    String target = triesOther && otherAddress != null ? otherAddress : address;
    if (address == null || target == null || dialling != null || dialled != null || closed) {
      return;
    }
    backoff.cancel();
    FrameSocket socket = new FrameSocket(context.loop(), new Dialling(), target);
    dialling = socket;
    context.opener().open(target, peer, socket);
  }

  private void dialLater() {
    if (address != null && !closed) {
      backoff.later();
    }
  }

  /// A connection of ours that is not open yet.
  private final class Dialling implements FrameSocketHandler {
    private final Loop.Timer deadline =
        context
            .loop()
            .schedule(now() + context.handshake().nanosMax(), PeerLink.this::diallingTooSlow);

    @Override
    public void connected(FrameSocket socket) {
      socket.send(FrameKind.HELLO, context.self().hello(peer).encode());
    }

    @Override
    public void nobodyListens() {
      if (!isReachable()) {
        context.receiver().ended(peer);
      }
    }

    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      switch (kind) {
        case WELCOME -> welcomed(socket, Welcome.decode(payload));
        case REFUSED -> refused(socket, Refused.decode(payload));
        case HELLO, DATA, PING, PONG, GOODBYE ->
            throw new MalformedException(
                "expected a handshake response, received a " + kind + " frame");
      }
    }

    private void refused(FrameSocket socket, Refused refused) {
      if (refused.reason() == Refused.Reason.OTHER_MEMBERS) {
        context.events().membersDiffer(peer, ClusterMembership.UNKNOWN, refused.text());
      }
      if (refused.reason() == Refused.Reason.REMOVED) {
        context.events().removed(refused.text());
      }
      socket.close("refused: " + refused.text());
    }

    private void welcomed(FrameSocket socket, Welcome welcome) {
      String objection = context.self().objection(peer, welcome);
      if (objection == null) {
        objection = rejection(welcome.incarnation());
      }
      if (objection == null) {
        objection = rival(welcome.incarnation());
      }
      if (objection != null) {
        socket.goodbye("connected to an unexpected node: " + objection);
        return;
      }
      deadline.cancel();
      dialling = null;
      dialled = socket;
      backoff.reset();
      opened(socket, welcome.incarnation(), welcome.payloadSizeMax());
      LOG.info(LogLine.of("peer-dialled", "peer", peer, "at", socket.remote()));
    }

    @Override
    public void ended(FrameSocket socket, String reason) {
      deadline.cancel();
      dialling = null;
      if (failures.isNews("dialling", reason) && !closed) {
        LOG.warn(
            LogLine.of("peer-dial-failed", "peer", peer, "at", socket.remote(), "reason", reason));
      }
      triesOther = !triesOther;
      dialLater();
    }
  }

  private void diallingTooSlow() {
    if (dialling != null) {
      dialling.close("no response in time");
    }
  }

  // Connections that are open, ours and theirs.

  /// Why a connection from another process of this peer must be refused, or null. A process that
  /// has been silent for long may have lost its machine: then the new one takes over.
  @Nullable String rival(long newcomer) {
    if ((dialled == null && accepted == null) || incarnation == newcomer) {
      return null;
    }
    long heardNanos = Math.max(lastReceived(dialled), lastReceived(accepted));
    if (now() - heardNanos < context.limits().silentNanos()) {
      String text =
          Text.format(
              "another process is connected as %s: its data directory was copied or is used"
                  + " by two processes",
              peer);
      if (failures.isNews("rival", Long.toString(newcomer))) {
        context.events().identityInUse(peer, text);
      }
      return text;
    }
    closeOpen("unresponsive for too long, and another process has connected as this node");
    return null;
  }

  /// Disconnects the peer's current process, and rejects its later handshakes.
  void reject(String reason) {
    rejectedIncarnation = incarnation;
    rejection = reason;
    for (FrameSocket socket : new @Nullable FrameSocket[] {dialled, accepted}) {
      if (socket != null) {
        socket.goodbye(reason);
      }
    }
  }

  /// Returns why a process of this peer must not connect again, or null.
  @Nullable String rejection(long process) {
    return process == rejectedIncarnation ? rejection : null;
  }

  private long lastReceived(@Nullable FrameSocket socket) {
    return socket == null ? Long.MIN_VALUE : socket.lastReceivedNanos();
  }

  private void closeOpen(String reason) {
    for (FrameSocket socket : new @Nullable FrameSocket[] {dialled, accepted}) {
      if (socket != null) {
        lost(socket);
        socket.close(reason);
      }
    }
  }

  /// Takes over a connection that the peer dialled and [#rival] had nothing against.
  void accept(FrameSocket socket, Hello hello) {
    FrameSocket before = accepted;
    accepted = socket;
    opened(socket, hello.incarnation(), hello.payloadSizeMax());
    if (before != null) {
      before.close("the peer reconnected");
    }
    // The peer is up: no reason to wait any longer.
    if (backoff.isWaiting()) {
      dial();
    }
  }

  private void opened(FrameSocket socket, long incarnation, int sendPayloadSizeMax) {
    if (this.incarnation != 0 && this.incarnation != incarnation) {
      // If the previous process still runs, it lacks the votes and writes of this one.
      rejectedIncarnation = this.incarnation;
      rejection =
          Text.format(
              "another process has since run as %s, from a copy of its data directory: stop the"
                  + " copy, and restart the original",
              peer);
    }
    this.incarnation = incarnation;
    socket.open(NodeIdentity.NODE_PAYLOAD_SIZE_MAX, sendPayloadSizeMax, Long.MAX_VALUE);
    socket.owner(line);
    socket.traffic(traffic);
    failures.forget("dialling");
    chooseSender();
  }

  private void lost(FrameSocket socket) {
    if (socket == dialled) {
      dialled = null;
      dialLater();
    } else if (socket == accepted) {
      accepted = null;
    }
    chooseSender();
  }

  private void chooseSender() {
    boolean before = isReachable();
    boolean weDial = context.self().node().compareTo(peer) < 0;
    FrameSocket first = weDial ? dialled : accepted;
    FrameSocket spare = weDial ? accepted : dialled;
    sender = first != null ? first : spare;
    observedAddress = observe();
    if (before != isReachable()) {
      context.events().reachable(peer, !before);
    }
  }

  /// An accepted connection shows only the peer's source address, so its port is assumed.
  private @Nullable String observe() {
    FrameSocket socket = dialled != null ? dialled : accepted;
    InetSocketAddress remote = socket == null ? null : socket.remoteAddress();
    if (remote == null || address == null) {
      return null;
    }
    String port = dialled != null ? ":" + remote.getPort() : address.replaceFirst(".*:", ":");
    return remote.getAddress().getHostAddress() + port;
  }

  /// A connection that is open, in either direction.
  private final class Line implements FrameSocketHandler {
    @Override
    public void receive(FrameSocket socket, FrameKind kind, Bytes payload)
        throws MalformedException {
      if (kind != FrameKind.DATA) {
        throw new MalformedException("unexpected " + kind + " frame after the handshake");
      }
      context.receiver().receive(peer, payload);
    }

    @Override
    public void ended(FrameSocket socket, String reason) {
      if (socket == dialled || socket == accepted) {
        LOG.info(
            LogLine.of("peer-disconnected", "peer", peer, "at", socket.remote(), "reason", reason));
        lost(socket);
      }
    }
  }

  private long now() {
    return context.loop().clock().monotonicNanos();
  }

  /// When to dial a peer again: later after every failure, by chance a little more or less, so that
  /// nodes that lost each other together do not come back together.
  private static final class Backoff {
    private final PeerContext context;
    private final Runnable attempt;
    private Loop.@Nullable Timer timer;
    private long nanos;

    Backoff(PeerContext context, Runnable attempt) {
      this.context = context;
      this.attempt = attempt;
      reset();
    }

    /// Nothing has failed yet.
    void reset() {
      nanos = context.limits().backoffMinNanos();
    }

    /// Schedules the next attempt, if none is waiting.
    void later() {
      if (timer != null) {
        return;
      }
      long wait = context.entropy().between(nanos / 2, nanos);
      nanos = Math.min(nanos * 2, context.limits().backoffMaxNanos());
      long due = context.loop().clock().monotonicNanos() + wait;
      timer = context.loop().schedule(due, this::run);
    }

    boolean isWaiting() {
      return timer != null;
    }

    void cancel() {
      if (timer != null) {
        timer.cancel();
        timer = null;
      }
    }

    private void run() {
      timer = null;
      attempt.run();
    }
  }
}
