package dev.gamut.ycsb;

import dev.gamut.base.Invariant;
import dev.gamut.model.TableSpec;
import java.util.stream.IntStream;

/// Defines tables for YCSB's keys. Does not need YCSB on the class path.
public final class YcsbTable {
  /// YCSB's keys are `user` and a 63-bit hash in decimal, so most start with 1000 to 9223.
  private static final int LOWEST_PREFIX = 1000;

  private static final int HIGHEST_PREFIX = 9223;

  private YcsbTable() {}

  /// Returns the table with range partitions of about equal size. YCSB's scans start at a key,
  /// which a hash-partitioned table does not support.
  public static TableSpec partitioned(TableSpec table, int partitions) {
    Invariant.require(partitions > 0, "the number of partitions is not positive: %d", partitions);
    int span = HIGHEST_PREFIX - LOWEST_PREFIX;
    return table.byRange(
        IntStream.range(1, partitions)
            .mapToObj(i -> "user" + (LOWEST_PREFIX + (long) span * i / partitions))
            .toArray(String[]::new));
  }
}
