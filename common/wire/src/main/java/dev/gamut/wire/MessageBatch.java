package dev.gamut.wire;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.function.Consumer;

/// Collects the messages of one event loop iteration for one receiver into a single frame. Each is
/// encoded as `length u32 · message`. Not thread-safe.
public final class MessageBatch {
  private static final int KEPT_SIZE_MAX = 64 << 10;

  private static final RarePath BUFFER_DISCARDED = new RarePath("wire.buffer-discarded");

  private final ByteWriter out = new ByteWriter(4096);
  private int start = -1;

  /// Starts a message. Write it to the returned writer, then call [#end].
  public ByteWriter begin() {
    start = out.size();
    return out.i32(0);
  }

  public void end() {
    out.patchI32(start, out.size() - start - 4);
  }

  /// Adds a message. If encoding fails, the frame retains no part of it.
  public void add(Consumer<ByteWriter> message) {
    boolean isWritten = false;
    try {
      message.accept(begin());
      isWritten = true;
    } finally {
      if (isWritten) {
        end();
      } else {
        out.truncate(start);
      }
    }
  }

  public int sizeBytes() {
    return out.size();
  }

  public boolean isEmpty() {
    return out.size() == 0;
  }

  /// Returns the current frame, and starts a new one.
  public Bytes take() {
    return out.take();
  }

  /// Passes the current frame to a consumer that must copy it, and starts a new one in its buffer.
  public void drainTo(Consumer<Bytes> copier) {
    copier.accept(Bytes.wrap(out.array(), 0, out.size()));
    if (out.array().length > KEPT_SIZE_MAX || BUFFER_DISCARDED.isTaken()) {
      out.take();
    } else {
      out.clear();
    }
  }

  /// Reads the next message from a frame, which must have one left.
  public static Bytes next(ByteReader frame) throws MalformedException {
    return frame.raw(frame.i32());
  }
}
