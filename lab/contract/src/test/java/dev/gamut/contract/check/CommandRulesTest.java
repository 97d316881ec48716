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
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Forced commands, restrictions, reused IDs, and the reports of asynchronous tables.
final class CommandRulesTest {
  private final Script script = new Script();

  @Test
  void aForcedDropExemptsOnlyTheListedNodes() {
    Script local = new Script("strategy=local", "replicas=1");
    local.put("a");
    forceWithoutN1(local, Verb.DROP, Map.of());
    local.command(Verb.CREATE, Map.of());
    local.put("b");
    local.use("n1", "linearizable");
    local.get("", "a");
    local.use("n2", "linearizable");
    local.assertViolatedBy(Guarantee.NAMES, () -> local.get("", "a"));
  }

  @Test
  void aRetryReachesTheDroppedTableOnlyThroughAnExemptNode() {
    Script sites = new Script("strategy=multi-leader", "replicas=1", "conflict=siblings");
    sites.put("a");
    forceWithoutN1(sites, Verb.DROP, Map.of());
    sites.command(Verb.CREATE, Map.of());
    sites.use("n2", "eventual");
    sites.version = "1";
    putWithId(sites, "b");
    sites.put("c");
    sites.use("n1", "eventual");
    putWithId(sites, "b");
    sites.get("eventual", "a", "b");
    sites.assertViolatedBy(Guarantee.NAMES, () -> sites.get("eventual", "a", "b", "c"));
  }

  @Test
  void aForcedRenameExemptsNodesOnlyUntilTheyReconnect() {
    forceWithoutN1(script, Verb.RENAME, Map.of("to", "u"));
    script.use("n1", "linearizable");
    script.get("");
    script.time += 3_611_000;
    script.assertViolatedBy(Guarantee.NAMES, () -> script.get(""));
  }

  @Test
  void onlyANodeThatMissedARenameKeepsThePrivilegesOfTheFormerName() {
    script.command(Verb.GRANT, Map.of());
    forceWithoutN1(script, Verb.RENAME, Map.of("to", "u"));
    getAsUser("n1", "u");
    script.assertViolatedBy(Guarantee.SETTINGS, () -> getAsUser("n2", "u"));
  }

  @Test
  void thePrivilegesOfFormerNamesEndWhenTheNodeReconnects() {
    script.command(Verb.GRANT, Map.of());
    forceWithoutN1(script, Verb.RENAME, Map.of("to", "u"));
    Request rename = new Request.Command("u", Verb.RENAME, Map.of("to", "v"));
    script.add(rename, ContractResult.confirmed(List.of("n1")), null);
    getAsUser("n1", "v");
    script.time += 3_611_000;
    script.assertViolatedBy(Guarantee.SETTINGS, () -> getAsUser("n1", "v"));
  }

  @Test
  void aMissedRenameDoesNotRestoreARevokedPrivilege() {
    script.command(Verb.GRANT, Map.of());
    script.command(Verb.REVOKE, Map.of());
    forceWithoutN1(script, Verb.RENAME, Map.of("to", "u"));
    script.assertViolatedBy(Guarantee.SETTINGS, () -> getAsUser("n1", "u"));
  }

  private void getAsUser(String node, String table) {
    script.driver = Request.USER + "@" + node;
    script.use(node, "eventual");
    script.add(
        new Request.Read(table, Path.GET, List.of(script.key), "", "eventual", 0, null),
        ContractResult.ok(List.of(script.item()), ""),
        null);
  }

  @Test
  void aForcedLowerQuorumHidesOnlyLaterWrites() {
    Script table = new Script("strategy=leaderless", "readQuorum=1", "writeQuorum=3");
    table.put("a");
    forceWithoutN1(table, Verb.ALTER, Map.of("readQuorum", "2", "writeQuorum", "2"));
    table.put("b");
    table.use("n1", "regular");
    table.get("", "a");
    table.assertViolatedBy(Guarantee.STRONG_READS, () -> table.get(""));
  }

  private static void forceWithoutN1(Script script, Verb verb, Map<String, String> options) {
    Map<String, String> forced = new TreeMap<>(options);
    forced.put(Request.FORCE, "true");
    script.cutFrom("n2", "n3");
    script.node = "n2";
    script.add(
        new Request.Command("t", verb, forced), ContractResult.confirmed(List.of("n1")), null);
  }

  @Test
  void onlyARetryWithoutAnAgeMayRepeatALostWriteAfterARestore() {
    assertEquals(List.of(), retryAfterRestore(true, -1).violations());
    assertEquals(
        ContractReport.Verdict.VIOLATED, retryAfterRestore(true, 9).verdict(Guarantee.NAMES));
    assertEquals(
        ContractReport.Verdict.VIOLATED, retryAfterRestore(false, -1).verdict(Guarantee.NAMES));
  }

  private static ContractReport retryAfterRestore(boolean isDiskLost, long ageMillis) {
    Script local = new Script("strategy=local", "replicas=1");
    ContractExchange backup = local.readAll(Path.SNAPSHOT, "id");
    local.attempt = new Request.Attempt("x", 1, -1);
    local.put("a");
    if (isDiskLost) {
      local.loseDisk();
    }
    local.add(
        new Request.Command("t", Verb.RESTORE, Map.of()),
        ContractResult.of(ContractStatus.OK, ""),
        backup);
    local.attempt = new Request.Attempt("x", 1, ageMillis);
    local.put("a");
    local.get("", "a");
    return local.check();
  }

  @Test
  void aFeedMayMissOnlyWritesWhoseCopiesWereLost() {
    assertEquals(List.of(), feedAfterMigration(true).violations());
    assertEquals(
        ContractReport.Verdict.VIOLATED, feedAfterMigration(false).verdict(Guarantee.CHANGE_FEEDS));
  }

  private static ContractReport feedAfterMigration(boolean isDiskLost) {
    Script local = new Script("strategy=local", "replicas=1");
    local.put("a");
    if (isDiskLost) {
      local.loseDisk();
    }
    Map<String, String> replicated = Map.of("strategy", "consensus", "replicas", "3");
    local.add(
        new Request.Command("t", Verb.MIGRATE, replicated),
        ContractResult.confirmed(List.of()),
        null);
    local.put("b");
    local.readAll(Path.FEED, "", local.item("b"));
    return local.check();
  }

  @Test
  void aSizeLimitGovernsOnlyLaterWrites() {
    script.put("large");
    script.command(Verb.ALTER, Map.of("maxValueSize", "4"));
    script.status = ContractStatus.REJECTED;
    script.put("larger");
    script.get("", "large");
    script.assertViolatedBy(Guarantee.SETTINGS, () -> script.put("largest"));
  }

  @Test
  void degradationSparesExplicitLevels() {
    script.command(Verb.ALTER, Map.of("whenOverloaded", "level=eventual, flag=" + Request.FLAG));
    script.put("a");
    script.get("");
    script.assertViolatedBy(Guarantee.STRONG_READS, () -> script.get("linearizable"));
  }

  @Test
  void noScanIsServedWhileScansAreOff() {
    script.command(Verb.ALTER, Map.of("whenOverloaded", "scans=off, flag=" + Request.FLAG));
    script.readAll(Path.SNAPSHOT, "");
    script.assertViolatedBy(Guarantee.SETTINGS, () -> script.readAll(Path.SCAN, ""));
  }

  @Test
  void anOrderedTableRejectsAReusedId() {
    putWithId(script, "a");
    script.status = ContractStatus.REJECTED;
    putWithId(script, "b");
    script.assertViolatedBy(Guarantee.HONEST_SUCCESS, () -> putWithId(script, "c"));
  }

  @Test
  void aConvergentTableRejectsAReusedIdThatHasAnAge() {
    Script table = new Script("strategy=leaderless");
    putWithId(table, "a");
    table.assertViolatedBy(Guarantee.HONEST_SUCCESS, () -> putWithId(table, "b"));
  }

  @Test
  void aSloppyTableMayApplyAReusedIdUnlessItRejectsIt() {
    Script table = new Script("strategy=leaderless", "sloppy=true");
    putWithId(table, "a");
    putWithId(table, "b");
    table.status = ContractStatus.REJECTED;
    putWithId(table, "c");
    table.get("", "a", "b");
    table.assertViolatedBy(Guarantee.NO_INVENTED_DATA, () -> table.get("", "a", "b", "c"));
  }

  private static void putWithId(Script script, String value) {
    script.attempt = new Request.Attempt("x", 1, script.time);
    script.put(value);
  }

  @Test
  void aDestroyedLossReportExcusesOnlyUnreadWrites() {
    for (boolean isDropped : List.of(false, true)) {
      Script async = new Script("strategy=single-leader", "acknowledge=async");
      async.time = 1_000;
      if (isDropped) {
        async.command(Verb.DROP, Map.of());
      } else {
        async.loseDisk();
      }
      async.time = 0;
      async.put("a");
      async.get("", "a");
      async.put("b");
      async.restart();
      async.get("", "a");
      async.assertViolatedBy(Guarantee.NO_GOING_BACK, () -> async.get(""));
    }
  }
}
