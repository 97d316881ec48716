package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A map from partition ids to values that iterates in id order. A lookup is a single array access,
/// because every message looks up its replica, usually in cold memory.
public final class PartitionMap<T> {
  private final TreeMap<PartitionId, T> all = new TreeMap<>();

  /// The values, indexed by partition id. The catalog assigns ids consecutively.
  private final List<@Nullable T> byId = new ArrayList<>();

  /// Returns the value of a partition, or null if there is none. Accepts any id.
  public @Nullable T get(PartitionId partition) {
    long id = partition.value();
    return id < byId.size() ? byId.get((int) id) : null;
  }

  void put(PartitionId partition, T value) {
    all.put(partition, value);
    while (byId.size() <= partition.value()) {
      byId.add(null);
    }
    byId.set((int) partition.value(), value);
  }

  public @Nullable T remove(PartitionId partition) {
    T removed = all.remove(partition);
    if (removed != null) {
      byId.set((int) partition.value(), null);
    }
    return removed;
  }

  public int size() {
    return all.size();
  }

  /// Returns the values in the order of their partition ids.
  public Collection<T> values() {
    return all.values();
  }
}
