package dev.gamut.model;

import dev.gamut.base.Invariant;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// Numbers that are added without rounding: up to 38 digits, up to 38 of them behind the point. The
/// bounds keep a number like `1e-999999999` from costing every replica minutes, and belong to the
/// log's format.
public final class ExactNumbers {
  private static final int DIGITS_MAX = 38;

  /// As long as such a number can be spelled sensibly.
  private static final int LENGTH_MAX = 100;

  private ExactNumbers() {}

  /// The number that a text in JSON's form spells; null if it is none, or none of these.
  public static @Nullable BigDecimal of(String json) {
    int exponent = Math.max(json.indexOf('e'), json.indexOf('E'));
    if (json.length() > LENGTH_MAX || (exponent >= 0 && json.length() - exponent > 5)) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(json);
      return isExact(number) ? number : null;
    } catch (NumberFormatException unused) {
      return null;
    }
  }

  /// @throws IllegalArgumentException for what is no such number
  public static BigDecimal parse(String text) {
    BigDecimal number = of(text.strip());
    Invariant.require(
        number != null, "'%s' is not a number of at most %d digits", text, DIGITS_MAX);
    return Invariant.requireGiven(number, "number");
  }

  static void require(BigDecimal number) {
    Invariant.require(isExact(number), "%s has more than %d digits", text(number), DIGITS_MAX);
  }

  static boolean isExact(BigDecimal number) {
    return Math.abs((long) number.scale()) <= DIGITS_MAX
        && number.precision() + Math.max(0, -number.scale()) <= DIGITS_MAX;
  }

  /// In full, with all digits behind the point that it has: `3.50`.
  public static String text(BigDecimal number) {
    return Math.abs((long) number.scale()) <= 2 * DIGITS_MAX
        ? number.toPlainString()
        : number.toString();
  }
}
