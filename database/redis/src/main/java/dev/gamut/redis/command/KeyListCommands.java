package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyListing;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisGlobPattern;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.wire.RequestRules;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The commands for all keys of a database, within a transaction or script. They occupy the
/// executor and are bound by the limits of a job, so a gateway runs them itself when they are sent
/// alone.
final class KeyListCommands {
  private KeyListCommands() {}

  static void addTo(RedisCommandTable table) {
    table.read(
        "keys",
        2,
        Keys.NONE,
        (keys, in) ->
            Resp.strings(Resp.Shape.ARRAY, matching(keys, new RedisGlobPattern(in.next()))));
    table.read("scan", -2, Keys.NONE, (keys, in) -> scan(keys, ScanOptions.read(in)));
    table.read("dbsize", 1, Keys.NONE, (keys, _) -> count(keys));
    table.read("randomkey", 1, Keys.NONE, (keys, _) -> pick(keys));
  }

  private static List<Bytes> matching(RedisKeyspace keys, RedisGlobPattern pattern) {
    List<Bytes> found = new ArrayList<>();
    RedisKeyListing.forEach(
        keys,
        key -> {
          if (pattern.matches(key)) {
            keys.charge(100L + key.length());
            found.add(key);
          }
        });
    return found;
  }

  private static Resp count(RedisKeyspace keys) {
    long[] count = {0};
    RedisKeyListing.forEach(keys, _ -> count[0]++);
    return Resp.of(count[0]);
  }

  private static Resp pick(RedisKeyspace keys) {
    Bytes from = Key.encodedToken(keys.random().nextLong());
    for (int ends = 0; ends < 2; ) {
      keys.checkTime();
      RedisKeyListing.Page page = RedisKeyListing.page(keys, from, 16);
      if (!page.keys().isEmpty()) {
        return Resp.of(page.keys().get(keys.random().below(page.keys().size())));
      }
      ends += page.next() == null ? 1 : 0;
      from = Objects.requireNonNullElse(page.next(), Bytes.EMPTY);
    }
    return Resp.NIL;
  }

  private static Resp scan(RedisKeyspace keys, ScanOptions options) {
    RequestRules.Rejection rejection = RequestRules.hashCursor(keys.database().table());
    if (rejection != null) {
      throw RedisError.of(rejection.response().message());
    }
    List<Bytes> found = new ArrayList<>();
    Bytes from = Key.encodedToken(options.cursor() << ScanOptions.CURSOR_SHIFT);
    long cursor;
    do {
      RedisKeyListing.Page page = RedisKeyListing.page(keys, from, options.pageCount());
      found.addAll(page.keys());
      from = page.next();
      cursor =
          from == null
              ? 0
              : ByteBuffer.wrap(from.toByteArray()).getLong() >>> ScanOptions.CURSOR_SHIFT;
    } while (from != null && (cursor <= options.cursor() || found.size() < options.pageCount()));
    found.removeIf(key -> !options.match().matches(key));
    if (!options.type().isEmpty()) {
      keys.prefetch(found);
      found.removeIf(
          key -> {
            RedisValue value = keys.get(key);
            return value == null || !value.type().equals(options.type());
          });
    }
    return ScanOptions.page(cursor, found);
  }
}
