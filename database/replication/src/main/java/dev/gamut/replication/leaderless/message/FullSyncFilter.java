package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.internal.Markers;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Selects the items of a full sync that can change the receiver's state.
///
/// The source's siblings alone do not determine them. A missing write may have replaced a value and
/// then been superseded by a write that the receiver has. Only the receiver's stored context still
/// names it, so the receiver first applies the filter to its own items and lists their keys.
///
/// `seen frontier · count varint · key bytes* · has end u8 · end key bytes`
///
/// @param seen the receiver's frontier from before it read its items
/// @param keys the encoded keys that the receiver selected
/// @param end the encoded key before which the filter is valid, or null for no limit
public record FullSyncFilter(Frontier seen, SortedSet<Bytes> keys, @Nullable Bytes end) {
  /// Selects every item.
  public static final FullSyncFilter ALL = of(Frontier.EMPTY);

  public static FullSyncFilter of(Frontier seen) {
    return new FullSyncFilter(seen, Collections.emptySortedSet(), null);
  }

  /// Returns whether an item, in its stored form, must be transferred. A marker can supersede a
  /// missing write without naming its dot.
  public boolean selects(Bytes encodedKey, Item stored) {
    return seen.isEmpty()
        || !seen.coversAll(stored.seen())
        || Markers.areIn(stored)
        || keys.contains(encodedKey);
  }

  /// Returns whether the filter is valid for a key.
  public boolean reaches(Bytes encodedKey) {
    return end == null || encodedKey.compareTo(end) < 0;
  }

  /// Returns this filter without the keys before the given one.
  public FullSyncFilter from(Bytes encodedKey) {
    return new FullSyncFilter(seen, keys.tailSet(encodedKey), end);
  }

  void write(ByteWriter out) {
    seen.write(out);
    out.list(List.copyOf(keys), out::bytes).optional(end, out::bytes);
  }

  static FullSyncFilter read(ByteReader in) throws MalformedException {
    Frontier seen = Frontier.read(in);
    SortedSet<Bytes> keys = new TreeSet<>(in.list(1, ByteReader::bytes));
    return new FullSyncFilter(seen, keys, in.bool() ? in.bytes() : null);
  }
}
