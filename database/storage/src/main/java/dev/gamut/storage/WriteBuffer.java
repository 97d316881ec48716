package dev.gamut.storage;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the last change of each of several thousand keys in two arrays. A map of objects would be
/// copied by every young-generation collection, and each lookup would touch five objects.
///
/// `bytes` contains the changes consecutively, and `index` maps each key to its offset. A change
/// overwrites the key's previous one in place if it fits.
final class WriteBuffer {
  /// An entry's header: key length, value capacity and value length. The key and the value follow.
  private static final int HEADER_SIZE = 12;

  private static final int DELETED = -1;
  private static final int SUPERSEDED = -2;
  private static final Limit BYTES_MIN = new Limit("store.buffer-initial-bytes", 4096, 1, 200);

  private byte[] bytes = new byte[BYTES_MIN.getInt()];
  private int end;

  private final KeyOffsetHashTable index = new KeyOffsetHashTable(HEADER_SIZE);
  private long sizeBytes;

  /// Removes all changes, and retains the allocated memory.
  void clear() {
    index.clear();
    end = 0;
    sizeBytes = 0;
  }

  boolean isEmpty() {
    return index.count() == 0;
  }

  /// Returns the size of the keys and values, including entries abandoned for larger ones.
  long sizeBytes() {
    return sizeBytes;
  }

  /// Puts the value of a key, or its deletion.
  void put(Bytes key, @Nullable Bytes value) {
    int slot = index.slotOf(bytes, key);
    int place = index.place(slot);
    int length = value == null ? 0 : value.length();
    if (place >= 0 && length <= get(place + 4)) {
      setValue(place, value);
      return;
    }
    int next = append(key, value, length);
    if (place >= 0) {
      KeyOffsetHashTable.set(bytes, place + 8, SUPERSEDED);
      index.move(slot, next);
    } else {
      index.add(slot, key.hashCode(), next);
    }
  }

  /// Returns the last change of a key, or null if it has none.
  Batch.@Nullable Change find(Bytes key) {
    if (isEmpty()) {
      return null;
    }
    int place = index.place(index.slotOf(bytes, key));
    if (place < 0) {
      return null;
    }
    Bytes value = valueAt(place);
    return new Batch.Change(key, value == null ? null : value.copy(), null);
  }

  /// Returns all changes as slices of this buffer, which a later put may overwrite.
  List<Batch.Change> changes() {
    List<Batch.Change> changes = new ArrayList<>(index.count());
    int next;
    for (int place = 0; place < end; place = next) {
      next = place + HEADER_SIZE + get(place) + get(place + 4);
      if (get(place + 8) != SUPERSEDED) {
        Bytes key = Bytes.wrap(bytes, place + HEADER_SIZE, get(place));
        changes.add(new Batch.Change(key, valueAt(place), null));
      }
    }
    return changes;
  }

  private int get(int at) {
    return KeyOffsetHashTable.get(bytes, at);
  }

  private @Nullable Bytes valueAt(int place) {
    int length = get(place + 8);
    int at = place + HEADER_SIZE + get(place);
    return length == DELETED ? null : Bytes.wrap(bytes, at, length);
  }

  private void setValue(int place, @Nullable Bytes value) {
    KeyOffsetHashTable.set(bytes, place + 8, value == null ? DELETED : value.length());
    if (value != null) {
      value.copyTo(bytes, place + HEADER_SIZE + get(place));
    }
  }

  private int append(Bytes key, @Nullable Bytes value, int room) {
    int place = end;
    end = Math.addExact(place, HEADER_SIZE + key.length() + room);
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
    }
    KeyOffsetHashTable.set(bytes, place, key.length());
    KeyOffsetHashTable.set(bytes, place + 4, room);
    key.copyTo(bytes, place + HEADER_SIZE);
    setValue(place, value);
    sizeBytes += key.length() + room;
    return place;
  }
}
