package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.List;

/// Decides what lost disks and replaced replicas can have destroyed (guarantee 26).
record PermittedDataLoss(TableSettingsTimeline timeline, ContractEnvironment environment) {
  /// Returns whether data can be missing by the end of a call.
  boolean isExceeded(ContractExchange call) {
    return protectedUntil(call) < call.end();
  }

  /// Returns the time from which a write can be lost, because the run loses as many disks as it
  /// required copies (trade-off 5).
  long protectedUntil(ContractExchange call) {
    List<ContractFault> losses = environment.faults(ContractFault.Kind.DISK_LOSS);
    if (losses.isEmpty()) {
      return ContractEnvironment.NEVER;
    }

    int copies =
        timeline.settings(call.start(), ContractEnvironment.NEVER).stream()
            .mapToInt(ContractTableSettings::writeQuorum)
            .min()
            .orElseThrow();
    if (call.request() instanceof Request.Write write && write.quorum() > 0) {
      copies = Math.min(copies, write.quorum());
    }
    long emptied =
        timeline.commands.stream()
            .filter(each -> losses.stream().anyMatch(loss -> isRebuildBefore(each, loss)))
            .count();
    return environment.lostDisks() + emptied < copies
        ? ContractEnvironment.NEVER
        : losses.getFirst().fromNanos();
  }

  /// Returns whether a failover may have lost a write (27), and a drop, a restore or a lost disk
  /// may have destroyed the report of that.
  boolean mayBeLostWithoutReport(ContractAccess write) {
    return write.isOk()
        && !write.isConditional()
        && timeline.mayBe(write.call, ContractTableSettings::isAsync)
        && environment.hasFault(
            write.start - ContractEnvironment.RECOVERY_NANOS,
            write.end + ContractEnvironment.CONVERGENCE_NANOS)
        && (!environment.faults(ContractFault.Kind.DISK_LOSS).isEmpty()
            || timeline.ranDuring(
                write.start, ContractEnvironment.NEVER, Request.Verb.DROP, Request.Verb.RESTORE));
  }

  /// A replica counts as emptied until its rebuild has finished. A rebuild after the loss does not
  /// count, because no command may destroy the last copy.
  private boolean isRebuildBefore(ContractExchange command, ContractFault loss) {
    return command.mayHaveRun(Request.Verb.REBUILD)
        && command.start() < loss.fromNanos()
        && loss.fromNanos()
            < environment.afterQuiet(command.end(), ContractEnvironment.CONVERGENCE_NANOS);
  }

  /// Returns whether a lost disk may have destroyed a convergent write in an interval. A write is
  /// not protected before its acknowledgment.
  boolean mayBeDiscarded(ContractAccess write, long start, long end) {
    long from = Math.max(start, write.start);
    boolean isProtected = write.isOk() && protectedUntil(write.call) >= end;
    return !timeline.mustBe(write.call, ContractTableSettings::isOrdered)
        && environment.faults(ContractFault.Kind.DISK_LOSS).stream()
            .anyMatch(
                loss ->
                    isProtected
                        ? from <= loss.fromNanos() && loss.fromNanos() <= write.end
                        : loss.overlaps(from, end));
  }
}
