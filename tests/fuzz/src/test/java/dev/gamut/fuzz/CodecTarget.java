package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import java.util.List;
import java.util.stream.Stream;

/// Checks that binary decoders throw only [MalformedException], and that every value they accept
/// survives a round trip.
record CodecTarget(List<Codec<?>> codecs) implements FuzzTarget {
  private static final int SEEDS_PER_CODEC = 200;

  CodecTarget {
    assertEquals(codecs.size(), codecs.stream().map(Codec::tag).distinct().count(), "unique tags");
  }

  @Override
  public List<Bytes> seeds(RandomSource random) {
    return codecs.stream()
        .flatMap(codec -> Stream.generate(() -> codec.seed(random)).limit(SEEDS_PER_CODEC))
        .distinct()
        .toList();
  }

  @Override
  public boolean check(Bytes input) throws MalformedException {
    for (Codec<?> codec : codecs) {
      if (codec.tag() == Inputs.tag(input)) {
        return codec.check(Inputs.body(input));
      }
    }
    return false;
  }

  /// Returns varints around the limits of `int` and `long`.
  @Override
  public List<Bytes> dictionary() {
    return Stream.of(
            1L << 24, (1L << 31) - 1, 1L << 31, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE, -1L)
        .map(value -> new ByteWriter().varint(value).take())
        .toList();
  }
}
