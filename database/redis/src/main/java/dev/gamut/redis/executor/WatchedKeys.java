package dev.gamut.redis.executor;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Token;
import dev.gamut.redis.data.KeySlot;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/// Lets `WATCH` detect that a missing key was created and then deleted, flushed or expired. Such a
/// key has no version to compare, so it gets a mark that lasts until the key is written.
final class WatchedKeys {
  private static final int COUNT_MAX = 16_384;

  /// The marks by the hash of their key, least recently watched first.
  private final LinkedHashMap<Long, Long> marks = new LinkedHashMap<>();

  /// It starts at a random number, so that the marks of other executors differ.
  private long lastMark;

  WatchedKeys(RandomSource random) {
    lastMark = random.nextLong() >>> 2;
  }

  long mark(Bytes key) {
    long hash = Token.of(key);
    Long known = marks.get(hash);
    long mark = known == null ? ++lastMark : known;
    marks.putLast(hash, mark);
    if (marks.size() > COUNT_MAX) {
      marks.pollFirstEntry();
    }
    return mark;
  }

  boolean hasMark(Bytes key, long mark) {
    return Long.valueOf(mark).equals(marks.get(Token.of(key)));
  }

  void committed(Collection<KeySlot> slots) {
    for (KeySlot slot : marks.isEmpty() ? List.<KeySlot>of() : slots) {
      if (slot.isChanged()) {
        marks.remove(Token.of(slot.key()));
      }
    }
  }
}
