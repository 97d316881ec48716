package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;

/// The time at which a frame was sent, by the monotonic clock of the node at one end of its
/// connection. It is the frame's first message, `0 · nanos i64`. No request or response has ID 0.
///
/// A request specifies its remaining time when it is sent. The frame can then wait longer than that
/// in the buffers of a broken link or a paused node, which the receiver can detect only with a
/// clock that both ends know.
public final class FrameSendTime {
  /// The time of a frame without a send time, or the clock of a node that does not report it.
  public static final long UNKNOWN = Long.MIN_VALUE;

  private static final int MESSAGE_SIZE = 9;
  private static final int SIZE = 4 + MESSAGE_SIZE;

  private FrameSendTime() {}

  /// Writes the send time as the first message of a frame.
  public static void write(MessageBatch emptyBatch, long nodeNanos) {
    emptyBatch.begin().varint(0).i64(nodeNanos);
    emptyBatch.end();
  }

  /// Returns the send time of a frame, or [#UNKNOWN] if it has none.
  public static long of(Bytes frame) throws MalformedException {
    return isIn(frame) ? new ByteReader(frame.slice(SIZE - 8, SIZE)).i64() : UNKNOWN;
  }

  /// Returns the requests or responses of a frame.
  public static ByteReader messages(Bytes frame) {
    return new ByteReader(isIn(frame) ? frame.slice(SIZE, frame.length()) : frame);
  }

  private static boolean isIn(Bytes frame) {
    return frame.length() >= SIZE
        && frame.get(0) == MESSAGE_SIZE
        && frame.get(1) == 0
        && frame.get(2) == 0
        && frame.get(3) == 0
        && frame.get(4) == 0;
  }
}
