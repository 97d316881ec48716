package dev.gamut.checker.history;

import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import org.jspecify.annotations.Nullable;

/// One operation of one process, from its invocation to its completion.
///
/// @param index its place among the operations of the history, by invocation
/// @param process who invoked it; a process has one operation open at a time
/// @param key the object it is about, or null in a history of a single object
/// @param function what it does, in the words of the model: `read`, `write`, `cas`, …
/// @param argument what it was invoked with
public record Operation(
    int index,
    int process,
    @Nullable Object key,
    String function,
    @Nullable Object argument,
    Invocation invocation,
    OperationCompletion completion) {

  /// The beginning of an operation.
  ///
  /// @param event its place among all events of the history
  /// @param nanos when it began, for people only: the order is that of the events
  /// @param line the line of the file it was read from; 0 for a recorded history
  public record Invocation(int event, long nanos, int line) {}

  /// The process of what was there before the history began.
  public static final int INITIAL = -1;

  /// What an object held before the history began, as the operation that would have brought it.
  public record Initial(@Nullable Object key, String function, @Nullable Object argument) {}

  /// The same with another end.
  public Operation ending(OperationCompletion end) {
    return new Operation(index, process, key, function, argument, invocation, end);
  }

  /// The same with other operations and events before it.
  Operation later(int operations, int events) {
    int end = completion.event();
    return new Operation(
        index + operations,
        process,
        key,
        function,
        argument,
        new Invocation(invocation.event() + events, invocation.nanos(), invocation.line()),
        new OperationCompletion(
            completion.outcome(),
            completion.value(),
            completion.version(),
            completion.error(),
            end == OperationCompletion.NEVER ? end : end + events,
            completion.nanos()));
  }

  public RecordedOutcome outcome() {
    return completion.outcome();
  }

  /// The event by which this operation has certainly taken effect, if it ever does: that of its
  /// completion, or [OperationCompletion#NEVER] when it is indeterminate, whenever its client gave
  /// up.
  public int deadline() {
    return outcome() == RecordedOutcome.INFO ? OperationCompletion.NEVER : completion.event();
  }

  /// For people: `3: cas [1 2] → fail`.
  public String describe() {
    StringBuilder text = new StringBuilder(48);
    text.append(process == INITIAL ? "initially" : process).append(": ").append(function);
    if (argument != null) {
      text.append(' ').append(HistoryValueText.show(argument));
    }
    if (process == INITIAL) {
      return text.toString();
    }
    text.append(" → ").append(outcome().word());
    if (outcome() == RecordedOutcome.OK && completion.value() != UnrecordedValue.UNSAID) {
      text.append(' ').append(HistoryValueText.show(completion.value()));
    }
    if (completion.version() != null) {
      text.append(" @").append(HistoryValueText.show(completion.version()));
    }
    if (completion.error() != null) {
      text.append(" (").append(HistoryValueText.show(completion.error())).append(')');
    }
    return text.toString();
  }
}
