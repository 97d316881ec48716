package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// An author's *cause* has its only copy on an isolated node, and readers observe the *effect* that
/// the author wrote afterwards. Sessions pass through their tokens between all calls.
abstract class CausalScenario {
  static final Condition ALWAYS = new Condition.Always();
  static final Key KEY = Key.of("k");
  static final Value VALUE = Value.text("v");
  static final int ISOLATED = 0;
  static final int MAJORITY = 1;

  final MigratingCluster cluster = new MigratingCluster(3);
  final SimulatedWorld world = cluster.world;
  final List<SimulatedMachine> nodes = cluster.cluster.machines();
  final List<SimulatedColocatedClient> clients = new ArrayList<>();
  final List<NetworkPartition> cuts = new ArrayList<>();
  final User author = new User();
  final User reader = new User();

  final class User {
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);

    WriteTerms writing(int quorum) {
      return new WriteTerms(true, quorum, TIMEOUT_NANOS).in(session);
    }

    ReadTerms reading(Level level) {
      return new ReadTerms(level, true, TIMEOUT_NANOS / 2).in(session);
    }

    Reply call(int node, Call call) {
      List<Reply> replies = new ArrayList<>();
      clients.get(node).submit(call, replies::add);
      world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 2 * TIMEOUT_NANOS);
      session = new SessionMarks(SessionToken.parse(session.token().text()));
      return replies.getFirst();
    }

    void write(int node, Call call) {
      Reply reply = call(node, call);
      assertNotNull(
          assertInstanceOf(Reply.Written.class, reply).outcome().written(), reply::toString);
    }

    void put(int node, String table, Key key) {
      write(node, new Call.Put(table, key, VALUE, ALWAYS, writing(node == ISOLATED ? 1 : 0)));
    }

    String get(int node, String table, Key key, Level level) {
      Reply reply = call(node, new Call.Get(table, key, reading(level)));
      return reply instanceof Reply.Read read
          ? (read.item() == null ? "missing" : "found")
          : assertInstanceOf(Reply.Failed.class, reply).failure().reason().name();
    }

    void observe(int node, Key key) {
      assertEquals("found", get(node, "effects", key, Level.session()));
    }

    String readCause() {
      return get(MAJORITY, "causes", KEY, Level.causal());
    }
  }

  static TableSpec leaderless(String name, int partitions) {
    return TableSpec.leaderless(name)
        .withReplicas(3)
        .withPartitions(partitions)
        .with(Quorums.majorities(3));
  }

  static TableSpec ordered() {
    return TableSpec.consensus("effects").withReplicas(3).withPartitions(2);
  }

  void isolate(int partitions, TableSpec effects) {
    cluster.create(leaderless("causes", partitions));
    cluster.create(effects);
    for (SimulatedMachine node : nodes.subList(0, 2)) {
      SimulatedColocatedClient client =
          new SimulatedColocatedClient(world, node, cluster.cluster.addresses());
      client.leaveWithItsNode(nodes);
      client.await(
          MigratingCluster.put("effects", "old", "v", ALWAYS), SimulatedColocatedClient::isApplied);
      clients.add(client);
    }
    cut();
  }

  void cut() {
    cuts.add(world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3)));
    world.network().dropFrames(_ -> false);
    world.runFor(6 * SECOND);
  }

  void heal() {
    world.network().mend(cuts.removeLast());
    world.runFor(15 * SECOND);
  }

  void writeCause(TableSpec effects) {
    isolate(1, effects);
    author.put(ISOLATED, "causes", KEY);
  }

  void assertWaitsForCause() {
    assertEquals("UNAVAILABLE", reader.readCause());
    assertEquals("missing", reader.get(MAJORITY, "causes", KEY, Level.session()));
    heal();
    cut();
    assertEquals("found", reader.readCause());
  }

  /// Places the only replica of the effects on the node that writes the causes.
  void createEffectsOnIsolatedNode() {
    isolate(1, ordered().withPartitions(1).withReplicas(1).withChanges(Duration.ofHours(1)));
    heal();
    moveReplica("effects", ISOLATED);
  }

  void moveReplica(String table, int node) {
    PartitionDescriptor partition = cluster.table(table).partitions().getFirst();
    NodeId from = partition.replicas().getFirst();
    NodeId to = requireNonNull(nodes.get(node).id());
    if (!from.equals(to)) {
      cluster.change(new CatalogChange.MoveReplica(partition.id(), from, to, false));
      world.runFor(10 * SECOND);
    }
  }

  /// Keeps the causes from replicating. Client connections continue to work.
  void dropPeerFrames(boolean dropsDependencies) {
    long causes = cluster.table("causes").partitions().getFirst().id().value();
    SimulatedWireFormat format = new SimulatedWireFormat(_ -> null);
    world
        .network()
        .dropFrames(
            frame ->
                format.split(MessageFormat.Traffic.PEER, frame).stream()
                    .anyMatch(
                        each ->
                            each.partition() == causes
                                || each.type().startsWith("Channel16")
                                || (dropsDependencies && each.type().startsWith("Channel17"))));
  }
}
