package dev.gamut.storage;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Prefetches for a caller that reads a known list of keys one at a time. Does nothing while the
/// reads are served from memory.
public final class ReadAhead {
  private final Store store;
  private final int count;
  private final IntFunction<@Nullable Bytes> keys;
  private Store.Prefetch prefetch = Store.Prefetch.NONE;

  /// The position after the last prefetched key.
  private int end;

  /// @param keys returns the key at a position below `count`, or null if it will not be read
  public ReadAhead(Store store, int count, IntFunction<@Nullable Bytes> keys) {
    this.store = store;
    this.count = count;
    this.keys = keys;
  }

  /// Reports that the read at a position is in flight, and prefetches the keys that follow it.
  public void waitingFor(int position) {
    if (position < end) {
      return;
    }
    end = Math.min(count, position + 1 + Prefetcher.READS_IN_FLIGHT_MAX.getInt());
    List<Bytes> next = new ArrayList<>();
    for (int i = position + 1; i < end; i++) {
      Bytes key = keys.apply(i);
      if (key != null) {
        next.add(key);
      }
    }
    prefetch.close();
    prefetch = store.prefetch(next);
  }

  /// Releases the prefetched values. Must be called when the caller stops reading.
  public void close() {
    prefetch.close();
  }
}
