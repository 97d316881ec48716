package dev.gamut.node.shard;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.node.admission.JournalLatencyMonitor;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Wraps a store so that its callbacks run on one shard's loop, whichever loop the store uses.
final class ShardStore implements Store {
  private static final RarePath SHORT_PAGE = new RarePath("shard.short-page");

  private final BufferingStore store;
  private final Loop loop;
  private final Supplier<JournalLatencyMonitor> disk;
  private final Runnable endRead;
  private boolean isClosed;

  ShardStore(BufferingStore store, Loop loop, Supplier<JournalLatencyMonitor> disk) {
    this.disk = disk;
    this.endRead = () -> disk.get().endRead();
    this.store = store;
    this.loop = loop;
  }

  private void onLoop(Runnable task) {
    if (loop.isCurrent()) {
      task.run();
    } else {
      loop.post(task);
    }
  }

  @Override
  public void get(Bytes key, Consumer<@Nullable Bytes> answer) {
    get(key, Caller.PATIENT, answer);
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    store.scan(range, page -> onLoop(() -> answer.accept(page)));
  }

  @Override
  public void get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    boolean isWatched = disk.get().watchRead();
    store.get(
        key,
        isWatched ? caller.onDropped(endRead) : caller,
        value ->
            onLoop(
                () -> {
                  if (isWatched) {
                    endRead.run();
                  }
                  answer.accept(value);
                }));
  }

  @Override
  public void scan(Range range, Caller caller, Consumer<Page> answer) {
    store.scan(range, caller, page -> onLoop(() -> answer.accept(maybeShorten(page))));
  }

  /// Returns a scanned page unchanged, except that a simulation occasionally halves it, as a large
  /// item would, to test the handling of short pages.
  private static Page maybeShorten(Page page) {
    int half = page.entries().size() / 2;
    return half > 0 && SHORT_PAGE.isTaken()
        ? new Page(page.entries().subList(0, half), page.entries().get(half).key())
        : page;
  }

  @Override
  public Prefetch prefetch(List<Bytes> keys) {
    return store.prefetch(keys);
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
    return store.write(batch);
  }

  @Override
  public double pressure() {
    return store.pressure();
  }

  @Override
  public void onWritable(Runnable task) {
    store.onWritable(() -> onLoop(task));
  }

  @Override
  public long flushedSequence() {
    return store.flushedSequence();
  }

  @Override
  public void flush() {
    store.flush();
  }

  @Override
  public void flush(Runnable flushed) {
    store.flush(() -> onLoop(flushed));
  }

  @Override
  public void onCondition(Consumer<Condition> listener) {
    store.onCondition(condition -> onLoop(() -> listener.accept(condition)));
  }

  @Override
  public View view() {
    return onLoop(store.view());
  }

  @Override
  public View view(Bytes from, Bytes to) {
    return onLoop(store.view(from, to));
  }

  private View onLoop(View view) {
    return new View() {
      @Override
      public void scan(Range range, Consumer<Page> answer) {
        view.scan(range, page -> onLoop(() -> answer.accept(page)));
      }

      @Override
      public void getAll(List<Bytes> keys, int bytesMax, Consumer<Page> answer) {
        view.getAll(keys, bytesMax, page -> onLoop(() -> answer.accept(page)));
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  /// Stops using the underlying store. It belongs to the environment, which closes it afterward.
  @Override
  public void close() {
    isClosed = true;
    store.stop();
  }

  boolean isClosed() {
    return isClosed;
  }
}
