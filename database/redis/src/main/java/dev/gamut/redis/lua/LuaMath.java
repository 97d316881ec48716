package dev.gamut.redis.lua;

import dev.gamut.base.RandomSource;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The `math` library of Lua 5.1. It uses [StrictMath], so every node computes the same bits.
final class LuaMath {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private static final Map<String, DoubleUnaryOperator> UNARY =
      Map.ofEntries(
          Map.entry("abs", StrictMath::abs),
          Map.entry("acos", StrictMath::acos),
          Map.entry("asin", StrictMath::asin),
          Map.entry("atan", StrictMath::atan),
          Map.entry("ceil", StrictMath::ceil),
          Map.entry("cos", StrictMath::cos),
          Map.entry("cosh", StrictMath::cosh),
          Map.entry("deg", x -> x / RADIANS_PER_DEGREE),
          Map.entry("exp", StrictMath::exp),
          Map.entry("floor", StrictMath::floor),
          Map.entry("log", StrictMath::log),
          Map.entry("log10", StrictMath::log10),
          Map.entry("rad", x -> x * RADIANS_PER_DEGREE),
          Map.entry("sin", StrictMath::sin),
          Map.entry("sinh", StrictMath::sinh),
          Map.entry("sqrt", StrictMath::sqrt),
          Map.entry("tan", StrictMath::tan),
          Map.entry("tanh", StrictMath::tanh));

  private static final Map<String, DoubleBinaryOperator> BINARY =
      Map.of(
          "atan2", StrictMath::atan2,
          "fmod", (x, y) -> x % y,
          "ldexp", (x, y) -> StrictMath.scalb(x, (int) y),
          "mod", (x, y) -> x % y,
          "pow", LuaMath::pow);

  private LuaMath() {}

  static LuaTable library() {
    LuaTable math = new LuaTable();
    UNARY.forEach(
        (name, of) -> add(math, name, in -> LuaValue.valueOf(of.applyAsDouble(in.checkdouble(1)))));
    BINARY.forEach(
        (name, of) ->
            add(
                math,
                name,
                in -> LuaValue.valueOf(of.applyAsDouble(in.checkdouble(1), in.checkdouble(2)))));
    add(math, "max", in -> reduce(in, (most, next) -> next > most ? next : most));
    add(math, "min", in -> reduce(in, (least, next) -> next < least ? next : least));
    add(math, "modf", in -> modf(in.checkdouble(1)));
    add(math, "frexp", in -> frexp(in.checkdouble(1)));

    math.set("huge", Double.POSITIVE_INFINITY);
    math.set("pi", Math.PI);
    return math;
  }

  private static void add(LuaTable math, String name, UnaryOperator<Varargs> body) {
    math.set(name, LuaLibrary.function("n*", body));
  }

  /// Implements C's `pow`, which returns 1 in some cases where Java returns NaN.
  static double pow(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent))
        ? 1
        : StrictMath.pow(base, exponent);
  }

  private static LuaValue reduce(Varargs in, DoubleBinaryOperator choose) {
    double chosen = in.checkdouble(1);
    for (int i = 2; i <= in.narg(); i++) {
      chosen = choose.applyAsDouble(chosen, in.checkdouble(i));
    }
    return LuaValue.valueOf(chosen);
  }

  private static Varargs modf(double value) {
    double whole = value < 0 ? Math.ceil(value) : Math.floor(value);
    return pair(whole, Double.isInfinite(value) ? 0 : value - whole);
  }

  private static Varargs frexp(double value) {
    if (value == 0 || !Double.isFinite(value)) {
      return pair(value, 0);
    }
    int shift = Math.abs(value) < Double.MIN_NORMAL ? Double.PRECISION : 0;
    int exponent = Math.getExponent(Math.scalb(value, shift)) + 1 - shift;
    return pair(Math.scalb(value, -exponent), exponent);
  }

  private static Varargs pair(double first, double second) {
    return LuaValue.varargsOf(LuaValue.valueOf(first), LuaValue.valueOf(second));
  }

  /// Adds `random` and `randomseed` for one run of a script.
  static LuaTable withRandom(LuaTable math, RandomSource unseeded) {
    RandomSource[] source = {unseeded};
    add(math, "random", in -> random(in, source[0]));
    add(
        math,
        "randomseed",
        in -> {
          source[0] = RandomSource.seeded(in.checklong(1));
          return LuaValue.NONE;
        });
    return math;
  }

  private static LuaValue random(Varargs in, RandomSource source) {
    double fraction = (double) (source.nextLong() >>> 11) * 0x1.0p-53;
    if (in.narg() == 0) {
      return LuaValue.valueOf(fraction);
    }
    in.argcheck(in.narg() <= 2, 3, "wrong number of arguments");
    double low = in.narg() == 1 ? 1 : (double) in.checklong(1);
    double high = (double) in.checklong(in.narg());
    in.argcheck(low <= high, in.narg(), "interval is empty");
    return LuaValue.valueOf(Math.floor(fraction * (high - low + 1)) + low);
  }
}
