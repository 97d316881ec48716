package dev.gamut.checker.timeline;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import java.util.List;
import java.util.TreeMap;

/// The events of a few operations in their order, one a column, so that what took long is drawn no
/// wider than what happened meanwhile.
public final class TimelineColumns {
  private final TreeMap<Integer, Integer> byEvent = new TreeMap<>();

  public TimelineColumns(List<Operation> operations) {
    for (Operation each : operations) {
      byEvent.put(each.invocation().event(), 0);
      if (each.completion().event() != OperationCompletion.NEVER) {
        byEvent.put(each.completion().event(), 0);
      }
    }
    int next = 0;
    for (var each : byEvent.entrySet()) {
      each.setValue(next++);
    }
  }

  public int count() {
    return byEvent.size();
  }

  public int from(Operation operation) {
    return at(operation.invocation().event());
  }

  int at(int event) {
    return byEvent.getOrDefault(event, 0);
  }

  /// The number of columns when no end was recorded.
  public int to(Operation operation) {
    return byEvent.getOrDefault(operation.completion().event(), byEvent.size());
  }
}
