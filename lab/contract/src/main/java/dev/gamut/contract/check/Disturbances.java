package dev.gamut.contract.check;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import java.util.stream.Stream;

/// Finds the events that can explain a permitted but degraded result.
record Disturbances(Timeline timeline) {
  /// Returns whether the history lists every such event. Only a simulated contract run, which also
  /// knows its round trip, has no other administrators and no unrecorded delays.
  boolean areKnown() {
    return timeline.environment.roundTripNanos().isPresent();
  }

  boolean hasFaultBefore(Exchange call) {
    return timeline.environment.hasFault(-Environment.NEVER, call.end());
  }

  /// Returns whether the replicas, their quorums or their formats may have changed before a call
  /// ended. Clients cannot tell when such a change is complete.
  boolean isReconfiguredBefore(Exchange call) {
    return timeline.environment.faults().stream()
            .filter(each -> each.fromNanos() < call.end())
            .map(Fault::kind)
            .anyMatch(kind -> kind == Fault.Kind.MAINTENANCE || kind == Fault.Kind.DISK_LOSS)
        || timeline.commands.stream()
            .filter(each -> each.start() < call.end() && each.start() != call.start())
            .anyMatch(Disturbances::reconfigures);
  }

  private static boolean reconfigures(Exchange command) {
    return command.requests(Verb.MOVE, Verb.REBUILD, Verb.MIGRATE)
        || (command.requests(Verb.ALTER)
            && Stream.of("replicas", "readQuorum", "writeQuorum")
                .anyMatch(option -> !command.option(option).isEmpty()));
  }

  /// Returns whether the table may have been altered or replaced in or just before an interval.
  boolean isRedefined(long start, long end) {
    return timeline.ranDuring(
        start - Environment.RECOVERY_NANOS,
        end,
        Verb.ALTER,
        Verb.MIGRATE,
        Verb.DROP,
        Verb.RENAME,
        Verb.RESTORE);
  }
}
