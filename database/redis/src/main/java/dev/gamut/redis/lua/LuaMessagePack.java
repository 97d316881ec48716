package dev.gamut.redis.lua;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Text;
import dev.gamut.redis.protocol.AttemptAborted;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaBoolean;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The `cmsgpack` library. See <https://github.com/msgpack/msgpack/blob/master/spec.md>.
final class LuaMessagePack {
  /// Deeper tables are encoded as nil, which ends circular references.
  private static final int ENCODED_DEPTH_MAX = 16;

  private final ByteBuffer in;
  private int values;

  private LuaMessagePack(ByteBuffer in) {
    this.in = in;
  }

  static LuaTable library() {
    LuaTable library = new LuaTable();
    library.set("pack", LuaLibrary.function(LuaMessagePack::pack));
    library.set(
        "unpack",
        LuaLibrary.function("s", in -> unpack(in.checkstring(1), Integer.MAX_VALUE, 0).subargs(2)));
    library.set(
        "unpack_one",
        LuaLibrary.function("si", in -> unpack(in.checkstring(1), 1, in.optint(2, 0))));
    library.set(
        "unpack_limit",
        LuaLibrary.function(
            "sii", in -> unpack(in.checkstring(1), in.checkint(2), in.optint(3, 0))));
    return library;
  }

  private static LuaValue pack(Varargs in) {
    in.argcheck(in.narg() > 0, 1, "MessagePack pack needs input.");
    ByteWriter out = new ByteWriter();
    for (int i = 1; i <= in.narg(); i++) {
      write(in.arg(i), 0, out);
    }
    return LuaRedis.string(out.take());
  }

  private static void write(LuaValue value, int depth, ByteWriter out) {
    switch (value) {
      case LuaString text -> {
        if (text.length() >= 32 && text.length() <= 0xff) {
          write(0xd9, text.length(), 1, out);
        } else {
          writeLength(text.length(), 32, 0xa0, 0xda, out);
        }
        out.raw(LuaRedis.bytes(text));
      }
      case LuaNumber number -> writeNumber(number.todouble(), out);
      case LuaBoolean flag -> out.u8(flag.toboolean() ? 0xc3 : 0xc2);
      case LuaTable table when depth < ENCODED_DEPTH_MAX -> writeTable(table, depth, out);
      default -> out.u8(0xc0);
    }
    LuaBudget.requireSize(out.size());
  }

  private static void write(int type, long value, int size, ByteWriter out) {
    out.u8(type);
    for (int shift = (size - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      out.u8((int) (value >>> shift) & 0xff);
    }
  }

  private static void writeLength(
      int length, int fixedLimit, int fixedType, int type16, ByteWriter out) {
    if (length < fixedLimit) {
      out.u8(fixedType | length);
    } else if (length <= 0xffff) {
      write(type16, length, 2, out);
    } else {
      write(type16 + 1, length, 4, out);
    }
  }

  private static void writeNumber(double number, ByteWriter out) {
    long whole = (long) number;
    if ((double) whole != number || number >= 0x1p63) {
      boolean isFloat = (float) number == number;
      write(
          isFloat ? 0xca : 0xcb,
          isFloat ? Float.floatToIntBits((float) number) : Double.doubleToLongBits(number),
          isFloat ? 4 : 8,
          out);
    } else if (whole >= -32 && whole <= 127) {
      out.u8((int) whole & 0xff);
    } else {
      int bits = Long.SIZE - Long.numberOfLeadingZeros(whole < 0 ? ~whole << 1 : whole);
      int power = bits <= 8 ? 0 : bits <= 16 ? 1 : bits <= 32 ? 2 : 3;
      write((whole < 0 ? 0xd0 : 0xcc) + power, whole, 1 << power, out);
    }
  }

  private static void writeTable(LuaTable table, int depth, ByteWriter out) {
    LuaValue[] keys = table.keys();
    boolean isArray = LuaJson.arrayLength(keys) == keys.length;
    writeLength(keys.length, 16, isArray ? 0x90 : 0x80, isArray ? 0xdc : 0xde, out);
    for (int i = 0; i < keys.length; i++) {
      if (!isArray) {
        write(keys[i], depth + 1, out);
      }
      write(isArray ? table.rawget(i + 1) : table.rawget(keys[i]), depth + 1, out);
    }
  }

  /// Returns the offset of the rest, or -1 at the end, followed by up to `limit` values.
  private static Varargs unpack(LuaString data, int limit, int offset) {
    if (offset < 0 || limit < 0 || offset > data.length()) {
      throw new LuaError(
          Text.format(
              "Invalid request to unpack %d bytes with offset of %d and limit of %d.",
              data.length(), offset, limit));
    }
    ByteBuffer in = ByteBuffer.wrap(data.m_bytes, data.m_offset + offset, data.length() - offset);
    LuaMessagePack reader = new LuaMessagePack(in);
    List<LuaValue> found = new ArrayList<>();
    try {
      while (in.hasRemaining() && found.size() < limit) {
        found.add(reader.read(0));
      }
    } catch (BufferUnderflowException _) {
      throw new LuaError("Missing bytes in input.");
    }
    found.addFirst(LuaValue.valueOf(in.hasRemaining() ? data.length() - in.remaining() : -1));
    return LuaValue.varargsOf(found.toArray(LuaValue[]::new));
  }

  private LuaValue read(int depth) {
    if (++values > LuaJsonParser.VALUE_COUNT_MAX || depth > LuaJson.DEPTH_MAX) {
      throw new AttemptAborted("decoded more than 300,000 values or 1,000 levels at once");
    }
    int type = in.get() & 0xff;
    if (type < 0x80 || type >= 0xe0) {
      return LuaValue.valueOf((byte) type);
    }
    if (type < 0xc0) {
      return type < 0xa0 ? readTable(type & 0x0f, type < 0x90, depth) : readString(type & 0x1f);
    }
    return switch (type) {
      case 0xc0 -> LuaValue.NIL;
      case 0xc2, 0xc3 -> LuaValue.valueOf(type == 0xc3);
      case 0xc4, 0xc5, 0xc6 -> readString(unsigned(1 << (type - 0xc4)));
      case 0xca -> LuaValue.valueOf(in.getFloat());
      case 0xcb -> LuaValue.valueOf(in.getDouble());
      case 0xcc, 0xcd, 0xce -> LuaValue.valueOf((double) unsigned(1 << (type - 0xcc)));
      case 0xcf -> LuaValue.valueOf(Double.parseDouble(Long.toUnsignedString(in.getLong())));
      case 0xd0 -> LuaValue.valueOf(in.get());
      case 0xd1 -> LuaValue.valueOf(in.getShort());
      case 0xd2 -> LuaValue.valueOf(in.getInt());
      case 0xd3 -> LuaValue.valueOf((double) in.getLong());
      case 0xd9, 0xda, 0xdb -> readString(unsigned(1 << (type - 0xd9)));
      case 0xdc, 0xdd -> readTable(unsigned(2 << (type - 0xdc)), false, depth);
      case 0xde, 0xdf -> readTable(unsigned(2 << (type - 0xde)), true, depth);
      default -> throw new LuaError("Bad data format in input.");
    };
  }

  private long unsigned(int size) {
    long value = 0;
    for (int i = 0; i < size; i++) {
      value = value << Byte.SIZE | (in.get() & 0xff);
    }
    return value;
  }

  private LuaValue readString(long length) {
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return LuaString.valueUsing(bytes);
  }

  private LuaValue readTable(long count, boolean isMap, int depth) {
    LuaTable table = new LuaTable();
    for (int i = 1; i <= count; i++) {
      table.set(isMap ? read(depth + 1) : LuaValue.valueOf(i), read(depth + 1));
    }
    return table;
  }
}
