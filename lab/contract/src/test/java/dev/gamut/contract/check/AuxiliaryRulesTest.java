package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Calls that need a second table: transactions, locks and global queries.
final class AuxiliaryRulesTest {
  private static final String WITNESSES = AuxiliaryTable.WITNESSES.nameFor("t");

  private final Script script = new Script();

  @Test
  void aVisibleTransactionHasItsWitness() {
    transact(ContractStatus.UNKNOWN);
    readWitness();
    script.get("", "a");
    script.assertViolatedBy(Guarantee.TRANSACTIONS, this::readWitness);
  }

  @Test
  void aWitnessMakesItsTransactionVisible() {
    transact(ContractStatus.UNKNOWN);
    script.get("");
    readWitness("1");
    script.assertViolatedBy(Guarantee.TRANSACTIONS, () -> script.get(""));
  }

  @Test
  void aRejectedTransactionHasNoWitness() {
    transact(ContractStatus.UNAVAILABLE);
    script.assertViolatedBy(Guarantee.TRANSACTIONS, () -> readWitness("1"));
  }

  @Test
  void aWitnessCountsOnce() {
    transact(ContractStatus.OK);
    script.assertViolatedBy(Guarantee.TRANSACTIONS, () -> readWitness("2"));
  }

  @Test
  void aLockIsAvailableWithItsMajority() {
    assertOnlyTheMinorityMayFail(AuxiliaryTable.LOCKS, new Request.Acquire("lock", 5_000, 0));
  }

  @Test
  void aGlobalIndexIsAvailableWithItsMajority() {
    script.command(Request.Verb.CREATE_INDEX, Map.of("name", "global"));
    assertOnlyTheMinorityMayFail(
        AuxiliaryTable.GLOBAL_INDEX,
        new Request.Read("t", Request.Path.QUERY, List.of(), "global", "", 0, null));
  }

  @Test
  void anIsolatedCoordinatorBlocksOnlyTheKeysOfItsTransaction() {
    isolateAfterTransaction(0, "n1");
    failToGet("k");
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> failToGet("other"));
  }

  @Test
  void aFinishedTransactionBlocksNoKeys() {
    isolateAfterTransaction(11_000, "n1");
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> failToGet("k"));
  }

  @Test
  void aCoordinatorWithAMajorityBlocksNoKeys() {
    isolateAfterTransaction(0, "n1", "n2", "n3");
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> failToGet("k"));
  }

  private void isolateAfterTransaction(long pauseMillis, String... witnessReplicas) {
    describe(AuxiliaryTable.WITNESSES, witnessReplicas);
    transact(ContractStatus.OK);
    script.time += pauseMillis;
    script.cutFrom("n2", "n3");
    script.time += 11_000;
    script.node = "n2";
  }

  private void failToGet(String key) {
    script.key = key;
    script.status = ContractStatus.UNAVAILABLE;
    script.get("");
  }

  private void describe(AuxiliaryTable table, String... replicas) {
    script.describe("n1", "n2", "n3");
    script.add(
        new Request.Command(table.nameFor("t"), Request.Verb.DESCRIBE, Map.of()),
        ContractResult.ok(List.of(script.item(replicas)), ""),
        null);
  }

  private void assertOnlyTheMinorityMayFail(AuxiliaryTable table, Request request) {
    ContractResult failed = ContractResult.of(ContractStatus.UNAVAILABLE, "");
    describe(table, "n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.time += 11_000;
    script.add(request, failed, null);
    script.node = "n2";
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.add(request, failed, null));
  }

  private void transact(ContractStatus outcome) {
    List<Request.Mutation> puts =
        Stream.of("k", "k2")
            .map(
                key ->
                    new Request.Mutation(key, Request.Action.PUT, "a", Request.Guard.NONE, "", 0))
            .toList();
    script.restart();
    script.add(
        new Request.Write(
            "t",
            Request.Form.TRANSACTION,
            puts,
            0,
            null,
            null,
            new Request.Witness(WITNESSES, "k", true)),
        ContractResult.of(outcome, ""),
        null);
  }

  private void readWitness(String... sum) {
    script.add(
        new Request.Read(WITNESSES, Request.Path.GET, List.of("k"), "", "", 0, null),
        ContractResult.ok(List.of(script.item(sum)), ""),
        null);
  }
}
