package dev.gamut.contract.history;

import dev.gamut.contract.driver.Request;
import java.util.List;
import java.util.stream.Stream;

/// All calls on one table, under any of its names, in the order in which they started.
public record TableHistory(String name, Settings settings, List<Exchange> calls) {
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

  /// Returns this history without the calls on [Auxiliary] tables.
  public TableHistory withoutAuxiliary() {
    return new TableHistory(
        name,
        settings,
        calls.stream()
            .filter(call -> Stream.of(Auxiliary.values()).noneMatch(each -> each.receives(call)))
            .toList());
  }
}
