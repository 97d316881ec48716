package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// The shortage of room for which replicas must let go of data: at the cost of which partitions the
/// journal asks for some, and what keys that others lack take of the memory. The journal asks once:
/// that stands until the partition's log begins behind what it asked for, which may take the store
/// another flush.
public final class ResourcePressure {
  private final Map<PartitionId, Long> lasts = new TreeMap<>();
  private final DotLogBudget dotLogs;

  ResourcePressure(long dotLogBytes) {
    dotLogs = new DotLogBudget(dotLogBytes);
  }

  DotLogBudget dotLogs() {
    return dotLogs;
  }

  void add(SegmentPin pin) {
    lasts.merge(pin.group(), pin.last(), Math::max);
  }

  boolean isOn(PartitionId partition) {
    return lasts.containsKey(partition);
  }

  boolean isEmpty() {
    return lasts.isEmpty();
  }

  int count() {
    return lasts.size();
  }

  /// A partition's log begins here from now on.
  public void logBegins(PartitionId partition, long firstIndex) {
    Long last = lasts.get(partition);
    if (last != null && last < firstIndex) {
      lasts.remove(partition);
    }
  }

  /// How the leaderless replicas of a loop share the memory for keys that others lack. Replicas may
  /// forget: as long as all is within the bound each has what it needs, and beyond it at least an
  /// equal share.
  static final class DotLogBudget {
    private final long bytesMax;
    private long bytes;
    private int homes;

    DotLogBudget(long bytesMax) {
      this.bytesMax = bytesMax;
    }

    /// Looks again what they take.
    void measure(Collection<Replica> replicas) {
      bytes = 0;
      homes = 0;
      for (Replica replica : replicas) {
        bytes += replica.dotLogBytes();
        homes += replica.dotLogBytes() > 0 ? 1 : 0;
      }
    }

    /// @param own what each replica takes
    long bytesMax(long own) {
      long share = bytesMax / Math.max(1, homes);
      return Math.max(share, bytesMax - (bytes - own));
    }
  }
}
