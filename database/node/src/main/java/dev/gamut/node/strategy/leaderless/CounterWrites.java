package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.CounterTotal;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import java.util.List;

/// Extracts the amount from an update of a counter table. [dev.gamut.wire.RequestRules] rejects all
/// other updates.
final class CounterWrites {
  private CounterWrites() {}

  static Value amount(Operation.Update update) {
    List<DocumentChange.Step> steps = update.change().steps();
    if (steps.getFirst() instanceof DocumentChange.Add add) {
      return CounterTotal.amount(add.amount());
    }
    throw new IllegalStateException("refused before: " + update);
  }
}
