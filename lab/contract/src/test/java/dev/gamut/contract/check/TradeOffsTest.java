package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The limits of what the checker tolerates.
final class TradeOffsTest {
  private final Script siblings = new Script("strategy=leaderless");
  private final Script async = new Script("strategy=single-leader", "acknowledge=async");

  @Test
  void aMigrationDoesNotShortenAFeed() {
    siblings.put("a");
    siblings.command(Verb.MIGRATE, Map.of("partitions", "2"));
    siblings.assertViolatedBy(Guarantee.CAUGHT_UP, () -> siblings.readAll(Path.FEED, ""));
  }

  @Test
  void aRebuildDoesNotMakeAnOutcomeUnknown() {
    siblings.command(Verb.REBUILD, Map.of("node", "n1"));
    siblings.status = ContractStatus.UNKNOWN;
    siblings.assertViolatedBy(
        Guarantee.AVAILABILITY,
        () -> siblings.write(Request.Action.PUT, "a", Request.Guard.ABSENT, "", null));
  }

  @Test
  void aRebuildDoesNotDiscardTheOnlyCopy() {
    siblings.quorum = 1;
    siblings.version = "1";
    siblings.receipt = new ContractResult.Receipt("regular", "n1", 1);
    siblings.put("a");
    siblings.command(Verb.REBUILD, Map.of("node", "n1"));
    siblings.time += 31_000;
    siblings.assertViolatedBy(Guarantee.MAINTENANCE, () -> siblings.get(""));
  }

  @Test
  void aLostDiskExcusesOnlyLaterReads() {
    Script script = new Script("strategy=local", "replicas=1");
    script.put("a");
    script.time = 100;
    script.loseDisk();
    script.get("");
    script.time = 50;
    script.assertViolatedBy(Guarantee.STRONG_READS, () -> script.get(""));
  }

  @Test
  void aSessionWhoseObservationWasLostMayOnlyFail() {
    siblings.loseDisk();
    siblings.status = ContractStatus.UNKNOWN;
    siblings.put("a");
    siblings.session = 1;
    siblings.get("session", "a");
    siblings.loseDisk();
    siblings.time += 60_000;
    siblings.status = ContractStatus.UNAVAILABLE;
    siblings.get("session");
    siblings.assertViolatedBy(Guarantee.SESSIONS, () -> siblings.get("session"));
  }

  @Test
  void onlyTheSessionOfALostWriteMayFail() {
    async.session = 1;
    async.version = "1";
    async.put("a");
    async.list(Request.LOSSES, async.item("a"));
    async.status = ContractStatus.UNAVAILABLE;
    async.get("session");
    async.session = 2;
    async.status = ContractStatus.UNAVAILABLE;
    async.assertViolatedBy(Guarantee.AVAILABILITY, () -> async.get("session"));
  }

  @Test
  void theRetryOfALostWriteIsItsOnlyApplication() {
    async.version = "1";
    async.attempt = new Request.Attempt("x", 1, 0);
    async.put("a");
    async.list(Request.LOSSES, async.item("a"));
    async.get("");
    async.version = "2";
    async.attempt = new Request.Attempt("x", 1, 6);
    async.put("a");
    async.get("", "a");
    async.assertViolatedBy(Guarantee.STRONG_READS, () -> async.get(""));
  }

  @Test
  void onlyAClientIdFromBeforeADropMakesAFirstAttemptUnknown() {
    siblings.add(new Request.NewClient(), ContractResult.ok(List.of(), "old"), null);
    siblings.command(Verb.DROP, Map.of());
    siblings.command(Verb.CREATE, Map.of());
    siblings.time += 2_000;
    siblings.add(new Request.NewClient(), ContractResult.ok(List.of(), "new"), null);
    putWithoutAge("old");
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, () -> putWithoutAge("new"));
  }

  private void putWithoutAge(String client) {
    siblings.attempt = new Request.Attempt(client, 1, -1);
    siblings.status = ContractStatus.UNKNOWN;
    siblings.put(client);
  }

  @Test
  void anIsolatedReplicaMayRejectOnlyADeleteWithoutAnAge() {
    Script script = new Script("strategy=leaderless", "writeQuorum=1");
    script.describe("n1", "n2", "n3");
    script.put("a");
    script.cutFrom("n2", "n3");
    script.attempt = new Request.Attempt("x", 1, -1);
    script.status = ContractStatus.UNAVAILABLE;
    script.delete();
    script.attempt = new Request.Attempt("x", 2, 0);
    script.status = ContractStatus.UNAVAILABLE;
    script.assertViolatedBy(Guarantee.AVAILABILITY, script::delete);
  }

  @Test
  void anIsolatedReplicaAcceptsADeleteWithoutAnAgeIfItCanHaveNoValue() {
    Script script = new Script("strategy=leaderless", "writeQuorum=1");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.attempt = new Request.Attempt("x", 1, -1);
    script.status = ContractStatus.UNAVAILABLE;
    script.assertViolatedBy(Guarantee.AVAILABILITY, script::delete);
  }

  @Test
  void aHandoffNodeMissesAConvergedWriteOnlyWithoutAnyReplica() {
    Script script = new Script("strategy=leaderless", "sloppy=true", "replicas=2");
    script.describe("n2", "n3");
    script.put("a");
    script.time = 40_000;
    script.get("", "a");
    script.cutFrom("n2");
    script.time = 60_000;
    script.cutFrom("n3");
    script.get("");
    script.time = 55_000;
    script.assertViolatedBy(Guarantee.CONVERGENCE, () -> script.get(""));
  }

  @Test
  void aTokenOverflowDoesNotMakeARequestInvalid() {
    siblings.session = 1;
    siblings.command(Verb.OVERFLOW_SESSION, Map.of());
    siblings.status = ContractStatus.REJECTED;
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, siblings::delete);
  }

  @Test
  void aSnapshotNeedsAMajorityEvenIfWritesNeedAllReplicas() {
    Script script = new Script("strategy=leaderless", "readQuorum=1", "writeQuorum=3");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.status = ContractStatus.UNAVAILABLE;
    script.readAll(Path.SNAPSHOT, "");
    script.node = "n2";
    script.status = ContractStatus.UNAVAILABLE;
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.readAll(Path.SNAPSHOT, ""));
  }

  @Test
  void aFeedReportsTheSiblingsThatAMigrationRemoves() {
    siblings.put("a");
    siblings.put("b");
    siblings.command(Verb.MIGRATE, Map.of("strategy", "consensus"));
    siblings.time += 31_000;
    siblings.get("", "b");
    siblings.assertViolatedBy(
        Guarantee.CAUGHT_UP, () -> siblings.readAll(Path.FEED, "", siblings.item("a", "b")));
  }

  @Test
  void anOverlappingQuorumAlsoNeedsTheWritesOfAFormerQuorum() {
    Script script = new Script("strategy=leaderless", "writeQuorum=1");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.node = "n2";
    script.command(Verb.ALTER, Map.of("writeQuorum", "2"));
    script.quorum = 2;
    script.status = ContractStatus.UNAVAILABLE;
    script.get("");
    script.quorum = 1;
    script.status = ContractStatus.UNAVAILABLE;
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.get(""));
  }

  @Test
  void aRetryAfterAFailoverMayReapplyOnlyAnUnreadWrite() {
    async.cutFrom("n2", "n3");
    for (String version : List.of("1", "2")) {
      async.version = version;
      async.attempt = new Request.Attempt("x", 1, async.time);
      async.put("a");
      async.time += 100;
    }
    async.time = 50;
    async.assertViolatedBy(Guarantee.NO_INVENTED_DATA, () -> async.get("", "a"));
  }

  @Test
  void aDrainRetainsTheChangesOfAReplacedLocalTable() {
    Script script = new Script("strategy=local", "replicas=1");
    script.command(Verb.MIGRATE, Map.of("strategy", "consensus", "replicas", "3"));
    script.drain();
    script.status = ContractStatus.GONE;
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.readAll(Path.FEED, ""));
  }

  @Test
  void aTransactionMayAbortAsUnavailableOnlyWithoutItsQuorum() {
    Script script = new Script();
    Request.Mutation delete =
        new Request.Mutation("k", Request.Action.DELETE, "", Request.Guard.NONE, "", 0);
    Request transaction =
        new Request.Write("t", Request.Form.TRANSACTION, List.of(delete), 0, null, null);
    ContractResult aborted =
        ContractResult.of(ContractStatus.CONFLICT, "'k' of table t: unavailable: no leader");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.add(transaction, ContractResult.of(ContractStatus.CONFLICT, ""), null);
    script.add(transaction, aborted, null);
    script.node = "n2";
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.add(transaction, aborted, null));

    Script healthy = new Script();
    healthy.assertViolatedBy(
        Guarantee.AVAILABILITY,
        () -> healthy.add(transaction, ContractResult.of(ContractStatus.CONFLICT, ""), null));
  }

  @Test
  void onlyALostDeleteMayBeRestoredToADeletedKey() {
    siblings.put("a");
    ContractExchange log = siblings.list(Request.CONFLICTS, siblings.item("a"), siblings.item(""));
    siblings.status = ContractStatus.CONDITION_FAILED;
    siblings.write(Request.Action.RESTORE, "", Request.Guard.NONE, "", log);
    siblings.delete();
    siblings.write(Request.Action.RESTORE, "", Request.Guard.NONE, "", log);
    siblings.delete();
    siblings.assertViolatedBy(
        Guarantee.CONDITIONS,
        () -> siblings.write(Request.Action.RESTORE, "a", Request.Guard.NONE, "", log));
  }

  @Test
  void aCausalReadMayFailOnlyWithoutAWriteBelowTheQuorum() {
    assertEquals(
        List.of(), readAfterIsolatingAnAuthorsPast(1, ContractStatus.UNAVAILABLE).violations());
    assertEquals(
        ContractReport.Verdict.VIOLATED,
        readAfterIsolatingAnAuthorsPast(2, ContractStatus.UNAVAILABLE)
            .verdict(Guarantee.AVAILABILITY));
    assertEquals(
        ContractReport.Verdict.VIOLATED,
        readAfterIsolatingAnAuthorsPast(1, ContractStatus.OK).verdict(Guarantee.CAUSALITY));
  }

  private static ContractReport readAfterIsolatingAnAuthorsPast(
      int copies, ContractStatus outcome) {
    return readAfterIsolatingAnAuthorsPast(new Script("strategy=leaderless"), copies, outcome);
  }

  private static ContractReport readAfterIsolatingAnAuthorsPast(
      Script script, int copies, ContractStatus outcome) {
    script.describe("n1", "n2", "n3");
    script.session = 1;
    script.quorum = copies;
    script.put("a");
    script.cutFrom("n2", "n3");
    script.quorum = 0;
    script.node = "n2";
    script.key = "k2";
    script.put("b");
    script.session = 2;
    script.receipt = new ContractResult.Receipt("causal", "n2", 2);
    script.get("causal", "b");
    script.key = "k";
    script.status = outcome;
    script.get("causal");
    return script.check();
  }

  @Test
  void duringAnUpgradeACausalReadMayMissOnlyAWriteBelowTheQuorum() {
    for (int copies : List.of(1, 2)) {
      Script script = new Script("strategy=leaderless");
      script.upgrade();
      assertEquals(
          copies == 1,
          readAfterIsolatingAnAuthorsPast(script, copies, ContractStatus.OK)
              .violations()
              .isEmpty());
    }
  }

  @Test
  void aClientIdNeedsTheCatalogOnlyDuringAnUpgrade() {
    Script script = new Script("strategy=leaderless", "writeQuorum=1");
    Runnable failedGrant =
        () ->
            script.add(
                new Request.NewClient(), ContractResult.of(ContractStatus.UNAVAILABLE, ""), null);
    script.describe("n1", "n2", "n3");
    script.upgrade();
    script.cutFrom("n2", "n3");
    failedGrant.run();
    script.time += 60_000;
    script.assertViolatedBy(Guarantee.AVAILABILITY, failedGrant);
  }

  @Test
  void onlyAPutDuringBothAFaultAndAnUpgradeMayReturn() {
    for (String deleted : List.of("before", "after")) {
      Script script = new Script("strategy=leaderless");
      script.upgrade();
      script.put("before");
      script.cutFrom("n2");
      script.put("during");
      script.time += 60_000;
      script.put("after");
      script.delete();
      script.get("", "during");
      script.assertViolatedBy(Guarantee.SIBLINGS, () -> script.get("", "during", deleted));
    }
  }

  @Test
  void anotherVersionProvesALossOnlyOnAnOrderedTable() {
    siblings.status = ContractStatus.UNKNOWN;
    siblings.cutFrom("n2");
    siblings.command(Verb.MIGRATE, Map.of("strategy", "single-leader", "acknowledge", "async"));
    async.cutFrom("n2");
    for (Script script : List.of(siblings, async)) {
      for (String version : List.of("1", "2")) {
        script.delete();
        script.time += 2_000;
        script.version = version;
        script.attempt = new Request.Attempt("x", 1, -1);
        script.put("a");
      }
    }
    siblings.get("");
    assertEquals(List.of(), siblings.check().violations());
    async.assertViolatedBy(Guarantee.STRONG_READS, () -> async.get(""));
  }

  @Test
  void aRestartedNodeNeedsTheCatalogOnlyDuringAnUpgrade() {
    siblings.describe("n1", "n2", "n3");
    siblings.upgrade();
    siblings.cutFrom("n2", "n3");
    siblings.restart();
    siblings.time = 30_000;
    siblings.status = ContractStatus.UNAVAILABLE;
    siblings.get("eventual");
    siblings.time = 90_000;
    siblings.status = ContractStatus.UNAVAILABLE;
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, () -> siblings.get("eventual"));
  }

  @Test
  void aFeedNeedsAReplacedTableOnlyFromAPositionInIt() {
    Script script = new Script("strategy=local", "replicas=1");
    ContractExchange before = script.readAll(Path.FEED, "1");
    script.command(Verb.MIGRATE, Map.of("strategy", "consensus", "replicas", "3"));
    ContractExchange after = script.readAll(Path.FEED, "2");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.node = "n2";
    ContractResult failed = ContractResult.of(ContractStatus.UNAVAILABLE, "");
    script.add(before.request(), failed, before);
    script.assertViolatedBy(
        Guarantee.AVAILABILITY, () -> script.add(after.request(), failed, after));
  }

  @Test
  void aLostDiskBlocksAFeedOnlyFromAPositionInAReplacedLocalTable() {
    Script script = new Script("strategy=local", "replicas=1");
    ContractExchange before = script.readAll(Path.FEED, "1");
    script.command(Verb.MIGRATE, Map.of("strategy", "consensus", "replicas", "3"));
    ContractExchange after = script.readAll(Path.FEED, "2");
    script.describe("n1", "n2", "n3");
    script.time += 60_000;
    script.loseDisk();
    script.time += 60_000;
    ContractResult failed = ContractResult.of(ContractStatus.UNAVAILABLE, "");
    script.add(before.request(), failed, before);
    script.assertViolatedBy(
        Guarantee.AVAILABILITY, () -> script.add(after.request(), failed, after));
  }

  @Test
  void aFencingTokenOutlivesAConvergentTable() {
    Script script = new Script();
    script.write(Request.Action.PUT, "a", Request.Guard.FENCE, "lock:2", null);
    script.command(Verb.MIGRATE, Map.of("strategy", "leaderless"));
    script.command(Verb.MIGRATE, Map.of("strategy", "consensus"));
    script.assertViolatedBy(
        Guarantee.FENCING,
        () -> script.write(Request.Action.PUT, "b", Request.Guard.FENCE, "lock:1", null));
  }

  @Test
  void aDeleteMayHaveAnotherSitesViewOnlyDuringAFaultAndWithAnEventualReceipt() {
    assertEquals(List.of(), readAfterDelete(true, "eventual").violations());
    assertEquals(1, readAfterDelete(true, "regular").violations().size());
    assertEquals(1, readAfterDelete(false, "eventual").violations().size());
  }

  private static ContractReport readAfterDelete(boolean hasFault, String level) {
    Script script = new Script("strategy=multi-leader", "replicas=1");
    if (hasFault) {
      script.restart();
    }
    script.version = "1";
    script.receipt = new ContractResult.Receipt(level, "n1", 1);
    script.put("a");
    script.delete();
    script.receipt = null;
    script.readAll(Path.EXPORT, "", script.item("a"));
    return script.check();
  }

  @Test
  void aRebuildDoesNotEndASession() {
    siblings.command(Verb.REBUILD, Map.of("node", "n1"));
    siblings.session = 1;
    siblings.put("a");
    siblings.status = ContractStatus.UNAVAILABLE;
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, () -> siblings.get("session"));
  }

  @Test
  void replacedReplicasDoNotEndAConvergentFeed() {
    List.of("n1", "n2", "n3").forEach(node -> siblings.command(Verb.REBUILD, Map.of("node", node)));
    siblings.status = ContractStatus.GONE;
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, () -> siblings.readAll(Path.FEED, ""));
  }

  @Test
  void aRestoreMayInvalidateAScanButNotMakeItUnavailable() {
    siblings.duration = 100;
    siblings.command(Verb.RESTORE, Map.of());
    siblings.duration = 1;
    siblings.time = 10;
    siblings.status = ContractStatus.REJECTED;
    siblings.readAll(Path.SCAN, "");
    siblings.status = ContractStatus.UNAVAILABLE;
    siblings.assertViolatedBy(Guarantee.AVAILABILITY, () -> siblings.readAll(Path.SCAN, ""));
  }
}
