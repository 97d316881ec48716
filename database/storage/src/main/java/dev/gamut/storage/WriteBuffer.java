package dev.gamut.storage;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the last change of each of several thousand keys in two arrays. A map of objects would be
/// copied by every young-generation collection, and each lookup would touch five objects.
///
/// `bytes` contains the changes consecutively, and `index` maps each key to its offset. A change
/// overwrites the key's previous one in place if it fits. The entries whose keys start alike are
/// also chained, so that a narrow range is found without sorting the buffer.
///
/// An insert and a later delete of its key cancel each other, because the underlying store has
/// nothing to delete. That holds only if the insert is the key's first change in this buffer: an
/// earlier delete has yet to remove the stored value.
final class WriteBuffer {
  /// An entry's header: key length, value capacity, value length, the previous entry in its chain,
  /// and one byte at [#IS_NEW]. The key and the value follow.
  private static final int HEADER_SIZE = 17;

  /// The offset of the header byte that is 1 if the key did not exist before this buffer's changes.
  private static final int IS_NEW = 16;

  /// The length of the key prefix that selects a chain. The items of one partition key in a hash
  /// table have this many bytes in common.
  private static final int PREFIX_SIZE = 14;

  private static final int CHAIN_BITS = 12;
  private static final Limit CHAIN_LENGTH_MAX = new Limit("store.buffer-chain-length", 256, 1, 4);

  private static final int DELETED = -1;
  private static final int SUPERSEDED = -2;
  private static final Limit BYTES_MIN = new Limit("store.buffer-initial-bytes", 4096, 1, 200);

  private byte[] bytes = new byte[BYTES_MIN.getInt()];
  private int end;

  private final KeyOffsetHashTable index = new KeyOffsetHashTable(HEADER_SIZE);
  private long sizeBytes;

  /// For each chain, the offset of its last entry plus 1; 0 if it is empty.
  private final int[] chains = new int[1 << CHAIN_BITS];

  private boolean hasChains;

  /// Removes all changes, and retains the allocated memory.
  void clear() {
    index.clear();
    if (hasChains) {
      Arrays.fill(chains, 0);
      hasChains = false;
    }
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
  ///
  /// @param isInsert whether the key does not exist before this change
  void put(Bytes key, @Nullable Bytes value, boolean isInsert) {
    int slot = index.slotOf(bytes, key);
    int place = index.place(slot);
    if (place >= 0 && isInsert && !isNew(place) && Defect.CANCEL_EARLIER_TOMBSTONE.isPlanted()) {
      bytes[place + IS_NEW] = 1;
    }
    int length = value == null ? 0 : value.length();
    if (place >= 0 && length <= get(place + 4)) {
      setValue(place, value);
      return;
    }
    boolean isNew = place >= 0 ? isNew(place) : isInsert;
    int next = append(key, value, length);
    bytes[next + IS_NEW] = (byte) (isNew ? 1 : 0);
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

  /// Returns the changes as slices of this buffer, which a later put may overwrite. Omits the keys
  /// that were inserted and deleted again.
  List<Batch.Change> changes() {
    List<Batch.Change> changes = new ArrayList<>(index.count());
    int next;
    for (int place = 0; place < end; place = next) {
      next = place + HEADER_SIZE + get(place) + get(place + 4);
      int length = get(place + 8);
      if (length != SUPERSEDED && !(length == DELETED && isNew(place))) {
        Bytes key = Bytes.wrap(bytes, place + HEADER_SIZE, get(place));
        changes.add(new Batch.Change(key, valueAt(place), null));
      }
    }
    return changes;
  }

  /// Adds the changes in a range, as slices of this buffer. Returns false if finding them would
  /// take too long, because the range is wide or many keys start like it.
  boolean addChangesIn(Bytes from, @Nullable Bytes to, List<Batch.Change> into) {
    if (to == null || from.length() < PREFIX_SIZE || !to.startsWith(from.slice(0, PREFIX_SIZE))) {
      return false;
    }
    int count = 0;
    for (int place = chains[chainOf(from)] - 1; place >= 0; place = get(place + 12) - 1) {
      if (CHAIN_LENGTH_MAX.isExceededBy(++count)) {
        return false;
      }
      Bytes key = Bytes.wrap(bytes, place + HEADER_SIZE, get(place));
      if (get(place + 8) != SUPERSEDED && key.compareTo(from) >= 0 && key.compareTo(to) < 0) {
        into.add(new Batch.Change(key, valueAt(place), null));
      }
    }
    return true;
  }

  private static int chainOf(Bytes key) {
    int hash = 0;
    for (int at = 0; at < PREFIX_SIZE - Integer.BYTES; at += Integer.BYTES) {
      hash = (hash + KeyOffsetHashTable.get(key.array(), key.offset() + at)) * 0x9e3779b9;
    }
    hash += KeyOffsetHashTable.get(key.array(), key.offset() + PREFIX_SIZE - Integer.BYTES);
    return (hash * 0x9e3779b9) >>> (Integer.SIZE - CHAIN_BITS);
  }

  private boolean isNew(int place) {
    return bytes[place + IS_NEW] == 1;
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
    if (key.length() >= PREFIX_SIZE) {
      int chain = chainOf(key);
      KeyOffsetHashTable.set(bytes, place + 12, chains[chain]);
      chains[chain] = place + 1;
      hasChains = true;
    }
    key.copyTo(bytes, place + HEADER_SIZE);
    setValue(place, value);
    sizeBytes += key.length() + room;
    return place;
  }
}
