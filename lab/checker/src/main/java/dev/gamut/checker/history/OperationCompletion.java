package dev.gamut.checker.history;

import org.jspecify.annotations.Nullable;

/// The end of an operation.
///
/// @param value what it returned; [UnrecordedValue#UNSAID] when the history does not say
/// @param version the version that it wrote or saw, or null when the history does not say
/// @param error why it failed or is unknown, or null
/// @param event its place among all events of the history; [#NEVER] when nothing was recorded
/// @param nanos when it ended, for people only: the order is that of the events
public record OperationCompletion(
    RecordedOutcome outcome,
    @Nullable Object value,
    @Nullable Object version,
    @Nullable Object error,
    int event,
    long nanos) {
  /// Later than every event.
  public static final int NEVER = Integer.MAX_VALUE;

  /// The end of an operation of which no end was recorded.
  public static final OperationCompletion MISSING =
      new OperationCompletion(
          RecordedOutcome.INFO, UnrecordedValue.UNSAID, null, null, NEVER, Long.MAX_VALUE);

  /// How an operation ended, in Jepsen's words.
  public enum RecordedOutcome {
    /// It took effect between its beginning and its end.
    OK,
    /// It did not take effect and never will.
    FAIL,
    /// Nobody knows: it may have taken effect, may do so at any later time, or never.
    INFO;

    /// The word of the field for this outcome, in lower case.
    public String word() {
      return switch (this) {
        case OK -> "ok";
        case FAIL -> "fail";
        case INFO -> "info";
      };
    }
  }
}
