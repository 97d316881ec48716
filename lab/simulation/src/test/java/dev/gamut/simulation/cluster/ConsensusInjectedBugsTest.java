package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.BugScenario.detect;
import static dev.gamut.simulation.cluster.BugScenarios.tests;
import static dev.gamut.simulation.cluster.ScriptedFault.blockIncoming;
import static dev.gamut.simulation.cluster.ScriptedFault.cutOneClient;
import static dev.gamut.simulation.cluster.ScriptedFault.isolate;
import static dev.gamut.simulation.cluster.ScriptedFault.kill;
import static dev.gamut.simulation.cluster.ScriptedFault.lag;
import static dev.gamut.simulation.cluster.ScriptedFault.powerLoss;
import static dev.gamut.simulation.cluster.ScriptedFault.requireSnapshot;
import static dev.gamut.simulation.cluster.ScriptedFault.stallDisk;
import static dev.gamut.simulation.cluster.ScriptedFault.stallStore;
import static dev.gamut.simulation.event.FaultKind.CONNECTION_RESET;
import static dev.gamut.simulation.event.FaultKind.READS_SLOW;
import static dev.gamut.simulation.workload.Workload.CHANGES_BY_PAGE;
import static dev.gamut.simulation.workload.Workload.CONTRACT;
import static dev.gamut.simulation.workload.Workload.GLOBAL_INDEX;
import static dev.gamut.simulation.workload.Workload.INDEX_AND_EXPIRY;
import static dev.gamut.simulation.workload.Workload.LOCKS;
import static dev.gamut.simulation.workload.Workload.RESIZED_TABLES;
import static dev.gamut.simulation.workload.Workload.SEATS;
import static dev.gamut.simulation.workload.Workload.USERS_ONLY;

import dev.gamut.base.Defect;
import dev.gamut.model.Acknowledgement;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// The simulator detects bugs in storage, consensus tables and the client.
@Tag("bug-search")
final class ConsensusInjectedBugsTest {
  private static final String NOT_LINEARIZABLE = "linearizability: key";

  /// A call site that only the leader of the table reaches.
  private static final Defect LEADER = Defect.SCAN_WITHOUT_READ_INDEX;

  /// A call site that the leader of the lock table reaches when it renews a lease.
  private static final Defect LOCK_LEADER = Defect.RENEW_UNCONFIRMED;

  @TestFactory
  Stream<DynamicTest> journalAndStoreBugsAreDetected() {
    return tests(
        detect(Defect.SKIP_SYNC, "sound disks lose nothing")
            .every(2_000, powerLoss(50).onAllNodes()),
        detect(Defect.PERSISTED_OUT_OF_ORDER, "terms do not go back|journals keep what they said")
            .every(2_000, stallDisk(300).and(powerLoss(50).after(200)).onAllNodes()),
        detect(Defect.RECYCLE_TOO_EARLY, "sound disks lose nothing")
            .load(2, 4, 200)
            .seconds(8)
            .every(700, kill(50)),
        detect(Defect.POSITION_APART_FROM_DATA, "state-machine safety|applied equality")
            .load(2, 4, 100)
            .every(500, powerLoss(50)),
        detect(Defect.SERVE_STALE_PREFETCH, "state-machine safety|applied equality")
            .load(4, 30, 400)
            .fault(READS_SLOW, 120),
        detect(Defect.COMPACT_UNFLUSHED, "compaction precondition").shortLogs());
  }

  @TestFactory
  Stream<DynamicTest> readBugsAreDetected() {
    return tests(
        detect(Defect.TRUST_ANY_BOUND, "guarantees .*\\b7[,\\]]")
            .with(CONTRACT)
            .seconds(8)
            .every(2_000, isolate(1_900)),
        detect(Defect.SKIP_SESSION_MARK, "guarantees .*\\b8[,\\]]").with(CONTRACT).latency(100),
        detect(Defect.SCAN_WITHOUT_READ_INDEX, NOT_LINEARIZABLE)
            .load(5, 2, 100)
            .at(LEADER, 2_500, stallStore(1_800).onOtherNodes().and(kill(1_000).after(300))));
  }

  @TestFactory
  Stream<DynamicTest> clientAndDeduplicationBugsAreDetected() {
    return tests(
        detect(Defect.READ_RIGHT_FOR_TRANSACTIONS, "a user without the right has done Transact")
            .with(USERS_ONLY),
        detect(Defect.SETTLE_UNKNOWN_BY_LATER_REFUSAL, NOT_LINEARIZABLE)
            .load(4, 4, 200)
            .latency(20)
            .at(LEADER, 1_500, kill(300)),
        detect(Defect.RETRY_WITH_NEW_OPERATION_ID, NOT_LINEARIZABLE)
            .load(2, 2, 50)
            .every(1_000, blockIncoming(700).onAnyClient()),
        detect(Defect.IGNORE_OUTCOMES, "deduplication precondition")
            .load(3, 2, 100)
            .every(1_000, blockIncoming(700).onAnyClient()),
        detect(
                Defect.FORGET_OUTCOMES_IN_SNAPSHOT,
                "state-machine safety|applied equality|in-memory equality")
            .with(CONTRACT)
            .shortLogs()
            .seconds(8)
            .every(2_500, requireSnapshot(1_500)),
        detect(Defect.KNOW_REPETITION_BY_ID, "guarantees .*\\b3[,\\]]").with(CONTRACT),
        detect(Defect.RESTART_DEADLINE_AT_HOP, "was passed on with \\d+ ms left")
            .load(3, 8, 100)
            .seconds(8)
            .latency(100)
            .at(LEADER, 8_000, cutOneClient(8_000))
            .fault(CONNECTION_RESET, 1_200));
  }

  @TestFactory
  Stream<DynamicTest> indexAndChangeFeedBugsAreDetected() {
    return tests(
        detect(Defect.LEAVE_INDEX_ENTRY, "indexes: .* has [{]").with(INDEX_AND_EXPIRY),
        detect(Defect.EXPIRE_BY_LOG_ALONE, "indexes: .* keeps Item").with(INDEX_AND_EXPIRY),
        detect(
                Defect.FORGET_CHANGES_IN_SNAPSHOT,
                "change feed: .* with a replica of|applied equality")
            .changeFeed()
            .shortLogs()
            .load(2, 20, 100)
            .seconds(8)
            .every(2_500, requireSnapshot(1_500)),
        detect(Defect.ANSWER_BEFORE_ALL_HAVE_BEGUN, "a page of \\w+ says where it ends")
            .changeFeed()
            .with(CHANGES_BY_PAGE, SEATS)
            .clients(4)
            .partitions(3)
            .seconds(2),
        detect(Defect.NOTE_INDEX_BEFORE_WRITTEN, "a global index has what a session has written")
            .with(GLOBAL_INDEX)
            .atCallSite(1_000, lag(100, 990)));
  }

  @TestFactory
  Stream<DynamicTest> lockBugsAreDetected() {
    return tests(
        detect(Defect.FORGET_LEASES, "lease precondition: .* before the end of a confirmed lease")
            .with(LOCKS)
            .at(LOCK_LEADER, 1_500, kill(50)),
        detect(
                Defect.RENEW_UNCONFIRMED,
                "lease precondition: .* before the end of a confirmed lease")
            .with(LOCKS)
            .clients(4)
            .seconds(10)
            .load(1, 1, 5)
            .atCallSite(2_500, stallStore(2_000).onOtherNodes().and(kill(500).after(600))),
        detect(Defect.IGNORE_FENCES, "fencing precondition: .* writes with token")
            .with(LOCKS)
            .clients(3)
            .seconds(10)
            .load(1, 1, 5),
        detect(Defect.PROMISE_WHOLE_LEASE_AGAIN, "the locks broke a promise: .* acquired .* while")
            .with(LOCKS)
            .clients(3)
            .seconds(10));
  }

  @TestFactory
  Stream<DynamicTest> singleLeaderBugsAreDetected() {
    return tests(
        detect(Defect.DROP_TAIL, NOT_LINEARIZABLE)
            .singleLeader(Acknowledgement.ASYNC)
            .load(2, 4, 50)
            .at(Defect.ACKNOWLEDGE_WHAT_IS_REFUSED, 2_500, isolate(1_500)),
        detect(Defect.ACKNOWLEDGE_WHAT_IS_REFUSED, NOT_LINEARIZABLE)
            .singleLeader(Acknowledgement.ASYNC)
            .load(2, 2, 100),
        detect(Defect.FORGET_FORMER_LEADER, "losses: nobody said that .* may be lost")
            .singleLeader(Acknowledgement.ASYNC)
            .load(2, 4, 50)
            .at(Defect.ACKNOWLEDGE_WHAT_IS_REFUSED, 2_500, isolate(1_500)),
        detect(Defect.DROP_BEFORE_REMOVED, "membership precondition")
            .singleLeader(Acknowledgement.SYNC)
            .with(RESIZED_TABLES)
            .seconds(10));
  }
}
