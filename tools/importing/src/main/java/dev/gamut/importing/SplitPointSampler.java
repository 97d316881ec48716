package dev.gamut.importing;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Chooses the split points of a range table from a uniform sample of a stream of keys (reservoir
/// sampling, Vitter 1985).
public final class SplitPointSampler {
  private static final int SIZE = 10_000;

  private final SplittableRandom random;
  private final List<Bytes> kept = new ArrayList<>();
  private long seen;

  public SplitPointSampler(long seed) {
    random = new SplittableRandom(seed);
  }

  public void add(Bytes key) {
    seen++;
    if (kept.size() < SIZE) {
      kept.add(key);
      return;
    }
    long slot = random.nextLong(seen);
    if (slot < SIZE) {
      kept.set((int) slot, key);
    }
  }

  public boolean isEmpty() {
    return kept.isEmpty();
  }

  /// Returns ascending keys that divide the sample into `parts` ranges of similar size, or into
  /// fewer if there are too few distinct keys.
  public List<Bytes> splitPoints(int parts) {
    List<Bytes> sorted = new ArrayList<>(kept);
    sorted.sort(null);
    List<Bytes> points = new ArrayList<>();
    for (int i = 1; i < parts && !sorted.isEmpty(); i++) {
      Bytes key = sorted.get((int) ((long) i * sorted.size() / parts));
      Bytes last = points.isEmpty() ? sorted.getFirst() : points.getLast();
      if (key.compareTo(last) > 0) {
        points.add(key);
      }
    }
    return points;
  }
}
