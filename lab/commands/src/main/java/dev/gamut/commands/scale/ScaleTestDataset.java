package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.io.IOException;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.SplittableRandom;

/// The items of a scale test. Each is a function of its number, so that any table can be verified
/// without a copy of the data. Keys have 16 bytes in random order, and values are JSON documents of
/// 300 to 500 bytes that are mostly random.
final class ScaleTestDataset {
  static final int VALUE_BYTES_MEAN = 400;

  /// The indexed field, whose value is the item's number modulo [#GROUPS].
  static final String GROUP_FIELD = "group";

  static final int GROUPS = 1_000;

  /// Multiplication by an odd number permutes the 64-bit integers.
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private static final long INVERSE = 0xF1DE83E19937733DL;

  private ScaleTestDataset() {}

  static Key key(int number) {
    return Key.of(keyText(number));
  }

  static String keyText(int number) {
    return HexFormat.of().toHexDigits(number * MULTIPLIER);
  }

  static Value value(int number) {
    return Value.document(json(number));
  }

  static String json(int number) {
    SplittableRandom random = new SplittableRandom(number);
    byte[] noise = new byte[3 * random.nextInt(69, 120)];
    random.nextBytes(noise);
    String data = Base64.getEncoder().encodeToString(noise);
    return "{\"" + GROUP_FIELD + "\":" + number % GROUPS + ",\"data\":\"" + data + "\"}";
  }

  /// Compares the rows of one scan with the data set.
  static final class Verifier {
    private final BitSet found = new BitSet();

    void accept(String key, String value) throws IOException {
      long number = HexFormat.fromHexDigitsToLong(key) * INVERSE;
      if (number < 0 || number > Integer.MAX_VALUE || !value.equals(json((int) number))) {
        throw new IOException("item " + key + " differs from what was written");
      }
      if (found.get((int) number)) {
        throw new IOException("item " + key + " was returned twice");
      }
      found.set((int) number);
    }

    void requireAll(BitSet acknowledged) throws IOException {
      BitSet missing = (BitSet) acknowledged.clone();
      missing.andNot(found);
      if (!missing.isEmpty()) {
        throw new IOException(
            Text.format(
                "%,d acknowledged items are missing, such as item number %d",
                missing.cardinality(), missing.nextSetBit(0)));
      }
    }
  }
}
