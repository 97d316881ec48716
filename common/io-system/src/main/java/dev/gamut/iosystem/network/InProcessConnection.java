package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.io.Caller;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.FrameEncoder;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.NodeIdentity;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One end of a connection between a node and a client in the same process. It behaves like a
/// [FrameSocket] without kernel buffers, and passes frames through the mailboxes of the two loops.
///
/// 1. [InternalDialer] creates the client's end. [NodeListener] authenticates and admits it, and
///    creates the node's end, which [#accept]s it.
/// 2. The frames that an end sends in one turn are posted to the other loop at the end of the turn.
/// 3. An end that closes posts its reason after its last frames.
///
/// Invariants:
///
/// - A frame counts toward [#queuedBytes] until the other end passes it to its owner. An end closes
///   rather than exceed its limit, so a stopped loop retains a bounded amount of memory.
/// - The node stops reading requests while too many responses are queued. The client always reads,
///   so the two cannot deadlock.
/// - Each frame is copied. The receiver may retain slices of it, which must not keep the sender's
///   larger buffer alive.
/// - Only the volatile fields are accessed from the other loop.
final class InProcessConnection implements FrameConnection {
  /// What the node reports as the client's address.
  static final String ADDRESS = "in-process";

  /// The bytes after which an end leaves further frames for the next turn.
  private static final int TURN_BYTES_MAX = 1 << 20;

  private static final String UNEXPECTED = "the remote end closed the connection unexpectedly";

  private final NettyLoop loop;
  private final Owner owner;
  private final String remote;
  private final long outputBytesMax;
  private final Runnable flush = this::flush;
  private final Runnable onLoopClose = this::loopClosed;
  private final ArrayDeque<Bytes> inbox = new ArrayDeque<>();
  private List<Bytes> outbox = new ArrayList<>();

  private volatile @Nullable InProcessConnection peer;
  private volatile @Nullable String closeReason;

  /// The bytes of this end's frames that the other end has read. Only the other end writes it.
  private volatile long takenBytes;

  /// Whether the node's end has stopped reading until the client has read more responses.
  private volatile boolean isBacklogged;

  private long sentBytes;
  private int sendPayloadSizeMax;
  private long lastActiveNanos;
  private boolean isReadPosted;
  private boolean isEnded;

  /// Why the other end has closed; applied after its frames have been read.
  private @Nullable String remoteCloseReason;

  /// The oversized frame that is exempt from the limits, and the value of [#sentBytes] after it.
  private int exemptBytes;

  private long exemptUntilBytes;

  private Identity identity = new Identity(Caller.ANYBODY, List.of());
  private boolean isNodeEnd;
  private @Nullable NodeId node;
  private long acceptedAtNanos = UNKNOWN;

  /// Receives the events of an end, on its loop.
  interface Owner {
    void deliver(FrameConnection connection, Bytes frame);

    /// Called once, and last.
    void closed(FrameConnection connection, String reason);

    /// See [FrameConnection#announceDrain].
    void draining();

    /// See [FrameSocketHandler#mayWait].
    default boolean mayQueue(long bytes, long limitedBytes) {
      return true;
    }

    /// The client has read a backlog of responses.
    default void backlogCleared() {}
  }

  /// The authenticated client, and the certificates that it would have presented over TLS.
  record Identity(Caller caller, List<X509Certificate> chain) {}

  /// Creates an end, which [#dial] or [#accept] then starts on its loop.
  ///
  /// @param outputBytesMax what may be queued before the connection is closed
  InProcessConnection(NettyLoop loop, Owner owner, String remote, long outputBytesMax) {
    this.loop = loop;
    this.owner = owner;
    this.remote = remote;
    this.outputBytesMax = outputBytesMax;
  }

  /// Starts the client's end, which cannot send until it is [#welcomed].
  void dial() {
    loop.addCloseListener(onLoopClose);
  }

  /// Starts the node's end. It closes in a later turn if the client has already given up.
  void accept(InProcessConnection client, Identity identity, int sendPayloadSizeMax) {
    this.identity = identity;
    this.sendPayloadSizeMax = sendPayloadSizeMax;
    isNodeEnd = true;
    lastActiveNanos = loop.clock().monotonicNanos();
    loop.addCloseListener(onLoopClose);
    peer = client;
    // The client sets its reason before it reads its peer, so at least one end sees the other.
    client.peer = this;
    if (client.isClosing()) {
      loop.post(() -> remoteClosed(UNEXPECTED));
    }
  }

  /// Opens the client's end for frames.
  void welcomed(Welcome welcome) {
    sendPayloadSizeMax = welcome.payloadSizeMax();
    acceptedAtNanos = welcome.clockNanos();
    node = new NodeId(welcome.node());
  }

  boolean isClosing() {
    return closeReason != null;
  }

  @Override
  public NettyLoop loop() {
    return loop;
  }

  @Override
  public String remote() {
    return remote;
  }

  @Override
  public Caller caller() {
    return identity.caller();
  }

  @Override
  public @Nullable NodeId node() {
    return node;
  }

  @Override
  public long acceptedAtNanos() {
    return acceptedAtNanos;
  }

  @Override
  public long lastActiveNanos() {
    return lastActiveNanos;
  }

  @Override
  public long queuedBytes() {
    return sentBytes - takenBytes;
  }

  @Override
  public void send(Bytes frame) {
    assert loop.isCurrent();
    if (isClosing()) {
      return;
    }
    if (frame.length() > sendPayloadSizeMax) {
      abort(
          Text.format(
              "frame of %d bytes exceeds the remote limit of %d",
              frame.length(), sendPayloadSizeMax));
      return;
    }
    long taken = takenBytes;
    long queued = sentBytes - taken;
    if (taken >= exemptUntilBytes) {
      exemptBytes = 0;
    }
    // As on a socket, one oversized frame at a time is exempt, because it might never fit.
    boolean isExempt = exemptBytes == 0 && frame.length() > NodeIdentity.DEFAULT_PAYLOAD_SIZE_MAX;
    long limited = queued - exemptBytes + (isExempt ? 0 : frame.length());
    if (!owner.mayQueue(queued + frame.length(), limited) || limited > outputBytesMax) {
      abort(Text.format("the remote end reads too slowly: %d bytes are queued", queued));
      return;
    }
    enqueue(frame);
    if (isExempt) {
      exemptBytes = frame.length();
      exemptUntilBytes = sentBytes;
    }
    if (isNodeEnd && sentBytes - taken > SocketOpener.UNWRITABLE_ABOVE) {
      isBacklogged = true;
    }
  }

  private void enqueue(Bytes frame) {
    if (outbox.isEmpty()) {
      loop.atTurnEnd(flush);
    }
    outbox.add(frame.copy());
    sentBytes += size(frame);
    loop.traffic().sentFrame();
    loop.traffic().sentBytes(size(frame));
  }

  /// Includes the header that a socket would add, so that empty frames also count toward limits.
  private static int size(Bytes frame) {
    return FrameEncoder.HEADER_SIZE + frame.length();
  }

  private void flush() {
    InProcessConnection other = peer;
    if (other != null && !outbox.isEmpty()) {
      List<Bytes> frames = outbox;
      outbox = new ArrayList<>();
      lastActiveNanos = loop.clock().monotonicNanos();
      other.loop.post(() -> other.arrive(frames));
    }
  }

  private void arrive(List<Bytes> frames) {
    if (!isClosing()) {
      lastActiveNanos = loop.clock().monotonicNanos();
      inbox.addAll(frames);
      if (!isReadPosted) {
        read();
      }
    }
  }

  private void read() {
    isReadPosted = false;
    InProcessConnection other = peer;
    if (other != null) {
      deliverFrames(other);
      if (other.isBacklogged) {
        other.loop.post(other::checkBacklog);
      }
    }
    if (!inbox.isEmpty() && !isBacklogged) {
      isReadPosted = true;
      loop.post(this::read);
    } else if (remoteCloseReason != null) {
      // A client that has closed will never clear a backlog, so its unread requests are dropped.
      abort(remoteCloseReason);
    }
  }

  private void deliverFrames(InProcessConnection other) {
    long start = other.takenBytes;
    long taken = start;
    while (!inbox.isEmpty() && !isBacklogged && taken - start < TURN_BYTES_MAX) {
      Bytes frame = inbox.remove();
      taken += size(frame);
      // Before the delivery, so that a client that has a response sees the capacity as free.
      other.takenBytes = taken;
      loop.traffic().receivedFrame();
      loop.traffic().receivedBytes(size(frame));
      owner.deliver(this, frame);
    }
  }

  private void checkBacklog() {
    if (isBacklogged && !isClosing() && queuedBytes() < SocketOpener.WRITABLE_BELOW) {
      isBacklogged = false;
      owner.backlogCleared();
      if (!isReadPosted) {
        read();
      }
    }
  }

  @Override
  public void announceDrain() {
    InProcessConnection other = peer;
    if (other != null && !isClosing()) {
      other.loop.post(other::drainAnnounced);
    }
  }

  private void drainAnnounced() {
    if (!isClosing()) {
      owner.draining();
    }
  }

  @Override
  public void checkAgain(TlsEndpoint tls) {
    tls.checkAgain(identity.chain(), reason -> loop.post(() -> goodbye(reason)));
  }

  @Override
  public void close() {
    goodbye("closed locally");
  }

  @Override
  public void goodbye(String reason) {
    flush();
    close(reason, "closed by the remote end: " + reason);
  }

  /// Closes immediately. The frames of this turn are lost.
  void abort(String reason) {
    close(reason, UNEXPECTED);
  }

  private void close(String reason, String remoteReason) {
    if (isClosing()) {
      return;
    }
    closeReason = reason;
    inbox.clear();
    outbox.clear();
    InProcessConnection other = peer;
    if (other != null) {
      other.loop.post(() -> other.remoteClosed(remoteReason));
    }
    // The owner may be in the middle of a call to this connection.
    loop.post(this::end);
  }

  private void remoteClosed(String reason) {
    if (!isClosing() && remoteCloseReason == null) {
      remoteCloseReason = reason;
      if (!isReadPosted) {
        read();
      }
    }
  }

  /// Ends without waiting for another turn, which a closed loop may never run.
  private void loopClosed() {
    abort("this process is stopping");
    loop.run(this::end);
  }

  private void end() {
    String reason = closeReason;
    if (!isEnded && reason != null) {
      isEnded = true;
      loop.removeCloseListener(onLoopClose);
      owner.closed(this, reason);
    }
  }
}
