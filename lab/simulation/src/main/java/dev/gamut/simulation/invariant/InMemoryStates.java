package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import java.util.HashMap;
import java.util.Map;

/// Checks that the state machines of a partition have the same state in memory at each log
/// position.
///
/// [AppliedStateEquality] compares the stores, which are equal if all replicas fail to save the
/// same change. Such a change, or one that is saved but not loaded, is missing only from the memory
/// of a replica that has restarted or installed a snapshot.
final class InMemoryStates {
  private final Map<Part, First> firsts = new HashMap<>();

  private record Part(PartitionId partition, long index, String name) {}

  private record First(NodeId node, int hash) {}

  void check(NodeId node, PartitionId partition, long index, Map<String, Bytes> state) {
    state.forEach(
        (name, encoded) -> {
          int hash = encoded.hashCode();
          First first =
              firsts.computeIfAbsent(new Part(partition, index, name), _ -> new First(node, hash));
          Invariant.check(
              first.hash() == hash,
              "in-memory equality: %s and %s differ in the %s of %s at entry %d",
              first.node(),
              node,
              name,
              partition,
              index);
        });
  }
}
