package dev.gamut.storage;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the buffered changes of a [BufferingStore] to the underlying store, one large batch at a
/// time. It also tracks which of the buffered batches have reached that store, and which it has
/// flushed.
final class BackgroundFlush {
  private final Store store;
  private @Nullable WriteBuffer underWay;

  /// An emptied buffer that is kept for reuse. Allocating a new one each time would fill the old
  /// generation with garbage.
  private @Nullable WriteBuffer spare;

  /// The tasks to run when the write in flight has reached the underlying store.
  private final List<Runnable> onceArrived = new ArrayList<>();

  private final ArrayDeque<Arrived> unflushed = new ArrayDeque<>();
  private long last;
  private long flushedSequence;
  private boolean stalled;
  private boolean closed;

  /// Records that the buffered batches up to `sequence` reached the underlying store in its batch
  /// `storeSequence`.
  private record Arrived(long sequence, long storeSequence) {}

  BackgroundFlush(Store store) {
    this.store = store;
  }

  boolean isUnderWay() {
    return underWay != null;
  }

  /// Returns whether the underlying store rejected the last write because of a write stall.
  boolean isStalled() {
    return stalled;
  }

  /// Returns the change of a key in the write that is in flight, or null if there is none.
  Batch.@Nullable Change find(Bytes key) {
    return underWay == null ? null : underWay.find(key);
  }

  /// See [WriteBuffer#addChangesIn].
  boolean addChangesIn(Bytes from, @Nullable Bytes to, List<Batch.Change> into) {
    return underWay == null || underWay.addChangesIn(from, to, into);
  }

  List<Batch.Change> changes() {
    return underWay == null ? List.of() : underWay.changes();
  }

  /// Returns the sequence of the last buffered batch that has reached the underlying store.
  long last() {
    return last;
  }

  /// Returns an empty buffer, reusing the previous one if possible.
  WriteBuffer take() {
    WriteBuffer taken = spare != null ? spare : new WriteBuffer();
    spare = null;
    return taken;
  }

  /// Starts to write the changes of the batches up to `sequence` in the background. The caller must
  /// not modify `changes` afterward, because another thread reads it.
  void begin(WriteBuffer changes, long sequence) {
    underWay = changes;
    send(changes, sequence);
  }

  private void send(WriteBuffer changes, long sequence) {
    store.writeInBackground(() -> batchOf(changes), written -> sent(changes, sequence, written));
  }

  private void sent(WriteBuffer changes, long sequence, long written) {
    if (closed) {
      return;
    }
    stalled = written == Store.STALLED;
    if (stalled) {
      store.onWritable(() -> sendAgain(changes, sequence));
      return;
    }
    underWay = null;
    changes.clear();
    spare = changes;
    arrived(sequence, written);
    List<Runnable> tasks = List.copyOf(onceArrived);
    onceArrived.clear();
    tasks.forEach(Runnable::run);
  }

  private void sendAgain(WriteBuffer changes, long sequence) {
    if (!closed) {
      send(changes, sequence);
    }
  }

  /// Writes the changes of the batches up to `sequence` synchronously. Returns false if the
  /// underlying store is stalled.
  boolean atOnce(WriteBuffer changes, long sequence) {
    long written = store.write(batchOf(changes));
    stalled = written == Store.STALLED;
    if (!stalled) {
      arrived(sequence, written);
    }
    return !stalled;
  }

  private static Batch batchOf(WriteBuffer changes) {
    return new Batch().addAll(ChangeByKey.sorted(changes.changes()));
  }

  void arrived(long sequence, long storeSequence) {
    last = sequence;
    unflushed.add(new Arrived(sequence, storeSequence));
  }

  /// Runs a task on the loop when the write in flight has reached the underlying store.
  void onceArrived(Runnable task) {
    onceArrived.add(task);
  }

  /// Returns the sequence of the last buffered batch that the underlying store has made durable.
  long flushedSequence() {
    long flushed = store.flushedSequence();
    while (!unflushed.isEmpty() && unflushed.element().storeSequence() <= flushed) {
      flushedSequence = unflushed.remove().sequence();
    }
    return flushedSequence;
  }

  void close() {
    closed = true;
  }

  /// A change with the first eight bytes of its key, for fast sorting. That prefix decides nearly
  /// all comparisons, whereas comparing whole keys reads three objects each time.
  record ChangeByKey(long head, Store.Batch.Change change) implements Comparable<ChangeByKey> {
    /// Returns changes in key order. A storage engine inserts a key faster if it is close to the
    /// previous one.
    static List<Store.Batch.Change> sorted(Collection<Store.Batch.Change> changes) {
      ChangeByKey[] order = new ChangeByKey[changes.size()];
      int count = 0;
      for (Store.Batch.Change change : changes) {
        order[count++] = new ChangeByKey(head(change.key()), change);
      }
      Arrays.sort(order);
      List<Store.Batch.Change> sorted = new ArrayList<>(count);
      for (ChangeByKey each : order) {
        sorted.add(each.change);
      }
      return sorted;
    }

    /// Returns the first eight bytes of a key as one number, padded with zeros.
    private static long head(Bytes key) {
      long head = 0;
      for (int i = 0; i < Long.BYTES; i++) {
        head = head << 8 | (i < key.length() ? key.get(i) & 0xff : 0);
      }
      return head;
    }

    @Override
    public int compareTo(ChangeByKey other) {
      int byHead = Long.compareUnsigned(head, other.head);
      return byHead != 0 ? byHead : change.key().compareTo(other.change.key());
    }
  }
}
