package dev.gamut.redis.protocol;

import dev.gamut.base.Bytes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Numbers as the Redis protocol writes them.
public final class RedisNumbers {
  public static final String NO_INTEGER = "value is not an integer or out of range";
  public static final String NO_FLOAT = "value is not a valid float";

  private static final int INTEGER_LENGTH_MAX = 20;
  private static final int DECIMAL_LENGTH_MAX = 5_120;
  private static final int EXPONENT_MAX = 4_932;
  private static final int DIGITS = 17;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d{1,6})?");
  private static final Pattern INFINITE = Pattern.compile("(?i)[+-]?inf(inity)?");

  private RedisNumbers() {}

  /// Null unless the bytes are a number of 64 bits in its shortest form.
  public static @Nullable Long integerOrNull(Bytes bytes) {
    if (bytes.isEmpty() || bytes.length() > INTEGER_LENGTH_MAX) {
      return null;
    }
    for (int i = bytes.get(0) == '-' ? 1 : 0; i < bytes.length(); i++) {
      if (bytes.get(i) < '0' || bytes.get(i) > '9') {
        return null;
      }
    }
    try {
      String text = bytes.toUtf8();
      long value = Long.parseLong(text);
      return Long.toString(value).equals(text) ? value : null;
    } catch (NumberFormatException _) {
      return null;
    }
  }

  public static long integer(Bytes bytes, String otherwise) {
    Long value = integerOrNull(bytes);
    if (value == null) {
      throw RedisError.of(otherwise);
    }
    return value;
  }

  public static Bytes bytes(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  public static long sum(long one, long other) {
    try {
      return Math.addExact(one, other);
    } catch (ArithmeticException _) {
      throw RedisError.of("increment or decrement would overflow");
    }
  }

  /// A score: it may be infinite, if it says so.
  public static double real(Bytes bytes, String otherwise) {
    String text = bytes.length() > DECIMAL_LENGTH_MAX ? "" : bytes.toUtf8();
    if (INFINITE.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    RedisError.require(DECIMAL.matcher(text).matches(), otherwise);
    double value = Double.parseDouble(text);
    RedisError.require(Double.isFinite(value), otherwise);
    return value;
  }

  public static BigDecimal decimal(Bytes bytes, String otherwise) {
    String text = bytes.length() > DECIMAL_LENGTH_MAX ? "" : bytes.toUtf8();
    RedisError.require(
        !INFINITE.matcher(text).matches(), "increment would produce NaN or Infinity");
    RedisError.require(DECIMAL.matcher(text).matches(), otherwise);
    BigDecimal value = new BigDecimal(text);
    RedisError.require(Math.abs(value.precision() - value.scale()) <= EXPONENT_MAX, otherwise);
    return value;
  }

  /// Exact to 17 places behind the point, and without an exponent.
  public static Bytes sum(BigDecimal one, BigDecimal other) {
    BigDecimal sum = one.add(other).setScale(DIGITS, RoundingMode.HALF_EVEN);
    return Bytes.utf8(sum.stripTrailingZeros().toPlainString());
  }

  /// As C writes it with `%.17g`.
  public static String text(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? Long.toString((long) value)
        : FloatFormat.general(value, DIGITS, false);
  }
}
