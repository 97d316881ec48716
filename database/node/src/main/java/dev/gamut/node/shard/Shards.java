package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.environment.NodeWorld;
import dev.gamut.node.shard.Shard.ShardOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The shards of a node, one for each loop. Each partition belongs to one of them for its life.
public final class Shards {
  private final List<Shard> all = new ArrayList<>();
  private final SnapshotSlots snapshotSlots = new SnapshotSlots();

  public Shards(NodeSettings settings, NodeWorld world, ShardOwner owner) {
    for (int i = 0; i < world.loops().size(); i++) {
      all.add(new Shard(i, settings, world, owner));
    }
  }

  public List<Shard> all() {
    return all;
  }

  /// The shard of the catalog, whose loop decides for the whole node.
  public Shard first() {
    return all.getFirst();
  }

  SnapshotSlots snapshotSlots() {
    return snapshotSlots;
  }

  public Shard of(PartitionId partition) {
    return all.get((int) (partition.value() % all.size()));
  }

  /// Does something with every shard, on its own loop.
  public void forEach(Consumer<Shard> task) {
    for (Shard shard : all) {
      shard.run(() -> task.accept(shard));
    }
  }
}
