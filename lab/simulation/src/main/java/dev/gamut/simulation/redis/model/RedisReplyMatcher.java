package dev.gamut.simulation.redis.model;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.Resp;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares replies with what the model expects. Both have the form of RESP2: a number, a string
/// with one character per byte, [#NIL], a [Status], an [ErrorCode], or a list of these. A [Rule]
/// stands for a reply that the model cannot predict exactly.
final class RedisReplyMatcher {
  static final Object NIL = new Status("(nil)");
  static final Object OK = new Status("OK");

  /// Exceeds the length of a run and the skew of its clocks.
  static final long SLACK_MILLIS = 200_000;

  record Status(String text) {}

  record ErrorCode(String code) {}

  record Rule(String description, Predicate<Object> test) {
    @Override
    public String toString() {
      return description;
    }
  }

  private RedisReplyMatcher() {}

  static Object decode(Resp reply) {
    return switch (reply) {
      case Resp.Status(String text) -> new Status(text);
      case Resp.Fault(String text) -> new ErrorCode(text.split(" ", 2)[0]);
      case Resp.Int(long value) -> value;
      case Resp.Bool(boolean value) -> value ? 1L : 0L;
      case Resp.Real(double value) -> format(value);
      case Resp.Bulk(Bytes bytes) -> new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
      case Resp.Nil _ -> NIL;
      case Resp.Aggregate(Resp.Shape shape, List<Resp> parts) -> {
        List<Object> all = parts.stream().map(RedisReplyMatcher::decode).toList();
        yield shape == Resp.Shape.KEYED ? rows(all, 2) : all;
      }
    };
  }

  /// Integers are compared with the precision that they have in Lua.
  static boolean matches(Object expected, Object actual) {
    return switch (expected) {
      case Rule rule -> rule.test().test(actual);
      case Boolean flag -> actual.equals(flag ? 1L : 0L);
      case Double score -> actual.equals(format(score));
      case Number number -> actual instanceof Long it && it.doubleValue() == number.doubleValue();
      case List<?> parts ->
          actual instanceof List<?> it
              && it.size() == parts.size()
              && IntStream.range(0, it.size()).allMatch(i -> matches(parts.get(i), it.get(i)));
      default -> expected.equals(actual);
    };
  }

  static String format(double score) {
    if (Double.isInfinite(score)) {
      return score > 0 ? "inf" : "-inf";
    }
    return BigDecimal.valueOf(score).stripTrailingZeros().toPlainString();
  }

  static Object orNil(@Nullable Object value) {
    return value == null ? NIL : value;
  }

  static Object firstOrNil(List<?> values) {
    return values.isEmpty() ? NIL : values.getFirst();
  }

  static Rule between(long min, long max) {
    return new Rule(min + ".." + max, it -> it instanceof Long n && n >= min && n <= max);
  }

  static Rule aboutMillis(long millis) {
    return between(Math.max(0, millis - SLACK_MILLIS), millis + SLACK_MILLIS);
  }

  static List<List<Object>> rows(Collection<?> flat, int width) {
    return List.<Object>copyOf(flat).stream().gather(Gatherers.windowFixed(width)).toList();
  }

  /// Expects the rows of `width` strings in any order.
  static Rule unordered(Collection<String> flat, int width) {
    return sample(flat, width, flat.size());
  }

  /// Expects up to `count` of the rows, or exactly `-count` with repetitions.
  static Rule sample(Collection<String> flat, int width, long count) {
    List<List<Object>> all = rows(flat, width);
    long size = count < 0 && !all.isEmpty() ? -count : Math.min(Math.abs(count), all.size());
    return new Rule(
        size + " of " + all,
        actual -> {
          List<List<Object>> left = new ArrayList<>(all);
          return actual instanceof List<?> it
              && it.size() == size * width
              && rows(it, width).stream().allMatch(count < 0 ? left::contains : left::remove);
        });
  }

  static Object oneOf(Collection<String> values) {
    List<Object> all = List.copyOf(values);
    return all.isEmpty() ? NIL : new Rule("one of " + all, all::contains);
  }

  /// Expects the first page of a scan, which has all rows if it is also the last.
  static Rule page(List<String> flat, int width) {
    List<List<Object>> all = rows(flat, width);
    return new Rule(
        "a page of " + all,
        actual ->
            actual instanceof List<?> it
                && it.size() == 2
                && it.get(1) instanceof List<?> found
                && all.containsAll(rows(found, width))
                && (!it.getFirst().equals("0") || rows(found, width).containsAll(all)));
  }
}
