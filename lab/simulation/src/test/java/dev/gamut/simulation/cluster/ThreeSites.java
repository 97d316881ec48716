package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A simulated cluster in three sites, with scripted network partitions and restarts.
final class ThreeSites extends MigratingCluster {
  private int clients;

  /// Starts one node in each site.
  ThreeSites() {
    this(3);
  }

  ThreeSites(int nodes) {
    super(
        new RunParameters(
            nodes,
            1,
            1,
            1,
            1,
            1,
            1,
            1,
            StrategyKind.MULTI_LEADER,
            PartitionBy.HASH,
            Quorums.majorities(1),
            false,
            true));
  }

  List<NodeId> nodes() {
    return IntStream.rangeClosed(1, cluster.addresses().size()).mapToObj(NodeId::new).toList();
  }

  /// Starts a client in the site of `node` that reaches every node.
  SimulatedApplicationClient clientNear(NodeId node) {
    String address = cluster.addresses().get(node.value() - 1);
    return newClient(ClientConfig.of(List.of(address)).withSite(address));
  }

  /// Starts a client that reaches only `node`.
  SimulatedApplicationClient clientOf(NodeId node) {
    SimulatedApplicationClient pinned = newClient(ClientConfig.of(List.of(node + ":1")));
    NetworkPartition _ = cut(pinned.machine(), node);
    return pinned;
  }

  /// Starts a client of each node, executes a write through each, and lets the replicas converge.
  List<SimulatedApplicationClient> warmClientsOf(List<NodeId> nodes, Call first) {
    List<SimulatedApplicationClient> pinned = new ArrayList<>();
    for (NodeId node : nodes) {
      pinned.add(clientOf(node));
      write(pinned.getLast(), first);
    }
    world.runFor(12 * SECOND);
    return pinned;
  }

  SimulatedApplicationClient newClient(ClientConfig config) {
    return new SimulatedApplicationClient(world, "c" + clients++, config, _ -> {});
  }

  /// Sets the latency between any two machines, except between a client and its node.
  void setRoundTripExcept(long nanos, SimulatedApplicationClient local, NodeId node) {
    setRoundTrip(nanos);
    world
        .network()
        .between(local.machine(), machine(node), new LinkProfile(100_000, 0, 1L << 30, 1L << 26));
  }

  /// Separates a node from the other nodes. Clients reach both sides.
  NetworkPartition cutFromPeers(NodeId node) {
    return cut(machine(node), node);
  }

  /// Separates a node and the given clients from all other existing machines.
  NetworkPartition isolate(NodeId node, SimulatedApplicationClient... local) {
    List<SimulatedMachine> side = new ArrayList<>(List.of(machine(node)));
    for (SimulatedApplicationClient each : local) {
      side.add(each.machine());
    }
    return world
        .network()
        .partition(side, world.machines().stream().filter(each -> !side.contains(each)).toList());
  }

  private NetworkPartition cut(SimulatedMachine machine, NodeId except) {
    var others = nodes().stream().filter(node -> !node.equals(except)).map(this::machine).toList();
    return world.network().partition(List.of(machine), others);
  }

  /// Ends a network partition, and lets the replicas converge.
  void heal(NetworkPartition cut) {
    world.network().mend(cut);
    world.runFor(15 * SECOND);
  }

  /// Crashes a node, and starts it again.
  void restart(NodeId node) {
    machine(node).supervise(false);
    machine(node).crash();
    machine(node).restart();
  }

  /// Starts a forced rebuild of a node's replica of the table's first partition.
  void rebuild(String table, NodeId node) {
    PartitionDescriptor partition = table(table).partitions().getFirst();
    change(new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), true));
  }

  /// Executes a write, which must be applied.
  static void write(SimulatedApplicationClient client, Call call) {
    Reply reply = client.await(call);
    assertTrue(SimulatedColocatedClient.isApplied(reply), () -> call + ": " + reply);
  }

  /// Executes a call, and returns its reply, which must be of the given type.
  static <R extends Reply> R expect(Class<R> type, SimulatedApplicationClient client, Call call) {
    Reply reply = client.await(call);
    return assertInstanceOf(type, reply, () -> call + ": " + reply);
  }
}
