package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;

import dev.gamut.base.Defect;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Each kind of fault at protocol steps exposes a bug without the help of any other fault.
@Tag("slow")
final class StepInjectedBugsTest {
  @TestFactory
  Stream<DynamicTest> bugsAreDetected() {
    return BugScenarios.tests(
        detect(Defect.SKIP_SYNC, "journals keep what they said was durable|sound disks|votes")
            .fault(FaultKind.STEP_INTERRUPTED, 120)
            .seconds(10),
        detect(Defect.READ_BEFORE_OWN_COMMIT, "reads are fresh")
            .load(4, 4, 150)
            .fault(FaultKind.STEP_REPEATED, 60)
            .seconds(40),
        detect(Defect.KEEP_LOCK_OF_DEAD_WORKER, "liveness: no query by a global index")
            .with(Workload.GLOBAL_INDEX)
            .fault(FaultKind.CLIENT_KILLED, 60));
  }
}
