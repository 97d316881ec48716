package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;
import static dev.gamut.simulation.cluster.BugScenarios.tests;
import static dev.gamut.simulation.workload.Workload.BACKUPS;
import static dev.gamut.simulation.workload.Workload.CONVERTED_TABLES;
import static dev.gamut.simulation.workload.Workload.TRANSACTIONS;

import dev.gamut.base.Defect;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// The simulator detects bugs in table conversions.
@Tag("bug-search")
final class MigrationInjectedBugsTest {
  private static final TableSpec JOURNEYS =
      consensus("journeys", 1).withChanges(Duration.ofDays(1));
  private static final TableSpec LEADERLESS_JOURNEYS =
      TableSpec.leaderless("journeys")
          .withReplicas(3)
          .withPartitions(1)
          .withChanges(Duration.ofDays(1));

  private static TableSpec consensus(String name, int partitions) {
    return TableSpec.consensus(name).withReplicas(3).withPartitions(partitions);
  }

  /// Returns specifications that differ only in their number of partitions.
  private static TableSpec[] repartitioned(String name) {
    return new TableSpec[] {consensus(name, 2), consensus(name, 1)};
  }

  @TestFactory
  Stream<DynamicTest> copyBugsAreDetected() {
    return tests(
        detect(Defect.READ_END_BEFORE_LOCK, "cutover precondition: key|linearizability: key")
            .converting(repartitioned("items"))
            .clients(1)
            .load(8, 40, 400)
            .seconds(3)
            .latency(5),
        detect(Defect.DROP_SIBLINGS, "changes its strategy: in the end .* holds")
            .converting(LEADERLESS_JOURNEYS, JOURNEYS)
            .clients(4)
            .seconds(6),
        detect(Defect.DROP_TTL_IN_COPY, "cutover precondition: key|its strategy: .* holds")
            .converting(JOURNEYS.withPartitions(2), JOURNEYS)
            .clients(4)
            .seconds(6),
        detect(Defect.SWITCH_WHILE_PREPARED, "cutover precondition")
            .converting(repartitioned("bank"))
            .with(TRANSACTIONS, BACKUPS)
            .clients(1)
            .seconds(8)
            .latency(5),
        detect(
                Defect.COMMIT_BY_INHERITED_OUTCOME,
                "another request with a used id is not acknowledged")
            .with(CONVERTED_TABLES, TRANSACTIONS)
            .seconds(8)
            .clients(1),
        detect(Defect.FINGERPRINT_BY_TABLE_ID, "a retry gets its first answer")
            .with(CONVERTED_TABLES, TRANSACTIONS)
            .seconds(8)
            .clients(1));
  }
}
