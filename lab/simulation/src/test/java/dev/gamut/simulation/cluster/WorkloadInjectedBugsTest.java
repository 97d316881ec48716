package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;

import dev.gamut.base.Defect;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Injected bugs for the typed API, slow feed readers, and the random operator.
@Tag("slow")
final class WorkloadInjectedBugsTest {
  @TestFactory
  Stream<DynamicTest> bugsAreDetected() {
    return BugScenarios.tests(
        detect(Defect.IGNORE_REJECTED_UPDATE, "an acknowledged typed update is never lost")
            .multiLeader(1)
            .clients(3)
            .with(Workload.TYPED_CALLS, Workload.CONVERTED_TABLES)
            .seconds(12),
        detect(Defect.FAIL_AFTER_APPLIED_WRITE, "a rejected typed update is never applied")
            .leaderless()
            .with(Workload.TYPED_CALLS)
            .atCallSite(1_500, ScriptedFault.blockIncoming(1_100))
            .seconds(8),
        detect(Defect.END_SCAN_AT_FULL_PAGE, BugScenario.STALE_READ).with(Workload.TYPED_SCANS),
        detect(Defect.HOLD_CLOSED_LOCK, "a typed lock has one holder").with(Workload.TYPED_LOCKS),
        detect(Defect.CHECKPOINT_BEFORE_HANDLING, "a consumer processes every change")
            .with(Workload.TYPED_CONSUMERS)
            .seconds(20),
        detect(Defect.SKIP_READ_AHEAD, "no change is left out")
            .changeFeed()
            .partitions(3)
            .clients(3)
            .load(2, 12, 100)
            .seconds(10),
        detect(Defect.MOVE_TO_LEAVING_NODE, "is leaving, but receives a replica")
            .cluster(4, 3)
            .with(Workload.HASTY_OPERATOR)
            .seconds(15),
        detect(Defect.ALTER_WHILE_COPIED, "during its conversion|its copy has other indexes")
            .with(Workload.HASTY_OPERATOR)
            .seconds(20));
  }
}
