package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import java.util.List;
import java.util.function.LongSupplier;

/// Lets a large collection expire. It must disappear as a whole, on time and permanently.
final class RedisExpiryWorkload {
  private static final long SKEW_MILLIS = 500;

  private RedisExpiryWorkload() {}

  /// @param trueMillis the time of the simulation
  static void expire(RedisCaller caller, LongSupplier trueMillis) {
    String key = "expiring:" + caller.entropy.nextLong();
    long ttl = caller.entropy.between(1, 1_500);
    long earliest = trueMillis.getAsLong() + ttl - SKEW_MILLIS;
    if (caller
        .pipeline(List.of("sadd " + key + " a b c d e f", "pexpire " + key + " " + ttl))
        .stream()
        .anyMatch(RedisCaller.Answer::isError)) {
      return;
    }
    long latest = trueMillis.getAsLong() + ttl + SKEW_MILLIS;
    for (int misses = 0; misses < 2; ) {
      caller.sleep(caller.entropy.below(RedisRun.SECOND / 2));
      boolean mayExist = misses == 0 && trueMillis.getAsLong() <= latest;
      RedisCaller.Answer members = caller.call("smembers " + key);
      if (members.isError()) {
        return;
      }
      int count = members.strings().size();
      Invariant.check(
          count == 0 ? trueMillis.getAsLong() >= earliest : count == 6 && mayExist,
          "a key expires between %s and %s ms: %s members at %s ms",
          earliest,
          latest,
          count,
          trueMillis.getAsLong());
      misses += count == 0 ? 1 : 0;
    }
  }
}
