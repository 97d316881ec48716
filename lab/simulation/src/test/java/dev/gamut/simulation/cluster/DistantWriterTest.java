package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client that is far from every replica writes while one replica is unavailable.
final class DistantWriterTest {
  private static final WriteTerms TERMS = new WriteTerms(true, 0, 15 * SECOND);
  private static final Condition ALWAYS = new Condition.Always();

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedWorld world = cluster.world;
  private final List<SimulatedMachine> nodes = cluster.cluster.machines();
  private final SimulatedColocatedClient client =
      new SimulatedColocatedClient(world, nodes.getFirst(), cluster.cluster.addresses());

  private void createAndIsolateFirstReplica(int writeQuorum, int oneWayMillis) {
    Quorums quorums = new Quorums(2, writeQuorum, false, ConflictPolicy.SIBLINGS);
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    LinkProfile slow = new LinkProfile(oneWayMillis * 1_000_000L, 0, 1L << 30, 1L << 26);
    for (int i = 0; i < nodes.size(); i++) {
      world.network().between(client.machine(), nodes.get(i), slow);
      world.network().between(nodes.get(i), nodes.get((i + 1) % nodes.size()), slow);
    }
    client.await(put("first", ALWAYS), SimulatedColocatedClient::isApplied);

    SimulatedMachine first =
        requireNonNull(
            world.node(cluster.table("t").partitions().getFirst().replicas().getFirst()));
    world
        .network()
        .partition(List.of(first), nodes.stream().filter(node -> node != first).toList());
    world.runFor(11 * SECOND);
  }

  private static Call put(String key, Condition condition) {
    return new Call.Put("t", Key.of(key), Value.text("v"), condition, TERMS);
  }

  private void write(Call call) {
    List<Reply> replies = new ArrayList<>();
    client.submit(call, replies::add);
    world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 20 * SECOND);
    assertTrue(SimulatedColocatedClient.isApplied(replies.getFirst()), replies::toString);
  }

  @Test
  void aWriteThatNeedsOneCopySucceedsAlthoughEveryAttemptArrivesLate() {
    createAndIsolateFirstReplica(1, 200);
    write(put("k", ALWAYS));
    write(new Call.Delete("t", Key.of("k"), ALWAYS, TERMS));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 200})
  void aConditionalWriteLeavesAnIsolatedReplica(int oneWayMillis) {
    createAndIsolateFirstReplica(2, oneWayMillis);
    for (int i = 0; i < 3; i++) {
      write(put("k" + i, new Condition.Absent()));
      world.runFor(11 * SECOND);
    }
  }

  @Test
  void readsOfAConditionalOnlyKeyDoNotPreemptEachOther() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(Quorums.majorities(3).onlyConditional()));
    cluster.stop(new NodeId(3));
    world.network().between(nodes.get(0), nodes.get(1), LinkProfile.remote(SECOND / 7));
    world.runFor(11 * SECOND);
    ThreeSites.write(cluster.client, put("k", new Condition.Absent()));

    List<Reply> replies = new ArrayList<>();
    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(10 * SECOND));
    for (int i = 0; i < 30; i++) {
      cluster.client.submit(get, replies::add);
      cluster.copier.submit(get, replies::add);
      world.runFor(2 * SECOND);
    }
    world.runFor(10 * SECOND);

    assertEquals(60, replies.stream().filter(Reply.Read.class::isInstance).count());
  }

  @Test
  void anIncrementIsNotForwardedToAFrozenReplica() {
    ThreeSites sites = new ThreeSites(6);
    sites.create(TableSpec.leaderless("t").counters().withReplicas(3).withPartitions(1));
    List<NodeId> replicas = sites.table("t").partitions().getFirst().replicas();
    NodeId entry =
        sites.nodes().stream().filter(node -> !replicas.contains(node)).findFirst().orElseThrow();
    sites.world.runFor(5 * SECOND);
    sites.machine(replicas.getFirst()).pause(600 * SECOND);
    sites.world.runFor(15 * SECOND);

    Call add = new Call.Update("t", Key.of("k"), Change.add(1), ALWAYS, TERMS);
    assertInstanceOf(
        Outcome.Changed.class,
        ThreeSites.expect(Reply.Written.class, sites.clientOf(entry), add).outcome());
  }
}
