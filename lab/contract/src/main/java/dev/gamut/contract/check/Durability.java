package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.List;

/// Decides what lost disks and replaced replicas can have destroyed (guarantee 26).
record Durability(Timeline timeline, Environment environment) {
  /// Returns whether data can be missing by the end of a call.
  boolean isExceeded(Exchange call) {
    return protectedUntil(call) < call.end();
  }

  /// Returns the time from which a write can be lost, because the run loses as many disks as it
  /// required copies (trade-off 5).
  long protectedUntil(Exchange call) {
    List<Fault> losses = environment.faults(Fault.Kind.DISK_LOSS);
    if (losses.isEmpty()) {
      return Environment.NEVER;
    }

    int copies =
        timeline.settings(call.start(), Environment.NEVER).stream()
            .mapToInt(Settings::writeQuorum)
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
        ? Environment.NEVER
        : losses.getFirst().fromNanos();
  }

  /// Returns whether a failover may have lost a write (27), and a drop, a restore or a lost disk
  /// may have destroyed the report of that.
  boolean mayBeLostWithoutReport(Access write) {
    return write.isOk()
        && !write.isConditional()
        && timeline.mayBe(write.call, Settings::isAsync)
        && environment.hasFault(
            write.start - Environment.RECOVERY_NANOS, write.end + Environment.CONVERGENCE_NANOS)
        && (!environment.faults(Fault.Kind.DISK_LOSS).isEmpty()
            || timeline.ranDuring(
                write.start, Environment.NEVER, Request.Verb.DROP, Request.Verb.RESTORE));
  }

  /// A replica counts as emptied until its rebuild has finished. A rebuild after the loss does not
  /// count, because no command may destroy the last copy.
  private boolean isRebuildBefore(Exchange command, Fault loss) {
    return command.mayHaveRun(Request.Verb.REBUILD)
        && command.start() < loss.fromNanos()
        && loss.fromNanos() < environment.afterQuiet(command.end(), Environment.CONVERGENCE_NANOS);
  }

  /// Returns whether a lost disk may have destroyed a convergent write in an interval. A write is
  /// not protected before its acknowledgment.
  boolean mayBeDiscarded(Access write, long start, long end) {
    long from = Math.max(start, write.start);
    boolean isProtected = write.isOk() && protectedUntil(write.call) >= end;
    return !timeline.mustBe(write.call, Settings::isOrdered)
        && environment.faults(Fault.Kind.DISK_LOSS).stream()
            .anyMatch(
                loss ->
                    isProtected
                        ? from <= loss.fromNanos() && loss.fromNanos() <= write.end
                        : loss.overlaps(from, end));
  }
}
