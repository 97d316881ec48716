package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds table data that belongs to no replica of its store. Table drops, replica moves and added
/// event loops must leave none behind.
public record OrphanedRecordCheck(ReplicaStoreInspector replicas) {
  private static final Bytes FIRST_KEY =
      StoreKeys.item(new TableId(TableId.CATALOG.value() + 1), Bytes.EMPTY);

  /// Describes the first such record on a running member, or returns null.
  ///
  /// @param isChecked false for a node whose journal may have lost the evidence of a move
  public @Nullable String find(Catalog catalog, Predicate<SimulatedMachine> isChecked) {
    for (Member member : catalog.members()) {
      SimulatedMachine machine = replicas.machine(member.id());
      if (machine == null
          || !machine.isRunning()
          || member.state() == Member.State.LOST
          || !isChecked.test(machine)) {
        continue;
      }
      MemoryStore store;
      for (int loop = 0; (store = machine.store(loop)) != null; loop++) {
        Bytes key = firstOutside(store, ownedRanges(catalog, member.id(), store));
        if (key != null) {
          return Text.format(
              "quiescence: no replica owns the record %s in store %d of %s",
              HexFormat.of().formatHex(key.toByteArray()), loop, member.id());
        }
      }
    }
    return null;
  }

  /// Returns the end of each range by its start.
  private NavigableMap<Bytes, Bytes> ownedRanges(Catalog catalog, NodeId node, MemoryStore store) {
    List<PartitionDescriptor> owned = new ArrayList<>(catalog.partitionsWithReplicas().values());
    owned.removeIf(partition -> !partition.participants().contains(node));
    owned.removeIf(partition -> !store.equals(replicas.last(node, partition.id())));
    NavigableMap<Bytes, Bytes> ranges = new TreeMap<>();
    for (PartitionDescriptor partition : owned) {
      ranges.put(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition));
      List.of(StoreKeys.protocol(partition), StoreKeys.derived(partition))
          .forEach(prefix -> ranges.put(prefix, StoreKeys.behind(prefix)));
    }
    return ranges;
  }

  private static @Nullable Bytes firstOutside(
      MemoryStore store, NavigableMap<Bytes, Bytes> ranges) {
    Bytes key = firstFrom(store, FIRST_KEY);
    while (key != null) {
      Map.Entry<Bytes, Bytes> range = ranges.floorEntry(key);
      if (range == null || range.getValue().compareTo(key) <= 0) {
        return key;
      }
      key = firstFrom(store, range.getValue());
    }
    return null;
  }

  private static @Nullable Bytes firstFrom(MemoryStore store, Bytes from) {
    List<Store.Entry> found =
        store.look(new Store.Range(from, null, 1, Integer.MAX_VALUE)).entries();
    return found.isEmpty() ? null : found.getFirst().key();
  }
}
