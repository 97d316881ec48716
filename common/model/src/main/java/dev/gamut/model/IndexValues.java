package dev.gamut.model;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Values of fields in a form whose bytes sort as the values do: false, true, then numbers by what
/// they are worth, then texts by their characters' code points. Part of the store's format:
///
///     false      10                              true  11
///     negative   20 · all of the below inverted  zero  21
///     positive   22 · power of ten u32 · digits · 00
///     text       30 · UTF-8 · 00 01
///
/// integers big-endian. The number is 0.digits times that power, which is stored with 2³¹ added; it
/// has no zeros at either end, so `1`, `1.0` and `10e-1` are one value; one of more than 1,024
/// digits is cut there and ends in 01. In a text 00 is 00 FF, and
/// one of more than 1,024 bytes is cut there and ends in 00 02. No value begins another, so several
/// are sorted by the first that differs.
public final class IndexValues {
  private static final Limit ENTRIES_MAX =
      new Limit("index.document-entries", Limits.INDEX_ENTRY_COUNT_MAX, 0, 1);

  /// As in JSON, with no more digits in the exponent than any number has that is meant.
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d{1,9})?");

  private static final int FALSE = 0x10;
  private static final int TRUE = 0x11;
  private static final int NEGATIVE = 0x20;
  private static final int ZERO = 0x21;
  private static final int POSITIVE = 0x22;
  private static final int TEXT = 0x30;

  private IndexValues() {}

  /// What a caller looks for.
  ///
  /// @param value a string, number or boolean, or a date, instant or UUID; see [KeyEncoding]
  /// @throws IllegalArgumentException for anything else, and for a text longer than 1,024 bytes
  public static Bytes of(Object value) {
    return switch (KeyEncoding.sortable(Invariant.requireGiven(value, "value"))) {
      case Boolean flag -> flag(flag);
      case String text -> {
        Bytes utf8 = Bytes.utf8(text);
        Invariant.require(
            utf8.length() <= Limits.INDEX_TEXT_SIZE_MAX,
            "the string has %d bytes, but an index compares only the first %d",
            utf8.length(),
            Limits.INDEX_TEXT_SIZE_MAX);
        yield text(utf8);
      }
      case BigDecimal number -> number(number);
      case BigInteger number -> number(new BigDecimal(number));
      case Double unused -> number(new BigDecimal(value.toString()));
      case Float unused -> number(new BigDecimal(value.toString()));
      case Long unused -> number(BigDecimal.valueOf(((Number) value).longValue()));
      case Integer unused -> number(BigDecimal.valueOf(((Number) value).longValue()));
      case Short unused -> number(BigDecimal.valueOf(((Number) value).longValue()));
      case Byte unused -> number(BigDecimal.valueOf(((Number) value).longValue()));
      default ->
          throw new IllegalArgumentException(
              "an index value must be a string, number or boolean, not "
                  + value.getClass().getName());
    };
  }

  /// What people write for a value: a number, true or false, and else a text, which may be written
  /// as in JSON, as `"42"` must.
  public static Object parse(String text) {
    if (text.equals("true") || text.equals("false")) {
      return text.equals("true");
    }
    if (NUMBER.matcher(text).matches()) {
      return new BigDecimal(text);
    }
    Bytes utf8 = Bytes.utf8(text);
    return text.startsWith("\"") && JsonSyntax.isReadable(utf8)
        ? new JsonEquivalence(utf8).readText().toUtf8()
        : text;
  }

  static Bytes flag(boolean value) {
    return new ByteWriter(1).u8(value ? TRUE : FALSE).take();
  }

  static Bytes text(Bytes utf8) {
    int end = Math.min(utf8.length(), Limits.INDEX_TEXT_SIZE_MAX);
    ByteWriter out = new ByteWriter(end + 3).u8(TEXT);
    for (int i = 0; i < end; i++) {
      out.u8(utf8.get(i));
      if (utf8.get(i) == 0) {
        out.u8(0xff);
      }
    }
    return out.u8(0).u8(end < utf8.length() ? 2 : 1).take();
  }

  /// @param form as [JsonEquivalence] writes numbers: `#` digits `e` power of the last digit
  static Bytes ofForm(Bytes form) {
    String text = form.toUtf8();
    if (text.equals("#0")) {
      return number(0, "", 0);
    }
    if (text.startsWith("#?")) {
      // More digits in its exponent than those of any number that is meant.
      boolean isSmall = text.contains("e-") || text.contains("E-");
      return number(text.startsWith("#?-") ? -1 : 1, "1", isSmall ? -1L << 40 : 1L << 40);
    }
    int exponent = text.indexOf('e');
    int first = text.charAt(1) == '-' ? 2 : 1;
    String digits = text.substring(first, exponent);
    long last = Long.parseLong(text.substring(exponent + 1));
    return number(first == 2 ? -1 : 1, digits, last + digits.length());
  }

  private static Bytes number(BigDecimal number) {
    // BigDecimal.stripTrailingZeros takes quadratic time, and can overflow the scale.
    String digits = number.unscaledValue().abs().toString();
    int significant = digits.length();
    while (significant > 0 && digits.charAt(significant - 1) == '0') {
      significant--;
    }
    Invariant.require(
        significant <= Limits.INDEX_TEXT_SIZE_MAX,
        "the number has %d digits, but an index compares only the first %d",
        significant,
        Limits.INDEX_TEXT_SIZE_MAX);
    long power = (long) digits.length() - number.scale();
    return number(number.signum(), digits.substring(0, significant), power);
  }

  /// @param digits without zeros at either end
  /// @param power of ten by which 0.digits is multiplied
  static Bytes number(int sign, String digits, long power) {
    if (sign == 0) {
      return new ByteWriter(1).u8(ZERO).take();
    }
    long stored = Math.clamp(power + (1L << 31), 0, (1L << 32) - 1);
    boolean isWhole = digits.length() <= Limits.INDEX_TEXT_SIZE_MAX;
    String kept = isWhole ? digits : digits.substring(0, Limits.INDEX_TEXT_SIZE_MAX);
    ByteWriter out = new ByteWriter(kept.length() + 6);
    out.i32(Integer.reverseBytes((int) stored));
    out.raw(Bytes.wrap(kept.getBytes(StandardCharsets.US_ASCII)));
    Bytes size = out.u8(isWhole ? 0 : 1).take();
    ByteWriter signed = new ByteWriter(size.length() + 1).u8(sign > 0 ? POSITIVE : NEGATIVE);
    for (int i = 0; i < size.length(); i++) {
      signed.u8(sign > 0 ? size.get(i) : ~size.get(i));
    }
    return signed.take();
  }

  /// Returns the values of an index entry, each as a `Boolean`, `BigDecimal` or `String`.
  public static List<Object> decode(Bytes entry) {
    List<Object> values = new ArrayList<>();
    for (int at = 0; at < entry.length(); ) {
      int tag = entry.get(at);
      int end = end(entry, at, tag);
      values.add(
          switch (tag) {
            case FALSE, TRUE -> tag == TRUE;
            case ZERO -> BigDecimal.ZERO;
            case TEXT -> decodeText(entry.slice(at + 1, end - 2));
            default -> decodeNumber(entry.slice(at + 1, end - 1), tag == NEGATIVE);
          });
      at = end;
    }
    return values;
  }

  private static String decodeText(Bytes escaped) {
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < escaped.length(); i += escaped.get(i) == 0 ? 2 : 1) {
      out.u8(escaped.get(i));
    }
    return out.take().toUtf8();
  }

  private static BigDecimal decodeNumber(Bytes encoded, boolean isNegative) {
    long stored = 0;
    StringBuilder digits = new StringBuilder(isNegative ? "-" : "");
    for (int i = 0; i < encoded.length(); i++) {
      int next = (isNegative ? ~encoded.get(i) : encoded.get(i)) & 0xff;
      if (i < Integer.BYTES) {
        stored = (stored << 8) | next;
      } else {
        digits.append((char) next);
      }
    }
    long exact = encoded.length() - Integer.BYTES - (stored - (1L << 31));
    int scale = Math.clamp(exact, -Integer.MAX_VALUE, Integer.MAX_VALUE);
    BigDecimal number = new BigDecimal(new BigInteger(digits.toString()), scale);
    // Print 100 instead of 1E+2.
    return scale < 0 && scale > -20 ? number.setScale(0) : number;
  }

  /// Returns whether an encoded value is a string or number that was cut at 1,024 bytes or digits.
  public static boolean isTruncated(Bytes value) {
    byte last = value.get(value.length() - 1);
    return switch (value.get(0)) {
      case POSITIVE -> last == 1;
      case NEGATIVE -> last == ~1;
      case TEXT -> last == 2;
      default -> false;
    };
  }

  /// Where an entry ends that has so many values, and something else behind them.
  public static int end(Bytes bytes, int valueCount) {
    int at = 0;
    for (int i = 0; i < valueCount; i++) {
      at = end(bytes, at, bytes.get(at));
    }
    return at;
  }

  private static int end(Bytes bytes, int start, int tag) {
    return switch (tag) {
      case POSITIVE -> behindDigits(bytes, start + 1 + Integer.BYTES, 0);
      case NEGATIVE -> behindDigits(bytes, start + 1 + Integer.BYTES, 0xff);
      case TEXT -> endOfText(bytes, start + 1);
      default -> start + 1;
    };
  }

  /// @param inverted by what all bytes are changed
  private static int behindDigits(Bytes bytes, int from, int inverted) {
    int at = from;
    while (((bytes.get(at) ^ inverted) & 0xff) > 1) {
      at++;
    }
    return at + 1;
  }

  private static int endOfText(Bytes bytes, int from) {
    int at = from;
    while (bytes.get(at) != 0 || bytes.get(at + 1) == (byte) 0xff) {
      at += bytes.get(at) == 0 ? 2 : 1;
    }
    return at + 2;
  }

  /// Before every value of the same type.
  static Bytes firstOfType(Bytes value) {
    return new ByteWriter(1).u8(value.get(0) & 0xf0).take();
  }

  /// Whether it is the beginning of a range, and no value: there is no number without digits.
  static boolean isFirstOfType(Bytes value) {
    return value.length() == 1 && value.get(0) == NEGATIVE;
  }

  /// Behind every value of the same type.
  static Bytes behindType(Bytes value) {
    return new ByteWriter(1).u8((value.get(0) & 0xf0) + 0x10).take();
  }

  /// Returns the values that a document has in each of the given fields.
  public static List<List<Bytes>> ofFields(List<String> fields, Value value) {
    if (value.kind() != Value.Kind.DOCUMENT || !JsonSyntax.isReadable(value.bytes())) {
      return List.of(List.of());
    }
    List<List<Bytes>> values = new ArrayList<>(fields.size());
    fields.forEach(field -> values.add(DocumentFieldReader.read(value.bytes(), field)));
    return values;
  }

  /// Returns the combinations of the fields' values that are within the limits.
  public static Set<Bytes> combine(List<List<Bytes>> values) {
    List<Bytes> entries = List.of(Bytes.EMPTY);
    for (List<Bytes> ofField : values) {
      entries = longer(entries, ofField);
    }
    return new TreeSet<>(entries);
  }

  /// Returns each entry extended by each value, up to the limits on their number and size.
  private static List<Bytes> longer(List<Bytes> entries, List<Bytes> values) {
    List<Bytes> longer = new ArrayList<>();
    int size = 0;
    for (Bytes value : values) {
      for (Bytes entry : entries) {
        size += entry.length() + value.length();
        if (ENTRIES_MAX.isReachedBy(longer.size()) || size > Limits.VALUE_SIZE_MAX) {
          return longer;
        }
        longer.add(entry.isEmpty() ? value : Bytes.concat(entry, value));
      }
    }
    return longer;
  }
}
