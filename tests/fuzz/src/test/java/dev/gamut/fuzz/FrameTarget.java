package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.model.ModelSamples;
import dev.gamut.wire.frame.FrameDecoder;
import dev.gamut.wire.frame.FrameEncoder;
import dev.gamut.wire.frame.FrameKind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Checks that the frames of a stream, and the error that ends it, do not depend on how the stream
/// is split, and that the frames encode to the bytes they were read from.
///
/// The tag `c` makes the target correct the checksums first, so that mutations get past them.
final class FrameTarget implements FuzzTarget {
  private static final int PAYLOAD_SIZE_MAX = 1 << 30;

  /// @param frames the decoded frames, encoded again
  private record Decoded(Bytes frames, boolean isMalformed) {}

  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (FrameKind kind : FrameKind.values()) {
      ByteWriter stream = new ByteWriter();
      FrameEncoder.encode(kind, ModelSamples.bytes(random, 20), stream);
      FrameEncoder.encode(FrameKind.DATA, Bytes.wrap(new byte[random.below(1_200)]), stream);
      FrameEncoder.encode(kind, Bytes.EMPTY, stream);
      seeds.add(Inputs.tagged('c', stream.toBytes()));
      seeds.add(Inputs.tagged('r', stream.toBytes()));
    }
    return seeds;
  }

  @Override
  public boolean check(Bytes input) {
    Bytes body = Inputs.body(input);
    Bytes stream = Inputs.tag(input) == 'c' ? withChecksums(body) : body;
    Decoded whole = decode(List.of(stream));
    assertTrue(stream.startsWith(whole.frames()), "round trip");
    for (int sizeMax : new int[] {1, 24, 700}) {
      assertEquals(whole, decode(Inputs.split(stream, sizeMax)), "split stream");
    }
    return whole.frames().equals(stream);
  }

  private static Decoded decode(List<Bytes> parts) {
    FrameDecoder decoder = new FrameDecoder(PAYLOAD_SIZE_MAX);
    ByteWriter frames = new ByteWriter();
    try {
      for (Bytes part : parts) {
        ByteBuffer in = ByteBuffer.wrap(part.array(), part.offset(), part.length());
        while (decoder.next(in)) {
          FrameEncoder.encode(decoder.kind(), decoder.payload(), frames);
        }
        assertFalse(in.hasRemaining(), "the decoder left bytes unread");
      }
      return new Decoded(frames.take(), false);
    } catch (MalformedException _) {
      return new Decoded(frames.take(), true);
    }
  }

  private static Bytes withChecksums(Bytes stream) {
    byte[] bytes = stream.toByteArray();
    ByteBuffer view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    for (int at = 0; bytes.length - at >= FrameEncoder.HEADER_SIZE; ) {
      long size = FrameEncoder.HEADER_SIZE + Integer.toUnsignedLong(view.getInt(at + 4));
      if (size > bytes.length - at) {
        break;
      }
      view.putInt(at, Crc32c.of(bytes, at + 4, (int) size - 4));
      at += (int) size;
    }
    return Bytes.wrap(bytes);
  }
}
