package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compares the stored items of the source and the target of a conversion at its cutover. A store
/// may lag behind its log, so only replicas that have reached the cutover are read.
record CutoverContents(StoredReplicas replicas) {
  /// The final state of a source partition.
  ///
  /// @param index the entry that confirmed its lock, if it has a replicated log
  /// @param writes all of its writes, if it is leaderless
  record Position(long index, Frontier writes) {}

  /// The cutover attempts in the stored [CopyMarks] of a replica.
  private record Attempts(long lockedFor, long openedFor) {}

  void check(Table source, Table target, Map<PartitionId, Position> positions) {
    // A conversion to or from counters computes new values.
    if (ItemConversion.counts(source.spec()) || ItemConversion.counts(target.spec())) {
      return;
    }
    long attempt = TableCopy.wholeFrom(target.spec());
    try {
      Map<Key, Item> expected = new LinkedHashMap<>();
      for (PartitionDescriptor partition : source.partitions()) {
        Position position = Objects.requireNonNull(positions.get(partition.id()));
        MemoryStore store = finalSource(partition, attempt, position);
        if (store == null) {
          return;
        }
        expected.putAll(items(source, partition, store));
      }
      // An add-wins table stores concurrent values, of which other policies receive the latest.
      boolean isAddWins = source.spec().quorums().conflict() == ConflictPolicy.ADD_WINS;
      boolean keepsHidden =
          isAddWins && target.spec().quorums().conflict() == ConflictPolicy.ADD_WINS;
      if (isAddWins && !keepsHidden) {
        expected.replaceAll((_, item) -> ConflictPolicy.ADD_WINS.shown(item));
      }
      for (PartitionDescriptor partition : target.partitions()) {
        for (NodeId node : partition.replicas()) {
          MemoryStore store = intactStore(node, partition);
          if (store != null && attempts(store, partition).openedFor() == attempt) {
            compare(target, partition, expected, items(target, partition, store), keepsHidden);
          }
        }
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("a record of table " + source.name() + " is malformed", e);
    }
  }

  private @Nullable MemoryStore finalSource(
      PartitionDescriptor partition, long attempt, Position position) throws MalformedException {
    for (NodeId node : partition.replicas()) {
      MemoryStore store = intactStore(node, partition);
      Bytes applied =
          store == null ? null : StoredReplicas.get(store, StoreKeys.position(partition.id()));
      if (store != null
          && applied != null
          && attempts(store, partition).lockedFor() == attempt
          && AppliedPosition.decode(applied).index() >= position.index()
          && FrontierGrowth.frontier(store, partition).coversAll(position.writes())) {
        return store;
      }
    }
    return null;
  }

  /// Returns null while the node is down or installs a snapshot.
  private @Nullable MemoryStore intactStore(NodeId node, PartitionDescriptor partition) {
    MemoryStore store = replicas.running(node, partition.id());
    return store == null || StoredReplicas.get(store, StoreKeys.installing(partition.id())) != null
        ? null
        : store;
  }

  private static Attempts attempts(MemoryStore store, PartitionDescriptor partition)
      throws MalformedException {
    Bytes record = StoredReplicas.get(store, StoreKeys.state(partition, "copy"));
    if (record == null) {
      return new Attempts(0, 0);
    }
    ByteReader in = new ByteReader(record.slice(1, record.length()));
    long lockedFor = in.varint();
    long _ = in.varint();
    return new Attempts(lockedFor, in.varint());
  }

  private static Map<Key, Item> items(Table table, PartitionDescriptor partition, MemoryStore store)
      throws MalformedException {
    Map<Key, Item> items = new LinkedHashMap<>();
    Bytes from = StoreKeys.itemsFrom(partition);
    for (Store.Entry entry : StoredReplicas.entries(store, from, StoreKeys.itemsTo(partition))) {
      Key key = Key.atPlace(table.spec().partitionBy(), StoreKeys.encodedKeyOf(entry.key()));
      items.put(key, Item.decode(entry.value()));
    }
    return items;
  }

  /// Values with a TTL are ignored, because they may expire at any point of the conversion. A
  /// target that does not retain siblings has one of them.
  private static void compare(
      Table target,
      PartitionDescriptor partition,
      Map<Key, Item> expected,
      Map<Key, Item> found,
      boolean keepsHidden) {
    Set<Key> keys = new LinkedHashSet<>(expected.keySet());
    keys.removeIf(key -> !partition.holds(key.place(target.spec().partitionBy())));
    keys.addAll(found.keySet());
    for (Key key : keys) {
      List<Value> wanted = values(expected.get(key));
      List<Value> copied = values(found.get(key));
      boolean isComplete =
          (keepsHidden || ItemConversion.keepsSiblings(target.spec()))
              ? copied.containsAll(wanted)
              : copied.isEmpty() == wanted.isEmpty();
      Invariant.check(
          (isComplete && wanted.containsAll(copied))
              || wanted.stream().anyMatch(Value::expires)
              || (wanted.isEmpty() && copied.stream().allMatch(Value::expires)),
          "cutover precondition: key %s of table '%s' has %s in the source and %s in the target",
          key,
          target.name(),
          wanted,
          copied);
    }
  }

  private static List<Value> values(@Nullable Item item) {
    return item == null ? List.of() : item.live().stream().map(Item.Sibling::value).toList();
  }
}
