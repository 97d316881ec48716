package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import org.jspecify.annotations.Nullable;

/// The four ways to say when a key ends.
enum RedisExpiryOption {
  EX(1_000, false),
  PX(1, false),
  EXAT(1_000, true),
  PXAT(1, true);

  private final long unitMillis;
  private final boolean isMoment;

  RedisExpiryOption(long unitMillis, boolean isMoment) {
    this.unitMillis = unitMillis;
    this.isMoment = isMoment;
  }

  /// Null for another word.
  static @Nullable RedisExpiryOption named(String option) {
    for (RedisExpiryOption each : values()) {
      if (each.name().equalsIgnoreCase(option)) {
        return each;
      }
    }
    return null;
  }

  /// The end in milliseconds since 1970, which may have passed.
  long deadline(long said, RedisKeyspace keys, RedisArguments arguments) {
    try {
      long millis = Math.multiplyExact(said, unitMillis);
      return isMoment ? millis : keys.clock().deadlineAfter(millis);
    } catch (ArithmeticException _) {
      throw invalid(arguments);
    }
  }

  /// As `SET` takes it: no time below 1.
  long positiveDeadline(Bytes word, RedisKeyspace keys, RedisArguments arguments) {
    long said = RedisNumbers.integer(word, RedisNumbers.NO_INTEGER);
    if (said <= 0) {
      throw invalid(arguments);
    }
    return deadline(said, keys, arguments);
  }

  private static RedisError invalid(RedisArguments arguments) {
    return RedisError.of("invalid expire time in '" + arguments.command() + "' command");
  }

  /// An end in this form.
  long of(long deadlineMillis, long nowMillis) {
    long millis = isMoment ? deadlineMillis : Math.max(0, deadlineMillis - nowMillis);
    return Math.min(millis, Long.MAX_VALUE - unitMillis) / unitMillis
        + (millis % unitMillis * 2 >= unitMillis ? 1 : 0);
  }
}
