package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.data.RedisDictionary;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisGlobPattern;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/// What follows the key of `HSCAN`, `SSCAN` and `ZSCAN`, or the name of `SCAN`.
///
/// @param type of the keys that are wanted; empty for all
public record ScanOptions(long cursor, RedisGlobPattern match, long count, String type) {
  private static final int COUNT = 10;
  private static final int COUNT_MAX = 1_000;

  /// A cursor of `SCAN` is the leading bits of a key's hash: as many as a JavaScript number holds.
  public static final int CURSOR_SHIFT = Long.SIZE - 53;

  public static ScanOptions read(RedisArguments arguments) {
    long cursor;
    try {
      cursor = Long.parseUnsignedLong(arguments.nextWord());
    } catch (NumberFormatException _) {
      throw RedisError.of("invalid cursor");
    }
    RedisGlobPattern match = RedisGlobPattern.ALL;
    long count = COUNT;
    String type = "";
    while (arguments.hasNext()) {
      if (arguments.take("match")) {
        match = new RedisGlobPattern(arguments.next());
      } else if (arguments.take("count")) {
        count = arguments.nextInteger();
        RedisError.requireSyntax(count > 0);
      } else {
        RedisError.requireSyntax(arguments.command().equals("scan") && arguments.take("type"));
        type = arguments.nextWord();
      }
    }
    return new ScanOptions(cursor, match, count, type);
  }

  public static Resp page(long cursor, List<Bytes> found) {
    return Resp.array(Resp.of(RedisNumbers.bytes(cursor)), Resp.strings(Resp.Shape.ARRAY, found));
  }

  /// Returns the number of elements or keys to read for one page.
  public int pageCount() {
    return (int) Math.min(count, COUNT_MAX);
  }

  /// Returns the next page of a collection.
  Resp scan(BiFunction<Long, Integer, RedisDictionary.Page> collection, boolean withValues) {
    RedisDictionary.Page page = collection.apply(cursor, pageCount());
    List<Bytes> found = new ArrayList<>();
    for (Map.Entry<Bytes, Bytes> each : page.entries()) {
      if (match.matches(each.getKey())) {
        found.add(each.getKey());
        if (withValues) {
          found.add(each.getValue());
        }
      }
    }
    return page(page.cursor(), found);
  }
}
