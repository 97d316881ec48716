package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;

/// Commands for the bits of a string. Bit 0 is the highest bit of the first byte.
final class BitCommands {
  private BitCommands() {}

  static void addTo(RedisCommandTable table) {
    table.read("getbit", 3, Keys.ONE, BitCommands::getBit);
    table.write("setbit", 4, Keys.ONE, BitCommands::setBit);
    table.read("bitcount", -2, Keys.ONE, BitCommands::countBits);
    table.read("bitpos", -3, Keys.ONE, BitCommands::findBit);
    table.write("bitop", -4, new Keys(2, -1, 1, 0), BitCommands::combine);
    table.write("bitfield", -2, Keys.ONE, (keys, in) -> BitField.run(keys, in, true));
    table.read("bitfield_ro", -2, Keys.ONE, (keys, in) -> BitField.run(keys, in, false));
  }

  private static long bitOffset(RedisArguments in) {
    String otherwise = "bit offset is not an integer or out of range";
    long offset = in.nextAtLeast(0, otherwise);
    RedisError.require(offset < 1L << Integer.SIZE, otherwise);
    return offset;
  }

  static int byteOf(Bytes held, long bit) {
    return bit / Byte.SIZE < held.length() ? held.get((int) (bit / Byte.SIZE)) & 0xff : 0;
  }

  static int mask(long bit) {
    return 0x80 >> (int) (bit % Byte.SIZE);
  }

  static boolean isSet(Bytes held, long bit) {
    return (byteOf(held, bit) & mask(bit)) != 0;
  }

  private static Resp getBit(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long bit = bitOffset(in);
    return Resp.of(isSet(SubstringCommands.orEmpty(keys, key), bit));
  }

  private static Resp setBit(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long bit = bitOffset(in);
    String otherwise = "bit is not an integer or out of range";
    long value = in.nextAtLeast(0, otherwise);
    RedisError.require(value <= 1, otherwise);
    Bytes held = SubstringCommands.orEmpty(keys, key);
    int after = value == 1 ? byteOf(held, bit) | mask(bit) : byteOf(held, bit) & ~mask(bit);
    if (bit / Byte.SIZE >= held.length() || isSet(held, bit) != (value == 1)) {
      SubstringCommands.overwrite(
          keys, key, bit / Byte.SIZE, Bytes.wrap(new byte[] {(byte) after}));
    }
    return Resp.of(isSet(held, bit));
  }

  private static Resp countBits(RedisKeyspace keys, RedisArguments in) {
    Bytes held = SubstringCommands.orEmpty(keys, in.next());
    boolean isPart = in.hasNext();
    long first = isPart ? in.nextInteger() : 0;
    long last = isPart ? in.nextInteger() : -1;
    int unit = !in.take("byte") && in.take("bit") ? 1 : Byte.SIZE;
    in.end();
    SubstringCommands.Span span =
        SubstringCommands.Span.of(first, last, held.length() * (Byte.SIZE / unit));
    return Resp.of(
        IntStream.range(span.from() * unit, span.to() * unit)
            .filter(bit -> isSet(held, bit))
            .count());
  }

  private static Resp findBit(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long wanted = in.nextInteger();
    RedisError.require(wanted == 0 || wanted == 1, "The bit argument must be 1 or 0.");
    Bytes held = keys.string(key);
    if (held == null) {
      return Resp.of(-wanted);
    }
    long first = in.hasNext() ? in.nextInteger() : 0;
    boolean hasEnd = in.hasNext();
    long last = hasEnd ? in.nextInteger() : -1;
    int unit = !in.take("byte") && in.take("bit") ? 1 : Byte.SIZE;
    in.end();
    int size = held.length() * (Byte.SIZE / unit);
    SubstringCommands.Span span =
        SubstringCommands.Span.of(first < 0 ? Math.max(0, size + first) : first, last, size);
    // Without an end, the string continues with zeros.
    int end = span.to() * unit + (hasEnd || span.to() == 0 ? 0 : 1);
    return Resp.of(
        IntStream.range(span.from() * unit, end)
            .filter(bit -> isSet(held, bit) == (wanted == 1))
            .findFirst()
            .orElse(-1));
  }

  private static Resp combine(RedisKeyspace keys, RedisArguments in) {
    String name = in.nextWord();
    IntBinaryOperator operator =
        switch (name) {
          case "and" -> (one, other) -> one & other;
          case "or" -> (one, other) -> one | other;
          case "xor", "not" -> (one, other) -> one ^ other;
          default -> throw RedisError.syntax();
        };
    Bytes destination = in.next();
    RedisError.require(
        !name.equals("not") || in.left() == 1,
        "BITOP NOT must be called with a single source key.");
    List<Bytes> sources =
        in.rest().stream().map(key -> SubstringCommands.orEmpty(keys, key)).toList();
    byte[] result = new byte[sources.stream().mapToInt(Bytes::length).max().orElse(0)];
    Arrays.fill(result, (byte) (name.equals("and") || name.equals("not") ? -1 : 0));
    for (Bytes source : sources) {
      keys.checkTime();
      for (int i = 0; i < result.length; i++) {
        result[i] = (byte) operator.applyAsInt(result[i], i < source.length() ? source.get(i) : 0);
      }
    }
    if (result.length == 0) {
      keys.delete(destination);
    } else {
      keys.replace(destination, RedisValue.Scalar.of(Bytes.wrap(result)));
    }
    return Resp.of(result.length);
  }
}
