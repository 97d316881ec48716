package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// A binary format, with a generator of valid values.
///
/// @param tag the first byte of the inputs for this format. Saved inputs depend on it.
public record Codec<T>(
    char tag, Function<RandomSource, T> samples, Function<T, Bytes> encoder, Decoder<T> decoder) {
  /// Decodes a value that takes up all of the bytes.
  @FunctionalInterface
  public interface Decoder<T> {
    T decode(Bytes bytes) throws MalformedException;
  }

  /// Returns the codec of a value that is written to a [ByteWriter] and read from a [ByteReader].
  public static <T> Codec<T> of(
      char tag,
      Function<RandomSource, T> samples,
      BiConsumer<T, ByteWriter> writer,
      ByteReader.Element<T> reader) {
    return new Codec<>(
        tag,
        samples,
        value -> {
          ByteWriter out = new ByteWriter();
          writer.accept(value, out);
          return out.take();
        },
        bytes -> {
          ByteReader in = new ByteReader(bytes);
          T value = reader.read(in);
          in.finish();
          return value;
        });
  }

  Bytes seed(RandomSource random) {
    return Inputs.tagged(tag, encoder.apply(samples.apply(random)));
  }

  boolean check(Bytes bytes) throws MalformedException {
    T value;
    try {
      value = decoder.decode(bytes);
    } catch (MalformedException _) {
      return false;
    }
    assertEquals(value, decoder.decode(encoder.apply(value)), "round trip");
    return true;
  }
}
