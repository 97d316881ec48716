package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.Limit;
import java.util.Arrays;

/// How much of a leader's log its followers lack, in bytes and in time. Exact at the leader's
/// beats; between those, and far back, entries count as equally large.
final class Backlog {
  /// The marks that remain when twice as many are thinned out.
  private static final Limit THINNED_MARKS = new Limit("raft.backlog-marks", 32, 2, 4);

  private static final int INDEX = 0;
  private static final int BYTES = 1;
  private static final int NANOS = 2;
  private static final int WIDTH = 3;

  /// Where the log ended at some beats, oldest first: the index, the bytes appended by then, and
  /// the last moment at which it was so. Mostly one, since mostly nobody is behind.
  private long[] marks = new long[WIDTH];

  private int count;
  private long appendedBytes;
  private long lastIndex;

  void begin(long index, long nowNanos) {
    count = 0;
    appendedBytes = 0;
    lastIndex = index;
    mark(nowNanos);
  }

  void appended(long index, long size) {
    lastIndex = index;
    appendedBytes += size;
  }

  /// @param everyoneHas up to where no follower lacks anything
  void beat(long everyoneHas, long nowNanos) {
    int passed = reachedBy(everyoneHas);
    System.arraycopy(marks, passed * WIDTH, marks, 0, (count - passed) * WIDTH);
    count -= passed;
    mark(nowNanos);
  }

  private void mark(long nowNanos) {
    boolean isNew = count == 0 || get(count - 1, INDEX) != lastIndex;
    if (isNew && (count < 2 || isFarEnough(nowNanos))) {
      if (count == 2 * THINNED_MARKS.getInt()) {
        thinOut();
      }
      if (count * WIDTH == marks.length) {
        marks = Arrays.copyOf(marks, 2 * marks.length);
      }
      count++;
    }
    marks[(count - 1) * WIDTH + INDEX] = lastIndex;
    marks[(count - 1) * WIDTH + BYTES] = appendedBytes;
    marks[(count - 1) * WIDTH + NANOS] = nowNanos;
  }

  /// The further back they reach, the further apart marks may be.
  private boolean isFarEnough(long nowNanos) {
    long apart = get(count - 1, NANOS) - get(count - 2, NANOS);
    return apart >= (nowNanos - get(0, NANOS)) / THINNED_MARKS.getInt();
  }

  /// Every other one goes.
  private void thinOut() {
    count = THINNED_MARKS.getInt();
    for (int i = 1; i < count; i++) {
      System.arraycopy(marks, 2 * i * WIDTH, marks, i * WIDTH, WIDTH);
    }
  }

  private long get(int mark, int what) {
    return marks[mark * WIDTH + what];
  }

  /// The latest mark that a follower has reached; the first if it is further behind.
  private int reachedBy(long matchIndex) {
    int at = 0;
    while (at + 1 < count && get(at + 1, INDEX) <= matchIndex) {
      at++;
    }
    return at;
  }

  /// Of a follower that lost what it had, only what came since the last mark is known.
  long bytesBehind(long matchIndex) {
    if (matchIndex >= lastIndex) {
      return 0;
    }
    int at = reachedBy(matchIndex);
    boolean isLast = at + 1 == count;
    long nextIndex = isLast ? lastIndex : get(at + 1, INDEX);
    long nextBytes = isLast ? appendedBytes : get(at + 1, BYTES);
    long between = Math.max(1, nextIndex - get(at, INDEX));
    long lacking = Math.min(between, nextIndex - matchIndex);
    return appendedBytes - nextBytes + (nextBytes - get(at, BYTES)) * lacking / between;
  }

  /// For how long the first entry that a follower lacks has been there.
  long nanosBehind(long matchIndex, long nowNanos) {
    return matchIndex >= lastIndex ? 0 : nowNanos - get(reachedBy(matchIndex), NANOS);
  }
}
