package dev.gamut.redis.lua;

import java.util.HexFormat;
import org.luaj.vm2.LuaBoolean;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaUserdata;
import org.luaj.vm2.LuaValue;

/// The `cjson` library with its default settings. Strings are bytes, so neither direction validates
/// UTF-8, which rules out a JSON library.
final class LuaJson {
  /// `cjson.null`.
  static final LuaValue NULL = new LuaUserdata("null");

  static final int DEPTH_MAX = 1_000;

  /// An array is excessively sparse beyond this length if less than half of it is filled.
  private static final int SPARSE_LENGTH = 10;

  private final StringBuilder out = new StringBuilder();

  private LuaJson() {}

  static LuaTable library() {
    LuaTable cjson = new LuaTable();
    cjson.set("null", NULL);
    cjson.set("decode", LuaLibrary.function("s", in -> LuaJsonParser.parse(in.checkstring(1))));
    cjson.set(
        "encode",
        LuaLibrary.function(
            in -> {
              in.argcheck(in.narg() == 1, 1, "expected 1 argument");
              LuaJson encoder = new LuaJson();
              encoder.write(in.arg1(), 1);
              return LuaFormat.bytes(encoder.out.toString());
            }));
    return cjson;
  }

  private void write(LuaValue value, int depth) {
    switch (value) {
      case LuaString text -> writeString(text);
      case LuaNumber number -> writeNumber(number);
      case LuaBoolean flag -> out.append(flag.toboolean());
      case LuaTable table -> writeTable(table, depth);
      default -> {
        if (!value.isnil() && !value.raweq(NULL)) {
          throw unsupported(value, "type not supported");
        }
        out.append("null");
      }
    }
    LuaBudget.requireSize(out.length());
  }

  private static LuaError unsupported(LuaValue value, String reason) {
    return new LuaError("Cannot serialise " + value.typename() + ": " + reason);
  }

  private void writeNumber(LuaNumber number) {
    if (!Double.isFinite(number.todouble())) {
      throw unsupported(number, "must not be NaN or Inf");
    }
    out.append(LuaNumbers.toText(number).tojstring());
  }

  private void writeString(LuaString text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char next = (char) text.luaByte(i);
      int named = LuaJsonParser.ESCAPED.indexOf(next);
      if (named >= 0) {
        out.append('\\').append(LuaJsonParser.ESCAPES.charAt(named));
      } else if (next < ' ' || next == 0x7f) {
        out.append("\\u").append(HexFormat.of().toHexDigits(next));
      } else {
        out.append(next);
      }
    }
    out.append('"');
  }

  private void writeTable(LuaTable table, int depth) {
    if (depth > DEPTH_MAX) {
      throw new LuaError("Cannot serialise, excessive nesting (" + depth + ")");
    }
    LuaValue[] keys = table.keys();
    long length = arrayLength(keys);
    if (length > SPARSE_LENGTH && length > 2L * keys.length) {
      throw unsupported(table, "excessively sparse array");
    }
    out.append(length > 0 ? '[' : '{');
    for (int i = 0; i < (length > 0 ? length : keys.length); i++) {
      out.append(i > 0 ? "," : "");
      if (length <= 0) {
        if (!(LuaNumbers.toText(keys[i]) instanceof LuaString name)) {
          throw unsupported(keys[i], "table key must be a number or string");
        }
        writeString(name);
        out.append(':');
      }
      write(length > 0 ? table.rawget(i + 1) : table.rawget(keys[i]), depth + 1);
    }
    out.append(length > 0 ? ']' : '}');
  }

  /// Returns the highest key if all are positive integers, and -1 otherwise.
  static long arrayLength(LuaValue[] keys) {
    long length = 0;
    for (LuaValue key : keys) {
      if (!(key instanceof LuaNumber)
          || key.todouble() < 1
          || key.todouble() != Math.rint(key.todouble())) {
        return -1;
      }
      length = Math.max(length, key.tolong());
    }
    return length;
  }
}
