package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.ScanPageBuilder;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Fills one page from an iterator, in as many slices as it takes. Every slice sees the state in
/// which the iterator was created.
final class RocksPageCursor {
  private final RocksIterator iterator;
  private final Range range;
  private final Clock clock;
  private final ScanPageBuilder page;
  private @Nullable Bytes lastAdded;

  /// The key at which the next slice continues, if it must seek; null for the end of the store.
  private @Nullable Bytes seekTo;

  private boolean isPositioned;

  RocksPageCursor(RocksIterator iterator, Range range, Clock clock) {
    this.iterator = iterator;
    this.range = range;
    this.clock = clock;
    page = new ScanPageBuilder(range);
    seekTo = range.isDescending() ? range.to() : range.from();
  }

  /// Returns the page, or null if it is still incomplete at `untilNanos`.
  ///
  /// @throws RocksDBException also with the status `Incomplete` if the iterator reached a limit
  @Nullable Page advance(long untilNanos) throws RocksDBException {
    if (!isPositioned) {
      seek();
      isPositioned = true;
    }
    while (iterator.isValid()) {
      Bytes key = Bytes.wrap(iterator.key());
      if (isPastEnd(key)) {
        return page.last();
      }
      Bytes value = Bytes.wrap(iterator.value());
      if (!page.fits(key.length() + value.length())) {
        return page.upTo(key);
      }
      page.add(key, value);
      lastAdded = key;
      if (range.isDescending()) {
        iterator.prev();
      } else {
        iterator.next();
      }
      if (clock.monotonicNanos() - untilNanos > 0) {
        return null;
      }
    }
    iterator.status();
    return page.last();
  }

  private void seek() {
    if (seekTo == null) {
      iterator.seekToLast();
    } else if (!range.isDescending()) {
      iterator.seek(seekTo.toByteArray());
    } else {
      iterator.seekForPrev(seekTo.toByteArray());
      if (iterator.isValid() && Bytes.wrap(iterator.key()).equals(unreadEnd())) {
        iterator.prev();
      }
    }
  }

  /// Returns the exclusive end of the keys that a descending scan has yet to read.
  private @Nullable Bytes unreadEnd() {
    return lastAdded == null ? range.to() : lastAdded;
  }

  private boolean isPastEnd(Bytes key) {
    Bytes to = range.to();
    return range.isDescending()
        ? key.compareTo(range.from()) < 0
        : to != null && key.compareTo(to) >= 0;
  }

  /// Continues after the iterator has stopped at its limit of skipped entries.
  ///
  /// The iterator is then invalid, but `key` still returns the last key that it examined. RocksDB
  /// documents that key as the iterator property `rocksdb.iterator.internal-key`, which the Java
  /// binding lacks. `RocksScanQueueTest` verifies this for the RocksDB release in use. The key
  /// itself is examined again, because an older version of it may be visible.
  ///
  /// @return the keys since the last entry of the page, none of which is live; null if it is empty
  @Nullable Span resumeAfterSkipLimit() {
    Bytes examined = Bytes.wrap(iterator.key());
    isPositioned = false;
    if (range.isDescending()) {
      Bytes end = unreadEnd();
      seekTo = end == null || examined.compareTo(end) < 0 ? examined : end;
      Bytes lowest = examined.successor();
      return end != null && lowest.compareTo(end) < 0 ? new Span(lowest, end.copy()) : null;
    }
    Bytes first = lastAdded == null ? range.from() : lastAdded.successor();
    boolean isBeyond = examined.compareTo(first) > 0;
    seekTo = isBeyond ? examined : first;
    return isBeyond ? new Span(first.copy(), examined) : null;
  }
}
