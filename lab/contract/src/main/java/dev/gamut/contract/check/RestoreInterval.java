package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The time between two restores of a table. A restored value is not unique in the whole history,
/// but is within an era. A forced drop is a restore without items, because exempt nodes can serve
/// the former table alongside the next one (24).
///
/// @param opening the restore that starts the era, or null for the first one
/// @param closing the restore that may have ended the era, or null for the last one
record RestoreInterval(
    TableSettingsTimeline timeline,
    @Nullable ContractExchange opening,
    @Nullable ContractExchange closing) {
  static List<RestoreInterval> of(TableSettingsTimeline timeline) {
    List<RestoreInterval> eras = new ArrayList<>();
    ContractExchange opening = null;
    for (ContractExchange command : timeline.commands) {
      if (command.mayHaveRun(Request.Verb.RESTORE)
          || (command.requests(Request.Verb.DROP) && command.mayHaveUsedForce())) {
        eras.add(new RestoreInterval(timeline, opening, command));
        opening = command;
      }
    }
    eras.add(new RestoreInterval(timeline, opening, null));
    return eras;
  }

  /// Returns whether an access was certainly served by this era's table.
  boolean contains(ContractAccess access) {
    return contains(access.attempts.getFirst()) && contains(access.call);
  }

  boolean contains(ContractExchange call) {
    return (opening == null || timeline.governsName(opening, call))
        && (closing == null || call.end() < closing.start());
  }

  /// Returns whether a write can have been applied to this era's table. A retry can reach an exempt
  /// node although the first attempt went to the next table.
  boolean mayContain(ContractAccess write) {
    return (opening == null || opening.start() < write.end || mayBeRepeated(write, opening))
        && write.attempts.stream().anyMatch(this::mayPrecedeEnd);
  }

  /// Trade-off 5: if all copies of a write were lost before a restore, so was its operation ID. A
  /// later retry without an age is then indistinguishable from a new write.
  private boolean mayBeRepeated(ContractAccess write, ContractExchange restore) {
    return timeline.durability().protectedUntil(write.call) < restore.end()
        && write.attempts.stream()
            .anyMatch(
                retry ->
                    restore.start() < retry.end()
                        && retry.request() instanceof Request.Write sent
                        && sent.attempt() instanceof Request.Attempt(_, _, long age)
                        && age < 0);
  }

  /// Returns whether a read can have been served by this era's table.
  boolean mayContain(ContractExchange read) {
    return (opening == null || opening.start() < read.end()) && mayPrecedeEnd(read);
  }

  private boolean mayPrecedeEnd(ContractExchange call) {
    return closing == null || !timeline.governsName(closing, call);
  }
}
