package dev.gamut.storage;

import dev.gamut.base.Bytes;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Caller;
import dev.gamut.storage.Store.Entry;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A view of a store combined with buffered changes that have not reached the store. A buffered put
/// or delete overrides the stored value of its key.
final class OverlaidView implements Store.View {
  private final Store.View below;
  private final TreeMap<Bytes, @Nullable Bytes> changes = new TreeMap<>();

  private final Bytes from;
  private final @Nullable Bytes to;

  /// Creates a view of the keys from `from` (inclusive) to `to` (exclusive; null for no limit).
  OverlaidView(Store.View below, Bytes from, @Nullable Bytes to) {
    this.below = below;
    this.from = from;
    this.to = to;
  }

  /// Adds copies of the changes that are in the view's range. They override changes that were added
  /// earlier.
  void lay(Collection<Batch.Change> more) {
    for (Batch.Change change : more) {
      Bytes key = change.key();
      if (key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0)) {
        Bytes value = change.value();
        changes.put(key.copy(), value == null ? null : value.copy());
      }
    }
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    scan(range, Caller.PATIENT, answer);
  }

  @Override
  public void scan(Range range, Caller caller, Consumer<Page> answer) {
    fill(new ScanPageBuilder(range), range, caller, answer);
  }

  /// Continues to fill a page from the start of `rest`, until the page is full or the range ends.
  private void fill(ScanPageBuilder builder, Range rest, Caller caller, Consumer<Page> answer) {
    below.scan(
        rest,
        caller,
        page -> {
          Bytes full = addTo(builder, rest, page);
          Bytes next = page.next();
          if (full != null) {
            answer.accept(builder.upTo(full));
          } else if (next == null) {
            answer.accept(builder.last());
          } else {
            fill(builder, rest.remainder(next), caller, answer);
          }
        });
  }

  @Override
  public void getAll(List<Bytes> keys, int bytesMax, Consumer<Page> answer) {
    below.getAll(
        keys.stream().filter(key -> !changes.containsKey(key)).toList(),
        bytesMax,
        page -> {
          Map<Bytes, Bytes> stored = new HashMap<>();
          page.entries().forEach(entry -> stored.put(entry.key(), entry.value()));
          answer.accept(
              new ScanPageBuilder(bytesMax)
                  .of(
                      keys,
                      key -> changes.containsKey(key) ? changes.get(key) : stored.get(key),
                      page.next()));
        });
  }

  @Override
  public void close() {
    below.close();
  }

  /// Adds to `builder` one page of the underlying view, merged with the buffered changes in the
  /// keys that this page covers. Returns the first key that did not fit, or null if all did.
  private @Nullable Bytes addTo(ScanPageBuilder builder, Range range, Page page) {
    TreeMap<Bytes, Bytes> entries = new TreeMap<>();
    for (Entry entry : page.entries()) {
      entries.put(entry.key(), entry.value());
    }
    Bytes next = page.next();
    Bytes first = next != null && range.isDescending() ? next.successor() : range.from();
    Bytes end = next != null && !range.isDescending() ? next : range.to();
    for (Map.Entry<Bytes, @Nullable Bytes> change : changes.tailMap(first).entrySet()) {
      if (end != null && change.getKey().compareTo(end) >= 0) {
        break;
      }
      if (change.getValue() == null) {
        entries.remove(change.getKey());
      } else {
        entries.put(change.getKey(), change.getValue());
      }
    }
    Map<Bytes, Bytes> ordered = range.isDescending() ? entries.descendingMap() : entries;
    for (Map.Entry<Bytes, Bytes> entry : ordered.entrySet()) {
      if (!builder.fits(entry.getKey().length() + entry.getValue().length())) {
        return entry.getKey();
      }
      builder.add(entry.getKey(), entry.getValue());
    }
    return null;
  }
}
