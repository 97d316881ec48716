package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;

import dev.gamut.base.Defect;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Bugs that rarely cause visible damage, and that precondition and liveness checks detect.
@Tag("slow")
final class PreconditionInjectedBugsTest {
  @TestFactory
  Stream<DynamicTest> bugsAreDetected() {
    return BugScenarios.tests(
        detect(Defect.FORGET_UNFINISHED_COMMIT, "forget precondition")
            .partitions(3)
            .clients(3)
            .with(Workload.TRANSACTIONS, Workload.CHOSEN_LEADERS)
            .at(Defect.FINISH_UNLESS_FORGOTTEN, 700, ScriptedFault.kill(100).onAnotherNode()),
        detect(Defect.COMPLETE_MOVE_BEFORE_COMMIT, "membership precondition")
            .cluster(4, 2)
            .seconds(10)
            .every(250, ScriptedFault.stallDisk(240)),
        detect(Defect.PROMISE_ANY_BALLOT, "promise precondition")
            .leaderless()
            .clients(4)
            .load(4, 6, 400),
        detect(Defect.NEVER_COMMIT_CUTOVER, "liveness: the conversion of table")
            .clients(1)
            .seconds(3)
            .with(Workload.CONVERTED_TABLES),
        detect(Defect.NEVER_FORGET_DROPPED_TABLE, "liveness: the drop of table")
            .clients(1)
            .with(Workload.CHANGING_TABLES),
        detect(Defect.LEAVE_REACHABLE_SITE, "site affinity")
            .multiLeader(1)
            .every(1_000, ScriptedFault.pause(200)));
  }
}
