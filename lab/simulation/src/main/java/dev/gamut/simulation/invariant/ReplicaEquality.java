package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replicas that have applied the same entries hold the same bytes: items, and the outcomes of
/// writes beside them.
public record ReplicaEquality(ReplicaStoreInspector replicas) {
  /// What differs in a partition; null when nothing does.
  @Nullable
  public String difference(PartitionDescriptor partition) {
    Map<Bytes, NodeId> firsts = new TreeMap<>();
    for (NodeId node : partition.replicas()) {
      Bytes position = position(node, partition);
      NodeId first = position == null ? null : firsts.putIfAbsent(position, node);
      if (first != null) {
        String difference = difference(partition, first, node);
        if (difference != null) {
          return difference;
        }
      }
    }
    return null;
  }

  /// Which replicas of a partition have not applied the same yet; null when all have.
  @Nullable
  public String lag(PartitionDescriptor partition) {
    Map<NodeId, Bytes> positions = new TreeMap<>();
    for (NodeId node : partition.replicas()) {
      Bytes position = position(node, partition);
      positions.put(node, position == null ? Bytes.EMPTY : position);
    }
    return new HashSet<>(positions.values()).size() == 1
        ? null
        : Text.format("convergence: replicas of %s stand at %s", partition.id(), positions);
  }

  /// What a partition keeps of transactions that should have ended everywhere; null for nothing.
  @Nullable
  public String unfinished(PartitionDescriptor partition) {
    Bytes prefix = StoreKeys.state(partition, "transaction/");
    Bytes indexDefinitions = StoreKeys.state(partition, "transaction/indexes");
    for (NodeId node : partition.replicas()) {
      List<Store.Entry> left =
          replicas.entries(node, partition.id(), prefix, StoreKeys.behind(prefix)).stream()
              .filter(entry -> !entry.key().equals(indexDefinitions))
              .toList();
      if (!left.isEmpty()) {
        return Text.format(
            "finished transactions: %s keeps %d records of %s", node, left.size(), partition.id());
      }
    }
    return null;
  }

  private @Nullable String difference(PartitionDescriptor partition, NodeId one, NodeId other) {
    List<Store.Entry> left = contents(one, partition);
    List<Store.Entry> right = contents(other, partition);
    if (left.equals(right)) {
      return null;
    }
    int at = 0;
    while (at < Math.min(left.size(), right.size()) && left.get(at).equals(right.get(at))) {
      at++;
    }
    return Text.format(
        "applied equality: %s and %s differ in %s at record %d of %d and %d, at one position",
        one, other, partition.id(), at, left.size(), right.size());
  }

  private List<Store.Entry> contents(NodeId node, PartitionDescriptor partition) {
    MemoryStore store = replicas.running(node, partition.id());
    return store == null ? List.of() : ReplicaStoreInspector.contents(store, partition);
  }

  private @Nullable Bytes position(NodeId node, PartitionDescriptor partition) {
    MemoryStore store = replicas.running(node, partition.id());
    return store == null
        ? null
        : ReplicaStoreInspector.get(store, StoreKeys.position(partition.id()));
  }
}
