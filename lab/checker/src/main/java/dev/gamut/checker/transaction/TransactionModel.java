package dev.gamut.checker.transaction;

import java.util.Arrays;
import java.util.List;

/// What the transactions of a history work on.
public enum TransactionModel {
  /// Lists: `[[:append :x 1] [:r :x [1]]]`. A read tells the order of all writes before it, so this
  /// finds the most.
  LIST_APPEND("list-append"),
  /// Registers: `[[:w :x 1] [:r :x 1]]`. Which write came first is only known where a transaction
  /// read one value and wrote the next. Writing nil deletes a key, and a transaction can contain
  /// predicate reads (see [QueryPredicate]).
  RW_REGISTER("rw-register");

  private final String word;

  TransactionModel(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(TransactionModel::word).toList();
  }

  /// @throws IllegalArgumentException when there is no such model
  public static TransactionModel named(String word) {
    for (TransactionModel model : values()) {
      if (model.word.equals(word)) {
        return model;
      }
    }
    throw new IllegalArgumentException(
        "unknown transaction model " + word + "; supported: " + String.join(", ", words()));
  }
}
