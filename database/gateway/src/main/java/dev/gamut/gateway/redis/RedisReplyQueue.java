package dev.gamut.gateway.redis;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.protocol.Resp;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The replies of one connection in the order of its commands, from their arrival until they are
/// written to the socket.
final class RedisReplyQueue {
  private static final int OUTPUT_SIZE_MAX = 64 << 10;
  private static final int SHARED_SIZE_MIN = 16 << 10;

  /// A popped element counts as delivered after this time, even if its client sends nothing.
  private static final long CONFIRMATION_MILLIS = 1_000;

  private final Channel channel;
  private final RedisGatewayState shared;
  private final ArrayDeque<Slot> slots = new ArrayDeque<>();

  /// Of the replies that are not written yet.
  private long size;

  /// The bytes of those replies that other connections share.
  private long sharedSize;

  private long sentBytes;
  private int heldCount;

  /// The pops whose replies the socket has not taken completely.
  private int unwrittenPops;

  /// The reply of a pop that is written, until [#confirmDelivery].
  private RedisJobRouter.@Nullable HeldReply unconfirmed;

  private @Nullable Future<?> confirmation;

  /// The last string that was a reply by itself.
  private Bytes lastString = Bytes.EMPTY;

  /// The place of one reply.
  static final class Slot {
    /// What is left to send; null until the reply has arrived.
    private @Nullable Deque<Bytes> parts;

    private long size;
    private RedisJobRouter.@Nullable HeldReply held;

    /// The payload of a large pub/sub message.
    private @Nullable Bytes payload;
  }

  RedisReplyQueue(Channel channel, RedisGatewayState shared) {
    this.shared = shared;
    this.channel = channel;
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  int count() {
    return slots.size();
  }

  long size() {
    return size;
  }

  long sharedSize() {
    return sharedSize;
  }

  long sentBytes() {
    return sentBytes;
  }

  /// Returns whether the executor is waiting for replies to be written.
  boolean hasHolds() {
    return heldCount > 0;
  }

  boolean hasUnwrittenPop() {
    return unwrittenPops > 0;
  }

  /// Reserves the place of the next command's reply.
  Slot add() {
    slots.add(new Slot());
    return slots.getLast();
  }

  /// Reserves a place before that of the last command, which may wait indefinitely.
  Slot addBeforeLast() {
    Slot last = slots.removeLast();
    Slot added = add();
    slots.add(last);
    return added;
  }

  /// Removes the place of the last command, which gets no reply.
  void removeLast() {
    slots.removeLast();
  }

  /// Stores a reply. A large string is not copied, so many reads of one key share it.
  @SuppressWarnings("ReferenceEquality")
  void fill(Slot slot, Resp reply, boolean isResp3, RedisJobRouter.@Nullable HeldReply held) {
    slot.size = RespReader.WORD_OVERHEAD;
    slot.parts = new ArrayDeque<>(1);
    if (reply instanceof Resp.Bulk(Bytes string) && string.length() > OUTPUT_SIZE_MAX) {
      slot.parts.addAll(RespWriter.around(string));
      slot.size += string.array() == lastString.array() ? 0 : string.length();
      lastString = string;
    } else {
      slot.parts.add(RespWriter.encode(reply, isResp3));
      slot.size += slot.parts.getFirst().length();
    }
    slot.held = held;
    heldCount += held == null ? 0 : 1;
    unwrittenPops += held != null && held.hold() == SubmittedRedisJob.Hold.DELIVERY ? 1 : 0;
    size += slot.size;
  }

  /// Stores a pub/sub message. Its subscribers share a large payload.
  void fillMessage(Slot slot, List<Resp> head, Bytes payload, boolean isResp3) {
    Bytes start = RespWriter.startOfPush(head, isResp3);
    slot.parts = new ArrayDeque<>(List.of(start));
    slot.parts.addAll(RespWriter.around(payload));
    slot.size =
        (long) RespReader.WORD_OVERHEAD * slot.parts.size() + start.length() + payload.length();
    size += slot.size;
    if (payload.length() >= SHARED_SIZE_MIN) {
      slot.payload = payload;
      sharedSize += payload.length();
      shared.holdMessage(payload, 1);
    }
  }

  private void releasePayload(Slot slot) {
    if (slot.payload != null) {
      sharedSize -= slot.payload.length();
      shared.holdMessage(slot.payload, -1);
    }
  }

  /// Lets the executor continue although replies are not written, for a client that sends a whole
  /// pipeline before it reads.
  void releaseFlow() {
    for (Slot slot : List.copyOf(slots)) {
      if (slot.held != null && slot.held.hold() == SubmittedRedisJob.Hold.FLOW) {
        take(slot).release().accept(false);
      }
    }
  }

  private RedisJobRouter.HeldReply take(Slot slot) {
    RedisJobRouter.HeldReply held = requireNonNull(slot.held);
    slot.held = null;
    heldCount--;
    return held;
  }

  /// Discards all replies.
  void clear() {
    confirmDelivery();
    List<Slot> discarded = List.copyOf(slots);
    slots.clear();
    size = 0;
    discarded.forEach(this::releasePayload);
    discarded.stream()
        .filter(slot -> slot.held != null)
        .forEach(slot -> take(slot).release().accept(false));
  }

  /// Writes what is ready. Netty copies it to memory outside the heap, so it gets a little at a
  /// time.
  void send() {
    while (channel.isWritable() && first() != null) {
      ByteBuf out = channel.alloc().ioBuffer();
      List<RedisJobRouter.HeldReply> written = new ArrayList<>(0);
      for (Deque<Bytes> parts = first();
          parts != null && out.readableBytes() < OUTPUT_SIZE_MAX;
          parts = first()) {
        Bytes bytes = parts.removeFirst();
        int length = Math.min(bytes.length(), OUTPUT_SIZE_MAX);
        out.writeBytes(bytes.array(), bytes.offset(), length);
        if (length < bytes.length()) {
          parts.addFirst(bytes.slice(length, bytes.length()));
        } else if (parts.isEmpty()) {
          Slot done = slots.removeFirst();
          size -= done.size;
          releasePayload(done);
          if (done.held != null && done.held.hold() == SubmittedRedisJob.Hold.DELIVERY) {
            written.add(take(done));
          } else if (done.held != null) {
            take(done).release().accept(true);
          }
        }
      }
      sentBytes += out.readableBytes();
      if (written.isEmpty()) {
        var _ = channel.writeAndFlush(out, channel.voidPromise());
      } else {
        var _ =
            channel
                .writeAndFlush(out)
                .addListener(write -> written.forEach(each -> written(each, write.isSuccess())));
      }
    }
    if (slots.isEmpty()) {
      lastString = Bytes.EMPTY;
    }
  }

  /// A worker such as Celery's records a popped job before it asks for the next. Until then, the
  /// job would be lost with this node, so it still counts as undelivered.
  private void written(RedisJobRouter.HeldReply held, boolean isSuccess) {
    unwrittenPops--;
    if (isSuccess && channel.isActive()) {
      confirmDelivery();
      unconfirmed = held;
      confirmation =
          channel
              .eventLoop()
              .schedule(this::confirmDelivery, CONFIRMATION_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      held.release().accept(isSuccess);
    }
  }

  /// Records that the client has the elements of its last pop, because it has moved on.
  void confirmDelivery() {
    RedisJobRouter.HeldReply held = unconfirmed;
    if (held != null) {
      unconfirmed = null;
      requireNonNull(confirmation).cancel(false);
      held.release().accept(true);
    }
  }

  /// Returns what is to be sent next, or null while that has not arrived.
  private @Nullable Deque<Bytes> first() {
    return slots.isEmpty() ? null : slots.getFirst().parts;
  }
}
