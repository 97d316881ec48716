package dev.gamut.model.internal;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds documents that have more entries than an index stores for one document. Internal.
///
/// Such a document also has a *marker* entry, and each query evaluates all marked documents.
public final class IndexOverflow {
  /// The value of each field in a marker, which sorts after all [IndexValues].
  public static final Bytes MARKER_VALUE = Bytes.wrap(new byte[] {(byte) 0xf0});

  private IndexOverflow() {}

  /// Returns the entries that an index stores for an item, in order, including any marker.
  public static Set<Bytes> storedEntries(IndexSpec index, Item item) {
    Set<Bytes> stored = new TreeSet<>();
    for (Item.Sibling sibling : item.siblings()) {
      List<List<Bytes>> values = IndexValues.ofFields(index.fields(), sibling.value());
      Set<Bytes> entries = IndexValues.combine(values);
      stored.addAll(entries);
      double combinations = 1;
      for (List<Bytes> ofField : values) {
        combinations *= ofField.size() == 1 ? 1 : new TreeSet<>(ofField).size();
      }
      if (combinations > entries.size()) {
        stored.add(marker(index));
      }
    }
    return stored;
  }

  public static Bytes marker(IndexSpec index) {
    ByteWriter out = new ByteWriter();
    index.fields().forEach(unused -> out.raw(MARKER_VALUE));
    return out.take();
  }

  public static boolean isMarker(Bytes entry) {
    return entry.startsWith(MARKER_VALUE);
  }

  /// Returns an item's first entry in a range, or null if it has none or the index stores one.
  public static @Nullable Bytes firstOmitted(IndexSpec index, Item item, IndexRange range) {
    if (index.entriesOf(item).stream().anyMatch(range::contains)) {
      return null;
    }
    Bytes first = null;
    for (Item.Sibling sibling : item.siblings()) {
      Bytes entry = lowest(index, sibling.value(), range);
      if (entry != null && (first == null || entry.compareTo(first) < 0)) {
        first = entry;
      }
    }
    return first;
  }

  /// Returns a document's lowest entry in a range, whether or not an index stores it, or null.
  public static @Nullable Bytes lowest(IndexSpec index, Value value, IndexRange range) {
    List<List<Bytes>> values = IndexValues.ofFields(index.fields(), value);
    Bytes entry = values.contains(List.of()) ? null : ceiling(values, range.from());
    return entry != null && range.contains(entry) ? entry : null;
  }

  /// Returns the lowest combination that is not below a bound, without enumerating all of them.
  private static @Nullable Bytes ceiling(List<List<Bytes>> fields, Bytes bound) {
    if (fields.isEmpty()) {
      return bound.isEmpty() ? Bytes.EMPTY : null;
    }
    for (Bytes value : new TreeSet<>(fields.getFirst())) {
      boolean isPrefix = bound.startsWith(value);
      if (isPrefix || value.compareTo(bound) > 0) {
        Bytes restBound = isPrefix ? bound.slice(value.length(), bound.length()) : Bytes.EMPTY;
        Bytes rest = ceiling(fields.subList(1, fields.size()), restBound);
        if (rest != null) {
          return Bytes.concat(value, rest);
        }
      }
    }
    return null;
  }
}
