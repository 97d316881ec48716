package dev.gamut.contract.history;

import java.util.List;

/// All calls on one table, under any of its names, in the order in which they started.
public record TableHistory(String name, Settings settings, List<Exchange> calls) {
  /// The prefix of the keys that hold counters.
  public static final String COUNTER_PREFIX = "c";

  /// The name of the global index, if the table has one.
  public static final String GLOBAL_INDEX = "global";
}
