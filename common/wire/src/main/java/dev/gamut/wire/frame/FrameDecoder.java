package dev.gamut.wire.frame;

import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reassembles frames from a byte stream that arrives in arbitrary fragments. [FrameEncoder]
/// describes the layout. Not thread-safe.
///
/// Each frame has its own array, so a payload is copied once, and a long-lived small value retains
/// at most its own frame. One array for all frames of a read would save a few nanoseconds per
/// frame, but a cached value of 100 bytes could then retain 64 KiB. Code that retains a small part
/// of a large frame should copy that part.
///
/// Memory for a long frame is allocated as its bytes arrive, and never exceeds twice their size, so
/// that a ten-byte header from an unauthenticated peer cannot reserve megabytes.
public final class FrameDecoder {
  /// The value of the length field when the peer responds with `HTTP/1.1`.
  private static final int HTTP_1_1 = 0x312e312f;

  private static final int PARTIAL_SIZE_MIN = 512;
  private static final byte[] NONE = new byte[0];

  private int payloadSizeMax;
  private byte[] partial = NONE;
  private int partialSize;

  private @Nullable FrameKind kind;
  private Bytes payload = Bytes.EMPTY;

  public FrameDecoder(int payloadSizeMax) {
    limit(payloadSizeMax);
  }

  /// Sets the payload limit of subsequent frames. The limit is low until the handshake completes.
  public void limit(int payloadSizeMax) {
    Invariant.require(
        payloadSizeMax >= 0 && payloadSizeMax <= 1 << 30,
        "payload limit not in [0, 2^30]: %d",
        payloadSizeMax);
    this.payloadSizeMax = payloadSizeMax;
  }

  /// Consumes bytes from `in` until a frame is complete, which [#kind] and [#payload] then
  /// describe. Returns false if `in` is exhausted first; the next call continues the same frame.
  /// After an exception the stream is unusable, because the start of the next frame is unknown.
  public boolean next(ByteBuffer in) throws MalformedException {
    in.order(ByteOrder.LITTLE_ENDIAN);
    if (partialSize > 0 || in.remaining() < FrameEncoder.HEADER_SIZE) {
      return nextFromFragments(in);
    }
    int start = in.position();
    int size = checkedSize(in.getInt(start + FrameEncoder.LENGTH_OFFSET));
    if (in.remaining() < size) {
      return nextFromFragments(in);
    }
    // The checksum itself is not copied, so the array begins with the length.
    byte[] array = new byte[size - FrameEncoder.LENGTH_OFFSET];
    int checksum = in.getInt(start);
    in.get(start + FrameEncoder.LENGTH_OFFSET, array);
    in.position(start + size);
    accept(checksum, array, FrameEncoder.LENGTH_OFFSET);
    return true;
  }

  /// Returns the kind of the frame that [#next] decoded last.
  public FrameKind kind() {
    if (kind == null) {
      throw new IllegalStateException("no frame yet");
    }
    return kind;
  }

  /// Returns the payload of the frame that [#next] decoded last.
  public Bytes payload() {
    return payload;
  }

  private boolean nextFromFragments(ByteBuffer in) throws MalformedException {
    if (!fill(in, FrameEncoder.HEADER_SIZE)) {
      return false;
    }
    ByteBuffer header = ByteBuffer.wrap(partial).order(ByteOrder.LITTLE_ENDIAN);
    if (!fill(in, checkedSize(header.getInt(FrameEncoder.LENGTH_OFFSET)))) {
      return false;
    }
    byte[] array = partial.length == partialSize ? partial : Arrays.copyOf(partial, partialSize);
    partial = NONE;
    partialSize = 0;
    accept(header.getInt(0), array, 0);
    return true;
  }

  /// Extends the partial frame up to `size` bytes, and returns whether it has reached that size.
  private boolean fill(ByteBuffer in, int size) {
    int count = Math.min(size - partialSize, in.remaining());
    if (count > 0) {
      int needed = partialSize + count;
      if (needed > partial.length) {
        int roomy = Math.max(PARTIAL_SIZE_MIN, needed * 2);
        partial = Arrays.copyOf(partial, roomy > size && size > PARTIAL_SIZE_MIN ? size : roomy);
      }
      in.get(partial, partialSize, count);
      partialSize = needed;
    }
    return partialSize >= size;
  }

  private int checkedSize(int length) throws MalformedException {
    if (length == HTTP_1_1) {
      throw new MalformedException(
          "the remote end uses HTTP: this is a node's HTTP port, not its native port");
    }
    if (length < 0 || length > payloadSizeMax) {
      throw new MalformedException(
          Text.format(
              "frame of %d bytes exceeds the limit of %d",
              Integer.toUnsignedLong(length), payloadSizeMax));
    }
    return FrameEncoder.HEADER_SIZE + length;
  }

  /// Verifies a complete frame, and makes it the current one.
  ///
  /// @param omitted how many of the frame's first bytes are missing from `array`
  private void accept(int checksum, byte[] array, int omitted) throws MalformedException {
    int start = FrameEncoder.LENGTH_OFFSET - omitted;
    if (Crc32c.of(array, start, array.length - start) != checksum) {
      throw new MalformedException("checksum mismatch in a frame of " + array.length + " bytes");
    }
    kind =
        FrameKind.of(
            array[FrameEncoder.KIND_OFFSET - omitted], array[FrameEncoder.FORMAT_OFFSET - omitted]);
    int header = FrameEncoder.HEADER_SIZE - omitted;
    payload = Bytes.wrap(array, header, array.length - header);
  }
}
