package dev.gamut.tutorial.live;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// What became of the requests to one table, for each of the last sixty seconds and by the site of
/// the customers. For use by any number of threads at once.
final class LabTableMetrics {
  static final int SECONDS = 60;

  private static final int SIGNIFICANT_DIGITS = 2;

  /// What a customer knows at the end of a request.
  enum Ending {
    ANSWERED,
    REFUSED,
    /// No answer came in time: it may have been done.
    UNKNOWN
  }

  /// What one second came to. A request counts in the second in which it ends.
  ///
  /// @param at since 1970
  /// @param staleMillis for how long the oldest value that was read had been outdated
  record Second(
      long at,
      long answered,
      long refused,
      long unknown,
      long p50Micros,
      long p99Micros,
      long staleMillis) {}

  /// The requests of one second. Its histogram is used again for the next.
  private static final class Tally {
    private final long[] endings = new long[Ending.values().length];
    private final Histogram micros = new Histogram(SIGNIFICANT_DIGITS);
    private long staleMillis;

    void add(Tally other) {
      for (int i = 0; i < endings.length; i++) {
        endings[i] += other.endings[i];
      }
      micros.add(other.micros);
      staleMillis = Math.max(staleMillis, other.staleMillis);
    }

    Second of(long second) {
      return new Second(
          second,
          endings[Ending.ANSWERED.ordinal()],
          endings[Ending.REFUSED.ordinal()],
          endings[Ending.UNKNOWN.ordinal()],
          micros.getValueAtPercentile(50),
          micros.getValueAtPercentile(99),
          staleMillis);
    }

    void clear() {
      java.util.Arrays.fill(endings, 0);
      micros.reset();
      staleMillis = 0;
    }
  }

  private final Map<String, Tally> sites = new TreeMap<>();
  private final Tally sum = new Tally();
  private final Deque<Second> seconds = new ArrayDeque<>();
  private final Pauses pauses = new Pauses();
  private Map<String, Second> bySite = Map.of();
  private long current;

  LabTableMetrics(List<String> siteNames, long nowMillis) {
    siteNames.forEach(name -> sites.put(name, new Tally()));
    current = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
  }

  synchronized void ended(String site, Ending ending, long nanos, long nowMillis) {
    turn(nowMillis);
    Tally tally = tally(site);
    tally.endings[ending.ordinal()]++;
    if (ending == Ending.ANSWERED) {
      tally.micros.recordValue(Math.max(0, TimeUnit.NANOSECONDS.toMicros(nanos)));
    }
  }

  /// A write was answered, by which the table shows that it takes writes.
  synchronized void wrote(long nowMillis) {
    pauses.wrote(nowMillis);
  }

  synchronized void read(String site, long staleMillis, long nowMillis) {
    turn(nowMillis);
    Tally tally = tally(site);
    tally.staleMillis = Math.max(tally.staleMillis, staleMillis);
  }

  private Tally tally(String site) {
    Tally tally = sites.get(site);
    if (tally == null) {
      throw new IllegalArgumentException("there is no site " + site);
    }
    return tally;
  }

  /// Closes the seconds that are over. One in which nothing ended is there too, with zeros.
  private void turn(long nowMillis) {
    long now = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
    current = Math.max(current, now - SECONDS - 1);
    while (current < now) {
      Map<String, Second> closed = new TreeMap<>();
      sum.clear();
      for (Map.Entry<String, Tally> site : sites.entrySet()) {
        closed.put(site.getKey(), site.getValue().of(current));
        sum.add(site.getValue());
        site.getValue().clear();
      }
      bySite = closed;
      seconds.addLast(sum.of(current));
      if (seconds.size() > SECONDS) {
        seconds.removeFirst();
      }
      current++;
    }
  }

  /// The last sixty seconds that are over, the oldest first.
  synchronized List<Second> seconds(long nowMillis) {
    turn(nowMillis);
    return new ArrayList<>(seconds);
  }

  /// The last second that is over, by site.
  synchronized Map<String, Second> bySite(long nowMillis) {
    turn(nowMillis);
    return bySite;
  }

  /// The longest time without an answered write, of the last minute.
  synchronized long pauseMillis(long nowMillis) {
    return pauses.longest(nowMillis);
  }

  /// The longest gap between two writes among those that ended in the last minute.
  static final class Pauses {
    private static final long WINDOW_MILLIS = TimeUnit.SECONDS.toMillis(SECONDS);

    private record Gap(long endMillis, long millis) {}

    /// Each longer than all that ended after it: the others can never be the longest any more.
    private final Deque<Gap> gaps = new ArrayDeque<>();

    /// 0 before the first write: a table that nobody has written yet does not pause.
    private long lastMillis;

    void wrote(long nowMillis) {
      long gap = lastMillis == 0 ? 0 : nowMillis - lastMillis;
      while (!gaps.isEmpty() && gaps.getLast().millis() <= gap) {
        gaps.removeLast();
      }
      gaps.addLast(new Gap(nowMillis, gap));
      lastMillis = Math.max(lastMillis, nowMillis);
    }

    long longest(long nowMillis) {
      while (!gaps.isEmpty() && gaps.getFirst().endMillis() < nowMillis - WINDOW_MILLIS) {
        gaps.removeFirst();
      }
      if (lastMillis == 0) {
        return 0;
      }
      long known = gaps.isEmpty() ? 0 : gaps.getFirst().millis();
      return Math.min(WINDOW_MILLIS, Math.max(known, nowMillis - lastMillis));
    }
  }
}
