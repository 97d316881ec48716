package dev.gamut.storage;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Collects the entries of one page of a scan until a count or size limit is reached. All stores
/// use it, so that they end their pages at the same entry.
public final class ScanPageBuilder {
  /// The maximum number of entries for which space is allocated in advance. Most pages need no
  /// more.
  private static final int ROOM_MAX = 256;

  private final Store.Range range;
  private final List<Store.Entry> entries;
  private long sizeBytes;

  public ScanPageBuilder(Store.Range range) {
    this.range = range;
    this.entries = new ArrayList<>(Math.min(range.countMax(), ROOM_MAX));
  }

  /// Creates a builder that is limited only by size.
  public ScanPageBuilder(int bytesMax) {
    this(new Store.Range(Bytes.EMPTY, null, Integer.MAX_VALUE, bytesMax));
  }

  /// Returns whether an entry of this size fits on the page. If not, the next page starts at its
  /// key.
  public boolean fits(long entryBytes) {
    return entries.isEmpty()
        || (entries.size() < range.countMax() && sizeBytes + entryBytes <= range.bytesMax());
  }

  /// Adds an entry that [#fits].
  public void add(Bytes key, Bytes value) {
    entries.add(new Store.Entry(key, value));
    sizeBytes += key.length() + value.length();
  }

  /// Returns the page, for a scan that continues at the key `next`.
  public Store.Page upTo(Bytes next) {
    return new Store.Page(entries, next);
  }

  /// Returns the page as the last one of its range.
  public Store.Page last() {
    return new Store.Page(entries, null);
  }

  /// Adds the keys that have a value, and returns the page. It ends at the first that does not fit.
  ///
  /// @param next where the page ends if all fit; null if there is no next page
  Store.Page of(List<Bytes> keys, Function<Bytes, @Nullable Bytes> values, @Nullable Bytes next) {
    for (Bytes key : keys) {
      if (key.equals(next)) {
        break;
      }
      Bytes value = values.apply(key);
      if (value != null) {
        if (!fits(key.length() + value.length())) {
          return upTo(key);
        }
        add(key, value);
      }
    }
    return new Store.Page(entries, next);
  }
}
