package dev.gamut.redis.executor;

import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.redis.data.ItemWrite;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The recently used items of a table, as of one position of its log.
///
/// The executor's own commits keep the cache current. Any other log entry, such as a write through
/// another interface or the deletion of an expired item, shows as a gap in the positions and
/// empties it. So one linearizable read of the position validates every cached item.
final class ExecutorItemCache {
  private static final long ENTRY_OVERHEAD = 300;

  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(64, 0.75f, true);
  private long bytes;
  private long bytesMax;
  private long position;

  /// @param item null if the key has none
  /// @param isSettled false if the key may have an expired item that a leader with a slower clock
  ///   would still return. A linearizable read rules that out
  record Entry(Item.@Nullable Sibling item, boolean isSettled) {
    long weight(Key key) {
      return ENTRY_OVERHEAD + key.size() + (item == null ? 0 : item.value().bytes().length());
    }
  }

  long position() {
    return position;
  }

  void resize(long newBytesMax) {
    bytesMax = newBytesMax;
  }

  @Nullable Entry get(Key key) {
    return entries.get(key);
  }

  void put(Key key, Entry entry) {
    Entry before = entries.put(key, entry);
    bytes += entry.weight(key) - (before == null ? 0 : before.weight(key));
    while (bytes > bytesMax) {
      Map.Entry<Key, Entry> eldest = entries.pollFirstEntry();
      bytes -= eldest.getValue().weight(eldest.getKey());
    }
  }

  /// Records that the log has reached a position, with entries that the cache does not reflect.
  void reset(long reached) {
    if (!entries.isEmpty()) {
      entries.clear();
    }
    bytes = 0;
    position = Math.max(position, reached);
  }

  /// Applies a commit of the executor.
  void committed(List<ItemWrite> writes, Version version) {
    long index = version.dot().sequence();
    if (index != position + 1) {
      reset(index);
    }
    position = index;
    for (ItemWrite write : writes) {
      put(write.key(), new Entry(write.result(version), true));
    }
  }
}
