package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The change feed of every replica leads to its items, at any time: each change of a key begins
/// with what the one before left, and the last one left what is there.
public record FeedEquality(ReplicaStoreInspector replicas) {
  // The positions of fields in the record of ReplicaMigrationProgress.
  private static final int LOCKED_FOR = 0;
  private static final int OPENED_AT = 3;

  /// What is wrong now; null for nothing.
  @Nullable
  public String difference(Table table) {
    if (table.spec().changesMillis() == 0
        || TableState.of(table).isReplaced()
        || TableState.of(table).isTarget()) {
      return null;
    }
    return ReplicaStoreInspector.first(
        table,
        (partition, node) -> {
          MemoryStore store = replicas.running(node, partition.id());
          // Of a snapshot the items come before their changes.
          boolean isWhole =
              store != null
                  && ReplicaStoreInspector.get(store, StoreKeys.installing(partition.id())) == null
                  && !hasDroppedItems(store, partition);
          String wrong = store == null || !isWhole ? null : difference(table, partition, store);
          return wrong == null
              ? null
              : Text.format(
                  "change feed: %s, with a replica of %s, %s", node, partition.id(), wrong);
        });
  }

  /// Whether the replica has deleted its items after a cutover. After a restart, the catalog of
  /// every running node can be older than that cutover.
  static boolean hasDroppedItems(MemoryStore store, PartitionDescriptor partition) {
    return copyMark(store, partition, LOCKED_FOR) == Long.MAX_VALUE;
  }

  private static long copyMark(MemoryStore store, PartitionDescriptor partition, int field) {
    Bytes marks = ReplicaStoreInspector.get(store, StoreKeys.state(partition, "copy"));
    if (marks == null) {
      return 0;
    }
    try {
      ByteReader in = new ByteReader(marks);
      in.u8();
      for (int i = 0; i < field; i++) {
        in.varint();
      }
      return in.varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("the marks of a conversion cannot be read", e);
    }
  }

  private static @Nullable String difference(
      Table table, PartitionDescriptor partition, MemoryStore store) {
    boolean isOrdered = table.spec().strategy().ordersWrites();
    Map<Bytes, @Nullable Item> last = new HashMap<>();
    Store.Range all = ChangeFeed.all(partition);
    long openedAt = copyMark(store, partition, OPENED_AT);
    for (Store.Entry entry : ReplicaStoreInspector.entries(store, all.from(), all.to())) {
      if (StoreKeys.changeIndex(entry.key()) <= openedAt) {
        // Consumers start after the announcements of aborted cutovers.
        continue;
      }
      for (ItemChange change : decode(entry.value()).changes()) {
        Bytes key = change.encodedKey();
        if (change.before() == null && change.after() == null) {
          // Only the key was recorded, for backups.
          last.remove(key);
          continue;
        }
        if (last.containsKey(key)
            && !ItemChange.isOmitted(change.before())
            && !Objects.equals(
                last.get(key), isOrdered ? change.before() : values(change.before()))) {
          return Text.format(
              "has %s of %s, which was %s before", change, key, String.valueOf(last.get(key)));
        }
        last.put(key, isOrdered ? change.after() : values(change.after()));
      }
    }
    for (Map.Entry<Bytes, @Nullable Item> each : last.entrySet()) {
      Bytes stored =
          ReplicaStoreInspector.get(store, StoreKeys.item(partition.table(), each.getKey()));
      Item held = stored == null ? null : ItemWriter.decode(stored);
      held =
          isOrdered || held == null ? held : values(table.spec().quorums().conflict().shown(held));
      if (!Objects.equals(held, each.getValue())) {
        return Text.format(
            "holds %s at %s, and its last change left %s",
            String.valueOf(held), each.getKey(), String.valueOf(each.getValue()));
      }
    }
    return null;
  }

  /// Where writes may be concurrent, changes have the values and their versions alone.
  private static @Nullable Item values(@Nullable Item item) {
    List<Item.Sibling> values = new ArrayList<>();
    for (Item.Sibling sibling : item == null ? List.<Item.Sibling>of() : item.live()) {
      values.add(new Item.Sibling(sibling.version(), sibling.value()));
    }
    return values.isEmpty() ? null : new Item(values, Frontier.EMPTY);
  }

  private static ChangeRecord decode(Bytes record) {
    try {
      return ChangeRecord.decode(record);
    } catch (MalformedException e) {
      throw new IllegalStateException("a change cannot be read", e);
    }
  }
}
