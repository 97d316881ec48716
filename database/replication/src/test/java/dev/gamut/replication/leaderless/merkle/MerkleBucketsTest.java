package dev.gamut.replication.leaderless.merkle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import java.util.BitSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MerkleBucketsTest {
  private static final MerkleBuckets WHOLE = new MerkleBuckets(PartitionBy.HASH, Bytes.EMPTY, null);

  private static Bytes key(int i) {
    return Key.of("key" + i).encodedKey(PartitionBy.HASH);
  }

  private static BitSet some(int... buckets) {
    BitSet set = new BitSet();
    for (int bucket : buckets) {
      set.set(bucket);
    }
    return set;
  }

  @Test
  void allBucketsOfAHashTableAreUsedAlike() {
    int[] counts = new int[MerkleBuckets.COUNT];
    for (int i = 0; i < 100 * MerkleBuckets.COUNT; i++) {
      counts[WHOLE.of(key(i))]++;
    }
    for (int count : counts) {
      assertTrue(count > 50 && count < 150, "a bucket has " + count + " of 100 keys");
    }
  }

  @Test
  void aPartOfTheTokensHasNearlyAsManyBuckets() {
    Bytes from = Key.encodedToken(0x5000_0000_0000_0000L);
    Bytes to = Key.encodedToken(0x5300_0000_0000_0000L);
    MerkleBuckets part = new MerkleBuckets(PartitionBy.HASH, from, to);
    TreeSet<Integer> used = new TreeSet<>();
    for (int i = 0; i < 300_000; i++) {
      Bytes encodedKey = key(i);
      if (encodedKey.compareTo(from) >= 0 && encodedKey.compareTo(to) < 0) {
        used.add(part.of(encodedKey));
      }
    }
    assertEquals(0, used.first());
    assertTrue(used.size() >= MerkleBuckets.COUNT / 2, used.size() + " buckets");
    assertTrue(used.last() < MerkleBuckets.COUNT);
  }

  /// What is read for some buckets holds all their keys, and hardly any others.
  @Test
  void someBucketsOfAHashTableAreReadAlone() {
    RandomSource entropy = RandomSource.seeded(7);
    for (int round = 0; round < 200; round++) {
      BitSet wanted = new BitSet();
      for (int i = 0; i < 20; i++) {
        int first = entropy.below(MerkleBuckets.COUNT);
        wanted.set(first, Math.min(MerkleBuckets.COUNT, first + 1 + entropy.below(5)));
      }
      for (int i = 0; i < 50; i++) {
        Bytes encodedKey = key(entropy.below(1_000_000));
        assertEquals(
            WHOLE.isIn(encodedKey, wanted), isRead(encodedKey, wanted), () -> encodedKey.toHex());
      }
    }
  }

  private static boolean isRead(Bytes encodedKey, BitSet wanted) {
    Bytes from = Bytes.EMPTY;
    while (true) {
      MerkleBuckets.Span span = WHOLE.next(wanted, from);
      if (span == null) {
        return false;
      }
      Bytes to = span.to();
      if (encodedKey.compareTo(span.from()) >= 0 && (to == null || encodedKey.compareTo(to) < 0)) {
        return true;
      }
      if (to == null) {
        return false;
      }
      from = to;
    }
  }

  @Test
  void theLastBucketEndsWithThePartition() {
    BitSet last = some(MerkleBuckets.COUNT - 1);
    MerkleBuckets.Span span = WHOLE.next(last, Bytes.EMPTY);
    assertNotNull(span);
    assertNull(span.to());
    Bytes end = Key.encodedToken(-1L);
    assertTrue(WHOLE.isIn(end, last));
    assertEquals(end, next(last, end));
    assertNull(next(some(3), end), "behind all that was wanted");
    assertNull(next(some(), Bytes.EMPTY), "nothing was wanted");
  }

  private static @Nullable Bytes next(BitSet wanted, Bytes from) {
    MerkleBuckets.Span span = WHOLE.next(wanted, from);
    return span == null ? null : span.from();
  }

  @Test
  void aRangeTableIsReadWhole() {
    MerkleBuckets range = new MerkleBuckets(PartitionBy.RANGE, Bytes.utf8("a"), Bytes.utf8("b"));
    TreeSet<Integer> used = new TreeSet<>();
    for (int i = 0; i < 20_000; i++) {
      used.add(range.of(Key.of("a" + i).encodedKey(PartitionBy.RANGE)));
    }
    assertEquals(MerkleBuckets.COUNT, used.size());
    assertEquals(
        new MerkleBuckets.Span(Bytes.utf8("a7"), null), range.next(some(9), Bytes.utf8("a7")));
    assertNull(range.next(some(), Bytes.EMPTY));
  }
}
