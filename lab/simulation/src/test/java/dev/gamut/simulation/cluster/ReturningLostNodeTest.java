package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.Right;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node is declared lost while it is paused or partitioned, and then returns.
final class ReturningLostNodeTest {
  private static final long SECOND = 1_000_000_000L;

  /// The last node is a voter of the catalog among four nodes, and a learner among six.
  @ParameterizedTest
  @CsvSource({"4, false", "4, true", "6, false", "6, true"})
  void itServesNothingUntilTheDeclarationIsCanceled(int nodes, boolean isPaused) {
    SimulatedWorld world = new SimulatedWorld(5, FaultMix.quiet());
    SimulatedCluster cluster = started(world, nodes);
    NodeId lost = new NodeId(nodes);
    SimulatedMachine machine = cluster.machines().getLast();
    List<SimulatedMachine> others = cluster.machines().subList(0, nodes - 1);
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, machine, cluster.addresses());

    if (isPaused) {
      machine.pause(600 * SECOND);
    }
    var cut = world.network().partition(isPaused ? List.of() : List.of(machine), others);
    set(client, lost, Member.State.LOST);
    world.runFor(5 * SECOND);
    world.network().mend(cut);
    machine.resume();
    world.runFor(10 * SECOND);
    assertEquals("declared lost", Objects.requireNonNull(cluster.node(lost)).mode());

    machine.crash();
    machine.restart();
    world.runFor(5 * SECOND);
    assertEquals("declared lost", Objects.requireNonNull(cluster.node(lost)).mode());

    set(client, lost, Member.State.JOINING);
    world.runFor(10 * SECOND);
    assertEquals("serving", Objects.requireNonNull(cluster.node(lost)).mode());
  }

  /// The node still votes in the partitions that wait for their move, and is the preferred leader
  /// of some.
  @Test
  void itLeadsNoPartitionWhileItsReplicasAreReplaced() {
    SimulatedWorld world = new SimulatedWorld(5, FaultMix.quiet());
    SimulatedCluster cluster = started(world, 4);
    NodeId lost = new NodeId(4);
    SimulatedMachine machine = cluster.machines().getLast();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, machine, cluster.addresses());

    TableSpec table = TableSpec.consensus("t").withReplicas(3).withPartitions(48);
    client.await(new Call.CreateTable(table, 10 * SECOND), reply -> reply instanceof Reply.Changed);
    world.runFor(5 * SECOND);

    var cut = world.network().partition(List.of(machine), cluster.machines().subList(0, 3));
    world.runFor(5 * SECOND);
    set(client, lost, Member.State.LOST);
    world.network().mend(cut);
    world.runFor(20 * SECOND);

    assertEquals("declared lost", Objects.requireNonNull(cluster.node(lost)).mode());
    assertEquals(0, Objects.requireNonNull(cluster.node(lost)).leadershipWeight());
    assertTrue(
        cluster.latest().partitions().values().stream()
            .noneMatch(partition -> partition.replicas().contains(lost)));
  }

  @Test
  void commandsListItBecauseItRetainsItsUsersWhileIsolated() {
    ThreeSites sites = new ThreeSites(4);
    Quorums readOne = Quorums.majorities(3).with(1, 3);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(readOne));
    User app = new User("app", User.digest("token"), Map.of("t", Right.READ));
    sites.change(new CatalogChange.SetUser(app, CatalogChange.SetUser.Part.NEW));
    NodeId lost = sites.table("t").partitions().getFirst().replicas().getLast();
    SimulatedApplicationClient user =
        sites.newClient(ClientConfig.of(List.of(lost + ":1")).withPrincipal("app"));
    sites.world.runFor(5 * SECOND);
    var _ = sites.isolate(lost, user);
    sites.world.runFor(15 * SECOND);
    sites.change(new CatalogChange.SetMemberState(lost, Member.State.LOST));
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, 5 * SECOND));

    for (CatalogChange change :
        List.of(new CatalogChange.RenameTable("t", "u"), new CatalogChange.RemoveUser("app"))) {
      Call command = new AdminCall(change, false, 10 * SECOND);
      Reply.Confirmed confirmed = ThreeSites.expect(Reply.Confirmed.class, sites.client, command);
      ThreeSites.expect(Reply.Read.class, user, get);
      assertEquals(List.of(lost), confirmed.unreachable());
      assertTrue(confirmed.isInForce());
    }
  }

  private static SimulatedCluster started(SimulatedWorld world, int nodes) {
    RunParameters shape =
        new RunParameters(
            nodes,
            1,
            1,
            1,
            1,
            1,
            1,
            3,
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Quorums.NONE,
            false,
            false);
    SimulatedCluster cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
    cluster.start();
    world.runFor(5 * SECOND);
    return cluster;
  }

  private static void set(SimulatedColocatedClient client, NodeId node, Member.State state) {
    client.await(
        new Call.Change(new CatalogChange.SetMemberState(node, state), SECOND),
        reply -> reply instanceof Reply.Changed);
  }
}
