package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.redis.data.RedisDictionary;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Selects random elements of a collection.
final class RandomElementSelector {
  private static final int REPEATED_COUNT_MAX = 100_000;

  private RandomElementSelector() {}

  /// Returns one field as a reply, or nil if there is none.
  static Resp one(RedisKeyspace keys, RedisDictionary all) {
    return all.size() == 0 ? Resp.NIL : Resp.of(of(keys, all, 1).getFirst().getKey());
  }

  static long count(RedisArguments arguments) {
    long count = arguments.nextInteger();
    RedisError.require(
        count >= -REPEATED_COUNT_MAX, "value is out of range: the minimum is -100000");
    return count;
  }

  /// @param count different ones at most; if negative, so many that may repeat
  static List<Map.Entry<Bytes, Bytes>> of(RedisKeyspace keys, RedisDictionary all, long count) {
    List<Map.Entry<Bytes, Bytes>> pool = all.sample(count < 0 ? -4 * count : count, keys.random());
    return ranks(keys.random(), pool.size(), count).stream()
        .map(rank -> pool.get(rank.intValue()))
        .toList();
  }

  /// Returns random numbers below `size`, with the same meaning of `count`.
  static List<Long> ranks(RandomSource random, long size, long count) {
    List<Long> ranks = new ArrayList<>();
    // A Fisher-Yates shuffle that stores only the positions that were swapped.
    Map<Long, Long> swapped = new HashMap<>();
    for (long i = 0; size > 0 && i < (count < 0 ? -count : Math.min(count, size)); i++) {
      long rank = count < 0 ? random.below(size) : random.between(i, size - 1);
      ranks.add(swapped.getOrDefault(rank, rank));
      if (count > 0) {
        swapped.put(rank, swapped.getOrDefault(i, i));
      }
    }
    return ranks;
  }
}
