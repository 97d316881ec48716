package dev.gamut.schema;

import dev.gamut.schema.SqlType.Scalar;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/// The digits that a set of numbers needs.
///
/// @param scale digits after the decimal point
/// @param fitsDouble whether each number prints unchanged after conversion to a double
/// @param hasFullPrecision whether a number has more than 15 significant digits and more than 9
///   decimal places, as the results of floating-point arithmetic do
public record DecimalPrecision(
    long integerDigits, long scale, boolean fitsLong, boolean fitsDouble, boolean hasFullPrecision)
    implements Serializable {
  public static final DecimalPrecision EMPTY = new DecimalPrecision(1, 0, true, true, false);

  /// A string that counts as a number in a field of mixed types. Valid in Java and in DuckDB.
  public static final String SYNTAX = "-?(\\d+|\\d*\\.\\d+)([eE][-+]?\\d+)?";

  private static final Pattern NUMBER = Pattern.compile(SYNTAX);

  public static final int DECIMAL_DIGITS_MAX = 38;

  /// The digits of a BIGINT.
  public static final int LONG_DIGITS = 19;

  private static final int DOUBLE_DIGITS = 15;

  /// From this scale on, the product of two or three values is likely to overflow.
  private static final int LONG_SCALE = 7;

  /// Amounts have up to this many decimal places, however many digits they have in total.
  private static final int FIXED_SCALE_MAX = 9;

  /// Parsing takes quadratic time, and no numeric type holds a longer number.
  private static final int LENGTH_MAX = 400;

  private static final DecimalPrecision UNBOUNDED =
      new DecimalPrecision(Integer.MAX_VALUE, 0, false, false, false);

  public static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  public static DecimalPrecision of(String text) {
    if (text.length() > LENGTH_MAX) {
      return UNBOUNDED;
    }
    BigDecimal number;
    try {
      number = new BigDecimal(text);
    } catch (NumberFormatException unused) {
      // The exponent exceeds an int.
      return UNBOUNDED;
    }
    long integerDigits = Math.max(1, (long) number.precision() - number.scale());
    long scale = Math.max(0, number.scale());
    boolean fitsLong =
        scale == 0 && integerDigits <= LONG_DIGITS && number.toBigInteger().bitLength() < Long.SIZE;
    boolean fitsDouble = integerDigits + scale <= DOUBLE_DIGITS || survivesDouble(number);
    boolean hasFullPrecision =
        scale > FIXED_SCALE_MAX && number.stripTrailingZeros().precision() > DOUBLE_DIGITS;
    return new DecimalPrecision(integerDigits, scale, fitsLong, fitsDouble, hasFullPrecision);
  }

  private static boolean survivesDouble(BigDecimal number) {
    double rounded = number.doubleValue();
    // Java and DuckDB print subnormal numbers with different digits.
    boolean isNormal = rounded == 0 || Math.abs(rounded) >= Double.MIN_NORMAL;
    return isNormal
        && Double.isFinite(rounded)
        && BigDecimal.valueOf(rounded).compareTo(number) == 0;
  }

  public DecimalPrecision join(DecimalPrecision other) {
    return new DecimalPrecision(
        Math.max(integerDigits, other.integerDigits),
        Math.max(scale, other.scale),
        fitsLong && other.fitsLong,
        fitsDouble && other.fitsDouble,
        hasFullPrecision || other.hasFullPrecision);
  }

  /// Returns the first of BIGINT, DECIMAL, DOUBLE and JSON that holds every number unchanged.
  ///
  /// @param count how many numbers there are
  public Scalar type(long count) {
    if (fitsLong) {
      return new Scalar("BIGINT", ColumnContentKind.PLAIN);
    }
    // DuckDB does not always detect that a sum of decimals overflows.
    int carry = fitsDouble && scale >= LONG_SCALE ? Long.toString(count).length() : 0;
    if (integerDigits + carry + scale <= DECIMAL_DIGITS_MAX) {
      ColumnContentKind fractions =
          hasFullPrecision ? ColumnContentKind.PRINTED_FLOATS : ColumnContentKind.LONG_FRACTIONS;
      return new Scalar(
          decimal(integerDigits, scale),
          fitsDouble && scale >= LONG_SCALE ? fractions : ColumnContentKind.PLAIN);
    }
    return fitsDouble
        ? new Scalar("DOUBLE", ColumnContentKind.FLOATS)
        : Scalar.json(ColumnContentKind.HUGE_NUMBERS);
  }

  /// Returns a DECIMAL type with fewer than 38 digits where possible. DuckDB needs the spare digits
  /// to combine it with a type of a larger scale, and otherwise rounds.
  public static String decimal(long integerDigits, long scale) {
    long width = Math.min(DECIMAL_DIGITS_MAX, Math.max(LONG_DIGITS, integerDigits) + scale);
    return "DECIMAL(" + width + "," + scale + ")";
  }
}
