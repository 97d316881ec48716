package dev.gamut.redis.lua;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The `struct` library, with the sizes of C types on a little-endian 64-bit machine. An instance
/// is a cursor over the options of one format string.
final class LuaStruct {
  private static final int ALIGNMENT_MAX = 8;
  private static final int INTEGER_SIZE_MAX = 32;
  private static final String INTEGERS = "bBhHlLTiI";

  private final String format;
  private int at;
  private boolean isBigEndian;
  private int alignment = 1;

  /// The current option, and the bytes that it takes.
  private char option;

  private int size;

  private LuaStruct(Varargs in) {
    this.format = LuaNumbers.latin1(in.checkstring(1));
  }

  static LuaTable library() {
    LuaTable struct = new LuaTable();
    struct.set("pack", LuaLibrary.function("s", in -> new LuaStruct(in).pack(in)));
    struct.set("unpack", LuaLibrary.function("ssi", in -> new LuaStruct(in).unpack(in)));
    struct.set("size", LuaLibrary.function("s", in -> new LuaStruct(in).measure()));
    return struct;
  }

  /// Moves to the next option that stands for data, and returns whether there is one.
  private boolean next() {
    while (at < format.length()) {
      option = format.charAt(at++);
      switch (option) {
        case ' ' -> {}
        case '<', '>' -> isBigEndian = option == '>';
        case '!' -> {
          alignment = number(ALIGNMENT_MAX);
          if (Integer.bitCount(alignment) != 1) {
            throw new LuaError("alignment " + alignment + " is not a power of 2");
          }
        }
        default -> {
          size = optionSize();
          return true;
        }
      }
    }
    return false;
  }

  private int optionSize() {
    int found =
        switch (option) {
          case 'b', 'B', 'x' -> 1;
          case 'h', 'H' -> 2;
          case 'f' -> 4;
          case 'l', 'L', 'T', 'd' -> 8;
          case 'i', 'I' -> number(4);
          case 'c' -> number(1);
          case 's' -> 0;
          default -> throw new LuaError("invalid format option '" + option + "'");
        };
    if (option != 'c' && found > INTEGER_SIZE_MAX) {
      throw new LuaError("integral size " + found + " is larger than limit of " + INTEGER_SIZE_MAX);
    }
    return found;
  }

  private int number(int otherwise) {
    int start = at;
    long value = 0;
    for (; at < format.length() && format.charAt(at) >= '0' && format.charAt(at) <= '9'; at++) {
      value = value * 10 + (format.charAt(at) - '0');
      if (value > Integer.MAX_VALUE) {
        throw new LuaError("integral size overflow");
      }
    }
    return at == start ? otherwise : (int) value;
  }

  private int padding(long offset) {
    int unit = Math.min(size, alignment);
    return unit == 0 || option == 'c' ? 0 : (int) ((unit - (offset & (unit - 1))) & (unit - 1));
  }

  private LuaValue measure() {
    long total = 0;
    while (next()) {
      if (option == 's' || (option == 'c' && size == 0)) {
        throw new LuaError("options 'c0' and 's' have undefined sizes");
      }
      total += (long) padding(total) + size;
    }
    return LuaValue.valueOf((double) total);
  }

  private LuaValue pack(Varargs in) {
    ByteWriter out = new ByteWriter();
    int argument = 2;
    while (next()) {
      for (int left = padding(out.size()) + (option == 'x' ? 1 : 0); left > 0; left--) {
        out.u8(0);
      }
      if (option == 'c' || option == 's') {
        Bytes text = LuaRedis.bytes(LuaNumbers.toText(in.checkvalue(argument)).checkstring());
        in.argcheck(text.length() >= size, argument++, "string too short");
        out.raw(size == 0 ? text : text.slice(0, size));
        if (option == 's') {
          out.u8(0);
        }
      } else if (option != 'x') {
        LuaValue number = LuaNumbers.toNumber(in.arg(argument));
        in.argcheck(!number.isnil(), argument++, "number expected");
        write(bits(number.todouble()), out);
      }
      LuaBudget.requireSize(out.size());
    }
    return LuaRedis.string(out.take());
  }

  private long bits(double number) {
    return switch (option) {
      case 'f' -> Float.floatToIntBits((float) number);
      case 'd' -> Double.doubleToLongBits(number);
      default -> number < 0x1p63 ? (long) number : (long) (number - 0x1p63) + Long.MIN_VALUE;
    };
  }

  private void write(long bits, ByteWriter out) {
    for (int i = 0; i < size; i++) {
      int place = isBigEndian ? size - 1 - i : i;
      out.u8(place < Long.BYTES ? (int) (bits >>> (place * Byte.SIZE)) & 0xff : 0);
    }
  }

  private Varargs unpack(Varargs in) {
    LuaString data = in.checkstring(2);
    int offset = in.optint(3, 1) - 1;
    in.argcheck(offset >= 0, 3, "offset must be 1 or greater");
    List<LuaValue> found = new ArrayList<>();
    while (next()) {
      offset += padding(offset);
      if (option == 'c' && size == 0) {
        if (found.isEmpty() || !found.getLast().isnumber()) {
          throw new LuaError("format 'c0' needs a previous size");
        }
        size = Math.clamp(found.removeLast().tolong(), -1, Integer.MAX_VALUE);
      }
      in.argcheck(size >= 0 && (long) offset + size <= data.length(), 2, "data string too short");
      if (option == 's') {
        int end = data.indexOf((byte) 0, offset);
        if (end < 0) {
          throw new LuaError("unfinished string in data");
        }
        found.add(data.substring(offset, end));
        offset = end + 1;
      } else if (option != 'x') {
        found.add(option == 'c' ? data.substring(offset, offset + size) : read(data, offset));
      }
      offset += size;
    }
    found.add(LuaValue.valueOf(offset + 1));
    return LuaValue.varargsOf(found.toArray(LuaValue[]::new));
  }

  private LuaValue read(LuaString data, int offset) {
    long bits = 0;
    for (int i = 0; i < size; i++) {
      bits = bits << Byte.SIZE | data.luaByte(offset + (isBigEndian ? i : size - 1 - i));
    }
    if (INTEGERS.indexOf(option) < 0) {
      return LuaValue.valueOf(
          option == 'f' ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits));
    }
    int unused = Math.max(0, Long.SIZE - size * Byte.SIZE);
    return LuaValue.valueOf(
        Character.isLowerCase(option)
            ? (double) (bits << unused >> unused)
            : Double.parseDouble(Long.toUnsignedString(bits)));
  }
}
