package dev.gamut.storage;

import dev.gamut.base.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A hash table that maps keys to the offsets of their entries in a byte array. It uses open
/// addressing, and stores only numbers. Each entry starts with the length of its key, and has the
/// key itself at a fixed distance after that.
final class KeyOffsetHashTable {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int SLOTS_MIN = 64;

  private final int keyOffset;

  /// Two numbers for each slot: the key's hash, and its entry's offset plus one, or 0 if the slot
  /// is free.
  private int[] slots = new int[SLOTS_MIN * 2];

  private int count;

  /// Creates an empty index.
  ///
  /// @param keyOffset the distance in bytes from the start of an entry to its key
  KeyOffsetHashTable(int keyOffset) {
    this.keyOffset = keyOffset;
  }

  static int get(byte[] bytes, int at) {
    return (int) INT.get(bytes, at);
  }

  static void set(byte[] bytes, int at, int value) {
    INT.set(bytes, at, value);
  }

  /// Removes all keys, and retains the allocated memory.
  void clear() {
    Arrays.fill(slots, 0);
    count = 0;
  }

  int count() {
    return count;
  }

  /// Returns the slot of a key or, if it is absent, the free slot where it would be added.
  int slotOf(byte[] bytes, Bytes key) {
    int hash = key.hashCode();
    int slot = firstSlot(hash);
    while (slots[slot + 1] != 0 && !(slots[slot] == hash && isAt(bytes, place(slot), key))) {
      slot = nextSlot(slot);
    }
    return slot;
  }

  /// Returns the slot of the entry with the given hash and offset, which must be in the index.
  int slotOf(int hash, int place) {
    int slot = firstSlot(hash);
    while (place(slot) != place) {
      slot = nextSlot(slot);
    }
    return slot;
  }

  private boolean isAt(byte[] bytes, int place, Bytes key) {
    int at = place + keyOffset;
    int offset = key.offset();
    return Arrays.equals(
        bytes, at, at + get(bytes, place), key.array(), offset, offset + key.length());
  }

  /// Returns the offset of a slot's entry, or a negative number if the slot is free.
  int place(int slot) {
    return slots[slot + 1] - 1;
  }

  /// Updates a slot after its entry has moved to another offset.
  void move(int slot, int place) {
    slots[slot + 1] = place + 1;
  }

  /// Stores an entry's hash and offset in a free slot. This invalidates slot numbers that were
  /// obtained earlier.
  void add(int slot, int hash, int place) {
    slots[slot] = hash;
    slots[slot + 1] = place + 1;
    if (++count > slots.length / 4) {
      spread();
    }
  }

  /// Frees a slot. This invalidates slot numbers that were obtained earlier.
  void remove(int slot) {
    count--;
    slots[slot + 1] = 0;
    // Those behind it might not be found any more from where they belong: they are put in anew.
    for (int next = nextSlot(slot); slots[next + 1] != 0; next = nextSlot(next)) {
      int place = slots[next + 1];
      slots[next + 1] = 0;
      put(slots[next], place);
    }
  }

  private void put(int hash, int placePlusOne) {
    int slot = firstSlot(hash);
    while (slots[slot + 1] != 0) {
      slot = nextSlot(slot);
    }
    slots[slot] = hash;
    slots[slot + 1] = placePlusOne;
  }

  private int firstSlot(int hash) {
    int mixed = hash * 0x9e3779b9;
    return (mixed ^ mixed >>> 16) << 1 & slots.length - 1;
  }

  private int nextSlot(int slot) {
    return slot + 2 & slots.length - 1;
  }

  private void spread() {
    int[] before = slots;
    slots = new int[before.length * 2];
    for (int i = 0; i < before.length; i += 2) {
      if (before[i + 1] != 0) {
        put(before[i], before[i + 1]);
      }
    }
  }
}
