package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import org.jspecify.annotations.Nullable;

/// A range of encoded keys, with a filter for the keys inside it.
///
/// @param from inclusive
/// @param to exclusive; null for the end of the table
/// @param filter the prefix of the partition keys, if the bounds do not imply it; otherwise empty
public record ScanBounds(Bytes from, @Nullable Bytes to, Bytes filter) {
  /// Returns the bounds of a range. A [ScanRange.Between] requires range partitioning.
  public static ScanBounds of(ScanRange range, PartitionBy order) {
    return switch (range) {
      case ScanRange.All() -> startingWith(Bytes.EMPTY);
      case ScanRange.Prefix(Bytes prefix) when order == PartitionBy.HASH ->
          new ScanBounds(Bytes.EMPTY, null, prefix);
      case ScanRange.Prefix(Bytes prefix) -> startingWith(Key.encodedPrefix(prefix));
      case ScanRange.Between(Bytes from, Bytes to) ->
          new ScanBounds(
              Key.encodedPrefix(from), to == null ? null : Key.encodedPrefix(to), Bytes.EMPTY);
      case ScanRange.Within(Bytes key, Bytes sortKeyPrefix) ->
          startingWith(new Key(key, sortKeyPrefix).encodedKey(order));
      case ScanRange.Sorted(Bytes key, Bytes from, Bytes to) ->
          new ScanBounds(
              new Key(key, from).encodedKey(order),
              to == null
                  ? Key.of(key).encodedKey(order).prefixEnd()
                  : new Key(key, to).encodedKey(order),
              Bytes.EMPTY);
    };
  }

  private static ScanBounds startingWith(Bytes prefix) {
    return new ScanBounds(prefix, prefix.isEmpty() ? null : prefix.prefixEnd(), Bytes.EMPTY);
  }

  /// Returns the intersection with another range of encoded keys.
  public ScanBounds within(Bytes first, @Nullable Bytes end) {
    return new ScanBounds(
        first.compareTo(from) > 0 ? first : from,
        end != null && isBeforeEnd(end) ? end : to,
        filter);
  }

  public boolean isBeforeEnd(Bytes encodedKey) {
    return to == null || encodedKey.compareTo(to) < 0;
  }

  public boolean isEmpty() {
    return !isBeforeEnd(from);
  }
}
