package dev.gamut.node.request;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Samples the key of about every 64th request that one event loop serves, and retains it for ten
/// seconds. Confined to that loop.
///
/// The other requests cost a subtraction and allocate nothing, and idle partitions use no memory.
/// The distance between samples is random; otherwise a client that cycles through 64 requests would
/// always have the same one sampled.
///
/// A uniform sample of bounded size is retained for each partition and second (reservoir sampling,
/// Vitter's algorithm R), so a burst does not displace earlier samples.
final class KeySampler {
  /// The mean number of requests from one sampled request to the next.
  static final int DISTANCE = 64;

  static final int SECONDS = 10;
  static final int SAMPLES_PER_SECOND = 16;

  /// The maximum number of partitions whose keys an event loop samples. Beyond it, a new partition
  /// replaces the least busy one.
  private static final Limit PARTITIONS_MAX = new Limit("request.sampled-partitions", 64, 1, 3);

  /// The size above which a sampled key counts as long. A partition's samples retain only
  /// [#LONG_KEYS_MAX] distinct long keys, which limits the samples of an event loop to about 4 MB.
  /// A hot key is likely to be among those retained.
  private static final Limit KEY_SIZE_MAX = new Limit("request.sampled-key-bytes", 256, 1, 12);

  private static final int LONG_KEYS_MAX = 2;

  private final RandomSource random = RandomSource.seeded(1);
  private final Map<PartitionId, Window> windows = new TreeMap<>();
  private int untilNextSample = 1;

  /// A sampled request.
  ///
  /// @param encodedKey empty if the request has no key, or its key was not retained
  record Sample(Bytes encodedKey, boolean isWrite) {}

  /// The samples of one partition in one second.
  private static final class Second {
    private final long number;

    /// The 90th percentile, in key order, of the keys written in the preceding seconds; empty if
    /// there are none. A write to a higher key counts as an append, which indicates that keys are
    /// written in ascending order.
    private final Bytes highest;

    private final List<Sample> samples = new ArrayList<>(SAMPLES_PER_SECOND);
    private int seen;
    private int written;
    private int appended;

    private Second(long number, Bytes highest) {
      this.number = number;
      this.highest = highest;
    }
  }

  private static final class Window {
    private final Deque<Second> seconds = new ArrayDeque<>();

    private void expire(long now) {
      while (!seconds.isEmpty() && seconds.getFirst().number <= now - SECONDS) {
        seconds.removeFirst();
      }
    }

    private Second at(long now) {
      if (seconds.isEmpty() || seconds.getLast().number != now) {
        expire(now);
        seconds.addLast(new Second(now, highest()));
      }
      return seconds.getLast();
    }

    private Bytes highest() {
      List<Bytes> written =
          seconds.stream()
              .flatMap(second -> second.samples.stream())
              .filter(Sample::isWrite)
              .map(Sample::encodedKey)
              .sorted()
              .toList();
      return written.isEmpty() ? Bytes.EMPTY : written.get(written.size() * 9 / 10);
    }

    /// Returns a copy of a key to store in a sample, so that the sample does not retain the
    /// request's whole frame. To bound memory, returns no bytes for a long key if the partition's
    /// samples already have too many long keys.
    private Bytes retain(Bytes encodedKey) {
      if (!KEY_SIZE_MAX.isExceededBy(encodedKey.length())) {
        return encodedKey.copy();
      }
      List<Bytes> longKeys =
          seconds.stream()
              .flatMap(second -> second.samples.stream())
              .map(Sample::encodedKey)
              .filter(key -> KEY_SIZE_MAX.isExceededBy(key.length()))
              .distinct()
              .toList();
      int index = longKeys.indexOf(encodedKey);
      if (index >= 0) {
        return longKeys.get(index);
      }
      return longKeys.size() < LONG_KEYS_MAX ? encodedKey.copy() : Bytes.EMPTY;
    }

    private int seen() {
      return seconds.stream().mapToInt(second -> second.seen).sum();
    }
  }

  /// Returns whether to sample the current request. Call it once per request.
  boolean shouldSample() {
    untilNextSample--;
    if (untilNextSample > 0) {
      return false;
    }
    untilNextSample = 1 + random.below(2 * DISTANCE - 1);
    return true;
  }

  /// Records a sample.
  ///
  /// @param encodedKey empty if the request has no key
  /// @param second the current second of the monotonic clock
  void addSample(PartitionId partition, Bytes encodedKey, boolean isWrite, long second) {
    Window known = windows.get(partition);
    Window window = known == null ? addWindow(partition, second) : known;
    Second now = window.at(second);
    now.seen++;
    if (isWrite && !now.highest.isEmpty()) {
      now.written++;
      now.appended += encodedKey.compareTo(now.highest) > 0 ? 1 : 0;
    }
    if (now.samples.size() < SAMPLES_PER_SECOND) {
      now.samples.add(new Sample(window.retain(encodedKey), isWrite));
      return;
    }
    int slot = random.below(now.seen);
    if (slot < SAMPLES_PER_SECOND) {
      now.samples.set(slot, new Sample(window.retain(encodedKey), isWrite));
    }
  }

  private Window addWindow(PartitionId partition, long second) {
    expire(second);
    if (PARTITIONS_MAX.isReachedBy(windows.size())) {
      PartitionId idlest = partition;
      int least = Integer.MAX_VALUE;
      for (Map.Entry<PartitionId, Window> each : windows.entrySet()) {
        int seen = each.getValue().seen();
        if (seen < least) {
          idlest = each.getKey();
          least = seen;
        }
      }
      windows.remove(idlest);
    }
    Window created = new Window();
    windows.put(partition, created);
    return created;
  }

  private void expire(long second) {
    windows.values().forEach(window -> window.expire(second));
    windows.values().removeIf(window -> window.seconds.isEmpty());
  }

  /// Returns the samples of the last ten seconds, by partition.
  Map<PartitionId, KeySamples> samples(long second) {
    expire(second);
    Map<PartitionId, KeySamples> all = new TreeMap<>();
    windows.forEach(
        (partition, window) -> {
          KeySamples samples = new KeySamples(second + 1 - window.seconds.getFirst().number);
          for (Second each : window.seconds) {
            double requests = (double) DISTANCE * each.seen / each.samples.size();
            each.samples.forEach(sample -> samples.add(sample, requests));
            samples.addWrites(each.written, each.appended);
          }
          all.put(partition, samples);
        });
    return all;
  }
}
