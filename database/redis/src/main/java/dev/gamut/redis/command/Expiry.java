package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.data.Keyspace;
import dev.gamut.redis.protocol.Arguments;
import dev.gamut.redis.protocol.Numbers;
import dev.gamut.redis.protocol.RedisError;
import org.jspecify.annotations.Nullable;

/// The four ways to say when a key ends.
enum Expiry {
  EX(1_000, false),
  PX(1, false),
  EXAT(1_000, true),
  PXAT(1, true);

  private final long unitMillis;
  private final boolean isMoment;

  Expiry(long unitMillis, boolean isMoment) {
    this.unitMillis = unitMillis;
    this.isMoment = isMoment;
  }

  /// Null for another word.
  static @Nullable Expiry named(String option) {
    for (Expiry each : values()) {
      if (each.name().equalsIgnoreCase(option)) {
        return each;
      }
    }
    return null;
  }

  /// The end in milliseconds since 1970, which may have passed.
  long deadline(long said, Keyspace keys, Arguments arguments) {
    try {
      long millis = Math.multiplyExact(said, unitMillis);
      return isMoment ? millis : keys.clock().deadlineAfter(millis);
    } catch (ArithmeticException _) {
      throw invalid(arguments);
    }
  }

  /// As `SET` takes it: no time below 1.
  long positiveDeadline(Bytes word, Keyspace keys, Arguments arguments) {
    long said = Numbers.integer(word, Numbers.NO_INTEGER);
    if (said <= 0) {
      throw invalid(arguments);
    }
    return deadline(said, keys, arguments);
  }

  private static RedisError invalid(Arguments arguments) {
    return RedisError.of("invalid expire time in '" + arguments.command() + "' command");
  }

  /// An end in this form.
  long of(long deadlineMillis, long nowMillis) {
    long millis = isMoment ? deadlineMillis : Math.max(0, deadlineMillis - nowMillis);
    return Math.min(millis, Long.MAX_VALUE - unitMillis) / unitMillis
        + (millis % unitMillis * 2 >= unitMillis ? 1 : 0);
  }
}
