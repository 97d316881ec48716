package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Models the commands for strings and numbers.
final class StringModel {
  private static final String EXPIRY =
      "ex SECONDS | px MILLIS | exat ATSECONDS | pxat (ATMILLIS | 1)";
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d*");

  private StringModel() {}

  static void addTo(CommandModels all) {
    all.read("get STRING", StringModel::get);
    all.read(
        "mget {KEY}",
        c ->
            c.from(1).stream()
                .map(key -> c.typeOf(key).equals("string") ? c.text(key) : NIL)
                .toList());
    all.read("strlen STRING", c -> c.text(c.word(1)).length());
    all.read(
        "getrange/substr STRING INDEX INDEX",
        c -> substring(c.text(c.word(1)), c.number(2), c.number(3)));
    all.read("lcs STRING STRING [len | idx [minmatchlen COUNT] [withmatchlen]]", StringModel::lcs);
    all.grow("set STRING VALUE [nx | xx] [get] [keepttl | " + EXPIRY + "]", StringModel::set);
    all.write("getset STRING VALUE", StringModel::set);
    all.write(
        "setex STRING SECONDS VALUE; psetex STRING MILLIS VALUE",
        c -> {
          c.replace(c.word(1), "string").text = c.word(3);
          RedisKeyModel.expire(c, c.name(), c.number(2));
          return OK;
        });
    all.write("setnx STRING VALUE; mset/msetnx {STRING VALUE}", StringModel::setMany);
    all.write("getdel STRING; getex STRING [persist | " + EXPIRY + "]", StringModel::getAndChange);
    all.write(
        "incr/decr STRING; incrby/decrby STRING AMOUNT",
        c -> {
          long sum =
              add(c, get(c), (c.nameHas("by") ? c.number(2) : 1) * (c.nameHas("decr") ? -1 : 1));
          c.touch(c.word(1), "string").text = Long.toString(sum);
          return sum;
        });
    all.write(
        "incrbyfloat STRING DECIMAL",
        c -> {
          String sum = addDecimal(c, get(c));
          c.touch(c.word(1), "string").text = sum;
          return sum;
        });
    all.write("append STRING VALUE; setrange STRING OFFSET VALUE", StringModel::overwrite);
  }

  private static Object get(ModelCommandInvocation c) {
    return c.exists(c.word(1)) ? c.text(c.word(1)) : NIL;
  }

  private static Object set(ModelCommandInvocation c) {
    String key = c.word(1);
    boolean isSkipped = c.has(c.exists(key) ? "nx" : "xx");
    Object reply = c.has("get") || c.nameHas("get") ? get(c) : isSkipped ? NIL : OK;
    if (!isSkipped) {
      ModelValue old = c.find(key);
      ModelValue value = c.replace(key, "string");
      value.text = c.word(2);
      if (old != null && c.has("keepttl")) {
        value.deadlineMillis = old.deadlineMillis;
        value.isDeadlineExact = old.isDeadlineExact;
      }
      applyExpiry(c);
    }
    return reply;
  }

  private static void applyExpiry(ModelCommandInvocation c) {
    Stream.of("ex", "px", "exat", "pxat")
        .filter(c::has)
        .forEach(form -> RedisKeyModel.expire(c, form, c.option(form, 0)));
  }

  private static Object setMany(ModelCommandInvocation c) {
    if (c.nameHas("nx") && c.from(1).stream().anyMatch(c::exists)) {
      return 0;
    }
    for (int i = 1; i < c.size(); i += 2) {
      c.replace(c.word(i), "string").text = c.word(i + 1);
    }
    return c.nameHas("nx") ? 1 : OK;
  }

  private static Object getAndChange(ModelCommandInvocation c) {
    Object old = get(c);
    if (c.nameHas("del")) {
      c.delete(c.word(1));
    } else if (c.has("persist")) {
      var _ = RedisKeyModel.persist(c);
    } else if (c.exists(c.word(1))) {
      applyExpiry(c);
    }
    return old;
  }

  static boolean isInteger(String text) {
    return INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE;
  }

  static long add(ModelCommandInvocation c, Object old, long amount) {
    String text = old instanceof String it ? it : "0";
    c.require(isInteger(text));
    BigInteger sum = new BigInteger(text).add(BigInteger.valueOf(amount));
    c.require(sum.bitLength() < Long.SIZE);
    return sum.longValue();
  }

  /// Exponents, hexadecimal numbers and rounding are not modeled.
  static String addDecimal(ModelCommandInvocation c, Object old) {
    String text = old instanceof String it ? it : "0";
    if (text.matches("-?\\d{1,10}(\\.\\d{1,5})?")) {
      return new BigDecimal(text)
          .add(new BigDecimal(c.words().getLast()))
          .stripTrailingZeros()
          .toPlainString();
    }
    c.require(text.matches("[-+.\\d][-+.\\w]*") && c.observe() instanceof String);
    return (String) c.observe();
  }

  private static Object overwrite(ModelCommandInvocation c) {
    String old = c.text(c.word(1));
    String part = c.words().getLast();
    if (c.nameHas("append") || !part.isEmpty()) {
      int at = c.nameHas("append") ? old.length() : (int) c.number(2);
      c.touch(c.word(1), "string").text =
          new StringBuilder(pad(old, at)).replace(at, at + part.length(), part).toString();
    }
    return c.text(c.word(1)).length();
  }

  static String pad(String text, int length) {
    return text + "\0".repeat(Math.max(0, length - text.length()));
  }

  /// Unlike in a list, an end before the start of a string selects its first byte.
  static String substring(String text, long first, long last) {
    int from = offset(first, text.length());
    int to = Math.min(offset(last, text.length()) + 1, text.length());
    return from >= to || (first < 0 && last < first) ? "" : text.substring(from, to);
  }

  static int offset(long index, int length) {
    return (int) Math.max(0, index < 0 ? index + length : index);
  }

  private static Object lcs(ModelCommandInvocation c) {
    String a = c.text(c.word(1));
    String b = c.text(c.word(2));
    c.require((a.length() + 8L) * (b.length() + 8) <= 1 << 21);
    int[][] best = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i < a.length(); i++) {
      for (int j = 0; j < b.length(); j++) {
        best[i + 1][j + 1] =
            a.charAt(i) == b.charAt(j) ? best[i][j] + 1 : Math.max(best[i][j + 1], best[i + 1][j]);
      }
    }
    StringBuilder common = new StringBuilder();
    List<Object> matches = new ArrayList<>();
    for (int i = a.length(), j = b.length(), run = 0; i >= 0 && j >= 0; ) {
      if (i > 0 && j > 0 && a.charAt(i - 1) == b.charAt(j - 1)) {
        common.append(a.charAt(--i));
        j--;
        run++;
        continue;
      }
      if (run >= Math.max(1, c.option("minmatchlen", 0))) {
        matches.add(
            List.of(List.of(i, i + run - 1), List.of(j, j + run - 1), run)
                .subList(0, c.has("withmatchlen") ? 3 : 2));
      }
      run = 0;
      if (i > 0 && j > 0 && best[i - 1][j] > best[i][j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return c.has("idx")
        ? List.of("matches", matches, "len", common.length())
        : c.has("len") ? common.length() : common.reverse().toString();
  }
}
