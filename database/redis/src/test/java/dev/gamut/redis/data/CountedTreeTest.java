package dev.gamut.redis.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testing.Cases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a tree with a list, across attempts that read what earlier ones have written.
@Tag("randomized")
final class CountedTreeTest implements RedisItemSource, RedisResourceMeter {
  private final Map<Key, Bytes> stored = new HashMap<>();

  private CollectionElements open(long nextNumber, int pageCount) {
    RedisDatabaseInfo database =
        new RedisDatabaseInfo(
            TableSpec.consensus("t"),
            null,
            false,
            new RedisDatabaseInfo.Layout(0, 0, pageCount),
            RedisDatabaseInfo.COMMAND_BYTES_MAX);
    return new CollectionElements(
        new RedisKeyspace(
            database, new RedisAttemptClock(0, 0, 0, ClusterVersion.LATEST), this, () -> 0, this),
        1,
        Bytes.utf8("key"),
        nextNumber);
  }

  private void commit(CollectionElements elements) {
    List<ItemWrite> writes = new ArrayList<>();
    elements.flush(writes);
    writes.forEach(
        write ->
            stored.compute(
                write.key(), (_, _) -> write.value() == null ? null : write.value().bytes()));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 32})
  void aTreeBehavesLikeASortedListAndLeavesNoPages(int pageCount) {
    RandomSource random = RandomSource.seeded(pageCount);
    List<Bytes> model = new ArrayList<>();
    long nextNumber = 1;
    int attempts = Cases.count(400);
    for (int attempt = 0; attempt < attempts || !model.isEmpty(); attempt++) {
      CollectionElements elements = open(nextNumber, pageCount);
      CountedTree tree = new CountedTree(elements, 0, model.size());
      for (int i = random.below(20); i > 0 && attempt < attempts; i--) {
        Bytes entry =
            CollectionElements.name(
                0, random.chance(0.3) ? 1_000L * attempt : random.below(400_000));
        int rank = TreePage.countBelow(model, each -> each.compareTo(entry) < 0);
        assertEquals(rank, tree.countBelow(each -> each.compareTo(entry) < 0));
        tree.insert(rank, entry);
        model.add(rank, entry);
      }
      int from = random.below(model.size() + 1);
      int to = Math.min(model.size(), from + random.below(random.chance(0.02) ? 300 : 8));
      assertEquals(model.subList(from, to), tree.remove(from, to));
      model.subList(from, to).clear();
      assertEquals(model, tree.range(0, tree.size()));
      commit(elements);
      nextNumber = elements.nextNumber();
    }
    assertEquals(Map.of(), stored);
  }

  @Override
  public Item.@Nullable Sibling get(Key key) {
    return stored.containsKey(key)
        ? new Item.Sibling(Version.NONE, Value.bytes(stored.get(key)))
        : null;
  }

  @Override
  public void prefetch(List<Key> keys) {}

  @Override
  public Page scanInternal(String prefix, Bytes from, int count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Page scanKeys(Bytes from, int count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void beginScript() {}

  @Override
  public void reserveMemory() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public long allocatedBytes() {
    return 0;
  }
}
