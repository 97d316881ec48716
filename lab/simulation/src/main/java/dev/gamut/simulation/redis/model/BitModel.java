package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Models the commands for bits, on strings of binary digits.
final class BitModel {
  private BitModel() {}

  static void addTo(CommandModels all) {
    all.read("getbit STRING OFFSET", c -> read(c, (int) c.number(2), 1));
    all.write(
        "setbit/setbit STRING OFFSET (0 | 1)",
        c -> {
          BigInteger old = read(c, (int) c.number(2), 1);
          write(c, (int) c.number(2), 1, new BigInteger(c.word(3)));
          return old;
        });
    all.read(
        "bitcount STRING [INDEX INDEX [byte | bit]]",
        c ->
            (c.size() > 2 ? range(c, c.number(2), c.number(3)) : range(c, 0, -1))
                .replace("0", "")
                .length());
    all.read("bitpos STRING (0 | 1) [INDEX [INDEX [byte | bit]]]", BitModel::position);
    all.write("bitop ((and | or | xor) STRING {STRING} | not STRING STRING)", BitModel::combine);
    all.read("bitfield_ro STRING {get WIDTH (OFFSET | #1)}", BitModel::fields);
    all.write(
        "bitfield STRING {get WIDTH OFFSET | [overflow (wrap | sat | fail)]"
            + " (set | incrby) WIDTH (OFFSET | #2) AMOUNT};"
            + " bitfield STRING (set | incrby) u1 OFFSET (0 | 1)",
        BitModel::fields);
  }

  private static String digits(String bytes) {
    return bytes
        .chars()
        .mapToObj(it -> Integer.toBinaryString(256 + it).substring(1))
        .collect(Collectors.joining());
  }

  private static String range(ModelCommandInvocation c, long first, long last) {
    String text = c.text(c.word(1));
    return c.has("bit")
        ? StringModel.substring(digits(text), first, last)
        : digits(StringModel.substring(text, first, last));
  }

  private static BigInteger read(ModelCommandInvocation c, int at, int width) {
    int length = (at + width + 7) / 8;
    return new BigInteger(
        digits(StringModel.pad(c.text(c.word(1)), length).substring(0, length))
            .substring(at, at + width),
        2);
  }

  private static void write(ModelCommandInvocation c, int at, int width, BigInteger value) {
    char[] bytes = StringModel.pad(c.text(c.word(1)), (at + width + 7) / 8).toCharArray();
    for (int i = 0; i < width; i++) {
      int bit = at + width - 1 - i;
      int mask = 128 >> (bit % 8);
      bytes[bit / 8] = (char) ((bytes[bit / 8] & ~mask) | (value.testBit(i) ? mask : 0));
    }
    if (!new String(bytes).equals(c.text(c.word(1)))) {
      c.touch(c.word(1), "string").text = new String(bytes);
    }
  }

  private static Object position(ModelCommandInvocation c) {
    if (!c.exists(c.word(1))) {
      return c.number(2) == 0 ? 0 : -1;
    }
    int unit = c.has("bit") ? 1 : 8;
    int first =
        c.size() > 3 ? StringModel.offset(c.number(3), c.text(c.word(1)).length() * 8 / unit) : 0;
    String bits = range(c, first, c.size() > 4 ? c.number(4) : -1);
    int found = (c.size() > 4 || bits.isEmpty() ? bits : bits + "0").indexOf(c.word(2));
    return found < 0 ? -1 : first * unit + found;
  }

  private static Object combine(ModelCommandInvocation c) {
    int length = c.from(3).stream().mapToInt(key -> c.text(key).length()).max().orElseThrow();
    char[] result = StringModel.pad(c.text(c.word(3)), length).toCharArray();
    for (String key : c.from(c.has("not") ? 3 : 4)) {
      String other = StringModel.pad(c.text(key), length);
      for (int i = 0; i < length; i++) {
        result[i] =
            (char)
                switch (c.word(1)) {
                  case "and" -> result[i] & other.charAt(i);
                  case "or" -> result[i] | other.charAt(i);
                  case "xor" -> result[i] ^ other.charAt(i);
                  default -> 255 - result[i];
                };
      }
    }
    c.delete(c.word(2));
    if (length > 0) {
      c.open(c.word(2), "string").text = new String(result);
    }
    return length;
  }

  private static Object fields(ModelCommandInvocation c) {
    List<Object> replies = new ArrayList<>();
    String overflow = "wrap";
    for (int at = 2; at < c.size(); at += c.word(at).equals("get") ? 3 : 4) {
      if (c.word(at).equals("overflow")) {
        overflow = c.word(at + 1);
        at += 2;
      }
      replies.add(field(c, c.from(at), overflow));
    }
    return replies;
  }

  private static Object field(ModelCommandInvocation c, List<String> words, String overflow) {
    int width = Integer.parseInt(words.get(1).substring(1));
    int at =
        Integer.parseInt(words.get(2).replace("#", ""))
            * (words.get(2).startsWith("#") ? width : 1);
    BigInteger span = BigInteger.TWO.pow(width);
    BigInteger min = words.get(1).startsWith("i") ? span.shiftRight(1).negate() : BigInteger.ZERO;
    BigInteger old = read(c, at, width).subtract(min).mod(span).add(min);
    if (words.getFirst().equals("get")) {
      return old;
    }
    boolean isSet = words.getFirst().equals("set");
    BigInteger exact = new BigInteger(words.get(3)).add(isSet ? BigInteger.ZERO : old);
    exact = isSet && min.signum() == 0 ? exact.mod(BigInteger.TWO.pow(64)) : exact;
    BigInteger value =
        overflow.equals("sat")
            ? exact.max(min).min(min.add(span).subtract(BigInteger.ONE))
            : exact.subtract(min).mod(span).add(min);
    boolean fails = overflow.equals("fail") && !value.equals(exact);
    write(c, at, width, fails ? old : value);
    return fails ? NIL : isSet ? old : value;
  }
}
