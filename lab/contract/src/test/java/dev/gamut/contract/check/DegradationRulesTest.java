package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DegradationRulesTest {
  @Test
  void aWeakReceiptNeedsAViewThatExceedsTheWriteQuorum() {
    Script script = simulated("strategy=leaderless");
    script.restart();
    script.version = "1";
    script.use("n1", "eventual");
    script.quorum = 1;
    script.delete();
    script.quorum = 0;
    script.assertViolatedBy(Guarantee.HONEST_SUCCESS, script::delete);
  }

  @Test
  void aSessionTokenExplainsTheWeakReceiptOfAConditionalWrite() {
    Script script = simulated("strategy=leaderless");
    script.restart();
    script.use("n1", "eventual");
    putIfAbsent(script, "a", "token");
    script.assertViolatedBy(Guarantee.HONEST_SUCCESS, () -> putIfAbsent(script, "b", null));
  }

  @Test
  void aRetryMayFailOnlyIfTheTableCanHaveForgottenIt() {
    Script script = simulated("strategy=leaderless");
    putAndFailRetry(script, 1, 60_000);
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> putAndFailRetry(script, 2, 1_000));
  }

  @Test
  void aCommandReachesAllNodesWithoutAFault() {
    Script script = simulated();
    Request grant = new Request.Command("t", Request.Verb.GRANT, Map.of());
    script.assertViolatedBy(
        Guarantee.SETTINGS, () -> script.add(grant, ContractResult.confirmed(List.of("n2")), null));
  }

  @Test
  void aValidCommandIsNotRejected() {
    Script script = simulated();
    script.status = ContractStatus.REJECTED;
    script.assertViolatedBy(
        Guarantee.AVAILABILITY, () -> script.command(Request.Verb.DROP, Map.of()));
  }

  private static void putIfAbsent(Script script, String key, @Nullable String session) {
    script.key = key;
    var put = new Request.Mutation(key, Request.Action.PUT, key, Request.Guard.ABSENT, "", 0);
    script.add(
        new Request.Write("t", Request.Form.SINGLE, List.of(put), 0, session, null),
        ContractResult.ok(List.of(script.item("")), ""),
        null);
  }

  private static void putAndFailRetry(Script script, long sequence, long ageMillis) {
    script.attempt = new Request.Attempt("client", sequence, 0);
    script.put("v" + sequence);
    script.time += ageMillis;
    script.attempt = new Request.Attempt("client", sequence, ageMillis);
    script.status = ContractStatus.UNKNOWN;
    script.put("v" + sequence);
  }

  private static Script simulated(String... options) {
    Script script = new Script(options);
    script.roundTripNanos = OptionalLong.of(1_000_000);
    return script;
  }
}
