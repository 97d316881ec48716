package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What the replicas of a simulated cluster have in their stores.
public record ReplicaStoreInspector(List<SimulatedMachine> machines) {
  /// What is said of one replica; null for nothing.
  @FunctionalInterface
  interface Look {
    @Nullable String at(PartitionDescriptor partition, NodeId node);
  }

  /// What is said first of the replicas of a table; null for nothing.
  static @Nullable String first(Table table, Look look) {
    for (PartitionDescriptor partition : table.partitions()) {
      for (NodeId node : partition.replicas()) {
        String said = look.at(partition, node);
        if (said != null) {
          return said;
        }
      }
    }
    return null;
  }

  /// As the process that runs or ran last left it.
  @Nullable MemoryStore last(NodeId node, PartitionId partition) {
    SimulatedMachine machine = machine(node);
    return machine == null ? null : machine.storeOf(partition);
  }

  /// Null while the node is down.
  public @Nullable MemoryStore running(NodeId node, PartitionId partition) {
    SimulatedMachine machine = machine(node);
    return machine != null && machine.isRunning() ? last(node, partition) : null;
  }

  /// Returns the applied position that the store of a replica would retain in a crash, or 0.
  long flushedIndex(NodeId node, PartitionId partition) {
    return index(node, partition, MemoryStore::lookFlushed);
  }

  /// Returns the applied position in the store of a replica, or 0.
  public long appliedIndex(NodeId node, PartitionId partition) {
    return index(node, partition, MemoryStore::look);
  }

  private long index(
      NodeId node, PartitionId partition, BiFunction<MemoryStore, Store.Range, Store.Page> read) {
    MemoryStore store = last(node, partition);
    Bytes key = StoreKeys.position(partition);
    Store.Range range = new Store.Range(key, key.successor(), 1, Integer.MAX_VALUE);
    List<Store.Entry> found = store == null ? List.of() : read.apply(store, range).entries();
    try {
      return found.isEmpty() ? 0 : AppliedPosition.decode(found.getFirst().value()).index();
    } catch (MalformedException e) {
      throw new IllegalStateException("the position of " + partition + " is malformed", e);
    }
  }

  /// Null for a node that has joined and not begun.
  @Nullable SimulatedMachine machine(NodeId node) {
    return node.value() <= machines.size() ? machines.get(node.value() - 1) : null;
  }

  /// Nothing while the node is down.
  List<Store.Entry> entries(NodeId node, PartitionId partition, Bytes from, @Nullable Bytes to) {
    MemoryStore store = running(node, partition);
    return store == null ? List.of() : entries(store, from, to);
  }

  static List<Store.Entry> entries(MemoryStore store, Bytes from, @Nullable Bytes to) {
    return store.look(new Store.Range(from, to, Integer.MAX_VALUE, Integer.MAX_VALUE)).entries();
  }

  public static @Nullable Bytes get(MemoryStore store, Bytes key) {
    List<Store.Entry> found = entries(store, key, key.successor());
    return found.isEmpty() ? null : found.getFirst().value();
  }

  /// The items of a partition, and what its protocol keeps beside them.
  static List<Store.Entry> contents(MemoryStore store, PartitionDescriptor partition) {
    Bytes protocol = StoreKeys.protocol(partition);
    List<Store.Entry> all = new ArrayList<>();
    all.addAll(entries(store, StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition)));
    all.addAll(entries(store, protocol, StoreKeys.behind(protocol)));
    return all;
  }
}
