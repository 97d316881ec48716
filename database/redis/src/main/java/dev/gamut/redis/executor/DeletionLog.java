package dev.gamut.redis.executor;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Token;
import dev.gamut.redis.data.KeySlot;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/// Remembers recent deletions, so that `WATCH` detects a missing key that was created and deleted
/// again. Such a key has no version to compare. It records nothing until a key is watched.
final class DeletionLog {
  private static final int COUNT_MAX = 16_384;

  /// The mark of each key's last deletion by the key's hash, oldest first.
  private final LinkedHashMap<Long, Long> deletions = new LinkedHashMap<>();

  /// The log covers the marks in this range. It starts at a random number, so that the marks of
  /// other executors lie outside.
  private long oldest;

  private long newest;
  private boolean isWatched;

  DeletionLog(RandomSource random) {
    oldest = random.nextLong() >>> 2;
    newest = oldest;
  }

  long mark() {
    isWatched = true;
    return newest;
  }

  boolean mayHaveBeenDeleted(Bytes key, long mark) {
    return mark < oldest || mark > newest || deletions.getOrDefault(Token.of(key), mark) > mark;
  }

  void committed(Collection<KeySlot> slots) {
    for (KeySlot slot : isWatched ? slots : List.<KeySlot>of()) {
      if (slot.isChanged() && !slot.exists()) {
        deletions.putLast(Token.of(slot.key()), ++newest);
      }
      if (deletions.size() > COUNT_MAX) {
        oldest = deletions.pollFirstEntry().getValue();
      }
    }
  }
}
