package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;

import dev.gamut.base.Defect;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Injected bugs that only the application workloads detect.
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
            .seconds(8));
  }
}
