package dev.gamut.redis.protocol;

import dev.gamut.base.Text;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Formats doubles as C's `printf` does. C rounds the exact binary value, whereas Java's formatter
/// rounds the shortest decimal representation: `%.2f` of 2.675 is 2.67 in C and 2.68 in Java.
public final class FloatFormat {
  private static final int FIXED_EXPONENT_MIN = -4;

  private FloatFormat() {}

  /// Implements `%.{precision}f`.
  public static String fixed(double value, int precision) {
    if (!Double.isFinite(value)) {
      return nonFinite(value);
    }
    BigDecimal magnitude = new BigDecimal(Math.abs(value));
    return sign(value) + magnitude.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
  }

  /// Implements `%.{precision}e`.
  public static String scientific(double value, int precision) {
    if (!Double.isFinite(value)) {
      return nonFinite(value);
    }
    BigDecimal rounded = rounded(value, precision + 1);
    int exponent = exponent(rounded);
    return sign(value)
        + withExponent(rounded.movePointLeft(exponent).setScale(precision), exponent);
  }

  /// Implements `%.{precision}g`, or `%#.{precision}g` if trailing zeros are kept.
  public static String general(double value, int precision, boolean keepsZeros) {
    if (!Double.isFinite(value)) {
      return nonFinite(value);
    }
    int digits = Math.max(1, precision);
    BigDecimal rounded = rounded(value, digits);
    int exponent = exponent(rounded);
    boolean isFixed = exponent >= FIXED_EXPONENT_MIN && exponent < digits;
    if (keepsZeros) {
      return isFixed ? fixed(value, digits - 1 - exponent) : scientific(value, digits - 1);
    }
    return sign(value)
        + (isFixed
            ? rounded.stripTrailingZeros().toPlainString()
            : withExponent(rounded.movePointLeft(exponent).stripTrailingZeros(), exponent));
  }

  private static BigDecimal rounded(double value, int digits) {
    return new BigDecimal(Math.abs(value)).round(new MathContext(digits, RoundingMode.HALF_EVEN));
  }

  private static int exponent(BigDecimal value) {
    return value.precision() - value.scale() - 1;
  }

  private static String withExponent(BigDecimal mantissa, int exponent) {
    return Text.format("%se%+03d", mantissa.toPlainString(), exponent);
  }

  private static String sign(double value) {
    return value < 0 ? "-" : "";
  }

  private static String nonFinite(double value) {
    return Double.isNaN(value) ? "nan" : sign(value) + "inf";
  }
}
