package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// Tracks the shortages that require a shard's replicas to discard data: which partitions must
/// compact their logs to free journal segments, and how much memory the dot logs use. A dot log
/// lists the keys of a leaderless replica that other replicas are missing.
///
/// The journal asks a partition to compact its log only once, so the request is remembered here. It
/// remains in effect until the log no longer has the entries that keep an old segment in use, which
/// may need another flush of the store.
public final class ShardResourcePressure {
  private final Map<PartitionId, Long> lastPinnedIndexes = new TreeMap<>();
  private final DotLogBudget dotLogs;

  ShardResourcePressure(long dotLogBytes) {
    dotLogs = new DotLogBudget(dotLogBytes);
  }

  DotLogBudget dotLogs() {
    return dotLogs;
  }

  void add(SegmentPin pin) {
    lastPinnedIndexes.merge(pin.group(), pin.last(), Math::max);
  }

  boolean isOn(PartitionId partition) {
    return lastPinnedIndexes.containsKey(partition);
  }

  boolean isEmpty() {
    return lastPinnedIndexes.isEmpty();
  }

  int count() {
    return lastPinnedIndexes.size();
  }

  /// Records the new first index of a partition's log, and ends the request to compact that log if
  /// it no longer keeps an old journal segment in use.
  public void logStartsAt(PartitionId partition, long firstIndex) {
    Long last = lastPinnedIndexes.get(partition);
    if (last != null && last < firstIndex) {
      lastPinnedIndexes.remove(partition);
    }
  }

  /// Divides the memory for dot logs, which list the keys that other replicas are missing, among
  /// the leaderless replicas of a loop. A replica may use whatever the others leave free, and at
  /// least an equal share. Beyond that, it must discard entries.
  static final class DotLogBudget {
    private final long bytesMax;
    private long bytes;
    private int replicaCount;

    DotLogBudget(long bytesMax) {
      this.bytesMax = bytesMax;
    }

    /// Measures the memory that the replicas' dot logs currently use.
    void measure(Collection<Replica> replicas) {
      bytes = 0;
      replicaCount = 0;
      for (Replica replica : replicas) {
        bytes += replica.dotLogBytes();
        replicaCount += replica.dotLogBytes() > 0 ? 1 : 0;
      }
    }

    /// Returns the memory that one replica's dot log may use.
    ///
    /// @param own the memory that this dot log already uses
    long bytesMax(long own) {
      long share = bytesMax / Math.max(1, replicaCount);
      return Math.max(share, bytesMax - (bytes - own));
    }
  }
}
