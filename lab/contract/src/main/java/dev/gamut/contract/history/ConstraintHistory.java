package dev.gamut.contract.history;

import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.Request;
import java.util.List;

/// The calls of a constraint test, in the order in which they started.
///
/// @param commands the table, and the commands and backups that concern it or its indexes
/// @param calls the calls on its documents and indexes
/// @param finalStart when the load and the faults had ended, and the cluster had converged
public record ConstraintHistory(
    TableCallHistory commands,
    List<DocumentCall> calls,
    long finalStart,
    ContractEnvironment environment) {
  /// The number of consecutive slots that a booking occupies.
  public static final int BOOKING_SLOTS = 2;

  /// Returns whether the only writes of a group are bookings and their cancellations.
  public static boolean hasBookings(int group) {
    return group % 4 == 2;
  }

  /// Returns the commands that may have dropped an index.
  public List<ContractExchange> drops(ContractIndex index) {
    return commands.calls().stream()
        .filter(call -> call.mayHaveRun(Request.Verb.DROP_INDEX))
        .filter(call -> call.option("name").equals(index.label()))
        .toList();
  }
}
