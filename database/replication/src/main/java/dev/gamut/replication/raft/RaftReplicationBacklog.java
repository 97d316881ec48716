package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.Limit;
import java.util.Arrays;

/// Estimates how far followers lag behind the leader's log, in bytes and in time. It samples the
/// end of the log at heartbeats, and interpolates between samples as if all entries had the same
/// size.
final class RaftReplicationBacklog {
  /// The number of samples of the log's end that remain after every second one is discarded. That
  /// happens when there are twice this many.
  private static final Limit THINNED_MARKS = new Limit("raft.backlog-marks", 32, 2, 4);

  private static final int INDEX = 0;
  private static final int BYTES = 1;
  private static final int NANOS = 2;
  private static final int WIDTH = 3;

  /// Samples of the end of the log, oldest first. Each consists of the last index, the total bytes
  /// appended, and the latest time at which the log ended there. There is usually only one sample,
  /// because followers are usually up to date.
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

  /// Samples the end of the log at a heartbeat, and drops the samples that no follower needs.
  ///
  /// @param everyoneHas the highest index that every follower has stored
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

  /// Returns whether the last two samples are far enough apart to add another. The required
  /// interval grows with the age of the oldest sample.
  private boolean isFarEnough(long nowNanos) {
    long apart = get(count - 1, NANOS) - get(count - 2, NANOS);
    return apart >= (nowNanos - get(0, NANOS)) / THINNED_MARKS.getInt();
  }

  /// Discards every second sample, to limit memory use.
  private void thinOut() {
    count = THINNED_MARKS.getInt();
    for (int i = 1; i < count; i++) {
      System.arraycopy(marks, 2 * i * WIDTH, marks, i * WIDTH, WIDTH);
    }
  }

  private long get(int mark, int what) {
    return marks[mark * WIDTH + what];
  }

  /// Returns the position of the latest sample at or before a follower's match index, or 0 if the
  /// match index precedes all samples.
  private int reachedBy(long matchIndex) {
    int at = 0;
    while (at + 1 < count && get(at + 1, INDEX) <= matchIndex) {
      at++;
    }
    return at;
  }

  /// Estimates the size of the entries after a follower's match index. Entries before the oldest
  /// sample are not counted, so the result is too low for a follower that has lost its log.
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

  /// Estimates how long ago the leader appended the first entry after a follower's match index.
  long nanosBehind(long matchIndex, long nowNanos) {
    return matchIndex >= lastIndex ? 0 : nowNanos - get(reachedBy(matchIndex), NANOS);
  }
}
