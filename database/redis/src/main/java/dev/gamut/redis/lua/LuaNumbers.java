package dev.gamut.redis.lua;

import dev.gamut.redis.protocol.FloatFormat;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// Converts between Lua numbers and strings as Lua 5.1 does. LuaJ formats numbers through `float`
/// and overflows when it parses integers, so scripts must never reach its own conversions.
final class LuaNumbers {
  private static final int SIGNIFICANT_DIGITS = 14;

  /// The syntax of C's `strtod`, surrounded by white space.
  private static final Pattern NUMERAL =
      Pattern.compile(
          """
          \\s*+ (?<sign>[+-]?+)
          (?: (?<hex> 0x (?:\\p{XDigit}++\\.?+\\p{XDigit}*+ | \\.\\p{XDigit}++))
              (?<power> p[+-]?+\\d++)?
            | (?<decimal> (?:\\d++\\.?+\\d*+ | \\.\\d++) (?:e[+-]?+\\d++)?)
            | (?<infinity> inf(?:inity)?)
            | nan
          ) \\s*+
          """,
          Pattern.COMMENTS | Pattern.CASE_INSENSITIVE);

  private LuaNumbers() {}

  /// Returns a number as a string, and any other value unchanged.
  static LuaValue toText(LuaValue value) {
    return value instanceof LuaNumber number
        ? LuaValue.valueOf(FloatFormat.general(number.todouble(), SIGNIFICANT_DIGITS, false))
        : value;
  }

  /// Returns the number that a value is or spells, or nil.
  static LuaValue toNumber(LuaValue value) {
    if (!(value instanceof LuaString text)) {
      return value instanceof LuaNumber ? value : LuaValue.NIL;
    }
    Matcher numeral = NUMERAL.matcher(latin1(text));
    if (!numeral.matches()) {
      return LuaValue.NIL;
    }
    double magnitude = magnitude(numeral);
    return LuaValue.valueOf(numeral.group("sign").equals("-") ? -magnitude : magnitude);
  }

  private static double magnitude(Matcher numeral) {
    if (numeral.group("decimal") != null) {
      return Double.parseDouble(numeral.group("decimal"));
    }
    if (numeral.group("hex") != null) {
      String power = numeral.group("power");
      return Double.parseDouble(numeral.group("hex") + (power == null ? "p0" : power));
    }
    return numeral.group("infinity") != null ? Double.POSITIVE_INFINITY : Double.NaN;
  }

  /// Implements `tonumber`. Bases other than 10 follow C's `strtoul`.
  static LuaValue parse(Varargs in) {
    int base = in.optint(2, 10);
    if (base == 10) {
      return toNumber(in.checkvalue(1));
    }
    in.argcheck(base >= 2 && base <= Character.MAX_RADIX, 2, "base out of range");
    String digits = latin1(toText(in.arg1()).checkstring()).strip().toLowerCase(Locale.ROOT);
    boolean isNegative = digits.startsWith("-");
    digits = digits.replaceFirst(base == 16 ? "^[+-]?(0x)?" : "^[+-]?", "");
    if (digits.isEmpty() || digits.chars().anyMatch(digit -> Character.digit(digit, base) < 0)) {
      return LuaValue.NIL;
    }
    long bits;
    try {
      long magnitude = Long.parseUnsignedLong(digits, base);
      bits = isNegative ? -magnitude : magnitude;
    } catch (NumberFormatException _) {
      bits = -1; // strtoul saturates.
    }
    return LuaValue.valueOf(Double.parseDouble(Long.toUnsignedString(bits)));
  }

  /// Returns a Java string with one character for each byte.
  static String latin1(LuaString text) {
    return new String(text.m_bytes, text.m_offset, text.m_length, StandardCharsets.ISO_8859_1);
  }
}
