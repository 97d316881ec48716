package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.redis.RedisHost;
import java.util.ArrayDeque;

/// A reliable, ordered stream of messages to one other node, over frames that may be lost,
/// duplicated or reordered. It uses go-back-N retransmission, within a window that leaves most of
/// the peer connection to replication.
///
/// Each side has a random epoch, which it replaces whenever the link breaks. A stream belongs to
/// one pair of epochs, so both sides notice every break, and no message crosses one.
///
///     format u8 = 1 · sender's epoch i64 · receiver's epoch i64, 0 if unknown
///     · chunks received varint · number of this chunk varint · chunk
///
/// The chunks form a sequence of `length i32 · message`.
final class Link {
  private static final int FORMAT = 1;
  private static final Limit CHUNK_BYTES =
      new Limit("redis.link-chunk-bytes", 64 << 10, 100, 2_000);
  private static final Limit WINDOW_BYTES =
      new Limit("redis.link-window-bytes", 1 << 20, 1_000, 8_000);
  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  /// In ticks of [Peers#TICK_NANOS]. Ticks rather than time, because this node may have been
  /// paused.
  private static final int HEARTBEAT_TICKS = 3;

  private static final int RETRANSMIT_TICKS = 3;
  private static final int SILENT_TICKS_MAX = 30;

  /// After a pause this long, the frames that have piled up are not signs of life.
  private static final long PAUSE_NANOS_MAX = 5_000_000_000L;

  final NodeId peer;

  /// When the peer was last heard on an established link.
  long heardNanos;

  private final RedisHost host;
  private final Listener listener;
  private long ownEpoch;
  private long peerEpoch;
  private long formerPeerEpoch;
  private boolean isUp;
  private int silentTicks;
  private int idleTicks;
  private int stalledTicks;

  private final ArrayDeque<RedisPeerMessage> queued = new ArrayDeque<>();
  private long queuedBytes;
  private Bytes unsent = Bytes.EMPTY;
  private final ArrayDeque<Bytes> unacknowledged = new ArrayDeque<>();
  private long unacknowledgedBytes;
  private long acknowledgedCount;

  private ByteWriter partial = new ByteWriter();
  private long receivedCount;
  private long owedBytes;

  interface Listener {
    void established(Link link);

    void broken(Link link);

    void received(Link link, ByteReader message) throws MalformedException;
  }

  Link(RedisHost host, NodeId peer, Listener listener) {
    this.host = host;
    this.peer = peer;
    this.listener = listener;
    this.ownEpoch = host.entropy().nextLong() | 1;
    this.heardNanos = host.nanos();
  }

  boolean isUp() {
    return isUp;
  }

  /// Returns for how long the peer's messages may have been lost. That can have begun before the
  /// peer was last heard, because its last frames may have waited while this node was paused.
  long possibleOutageNanos() {
    return host.nanos() - heardNanos + PAUSE_NANOS_MAX;
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /// Queues a message for the next [#flush]. It is dropped if the link is down.
  void send(RedisPeerMessage message) {
    if (isUp) {
      queued.add(message);
      queuedBytes += message.weight();
    }
  }

  void flush() {
    while (isUp
        && !WINDOW_BYTES.isReachedBy(unacknowledgedBytes)
        && !(unsent.isEmpty() && queued.isEmpty())) {
      unsent = unsent.isEmpty() ? encodeQueued() : unsent;
      Bytes chunk = unsent.slice(0, CHUNK_BYTES.cap(unsent.length()));
      unsent =
          chunk.length() == unsent.length()
              ? Bytes.EMPTY
              : unsent.slice(chunk.length(), unsent.length());
      transmit(acknowledgedCount + unacknowledged.size(), chunk);
      unacknowledged.add(chunk);
      unacknowledgedBytes += chunk.length();
    }
    if (WINDOW_BYTES.isExceededBy(4 * owedBytes)) {
      transmit(0, Bytes.EMPTY);
    }
  }

  private Bytes encodeQueued() {
    ByteWriter out = new ByteWriter(256);
    while (!CHUNK_BYTES.isReachedBy(out.size()) && !queued.isEmpty()) {
      RedisPeerMessage message = queued.remove();
      queuedBytes -= message.weight();
      int start = out.size();
      RedisPeerMessageCodec.write(message, out.i32(0));
      out.patchI32(start, out.size() - start - Integer.BYTES);
    }
    return out.take();
  }

  private void transmit(long number, Bytes chunk) {
    ByteWriter out = new ByteWriter(40 + chunk.length()).u8(FORMAT).i64(ownEpoch).i64(peerEpoch);
    host.send(peer, out.varint(receivedCount).varint(number).raw(chunk).take());
    owedBytes = 0;
    idleTicks = 0;
  }

  /// @param connects whether this node wants the link even if the peer does not
  void tick(boolean connects) {
    if (isUp && (++silentTicks > SILENT_TICKS_MAX || isAfterPause())) {
      reset();
    }
    if (!unacknowledged.isEmpty()
        && ++stalledTicks > RETRANSMIT_TICKS + host.withRoundTrips(0, 1) / Peers.TICK_NANOS) {
      stalledTicks = 0;
      long number = acknowledgedCount;
      for (Bytes chunk : unacknowledged) {
        transmit(number++, chunk);
      }
    } else if (isUp ? owedBytes > 0 || ++idleTicks >= HEARTBEAT_TICKS : connects) {
      transmit(0, Bytes.EMPTY);
    }
  }

  private boolean isAfterPause() {
    return host.nanos() - heardNanos > PAUSE_NANOS_MAX;
  }

  /// Breaks the link, and discards what it has not delivered.
  void reset() {
    boolean wasUp = isUp;
    isUp = false;
    ownEpoch = host.entropy().nextLong() | 1;
    formerPeerEpoch = peerEpoch;
    peerEpoch = 0;
    queued.clear();
    queuedBytes = 0;
    unsent = Bytes.EMPTY;
    unacknowledged.clear();
    unacknowledgedBytes = 0;
    acknowledgedCount = 0;
    partial = new ByteWriter();
    receivedCount = 0;
    if (wasUp) {
      listener.broken(this);
    }
  }

  void receive(Bytes frame) throws MalformedException {
    ByteReader in = new ByteReader(frame);
    if (in.u8() != FORMAT) {
      return;
    }
    long sender = in.i64();
    long receiver = in.i64();
    boolean isRestart =
        sender != peerEpoch && sender != formerPeerEpoch && (receiver == 0 || receiver == ownEpoch);
    if (isUp && (isRestart || isAfterPause())) {
      reset();
    }
    if (!isUp) {
      handshake(sender, receiver);
    }
    if (isUp && sender == peerEpoch && receiver == ownEpoch) {
      heardNanos = host.nanos();
      silentTicks = 0;
      acknowledge(in.varint());
      accept(in.varint(), in.rest());
    }
  }

  private void handshake(long sender, long receiver) {
    peerEpoch = sender;
    isUp = receiver == ownEpoch;
    transmit(0, Bytes.EMPTY);
    if (isUp) {
      listener.established(this);
    }
  }

  private void acknowledge(long count) {
    for (; acknowledgedCount < count && !unacknowledged.isEmpty(); acknowledgedCount++) {
      unacknowledgedBytes -= unacknowledged.remove().length();
      stalledTicks = 0;
    }
  }

  private void accept(long number, Bytes chunk) throws MalformedException {
    owedBytes += chunk.length();
    if (chunk.isEmpty() || number != receivedCount) {
      return;
    }
    receivedCount++;
    long epoch = ownEpoch;
    Bytes data =
        partial.size() == 0 ? chunk : Bytes.wrap(partial.raw(chunk).array(), 0, partial.size());
    int consumed = 0;
    while (data.length() - consumed >= Integer.BYTES && epoch == ownEpoch) {
      ByteReader in = new ByteReader(data.slice(consumed, data.length()));
      int length = in.i32();
      if (length < 0 || length > MESSAGE_BYTES_MAX) {
        throw new MalformedException("a message of " + length + " bytes");
      }
      if (length > in.remaining()) {
        break;
      }
      consumed += Integer.BYTES + length;
      listener.received(this, new ByteReader(in.raw(length)));
    }
    // Decoded messages share the buffer, so it is replaced rather than reused.
    if (epoch == ownEpoch && (consumed > 0 || partial.size() == 0)) {
      partial = new ByteWriter(16).raw(data.slice(consumed, data.length()));
    }
  }
}
