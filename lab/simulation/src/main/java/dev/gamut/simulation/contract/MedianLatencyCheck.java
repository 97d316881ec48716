package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.TableCallHistory;

/// Checks that a typical request for one key waits only for the network and the disks. Retries hide
/// a message that is never sent, because their timeouts are far below the limit of guarantee 30.
record MedianLatencyCheck(TableCallHistory history, ContractEnvironment environment) {
  private static final int CALLS_MIN = 20;
  private static final int ROUND_TRIPS_MAX = 8;
  private static final long PROCESSING_NANOS_MAX = 50_000_000;

  void check() {
    check(Request.Read.class);
    check(Request.Write.class);
  }

  private void check(Class<? extends Request> type) {
    long[] nanos =
        history.calls().stream()
            .filter(call -> type.isInstance(call.request()) && call.keys().size() == 1)
            .filter(call -> call.result().isOk())
            .filter(call -> !environment.hasFault(-ContractEnvironment.NEVER, call.end()))
            .mapToLong(call -> call.end() - call.start())
            .sorted()
            .toArray();
    if (nanos.length >= CALLS_MIN) {
      long roundTripNanos = environment.roundTripNanos().orElseThrow();
      long medianNanos = nanos[nanos.length / 2];
      Invariant.check(
          medianNanos <= PROCESSING_NANOS_MAX + ROUND_TRIPS_MAX * roundTripNanos,
          "without faults, the median %s took %d ms, at round trips of %d ms",
          type.getSimpleName(),
          medianNanos / 1_000_000,
          roundTripNanos / 1_000_000);
    }
  }
}
