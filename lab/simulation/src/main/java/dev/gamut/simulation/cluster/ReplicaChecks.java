package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.Node;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.simulation.invariant.AppliedStateEquality;
import dev.gamut.simulation.invariant.ConvergenceInvariant;
import dev.gamut.simulation.invariant.FeedEquality;
import dev.gamut.simulation.invariant.IndexEquality;
import dev.gamut.simulation.invariant.OrphanedRecordCheck;
import dev.gamut.simulation.invariant.Preconditions;
import dev.gamut.simulation.invariant.RaftInvariants;
import dev.gamut.simulation.invariant.ReplicaEquality;
import dev.gamut.simulation.invariant.ReplicaStoreInspector;
import dev.gamut.simulation.invariant.SynchronousIndexEquality;
import dev.gamut.simulation.invariant.TransientState;
import dev.gamut.simulation.invariant.UniqueDotInvariant;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the protocol invariants of cluster runs to a [SimulatedServerCluster] whose disks lose
/// no data.
public final class ReplicaChecks {
  private final SimulatedWorld world;
  private final Map<NodeId, Node> nodes;
  private final ReplicaStoreInspector replicas;
  private final Preconditions preconditions;
  private final RaftInvariants invariants;
  private final TransientState memory = new TransientState();
  private Map<PartitionId, Long> lastPositions = Map.of();

  ReplicaChecks(
      SimulatedWorld world,
      List<SimulatedMachine> machines,
      Map<NodeId, Node> nodes,
      Catalog first) {
    this.world = world;
    this.nodes = nodes;
    replicas = new ReplicaStoreInspector(machines);
    preconditions = new Preconditions(world, replicas, first, this::catalogOf);
    invariants = new RaftInvariants(world, new UniqueDotInvariant(), preconditions);
    invariants.onApplied(new AppliedStateEquality(replicas, this::partition)::applied);
  }

  ReplicaObserver watch(SimulatedMachine machine) {
    return invariants.watch(machine, false);
  }

  private @Nullable Catalog catalogOf(NodeId id) {
    Node node = nodes.get(id);
    return node == null ? null : node.catalog();
  }

  private @Nullable PartitionDescriptor partition(NodeId node, PartitionId id) {
    if (id.equals(PartitionId.CATALOG)) {
      return new PartitionDescriptor(id, TableId.CATALOG, 1, 1, Bytes.EMPTY, null, List.of(node));
    }
    Catalog catalog = catalogOf(node);
    return catalog == null ? null : catalog.partitions().get(id);
  }

  /// Returns the work that remains after the faults and the load have ended, or null.
  public @Nullable String unfinished() {
    return preconditions.catalog().userTables().stream()
        .flatMap(this::unfinished)
        .findFirst()
        .or(() -> Optional.ofNullable(leftover()))
        .or(() -> Optional.ofNullable(memory.poll(preconditions.catalog(), nodes::get)))
        .orElse(null);
  }

  private Stream<String> unfinished(Table table) {
    List<@Nullable String> found = new ArrayList<>();
    boolean mayRetainGarbage = ConvergenceWait.mayRetainGarbage(table);
    if (table.spec().strategy().hasQuorums()) {
      // A rebuild can discard writes that were never acknowledged.
      ConvergenceInvariant convergence = new ConvergenceInvariant(replicas, true);
      found.add(mayRetainGarbage ? convergence.disagreement(table) : convergence.difference(table));
    } else {
      for (PartitionDescriptor partition : table.partitions()) {
        found.add(new ReplicaEquality(replicas).unfinished(partition));
        found.add(invariants.misbelief(partition));
      }
    }
    IndexEquality indexes = new IndexEquality(replicas);
    found.add(
        mayRetainGarbage
            ? indexes.difference(table)
            : indexes.unfinished(table, world.wallMillis()));
    found.add(
        new SynchronousIndexEquality(replicas)
            .difference(preconditions.catalog(), table, world.wallMillis()));
    for (Table rows : SynchronousIndex.tablesOf(preconditions.catalog(), table)) {
      rows.partitions().forEach(each -> found.add(new ReplicaEquality(replicas).unfinished(each)));
    }
    found.add(new FeedEquality(replicas).difference(table));
    return found.stream().filter(Objects::nonNull);
  }

  /// Returns null if the logs of the catalog and of convergent tables have not grown since the
  /// previous call. Background workers write to ordered tables even without load.
  public @Nullable String growingLogs() {
    List<PartitionId> partitions = new ArrayList<>(List.of(PartitionId.CATALOG));
    for (Table table : preconditions.catalog().userTables()) {
      if (table.spec().strategy().hasQuorums() && preconditions.catalog().copyOf(table) == null) {
        table.partitions().forEach(each -> partitions.add(each.id()));
      }
    }
    Map<PartitionId, Long> before = lastPositions;
    lastPositions = new TreeMap<>();
    for (PartitionId id : partitions) {
      lastPositions.put(
          id, nodes.keySet().stream().mapToLong(node -> replicas.appliedIndex(node, id)).sum());
    }
    return before.equals(lastPositions)
        ? null
        : "quiescence: logs grow without load, from " + before + " to " + lastPositions;
  }

  /// Returns which node stores records of a replica that it no longer has, or null.
  public @Nullable String leftover() {
    return new OrphanedRecordCheck(replicas).find(preconditions.catalog(), _ -> true);
  }
}
