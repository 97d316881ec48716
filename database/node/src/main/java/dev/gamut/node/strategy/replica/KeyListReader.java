package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.storage.ScanPageBuilder;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a list of keys from a store, a few at a time, into one page.
public final class KeyListReader {
  private static final Limit CONCURRENT_READS = new Limit("replica.concurrent-reads", 32, 1, 2);

  private static final RarePath SHORT_PAGE = new RarePath("replica.short-key-list-page");

  private final Store store;
  private final List<Bytes> keys;
  private final ScanPageBuilder page;
  private final Consumer<Store.Page> answer;
  private final Map<Bytes, Bytes> values = new HashMap<>();
  private int start;
  private int end;
  private int pending;

  /// Prepares to read `keys`, which must be in ascending order, into a page of at most about
  /// `bytesMax`.
  public KeyListReader(Store store, List<Bytes> keys, int bytesMax, Consumer<Store.Page> answer) {
    this.store = store;
    this.keys = keys;
    this.page = new ScanPageBuilder(keys.size() > 1 && SHORT_PAGE.isTaken() ? 1 : bytesMax);
    this.answer = answer;
  }

  /// Reads the keys, a few at a time, and passes the page to the callback. If some reads have to
  /// wait for the disk, this method returns, and the last of them to complete calls it again.
  public void read() {
    while (pending == 0) {
      for (Bytes key : keys.subList(start, end)) {
        Bytes value = values.remove(key);
        if (value != null) {
          if (!page.fits(key.length() + value.length())) {
            answer.accept(page.upTo(key));
            return;
          }
          page.add(key, value);
        }
      }
      if (end == keys.size()) {
        answer.accept(page.last());
        return;
      }
      start = end;
      end = start + CONCURRENT_READS.cap(keys.size() - start);
      pending = end - start + 1;
      keys.subList(start, end).forEach(key -> store.get(key, value -> received(key, value)));
      pending--;
    }
  }

  private void received(Bytes key, @Nullable Bytes value) {
    if (value != null) {
      values.put(key, value);
    }
    if (--pending == 0) {
      read();
    }
  }
}
