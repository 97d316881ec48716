package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.event.SimulationTrace;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Replicas that stand at the same position of a log hold the same records, at any time of a run:
/// items, outcomes of writes, fences, ledgers. Of each position the first replica's state is kept
/// as a hash; every other one that stops there is compared with it. Later writes make replicas
/// alike again that were not, so this finds what [ReplicaEquality] cannot.
public final class AppliedStateEquality {
  private final ReplicaStoreInspector replicas;
  private final BiFunction<NodeId, PartitionId, @Nullable PartitionDescriptor> catalog;

  /// Only looked up, as the other one.
  private final Map<PartitionId, Map<Long, State>> firsts = new HashMap<>();

  private final Map<PartitionId, PartitionDescriptor> partitions = new HashMap<>();

  private record State(NodeId node, long hash, int records) {}

  /// @param catalog what a node knows of a partition; null for nothing
  public AppliedStateEquality(
      ReplicaStoreInspector replicas,
      BiFunction<NodeId, PartitionId, @Nullable PartitionDescriptor> catalog) {
    this.replicas = replicas;
    this.catalog = catalog;
  }

  /// A replica has applied an entry, and perhaps others behind it in the same batch.
  public void applied(NodeId node, PartitionId id, long index) {
    PartitionDescriptor partition = partitions.computeIfAbsent(id, _ -> catalog.apply(node, id));
    MemoryStore store = replicas.last(node, id);
    if (partition == null || store == null || !isAt(store, id, index)) {
      return;
    }
    State mine = state(node, partition, store);
    State first = firsts.computeIfAbsent(id, _ -> new HashMap<>()).putIfAbsent(index, mine);
    Invariant.check(
        first == null || first.hash() == mine.hash(),
        "applied equality: %s and %s differ in %s at entry %d, where they hold %d and %d records",
        first == null ? node : first.node(),
        node,
        id,
        index,
        first == null ? 0 : first.records(),
        mine.records());
  }

  /// Of the entries of a batch only the last is where the store stands.
  private static boolean isAt(MemoryStore store, PartitionId id, long index) {
    Bytes position = ReplicaStoreInspector.get(store, StoreKeys.position(id));
    try {
      return position != null && AppliedPosition.decode(position).index() == index;
    } catch (MalformedException e) {
      throw new IllegalStateException("the position of " + id + " cannot be read", e);
    }
  }

  private static State state(NodeId node, PartitionDescriptor partition, MemoryStore store) {
    List<Store.Entry> all = ReplicaStoreInspector.contents(store, partition);
    long hash = 1;
    for (Store.Entry entry : all) {
      hash =
          SimulationTrace.combine(
              hash, (long) entry.key().hashCode() << 32 ^ entry.value().hashCode());
    }
    return new State(node, hash, all.size());
  }
}
