package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.history.History;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Three nodes 100 ms apart with a table of one partition, and one client beside each node. It has
/// no internal checks, so only the history of the clients can show a violation.
final class LeaseCluster {
  static final long MILLI = 1_000_000;
  static final long ROUND_TRIP = 100 * MILLI;

  final SimulatedWorld world;
  final List<SimulatedMachine> nodes;

  /// A client that reaches every node.
  final SimulatedApplicationClient remote;

  /// The index of the preferred leader.
  final int leader;

  private final List<SimulatedApplicationClient> clients = new ArrayList<>();
  private final History.Builder history = History.builder();
  private int processes;
  private boolean isRunning = true;

  LeaseCluster(long seed, Map<String, String> options) {
    world = new SimulatedWorld(seed, FaultMix.quiet());
    var cluster = new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);
    cluster.start();
    nodes = cluster.machines();
    remote = client("remote", cluster.addresses());
    cluster.addresses().forEach(address -> clients.add(client("at " + address, List.of(address))));
    connect();
    world.runFor(5 * SECOND);
    TableSpec table = TableOptions.create("t", options).withReplicas(3).withPartitions(1);
    ThreeSites.expect(Reply.Changed.class, remote, new Call.CreateTable(table, 10 * SECOND));
    world.runFor(10 * SECOND);
    var catalog = ThreeSites.expect(Reply.CatalogIs.class, remote, new Call.GetCatalog(SECOND * 5));
    leader =
        requireNonNull(catalog.catalog().table("t"))
                .partitions()
                .getFirst()
                .replicas()
                .getFirst()
                .value()
            - 1;
    ThreeSites.write(clients.get(leader), put("first"));
    history.invoke(processes++, 0, "k", "put", "first").ok("first", 1);
  }

  private SimulatedApplicationClient client(String name, List<String> addresses) {
    return new SimulatedApplicationClient(world, name, ClientConfig.of(addresses), _ -> {});
  }

  private void connect() {
    List<SimulatedMachine> all = world.machines();
    for (int i = 0; i < all.size(); i++) {
      for (int j = 0; j < i; j++) {
        world.network().between(all.get(i), all.get(j), link(ROUND_TRIP));
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      SimulatedMachine node = nodes.get(i);
      SimulatedMachine client = clients.get(i).machine();
      world.network().between(client, node, link(MILLI / 5));
      var others = nodes.stream().filter(each -> !each.equals(node)).toList();
      var _ = world.network().partition(List.of(client), others);
    }
  }

  private static LinkProfile link(long roundTripNanos) {
    return new LinkProfile(roundTripNanos / 2, 0, 1L << 30, 1L << 26);
  }

  SimulatedApplicationClient clientOf(int node) {
    return clients.get(node);
  }

  /// Separates a node and its client from all other machines for a time.
  void isolate(int node, long nanos) {
    List<SimulatedMachine> side = List.of(nodes.get(node), clients.get(node).machine());
    var others = world.machines().stream().filter(each -> !side.contains(each)).toList();
    var cut = world.network().partition(side, others);
    world.after(nanos, () -> world.network().mend(cut));
  }

  /// Starts a reader beside each node, and a writer beside each node but the preferred leader.
  void startLoad() {
    for (SimulatedApplicationClient client : clients) {
      keepReading(client);
      if (!client.equals(clients.get(leader))) {
        keepWriting(client);
      }
    }
  }

  void assertLinearizable() {
    isRunning = false;
    world.runFor(15 * SECOND);
    var result = LinearizabilityChecker.check(history.build(), Model.ITEM, Limits.none());
    assertTrue(result.violated().isEmpty(), "no linearization");
  }

  private void keepReading(SimulatedApplicationClient client) {
    History.Pending read = history.invoke(processes++, world.nowNanos(), "k", "get", null);
    client.submit(
        get(Level.linearizable()),
        reply -> {
          if (reply instanceof Reply.Read found) {
            read.ok(requireNonNull(found.item()).single().value().asText(), world.nowNanos());
          } else {
            read.fail(world.nowNanos());
          }
        });
    repeat(50 * MILLI, () -> keepReading(client));
  }

  private void keepWriting(SimulatedApplicationClient client) {
    String value = "v" + processes;
    History.Pending write = history.invoke(processes++, world.nowNanos(), "k", "put", value);
    client.submit(
        put(value),
        reply -> {
          if (SimulatedColocatedClient.isApplied(reply)) {
            write.ok(value, world.nowNanos());
          } else {
            write.info(world.nowNanos());
          }
          repeat(50 * MILLI, () -> keepWriting(client));
        });
  }

  private void repeat(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (isRunning) {
            task.run();
          }
        });
  }

  static Call get(Level level) {
    return new Call.Get("t", Key.of("k"), new ReadTerms(level, false, SECOND));
  }

  static Call put(String value) {
    return MigratingCluster.put("t", "k", value, new Condition.Always());
  }
}
