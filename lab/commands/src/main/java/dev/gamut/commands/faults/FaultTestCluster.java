package dev.gamut.commands.faults;

import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.commands.faults.client.FaultTestCredentials;
import dev.gamut.commands.faults.client.NodeClientPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// The node processes of a fault test: three sites with one node each, the smallest cluster that
/// supports every strategy and survives the loss of a node. Closing it kills the processes.
public final class FaultTestCluster implements AutoCloseable {
  /// The number of consecutive ports that the nodes may use.
  static final int PORTS = 60;

  private static final List<String> SITES = List.of("east", "north", "west");
  static final int MEMORY_MEBIBYTES = 512;

  private final ScratchCluster scratch;
  private final int firstPort;
  private final boolean sparesFirstNode;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile List<NodeClientPorts> endpoints = List.of();

  /// @param sparesFirstNode whether the first node is never restarted, so that a leak accumulates
  /// @param isOptimized whether the nodes use the JVM options of production
  /// @param isSecure whether the nodes start with TLS and access control, without [#secure]
  record Options(boolean sparesFirstNode, boolean isOptimized, boolean isSecure) {}

  /// Starts the nodes, and returns when they serve.
  FaultTestCluster(Path directory, int firstPort, List<String> redisDatabases, Options options)
      throws IOException, InterruptedException {
    this.firstPort = firstPort;
    sparesFirstNode = options.sparesFirstNode();
    scratch =
        ScratchCluster.startSites(
            directory,
            SITES,
            firstPort,
            MEMORY_MEBIBYTES,
            redisDatabases,
            !options.isOptimized(),
            options.isSecure());
  }

  public LocalCluster local() {
    return scratch.cluster();
  }

  public LocalNode anyNode(RandomGenerator random) {
    List<LocalNode> nodes = local().nodes();
    return nodes.get(random.nextInt(nodes.size()));
  }

  /// Returns a node that may be killed or wiped.
  public LocalNode restartableNode(RandomGenerator random) {
    List<LocalNode> nodes = local().nodes();
    return nodes.get(random.nextInt(sparesFirstNode ? 1 : 0, nodes.size()));
  }

  /// Enables TLS and access control with a rolling restart, and creates a user for the clients.
  FaultTestCredentials secure(Path directory) throws IOException, InterruptedException {
    FaultTestCliRunner cli =
        new FaultTestCliRunner(
            local().folder(), directory, FaultTestCliRunner.TIMEOUT, FaultTestCliRunner.TIMEOUT);
    Path credentials = directory.resolve("credentials");
    cli.succeed("up", "--secure");
    cli.succeed("user", "create", "shop", "--admin", "*", "--save", credentials.toString());
    refresh();
    return FaultTestCredentials.read(credentials);
  }

  public void awaitServing(LocalNode node) throws IOException, InterruptedException {
    scratch.awaitServing(node);
  }

  void awaitAccepting(LocalNode node) throws IOException, InterruptedException {
    scratch.awaitAccepting(node);
  }

  /// Reads the list of nodes again, after a command has added or removed one.
  public void refresh() throws IOException {
    scratch.refresh();
    List<NodeClientPorts> found = new ArrayList<>();
    for (LocalNode node : local().nodes()) {
      found.add(
          new NodeClientPorts(node.member().host(), node.member().httpPort(), node.redisPort()));
    }
    endpoints = List.copyOf(found);
  }

  /// Whether an added node may stay instead of an older one. Later nodes get higher ports than all
  /// current ones.
  public boolean mayReplace(LocalNode older, LocalNode added) {
    boolean isSpared = sparesFirstNode && older.name().equals(local().nodes().getFirst().name());
    return !isSpared && added.member().framePort() < firstPort + PORTS / 2;
  }

  /// Chooses nodes in turn, including failed ones, like a load balancer without health checks.
  NodeClientPorts nextEndpoint() {
    List<NodeClientPorts> current = endpoints;
    return current.get(Math.floorMod(turn.getAndIncrement(), current.size()));
  }

  /// A node stops when one of its invariants is violated. The next fault would restart it.
  void requireNodesRunning() throws IOException {
    for (LocalNode node : local().nodes()) {
      if (node.state() != LocalNode.State.RUNNING) {
        throw new IOException(node.name() + " is not running; see " + node.log());
      }
    }
  }

  List<String> addresses() {
    return local().nodes().stream().map(node -> node.member().frameAddress()).toList();
  }

  @Override
  public void close() {
    scratch.close();
  }
}
