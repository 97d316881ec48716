package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.model.Item;
import dev.gamut.model.Token;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains hashes of all of a replica's values, by which it is compared with other replicas. A
/// bucket's hash is the XOR of its items' hashes, and a group's hash covers those of its buckets.
///
/// The tree is updated whenever an item changes. It is built from the store at startup, and
/// periodically again to detect disk corruption. A build reads pages in key order while writes
/// continue. A write before the build's position is counted at once, and a later key is counted
/// with its page. A page may or may not reflect a write made during its read, so that write's hash
/// overrides the page.
///
/// There are 1,024 buckets (8 KiB) in 32 groups. By default, a build reads 256 KiB every 20 ms, and
/// is repeated every six hours. A replica is not compared until its tree is complete.
public final class MerkleTree {
  private final MerkleBuckets buckets;
  private Hashes built = new Hashes();
  private boolean isBuilt;

  /// The hashes of the build in progress; null if there is none.
  private @Nullable Hashes building;

  /// The build in progress includes all keys before this one.
  private Bytes reached = Bytes.EMPTY;

  /// The new hashes of the keys at or after `reached` that were written while a page is being read;
  /// null if no read is outstanding.
  private @Nullable Map<Bytes, Long> late;

  /// The item changes, in order, of a batch that is not yet written to the store.
  private final List<Change> changes = new ArrayList<>();

  private record Change(Bytes encodedKey, long before, long after) {}

  /// An item as the store holds it.
  public record Held(Bytes encodedKey, Item item) {}

  private static final class Hashes {
    final long[] of = new long[MerkleBuckets.COUNT];
    long keys;

    void replace(int bucket, long before, long after) {
      of[bucket] ^= before ^ after;
      keys += (after == 0 ? 0 : 1) - (before == 0 ? 0 : 1);
    }
  }

  public MerkleTree(MerkleBuckets buckets) {
    this.buckets = buckets;
  }

  public MerkleBuckets buckets() {
    return buckets;
  }

  /// Records a change to an item. It affects the hashes once `written` is called.
  public void replace(Bytes encodedKey, Item before, Item after) {
    long at = Token.of(encodedKey);
    changes.add(new Change(encodedKey, ItemHashes.of(at, before), ItemHashes.of(at, after)));
  }

  /// Applies the recorded changes to the hashes, once their batch is written to the store.
  public void written() {
    changes.forEach(this::written);
    changes.clear();
  }

  private void written(Change change) {
    Bytes encodedKey = change.encodedKey();
    int bucket = buckets.of(encodedKey);
    if (isBuilt) {
      built.replace(bucket, change.before(), change.after());
    }
    if (building != null && encodedKey.compareTo(reached) < 0) {
      building.replace(bucket, change.before(), change.after());
    } else if (late != null) {
      late.put(encodedKey, change.after());
    }
  }

  /// Starts to rebuild the hashes from the store. The existing ones remain in use until that ends.
  public void rebuild() {
    building = new Hashes();
    reached = Bytes.EMPTY;
    late = null;
  }

  public boolean isBuilding() {
    return building != null;
  }

  /// Returns the key from which the caller must now read the build's next page, and starts to track
  /// the writes that are concurrent with that read.
  public Bytes ask() {
    Invariant.check(building != null && late == null, "nothing to ask%s", "");
    late = new HashMap<>();
    return reached;
  }

  /// Adds the page requested by `ask` to the build, and completes the build after the last page.
  ///
  /// @param next the key at which the next page starts; null for the last page
  public void took(List<Held> page, @Nullable Bytes next) {
    Hashes into = building;
    Map<Bytes, Long> newer = late;
    if (into == null || newer == null) {
      throw new IllegalStateException("a page that nobody asked for");
    }
    late = null;
    for (Held held : page) {
      Long written = newer.remove(held.encodedKey());
      long hash = written != null ? written : ItemHashes.of(held.encodedKey(), held.item());
      into.replace(buckets.of(held.encodedKey()), 0, hash);
    }
    newer.forEach(
        (encodedKey, hash) -> {
          if (next == null || encodedKey.compareTo(next) < 0) {
            into.replace(buckets.of(encodedKey), 0, hash);
          }
        });
    if (next == null) {
      built = into;
      isBuilt = true;
      building = null;
    } else {
      reached = next;
    }
  }

  /// Returns whether a build has completed, so that the hashes can be compared.
  public boolean isBuilt() {
    return isBuilt;
  }

  /// How many keys have a value.
  public long keys() {
    return built.keys;
  }

  long hash(int bucket) {
    return built.of[bucket];
  }

  /// A hash of each group of buckets.
  public List<Long> groups() {
    List<Long> groups = new ArrayList<>(MerkleBuckets.GROUP_COUNT);
    for (int group = 0; group < MerkleBuckets.GROUP_COUNT; group++) {
      long hash = 0;
      for (int i = 0; i < MerkleBuckets.GROUP_SIZE; i++) {
        hash = ItemHashes.mix(hash, hash(group * MerkleBuckets.GROUP_SIZE + i));
      }
      groups.add(ItemHashes.end(hash));
    }
    return groups;
  }

  /// Returns the bucket hashes of each group whose hash differs from a peer's, by group number.
  ///
  /// @param theirs the peer's hash of each group
  public SortedMap<Integer, List<Long>> differing(List<Long> theirs) {
    SortedMap<Integer, List<Long>> differing = new TreeMap<>();
    List<Long> mine = groups();
    for (int group = 0; group < MerkleBuckets.GROUP_COUNT; group++) {
      if (!mine.get(group).equals(theirs.get(group))) {
        differing.put(group, group(group));
      }
    }
    return differing;
  }

  /// Returns the buckets whose hashes differ from a peer's.
  ///
  /// @param theirs the peer's bucket hashes for the groups that differed
  public BitSet differingBuckets(Map<Integer, List<Long>> theirs) {
    BitSet differing = new BitSet(MerkleBuckets.COUNT);
    theirs.forEach(
        (group, hashes) -> {
          for (int i = 0; i < MerkleBuckets.GROUP_SIZE; i++) {
            int bucket = group * MerkleBuckets.GROUP_SIZE + i;
            differing.set(bucket, hash(bucket) != hashes.get(i));
          }
        });
    return differing;
  }

  private List<Long> group(int group) {
    List<Long> hashes = new ArrayList<>(MerkleBuckets.GROUP_SIZE);
    for (int i = 0; i < MerkleBuckets.GROUP_SIZE; i++) {
      hashes.add(hash(group * MerkleBuckets.GROUP_SIZE + i));
    }
    return hashes;
  }
}
