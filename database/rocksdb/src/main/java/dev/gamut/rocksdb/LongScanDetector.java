package dev.gamut.rocksdb;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Entry;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.LinkedHashMap;

/// Recognizes long scans: a page that starts where a recent page ended continues the same scan.
final class LongScanDetector {
  /// A scan is long once it has returned this many bytes.
  static final long BYTES_MIN = 1 << 20;

  private static final int TRACKED_MAX = 256;

  /// The bytes that each recent scan has returned, by the key at which it continues.
  private final LinkedHashMap<Bytes, Long> bytesByNextKey = new LinkedHashMap<>();

  /// Returns the bytes that the scan has returned before the first page of `range`.
  long begin(Range range) {
    Long bytes = bytesByNextKey.remove(startOf(range));
    return bytes == null ? 0 : bytes;
  }

  void end(Range range, long bytesBefore, Page page) {
    Bytes next = page.next();
    if (next == null) {
      return;
    }
    bytesByNextKey.put(startOf(range.remainder(next)), bytesBefore + sizeBytes(page));
    if (bytesByNextKey.size() > TRACKED_MAX) {
      bytesByNextKey.pollFirstEntry();
    }
  }

  private static Bytes startOf(Range range) {
    return range.isDescending() ? requireNonNullElse(range.to(), Bytes.EMPTY) : range.from();
  }

  static long sizeBytes(Page page) {
    long bytes = 0;
    for (Entry entry : page.entries()) {
      bytes += entry.key().length() + entry.value().length();
    }
    return bytes;
  }
}
