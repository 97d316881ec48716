package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionBy;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Assigns a partition's keys to buckets, so that replicas can locate their differences. The
/// assignment is the same on every replica, and does not depend on the stored data.
///
/// In a hash-partitioned table, keys are ordered by their hash (token), so a bucket is a key range
/// and only that range is read to compare it. The key distribution of a range-partitioned table is
/// unknown, so its keys are hashed to buckets, each of which spans the entire partition.
public final class MerkleBuckets {
  public static final int COUNT = 1 << 10;
  public static final int GROUP_COUNT = 32;
  public static final int GROUP_SIZE = COUNT / GROUP_COUNT;
  private static final int TOKEN_SIZE = 8;

  private final boolean together;
  private final long firstToken;
  private final int shift;

  /// A range of encoded keys to read. `to` is exclusive, and null for the end of the partition.
  public record Span(Bytes from, @Nullable Bytes to) {}

  /// @param to the exclusive upper bound of the partition's keys; null for the end of the table
  public MerkleBuckets(PartitionBy order, Bytes from, @Nullable Bytes to) {
    this.together = order == PartitionBy.HASH;
    this.firstToken = token(from);
    long width = (to == null ? -1 : token(to)) - firstToken;
    int bits = Long.SIZE - Long.numberOfLeadingZeros(width);
    this.shift = Math.max(0, bits - Integer.numberOfTrailingZeros(COUNT));
  }

  private static long token(Bytes encodedKey) {
    long token = 0;
    for (int i = 0; i < TOKEN_SIZE; i++) {
      token = token << 8 | (i < encodedKey.length() ? encodedKey.get(i) & 0xff : 0);
    }
    return token;
  }

  int of(Bytes encodedKey) {
    return together
        ? (int) ((token(encodedKey) - firstToken) >>> shift)
        : (int) ItemHashes.of(encodedKey) & (COUNT - 1);
  }

  /// Whether a key is in one of some buckets.
  public boolean isIn(Bytes encodedKey, BitSet buckets) {
    return buckets.get(of(encodedKey));
  }

  /// Returns about what share of the partition must be read to list the keys of some buckets.
  public double shareToRead(BitSet buckets) {
    return together ? (double) buckets.cardinality() / COUNT : 1;
  }

  /// Returns the next key range to read for the given buckets; null if none remains.
  ///
  /// @param from the first key that has not been read; empty for the start of the partition
  public @Nullable Span next(BitSet buckets, Bytes from) {
    if (!together) {
      return buckets.isEmpty() ? null : new Span(from, null);
    }
    int at = from.isEmpty() ? 0 : of(from);
    int first = buckets.nextSetBit(at);
    if (first < 0) {
      return null;
    }
    Bytes start = first == at ? from : encodedKey(first);
    int end = buckets.nextClearBit(first);
    return new Span(start == null ? from : start, encodedKey(end));
  }

  /// Returns the encoded key at which a bucket starts; null if that is beyond the largest token.
  private @Nullable Bytes encodedKey(int bucket) {
    long behind = (long) bucket << shift;
    long token = firstToken + behind;
    boolean beyond = behind >>> shift != bucket || Long.compareUnsigned(token, firstToken) < 0;
    return beyond ? null : new ByteWriter(TOKEN_SIZE).i64(Long.reverseBytes(token)).take();
  }
}
