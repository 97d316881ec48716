package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Token;
import dev.gamut.redis.command.WatchState;
import dev.gamut.redis.data.RedisKeyState;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects the changes of watched keys for which a version is not enough: a missing key can be
/// created and deleted again, and a stream gets a new version when a consumer group reads it.
///
/// A *mark* is the time of a `WATCH` on a clock that counts the executor's groups. Three sources
/// can show what has happened to the key since:
///
/// 1. The last change of each recently watched key. Only this can prove a change.
/// 2. The last possible change in each bucket of keys.
/// 3. The buckets of the previous executor, if it stopped in order ([WatchHandover]).
final class WatchedKeys {
  private static final Limit COUNT_MAX = new Limit("redis.watched-count", 16_384, 1, 8);
  static final int BUCKET_COUNT = 8_192;

  /// By the hash of the key, least recently watched first.
  private final LinkedHashMap<Long, History> recent = new LinkedHashMap<>();

  private final long[] buckets = new long[BUCKET_COUNT];

  /// The mark of time 0. It is random, so that the marks of other executors differ.
  private final long firstMark;

  private long now;

  private record History(long watchedSince, long changedAt) {}

  WatchedKeys(RandomSource random) {
    firstMark = (random.nextLong() >>> 2) + 1;
  }

  private static int bucket(long hash) {
    return Math.floorMod(hash, BUCKET_COUNT);
  }

  long mark(Bytes key) {
    long hash = Token.of(key);
    recent.putLast(hash, recent.getOrDefault(hash, new History(now, 0)));
    if (COUNT_MAX.isExceededBy(recent.size())) {
      recent.pollFirstEntry();
    }
    return firstMark + now;
  }

  /// @param previous from the executor directly before this one; null if there is none
  WatchState stateSince(Bytes key, long mark, @Nullable WatchHandover previous) {
    long hash = Token.of(key);
    int bucket = bucket(hash);
    long time = mark - firstMark;
    if (time < 0 || time > now) {
      return previous != null && previous.isUnchanged(bucket, mark) && buckets[bucket] == 0
          ? WatchState.UNCHANGED
          : WatchState.UNKNOWN;
    }
    History history = recent.get(hash);
    if (history != null && history.changedAt() > time) {
      return WatchState.CHANGED;
    }
    return (history != null && history.watchedSince() <= time) || buckets[bucket] <= time
        ? WatchState.UNCHANGED
        : WatchState.UNKNOWN;
  }

  /// Records changes before their commit, whose outcome may remain unknown.
  void committing(Collection<RedisKeyState> slots) {
    now++;
    for (RedisKeyState slot : slots) {
      if (slot.isTouched()) {
        buckets[bucket(Token.of(slot.key()))] = now;
      }
    }
  }

  void committed(Collection<RedisKeyState> slots) {
    for (RedisKeyState slot : recent.isEmpty() ? List.<RedisKeyState>of() : slots) {
      if (slot.isTouched()) {
        recent.computeIfPresent(
            Token.of(slot.key()), (_, old) -> new History(old.watchedSince(), now));
      }
    }
  }

  WatchHandover handover(long origin, long lastCommit) {
    return new WatchHandover(
        origin, lastCommit, firstMark, now, Arrays.stream(buckets).boxed().toList());
  }
}
