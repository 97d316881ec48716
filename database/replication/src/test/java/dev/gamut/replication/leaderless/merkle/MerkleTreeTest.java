package dev.gamut.replication.leaderless.merkle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The hashes that are kept up are those that one makes of all that is held.
final class MerkleTreeTest {
  private static final int KEYS = 40;

  private final TreeMap<Bytes, Item> items = new TreeMap<>();
  private MerkleTree tree = newTree();
  private long sequence;

  private static MerkleTree newTree() {
    return new MerkleTree(new MerkleBuckets(PartitionBy.HASH, Bytes.EMPTY, null));
  }

  private static Bytes encodedKey(int key) {
    return Key.of("k" + key).encodedKey(PartitionBy.HASH);
  }

  private Item.Sibling sibling(Value value) {
    long next = ++sequence;
    return new Item.Sibling(new Version(HybridTime.ofMillis(next), new Dot(3, next)), value);
  }

  private Item drawn(RandomSource entropy) {
    List<Item.Sibling> siblings = new ArrayList<>();
    int count = entropy.below(3);
    for (int i = 0; i < count; i++) {
      Value value =
          entropy.chance(0.3) ? Value.TOMBSTONE : Value.bytes(Bytes.utf8("v" + entropy.below(9)));
      siblings.add(sibling(value));
    }
    return new Item(siblings, Frontier.EMPTY);
  }

  private void write(MerkleTree into, Bytes encodedKey, Item item) {
    into.replace(encodedKey, items.getOrDefault(encodedKey, Item.NOTHING), item);
    if (item.isNothing()) {
      items.remove(encodedKey);
    } else {
      items.put(encodedKey, item);
    }
  }

  private MerkleTree built() {
    MerkleTree fresh = newTree();
    fresh.rebuild();
    fresh.ask();
    List<MerkleTree.Held> all = new ArrayList<>();
    items.forEach((encodedKey, item) -> all.add(new MerkleTree.Held(encodedKey, item)));
    fresh.took(all, null);
    return fresh;
  }

  private void assertSame(MerkleTree expected, MerkleTree actual) {
    assertEquals(expected.groups(), actual.groups());
    assertTrue(actual.differing(expected.groups()).isEmpty());
    assertEquals(expected.keys(), actual.keys());
  }

  private record Page(List<MerkleTree.Held> held, @Nullable Bytes next) {}

  private Page page(Bytes from, int count) {
    List<MerkleTree.Held> held = new ArrayList<>();
    for (Map.Entry<Bytes, Item> entry : items.tailMap(from).entrySet()) {
      if (held.size() == count) {
        return new Page(held, entry.getKey());
      }
      held.add(new MerkleTree.Held(entry.getKey(), entry.getValue()));
    }
    return new Page(held, null);
  }

  /// Pages are answered late, and show what was held when they were asked for, or when they are
  /// answered, and writes go on; several times, one build after the other.
  @Test
  @Tag("randomized")
  void whatIsBuiltWhileWritesGoOnIsWhatIsHeld() {
    for (long seed = 1; seed <= Cases.count(300); seed++) {
      items.clear();
      tree = newTree();
      run(RandomSource.seeded(seed));
    }
  }

  private void run(RandomSource entropy) {
    Page early = null;
    Bytes asked = Bytes.EMPTY;
    boolean wasBuilt = false;
    for (int step = 0; step < 600; step++) {
      if (entropy.chance(0.6)) {
        int writes = 1 + entropy.below(3);
        for (int i = 0; i < writes; i++) {
          write(tree, encodedKey(entropy.below(KEYS)), drawn(entropy));
        }
        tree.written();
      } else if (early != null) {
        Page page = entropy.chance(0.5) ? early : page(asked, 3);
        tree.took(page.held(), page.next());
        early = null;
      } else {
        if (!tree.isBuilding()) {
          tree.rebuild();
        }
        asked = tree.ask();
        early = page(asked, 3);
      }
      assertTrue(tree.isBuilt() || !wasBuilt, "it is built no more");
      wasBuilt = tree.isBuilt();
      if (tree.isBuilt()) {
        assertSame(built(), tree);
      }
    }
    assertTrue(wasBuilt);
  }

  @Test
  void whatIsNotWrittenYetDoesNotCount() {
    tree = built();
    List<Long> before = tree.groups();
    write(
        tree,
        encodedKey(1),
        new Item(List.of(sibling(Value.bytes(Bytes.utf8("v")))), Frontier.EMPTY));
    assertEquals(before, tree.groups());
    assertEquals(0, tree.keys());
    tree.written();
    assertNotEquals(before, tree.groups());
    assertEquals(1, tree.keys());
    assertSame(built(), tree);
  }

  /// They go at a moment of each replica's own.
  @Test
  void tombstonesAndContextsDoNotCount() {
    Item.Sibling value = sibling(Value.bytes(Bytes.utf8("v")));
    Item.Sibling tombstone = sibling(Value.TOMBSTONE);
    Item plain = new Item(List.of(value), Frontier.EMPTY);
    Item rich = new Item(List.of(value, tombstone), Frontier.ofRange(9, 1, 4));
    assertEquals(ItemHashes.of(encodedKey(1), plain), ItemHashes.of(encodedKey(1), rich));
    assertEquals(0, ItemHashes.of(encodedKey(1), new Item(List.of(tombstone), Frontier.EMPTY)));
  }

  @Test
  void everythingThatAValueIsCounts() {
    Item.Sibling one = sibling(Value.bytes(Bytes.utf8("v")));
    long hash = ItemHashes.of(encodedKey(1), new Item(List.of(one), Frontier.EMPTY));
    Version version = one.version();
    Version later = new Version(HybridTime.ofMillis(77), version.dot());
    Version other = new Version(version.time(), new Dot(3, 77));
    List<Item.Sibling> changed =
        List.of(
            new Item.Sibling(later, one.value()),
            new Item.Sibling(other, one.value()),
            new Item.Sibling(version, Value.bytes(Bytes.utf8("w"))),
            new Item.Sibling(version, Value.document("v")));
    for (Item.Sibling sibling : changed) {
      assertNotEquals(
          hash, ItemHashes.of(encodedKey(1), new Item(List.of(sibling), Frontier.EMPTY)));
    }
    assertNotEquals(hash, ItemHashes.of(encodedKey(2), new Item(List.of(one), Frontier.EMPTY)));
  }

  @Test
  void whereTwoDifferIsFound() {
    for (int key = 0; key < 2_000; key++) {
      write(
          tree,
          encodedKey(key),
          new Item(List.of(sibling(Value.bytes(Bytes.EMPTY))), Frontier.EMPTY));
    }
    MerkleTree whole = built();
    items.remove(encodedKey(17));
    items.remove(encodedKey(1_234));
    MerkleTree less = built();
    var differing = less.differingBuckets(whole.differing(less.groups()));
    assertEquals(2, differing.cardinality());
    assertTrue(whole.buckets().isIn(encodedKey(17), differing));
    assertTrue(whole.buckets().isIn(encodedKey(1_234), differing));
  }

  @Test
  void aPageThatNobodyAskedForIsRefused() {
    assertFalse(tree.isBuilt());
    assertThrows(IllegalStateException.class, () -> tree.took(List.of(), null));
    tree.rebuild();
    assertThrows(IllegalStateException.class, () -> tree.took(List.of(), null));
    tree.ask();
    tree.took(List.of(), null);
    assertTrue(tree.isBuilt());
  }
}
