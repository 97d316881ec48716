package dev.gamut.storage;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the values of frequently read keys, because a storage engine takes microseconds even to
/// find a value that is in its memory.
///
/// A key is admitted only when it is read twice in a short time, so that an import or a full scan
/// does not evict the working set. Eviction uses the second-chance algorithm: the oldest entry is
/// evicted unless it was used since it was last considered. An LRU list would need an update on
/// every read.
///
/// Entries are stored consecutively in a ring of bytes, and a value is overwritten in place if it
/// fits. Separate objects would be copied by every garbage collection, and would fill the old
/// generation.
final class ReadCache {
  /// The size of an entry's header: the key's length, the value's capacity and length, the key's
  /// hash, and a flag for recent use. The key and the value follow.
  private static final int HEADER_SIZE = 20;

  private static final int ROOM = 4;
  private static final int LENGTH = 8;
  private static final int HASH = 12;
  private static final int USED = 16;

  /// Special value lengths: `MISSING` means that the key does not exist in the store, and `GONE`
  /// that this entry is obsolete.
  private static final int MISSING = -1;

  private static final int GONE = -2;

  private static final Limit RING_MIN = new Limit("store.cache-initial-bytes", 4096, 1, 500);

  /// An entry is cached only if its size is at most the cache's capacity divided by this.
  private static final int PARTS_MIN = 8;

  /// The maximum number of recently used entries that one allocation spares from eviction. After
  /// that, the oldest entry is evicted even if it was used.
  private static final Limit SPARED_MAX = new Limit("store.cache-second-chances", 16, 0, 2);

  /// The number of slots that remember keys that were read once. It must be a power of two.
  private static final int NOTED_COUNT = 1 << 15;

  private final int bytesMax;
  private final KeyOffsetHashTable index = new KeyOffsetHashTable(HEADER_SIZE);
  private byte[] ring;

  /// The offsets in the ring of the oldest entry (`tail`) and of the next one to be added (`head`).
  private int tail;

  private int head;

  /// The offset at which the entries end before they continue at the start of the ring; 0 if they
  /// do not wrap around.
  private int wrap;

  /// The hashes of keys that were read once, so that a second read can admit them to the cache. A
  /// colliding hash overwrites an earlier one.
  private final int[] noted;

  /// The cached state of a key.
  ///
  /// @param value null if the key is known not to exist
  record Known(@Nullable Bytes value) {}

  /// Creates an empty cache.
  ///
  /// @param bytesMax the capacity, including keys, values and headers; 0 disables the cache
  ReadCache(long bytesMax) {
    require(bytesMax >= 0 && bytesMax <= 1 << 30, "recent values of %d bytes", bytesMax);
    this.bytesMax = (int) bytesMax;
    this.ring = new byte[RING_MIN.cap(this.bytesMax)];
    this.noted = new int[bytesMax == 0 ? 0 : NOTED_COUNT];
  }

  /// Returns the cached state of a key, or null if it is not cached.
  @Nullable Known find(Bytes key) {
    int place = index.count() == 0 ? -1 : index.place(index.slotOf(ring, key));
    if (place < 0) {
      return null;
    }
    if (get(place + USED) == 0) {
      KeyOffsetHashTable.set(ring, place + USED, 1);
    }
    int length = get(place + LENGTH);
    if (length == MISSING) {
      return new Known(null);
    }
    int at = place + HEADER_SIZE + get(place);
    return new Known(Bytes.wrap(Arrays.copyOfRange(ring, at, at + length)));
  }

  /// Records a read from the store after a cache miss. The value is cached if the key was also read
  /// shortly before.
  void read(Bytes key, @Nullable Bytes value) {
    if (bytesMax == 0) {
      return;
    }
    int hash = spread(key.hashCode());
    int place = hash & NOTED_COUNT - 1;
    if (noted[place] != hash) {
      noted[place] = hash;
      return;
    }
    set(key, value, true);
  }

  /// Mixes the bits of a hash, so that sequential keys do not collide. Never returns 0, which marks
  /// an empty slot.
  private static int spread(int hash) {
    int mixed = hash * 0x9E3779B9;
    mixed ^= mixed >>> 16;
    return mixed == 0 ? 1 : mixed;
  }

  /// Updates the cached value of a key that was written. A key that is not cached is not added.
  void written(Store.Batch.Change change) {
    if (index.count() != 0) {
      set(change.key(), change.value(), false);
    }
  }

  private void set(Bytes key, @Nullable Bytes value, boolean comesIn) {
    int slot = index.slotOf(ring, key);
    int place = index.place(slot);
    int length = value == null ? 0 : value.length();
    if (place >= 0 && length <= get(place + ROOM)) {
      setValue(place, value);
      return;
    }
    if (place >= 0) {
      KeyOffsetHashTable.set(ring, place + LENGTH, GONE);
      index.remove(slot);
    }
    if (place >= 0 || comesIn) {
      add(key, value, length);
    }
  }

  private void setValue(int place, @Nullable Bytes value) {
    KeyOffsetHashTable.set(ring, place + LENGTH, value == null ? MISSING : value.length());
    if (value != null) {
      value.copyTo(ring, place + HEADER_SIZE + get(place));
    }
  }

  private void add(Bytes key, @Nullable Bytes value, int room) {
    long size = (long) HEADER_SIZE + key.length() + room;
    if (size > bytesMax / PARTS_MIN) {
      return;
    }
    int place = allocate((int) size);
    KeyOffsetHashTable.set(ring, place, key.length());
    KeyOffsetHashTable.set(ring, place + ROOM, room);
    KeyOffsetHashTable.set(ring, place + HASH, key.hashCode());
    KeyOffsetHashTable.set(ring, place + USED, 0);
    key.copyTo(ring, place + HEADER_SIZE);
    setValue(place, value);
    index.add(index.slotOf(ring, key), key.hashCode(), place);
  }

  /// Allocates space for an entry at the head of the ring, evicting entries if necessary, and
  /// returns its offset.
  private int allocate(int size) {
    int spared = 0;
    while (head + size > limit()) {
      if (wrap != 0) {
        spared += dropOldest(!SPARED_MAX.isReachedBy(spared)) ? 0 : 1;
      } else if (tail == 0 && ring.length < bytesMax) {
        long wanted = Math.max(2L * ring.length, (long) head + size);
        ring = Arrays.copyOf(ring, (int) Math.min(bytesMax, wanted));
      } else {
        wrap = head;
        head = 0;
      }
    }
    int place = head;
    head += size;
    return place;
  }

  private int limit() {
    return wrap == 0 ? ring.length : tail;
  }

  /// Evicts the oldest entry and returns true. If it was recently used and `mayStay` is set, moves
  /// it to the head instead and returns false. Call this only while the ring is wrapped: the free
  /// space then directly precedes the oldest entry, so the move always fits.
  private boolean dropOldest(boolean mayStay) {
    int place = tail;
    int size = HEADER_SIZE + get(place) + get(place + ROOM);
    boolean isThere = get(place + LENGTH) != GONE;
    boolean stays = isThere && mayStay && get(place + USED) != 0;
    if (isThere) {
      int slot = index.slotOf(get(place + HASH), place);
      if (stays) {
        index.move(slot, head);
      } else {
        index.remove(slot);
      }
    }
    if (stays) {
      KeyOffsetHashTable.set(ring, place + USED, 0);
      System.arraycopy(ring, place, ring, head, size);
      head += size;
    }
    tail += size;
    if (tail == wrap) {
      tail = 0;
      wrap = 0;
    }
    return !stays;
  }

  private int get(int at) {
    return KeyOffsetHashTable.get(ring, at);
  }

  /// Removes all entries from the cache.
  void clear() {
    index.clear();
    tail = 0;
    head = 0;
    wrap = 0;
  }
}
