package dev.gamut.redis.lua;

import dev.gamut.base.ByteWriter;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/// `string.find`, `string.match`, `string.gmatch` and `string.gsub`.
final class LuaPatternFunctions {
  private static final String SPECIALS = "^$*+?.([%-";

  /// The output of the calls of `gsub` that are waiting for a replacement function.
  private static final ScopedValue<Long> BUFFERED_BYTES = ScopedValue.newInstance();

  private LuaPatternFunctions() {}

  /// Returns the memory that unfinished calls on this thread hold beside their arguments.
  static long bufferedBytes() {
    return BUFFERED_BYTES.orElse(0L);
  }

  static void addTo(LuaTable strings) {
    strings.set("find", LuaLibrary.function("ssi", in -> search(in, true)));
    strings.set("match", LuaLibrary.function("ssi", in -> search(in, false)));
    strings.set("gmatch", LuaLibrary.function("ss", Matches::new));
    strings.set("gfind", strings.get("gmatch"));
    strings.set("gsub", LuaLibrary.function("sssi", LuaPatternFunctions::replaceAll));
  }

  private static Varargs search(Varargs in, boolean reportsPosition) {
    LuaString text = in.checkstring(1);
    LuaString wanted = in.checkstring(2);
    int position = in.optint(3, 1);
    int from =
        Math.clamp(position < 0 ? text.length() + position : position - 1L, 0, text.length());
    LuaPattern pattern = new LuaPattern(text, wanted);
    if (reportsPosition
        && (in.toboolean(4)
            || LuaNumbers.latin1(wanted).chars().noneMatch(each -> SPECIALS.indexOf(each) >= 0))) {
      return findPlain(text, wanted, from, pattern);
    }
    for (int start = from; start <= (pattern.isAnchored() ? from : text.length()); start++) {
      int end = pattern.matchAt(start, pattern.isAnchored() ? 1 : 0);
      if (end >= 0) {
        Varargs captures =
            reportsPosition && !pattern.hasCaptures()
                ? LuaValue.NONE
                : LuaValue.varargsOf(pattern.captures(start, end));
        return reportsPosition
            ? LuaValue.varargsOf(LuaValue.valueOf(start + 1), LuaValue.valueOf(end), captures)
            : captures;
      }
    }
    return LuaValue.NIL;
  }

  private static Varargs findPlain(LuaString text, LuaString wanted, int from, LuaPattern budget) {
    for (int start = from; start + wanted.length() <= text.length(); start++) {
      int same = 0;
      for (; same < wanted.length() && text.luaByte(start + same) == wanted.luaByte(same); same++) {
        budget.step();
      }
      if (same == wanted.length()) {
        return LuaValue.varargsOf(LuaValue.valueOf(start + 1), LuaValue.valueOf(start + same));
      }
    }
    return LuaValue.NIL;
  }

  /// The iterator that `gmatch` returns.
  private static final class Matches extends VarArgFunction implements LuaHeap.Holder {
    private final LuaString text;
    private final LuaString source;
    private final LuaPattern pattern;
    private int next;

    Matches(Varargs in) {
      text = in.checkstring(1);
      source = in.checkstring(2);
      pattern = new LuaPattern(text, source);
    }

    @Override
    public Varargs invoke(Varargs arguments) {
      for (int start = next; start <= text.length(); start++) {
        int end = pattern.matchAt(start, 0);
        if (end >= 0) {
          next = Math.max(end, start + 1);
          return LuaValue.varargsOf(pattern.captures(start, end));
        }
      }
      return LuaValue.NIL;
    }

    @Override
    public Varargs held() {
      return LuaValue.varargsOf(text, source);
    }
  }

  private static Varargs replaceAll(Varargs in) {
    LuaString text = in.checkstring(1);
    LuaValue replacement = in.arg(3);
    in.argcheck(
        replacement.isstring() || replacement.istable() || replacement.isfunction(),
        3,
        "string/function/table expected");
    LuaPattern pattern = new LuaPattern(text, in.checkstring(2));
    int countMax = in.optint(4, Integer.MAX_VALUE);
    ByteWriter out = new ByteWriter();
    int count = 0;
    int start = 0;
    while (count < countMax) {
      int end = pattern.matchAt(start, pattern.isAnchored() ? 1 : 0);
      if (end >= 0) {
        count++;
        replace(pattern, text.substring(start, end), start, replacement, out);
      }
      if (end > start) {
        start = end;
      } else if (start < text.length()) {
        out.u8(text.luaByte(start++));
      } else {
        break;
      }
      if (pattern.isAnchored()) {
        break;
      }
    }
    append(text.substring(start, text.length()), out);
    return LuaValue.varargsOf(LuaRedis.string(out.take()), LuaValue.valueOf(count));
  }

  private static void replace(
      LuaPattern pattern, LuaString whole, int start, LuaValue replacement, ByteWriter out) {
    int end = start + whole.length();
    if (replacement instanceof LuaString template) {
      for (int i = 0; i < template.length(); i++) {
        pattern.step();
        boolean isEscape = template.luaByte(i) == '%' && i + 1 < template.length();
        int next = template.luaByte(isEscape ? ++i : i);
        if (isEscape && next >= '0' && next <= '9') {
          append(next == '0' ? whole : pattern.capture(next - '1', start, end), out);
        } else {
          out.u8(next);
        }
      }
      LuaBudget.requireSize(out.size());
      return;
    }
    LuaValue result =
        replacement.istable()
            ? replacement.get(pattern.capture(0, start, end))
            : ScopedValue.where(BUFFERED_BYTES, bufferedBytes() + 2L * out.size())
                .call(() -> replacement.invoke(pattern.captures(start, end)).arg1());
    append(result.toboolean() ? result : whole, out);
  }

  private static void append(LuaValue value, ByteWriter out) {
    if (!(LuaNumbers.toText(value) instanceof LuaString text)) {
      throw new LuaError("invalid replacement value (a " + value.typename() + ")");
    }
    LuaBudget.requireSize((long) out.size() + text.length());
    out.raw(LuaRedis.bytes(text));
  }
}
