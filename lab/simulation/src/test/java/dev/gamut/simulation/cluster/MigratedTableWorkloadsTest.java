package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Workloads that depend on the strategy of the main table must continue after its conversion.
@Tag("slow")
final class MigratedTableWorkloadsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int SECONDS = 10;
  private static final int SEEDS_MAX = 4;

  private int secondsConverted;

  @ParameterizedTest
  @EnumSource(names = {"SINGLE_LEADER", "CONSENSUS"})
  void workloadsContinueUnderTheOtherStrategy(StrategyKind initial) {
    // The run's own operator can occupy the table with other conversions for a whole run.
    for (long seed = 1; seed <= SEEDS_MAX && secondsConverted == 0; seed++) {
      assertPasses(seed, initial);
    }
    assertTrue(secondsConverted > 0, "the table was never converted");
  }

  private void assertPasses(long seed, StrategyKind initial) {
    Set<Workload> workloads =
        EnumSet.of(
            Workload.CONVERTED_TABLES,
            Workload.ALTERED_TABLE,
            Workload.CHOSEN_LEADERS,
            Workload.CONTRACT);
    RunParameters shape =
        new RunParameters(
                3, 1, 1, 1, 4, 20, 1, 3, initial, PartitionBy.HASH, Quorums.NONE, false, false)
            .with(workloads);
    boolean isConsensus = initial == StrategyKind.CONSENSUS;
    ClusterRun run =
        new ClusterRun(seed, FaultMix.quiet(), shape, table(isConsensus), RandomLimits.USUAL);
    SimulatedWorld world = run.world();
    SimulatedApplicationClient operator =
        new SimulatedApplicationClient(
            world, "operator", ClientConfig.of(List.of("n1:1")), _ -> {});
    run.scriptFaults(
        SECONDS * SECOND,
        _ -> {
          for (int i = 1; i < SECONDS; i++) {
            world.after(i * SECOND, () -> convert(operator, table(!isConsensus)));
          }
        });

    assertNull(run.run().failure());
  }

  private static TableSpec table(boolean isConsensus) {
    TableSpec kind =
        isConsensus
            ? TableSpec.consensus("items")
            : TableSpec.singleLeader("items").with(Acknowledgement.SYNC.orContinue());
    return kind.withPartitions(1).withReplicas(3);
  }

  /// Repeated, because the run's own operator cancels conversions and starts others.
  private void convert(SimulatedApplicationClient operator, TableSpec target) {
    operator.submit(
        new Call.GetTable(target.name(), SECOND),
        reply -> {
          if (reply instanceof Reply.TableIs(Table found)
              && found.spec().strategy() == target.strategy()) {
            secondsConverted++;
          } else {
            operator.submit(
                new Call.Change(new CatalogChange.MigrateTable(target), SECOND), _ -> {});
          }
        });
  }
}
