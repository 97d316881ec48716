package dev.gamut.node.strategy.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FeedPositionSearchTest {
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final ChangeFeed feed = new ChangeFeed(store, PARTITION, 1 << 20);
  private long index;

  private void keep(Frontier seen) {
    Store.Batch batch = new Store.Batch();
    feed.setRetention(1_000, false, false, seen, entry(), batch);
    long _ = store.write(batch);
  }

  private LogEntry entry() {
    return new LogEntry(++index, 1, HybridTime.ofMillis(index), Bytes.EMPTY);
  }

  /// Another entry changes an item.
  ///
  /// @param seen by the replica before
  private void change(Frontier seen) {
    Store.Batch batch = new Store.Batch();
    Version version = new Version(HybridTime.ofMillis(index), new Dot(1, index + 1));
    feed.changed(Bytes.utf8("k"), null, Item.of(version, Value.text("v")));
    feed.applied(entry(), seen, batch);
    long _ = store.write(batch);
  }

  private static Frontier seen(long ofFirst, long ofSecond) {
    Frontier first = ofFirst == 0 ? Frontier.EMPTY : Frontier.ofRange(1, 1, ofFirst);
    return ofSecond == 0 ? first : first.join(Frontier.ofRange(2, 1, ofSecond));
  }

  private @Nullable Long find(Frontier known) {
    List<@Nullable Long> found = new ArrayList<>();
    FeedPositionSearch.run(store, feed, feed.from(), known, found::add);
    loop.settle();
    assertEquals(1, found.size());
    return found.getFirst();
  }

  @Test
  void aReaderGoesOnBeforeTheFirstChangeThatItMayLack() {
    keep(Frontier.EMPTY);
    for (int i = 0; i < 20; i++) {
      change(seen(i, i / 2));
      // Not every entry changes an item.
      index += i % 3;
    }
    long last = index;
    assertEquals(1, find(Frontier.EMPTY));
    assertEquals(find(seen(9, 4)), find(seen(9, 100)), "it has nothing behind 1:9");
    assertEquals(feed.last() - 1, find(seen(100, 100)));
    assertEquals(last, index);
    // Behind a gap nothing counts.
    assertEquals(find(seen(5, 100)), find(seen(5, 100).join(Frontier.ofRange(1, 7, 100))));
  }

  @Test
  void thereIsNoPlaceForWhoLacksWhatTheReplicaBeganWith() {
    change(seen(3, 3));
    keep(seen(7, 8));
    assertTrue(feed.hasShortHistory());
    change(seen(7, 8));
    change(seen(8, 8));
    assertEquals(null, find(seen(7, 7)));
    assertEquals(2, find(seen(7, 8)));
    assertEquals(3, find(seen(9, 9)));
    index += 2_000;
    change(seen(9, 8));
    assertFalse(feed.hasShortHistory());
  }
}
