package dev.gamut.redis.lua;

import static dev.gamut.redis.lua.LuaNumbers.latin1;

import dev.gamut.redis.protocol.FloatFormat;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The functions that build strings in scripts: `tostring`, `string.format`, `string.upper`,
/// `string.lower` and `table.concat`. LuaJ's versions lose digits and corrupt non-ASCII bytes.
final class LuaFormat {
  private static final Pattern SPECIFIER =
      Pattern.compile("%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)", Pattern.DOTALL);
  private static final int PRECISION_DEFAULT = 6;

  private LuaFormat() {}

  static LuaString text(LuaValue value) {
    return LuaNumbers.toText(value) instanceof LuaString string
        ? string
        : LuaValue.valueOf(value.tojstring());
  }

  static Varargs format(Varargs in) {
    Matcher found = SPECIFIER.matcher(latin1(in.checkstring(1)));
    StringBuilder made = new StringBuilder();
    int next = 2;
    while (found.find()) {
      String part =
          found.group().equals("%%") ? "%" : Specifier.of(found).apply(in.checkvalue(next++));
      found.appendReplacement(made, "");
      LuaBudget.requireSize(made.append(part).length());
    }
    return bytes(found.appendTail(made).toString());
  }

  /// `table.concat`.
  static Varargs join(Varargs in) {
    LuaValue parts = in.checktable(1);
    StringJoiner made = new StringJoiner(in.isnil(2) ? "" : latin1(in.checkstring(2)));
    for (int i = in.optint(3, 1); i <= in.optint(4, parts.length()); i++) {
      if (!parts.get(i).isstring()) {
        throw new LuaError("invalid value at index " + i + " in the table for 'concat'");
      }
      LuaBudget.requireSize(made.add(latin1(text(parts.get(i)))).length());
    }
    return bytes(made.toString());
  }

  /// Changes the case of the ASCII letters in a range, and leaves all other bytes unchanged.
  static LuaString swapCase(LuaString text, char first, char last) {
    byte[] bytes = new byte[text.length()];
    for (int i = 0; i < bytes.length; i++) {
      int each = text.luaByte(i);
      bytes[i] = (byte) (each >= first && each <= last ? each ^ ('a' - 'A') : each);
    }
    return LuaString.valueUsing(bytes);
  }

  static LuaString bytes(String latin1) {
    return LuaValue.valueOf(latin1.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// A conversion specification of C's `printf`.
  ///
  /// @param precision -1 if there is none
  private record Specifier(String flags, int width, int precision, String conversion) {
    static Specifier of(Matcher found) {
      return new Specifier(
          found.group(1),
          Integer.parseInt("0" + found.group(2)),
          found.group(3) == null ? -1 : Integer.parseInt("0" + found.group(3)),
          found.group(4));
    }

    String apply(LuaValue value) {
      return switch (conversion) {
        case "d", "i" -> signed((long) number(value));
        case "o", "u", "x", "X" -> unsigned(number(value));
        case "e", "E", "f", "g", "G" -> floating(number(value));
        case "c" -> pad("", String.valueOf((char) ((long) number(value) & 0xff)), false);
        case "q" -> quoted(latin1(text(value)));
        case "s" -> {
          String text = latin1(text(value));
          yield pad(
              "",
              precision < 0 || precision > text.length() ? text : text.substring(0, precision),
              false);
        }
        default -> throw new LuaError("invalid option '%" + conversion + "' to 'format'");
      };
    }

    private static double number(LuaValue value) {
      LuaValue number = LuaNumbers.toNumber(value);
      if (number.isnil()) {
        throw new LuaError(
            "bad argument to 'format' (number expected, got " + value.typename() + ")");
      }
      return number.todouble();
    }

    private String signed(long value) {
      return integer(sign(value < 0), Long.toUnsignedString(value < 0 ? -value : value));
    }

    private String unsigned(double value) {
      long bits = value < 0x1p63 ? (long) value : (long) (value - 0x1p63) | Long.MIN_VALUE;
      boolean hasPrefix = has('#') && bits != 0;
      return switch (conversion) {
        case "o" -> integer("", (hasPrefix ? "0" : "") + Long.toOctalString(bits));
        case "u" -> integer("", Long.toUnsignedString(bits));
        default -> inCase(integer(hasPrefix ? "0x" : "", Long.toHexString(bits)));
      };
    }

    private String integer(String prefix, String digits) {
      String shown = precision == 0 && digits.equals("0") ? "" : digits;
      return pad(
          prefix, "0".repeat(Math.max(0, precision - shown.length())) + shown, precision < 0);
    }

    private String floating(double value) {
      int digits = precision < 0 ? PRECISION_DEFAULT : precision;
      double magnitude = Math.abs(value);
      String text =
          switch (conversion) {
            case "f" -> FloatFormat.fixed(magnitude, digits);
            case "e", "E" -> FloatFormat.scientific(magnitude, digits);
            default -> FloatFormat.general(magnitude, digits, has('#'));
          };
      if (has('#') && Double.isFinite(value) && !text.contains(".")) {
        text = text.replaceFirst("^\\d+", "$0.");
      }
      return inCase(pad(sign(value < 0), text, Double.isFinite(value)));
    }

    private static String quoted(String text) {
      String escaped = text.replaceAll("[\"\\\\\n]", "\\\\$0");
      return '"' + escaped.replace("\r", "\\r").replace("\0", "\\000") + '"';
    }

    private String sign(boolean isNegative) {
      return isNegative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
    }

    private String inCase(String text) {
      return Character.isUpperCase(conversion.charAt(0)) ? text.toUpperCase(Locale.ROOT) : text;
    }

    private String pad(String prefix, String body, boolean allowsZeros) {
      int missing = Math.max(0, width - prefix.length() - body.length());
      if (has('-')) {
        return prefix + body + " ".repeat(missing);
      }
      return has('0') && allowsZeros
          ? prefix + "0".repeat(missing) + body
          : " ".repeat(missing) + prefix + body;
    }

    private boolean has(char flag) {
      return flags.indexOf(flag) >= 0;
    }
  }
}
