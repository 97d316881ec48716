package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;

/// Decides whether a retry must be as available as a first attempt. Guarantee 2 permits an error,
/// which a table needs only if it cannot determine the outcome of the earlier attempts.
record RetryAvailability(TableSettingsTimeline timeline) {
  /// Client IDs are valid for longer.
  private static final long ORDERED_AGE_NANOS_MAX = 120_000_000_000L;

  /// A convergent table remembers more, even with the simulator's lowest limits.
  private static final long CONVERGENT_AGE_NANOS_MAX = 15_000_000_000L;

  private static final int LATER_WRITES_MAX = 10;

  /// Returns whether a call is a retry whose outcome the table need not know.
  boolean mayFail(ContractExchange call) {
    ContractExchange first = timeline.earlierAttempt(call);
    return first != null && !mustBeResolved(first, call);
  }

  private boolean mustBeResolved(ContractExchange first, ContractExchange call) {
    DegradationCauses disturbances = new DegradationCauses(timeline);
    if (!disturbances.areKnown()
        || !write(first).mutations().equals(write(call).mutations())
        || disturbances.isRedefined(earliestStart(first), call.end())
        || timeline.durability().isExceeded(call)) {
      return false;
    }
    long ageNanos = call.end() - first.start();
    if (timeline.mustBe(call, each -> each.isOrdered() && !each.isAsync())) {
      // An interrupted transaction can have been aborted.
      return ageNanos < ORDERED_AGE_NANOS_MAX
          && (first.result().isOk() || write(call).form() != Request.Form.TRANSACTION);
    }
    return first.result().isOk()
        && ageNanos < CONVERGENT_AGE_NANOS_MAX
        && !disturbances.hasFaultBefore(call)
        && !disturbances.isReconfiguredBefore(call)
        && (timeline.mustBe(call, ContractTableSettings::isOrdered)
            || writesBetween(first, call) <= LATER_WRITES_MAX);
  }

  /// Nodes cannot tell when a write without an age began.
  private static long earliestStart(ContractExchange first) {
    return write(first).attempt() instanceof Request.Attempt(_, _, long age) && age < 0
        ? -ContractEnvironment.NEVER
        : first.start();
  }

  private long writesBetween(ContractExchange first, ContractExchange retry) {
    return timeline.table.calls().stream()
        .filter(each -> each.request() instanceof Request.Write)
        .filter(each -> first.start() < each.end() && each.start() < retry.end())
        .mapToLong(each -> each.keys().size())
        .sum();
  }

  private static Request.Write write(ContractExchange call) {
    return (Request.Write) call.request();
  }
}
