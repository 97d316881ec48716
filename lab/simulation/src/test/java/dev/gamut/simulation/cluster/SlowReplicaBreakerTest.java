package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Slow responses or cut links open the circuit breakers of two replicas for up to 30 s. The third
/// one responds promptly, but is cut off from the others.
@Tag("slow")
final class SlowReplicaBreakerTest {
  private static final Key KEY = Key.of("k");
  private static final ReadTerms TERMS = ReadTerms.within(5 * SECOND);

  private final MigratingCluster cluster = new MigratingCluster(4);
  private final SimulatedWorld world = cluster.world;
  private final List<String> failures = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "true, false, false",
    "true, true, false",
    "true, false, true",
    "true, true, true",
    "false, false, true",
    "false, true, true"
  })
  void requestsSucceedTenSecondsAfterTheQuorumHasRecovered(
      boolean leaderless, boolean forwarded, boolean cut) {
    TableSpec spec = leaderless ? TableSpec.leaderless("t") : TableSpec.consensus("t");
    cluster.create(spec.withReplicas(3).withPartitions(1));
    cluster.create(TableSpec.local("load").withPartitions(8));
    world.runFor(5 * SECOND);
    List<SimulatedMachine> replicas =
        cluster.table("t").partitions().getFirst().replicas().stream()
            .map(cluster::machine)
            .toList();
    List<SimulatedMachine> quorum = replicas.subList(0, 2);
    SimulatedMachine caller = forwarded ? forwardTo(replicas) : cluster.client.machine();
    cluster.disableRelays();
    world.network().partition(quorum, List.of(replicas.getLast()));

    for (int round = 0; round < (cut ? 2 : 6); round++) {
      setLatency(caller, quorum, SECOND * 6 / 10);
      var outage = world.network().partition(List.of(caller), cut ? quorum : List.of());
      for (int i = 0; i < 2_200; i++) {
        cluster.client.submit(new Call.Get("load", Key.of("k" + i % 16), TERMS), _ -> {});
        world.runFor(SECOND / 60);
      }
      setLatency(caller, quorum, 100_000);
      // No request may remain that would reconnect.
      world.runFor(cut ? 9 * SECOND : 0);
      world.network().mend(outage);
      world.runFor(10 * SECOND);
      expectSuccess(new Call.Get("t", KEY, TERMS));
      expectSuccess(new Call.Put("t", KEY, Value.text("v"), new Condition.Always(), 5 * SECOND));
      world.runFor(6 * SECOND);
    }
    assertEquals(List.of(), failures);
  }

  /// Leaves the client only the node without a replica, and returns that node.
  private SimulatedMachine forwardTo(List<SimulatedMachine> replicas) {
    world.network().partition(List.of(cluster.client.machine()), replicas);
    return world.machines().stream()
        .filter(machine -> machine.id() != null && !replicas.contains(machine))
        .findFirst()
        .orElseThrow();
  }

  private void setLatency(SimulatedMachine caller, List<SimulatedMachine> nodes, long nanos) {
    LinkProfile link = new LinkProfile(nanos, 0, 1L << 30, 1L << 26);
    nodes.forEach(node -> world.network().between(caller, node, link));
  }

  private void expectSuccess(Call call) {
    cluster.client.submit(
        call,
        reply -> {
          if (!(reply instanceof Reply.Read) && !SimulatedColocatedClient.isApplied(reply)) {
            failures.add(world.nowNanos() / SECOND + " s: " + reply);
          }
        });
  }
}
