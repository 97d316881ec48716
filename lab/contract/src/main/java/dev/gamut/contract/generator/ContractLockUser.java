package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.Map;

/// Acquires, holds and releases or abandons a lock. The calls are recorded with those of a table.
record ContractLockUser(ScratchTable table, String lock, int permits, ContractRandomChoices draws) {
  private static final long LEASE_MILLIS = 5_000;
  private static final long WAIT_MILLIS = 20_000;
  private static final long HOLD_NANOS_MAX = 2_000_000_000L;

  void run() {
    if (draws.chance(0.1)) {
      command(Request.Verb.ABANDON_LOCK);
    } else {
      hold();
    }
  }

  void hold() {
    ContractExchange grant =
        table.call(
            draws.pick(table.target.drivers()),
            new Request.Acquire(lock, LEASE_MILLIS, WAIT_MILLIS, permits),
            0,
            null);
    if (grant.result().isOk()) {
      table.target.sleep(draws.between(1, HOLD_NANOS_MAX));
      command(Request.Verb.LIST_WAITERS);
      if (new RequestVariantGenerator(table, draws).chance(0.15)) {
        table.callAny(
            new Request.Command(
                "",
                Request.Verb.REVOKE_LOCK,
                Map.of("lock", lock, "token", grant.result().token())),
            draws);
        table.target.sleep(draws.between(1, HOLD_NANOS_MAX));
      }
      table.call(
          table.driverOf(grant), new Request.Release(lock, grant.result().token()), 0, grant);
    }
  }

  private void command(Request.Verb verb) {
    table.callAny(
        new Request.Command(
            "",
            verb,
            Map.of(
                "lock",
                lock,
                "permits",
                "" + permits,
                "leaseMillis",
                "" + LEASE_MILLIS,
                "number",
                "" + draws.nextLong())),
        draws);
  }
}
