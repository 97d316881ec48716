package dev.gamut.simulation.workload.contract;

import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.node.statemachine.ReplicaLimits;

/// Identifies the failures that the limits of a run explain. The contract checker assumes the
/// limits of a server, and accepts every report of overload (guarantee 30).
record LimitFailures(ReplicaLimits limits, boolean isOrdered) {

  /// Returns the call with `OVERLOADED` for an explained failure. Any other overload becomes
  /// `UNAVAILABLE`, which is a violation once the faults and the load have ended.
  ContractExchange classify(ContractExchange call) {
    return new ContractExchange(
        call.driver(),
        call.node(),
        call.session(),
        call.request(),
        call.result().mapStatus(reported -> status(call, reported)),
        call.start(),
        call.end(),
        call.basis());
  }

  private ContractStatus status(ContractExchange call, ContractStatus reported) {
    return switch (reported) {
      case OVERLOADED -> ContractStatus.UNAVAILABLE;
      case GONE -> mayLoseChanges() ? ContractStatus.OVERLOADED : reported;
      case REJECTED -> exceedsLoweredLimit(call) ? ContractStatus.OVERLOADED : reported;
      default -> reported;
    };
  }

  /// Guarantee 21 permits `changes_gone` on any ordered table.
  private boolean mayLoseChanges() {
    return isOrdered || limits.changesBytes() < ReplicaLimits.DEFAULT.changesBytes();
  }

  private boolean exceedsLoweredLimit(ContractExchange call) {
    ReplicaLimits usual = ReplicaLimits.DEFAULT;
    String message = call.result().message();
    boolean limitsBytes =
        limits.transactionBytes() < usual.transactionBytes()
            || limits.replacedBytes() < usual.replacedBytes();
    boolean limitsWrites = limits.unfinishedWrites() < usual.unfinishedWrites();
    return call.request() instanceof Request.Write write
        && write.form() == Request.Form.TRANSACTION
        && ((limitsBytes && message.contains("bytes in one partition"))
            || (limitsWrites && message.contains("too many unfinished writes")));
  }
}
