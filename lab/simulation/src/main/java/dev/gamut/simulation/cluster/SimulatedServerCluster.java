package dev.gamut.simulation.cluster;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.node.Node;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.simulation.world.ProtocolSteps;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.journal.RecoveredJournal;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Nodes with production settings and one loop each. Their invariants are checked only in a world
/// with internal checks.
public final class SimulatedServerCluster {
  private static final JournalConfig JOURNAL =
      new JournalConfig(
          1 << 20, 2, 1 << 30, 64 << 20, 1 << 20, 512 << 10, 4096, 5_000_000, 500_000_000, false);

  private final SimulatedWorld world;
  private final Setup setup;
  private final UUID id;
  private final List<Member> members = new ArrayList<>();
  private final List<SimulatedMachine> machines = new ArrayList<>();
  private final Map<NodeId, Node> running = new TreeMap<>();
  private final SimulatedNodeExitCheck exits = new SimulatedNodeExitCheck(this::latest);
  private @Nullable ReplicaChecks checks;

  /// What nodes have that others do not.
  public interface Setup {
    /// Nodes like any other.
    Setup USUAL = new Setup() {};

    default NodeSettings settings(NodeSettings usual) {
      return usual;
    }

    default JournalConfig journal() {
      return JOURNAL;
    }

    /// Returns whether the run may replace disks.
    default boolean losesDisks() {
      return false;
    }

    /// The site of a node; empty for none.
    default String siteOf(NodeId node) {
      return "";
    }

    /// Starts what runs beside a node in its process; on the node's loop.
    default void started(SimulatedProcess process, Node node) {}

    /// Who gets the connections of clients in a node's place.
    default Connection.Handler clients(SimulatedProcess process, Connection.Handler node) {
      return node;
    }
  }

  public SimulatedServerCluster(SimulatedWorld world, int nodes, Setup setup) {
    this.world = world;
    this.setup = setup;
    RandomSource entropy = world.entropy("cluster");
    id = new UUID(entropy.nextLong(), entropy.nextLong());
    for (int i = 1; i <= nodes; i++) {
      NodeId node = new NodeId(i);
      members.add(new Member(node, "n" + i + ":1", "", setup.siteOf(node)));
      machines.add(world.addNode(node, 1));
    }
  }

  public void start() {
    if (world.hasInternalChecks() && !setup.losesDisks()) {
      checks = new ReplicaChecks(world, machines, running, Catalog.first(id, members));
    }
    for (int i = 0; i < members.size(); i++) {
      start(members.get(i), machines.get(i));
    }
  }

  private void start(Member member, SimulatedMachine machine) {
    SimulatedMachine.Boot boot = process -> boot(process, member);
    machine.start(world.hasInternalChecks() ? process -> exits.boot(process, boot) : boot);
  }

  /// Returns null if the invariants of replicas are not checked.
  public @Nullable ReplicaChecks checks() {
    return checks;
  }

  private Catalog latest() {
    return running.values().stream()
        .map(Node::catalog)
        .max(Comparator.comparingLong(Catalog::version))
        .orElse(Catalog.first(id, members));
  }

  public List<String> addresses() {
    return members.stream().map(Member::address).toList();
  }

  public List<SimulatedMachine> machines() {
    return Collections.unmodifiableList(machines);
  }

  /// The node of the process that ran last on a machine; null before it has started.
  public @Nullable Node node(NodeId self) {
    return running.get(self);
  }

  /// Runs a node that the cluster has taken as its next member.
  void run(Member joined) {
    run(joined, world.addNode(joined.id(), 1));
  }

  /// Runs such a node on a machine that the caller has added to the world.
  public void run(Member joined, SimulatedMachine machine) {
    machines.add(machine);
    start(joined, machine);
  }

  private void logged(NodeId node, String line) {
    world.note(node + ": " + line);
    NodeChecks.logged(world, line);
  }

  /// Like a server, a removed node shuts down gracefully if it has handed over all its replicas.
  private void stop(SimulatedProcess process, NodeId self, Throwable cause) {
    Node node = running.get(self);
    if (!(cause instanceof NodeRemovedException) || node == null || !isDrained(node, self)) {
      exit(process, cause);
    } else if (!process.isDraining()) {
      RemovedNodeShutdown.start(process, node, () -> exit(process, cause));
    }
  }

  private static boolean isDrained(Node node, NodeId self) {
    Member member = node.catalog().member(self);
    return (member == null || member.state() == Member.State.DRAINING)
        && node.catalog().partitionsWithReplicas().values().stream()
            .noneMatch(partition -> partition.participants().contains(self));
  }

  private void exit(SimulatedProcess process, Throwable cause) {
    if (world.hasInternalChecks()) {
      exits.fatal(process, cause);
    } else {
      process.exit(cause.toString());
    }
  }

  private void boot(SimulatedProcess process, Member member) throws Exception {
    NodeId self = member.id();
    List<Member> configured = new ArrayList<>(members);
    if (!configured.contains(member)) {
      configured.add(member);
    }
    RecoveredJournal recovered = SimulatedCluster.openJournal(process, setup.journal());
    Loop loop = process.loops().getFirst();
    Node node =
        new Node(
            setup.settings(NodeSettings.defaults(self, id, configured)),
            new NodeEnvironment(
                process.loops(),
                process.clock(),
                process.network(),
                process.dialer(),
                process.entropy(),
                List.of(process.openStore(loop)),
                recovered,
                line -> logged(self, line),
                cause -> stop(process, self, cause),
                () -> -1,
                checks == null ? null : checks.watch(process.machine())));
    process.onShutdown(new GracefulShutdown(process, node));
    process.listenToPeers(node.peers());
    process.listen(
        member.address(),
        loop,
        setup.clients(process, NodeChecks.clients(process, node.clients(0))));
    loop.post(
        () -> {
          running.put(self, node);
          node.start();
          setup.started(process, node);
        });
  }

  /// Lets faults select messages and protocol steps by their type.
  public void decodeMessages() {
    world.messageFaults().setFormat(new SimulatedWireFormat(this::isLeaderless));
    ProtocolSteps steps = world.network().steps();
    steps.decodeWith(new StepDecoder(steps, this::isLeaderless));
  }

  private @Nullable Boolean isLeaderless(long partition) {
    for (Node node : running.values()) {
      for (Table table : node.catalog().tables().values()) {
        if (table.partitions().stream().anyMatch(each -> each.id().value() == partition)) {
          return table.spec().strategy().hasQuorums();
        }
      }
    }
    return partition <= PartitionId.CATALOG.value() ? Boolean.FALSE : null;
  }
}
