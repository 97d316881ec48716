package dev.gamut.fuzz;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/// Builds and takes apart the inputs of fuzz targets.
public final class Inputs {
  private Inputs() {}

  /// Returns an input whose first byte selects what the target does with the rest.
  public static Bytes tagged(char tag, Bytes body) {
    return new ByteWriter().u8(tag).raw(body).take();
  }

  /// Returns the first byte of an input, or 0 if it is empty.
  public static char tag(Bytes input) {
    return input.isEmpty() ? 0 : (char) (input.get(0) & 0xff);
  }

  /// Returns an input without its tag.
  public static Bytes body(Bytes input) {
    return input.slice(Math.min(1, input.length()), input.length());
  }

  /// Splits a stream into parts of 1 to `sizeMax` bytes. The sizes depend only on the stream.
  public static List<Bytes> split(Bytes stream, int sizeMax) {
    RandomSource random = RandomSource.seeded(stream.hashCode());
    List<Bytes> parts = new ArrayList<>();
    for (int from = 0; from < stream.length(); ) {
      int to = Math.min(stream.length(), from + 1 + random.below(sizeMax));
      parts.add(stream.slice(from, to));
      from = to;
    }
    return parts;
  }

  /// Returns the dictionary entries in a string, which are separated by spaces.
  public static List<Bytes> words(String words) {
    return Stream.of(words.split(" ")).map(Bytes::utf8).toList();
  }

  public static Bytes gzip(Bytes content) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(content.toByteArray());
    }
    return Bytes.wrap(compressed.toByteArray());
  }

  /// Returns whether the bytes are valid UTF-8, according to the JDK.
  public static boolean isUtf8(Bytes bytes) {
    return Bytes.utf8(bytes.toUtf8()).equals(bytes);
  }
}
