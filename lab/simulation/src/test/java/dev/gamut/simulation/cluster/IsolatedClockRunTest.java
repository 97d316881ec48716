package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the contract while a node restarts in isolation with a wrong clock.
@Tag("slow")
final class IsolatedClockRunTest {
  @ParameterizedTest
  @CsvSource({
    "2, MULTI_LEADER, LAST_WRITER_WINS, false, 1",
    "4, LEADERLESS, LAST_WRITER_WINS, true, 1",
    "6, LEADERLESS, ADD_WINS, false, 1",
    "8, MULTI_LEADER, LAST_WRITER_WINS, false, -1",
    "10, LEADERLESS, SIBLINGS, true, 1",
    "12, LEADERLESS, LAST_WRITER_WINS, false, 1"
  })
  void theContractHolds(
      long seed, StrategyKind strategy, ConflictPolicy policy, boolean isSloppy, long hoursAhead) {
    int replicas = strategy.isOfSites() ? 1 : 3;
    Quorums quorums = new Quorums(replicas, 1, isSloppy, policy);
    RunParameters shape =
        new RunParameters(
            isSloppy ? 4 : 3,
            1,
            3,
            1,
            4,
            20,
            1,
            replicas,
            strategy,
            PartitionBy.HASH,
            quorums,
            false,
            false);
    // These rates only tell the workloads which faults to expect.
    FaultMix mix =
        FaultMix.quiet().with(FaultKind.CLOCK_MISSET, 1e-6).with(FaultKind.PARTITION_ONE, 1e-6);
    ClusterRun run = new ClusterRun(seed, mix, ClusterRun.withResultChecks(shape));
    SimulatedWorld world = run.world();
    run.scriptFaults(
        20 * SECOND,
        targets -> world.after(3 * SECOND, () -> isolate(world, targets.nodes(), hoursAhead)));
    assertNull(run.run().failure());
  }

  private static void isolate(SimulatedWorld world, List<SimulatedMachine> nodes, long hoursAhead) {
    SimulatedMachine wrong = nodes.getFirst();
    NetworkPartition cut =
        world.network().partition(List.of(wrong), nodes.subList(1, nodes.size()));
    wrong.setClock(hoursAhead * 3_600_000);
    wrong.crash();
    wrong.restart();
    world.after(8 * SECOND, () -> world.network().mend(cut));
  }
}
