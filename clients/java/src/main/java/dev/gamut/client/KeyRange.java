package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.ScanRange;

/// The range of keys that a scan reads. Immutable and thread-safe.
///
/// A range-partitioned table stores keys in byte order, so a scan reads only the partitions that
/// overlap the range. In a hash-partitioned table, a prefix scan reads the whole table, and a scan
/// from one partition key to another fails with a [GamutException.BadRequestException].
public final class KeyRange {
  private final ScanRange range;

  private KeyRange(ScanRange range) {
    this.range = range;
  }

  static KeyRange of(ScanRange range) {
    return new KeyRange(requireGiven(range, "range"));
  }

  /// Returns the range of all keys.
  public static KeyRange all() {
    return new KeyRange(new ScanRange.All());
  }

  /// Returns the range of partition keys that start with `prefix`.
  public static KeyRange prefix(String prefix) {
    return prefix(Bytes.utf8(requireGiven(prefix, "prefix")));
  }

  /// Returns the range of partition keys that start with `prefix`.
  public static KeyRange prefix(Bytes prefix) {
    return new KeyRange(new ScanRange.Prefix(prefix));
  }

  /// Returns the range of partition keys from `first` (inclusive) to the end of the table.
  public static KeyRange from(String first) {
    return from(Bytes.utf8(requireGiven(first, "first")));
  }

  /// Returns the range of partition keys from `first` (inclusive) to the end of the table.
  public static KeyRange from(Bytes first) {
    return new KeyRange(new ScanRange.Between(requireGiven(first, "first"), null));
  }

  /// Returns the range of partition keys from `first` (inclusive) to `end` (exclusive).
  public static KeyRange between(String first, String end) {
    return between(Bytes.utf8(requireGiven(first, "first")), Bytes.utf8(requireGiven(end, "end")));
  }

  /// Returns the range of partition keys from `first` (inclusive) to `end` (exclusive).
  public static KeyRange between(Bytes first, Bytes end) {
    return new KeyRange(
        new ScanRange.Between(requireGiven(first, "first"), requireGiven(end, "end")));
  }

  /// Returns the range of all items with the given partition key, ordered by sort key. In every
  /// table, these items are stored in one partition.
  public static KeyRange within(String partitionKey) {
    return within(partitionKey, "");
  }

  /// Returns the range of items with the given partition key whose sort key starts with
  /// `sortKeyPrefix`, ordered by sort key.
  public static KeyRange within(String partitionKey, String sortKeyPrefix) {
    return within(
        Bytes.utf8(requireGiven(partitionKey, "partitionKey")),
        Bytes.utf8(requireGiven(sortKeyPrefix, "sortKeyPrefix")));
  }

  /// Returns the range of items with the given partition key whose sort key starts with
  /// `sortKeyPrefix`, ordered by sort key.
  public static KeyRange within(Bytes partitionKey, Bytes sortKeyPrefix) {
    return new KeyRange(new ScanRange.Within(partitionKey, sortKeyPrefix));
  }

  /// Returns the part of this range whose sort keys are `first` or greater.
  ///
  /// @throws IllegalArgumentException if this range is not [#within(String)] one partition key
  public KeyRange sortFrom(String first) {
    return sortFrom(Bytes.utf8(requireGiven(first, "first")));
  }

  /// Returns the part of this range whose sort keys are `first` or greater.
  ///
  /// @throws IllegalArgumentException if this range is not [#within(String)] one partition key
  public KeyRange sortFrom(Bytes first) {
    return new KeyRange(range.withSortKeys(requireGiven(first, "first"), null));
  }

  /// Returns the part of this range whose sort keys are less than `end`.
  ///
  /// @throws IllegalArgumentException if this range is not [#within(String)] one partition key
  public KeyRange sortTo(String end) {
    return sortTo(Bytes.utf8(requireGiven(end, "end")));
  }

  /// Returns the part of this range whose sort keys are less than `end`.
  ///
  /// @throws IllegalArgumentException if this range is not [#within(String)] one partition key
  public KeyRange sortTo(Bytes end) {
    return new KeyRange(range.withSortKeys(Bytes.EMPTY, requireGiven(end, "end")));
  }

  ScanRange range() {
    return range;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRange that && range.equals(that.range);
  }

  @Override
  public int hashCode() {
    return range.hashCode();
  }

  @Override
  public String toString() {
    return range.describe();
  }
}
