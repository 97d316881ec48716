package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Returns;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Histories in which a field condition or a returned value is wrong. Each value is also its
/// version.
final class ReturnedValueRulesTest {
  private final Script script = new Script();

  private void put(String value, Returns returns, String... returned) {
    Request.Mutation put =
        new Request.Mutation("k", Action.PUT, value, Guard.PRESENT, "", 0, returns);
    ContractResult.Item written =
        new ContractResult.Item(
            "k",
            ContractStatus.OK,
            List.of(new ContractResult.Value("", value)),
            "",
            null,
            List.of(returned).stream().map(text -> new ContractResult.Value(text, text)).toList());
    script.add(
        new Request.Write("t", Request.Form.SINGLE, List.of(put), 0, null, script.attempt),
        ContractResult.ok(List.of(written), ""),
        null);
  }

  @Test
  void aReplacedDocumentSatisfiesNoFieldCondition() {
    script.put("a");
    ContractExchange read = script.get("", "a");
    script.write(Action.PUT, "b", Guard.FIELDS, "a", read);
    script.assertViolatedBy(
        Guarantee.CONDITIONS, () -> script.write(Action.PUT, "c", Guard.FIELDS, "a", read));
  }

  @Test
  void anOldValueDirectlyPrecedesItsWrite() {
    script.put("a");
    put("b", Returns.OLD, "a");
    script.assertViolatedBy(Guarantee.LINEARIZABILITY, () -> put("c", Returns.OLD, "a"));
  }

  @Test
  void aWriteThatRequiresAnItemHasAnOldValue() {
    script.put("a");
    script.assertViolatedBy(Guarantee.LINEARIZABILITY, () -> put("b", Returns.OLD));
  }

  @Test
  void aNewValueIsTheOneThatWasWritten() {
    script.put("a");
    put("b", Returns.NEW, "b");
    script.assertViolatedBy(Guarantee.LINEARIZABILITY, () -> put("c", Returns.NEW, "b"));
  }

  @Test
  void aRetryReturnsTheSameValue() {
    script.put("a");
    for (int age = 0; age < 2; age++) {
      script.attempt = new Request.Attempt("client", 1, age);
      put("b", Returns.OLD, "a");
    }
    script.attempt = new Request.Attempt("client", 1, 9);
    script.assertViolatedBy(Guarantee.EXACTLY_ONCE, () -> put("b", Returns.OLD, "b"));
  }
}
