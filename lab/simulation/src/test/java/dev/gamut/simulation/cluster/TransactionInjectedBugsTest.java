package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;
import static dev.gamut.simulation.cluster.BugScenarios.tests;
import static dev.gamut.simulation.cluster.ScriptedFault.blockIncoming;
import static dev.gamut.simulation.cluster.ScriptedFault.lag;
import static dev.gamut.simulation.cluster.ScriptedFault.stallStore;
import static dev.gamut.simulation.event.FaultKind.CONNECTION_RESET;
import static dev.gamut.simulation.workload.Workload.BACKUPS;
import static dev.gamut.simulation.workload.Workload.TRANSACTIONS;

import dev.gamut.base.Defect;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// The simulator detects bugs in transactions and backups.
@Tag("bug-search")
final class TransactionInjectedBugsTest {

  @TestFactory
  Stream<DynamicTest> transactionBugsAreDetected() {
    return tests(
        detect(Defect.READ_LOCKED_KEYS, "not strict-serializable")
            .with(TRANSACTIONS)
            .partitions(2)
            .every(1_000, lag(20, 990).onAllNodes()),
        detect(Defect.TRUST_WHAT_WAS_READ, "was ordered after its login had expired")
            .with(TRANSACTIONS),
        detect(Defect.UNLOCK_UNDECIDED, "finish precondition: .* aborts")
            .with(TRANSACTIONS)
            .cluster(3, 1)
            .partitions(3)
            .latency(300),
        detect(Defect.FORGET_WHAT_WAS_PREPARED, "deduplication precondition")
            .with(TRANSACTIONS, BACKUPS)
            .clients(1)
            .latency(10)
            .seconds(8)
            .fault(CONNECTION_RESET, 1_200),
        detect(Defect.FINISH_UNLESS_FORGOTTEN, "finished transactions: .* keeps")
            .with(TRANSACTIONS)
            .cluster(3, 1)
            .latency(100),
        detect(Defect.UNLOCK_BEFORE_WRITTEN, "not strict-serializable")
            .with(TRANSACTIONS)
            .cluster(1, 1)
            .partitions(2)
            .every(500, stallStore(300)));
  }

  @TestFactory
  Stream<DynamicTest> restorePointBugsAreDetected() {
    return tests(
        detect(Defect.BASE_NEWER_THAN_POINT, "a restore point equals its snapshot")
            .with(Workload.RESTORE_POINTS, TRANSACTIONS)
            .seconds(8));
  }

  @TestFactory
  Stream<DynamicTest> backupBugsAreDetected() {
    return tests(
        detect(Defect.SKIP_FIRST_OF_VIEW_PAGE, "a view has everything|in a cut whole or not at all")
            .with(BACKUPS, TRANSACTIONS),
        detect(Defect.TRUST_UNHELD_HOMES, "a cut has all of each acknowledged transaction")
            .with(BACKUPS, TRANSACTIONS)
            .cluster(3, 1)
            .clients(1)
            .seconds(12)
            .at(Defect.FORGET_WHAT_WAS_PREPARED, 6_000, blockIncoming(5_500)),
        detect(Defect.CUT_WITHOUT_HOLD, "a cut has all of each acknowledged transaction")
            .with(BACKUPS, TRANSACTIONS)
            .cluster(3, 1)
            .clients(1)
            .seconds(6)
            .at(Defect.FORGET_WHAT_WAS_PREPARED, 3_000, blockIncoming(2_500)));
  }
}
