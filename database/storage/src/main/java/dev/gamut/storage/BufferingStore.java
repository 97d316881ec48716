package dev.gamut.storage;

import static dev.gamut.base.Invariant.require;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gathers small batches in memory and hands them to another store as one large one.
///
/// Replicas write a batch a turn, each with a few items, its applied position and some outcomes; a
/// storage engine takes ten microseconds for any of them, and keeps every version of a position
/// that is overwritten a thousand times a second. Gathered, the fixed cost is paid once in some
/// thousand batches, only the last version of a key goes on, and keys go on in their order, so that
/// the engine finds their places close to each other. The store behind writes what it is handed
/// beside the loop, while the next changes gather.
///
/// What is gathered or on its way is lost in a crash, like what the store behind has not flushed:
/// the batches handed on are whole and in order, so the store behind still holds a prefix of what
/// was written. Reads of a key look here first. For a scan and a view, little is handed on at once;
/// more is laid over what the store behind answers, and so is what is on its way or cannot go while
/// the store behind stalls. What is read again and again is kept here as well.
///
/// Every write passes through here, so this store also holds the prefetched values ([Prefetcher]).
public final class BufferingStore implements Store {
  private static final RarePath CACHE_MISS = new RarePath("store.cache-miss");
  private static final RarePath OVERLAY = new RarePath("store.overlaid-read");
  private static final RarePath WRITE_THROUGH = new RarePath("store.write-through");

  /// What is handed on while the loop waits: this part of what gathers at the most.
  private static final int AT_ONCE_PART = 8;

  /// By how much urgent batches may overfill the buffer during a stall.
  private static final long URGENT_BYTES_MAX = 8 << 20;

  private final Store store;
  private final long bytesMax;
  private final ReadCache recent;
  private final BackgroundFlush handingOn;
  private final Prefetcher prefetcher;

  /// The last change of each key.
  private WriteBuffer gathered = new WriteBuffer();

  /// The last batch written here.
  private long sequence;

  /// The last batch that is to be flushed.
  private long flushAsked;

  private final List<View> scanned = new ArrayList<>();
  private boolean flushWaits;
  private boolean stopped;

  /// @param bytesMax of keys and values to gather; as much may be on its way, and as much may be
  ///   prefetched
  /// @param recentBytesMax of keys and values that are read often, to answer from here; 0 for none
  public BufferingStore(Store store, long bytesMax, long recentBytesMax) {
    require(bytesMax > 0, "bytes not positive: %d", bytesMax);
    this.store = store;
    this.bytesMax = bytesMax;
    this.recent = new ReadCache(recentBytesMax);
    this.handingOn = new BackgroundFlush(store);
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
    Batch.Change gatheredLast = gathered.find(key);
    Batch.Change change = gatheredLast != null ? gatheredLast : handingOn.find(key);
    if (change != null) {
      answer.accept(change.value());
      return;
    }
    ReadCache.Known known = recent.find(key);
    if (known != null && !CACHE_MISS.isTaken()) {
      answer.accept(known.value());
      return;
    }
    long asked = sequence;
    store.get(
        key,
        caller,
        value -> {
          // A late answer may be older than what was written since.
          if (asked == sequence) {
            recent.read(key, value);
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
    return written == STALLED && mayHoldDuringStall(batch) ? gather(batch) : written;
  }

  private boolean mayHoldDuringStall(Batch batch) {
    return batch.isUrgent()
        && isSimple(batch)
        && gathered.sizeBytes() - bytesMax < URGENT_BYTES_MAX;
  }

  private long writeUnlessStalled(Batch batch) {
    if (!isSimple(batch) || batch.sizeBytes() > bytesMax || WRITE_THROUGH.isTaken()) {
      return flushBufferNow() ? writeThrough(batch) : STALLED;
    }
    if (handingOn.isStalled() && !flushBufferNow()) {
      return STALLED;
    }
    if (gathered.sizeBytes() + batch.sizeBytes() > bytesMax && !flushBuffer()) {
      return STALLED;
    }
    return gather(batch);
  }

  private long gather(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      updateCaches(change);
      gathered.put(change.key(), change.value());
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
    handingOn.arrived(++sequence, written);
    return sequence;
  }

  private void updateCaches(Batch.Change change) {
    prefetcher.invalidate(change);
    if (change.end() == null) {
      recent.written(change);
    } else {
      recent.clear();
    }
  }

  /// Begins to hand on what is gathered, beside the loop; false when there is something, and what
  /// was gathered before is still on its way.
  @CanIgnoreReturnValue
  public boolean flushBuffer() {
    if (!gathered.isEmpty() && !handingOn.isUnderWay()) {
      handingOn.begin(startAnew(), sequence);
    }
    return gathered.isEmpty();
  }

  private WriteBuffer startAnew() {
    WriteBuffer whole = gathered;
    gathered = handingOn.take();
    return whole;
  }

  /// Hands on what is gathered before it returns; false when something is on its way still, or the
  /// store behind stalls.
  private boolean flushBufferNow() {
    if (handingOn.isUnderWay()) {
      return false;
    }
    if (gathered.isEmpty()) {
      return true;
    }
    boolean done = handingOn.atOnce(gathered, sequence);
    if (done) {
      startAnew();
    }
    return done;
  }

  /// Whether the store behind has everything, or was handed it now because it was little.
  private boolean isBehindUpToDate() {
    if (gathered.sizeBytes() <= bytesMax / AT_ONCE_PART && !OVERLAY.isTaken()) {
      return flushBufferNow();
    }
    return flushBuffer() && !handingOn.isUnderWay();
  }

  @Override
  public double pressure() {
    return store.pressure();
  }

  @Override
  public void onWritable(Runnable task) {
    if (handingOn.isUnderWay()) {
      handingOn.onceArrived(() -> store.onWritable(task));
    } else {
      store.onWritable(task);
    }
  }

  @Override
  public long flushedSequence() {
    return handingOn.flushedSequence();
  }

  @Override
  public void flush() {
    flushAsked = sequence;
    flushWhatArrived();
  }

  /// Flushes what there is behind, and later what is on its way.
  private void flushWhatArrived() {
    boolean arrived = hasArrived(flushAsked);
    store.flush();
    if (!arrived && !flushWaits) {
      flushWaits = true;
      handingOn.onceArrived(
          () -> {
            flushWaits = false;
            flushWhatArrived();
          });
    }
  }

  /// Whether everything up to a batch is in the store behind, to which it goes if it has not yet.
  private boolean hasArrived(long last) {
    if (handingOn.last() < last) {
      flushBuffer();
    }
    return handingOn.last() >= last;
  }

  @Override
  public void flush(Runnable flushed) {
    flush(sequence, flushed);
  }

  private void flush(long last, Runnable flushed) {
    if (hasArrived(last)) {
      store.flush(flushed);
    } else {
      handingOn.onceArrived(() -> flush(last, flushed));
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
    if (isBehindUpToDate()) {
      store.scan(range, caller, answer);
      return;
    }
    if (stopped) {
      return;
    }
    // A view, because a late page of the store could hold a part of what is written after this.
    View view = overlaid(range.from(), range.to());
    scanned.add(view);
    Runnable release =
        () -> {
          scanned.remove(view);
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
    return isBehindUpToDate() ? store.view() : overlaid(Bytes.EMPTY, null);
  }

  @Override
  public View view(Bytes from, Bytes to) {
    return isBehindUpToDate() ? store.view() : overlaid(from, to);
  }

  /// A view of the store behind under what has not arrived there.
  private View overlaid(Bytes from, @Nullable Bytes to) {
    OverlaidView view = new OverlaidView(store.view(), from, to);
    view.lay(handingOn.changes());
    view.lay(gathered.changes());
    return view;
  }

  /// Scans under way are not answered any more: whoever closes the store behind needs no view of it
  /// to be open.
  public void stop() {
    stopped = true;
    prefetcher.stop();
    handingOn.close();
    scanned.forEach(View::close);
    scanned.clear();
  }

  @Override
  public void close() {
    stop();
    store.close();
  }
}
