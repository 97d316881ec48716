package dev.gamut.redis.lua;

import dev.gamut.redis.protocol.AttemptAborted;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/// Implements `cjson.decode`.
final class LuaJsonParser {
  /// The characters that have a one-letter escape, and those letters.
  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  static final String ESCAPES = "\"\\/bfnrt";

  /// Bounds the memory of one decoded document.
  static final int VALUE_COUNT_MAX = 300_000;

  private final String text;
  private int at;
  private int values;

  private LuaJsonParser(String text) {
    this.text = text;
  }

  static LuaValue parse(LuaString json) {
    LuaJsonParser parser = new LuaJsonParser(LuaNumbers.latin1(json));
    LuaValue value = parser.value(1);
    if (parser.peek() >= 0) {
      throw parser.expected("the end");
    }
    return value;
  }

  private LuaError expected(String what) {
    return new LuaError(
        "Expected "
            + what
            + " but found "
            + (at < text.length() ? "invalid token" : "T_END")
            + " at character "
            + (at + 1));
  }

  /// Skips white space, and returns the next character or -1.
  private int peek() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : -1;
  }

  private boolean take(char wanted) {
    boolean isNext = peek() == wanted;
    at += isNext ? 1 : 0;
    return isNext;
  }

  private LuaValue value(int depth) {
    if (++values > VALUE_COUNT_MAX) {
      throw new AttemptAborted("decoded more than 300,000 values at once");
    }
    int first = peek();
    if (first == '{' || first == '[') {
      if (depth > LuaJson.DEPTH_MAX) {
        throw new LuaError(
            "Found too many nested data structures (" + depth + ") at character " + (at + 1));
      }
      at++;
      return table(first == '{', depth);
    }
    return take('"') ? string() : literal();
  }

  private LuaValue table(boolean isObject, int depth) {
    LuaTable table = new LuaTable();
    char end = isObject ? '}' : ']';
    if (take(end)) {
      return table;
    }
    int index = 0;
    do {
      table.rawset(isObject ? name() : LuaValue.valueOf(++index), value(depth + 1));
    } while (take(','));
    if (!take(end)) {
      throw expected(isObject ? "comma or object end" : "comma or array end");
    }
    return table;
  }

  private LuaValue name() {
    if (!take('"')) {
      throw expected("object key string");
    }
    LuaValue name = string();
    if (!take(':')) {
      throw expected("colon");
    }
    return name;
  }

  private LuaValue literal() {
    int end = at;
    while (end < text.length()
        && (Character.isLetterOrDigit(text.charAt(end)) || "+-.".indexOf(text.charAt(end)) >= 0)) {
      end++;
    }
    String word = text.substring(at, end);
    LuaValue value =
        switch (word) {
          case "true" -> LuaValue.TRUE;
          case "false" -> LuaValue.FALSE;
          case "null" -> LuaJson.NULL;
          default ->
              word.startsWith(".") ? LuaValue.NIL : LuaNumbers.toNumber(LuaFormat.bytes(word));
        };
    if (value.isnil()) {
      throw expected("value");
    }
    at = end;
    return value;
  }

  private LuaValue string() {
    StringBuilder bytes = new StringBuilder();
    while (at < text.length()) {
      char next = text.charAt(at++);
      if (next == '"') {
        return LuaFormat.bytes(bytes.toString());
      }
      int named = next == '\\' && at < text.length() ? ESCAPES.indexOf(text.charAt(at)) : -1;
      if (named >= 0) {
        bytes.append(ESCAPED.charAt(named));
        at++;
      } else if (next == '\\') {
        at--;
        bytes.append(
            new String(unicode().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
      } else {
        bytes.append(next);
      }
    }
    throw expected("the end of a string");
  }

  private String unicode() {
    char first = codeUnit();
    if (!Character.isSurrogate(first)) {
      return String.valueOf(first);
    }
    char second = codeUnit();
    if (!Character.isSurrogatePair(first, second)) {
      throw expected("a valid unicode escape code");
    }
    return String.valueOf(first) + second;
  }

  private char codeUnit() {
    if (!text.startsWith("\\u", at)
        || at + 6 > text.length()
        || !text.substring(at + 2, at + 6).chars().allMatch(HexFormat::isHexDigit)) {
      throw expected("a valid escape code");
    }
    at += 6;
    return (char) HexFormat.fromHexDigits(text, at - 4, at);
  }
}
