package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.LostValue;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records the later deletes and expirations ([RemovedWrites]) of the keys that have an entry in a
/// [ConflictLedger]. Nothing else shows that an absent key was written after it lost a value. A
/// Bloom filter holds the watched keys, and a false positive costs only an unneeded record.
///
/// A Bloom filter cannot remove keys, so there are two generations of watched keys and records. New
/// ones go to the current generation. When all ledger entries that need the older generation have
/// expired, it is emptied and becomes the current one.
///
/// All store keys start with the key of a ledger entry number that is never used or read. Release
/// 0.5.0 therefore accepts them in a snapshot, and ignores them.
///
/// After that key:
///
///     (nothing)                          current generation u8 · used generations u8
///                                        · its first entry varint · next entry varint
///     generation u8 · 00 · index varint  one of the 4,096 words of the Bloom filter
///     generation u8 · 01 · …             the removed writes of the watched keys, and of all keys
///                                        until former leaders have reported
final class ConflictWatches {
  private final Store store;
  private final Bytes stateKey;
  private final List<Generation> generations;
  private int current;

  /// A bit for each of the two generations of watched keys (the current and the previous key
  /// filter), set if that generation is not empty.
  private int used;

  /// The number of the first conflict log entry whose key is watched by the current generation, the
  /// one of the two key filters that receives new keys.
  private long firstEntry;

  /// The number of the next conflict log entry to consider for watching. All earlier ones have been
  /// passed to `add`.
  private long nextEntry = 1;

  private boolean isChanged;

  private record Generation(StoredBloomFilter keys, RemovedWrites writes) {}

  ConflictWatches(Store store, PartitionDescriptor descriptor, long filterBytes) {
    this.store = store;
    this.stateKey = StoreKeys.conflict(descriptor, Long.MAX_VALUE);
    this.generations = List.of(generation(0, filterBytes), generation(1, filterBytes));
  }

  private Generation generation(int number, long filterBytes) {
    return new Generation(
        new StoredBloomFilter(new ByteWriter().raw(stateKey).u8(number).u8(0).take(), filterBytes),
        new RemovedWrites(store, new ByteWriter().raw(stateKey).u8(number).u8(1).take()));
  }

  private Generation useCurrent() {
    used |= 1 << current;
    isChanged = true;
    return generations.get(current);
  }

  /// Returns whether later deletes of a lost value's key must be recorded. They must if the value
  /// is marked as having no later write, because an unrecorded delete would make that mark false.
  static boolean isNeededBy(LostValue value) {
    return LostValue.Absence.of(value.lost()) == LostValue.Absence.UNCHANGED;
  }

  void add(long number, LostValue value) {
    if (isNeededBy(value)) {
      useCurrent().keys().add(value.encodedKey());
    }
    nextEntry = Math.max(nextEntry, number + 1);
    isChanged = true;
  }

  long nextEntry() {
    return nextEntry;
  }

  boolean isWatched(Bytes encodedKey) {
    return generations.getFirst().keys().mayContain(encodedKey)
        || generations.getLast().keys().mayContain(encodedKey);
  }

  /// Returns the record to which deletes and expirations are currently added, for the keys that
  /// have an entry in the conflict ledger.
  RemovedWrites writes() {
    return useCurrent().writes();
  }

  /// Reads the version of the latest recorded delete or expired write of a key, and passes it to
  /// `done`, or `floor` if that is later. See [RemovedWrites#find].
  void find(Bytes encodedKey, Version floor, Consumer<Version> done) {
    RemovedWrites first = generations.getFirst().writes();
    RemovedWrites second = generations.getLast().writes();
    first.find(encodedKey, floor, latest -> second.find(encodedKey, latest, done));
  }

  /// Deletes the watched keys and recorded deletes that only the conflict log entries below
  /// `number` need. They are deleted a whole generation at a time.
  void dropBelow(long number, Store.Batch batch) {
    while (used != 0 && number >= firstEntry) {
      current = 1 - current;
      generations.get(current).keys().clear(batch);
      generations.get(current).writes().clear(batch);
      used &= ~(1 << current);
      firstEntry = nextEntry;
      isChanged = true;
    }
  }

  void save(Store.Batch batch) {
    if (isChanged) {
      generations.forEach(each -> each.keys().save(batch));
      ByteWriter out = new ByteWriter(24).u8(current).u8(used);
      batch.put(stateKey, out.varint(firstEntry).varint(nextEntry).take());
      isChanged = false;
    }
  }

  void load(Runnable done) {
    store.get(
        stateKey,
        state -> {
          reset(state);
          if (used == 0) {
            done.run();
          } else {
            StoredBloomFilter second = generations.getLast().keys();
            generations.getFirst().keys().load(store, () -> second.load(store, done));
          }
        });
  }

  /// Empties the key filters in memory, and restores the other fields from a stored state record,
  /// or to their initial values if it is null.
  void reset(@Nullable Bytes state) {
    generations.forEach(each -> each.keys().reset());
    isChanged = false;
    ByteReader in = new ByteReader(state == null ? Bytes.wrap(new byte[] {0, 0, 0, 1}) : state);
    try {
      current = in.u8();
      used = in.u8();
      firstEntry = in.varint();
      nextEntry = in.varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("the watched keys of a conflict log cannot be read", e);
    }
  }
}
