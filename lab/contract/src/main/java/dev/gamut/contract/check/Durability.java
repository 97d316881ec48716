package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.List;
import java.util.stream.Stream;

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
    if (timeline.table.mayHaveBeenAsync()) {
      // The disk can have had the only record of what an earlier failover lost (27).
      return environment.faults().getFirst().fromNanos();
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

  /// Returns whether a call on a convergent table may reach only replicas that replaced others.
  boolean mayHaveOnlyNewReplicas(Exchange call) {
    long replaced =
        timeline.commands.stream()
                .filter(
                    each ->
                        each.start() < call.end()
                            && each.mayHaveRun(Request.Verb.MOVE, Request.Verb.REBUILD))
                .count()
            + Stream.of(Fault.Kind.DISK_LOSS, Fault.Kind.MAINTENANCE)
                .flatMap(kind -> environment.faults(kind).stream())
                .filter(fault -> fault.fromNanos() < call.end())
                .mapToInt(fault -> fault.nodes().size())
                .sum();
    boolean hasFault = !environment.affecting(call).isEmpty();
    return timeline.settings(-Environment.NEVER, call.end()).stream()
        .anyMatch(each -> !each.isOrdered() && replaced >= awaited(each, hasFault));
  }

  /// During a fault, a read must not wait for more replicas than its level needs (30).
  private static int awaited(Settings table, boolean hasFault) {
    if (!hasFault) {
      return table.replicas();
    }
    return Demand.isStrong(table.strategyLevel()) ? table.readQuorum() : 1;
  }
}
