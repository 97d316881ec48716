package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a node may reject a put that it cannot distinguish from a retry (trade-off 13).
final class PutWithoutAgeTest {
  @Test
  void mayBeRejectedOnlyWithoutAnAge() {
    Script script = afterMove("add-wins");
    script.put("b");
    reject(script, -1);
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> reject(script, 0));
  }

  @Test
  void mayBeRejectedOnlyForTheSameKey() {
    Script script = afterMove("siblings");
    script.delete();
    reject(script, -1);
    script.key = "other";
    assertMustSucceed(script);
  }

  @Test
  void mayBeRejectedOnlyIfItsClientIdCanPredateTheReplacement() {
    Script script = afterMove("siblings");
    script.delete();
    script.time += 5_000;
    reject(script, -1);
    script.assertViolatedBy(
        Guarantee.AVAILABILITY,
        () -> {
          script.add(new Request.NewClient(), ContractResult.ok(List.of(), "new"), null);
          script.attempt = new Request.Attempt("new", 1, -1);
          script.status = ContractStatus.UNAVAILABLE;
          script.put("b");
        });
  }

  @Test
  void mayBeRejectedByAMajorityAfterAContextFromTheMinority() {
    Script script = new Script("strategy=leaderless");
    script.describe("n1", "n2", "n3");
    script.cutFrom("n2", "n3");
    script.session = 1;
    ContractExchange read = script.get("eventual");
    script.node = "n2";
    script.write(Request.Action.PUT, "b", Request.Guard.CONTEXT, "", read);
    reject(script, -1);
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> reject(script, 0));
  }

  @Test
  void mustSucceedAfterAPlainPutUnderOtherPolicies() {
    for (String policy : List.of("siblings", "last-writer-wins")) {
      Script script = afterMove(policy);
      script.put("b");
      assertMustSucceed(script);
    }
  }

  @Test
  void mustSucceedAfterADeleteUnderLastWriterWins() {
    Script script = afterMove("last-writer-wins");
    script.delete();
    assertMustSucceed(script);
  }

  @Test
  void mustSucceedIfNoSessionHasAnUnreachablePast() {
    for (int session : List.of(0, 2)) {
      Script script = afterMove("add-wins");
      script.session = session;
      script.put("b");
      script.delete();
      assertMustSucceed(script);
    }
  }

  @Test
  void mustSucceedIfTheReplacementIsUnreachable() {
    Script script = afterMove("add-wins");
    enter(script, "n3");
    script.delete();
    enter(script, "n1");
    assertMustSucceed(script);
  }

  @Test
  void mustSucceedWithoutAFaultOrAfterConvergence() {
    for (boolean hasFault : List.of(false, true)) {
      Script script = table("add-wins");
      script.put("a");
      script.delete();
      if (hasFault) {
        script.time += 31_000;
        script.cutFrom("n2", "n3");
      }
      assertMustSucceed(script);
    }
  }

  @Test
  void anAcceptedRetryMustNotRestoreAReplacedValue() {
    Script script = afterMove("add-wins");
    enter(script, "n3");
    script.delete();
    enter(script, "n1");
    script.put("b");
    enter(script, "n2");
    script.put("c");
    enter(script, "n1");
    script.session = 0;
    script.time += 11_000;
    script.attempt = new Request.Attempt("x", 1, -1);
    script.put("a");
    script.receipt = new ContractResult.Receipt("regular", "n1", 1);
    script.assertViolatedBy(Guarantee.EXACTLY_ONCE, () -> script.get("regular", "a"));
    assertEquals(ContractReport.Verdict.VIOLATED, script.check().verdict(Guarantee.ADD_WINS));
  }

  private static Script table(String policy) {
    Script script = new Script("strategy=multi-leader", "replicas=1", "conflict=" + policy);
    script.describe("n1", "n2", "n3");
    script.session = 1;
    return script;
  }

  /// A session writes through n3 and moves to the isolated n1.
  private static Script afterMove(String policy) {
    Script script = table(policy);
    script.cutFrom("n2", "n3");
    script.time += 11_000;
    enter(script, "n3");
    script.attempt = new Request.Attempt("x", 1, 0);
    script.put("a");
    enter(script, "n1");
    return script;
  }

  private static void enter(Script script, String node) {
    script.node = node;
    script.version = "1";
    script.receipt = new ContractResult.Receipt("eventual", node, 1);
  }

  private static void reject(Script script, long age) {
    script.session = 0;
    script.version = "";
    script.attempt = new Request.Attempt("x", script.time, age);
    script.status = ContractStatus.UNAVAILABLE;
    script.put("rejected at " + script.time);
  }

  private static void assertMustSucceed(Script script) {
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> reject(script, -1));
  }
}
