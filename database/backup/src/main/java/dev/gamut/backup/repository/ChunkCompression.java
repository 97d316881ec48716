package dev.gamut.backup.repository;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// Compresses chunks with gzip. Compression is most of the CPU time of a backup.
public final class ChunkCompression {
  private static final int SAMPLE_BYTES = 32 << 10;
  private static final int BUFFER_BYTES = 64 << 10;

  /// The growth that is accepted in order to skip the search for repeated strings.
  private static final double HUFFMAN_GROWTH_MAX = 1.2;

  private ChunkCompression() {}

  /// Uses the fastest level. For data with few repeated strings, such as encrypted or compressed
  /// values, it uses only Huffman coding, which takes a third of that time.
  public static byte[] fast(byte[] text) throws IOException {
    int strategy = hasFewRepeats(text) ? Deflater.HUFFMAN_ONLY : Deflater.DEFAULT_STRATEGY;
    return gzip(text, Deflater.BEST_SPEED, strategy);
  }

  /// Returns the bytes that release 0.4.0 wrote for a text.
  static byte[] ofFirstRelease(byte[] text) throws IOException {
    return gzip(text, Deflater.DEFAULT_COMPRESSION, Deflater.DEFAULT_STRATEGY);
  }

  private static boolean hasFewRepeats(byte[] text) throws IOException {
    if (text.length < 4 * SAMPLE_BYTES) {
      return false;
    }
    byte[] sample = Arrays.copyOfRange(text, text.length / 2, text.length / 2 + SAMPLE_BYTES);
    return gzip(sample, Deflater.BEST_SPEED, Deflater.HUFFMAN_ONLY).length
        < HUFFMAN_GROWTH_MAX * gzip(sample, Deflater.BEST_SPEED, Deflater.DEFAULT_STRATEGY).length;
  }

  private static byte[] gzip(byte[] text, int level, int strategy) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream(text.length / 4 + 100);
    try (GZIPOutputStream out = new TunedGzip(compressed, level, strategy)) {
      out.write(text);
    }
    return compressed.toByteArray();
  }

  private static final class TunedGzip extends GZIPOutputStream {
    TunedGzip(OutputStream out, int level, int strategy) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(level);
      def.setStrategy(strategy);
    }
  }
}
