package dev.gamut.storage;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An ordered map of bytes that stores applied state. It has no log of its own: what it has not
/// flushed when the node stops is replayed from the journal. Every batch therefore carries the
/// applied position of its partition along with the data.
///
/// After a crash, the store contains a prefix of the batches, each of them complete. The prefix
/// extends at least to [#flushedSequence].
///
/// A store is confined to one loop, on which it is called and runs its callbacks. Every read sees
/// all earlier writes. A read that is served from memory usually completes before the call returns.
/// Other reads complete later, possibly out of order, and may or may not see writes made in the
/// meantime. A read that fails because of an I/O error or corruption never completes. The
/// [Condition] reports the failure, and the node must stop serving from this store.
public interface Store extends AutoCloseable {
  /// Reads the value of a key. The result is null if the key does not exist.
  void get(Bytes key, Consumer<@Nullable Bytes> answer);

  /// Reads a key like [#get(Bytes,Consumer)], but may drop the read if the caller stops waiting.
  default void get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    get(key, answer);
  }

  /// Starts to read keys concurrently, so that a later [#get] of each need not wait for the disk.
  /// This is only a hint: it does not change what any read returns, and calls no callback.
  ///
  /// @param keys in the order in which they will be read
  /// @return a handle that the caller must close once it has read the keys or will not read them
  default Prefetch prefetch(List<Bytes> keys) {
    return Prefetch.NONE;
  }

  /// Returns whether the store has all writes to the keys in [from, to). After file corruption, it
  /// may have lost keys or reverted to old values. The owner of the keys must then rebuild them,
  /// and this method returns false until they are deleted or rewritten.
  default boolean isWhole(Bytes from, Bytes to) {
    return true;
  }

  /// Reads the first entries of a range, in its direction and within its limits.
  void scan(Range range, Consumer<Page> answer);

  /// Reads a page like [#scan(Range,Consumer)], but may drop the read if the caller stops waiting.
  default void scan(Range range, Caller caller, Consumer<Page> answer) {
    scan(range, answer);
  }

  /// Returns the approximate size of the stored data in bytes; 0 if it is unknown.
  default long sizeBytes() {
    return 0;
  }

  /// Returns the approximate size of the keys in [from, to) and their values; 0 if it is unknown.
  default long sizeBytes(Bytes from, Bytes to) {
    return 0;
  }

  /// Applies a batch atomically, and returns its sequence, which increases with every batch. During
  /// a write stall it writes nothing and returns [#STALLED]; retry when [#onWritable] calls back.
  /// An empty batch writes nothing and returns the previous sequence. The batch must not be
  /// modified afterwards.
  long write(Batch batch);

  /// Applies a batch like [#write], but may build and write a large one on another thread. Passes
  /// the result of the write to `written`, immediately or in a later loop iteration. Until then, no
  /// other write is allowed, reads and flushes may or may not include the batch, and a view
  /// contains all of it or none.
  ///
  /// @param batch called once, on any thread. The arrays that back its keys and values may be
  ///   modified after `written` has been called
  default void writeInBackground(Supplier<Batch> batch, LongConsumer written) {
    written.accept(write(batch.get().copy()));
  }

  /// Returns how close the store is to a write stall: 0 while flushes and compactions keep up, and
  /// 1 when it accepts no writes. Writers should slow down in between. Takes microseconds.
  default double pressure() {
    return 0;
  }

  /// Runs a task once, in a later loop iteration, when a write stall has ended.
  void onWritable(Runnable task);

  /// Returns the sequence up to which all batches survive a crash. Sequences are not comparable
  /// after the store is reopened.
  long flushedSequence();

  /// Starts to flush the data in memory, without waiting. [#flushedSequence] shows the progress.
  void flush();

  /// Starts to flush, and runs `flushed` in a later loop iteration, once all earlier writes are
  /// durable. If they never become durable, it never runs.
  void flush(Runnable flushed);

  /// Notifies a listener, in a later loop iteration, of every change of condition. It also reports
  /// the current condition unless that is healthy, because a store can be opened on a full disk.
  void onCondition(Consumer<Condition> listener);

  /// Returns a view that later writes do not change, for sending snapshots. The caller must close
  /// it.
  View view();

  /// Returns a view of only the keys in [from, to), which may need less memory.
  default View view(Bytes from, Bytes to) {
    return view();
  }

  /// Closes the store without flushing, so unflushed writes may be lost as in a crash. Pending
  /// reads never complete. All views must be closed first, and no call may follow.
  @Override
  void close();

  long STALLED = -1;

  /// The health of the store, to which the node must react.
  sealed interface Condition {
    /// The store works normally.
    record Healthy() implements Condition {}

    /// The disk is full. Reads work, and writes continue while the reserved space lasts. They then
    /// stall, and resume automatically. The node should start nothing that needs space.
    record Full(String message) implements Condition {}

    /// The disk has failed or returned corrupt data. No further operation can be relied on.
    record Failed(String message) implements Condition {}
  }

  /// The bounds and limits of a scan. A page ends at the first limit that it reaches, but contains
  /// at least one entry if there is any.
  ///
  /// @param to the exclusive end key; null for no end
  /// @param bytesMax the limit on the total size of keys and values
  /// @param isDescending whether the scan starts at the last key before `to`, and ends at `from`
  record Range(Bytes from, @Nullable Bytes to, int countMax, int bytesMax, boolean isDescending) {
    public Range {
      require(countMax > 0, "count not positive: %d", countMax);
      require(bytesMax > 0, "bytes not positive: %d", bytesMax);
    }

    /// Creates an ascending range.
    public Range(Bytes from, @Nullable Bytes to, int countMax, int bytesMax) {
      this(from, to, countMax, bytesMax, false);
    }

    /// Returns the part of this range that remains when a page ends before the key `next`.
    public Range remainder(Bytes next) {
      return isDescending
          ? new Range(from, next.successor(), countMax, bytesMax, true)
          : new Range(next, to, countMax, bytesMax, false);
    }
  }

  /// One page of a scan.
  ///
  /// @param next the key at which to continue, inclusive in both directions; null at the end of the
  ///   range
  record Page(List<Entry> entries, @Nullable Bytes next) {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  record Entry(Bytes key, Bytes value) {}

  /// Keeps prefetched values in memory until it is closed. Closing it again has no effect.
  interface Prefetch {
    Prefetch NONE = () -> {};

    void close();
  }

  /// The party that waits for a read. Called on the store's loop.
  interface Caller {
    /// Waits for as long as a read takes.
    Caller PATIENT =
        new Caller() {
          @Override
          public boolean isWaiting() {
            return true;
          }

          @Override
          public void dropped() {}
        };

    /// Returns whether the result is still needed. Checked before the read uses the disk.
    boolean isWaiting();

    /// Called instead of the read's callback, after [#isWaiting] has returned false.
    void dropped();

    /// Returns a caller that runs `cleanup` before this one is notified of a dropped read.
    default Caller onDropped(Runnable cleanup) {
      Caller caller = this;
      return new Caller() {
        @Override
        public boolean isWaiting() {
          return caller.isWaiting();
        }

        @Override
        public void dropped() {
          cleanup.run();
          caller.dropped();
        }
      };
    }
  }

  /// A consistent snapshot of the store. Its reads always complete asynchronously.
  interface View extends AutoCloseable {
    void scan(Range range, Consumer<Page> answer);

    /// Reads a page like [#scan(Range,Consumer)], but may drop the read if the caller stops
    /// waiting.
    default void scan(Range range, Caller caller, Consumer<Page> answer) {
      scan(range, answer);
    }

    /// Reads the given keys, which are in ascending order, and returns those that exist. The page
    /// ends early, at the first key whose entry would exceed the size limit.
    void getAll(List<Bytes> keys, int bytesMax, Consumer<Page> answer);

    /// Closes the view. Pending reads never complete.
    @Override
    void close();
  }

  /// Changes that are applied atomically, in order.
  final class Batch {
    /// One change: a delete of [key, end) if `end` is set, a put if `value` is set, and otherwise a
    /// delete of `key`.
    ///
    /// @param isInsert whether this puts a key that does not exist; see [Batch#insert]
    public record Change(Bytes key, @Nullable Bytes value, @Nullable Bytes end, boolean isInsert) {
      public Change(Bytes key, @Nullable Bytes value, @Nullable Bytes end) {
        this(key, value, end, false);
      }
    }

    private final List<Change> changes = new ArrayList<>();
    private long sizeBytes;
    private boolean isUrgent;

    /// Allows a [BufferingStore] to accept this batch into memory even during a write stall, unless
    /// it deletes a range. Use it only for changes that may be needed to end the stall, and that
    /// affect a bounded set of keys.
    public void markUrgent() {
      isUrgent = true;
    }

    boolean isUrgent() {
      return isUrgent;
    }

    public Batch put(Bytes key, Bytes value) {
      changes.add(new Change(key, value, null));
      sizeBytes += key.length() + value.length();
      return this;
    }

    /// Puts a key that does not exist after all earlier changes. If the key is deleted soon, a
    /// [BufferingStore] writes neither change. The caller must be certain, because an existing
    /// value would reappear after that delete.
    public Batch insert(Bytes key, Bytes value) {
      changes.add(new Change(key, value, null, true));
      sizeBytes += key.length() + value.length();
      return this;
    }

    public Batch delete(Bytes key) {
      changes.add(new Change(key, null, null));
      sizeBytes += key.length();
      return this;
    }

    /// Deletes every key in [from, to). An empty range has no effect.
    public Batch deleteRange(Bytes from, Bytes to) {
      changes.add(new Change(from, null, to));
      sizeBytes += from.length() + to.length();
      return this;
    }

    /// Adds changes, which may be shared with other batches.
    public Batch addAll(Iterable<Change> others) {
      for (Change change : others) {
        changes.add(change);
        Bytes second = change.end() != null ? change.end() : change.value();
        sizeBytes += change.key().length() + (second == null ? 0 : second.length());
      }
      return this;
    }

    /// Returns a deep copy, which shares no arrays with this batch.
    public Batch copy() {
      Batch copy = new Batch();
      for (Change change : changes) {
        Bytes value = change.value();
        Bytes own = value == null ? null : value.copy();
        copy.changes.add(new Change(change.key().copy(), own, change.end()));
      }
      copy.sizeBytes = sizeBytes;
      return copy;
    }

    public List<Change> changes() {
      return changes;
    }

    public long sizeBytes() {
      return sizeBytes;
    }

    public boolean isEmpty() {
      return changes.isEmpty();
    }
  }
}
