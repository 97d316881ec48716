package dev.gamut.wire;

import dev.gamut.model.Key;

/// The internal items of a Redis database that matter outside its executor. See
/// `docs/internals/formats/redis.md`.
public final class RedisItems {
  /// Exists while a commit of several log entries is half applied. Only an executor can finish it.
  public static final Key PENDING = Key.of("@redis", "pending");

  private RedisItems() {}
}
