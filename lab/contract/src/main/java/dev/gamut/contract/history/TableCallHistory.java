package dev.gamut.contract.history;

import dev.gamut.contract.driver.Request;
import java.util.List;
import java.util.stream.Stream;

/// All calls on one table, under any of its names, in the order in which they started.
public record TableCallHistory(
    String name, ContractTableSettings settings, List<ContractExchange> calls) {
  /// The prefix of the keys that hold counters.
  public static final String COUNTER_PREFIX = "c";

  /// The name of the global index, if the table has one.
  public static final String GLOBAL_INDEX = "global";

  /// Returns whether the table may have been asynchronous at any time.
  public boolean mayHaveBeenAsync() {
    return settings.isAsync()
        || calls.stream()
            .anyMatch(
                call ->
                    call.mayHaveRun(Request.Verb.MIGRATE)
                        && call.option("acknowledge").equals("async"));
  }

  /// Returns this history without the calls on [AuxiliaryTable] tables.
  public TableCallHistory withoutAuxiliary() {
    return new TableCallHistory(
        name,
        settings,
        calls.stream()
            .filter(
                call -> Stream.of(AuxiliaryTable.values()).noneMatch(each -> each.receives(call)))
            .toList());
  }
}
