package dev.gamut.storage;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements [Store#prefetch] for a [BufferingStore]: reads keys concurrently, in the order of the
/// requests, and retains each value until all its requests are closed or the key is written.
///
/// A key has a slot only if it has not been written since the slot was created. A slot's value is
/// therefore current, and so is the result of its read in flight.
///
/// The retained values exceed `bytesMax` by at most one value. The size of a value is unknown until
/// it arrives, so each read in flight counts with the size of the largest recent values. The limits
/// never delay a `get`.
///
/// Any way to change the store that bypasses `BufferingStore.write` must also invalidate these
/// values and the [ReadCache]. The simulator tests the invalidation with the fault `reads_slow`.
final class Prefetcher {
  private static final RarePath NO_MEMORY = new RarePath("store.prefetch-discarded");

  /// Enough to keep the reader threads busy. More would delay the reads of clients.
  static final Limit READS_IN_FLIGHT_MAX = new Limit("store.prefetch-reads", 64, 1, 3);

  /// Each smaller value reduces the expected size by this fraction, as a divisor.
  private static final int SIZE_DECAY = 8;

  private final Reader reader;
  private final long bytesMax;
  private final Map<Bytes, Slot> slots = new HashMap<>();
  private final SequencedSet<Slot> queued = new LinkedHashSet<>();
  private int readsInFlight;
  private long retainedBytes;
  private long expectedValueBytes;
  private boolean startingReads;
  private boolean stopped;

  /// Reads the current value of a key, as [Store#get] does.
  interface Reader {
    void get(Bytes key, Consumer<@Nullable Bytes> answer);
  }

  private enum State {
    QUEUED,
    READING,
    LOADED,
    DISCARDED
  }

  private static final class Slot {
    final Bytes key;
    final List<Consumer<@Nullable Bytes>> waiters = new ArrayList<>();
    State state = State.QUEUED;
    int requests;
    @Nullable Bytes value;

    Slot(Bytes key) {
      this.key = key;
    }
  }

  Prefetcher(Reader reader, long bytesMax) {
    this.reader = reader;
    this.bytesMax = bytesMax;
    this.expectedValueBytes = bytesMax / 4;
  }

  Store.Prefetch prefetch(List<Bytes> keys) {
    List<Slot> requested = new ArrayList<>(keys.size());
    for (Bytes key : keys) {
      Slot slot = slots.computeIfAbsent(key, Slot::new);
      if (slot.requests++ == 0) {
        queued.add(slot);
      }
      requested.add(slot);
    }
    startReads();
    return () -> release(requested);
  }

  private void release(List<Slot> requested) {
    for (Slot slot : requested) {
      if (--slot.requests == 0) {
        discard(slot);
      }
    }
    requested.clear();
  }

  /// Serves a read, now or later, if its key was requested. Returns false otherwise.
  boolean get(Bytes key, Consumer<@Nullable Bytes> answer) {
    if (slots.isEmpty()) {
      return false;
    }
    // Releases and writes may have freed memory.
    startReads();
    Slot slot = slots.get(key);
    if (slot == null) {
      return false;
    }
    if (slot.state == State.LOADED) {
      answer.accept(slot.value);
      return true;
    }
    slot.waiters.add(answer);
    if (queued.remove(slot)) {
      read(slot);
    }
    return true;
  }

  /// Discards the values that a change makes stale. A `get` that is already waiting still receives
  /// the older value, as [Store] allows.
  void invalidate(Batch.Change change) {
    if (slots.isEmpty()) {
      return;
    }
    Bytes end = change.end();
    if (end == null) {
      Slot slot = slots.get(change.key());
      if (slot != null && !Defect.SERVE_STALE_PREFETCH.isPlanted()) {
        discard(slot);
      }
      return;
    }
    for (Slot slot : List.copyOf(slots.values())) {
      if (slot.key.compareTo(change.key()) >= 0 && slot.key.compareTo(end) < 0) {
        discard(slot);
      }
    }
  }

  /// Starts no further reads, except for those that a `get` needs.
  void stop() {
    stopped = true;
  }

  private void startReads() {
    if (startingReads) {
      return;
    }
    startingReads = true;
    while (!queued.isEmpty() && hasCapacity() && !stopped) {
      read(queued.removeFirst());
    }
    startingReads = false;
  }

  private boolean hasCapacity() {
    return readsInFlight < READS_IN_FLIGHT_MAX.getInt()
        && retainedBytes + readsInFlight * expectedValueBytes < bytesMax;
  }

  private void read(Slot slot) {
    slot.state = State.READING;
    readsInFlight++;
    reader.get(slot.key, value -> arrived(slot, value));
  }

  private void arrived(Slot slot, @Nullable Bytes value) {
    readsInFlight--;
    expectedValueBytes =
        Math.max(sizeOf(value), expectedValueBytes - expectedValueBytes / SIZE_DECAY);
    if (slot.state == State.READING && retainedBytes < bytesMax && !NO_MEMORY.isTaken()) {
      slot.state = State.LOADED;
      slot.value = value;
      retainedBytes += sizeOf(value);
    } else {
      discard(slot);
    }
    for (Consumer<@Nullable Bytes> waiter : slot.waiters) {
      waiter.accept(value);
    }
    slot.waiters.clear();
    startReads();
  }

  private void discard(Slot slot) {
    slots.remove(slot.key, slot);
    queued.remove(slot);
    retainedBytes -= sizeOf(slot.value);
    slot.value = null;
    slot.state = State.DISCARDED;
  }

  private static int sizeOf(@Nullable Bytes value) {
    return value == null ? 0 : value.length();
  }
}
