package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Token;
import dev.gamut.wire.RedisItems;
import java.util.LinkedHashMap;

/// Remembers when each missing key of an ordered replica was last written, so that Redis commands
/// can detect a key that was created and deleted again. The version is exact for keys that a reader
/// has asked to watch. For other keys it is an upper bound, shared by a hash bucket. This state is
/// only in memory, and no log entry depends on it.
public final class RecentRemovals {
  private static final Limit WATCHED_MAX = new Limit("state.watched-count", 16_384, 16, 64);
  private static final int BUCKET_COUNT = 1_024;
  private static final long[] NO_BUCKETS = {};

  private final long origin;

  /// The last write of each key that a Redis client watches for changes, by the hash of the key.
  /// The least recently watched key is first.
  private final LinkedHashMap<Long, Version> watched = new LinkedHashMap<>();

  /// For each hash bucket of keys, the highest log index of a write to any of its keys that is now
  /// missing. It is an upper bound for the last write of each of them.
  private long[] buckets = NO_BUCKETS;

  /// The log index at which this replica started to record which keys are deleted or expire; -1
  /// until it is known. Any missing key may have been written as late as this index.
  private long floor = -1;

  RecentRemovals(long origin) {
    this.origin = origin;
  }

  /// Reports the index of the last applied entry. The first reported index becomes the point after
  /// which all removals count as recorded.
  public void reached(long index) {
    floor = floor < 0 ? index : floor;
  }

  /// Records the last write of a key that is now missing.
  void add(Bytes encodedKey, Version write) {
    if (write.dot().origin() != origin || RedisItems.isInternal(encodedKey)) {
      return;
    }
    long hash = Token.of(encodedKey);
    int bucket = Math.floorMod(hash, BUCKET_COUNT);
    buckets = buckets.length == 0 ? new long[BUCKET_COUNT] : buckets;
    buckets[bucket] = Math.max(buckets[bucket], write.dot().sequence());
    if (!watched.isEmpty()) {
      watched.replace(hash, write);
    }
  }

  /// Returns the version of the last write to a key that is now missing. If the key was not being
  /// watched, the result is only an upper bound on that write's log index, without a timestamp.
  ///
  /// @param expired the version of the key's expired item if it is still stored, or [Version#NONE]
  /// @param watches whether to watch the key, so that its later removals are recorded exactly
  public Version lastWrite(Bytes encodedKey, Version expired, boolean watches) {
    long hash = Token.of(encodedKey);
    long removed = buckets.length == 0 ? 0 : buckets[Math.floorMod(hash, BUCKET_COUNT)];
    Version bound = new Version(HybridTime.ZERO, new Dot(origin, Math.max(floor, removed)));
    Version last = watched.getOrDefault(hash, bound);
    if (watches) {
      watched.putLast(hash, last);
      if (WATCHED_MAX.isExceededBy(watched.size())) {
        watched.pollFirstEntry();
      }
    }
    return expired.dot().origin() == origin && !isLaterWrite(last, expired) ? expired : last;
  }

  private static boolean isLaterWrite(Version write, Version other) {
    return !write.time().equals(HybridTime.ZERO) && write.dot().sequence() > other.dot().sequence();
  }

  /// Forgets all recorded removals, because the replica's state is being reloaded from the store.
  void clear() {
    watched.clear();
    buckets = NO_BUCKETS;
    floor = -1;
  }
}
