package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ContractCheckerTest {
  private final Script ordered = new Script();
  private final Script siblings = new Script("strategy=leaderless");

  @Test
  void aRejectedWriteMustNotAppear() {
    ordered.status = ContractStatus.UNAVAILABLE;
    ordered.cutFrom("n2", "n3");
    ordered.put("a");
    ordered.assertViolatedBy(Guarantee.NO_INVENTED_DATA, () -> ordered.get("eventual", "a"));
  }

  @Test
  void aSumShowsAnIncrementThatCountedTwice() {
    ordered.key = "c";
    ordered.put("1");
    ordered.put("4");
    ordered.get("", "5");
    ordered.assertViolatedBy(Guarantee.EXACTLY_ONCE, () -> ordered.get("", "9"));
  }

  @Test
  void aResentPutDoesNotUndoADelete() {
    siblings.attempt = new Request.Attempt("x", 1, 0);
    siblings.put("a");
    siblings.delete();
    siblings.attempt = new Request.Attempt("x", 1, 4);
    siblings.put("a");
    siblings.assertViolatedBy(Guarantee.EXACTLY_ONCE, () -> siblings.get("", "a"));
  }

  @Test
  void anIsolatedFirstAttemptDoesNotUndoTheDeleteOfItsRetry() {
    siblings.cutFrom("n2", "n3");
    siblings.attempt = new Request.Attempt("x", 1, 0);
    siblings.status = ContractStatus.UNKNOWN;
    siblings.put("a");
    siblings.node = "n2";
    siblings.attempt = new Request.Attempt("x", 1, 2);
    siblings.put("a");
    siblings.delete();
    siblings.time = 3_700_000;
    siblings.get("");
    assertFalse(siblings.check().unexercisedInCampaign().contains("retried-put-replaced"));
    siblings.assertViolatedBy(Guarantee.EXACTLY_ONCE, () -> siblings.get("", "a"));
  }

  @Test
  void aReceiptNamesAPermittedLevel() {
    ordered.receipt = new ContractResult.Receipt("eventual", "n1", 1);
    ordered.get("linearizable<50ms | eventual");
    ordered.assertViolatedBy(Guarantee.HONEST_SUCCESS, () -> ordered.get("linearizable"));
  }

  @Test
  void onlyAnAtomicReadMakesAnUnknownWriteFinal() {
    siblings.cutFrom("n2");
    siblings.status = ContractStatus.UNKNOWN;
    siblings.put("a");
    siblings.get("regular", "a");
    siblings.get("regular");
    siblings.get("atomic", "a");
    siblings.assertViolatedBy(Guarantee.NO_GOING_BACK, () -> siblings.get("regular"));
  }

  @Test
  void onlyOneOfTwoConcurrentInsertsSucceeds() {
    ordered.duration = 10;
    ordered.write(Action.PUT, "a", Guard.ABSENT, "", null);
    ordered.time = 5;
    ordered.assertViolatedBy(
        Guarantee.LINEARIZABILITY, () -> ordered.write(Action.PUT, "b", Guard.ABSENT, "", null));
  }

  @Test
  void aBoundedReadMissesOnlyRecentWrites() {
    ordered.put("a");
    ordered.get("bounded=200ms");
    ordered.time += 200;
    ordered.assertViolatedBy(Guarantee.BOUNDED_STALENESS, () -> ordered.get("bounded=200ms"));
  }

  @Test
  void aDeleteInAnotherSiteRemovesTheWritesOfItsSession() {
    Script script = new Script("strategy=multi-leader");
    script.put("a");
    script.session = 1;
    script.put("b");
    script.node = "n2";
    script.delete();
    script.get("session", "a");
    script.assertViolatedBy(Guarantee.SESSIONS, () -> script.get("session", "a", "b"));
  }

  @Test
  void aCausalReadSeesWhatAnAuthorHadObserved() {
    siblings.cutFrom("n2");
    siblings.status = ContractStatus.UNKNOWN;
    siblings.put("a");
    siblings.session = 1;
    siblings.get("session", "a");
    siblings.key = "k2";
    siblings.put("b");
    siblings.session = 2;
    siblings.get("session", "b");
    siblings.key = "k";
    siblings.get("regular");
    siblings.assertViolatedBy(Guarantee.CAUSALITY, () -> siblings.get("causal"));
  }

  @Test
  void convergenceStartsWhenFaultsEnd() {
    siblings.put("a");
    siblings.cutFrom("n2");
    siblings.time = 3_629_000;
    siblings.get("eventual");
    siblings.time += 2_000;
    siblings.assertViolatedBy(Guarantee.CONVERGENCE, () -> siblings.get("eventual"));
  }

  @Test
  void aCountIncludesAcknowledgedItems() {
    ordered.put("a");
    ordered.readAll(Path.COUNT, "1");
    ordered.assertViolatedBy(Guarantee.EVERY_READ_PATH, () -> ordered.readAll(Path.COUNT, "0"));
  }

  @Test
  void aContextReplacesOnlyWhatItsReadSaw() {
    siblings.put("a");
    ContractExchange read = siblings.get("", "a");
    siblings.put("b");
    siblings.write(Action.PUT, "c", Guard.CONTEXT, "", read);
    siblings.get("", "b", "c");
    siblings.assertViolatedBy(Guarantee.SIBLINGS, () -> siblings.get("", "c"));
  }

  @Test
  void anEarlierWriterWinsOnlyWithinTheClockSkew() {
    Script script = new Script("strategy=leaderless", "conflict=last-writer-wins");
    script.put("a");
    script.put("b");
    script.get("", "a");
    script.time += 1_000;
    script.put("c");
    script.assertViolatedBy(Guarantee.LAST_WRITER_WINS, () -> script.get("", "a"));
  }

  @Test
  void aValueThatLosesToAnEarlierWriteIsLogged() {
    Script script = new Script("strategy=leaderless", "conflict=last-writer-wins");
    script.put("a");
    script.put("b");
    script.readAll(Path.EXPORT, "", script.item("a"));
    script.list(Request.CONFLICTS, script.item("b"));
    script.assertViolatedBy(Guarantee.LAST_WRITER_WINS, () -> script.list(Request.CONFLICTS));
  }

  @Test
  void aValueThatLosesAcrossAPartitionIsLoggedUnlessARetryCanHaveReplacedIt() {
    assertEquals(1, unloggedLoss("java@n2", 149).violations().size());
    assertEquals(1, unloggedLoss("http@n2", 300).violations().size());
    assertEquals(List.of(), unloggedLoss("java@n2", 300).violations());
  }

  private static ContractReport unloggedLoss(String driver, long millis) {
    Script script = new Script("strategy=leaderless", "conflict=last-writer-wins", "sloppy=true");
    script.cutFrom("n2", "n3");
    script.time++;
    script.version = "1";
    script.receipt = new ContractResult.Receipt("eventual", "n1", 2);
    script.put("a");
    script.node = "n2";
    script.receipt = new ContractResult.Receipt("eventual", "n2", 2);
    script.driver = driver;
    script.duration = millis;
    script.version = "2";
    script.put("b");
    script.receipt = null;
    script.readAll(Path.EXPORT, "", script.item("b"));
    script.list(Request.CONFLICTS);
    return script.check();
  }

  @Test
  void anAddSurvivesADeleteThatDidNotSeeIt() {
    Script script = new Script("strategy=leaderless", "conflict=add-wins");
    script.put("a");
    ContractExchange read = script.get("", "a");
    script.put("b");
    script.write(Action.DELETE, "", Guard.CONTEXT, "", read);
    script.assertViolatedBy(Guarantee.ADD_WINS, () -> script.get(""));
  }

  @Test
  void aConditionSeesPlainWrites() {
    siblings.put("a");
    siblings.assertViolatedBy(
        Guarantee.CONDITIONS, () -> siblings.write(Action.PUT, "b", Guard.ABSENT, "", null));
  }

  @Test
  void aRestoreDoesNotOverwriteALaterWrite() {
    ContractExchange log = siblings.get("");
    siblings.put("b");
    siblings.assertViolatedBy(
        Guarantee.CONDITIONS, () -> siblings.write(Action.RESTORE, "a", Guard.NONE, "", log));
  }

  @Test
  void aValueExpiresWithinTheClockSkew() {
    Script script = new Script("ttl=3s");
    script.put("a");
    script.time = 3_900;
    script.get("", "a");
    script.time = 4_100;
    script.assertViolatedBy(Guarantee.TTL, () -> script.get("", "a"));
  }

  @Test
  void aSnapshotWithALaterWriteHasTheEarlierOne() {
    ordered.time = 10;
    ordered.put("a");
    ordered.key = "k2";
    ordered.put("b");
    ordered.time = 0;
    ordered.duration = 100;
    ordered.readAll(Path.SCAN, "", ordered.item("b"));
    ordered.time = 1;
    ordered.assertViolatedBy(
        Guarantee.SNAPSHOTS, () -> ordered.readAll(Path.SNAPSHOT, "", ordered.item("b")));
  }

  @Test
  void anOrderedFeedSkipsNothing() {
    ordered.put("a");
    ordered.put("b");
    ordered.readAll(Path.FEED, "", ordered.item("a"), ordered.item("b"));
    ordered.assertViolatedBy(
        Guarantee.CHANGE_FEEDS, () -> ordered.readAll(Path.FEED, "", ordered.item("b")));
  }

  @Test
  void aFeedThatHasCaughtUpHasEveryWrite() {
    siblings.put("a");
    siblings.assertViolatedBy(Guarantee.CAUGHT_UP, () -> siblings.readAll(Path.FEED, ""));
  }

  @Test
  void aRemovedTtlNoLongerApplies() {
    Script script = new Script("ttl=3s");
    script.command(Verb.ALTER, Map.of("ttl", "never"));
    script.put("a");
    script.time += 5_000;
    script.assertViolatedBy(Guarantee.SETTINGS, () -> script.get(""));
  }

  @Test
  void anIsolatedNodeServesNoStrongReadUnderAFormerName() {
    ordered.cutFrom("n2", "n3");
    ordered.command(Verb.RENAME, Map.of("to", "u"));
    ordered.get("eventual");
    ordered.assertViolatedBy(Guarantee.NAMES, () -> ordered.get(""));
  }

  @Test
  void aLockHasOneHolder() {
    Request acquire = new Request.Acquire("lock", 1, 1);
    ContractExchange first = ordered.add(acquire, ContractResult.ok(List.of(), "1"), null);
    ordered.add(acquire, ContractResult.ok(List.of(), "2"), null);
    ordered.assertViolatedBy(
        Guarantee.LOCKS,
        () ->
            ordered.add(
                new Request.Release("lock", "1"), ContractResult.of(ContractStatus.OK, ""), first));
  }

  @Test
  void anOutdatedFencingTokenIsRejected() {
    ordered.write(Action.PUT, "a", Guard.FENCE, "lock:2", null);
    ordered.assertViolatedBy(
        Guarantee.FENCING, () -> ordered.write(Action.PUT, "b", Guard.FENCE, "lock:1", null));
  }

  @Test
  void onlyTheMinorityMayFailAfterTenSeconds() {
    ordered.describe("n1", "n2", "n3");
    ordered.cutFrom("n2", "n3");
    ordered.time += 11_000;
    ordered.status = ContractStatus.UNAVAILABLE;
    ordered.put("a");
    ordered.node = "n2";
    ordered.status = ContractStatus.UNAVAILABLE;
    ordered.assertViolatedBy(Guarantee.AVAILABILITY, () -> ordered.put("b"));
  }

  @Test
  void aMoveDoesNotSuspendAvailability() {
    ordered.command(Verb.MOVE, Map.of());
    ordered.describe("n1", "n2", "n3");
    ordered.cutFrom("n2");
    ordered.status = ContractStatus.UNAVAILABLE;
    ordered.assertViolatedBy(Guarantee.AVAILABILITY, () -> ordered.get(""));
  }

  @Test
  void onlyAnUnsupportedRequestMayBeRejected() {
    ordered.status = ContractStatus.REJECTED;
    ordered.get("atomic");
    ordered.status = ContractStatus.REJECTED;
    ordered.assertViolatedBy(Guarantee.AVAILABILITY, () -> ordered.get("causal"));
  }

  @Test
  void anUnsupportedRequestMustBeRejected() {
    siblings.assertViolatedBy(
        Guarantee.HONEST_SUCCESS,
        () -> siblings.write(Action.PUT, "a", Guard.FENCE, "lock:1", null));
  }

  @Test
  void aSloppyTableCannotReportARegularRead() {
    Script script = new Script("strategy=leaderless", "sloppy=true");
    script.receipt = new ContractResult.Receipt("regular", "n1", 2);
    script.assertViolatedBy(Guarantee.HONEST_SUCCESS, () -> script.get(""));
  }

  @Test
  void aRevokedPrivilegeNoLongerApplies() {
    ordered.driver = "user@n1";
    ordered.command(Verb.GRANT, Map.of());
    ordered.get("");
    ordered.command(Verb.REVOKE, Map.of());
    ordered.assertViolatedBy(Guarantee.SETTINGS, () -> ordered.get(""));
  }

  @Test
  void aRetryIsNotAppliedToARestoredTable() {
    ordered.put("a");
    ContractExchange backup = ordered.readAll(Path.SNAPSHOT, "id", ordered.item("a"));
    ordered.attempt = new Request.Attempt("x", 1, -1);
    ordered.put("b");
    ordered.add(
        new Request.Command("t", Verb.RESTORE, Map.of()),
        ContractResult.of(ContractStatus.OK, ""),
        backup);
    ordered.attempt = new Request.Attempt("x", 1, -1);
    ordered.put("b");
    ordered.get("", "a");
    ordered.assertViolatedBy(Guarantee.NAMES, () -> ordered.get("", "b"));
  }

  @Test
  void aMigrationToOneValuePerKeyKeepsTheLatestSibling() {
    siblings.put("a");
    siblings.time += 2_000;
    siblings.put("b");
    siblings.get("", "a", "b");
    siblings.command(Verb.MIGRATE, Map.of("strategy", "consensus"));
    siblings.get("causal", "b");
    siblings.assertViolatedBy(Guarantee.MAINTENANCE, () -> siblings.get("causal", "a"));
  }

  @Test
  void writeSkewIsNotSerializable() {
    List<ContractResult.Item> items = new ArrayList<>();
    for (String key : List.of("k1", "k2")) {
      ordered.key = key;
      ordered.put("a");
      items.add(ordered.item("a"));
    }
    ContractExchange read =
        ordered.readAll(Path.SCAN, "", items.toArray(ContractResult.Item[]::new));
    ordered.duration = 10;
    putIfUnchanged("k1", "k2", read);
    ordered.time -= 5;
    ordered.assertViolatedBy(Guarantee.TRANSACTIONS, () -> putIfUnchanged("k2", "k1", read));
  }

  private void putIfUnchanged(String written, String checked, ContractExchange read) {
    List<Request.Mutation> parts =
        List.of(
            new Request.Mutation(written, Action.PUT, "b", Guard.VERSION, "", 0),
            new Request.Mutation(checked, Action.CHECK, "", Guard.VERSION, "", 0));
    ordered.add(
        new Request.Write("t", Request.Form.TRANSACTION, parts, 0, null, null),
        ContractResult.of(ContractStatus.OK, ""),
        read);
  }

  @Test
  void aListedWaiterIsNotOvertaken() {
    Request acquire = new Request.Acquire("lock", 1, 1);
    ordered.duration = 100;
    ordered.add(acquire, ContractResult.ok(List.of(), "2"), null);
    ordered.time = 10;
    ordered.duration = 1;
    ordered.key = ordered.driver;
    ordered.add(
        new Request.Command("", Verb.LIST_WAITERS, Map.of()),
        ContractResult.ok(List.of(ordered.item()), ""),
        null);
    ordered.assertViolatedBy(
        Guarantee.LOCKS, () -> ordered.add(acquire, ContractResult.ok(List.of(), "1"), null));
  }

  @Test
  void aReportListsWhatWasNotExercised() {
    ordered.put("a");
    ordered.get("", "a");
    List<String> missing = ordered.check().unexercised();
    assertTrue(missing.containsAll(List.of("locks", "ordered.scan")), missing::toString);
    assertFalse(missing.contains("ordered.get"));
  }

  @Test
  void aRestoreDoesNotUndoALaterDelete() {
    siblings.put("a");
    ContractExchange log = siblings.list(Request.CONFLICTS, siblings.item("a"));
    siblings.delete();
    siblings.assertViolatedBy(
        Guarantee.CONDITIONS, () -> siblings.write(Action.RESTORE, "a", Guard.NONE, "", log));
  }

  @Test
  void aReadDuringARestoreSeesOneOfTheTwoTables() {
    ordered.put("a");
    ContractExchange backup = ordered.readAll(Path.SNAPSHOT, "id", ordered.item("a"));
    ordered.put("b");
    ordered.duration = 100;
    ordered.add(
        new Request.Command("t", Verb.RESTORE, Map.of()),
        ContractResult.of(ContractStatus.OK, ""),
        backup);
    ordered.time -= 50;
    ordered.duration = 1;
    ordered.get("", "b");
    ordered.put("c");
    ordered.get("", "c");
    ordered.get("", "a");
    ordered.assertViolatedBy(Guarantee.NAMES, () -> ordered.get(""));
  }

  @Test
  void aRegularReadOfASloppyTableIsNotStale() {
    Script script = new Script("strategy=leaderless", "sloppy=true");
    script.put("a");
    script.get("");
    script.assertViolatedBy(Guarantee.STRONG_READS, () -> script.get("regular"));
  }

  @Test
  void aCampaignNeedsTheRarerSituations() {
    Script script = new Script("partitionBy=range");
    script.put("a");
    assertTrue(script.check().unexercisedInCampaign().contains("range-partitions"));
    script.get("", "a");
    assertFalse(script.check().unexercisedInCampaign().contains("range-partitions"));
  }

  @Test
  void aCountAgreesWithOtherReadsAfterConvergence() {
    Script script = new Script("strategy=leaderless", "conflict=last-writer-wins");
    script.put("a");
    script.delete();
    script.time += 31_000;
    script.get("");
    script.assertViolatedBy(Guarantee.EVERY_READ_PATH, () -> script.readAll(Path.COUNT, "1"));
  }
}
