package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import java.util.stream.Stream;

/// Finds the events that can explain a permitted but degraded result.
record DegradationCauses(TableSettingsTimeline timeline) {
  /// Returns whether the history lists every such event. Only a simulated contract run, which also
  /// knows its round trip, has no other administrators and no unrecorded delays.
  boolean areKnown() {
    return timeline.environment.roundTripNanos().isPresent();
  }

  boolean hasFaultBefore(ContractExchange call) {
    return timeline.environment.hasFault(-ContractEnvironment.NEVER, call.end());
  }

  /// Returns whether the replicas, their quorums or their formats may have changed before a call
  /// ended. Clients cannot tell when such a change is complete.
  boolean isReconfiguredBefore(ContractExchange call) {
    return timeline.environment.faults().stream()
            .filter(each -> each.fromNanos() < call.end())
            .map(ContractFault::kind)
            .anyMatch(
                kind ->
                    kind == ContractFault.Kind.MAINTENANCE || kind == ContractFault.Kind.DISK_LOSS)
        || timeline.commands.stream()
            .filter(each -> each.start() < call.end() && each.start() != call.start())
            .anyMatch(DegradationCauses::reconfigures);
  }

  private static boolean reconfigures(ContractExchange command) {
    return command.requests(Verb.MOVE, Verb.REBUILD, Verb.MIGRATE)
        || (command.requests(Verb.ALTER)
            && Stream.of("replicas", "readQuorum", "writeQuorum")
                .anyMatch(option -> !command.option(option).isEmpty()));
  }

  /// Returns whether the table may have been altered or replaced in or just before an interval.
  boolean isRedefined(long start, long end) {
    return timeline.ranDuring(
        start - ContractEnvironment.RECOVERY_NANOS,
        end,
        Verb.ALTER,
        Verb.MIGRATE,
        Verb.DROP,
        Verb.RENAME,
        Verb.RESTORE);
  }
}
