package dev.gamut.client.core.call;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The key ranges after a scan's resume position that are known to have no matches. A scan that
/// reads several partitions concurrently advances in all of them, and its next page skips these
/// ranges.
///
/// Encoded as `count varint · (from bytes · to bytes)`. An empty `to` means the end of the table.
final class EmptyScanRanges {
  /// The end of a range is truncated to this many bytes, to keep resume tokens short. It is the
  /// length of the hash by which a hash table orders its keys.
  private static final int SIZE_MAX = 8;

  private final TreeMap<Bytes, Bytes> ranges = new TreeMap<>();

  /// @param to null for the end of the table
  void add(Bytes from, @Nullable Bytes to) {
    Bytes end = to == null ? Bytes.EMPTY : to.slice(0, Math.min(SIZE_MAX, to.length()));
    if (to != null && end.compareTo(from) <= 0) {
      return;
    }
    Map.Entry<Bytes, Bytes> before = ranges.lowerEntry(from);
    boolean isAdjacent = before != null && before.getValue().equals(from);
    Bytes start = isAdjacent ? before.getKey() : from;
    Bytes next = end.isEmpty() ? null : ranges.remove(end);
    ranges.put(start, next == null ? end : next);
  }

  /// Returns the first key at or after `from` that still has to be read, or null if there is none.
  @Nullable Bytes nextUnread(Bytes from) {
    Map.Entry<Bytes, Bytes> range = ranges.floorEntry(from);
    if (range == null) {
      return from;
    }
    Bytes end = range.getValue();
    return end.isEmpty() ? null : end.compareTo(from) > 0 ? end : from;
  }

  /// Removes the ranges that end at or before the resume position.
  void removeBefore(Bytes next) {
    ranges
        .entrySet()
        .removeIf(each -> !each.getValue().isEmpty() && each.getValue().compareTo(next) <= 0);
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  void write(ByteWriter out) {
    out.varint(ranges.size());
    ranges.forEach((from, to) -> out.bytes(from).bytes(to));
  }

  static EmptyScanRanges read(ByteReader in) throws MalformedException {
    EmptyScanRanges read = new EmptyScanRanges();
    for (int left = in.count(2); left > 0; left--) {
      read.ranges.put(in.bytes(), in.bytes());
    }
    return read;
  }
}
