package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// One operation of `BITFIELD`, on an integer at any bit offset of a string.
///
/// @param overflow `wrap`, `sat` or `fail`
record BitField(
    String operation, boolean isSigned, int width, long offset, long operand, String overflow) {
  private static final Pattern TYPE =
      Pattern.compile("i([1-9]|[1-5]\\d|6[0-4])|u([1-9]|[1-5]\\d|6[0-3])");
  private static final String BAD_OFFSET = "bit offset is not an integer or out of range";

  static Resp run(RedisKeyspace keys, RedisArguments in, boolean mayWrite) {
    Bytes key = in.next();
    List<BitField> fields = readAll(in);
    long end =
        fields.stream()
            .filter(each -> !each.operation.equals("get"))
            .mapToLong(each -> (each.offset + each.width + 7) / Byte.SIZE)
            .max()
            .orElse(0);
    RedisError.require(mayWrite || end == 0, "BITFIELD_RO only supports the GET subcommand");
    RedisError.require(end <= Limits.VALUE_SIZE_MAX, "string exceeds maximum allowed size (1 MiB)");
    Bytes held = SubstringCommands.orEmpty(keys, key);
    byte[] bytes = Arrays.copyOf(held.toByteArray(), (int) Math.max(end, held.length()));
    List<Resp> replies = new ArrayList<>();
    boolean isChanged = end > held.length();
    for (BitField field : fields) {
      long before = field.bits(bytes);
      replies.add(field.apply(bytes));
      isChanged |= field.bits(bytes) != before;
    }
    if (isChanged) {
      keys.update(key, Bytes.wrap(bytes));
    }
    return Resp.array(replies);
  }

  private static List<BitField> readAll(RedisArguments in) {
    List<BitField> fields = new ArrayList<>();
    String overflow = "wrap";
    while (in.hasNext()) {
      String operation = in.nextWord();
      if (operation.equals("overflow")) {
        overflow = in.nextWord();
        RedisError.require(
            List.of("wrap", "sat", "fail").contains(overflow), "Invalid OVERFLOW type specified");
        continue;
      }
      RedisError.requireSyntax(
          List.of("get", "set", "incrby").contains(operation)
              && in.left() >= (operation.equals("get") ? 2 : 3));
      String type = in.nextWord();
      RedisError.require(
          TYPE.matcher(type).matches(),
          "Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64"
              + " is.");
      int width = Integer.parseInt(type.substring(1));
      fields.add(
          new BitField(
              operation,
              type.startsWith("i"),
              width,
              offset(in.next(), width),
              operation.equals("get") ? 0 : in.nextInteger(),
              overflow));
    }
    return fields;
  }

  private static long offset(Bytes word, int width) {
    boolean isIndex = !word.isEmpty() && word.get(0) == '#';
    long number = RedisNumbers.integer(word.slice(isIndex ? 1 : 0, word.length()), BAD_OFFSET);
    int unit = isIndex ? width : 1;
    RedisError.require(number >= 0 && number < (1L << Integer.SIZE) / unit, BAD_OFFSET);
    return number * unit;
  }

  private long bits(byte[] bytes) {
    long bits = 0;
    for (int i = 0; i < width; i++) {
      bits = bits << 1 | (BitCommands.isSet(Bytes.wrap(bytes), offset + i) ? 1 : 0);
    }
    return bits;
  }

  private Resp apply(byte[] bytes) {
    long old = wrap(bits(bytes));
    if (operation.equals("get")) {
      return Resp.of(old);
    }
    boolean adds = operation.equals("incrby");
    // SET reads a negative operand for an unsigned field as a very large number.
    BigInteger exact =
        adds || isSigned
            ? BigInteger.valueOf(operand).add(BigInteger.valueOf(adds ? old : 0))
            : new BigInteger(Long.toUnsignedString(operand));
    long value = wrap(exact.longValue());
    if (!exact.equals(BigInteger.valueOf(value)) && !overflow.equals("wrap")) {
      if (overflow.equals("fail")) {
        return Resp.NIL;
      }
      long most = isSigned ? (1L << (width - 1)) - 1 : (1L << width) - 1;
      value = exact.signum() > 0 ? most : isSigned ? -most - 1 : 0;
    }
    for (int i = 0; i < width; i++) {
      int index = (int) ((offset + i) / Byte.SIZE);
      int mask = BitCommands.mask(offset + i);
      bytes[index] =
          (byte)
              ((value >>> (width - 1 - i) & 1) == 1 ? bytes[index] | mask : bytes[index] & ~mask);
    }
    return Resp.of(adds ? value : old);
  }

  /// Keeps the lowest `width` bits, and extends the sign.
  private long wrap(long value) {
    int unused = Long.SIZE - width;
    return isSigned ? value << unused >> unused : value << unused >>> unused;
  }
}
