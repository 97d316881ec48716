package dev.gamut.redis.lua;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The `bit` library: operations on signed 32-bit integers, as in LuaBitOp.
final class LuaBits {
  private static final int HEX_DIGITS = 8;

  private LuaBits() {}

  static LuaTable library() {
    LuaTable bit = new LuaTable();
    addUnary(bit, "tobit", x -> x);
    addUnary(bit, "bnot", x -> ~x);
    addUnary(bit, "bswap", Integer::reverseBytes);
    addFolding(bit, "band", (x, y) -> x & y);
    addFolding(bit, "bor", (x, y) -> x | y);
    addFolding(bit, "bxor", (x, y) -> x ^ y);
    addBinary(bit, "lshift", (x, y) -> x << y);
    addBinary(bit, "rshift", (x, y) -> x >>> y);
    addBinary(bit, "arshift", (x, y) -> x >> y);
    addBinary(bit, "rol", Integer::rotateLeft);
    addBinary(bit, "ror", Integer::rotateRight);
    bit.set("tohex", LuaLibrary.function("nn", LuaBits::hex));
    return bit;
  }

  /// Rounds to the nearest integer, modulo 2^32. Adding 2^52 + 2^51 moves it to the lowest bits.
  private static int bits(Varargs in, int position) {
    return (int) Double.doubleToRawLongBits(in.checkdouble(position) + 0x1.8p52);
  }

  private static void addUnary(LuaTable bit, String name, IntUnaryOperator of) {
    bit.set(name, LuaLibrary.function("n", in -> LuaValue.valueOf(of.applyAsInt(bits(in, 1)))));
  }

  private static void addBinary(LuaTable bit, String name, IntBinaryOperator of) {
    bit.set(
        name,
        LuaLibrary.function("nn", in -> LuaValue.valueOf(of.applyAsInt(bits(in, 1), bits(in, 2)))));
  }

  private static void addFolding(LuaTable bit, String name, IntBinaryOperator of) {
    bit.set(
        name,
        LuaLibrary.function(
            "n*",
            in ->
                LuaValue.valueOf(
                    IntStream.rangeClosed(2, in.narg())
                        .map(i -> bits(in, i))
                        .reduce(bits(in, 1), of))));
  }

  private static LuaValue hex(Varargs in) {
    long digits = in.isnil(2) ? HEX_DIGITS : bits(in, 2);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return LuaValue.valueOf(
        format.toHexDigits(bits(in, 1), (int) Math.min(HEX_DIGITS, Math.abs(digits))));
  }
}
