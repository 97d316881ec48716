package dev.gamut.redis.lua;

import dev.gamut.base.RandomSource;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.BaseLib;
import org.luaj.vm2.lib.MathLib;
import org.luaj.vm2.lib.PackageLib;
import org.luaj.vm2.lib.StringLib;
import org.luaj.vm2.lib.TableLib;
import org.luaj.vm2.lib.VarArgFunction;

/// The functions that scripts have. None reaches files, the JVM, or anything that another script
/// sees.
final class LuaLibrary {
  private static final int UNPACKED_COUNT_MAX = 8_000;

  /// Larger integer arguments are clamped: they are beyond the end of any string or table.
  private static final int INDEX_MAX = 1 << 30;

  private static final Globals LUAJ = load();
  private static final LuaTable BASE = base();
  private static final Map<String, LuaTable> LIBRARIES =
      Map.of(
          "math",
          LuaMath.library(),
          "string",
          strings(),
          "table",
          tables(),
          "bit",
          LuaBits.library(),
          "cjson",
          LuaJson.library(),
          "cmsgpack",
          LuaMessagePack.library(),
          "struct",
          LuaStruct.library());
  private static final LuaValue STRING_METHODS =
      LuaValue.tableOf(new LuaValue[] {LuaValue.INDEX, strings()});
  private static final MathLib POWERS =
      new MathLib() {
        @Override
        public double dpow_lib(double base, double exponent) {
          return LuaMath.pow(base, exponent);
        }
      };

  private LuaLibrary() {}

  /// Installs the process-wide settings of LuaJ. Call it before compiling a script, because the
  /// compiler evaluates constant powers.
  static void initialize() {
    MathLib.MATHLIB = POWERS;
    // All strings of the process share this, for calls such as text:len().
    LuaString.s_metatable = STRING_METHODS;
  }

  static LuaValue function(UnaryOperator<Varargs> body) {
    return new VarArgFunction() {
      @Override
      public Varargs invoke(Varargs arguments) {
        return body.apply(arguments);
      }
    };
  }

  /// Returns a function whose arguments are first converted as in Lua 5.1.
  ///
  /// @param signature a letter for each parameter: `s` for a string, `n` for a number, `i` for an
  ///   integer, `-` for any value. A final `*` repeats the last one
  static LuaValue function(String signature, UnaryOperator<Varargs> body) {
    String types = signature.replace("*", "");
    return function(
        in -> {
          LuaValue[] converted = new LuaValue[in.narg()];
          for (int i = 0; i < converted.length; i++) {
            boolean isTyped = i < types.length() || signature.endsWith("*");
            char type = isTyped ? types.charAt(Math.min(i, types.length() - 1)) : '-';
            converted[i] = convert(in, i + 1, type);
          }
          return body.apply(LuaValue.varargsOf(converted));
        });
  }

  private static LuaValue convert(Varargs in, int position, char type) {
    LuaValue value = in.arg(position);
    if (type == '-' || value.isnil()) {
      return value;
    }
    if (type == 's') {
      return LuaNumbers.toText(value);
    }
    LuaValue number = LuaNumbers.toNumber(value);
    in.argcheck(!number.isnil(), position, "number expected, got " + value.typename());
    return type == 'i'
        ? LuaValue.valueOf(Math.clamp((long) number.todouble(), -INDEX_MAX, INDEX_MAX))
        : number;
  }

  private static Globals load() {
    Globals all = new Globals();
    Stream.of(new BaseLib(), new PackageLib(), new TableLib(), new StringLib()).forEach(all::load);
    return all;
  }

  private static LuaTable base() {
    LuaTable base = new LuaTable();
    Stream.of("ipairs", "next", "pairs", "rawequal", "rawget", "rawset", "select", "type")
        .forEach(name -> base.set(name, LUAJ.get(name)));
    base.set("assert", function(LuaLibrary::require));
    base.set("pcall", function(LuaLibrary::protectedCall));
    base.set("xpcall", function(LuaLibrary::handledCall));
    base.set("_VERSION", "Lua 5.1");
    base.set("error", function("si", LuaLibrary::raise));
    base.set("tonumber", function("-i", LuaNumbers::parse));
    base.set("tostring", function(in -> LuaFormat.text(in.checkvalue(1))));
    base.set("unpack", function("-ii", LuaLibrary::unpack));
    return base;
  }

  private static LuaTable strings() {
    LuaValue luaj = LUAJ.get("string");
    LuaTable strings = new LuaTable();
    Map.of("byte", "sii", "char", "i*", "len", "s", "reverse", "s", "sub", "sii")
        .forEach((name, types) -> strings.set(name, function(types, luaj.get(name)::invoke)));
    strings.set("format", function("s", LuaFormat::format));
    strings.set("lower", function("s", in -> LuaFormat.swapCase(in.checkstring(1), 'A', 'Z')));
    strings.set("upper", function("s", in -> LuaFormat.swapCase(in.checkstring(1), 'a', 'z')));
    LuaPatternFunctions.addTo(strings);
    strings.set("rep", function("si", LuaLibrary::repeat));
    return strings;
  }

  private static LuaTable tables() {
    LuaValue luaj = LUAJ.get("table");
    LuaTable tables = new LuaTable();
    tables.set("concat", function("-sii", LuaFormat::join));
    tables.set("getn", function(in -> LuaValue.valueOf(LuaTables.length(in.checktable(1)))));
    tables.set("maxn", function(LuaLibrary::highestIndex));
    tables.set("insert", luaj.get("insert"));
    tables.set("remove", function("-i", LuaLibrary::remove));
    tables.set("sort", function(LuaLibrary::sort));
    tables.set("unpack", BASE.get("unpack"));
    return tables;
  }

  private static Varargs require(Varargs in) {
    return in.arg1().toboolean()
        ? in
        : LUAJ.get("assert").invoke(in.arg1(), LuaNumbers.toText(in.arg(2)));
  }

  private static Varargs raise(Varargs in) {
    throw in.arg1().isstring() && in.optint(2, 1) > 0
        ? new LuaError(in.tojstring(1))
        : new LuaError(in.arg1());
  }

  /// Returns the message of an error with its position written as Lua does.
  static String message(LuaError error) {
    return String.valueOf(error.getMessage())
        .replaceFirst("^@?(user_script:\\d+) ", "$1: ")
        .replaceFirst("\n$", "");
  }

  private static Varargs tryCall(LuaValue function, Varargs arguments) {
    try {
      return LuaValue.varargsOf(LuaValue.TRUE, function.invoke(arguments));
    } catch (LuaError e) {
      LuaValue thrown = e.getMessageObject();
      boolean isPositioned =
          thrown == null
              || (thrown instanceof LuaString && thrown.tojstring().equals(e.getMessage()));
      return LuaValue.varargsOf(
          LuaValue.FALSE, isPositioned ? LuaValue.valueOf(message(e)) : thrown);
    }
  }

  /// As in Redis, the error of a command is returned as its message, not as a table.
  private static Varargs protectedCall(Varargs in) {
    Varargs result = tryCall(in.checkvalue(1), in.subargs(2));
    return !result.arg1().toboolean()
            && result.arg(2) instanceof LuaTable error
            && error.rawget("err").isstring()
        ? LuaValue.varargsOf(LuaValue.FALSE, error.rawget("err"))
        : result;
  }

  private static Varargs handledCall(Varargs in) {
    Varargs result = tryCall(in.arg1(), LuaValue.NONE);
    return result.arg1().toboolean()
        ? result
        : LuaValue.varargsOf(LuaValue.FALSE, in.checkfunction(2).call(result.arg(2)));
  }

  private static LuaValue highestIndex(Varargs in) {
    return LuaValue.valueOf(
        Stream.of(in.checktable(1).keys())
            .filter(key -> key instanceof LuaNumber)
            .mapToDouble(LuaValue::todouble)
            .reduce(0, Math::max));
  }

  /// LuaJ takes position 0 for the last one.
  private static Varargs remove(Varargs in) {
    LuaTable parts = in.checktable(1);
    int position = in.optint(2, parts.length());
    return position < 1 || position > parts.length() ? LuaValue.NONE : parts.remove(position);
  }

  private static Varargs repeat(Varargs in) {
    LuaString text = in.checkstring(1);
    int count = text.length() == 0 ? 0 : Math.max(0, in.checkint(2));
    LuaBudget.requireSize((long) text.length() * count);
    return LUAJ.get("string").get("rep").invoke(text, LuaValue.valueOf(count));
  }

  private static long size(LuaValue value) {
    return value instanceof LuaString text ? text.length() : Long.SIZE;
  }

  private static Varargs sort(Varargs in) {
    LuaTable parts = in.checktable(1);
    // Comparisons of strings are not instructions, so the budget does not count them.
    LuaBudget.requireSize(
        IntStream.rangeClosed(1, parts.length()).mapToLong(i -> size(parts.get(i))).sum());
    LuaValue less = in.isnil(2) ? function(LuaLibrary::isLess) : in.checkfunction(2);
    return LUAJ.get("table").get("sort").invoke(parts, less);
  }

  private static LuaValue isLess(Varargs in) {
    return in.arg1() instanceof LuaString one && in.arg(2) instanceof LuaString other
        ? LuaValue.valueOf(LuaOperands.compare(one, other) < 0)
        : in.arg1().lt(in.arg(2));
  }

  private static Varargs unpack(Varargs in) {
    LuaTable parts = in.checktable(1);
    int first = in.optint(2, 1);
    int last = in.optint(3, LuaTables.length(parts));
    if ((long) last - first >= UNPACKED_COUNT_MAX) {
      throw new LuaError("too many results to unpack");
    }
    return LuaValue.varargsOf(
        IntStream.rangeClosed(first, last).mapToObj(parts::get).toArray(LuaValue[]::new));
  }

  private static LuaTable copy(LuaTable from, LuaTable to) {
    for (LuaValue name : from.keys()) {
      to.set(name, from.get(name));
    }
    return to;
  }

  /// Returns globals that no other script shares. A library is copied when it is first used.
  static Globals globals(RandomSource random) {
    Globals globals = new Globals();
    LuaValue lookUp =
        function(
            in -> {
              LuaValue found = BASE.rawget(in.arg(2));
              if (found.isnil()) {
                String name = in.arg(2).tojstring();
                found = name.equals("_G") ? globals : library(name, random);
              }
              globals.rawset(in.arg(2), found);
              return found;
            });
    globals.setmetatable(LuaValue.tableOf(new LuaValue[] {LuaValue.INDEX, lookUp}));
    return globals;
  }

  private static LuaTable library(String name, RandomSource random) {
    LuaTable shared = LIBRARIES.get(name);
    if (shared == null) {
      throw new LuaError(
          "Script attempted to access nonexistent global variable '"
              + name
              + "': "
              + undefined(name));
    }
    LuaTable own = copy(shared, new LuaTable());
    return name.equals("math") ? LuaMath.withRandom(own, random) : own;
  }

  private static String undefined(String name) {
    return "'"
        + name
        + "' is not defined (docs/reference/redis-commands.md lists what scripts can use)";
  }
}
