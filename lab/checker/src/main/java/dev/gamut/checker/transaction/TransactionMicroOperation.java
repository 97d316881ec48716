package dev.gamut.checker.transaction;

import dev.gamut.checker.history.EdnKeyword;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One read, write or query of a transaction.
///
/// @param key the key, or the predicate of a query
/// @param value what was written, or read; [UnrecordedValue#UNSAID] where the read's result is not
///   known
record TransactionMicroOperation(boolean write, boolean query, Object key, @Nullable Object value) {
  /// The steps of a transaction, with what it read if it committed.
  static List<TransactionMicroOperation> of(Operation transaction, TransactionModel model)
      throws HistoryFormatException {
    Object result = transaction.completion().value();
    boolean committed =
        transaction.outcome() == RecordedOutcome.OK
            && result != null
            && result != UnrecordedValue.UNSAID;
    if (!((committed ? result : transaction.argument()) instanceof List<?> all)) {
      throw wrong(transaction, model);
    }
    List<TransactionMicroOperation> steps = new ArrayList<>(all.size());
    for (Object each : all) {
      if (!(each instanceof List<?> parts) || parts.size() != 3) {
        throw wrong(transaction, model);
      }
      Object key = parts.get(1);
      boolean query = model == TransactionModel.RW_REGISTER && word(parts.get(0)).equals("query");
      boolean write = !query && !word(parts.get(0)).equals("r");
      if (key == null || (write && !word(parts.get(0)).equals(writes(model)))) {
        throw wrong(transaction, model);
      }
      steps.add(
          new TransactionMicroOperation(
              write, query, key, write || committed ? parts.get(2) : UnrecordedValue.UNSAID));
    }
    return steps;
  }

  private static String writes(TransactionModel model) {
    return switch (model) {
      case LIST_APPEND -> "append";
      case RW_REGISTER -> "w";
    };
  }

  private static String word(@Nullable Object function) {
    return function instanceof EdnKeyword keyword ? keyword.name() : String.valueOf(function);
  }

  private static HistoryFormatException wrong(Operation transaction, TransactionModel model) {
    String form =
        switch (model) {
          case LIST_APPEND -> "[[:append :x 1] [:r :x [1]]]";
          case RW_REGISTER -> "[[:w :x 1] [:r :x 1] [:query {:from :a} [[:x 1]]]]";
        };
    return new HistoryFormatException(
        transaction.invocation().line(),
        "a " + model.word() + " transaction must have a value like " + form);
  }
}
