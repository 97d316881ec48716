package dev.gamut.redis.data;

import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What an attempt commits.
///
/// @param conditions what must still hold for the keys that were read
/// @param dropped the IDs of large collections that no key refers to any more
public record RedisWriteSet(
    List<ItemWrite> writes, Map<Key, Condition> conditions, List<Long> dropped) {
  /// Collects the changes of an attempt.
  ///
  /// @param origin of the table's partition, see [CollectionRegistryEntry]
  /// @throws AttemptAborted if an item is too large, or all together are
  public static RedisWriteSet of(RedisKeyspace keys, long origin) {
    RedisWriteSet set =
        new RedisWriteSet(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
    Set<Long> live = new HashSet<>();
    for (RedisKeyState slot : keys.slots()) {
      if (slot.isUsed()) {
        set.conditions.put(Key.of(slot.key()), slot.condition());
      }
      if (!slot.needsWrite()) {
        continue;
      }
      RedisValue value = slot.value();
      CollectionElements elements = value == null ? null : value.elements();
      if (elements != null) {
        live.add(elements.id());
        elements.flush(set.writes);
        if (!elements.isOwnedBy(slot.key())) {
          set.writes.add(
              new CollectionRegistryEntry(slot.key(), origin, keys.clock().stampMillis())
                  .toWrite(elements.id()));
        }
      }
      set.writes.add(slot.toWrite());
      Long before = slot.foundCollection();
      if (before != null) {
        set.dropped.add(before);
      }
    }
    set.dropped.removeAll(live);
    return set;
  }

  /// Returns a copy with further writes.
  public RedisWriteSet with(List<ItemWrite> more) {
    List<ItemWrite> all = new ArrayList<>(writes);
    all.addAll(more);
    return new RedisWriteSet(all, conditions, dropped);
  }

  /// Returns an upper bound for the bytes of a log entry with all writes and conditions.
  public long size() {
    long size = 0;
    for (ItemWrite write : writes) {
      size += write.size();
    }
    for (Key key : conditions.keySet()) {
      size += ItemWrite.sizeOf(key);
    }
    return size;
  }
}
