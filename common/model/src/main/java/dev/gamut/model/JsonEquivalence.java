package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Says whether two documents are the same JSON. Conditions depend on it that replicas judge for
/// themselves, so what is equal here is part of the format of their log and never changes:
///
/// - the order of an object's names does not count; of a name that is there twice the last does, as
///   for nearly every parser
/// - numbers are equal when their values are, exactly: `1`, `1.0` and `10e-1`, but not two integers
///   that a floating-point number cannot tell apart. Exponents of more than 17 digits count as they
///   are spelled
/// - texts are equal when their characters are, however they are escaped; nothing is normalized
/// - what is no JSON, as earlier releases took it, equals the same bytes only
///
/// Both are brought into one form and that is compared: `"` name or text FF, `#` number, `[…]`,
/// `{…}` with its names in order, `t`, `f` and `n`.
final class JsonEquivalence {
  private static final int EXPONENT_DIGITS_MAX = 17;

  private final byte[] text;
  private final int start;
  private final int end;
  private int at;

  JsonEquivalence(Bytes json) {
    text = json.array();
    start = json.offset();
    at = start;
    end = at + json.length();
  }

  static boolean isSame(Bytes one, Bytes other) {
    return one.equals(other)
        || (JsonSyntax.isReadable(one)
            && JsonSyntax.isReadable(other)
            && of(one).equals(of(other)));
  }

  private static Bytes of(Bytes json) {
    ByteWriter out = new ByteWriter(json.length());
    new JsonEquivalence(json).value(out);
    return out.take();
  }

  /// The next byte that is no space, comma or colon: where they must be has been checked.
  byte next() {
    while ((text[at] <= ' ' && text[at] >= 0) || text[at] == ',' || text[at] == ':') {
      at++;
    }
    return text[at];
  }

  /// How many bytes have been read.
  int position() {
    return at - start;
  }

  /// Goes into a list or an object, or out of it: its bracket is next.
  void enter() {
    next();
    at++;
  }

  /// Reads the text that is next, without its escapes.
  Bytes readText() {
    next();
    ByteWriter out = new ByteWriter(32);
    string(out);
    Bytes form = out.take();
    return form.slice(1, form.length() - 1);
  }

  /// Consumes the string that is next, and returns whether it equals `expected` without its
  /// escapes.
  boolean readTextEquals(Bytes expected) {
    next();
    int close = at + 1;
    while (text[close] != '"' && text[close] != '\\') {
      close++;
    }
    if (text[close] == '\\') {
      return readText().equals(expected);
    }
    Bytes found = Bytes.wrap(text, at + 1, close - at - 1);
    at = close + 1;
    return found.equals(expected);
  }

  /// Reads the number that is next.
  Bytes readNumber() {
    ByteWriter out = new ByteWriter(24);
    next();
    number(out);
    return IndexValues.ofForm(out.take());
  }

  /// Goes behind the value that is next.
  void skip() {
    int depth = 0;
    do {
      switch (next()) {
        case '{', '[' -> {
          depth++;
          at++;
        }
        case '}', ']' -> {
          depth--;
          at++;
        }
        case '"' -> skipText();
        default -> {
          while (at < end && ",:]} \t\r\n".indexOf(text[at]) < 0) {
            at++;
          }
        }
      }
    } while (depth > 0);
  }

  private void skipText() {
    for (at++; text[at] != '"'; at++) {
      at += text[at] == '\\' ? 1 : 0;
    }
    at++;
  }

  private void value(ByteWriter out) {
    byte first = next();
    switch (first) {
      case '{' -> object(out);
      case '[' -> array(out);
      case '"' -> string(out);
      case 't', 'f', 'n' -> {
        out.u8(first);
        at += first == 'f' ? 5 : 4;
      }
      default -> number(out);
    }
  }

  private void object(ByteWriter out) {
    at++;
    Map<Bytes, Bytes> members = new TreeMap<>();
    while (next() != '}') {
      ByteWriter member = new ByteWriter(16);
      string(member);
      Bytes name = member.take();
      value(member);
      members.put(name, member.take());
    }
    at++;
    out.u8('{');
    members.forEach((name, value) -> out.raw(name).raw(value));
    out.u8('}');
  }

  private void array(ByteWriter out) {
    at++;
    out.u8('[');
    while (next() != ']') {
      value(out);
    }
    at++;
    out.u8(']');
  }

  private void string(ByteWriter out) {
    out.u8('"');
    int copied = ++at;
    while (text[at] != '"') {
      if (text[at] == '\\') {
        out.raw(text, copied, at - copied);
        escape(out);
        copied = at;
      } else {
        at++;
      }
    }
    out.raw(text, copied, at - copied).u8(0xff);
    at++;
  }

  private void escape(ByteWriter out) {
    byte kind = text[at + 1];
    at += 2;
    switch (kind) {
      case 'b' -> out.u8('\b');
      case 'f' -> out.u8('\f');
      case 'n' -> out.u8('\n');
      case 'r' -> out.u8('\r');
      case 't' -> out.u8('\t');
      case 'u' -> character(out);
      default -> out.u8(kind);
    }
  }

  private void character(ByteWriter out) {
    char unit = unit();
    if (Character.isHighSurrogate(unit) && text[at] == '\\' && text[at + 1] == 'u') {
      int before = at;
      at += 2;
      char low = unit();
      if (Character.isLowSurrogate(low)) {
        out.raw(Bytes.utf8(Character.toString(Character.toCodePoint(unit, low))));
        return;
      }
      at = before;
    }
    if (Character.isSurrogate(unit)) {
      // Half of a character: in bytes that no text has.
      out.u8(0xe0 | unit >> 12).u8(0x80 | (unit >> 6 & 0x3f)).u8(0x80 | (unit & 0x3f));
    } else {
      out.raw(Bytes.utf8(Character.toString(unit)));
    }
  }

  private char unit() {
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      unit = unit << 4 | Character.digit(text[at++], 16);
    }
    return (char) unit;
  }

  /// The digits from the first to the last that is not 0, and the power of ten of the last.
  private void number(ByteWriter out) {
    int start = at;
    boolean isNegative = text[at] == '-';
    int first = -1;
    int last = -1;
    int point = -1;
    for (at += isNegative ? 1 : 0; at < end && isMantissa(text[at]); at++) {
      if (text[at] == '.') {
        point = at;
      } else if (text[at] != '0') {
        first = first < 0 ? at : first;
        last = at;
      }
    }
    int mantissaEnd = at;
    while (at < end && (isMantissa(text[at]) || "eE+-".indexOf(text[at]) >= 0)) {
      at++;
    }
    out.u8('#');
    if (first < 0) {
      out.u8('0');
      return;
    }
    String exponent = exponent(mantissaEnd);
    if (exponent.length() > EXPONENT_DIGITS_MAX) {
      out.u8('?').raw(text, start, at - start);
      return;
    }
    if (isNegative) {
      out.u8('-');
    }
    for (int i = first; i <= last; i++) {
      if (i != point) {
        out.u8(text[i]);
      }
    }
    int units = point < 0 ? mantissaEnd : point;
    long power = last < units ? units - last - 1 : units - last;
    boolean isSmall = at > mantissaEnd && text[mantissaEnd + 1] == '-';
    long given = exponent.isEmpty() ? 0 : Long.parseLong(exponent);
    ascii(out.u8('e'), Long.toString(power + (isSmall ? -given : given)));
  }

  private static boolean isMantissa(byte b) {
    return (b >= '0' && b <= '9') || b == '.';
  }

  /// The digits of the exponent from the first on that is not 0.
  private String exponent(int mantissaEnd) {
    int from = mantissaEnd;
    while (from < at && (text[from] < '1' || text[from] > '9')) {
      from++;
    }
    return new String(text, from, at - from, StandardCharsets.US_ASCII);
  }

  private static void ascii(ByteWriter out, String digits) {
    out.raw(Bytes.wrap(digits.getBytes(StandardCharsets.US_ASCII)));
  }
}
