package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.storage.MemoryStore;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a running replica of a leaderless table has seen only grows, as long as its disk is sound
/// and nobody has replaced a replica of its partition. Replicas whose tables have one order of
/// writes are judged by [RaftInvariants], entry by entry.
public final class FrontierGrowthInvariant {
  private final ReplicaStoreInspector replicas;
  private final DamagePolicy damage;

  /// Only looked up.
  private final Map<Replica, Seen> last = new HashMap<>();

  private record Replica(NodeId node, PartitionId partition) {}

  private record Seen(SimulatedProcess process, Frontier frontier) {}

  public FrontierGrowthInvariant(ReplicaStoreInspector replicas, DamagePolicy damage) {
    this.replicas = replicas;
    this.damage = damage;
  }

  /// Which replica has seen less than when this was asked last; null for none.
  @Nullable
  public String loss(Table table) {
    return ReplicaStoreInspector.first(
        table,
        (partition, node) -> {
          PartitionDescriptor.Peers peers = partition.peers();
          boolean isUnchanged = peers.move() == null && peers.former().isEmpty();
          return isUnchanged ? loss(node, partition) : null;
        });
  }

  private @Nullable String loss(NodeId node, PartitionDescriptor partition) {
    SimulatedMachine machine = replicas.machine(node);
    SimulatedProcess process = machine == null ? null : machine.process();
    MemoryStore store = replicas.last(node, partition.id());
    if (machine == null || process == null || store == null || damage.mayDamage(machine)) {
      return null;
    }
    Seen now = new Seen(process, frontier(store, partition));
    Seen before = last.put(new Replica(node, partition.id()), now);
    boolean isSame = before != null && before.process() == process;
    return isSame && !now.frontier().coversAll(before.frontier())
        ? Text.format(
            "replicas only go forward: %s has seen %s of %s, and had seen %s",
            node, now.frontier(), partition.id(), before.frontier())
        : null;
  }

  static Frontier frontier(MemoryStore store, PartitionDescriptor partition) {
    Bytes seen = ReplicaStoreInspector.get(store, LeaderlessStateMachine.seenKey(partition));
    try {
      return seen == null ? Frontier.EMPTY : Frontier.read(new ByteReader(seen));
    } catch (MalformedException e) {
      throw new IllegalStateException("what " + partition.id() + " has seen cannot be read", e);
    }
  }
}
