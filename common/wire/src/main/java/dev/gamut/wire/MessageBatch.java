package dev.gamut.wire;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.function.Consumer;

/// Gathers the messages of a turn into frames, each `length u32 · message`, so that a turn's
/// messages for one receiver leave as one frame. Not for two threads.
public final class MessageBatch {
  private static final int KEPT_SIZE_MAX = 64 << 10;

  private static final RarePath BUFFER_DISCARDED = new RarePath("wire.buffer-discarded");

  private final ByteWriter out = new ByteWriter(4096);
  private int start = -1;

  /// Begins a message; write it to what this returns, then call [#end].
  public ByteWriter begin() {
    start = out.size();
    return out.i32(0);
  }

  public void end() {
    out.patchI32(start, out.size() - start - 4);
  }

  /// Adds a message. One that cannot be written leaves nothing in the frame that others share.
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

  /// The frame so far; a new one begins.
  public Bytes take() {
    return out.take();
  }

  /// Hands over the frame so far to somebody who copies it; a new one begins in its place.
  public void lend(Consumer<Bytes> copier) {
    copier.accept(Bytes.wrap(out.array(), 0, out.size()));
    if (out.array().length > KEPT_SIZE_MAX || BUFFER_DISCARDED.isTaken()) {
      out.take();
    } else {
      out.clear();
    }
  }

  /// The next message of a frame that has more.
  public static Bytes next(ByteReader frame) throws MalformedException {
    return frame.raw(frame.i32());
  }
}
