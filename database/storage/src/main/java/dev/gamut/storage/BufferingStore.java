package dev.gamut.storage;

import static dev.gamut.base.Invariant.require;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.io.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A write-back buffer that merges small batches in memory, and writes them to an underlying store
/// as one large batch.
///
/// Replicas write one batch per loop iteration, each with a few items, the applied position and
/// some outcomes. A storage engine takes ten microseconds for any batch, and stores every version
/// of a position that is overwritten a thousand times a second. With buffering, the fixed cost is
/// paid once per several thousand batches, and only the last version of each key is written. Keys
/// are also written in order, which improves locality in the engine. The underlying store writes in
/// the background while the next changes are buffered.
///
/// A crash loses buffered and in-flight changes, like the unflushed ones of the underlying store.
/// Batches are passed on complete and in order, so that store still contains a prefix of the
/// writes. A read of a key checks the buffer first, and so does a scan of a narrow range. For any
/// other scan or a view, a small buffer is written through immediately. A larger one is overlaid on
/// the underlying store's results, as are changes that are in flight or blocked by a stall.
/// Frequently read values are also cached here.
///
/// Every write passes through here, so this store also holds the prefetched values ([Prefetcher]).
public final class BufferingStore implements Store {
  private static final RarePath CACHE_MISS = new RarePath("store.cache-miss");
  private static final RarePath OVERLAY = new RarePath("store.overlaid-read");
  private static final RarePath WRITE_THROUGH = new RarePath("store.write-through");

  /// A scan or view first writes the buffer to the underlying store if the buffer is at most its
  /// capacity divided by this. A larger buffer is overlaid on the results instead.
  private static final int SYNC_WRITE_DIVISOR = 8;

  /// The bytes by which urgent batches (see [Store.Batch#markUrgent]) may exceed the buffer's
  /// capacity during a write stall.
  private static final long URGENT_BYTES_MAX = 8 << 20;

  private final Store store;
  private final long bytesMax;
  private final ReadCache readCache;
  private final BackgroundFlush backgroundFlush;
  private final Prefetcher prefetcher;

  /// The last change of each key.
  private WriteBuffer buffer = new WriteBuffer();

  /// The sequence of the last batch written to this store.
  private long sequence;

  /// The sequence of the last batch for which a flush was requested.
  private long flushRequested;

  private final List<View> scanViews = new ArrayList<>();
  private boolean isFlushDeferred;
  private boolean stopped;

  /// @param bytesMax the size of the buffer, in bytes of keys and values. The same limit applies to
  ///   the changes in flight, and to the prefetched values
  /// @param recentBytesMax the size of the cache of frequently read values; 0 for no cache
  public BufferingStore(Store store, long bytesMax, long recentBytesMax) {
    require(bytesMax > 0, "bytes not positive: %d", bytesMax);
    this.store = store;
    this.bytesMax = bytesMax;
    this.readCache = new ReadCache(recentBytesMax);
    this.backgroundFlush = new BackgroundFlush(store);
    this.prefetcher = new Prefetcher(this::read, bytesMax);
  }

  @Override
  public void get(Bytes key, Consumer<@Nullable Bytes> answer) {
    get(key, Caller.PATIENT, answer);
  }

  @Override
  public void get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    if (!prefetcher.get(key, answer)) {
      read(key, caller, answer);
    }
  }

  @Override
  public Prefetch prefetch(List<Bytes> keys) {
    return prefetcher.prefetch(keys);
  }

  private void read(Bytes key, Consumer<@Nullable Bytes> answer) {
    read(key, Caller.PATIENT, answer);
  }

  private void read(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    Batch.Change buffered = buffer.find(key);
    Batch.Change change = buffered != null ? buffered : backgroundFlush.find(key);
    if (change != null) {
      answer.accept(change.value());
      return;
    }
    ReadCache.Known known = readCache.find(key);
    if (known != null && !CACHE_MISS.isTaken()) {
      answer.accept(known.value());
      return;
    }
    long readSequence = sequence;
    store.get(
        key,
        caller,
        value -> {
          // A delayed result may be older than a write made in the meantime.
          if (readSequence == sequence) {
            readCache.read(key, value);
          }
          answer.accept(value);
        });
  }

  @Override
  public boolean isWhole(Bytes from, Bytes to) {
    return store.isWhole(from, to);
  }

  @Override
  public long sizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public long sizeBytes(Bytes from, Bytes to) {
    return store.sizeBytes(from, to);
  }

  @Override
  public long write(Batch batch) {
    if (batch.isEmpty()) {
      return sequence;
    }
    long written = writeUnlessStalled(batch);
    return written == STALLED && mayHoldDuringStall(batch) ? addToBuffer(batch) : written;
  }

  private boolean mayHoldDuringStall(Batch batch) {
    return batch.isUrgent() && isSimple(batch) && buffer.sizeBytes() - bytesMax < URGENT_BYTES_MAX;
  }

  private long writeUnlessStalled(Batch batch) {
    if (!isSimple(batch) || batch.sizeBytes() > bytesMax || WRITE_THROUGH.isTaken()) {
      return flushBufferNow() ? writeThrough(batch) : STALLED;
    }
    if (backgroundFlush.isStalled() && !flushBufferNow()) {
      return STALLED;
    }
    if (buffer.sizeBytes() + batch.sizeBytes() > bytesMax && !flushBuffer()) {
      return STALLED;
    }
    return addToBuffer(batch);
  }

  private long addToBuffer(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      updateCaches(change);
      buffer.put(change.key(), change.value(), change.isInsert());
    }
    return ++sequence;
  }

  private static boolean isSimple(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      if (change.end() != null) {
        return false;
      }
    }
    return true;
  }

  private long writeThrough(Batch batch) {
    long written = store.write(batch);
    if (written == STALLED) {
      return STALLED;
    }
    batch.changes().forEach(this::updateCaches);
    backgroundFlush.arrived(++sequence, written);
    return sequence;
  }

  private void updateCaches(Batch.Change change) {
    prefetcher.invalidate(change);
    if (change.end() == null) {
      readCache.written(change);
    } else {
      readCache.clear();
    }
  }

  /// Starts to write the buffer to the underlying store in the background. Returns false if the
  /// buffer is not empty and the previous write is still in flight.
  @CanIgnoreReturnValue
  public boolean flushBuffer() {
    if (!buffer.isEmpty() && !backgroundFlush.isUnderWay()) {
      backgroundFlush.begin(swapBuffer(), sequence);
    }
    return buffer.isEmpty();
  }

  private WriteBuffer swapBuffer() {
    WriteBuffer full = buffer;
    buffer = backgroundFlush.take();
    return full;
  }

  /// Writes the buffer to the underlying store synchronously. Returns false if a write is still in
  /// flight, or if that store is stalled.
  private boolean flushBufferNow() {
    if (backgroundFlush.isUnderWay()) {
      return false;
    }
    if (buffer.isEmpty()) {
      return true;
    }
    boolean done = backgroundFlush.atOnce(buffer, sequence);
    if (done) {
      swapBuffer();
    }
    return done;
  }

  /// Returns whether the underlying store has all changes, after writing the buffer if it is small.
  private boolean isStoreUpToDate() {
    if (buffer.sizeBytes() <= bytesMax / SYNC_WRITE_DIVISOR && !OVERLAY.isTaken()) {
      return flushBufferNow();
    }
    return flushBuffer() && !backgroundFlush.isUnderWay();
  }

  @Override
  public double pressure() {
    return store.pressure();
  }

  @Override
  public void onWritable(Runnable task) {
    if (backgroundFlush.isUnderWay()) {
      backgroundFlush.onceArrived(() -> store.onWritable(task));
    } else {
      store.onWritable(task);
    }
  }

  @Override
  public long flushedSequence() {
    return backgroundFlush.flushedSequence();
  }

  @Override
  public void flush() {
    flushRequested = sequence;
    flushStore();
  }

  /// Flushes the underlying store, and flushes it again once the outstanding changes have reached
  /// it.
  private void flushStore() {
    boolean arrived = hasReachedStore(flushRequested);
    store.flush();
    if (!arrived && !isFlushDeferred) {
      isFlushDeferred = true;
      backgroundFlush.onceArrived(
          () -> {
            isFlushDeferred = false;
            flushStore();
          });
    }
  }

  /// Returns whether all batches up to `last` are in the underlying store, and starts to write them
  /// if necessary.
  private boolean hasReachedStore(long last) {
    if (backgroundFlush.last() < last) {
      flushBuffer();
    }
    return backgroundFlush.last() >= last;
  }

  @Override
  public void flush(Runnable flushed) {
    flush(sequence, flushed);
  }

  private void flush(long last, Runnable flushed) {
    if (hasReachedStore(last)) {
      store.flush(flushed);
    } else {
      backgroundFlush.onceArrived(() -> flush(last, flushed));
    }
  }

  @Override
  public void onCondition(Consumer<Condition> listener) {
    store.onCondition(listener);
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    scan(range, Caller.PATIENT, answer);
  }

  @Override
  public void scan(Range range, Caller caller, Consumer<Page> answer) {
    List<Batch.Change> changes = new ArrayList<>(0);
    if (stopped
        || !backgroundFlush.addChangesIn(range.from(), range.to(), changes)
        || !buffer.addChangesIn(range.from(), range.to(), changes)) {
      scanWide(range, caller, answer);
    } else if (changes.isEmpty()) {
      store.scan(range, caller, answer);
    } else {
      scanNarrow(range, changes, caller, answer);
    }
  }

  /// Overlays the buffered changes of a range on the latest state of the underlying store, which
  /// saves writing the buffer or opening a view.
  private void scanNarrow(
      Range range, List<Batch.Change> changes, Caller caller, Consumer<Page> answer) {
    long readSequence = sequence;
    OverlaidView view = new OverlaidView(new LatestState(store), range.from(), range.to());
    view.lay(changes);
    view.scan(
        range,
        caller,
        page -> {
          // A delayed page could combine the overlay with a part of a later write.
          if (readSequence == sequence) {
            answer.accept(page);
          } else {
            scanWide(range, caller, answer);
          }
        });
  }

  /// Presents a store as a view that is valid only until the store is next written.
  private record LatestState(Store store) implements View {
    @Override
    public void scan(Range range, Consumer<Page> answer) {
      store.scan(range, answer);
    }

    @Override
    public void scan(Range range, Caller caller, Consumer<Page> answer) {
      store.scan(range, caller, answer);
    }

    @Override
    public void getAll(List<Bytes> keys, int bytesMax, Consumer<Page> answer) {
      throw new UnsupportedOperationException("the latest state is only scanned");
    }

    @Override
    public void close() {}
  }

  private void scanWide(Range range, Caller caller, Consumer<Page> answer) {
    if (isStoreUpToDate()) {
      store.scan(range, caller, answer);
      return;
    }
    if (stopped) {
      return;
    }
    // Use a view, because a delayed page of the store could contain a part of a later write.
    View view = overlaid(range.from(), range.to());
    scanViews.add(view);
    Runnable release =
        () -> {
          scanViews.remove(view);
          view.close();
        };
    view.scan(
        range,
        caller.onDropped(release),
        page -> {
          release.run();
          answer.accept(page);
        });
  }

  @Override
  public View view() {
    return isStoreUpToDate() ? store.view() : overlaid(Bytes.EMPTY, null);
  }

  @Override
  public View view(Bytes from, Bytes to) {
    return isStoreUpToDate() ? store.view() : overlaid(from, to);
  }

  /// Returns a view of the underlying store, overlaid with the changes that have not reached it.
  private View overlaid(Bytes from, @Nullable Bytes to) {
    OverlaidView view = new OverlaidView(store.view(), from, to);
    view.lay(backgroundFlush.changes());
    view.lay(buffer.changes());
    return view;
  }

  /// Abandons the scans in flight, because the underlying store must have no open views when it is
  /// closed.
  public void stop() {
    stopped = true;
    prefetcher.stop();
    backgroundFlush.close();
    scanViews.forEach(View::close);
    scanViews.clear();
  }

  @Override
  public void close() {
    stop();
    store.close();
  }
}
