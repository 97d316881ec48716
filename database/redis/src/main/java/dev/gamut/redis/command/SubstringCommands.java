package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.Objects;

/// Commands for the bytes within a string.
final class SubstringCommands {
  private SubstringCommands() {}

  static void addTo(RedisCommandTable table) {
    table.read("strlen", 2, Keys.ONE, (keys, in) -> Resp.of(orEmpty(keys, in.next()).length()));
    table.read("getrange", 4, Keys.ONE, SubstringCommands::getRange);
    table.read("substr", 4, Keys.ONE, SubstringCommands::getRange);
    table.write("append", 3, Keys.ONE, SubstringCommands::append);
    table.write("setrange", 4, Keys.ONE, SubstringCommands::setRange);

    table.read("lcs", -3, Keys.TWO, CommonSubsequence::answer);
  }

  static Bytes orEmpty(RedisKeyspace keys, Bytes key) {
    return Objects.requireNonNullElse(keys.string(key), Bytes.EMPTY);
  }

  /// Places from one to before another.
  record Span(int from, int to) {
    /// Both ends belong to it, and negative ones count from the end.
    static Span of(long first, long last, int size) {
      long from = Math.clamp(first < 0 ? size + first : first, 0, size);
      long to = Math.min(Math.max(last < 0 ? size + last : last, 0), size - 1L) + 1;
      boolean isEmpty = from >= to || (first < 0 && last < 0 && first > last);
      return isEmpty ? new Span(0, 0) : new Span((int) from, (int) to);
    }
  }

  private static Resp getRange(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long first = in.nextInteger();
    long last = in.nextInteger();
    Bytes held = orEmpty(keys, key);
    Span span = Span.of(first, last, held.length());
    // A slice would retain the whole string, and count only with its own length.
    return Resp.of(held.slice(span.from(), span.to()).copy());
  }

  private static Resp append(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    return Resp.of(overwrite(keys, key, orEmpty(keys, key).length(), in.next()));
  }

  private static Resp setRange(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long offset = in.nextInteger();
    RedisError.require(offset >= 0, "offset is out of range");
    Bytes part = in.next();
    return Resp.of(
        part.isEmpty() ? orEmpty(keys, key).length() : overwrite(keys, key, offset, part));
  }

  /// Returns the length afterwards. A gap is filled with zeros.
  static int overwrite(RedisKeyspace keys, Bytes key, long offset, Bytes part) {
    Bytes held = orEmpty(keys, key);
    RedisError.require(
        offset <= Limits.VALUE_SIZE_MAX - part.length(),
        "string exceeds maximum allowed size (1 MiB)");
    byte[] after = new byte[Math.max(held.length(), (int) offset + part.length())];
    held.copyTo(after, 0);
    part.copyTo(after, (int) offset);
    keys.update(key, Bytes.wrap(after));
    return after.length;
  }
}
