package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import org.jspecify.annotations.Nullable;

/// The range of items that a scan reads.
public sealed interface ScanRange {
  record All() implements ScanRange {}

  /// The partition keys that start with a prefix. A range table stores them together. In a hash
  /// table they can be anywhere, so every partition scans all its items.
  record Prefix(Bytes prefix) implements ScanRange {
    public Prefix {
      requireGiven(prefix, "prefix");
    }
  }

  /// The partition keys from `from` (inclusive) to `to` (exclusive; null for no limit). Requires
  /// range partitioning, because other tables do not store keys in order.
  record Between(Bytes from, @Nullable Bytes to) implements ScanRange {
    public Between {
      requireGiven(from, "from");
    }
  }

  /// The items of one partition key, in the order of their sort keys.
  ///
  /// @param sortKeyPrefix empty for all of them
  record Within(Bytes partitionKey, Bytes sortKeyPrefix) implements ScanRange {
    public Within {
      requireGiven(partitionKey, "partitionKey");
      requireGiven(sortKeyPrefix, "sortKeyPrefix");
    }
  }

  /// The items of one partition key with sort keys from `from` (inclusive) to `to` (exclusive; null
  /// for no limit).
  record Sorted(Bytes partitionKey, Bytes from, @Nullable Bytes to) implements ScanRange {
    public Sorted {
      requireGiven(partitionKey, "partitionKey");
      requireGiven(from, "from");
    }
  }

  /// Returns the part of this range with sort keys from `first` (inclusive) to `end` (exclusive;
  /// null for no limit).
  ///
  /// @throws IllegalArgumentException if this range is not within one partition key
  default ScanRange withSortKeys(Bytes first, @Nullable Bytes end) {
    requireGiven(first, "first");
    Sorted all =
        switch (this) {
          case Within(Bytes key, Bytes prefix) -> new Sorted(key, prefix, prefix.prefixEnd());
          case Sorted sorted -> sorted;
          default ->
              throw new IllegalArgumentException(
                  "sort keys are ordered only within one partition key, but the range is "
                      + describe());
        };
    Bytes to = all.to();
    return new Sorted(
        all.partitionKey(),
        first.compareTo(all.from()) > 0 ? first : all.from(),
        to == null || (end != null && end.compareTo(to) < 0) ? end : to);
  }

  /// Returns an encoding that identifies the range, for resume tokens.
  default Bytes encode() {
    ByteWriter out = new ByteWriter();
    return switch (this) {
      case All() -> out.u8(0).take();
      case Prefix(Bytes prefix) -> out.u8(1).bytes(prefix).take();
      case Between(Bytes from, Bytes to) ->
          out.u8(2).bytes(from).bool(to != null).bytes(to == null ? Bytes.EMPTY : to).take();
      case Within(Bytes key, Bytes sortKeyPrefix) ->
          out.u8(3).bytes(key).bytes(sortKeyPrefix).take();
      case Sorted(Bytes key, Bytes from, Bytes to) ->
          out.u8(4).bytes(key).bytes(from).optional(to, out::bytes).take();
    };
  }

  /// Returns a human-readable description.
  default String describe() {
    return switch (this) {
      case All() -> "all keys";
      case Prefix(Bytes prefix) -> "keys that start with '" + prefix + "'";
      case Between(Bytes from, Bytes to) ->
          "keys from '" + from + "'" + (to == null ? "" : " to before '" + to + "'");
      case Within(Bytes key, Bytes sortKeyPrefix) ->
          "sort keys of '"
              + key
              + "'"
              + (sortKeyPrefix.isEmpty() ? "" : " that start with '" + sortKeyPrefix + "'");
      case Sorted(Bytes key, Bytes from, Bytes to) ->
          "sort keys of '"
              + key
              + "' from '"
              + from
              + "'"
              + (to == null ? "" : " to before '" + to + "'");
    };
  }
}
