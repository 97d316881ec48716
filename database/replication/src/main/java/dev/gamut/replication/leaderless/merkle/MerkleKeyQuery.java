package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Selects the keys for one page of a consistency check: those in some Merkle buckets, from a given
/// key on.
///
/// @param buckets the bucket numbers, in ascending order
/// @param from the first encoded key; empty for the start of the partition
/// @param bytesMax the size of the items to read; at least one item is read
public record MerkleKeyQuery(List<Integer> buckets, Bytes from, int bytesMax) {
  public MerkleKeyQuery {
    buckets = List.copyOf(buckets);
  }

  public BitSet bucketSet() {
    BitSet set = new BitSet(MerkleBuckets.COUNT);
    buckets.forEach(set::set);
    return set;
  }

  public MerkleKeyQuery within(int most) {
    return new MerkleKeyQuery(buckets, from, Math.clamp(bytesMax, 1, most));
  }

  public void write(ByteWriter out) {
    out.bytes(from).i32(bytesMax).varint(buckets.size());
    int behind = 0;
    for (int bucket : buckets) {
      out.varint(bucket - behind);
      behind = bucket + 1;
    }
  }

  public static MerkleKeyQuery read(ByteReader in) throws MalformedException {
    Bytes from = in.bytes();
    int bytesMax = in.i32();
    int count = in.count(1);
    List<Integer> buckets = new ArrayList<>(count);
    int behind = 0;
    for (int i = 0; i < count; i++) {
      int bucket = Math.addExact(behind, Math.min(in.natural(), MerkleBuckets.COUNT));
      if (bucket >= MerkleBuckets.COUNT) {
        throw new MalformedException("there is no bucket " + bucket);
      }
      buckets.add(bucket);
      behind = bucket + 1;
    }
    return new MerkleKeyQuery(buckets, from, bytesMax);
  }
}
