package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.shard.Shard.ShardOwner;
import dev.gamut.node.strategy.replica.PendingDependencies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The shards of a node, one per event loop. A partition always belongs to the same shard.
public final class Shards {
  private final List<Shard> all = new ArrayList<>();
  private final SnapshotSlots snapshotSlots = new SnapshotSlots();
  private Function<Shard, PendingDependencies> pendingDependencies = _ -> PendingDependencies.NONE;

  public Shards(NodeSettings settings, NodeEnvironment world, ShardOwner owner) {
    for (int i = 0; i < world.loops().size(); i++) {
      all.add(new Shard(i, settings, world, owner));
    }
  }

  public List<Shard> all() {
    return all;
  }

  /// Returns the catalog's shard, whose loop also makes the decisions for the whole node.
  public Shard first() {
    return all.getFirst();
  }

  SnapshotSlots snapshotSlots() {
    return snapshotSlots;
  }

  /// Sets the function that supplies each shard's `PendingDependencies`. Must be called before any
  /// replica starts.
  public void setPendingDependencies(Function<Shard, PendingDependencies> source) {
    pendingDependencies = source;
  }

  PendingDependencies pendingDependencies(Shard shard) {
    return pendingDependencies.apply(shard);
  }

  public Shard of(PartitionId partition) {
    return all.get((int) (partition.value() % all.size()));
  }

  /// Runs a task for every shard, on that shard's loop.
  public void forEach(Consumer<Shard> task) {
    for (Shard shard : all) {
      shard.run(() -> task.accept(shard));
    }
  }
}
