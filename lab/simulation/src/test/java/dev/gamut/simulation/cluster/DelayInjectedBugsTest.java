package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;

import dev.gamut.base.Defect;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.workload.Workload;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Each scenario has a single kind of fault, which shows that this kind reaches the guard.
@Tag("slow")
class DelayInjectedBugsTest {
  @TestFactory
  Stream<DynamicTest> bugsAreDetected() {
    return BugScenarios.tests(
        detect(Defect.APPLY_FINISHED_WRITE, "deduplication precondition")
            .load(2, 4, 60)
            .fault(FaultKind.REQUEST_LATE, 0.7),
        detect(Defect.ACCEPT_STALE_COPY_STEP, "(fencing|cutover) precondition")
            .with(Workload.CONVERTED_TABLES)
            .load(1, 4, 40)
            .fault(FaultKind.REQUEST_LATE, 0.7)
            .seconds(15),
        detect(Defect.RETRY_WITH_NEW_OPERATION_ID, "linearizability: key")
            .load(2, 2, 60)
            .fault(FaultKind.RESPONSE_LATE, 0.7),
        detect(Defect.ACCEPT_STALE_TERM_APPEND, "a second leader in term")
            .with(Workload.CHOSEN_LEADERS)
            .fault(FaultKind.PEER_MESSAGE_LATE, 0.5),
        detect(Defect.SKIP_SESSION_MARK, "guarantees .*\\b8[,\\]]")
            .with(Workload.CONTRACT)
            .fault(FaultKind.REPLICA_LAGGING, 120),
        detect(Defect.FORGET_UNFINISHED_COMMIT, "forget precondition")
            .with(Workload.TRANSACTIONS)
            .partitions(2)
            .fault(FaultKind.NODE_OVERLOADED, 120)
            .seconds(10),
        detect(Defect.EXIT_ON_FULL_STORE, "unexplained exit").fault(FaultKind.DISK_FULL, 60));
  }
}
