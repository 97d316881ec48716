package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.STALE_READ;
import static dev.gamut.simulation.cluster.BugScenario.detect;
import static dev.gamut.simulation.cluster.BugScenarios.tests;
import static dev.gamut.simulation.cluster.ScriptedFault.blockIncoming;
import static dev.gamut.simulation.cluster.ScriptedFault.isolate;
import static dev.gamut.simulation.cluster.ScriptedFault.kill;
import static dev.gamut.simulation.cluster.ScriptedFault.powerLoss;
import static dev.gamut.simulation.event.FaultKind.DISK_REPLACED;
import static dev.gamut.simulation.event.FaultKind.FRAME_LOST;
import static dev.gamut.simulation.workload.Workload.CONTRACT;
import static dev.gamut.simulation.workload.Workload.INDEX_AND_EXPIRY;
import static dev.gamut.simulation.workload.Workload.LEADERLESS_COUNTERS;
import static dev.gamut.simulation.workload.Workload.SETS;

import dev.gamut.base.Defect;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// The simulator detects bugs in leaderless and multi-leader tables.
@Tag("bug-search")
final class LeaderlessInjectedBugsTest {
  private static final String APPLIED_TWICE = "guarantees .*(applied twice|but not written)";
  private static final String MISSING_ITEMS = "anti-entropy: .* Differs|convergence";
  private static final String NOT_REBUILT = "liveness: the rebuild of .* did not complete";

  /// Quorums that promise readers nothing, so that anti-entropy is first to notice a lost write.
  private static final Quorums ONE_REPLICA = new Quorums(1, 1, false, ConflictPolicy.SIBLINGS);

  @TestFactory
  Stream<DynamicTest> replicationBugsAreDetected() {
    return tests(
        detect(Defect.SKIP_GAP_OF_FRONTIER, MISSING_ITEMS)
            .leaderless()
            .load(2, 20, 100)
            .fault(FRAME_LOST, 0.2),
        detect(Defect.IGNORE_TWINS, STALE_READ)
            .leaderless()
            .with(SETS)
            .load(1, 4, 2)
            .seconds(12)
            .every(2_500, isolate(1_500)),
        detect(Defect.FORGET_DOT_LOG, "convergence: .* (keeps a tombstone|holds Item)")
            .leaderless()
            .load(2, 40, 50)
            .seconds(8)
            .every(2_500, isolate(2_400)),
        detect(Defect.FORGET_SEQUENCE_AT_RESTART, "a dot is one write")
            .leaderless()
            .load(2, 4, 100)
            .every(700, powerLoss(50)),
        detect(Defect.SKIP_READ_QUORUM, STALE_READ)
            .leaderless(new Quorums(3, 1, false, ConflictPolicy.SIBLINGS))
            .with(CONTRACT)
            .latency(50),
        detect(Defect.REJOIN_WITH_OLD_STATE, NOT_REBUILT)
            .leaderless()
            .clients(1)
            .seconds(4)
            .fault(DISK_REPLACED, 40),
        detect(Defect.REBUILD_WITH_OLD_ORIGIN, NOT_REBUILT)
            .leaderless()
            .seconds(8)
            .fault(DISK_REPLACED, 40),
        detect(Defect.LOSE_TAKEN_VALUE, "anti-entropy: .* Differs")
            .leaderless(ONE_REPLICA)
            .load(1, 100, 20),
        detect(Defect.CORRUPT_TAKEN_VALUE, "anti-entropy: .* Differs")
            .leaderless(ONE_REPLICA)
            .load(1, 100, 20),
        detect(Defect.TRUST_POSITION_OF_ANOTHER, "guarantees .*\\b22[,\\]]")
            .leaderless()
            .with(CONTRACT)
            .seconds(10)
            .every(1_500, kill(1_000)));
  }

  /// The runs without the bug interrupt full syncs of many pages, at the receiver or at a source.
  @TestFactory
  Stream<DynamicTest> fullSyncBugsAreDetected() {
    return tests(
        detect(Defect.END_WALK_EARLY, MISSING_ITEMS)
            .leaderless()
            .changeFeed()
            .load(2, 200, 100)
            .seconds(8)
            .fault(DISK_REPLACED, 20)
            .atCallSite(1_000, powerLoss(200))
            .atCallSite(6_000, isolate(4_000).onAnotherNode()),
        detect(Defect.END_WALK_EARLY, MISSING_ITEMS)
            .multiLeader(1)
            .load(4, 200, 400)
            .seconds(10)
            .every(8_000, isolate(6_000))
            .atCallSite(2_000, powerLoss(200)));
  }

  @TestFactory
  Stream<DynamicTest> conflictAndRetryBugsAreDetected() {
    return tests(
        detect(Defect.TAKE_FORGOTTEN_FOR_NEW, STALE_READ)
            .with(CONTRACT)
            .leaderless()
            .every(1_500, kill(50).onAllNodes()),
        detect(Defect.COUNT_AGAIN_AFTER_QUORUM, APPLIED_TWICE)
            .leaderless()
            .with(LEADERLESS_COUNTERS)
            .seconds(10)
            .every(1_000, isolate(900)),
        detect(Defect.COUNT_WHAT_OTHERS_COUNTED, APPLIED_TWICE + "|convergence: .* holds")
            .leaderless()
            .with(LEADERLESS_COUNTERS)
            .seconds(2));
  }

  @TestFactory
  Stream<DynamicTest> multiLeaderBugsAreDetected() {
    return tests(
        detect(Defect.COUNT_FAR_REPLICAS, STALE_READ)
            .multiLeader(2)
            .with(CONTRACT)
            .every(1_000, blockIncoming(900)),
        detect(Defect.COLLECT_WITHOUT_FAR_SITES, "discard precondition")
            .multiLeader(1)
            .with(INDEX_AND_EXPIRY)
            .load(2, 20, 50)
            .seconds(8)
            .every(4_000, isolate(3_900)));
  }
}
