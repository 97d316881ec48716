package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The range locks of a transaction, ordered so that a write is compared only with those near its
/// key. A transaction locks a range for each new entry of a unique index, and so can have
/// thousands. Immutable.
public final class SortedRangeLocks {
  private final RangeLock[] locks;

  /// For each position, the greatest end of the locks up to it; null for the end of the table.
  private final @Nullable Bytes[] ends;

  public SortedRangeLocks(List<RangeLock> unsorted) {
    locks = unsorted.toArray(RangeLock[]::new);
    Arrays.sort(locks, Comparator.comparing(RangeLock::from));
    ends = new Bytes[locks.length];
    Bytes end = Bytes.EMPTY;
    for (int i = 0; i < locks.length; i++) {
      Bytes to = locks[i].to();
      if (end != null && (to == null || to.compareTo(end) > 0)) {
        end = to;
      }
      ends[i] = end;
    }
  }

  /// Returns whether any of the locks blocks a write; see [RangeLock#blocks].
  public boolean blocks(Bytes encodedKey, @Nullable Value next) {
    for (int i = countStartingBy(encodedKey) - 1; i >= 0; i--) {
      Bytes end = ends[i];
      if (end != null && end.compareTo(encodedKey) <= 0) {
        return false;
      }
      if (locks[i].blocks(encodedKey, next)) {
        return true;
      }
    }
    return false;
  }

  private int countStartingBy(Bytes encodedKey) {
    int low = 0;
    int high = locks.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (locks[middle].from().compareTo(encodedKey) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
