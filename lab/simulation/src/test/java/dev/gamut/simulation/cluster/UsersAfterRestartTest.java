package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Caller;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.User;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Before cluster version 0.6, a node can restart with an older catalog than it had applied.
final class UsersAfterRestartTest {
  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new RunParameters(
              3,
              2,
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
              true),
          (_, _, _) -> {});

  @Test
  void aTokenIsRejectedOnlyOnceTheCatalogIsRecovered() {
    for (SimulatedMachine node : cluster.machines()) {
      cluster.startup.install(requireNonNull(node.id()), ClusterVersion.V0_5);
    }
    cluster.start();
    world.runFor(5 * SECOND);
    User app = new User("app", User.digest("app"), Map.of());
    CatalogChange create = new CatalogChange.SetUser(app, CatalogChange.SetUser.Part.NEW);
    expect(Reply.Changed.class, client("admin"), new Call.Change(create, TIMEOUT_NANOS));
    for (SimulatedMachine node : cluster.machines()) {
      node.supervise(false);
      node.kill();
    }
    cluster.machines().getFirst().restart();
    world.runFor(5 * SECOND);
    world.after(3 * SECOND, () -> cluster.machines().getLast().restart());

    Call grant = new Call.GrantClient(60_000, TIMEOUT_NANOS);
    world.network().clients(new Caller.User(app.digest()));
    expect(Reply.Granted.class, client("app"), grant);
    world.network().clients(new Caller.User(User.digest("unknown")));
    Failure failure = expect(Reply.Failed.class, client("unknown"), grant).failure();
    assertEquals(Failure.Reason.FORBIDDEN, failure.reason());
  }

  private SimulatedApplicationClient client(String name) {
    return new SimulatedApplicationClient(
        world, name, ClientConfig.of(cluster.addresses().subList(0, 1)), _ -> {});
  }
}
