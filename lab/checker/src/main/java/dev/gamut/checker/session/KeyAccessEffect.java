package dev.gamut.checker.session;

import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.problem.CheckOptions.NilReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an operation on a key saw there, and what it put there. Null is nothing;
/// [UnrecordedValue#UNSAID] is neither read nor written.
///
/// @param seenVersion the version that it saw, or null where the history does not say
/// @param version the version that it wrote, or null where the history does not say
record KeyAccessEffect(
    @Nullable Object seen,
    @Nullable Object seenVersion,
    @Nullable Object written,
    @Nullable Object version) {
  private static final UnrecordedValue NO = UnrecordedValue.UNSAID;
  private static final KeyAccessEffect NONE = new KeyAccessEffect(NO, null, NO, null);

  boolean reads() {
    return seen != UnrecordedValue.UNSAID || seenVersion != null;
  }

  boolean writes() {
    return written != UnrecordedValue.UNSAID;
  }

  /// Failed operations have no effect, and say nothing here.
  static KeyAccessEffect of(Operation operation, NilReads nilReads) throws HistoryFormatException {
    Object argument = operation.argument();
    Object version = operation.completion().version();
    return switch (operation.function()) {
      case "read", "get" -> read(operation, nilReads);
      case "write", "put" -> new KeyAccessEffect(NO, null, argument, version);
      case "delete" -> new KeyAccessEffect(NO, null, null, null);
      case "put-if-absent" -> new KeyAccessEffect(null, null, argument, version);
      case "cas" -> new KeyAccessEffect(part(operation, 0), null, part(operation, 1), version);
      case "put-if-version" -> {
        Object expected = part(operation, 0);
        yield new KeyAccessEffect(
            expected == null ? null : NO, expected, part(operation, 1), version);
      }
      case "delete-if-version" -> new KeyAccessEffect(NO, argument, null, null);
      default ->
          throw new HistoryFormatException(
              operation.invocation().line(),
              operation.function()
                  + " can be checked only with --level linearizable; the other levels"
                  + " support only reads and writes of whole values (for append, see"
                  + " --model list-append)");
    };
  }

  private static KeyAccessEffect read(Operation operation, NilReads nilReads) {
    Object value = operation.completion().value();
    boolean unknown = value == null && nilReads == NilReads.UNKNOWN;
    return operation.outcome() != RecordedOutcome.OK || unknown
        ? NONE
        : new KeyAccessEffect(value, operation.completion().version(), NO, null);
  }

  private static @Nullable Object part(Operation operation, int index)
      throws HistoryFormatException {
    if (operation.argument() instanceof List<?> pair && pair.size() == 2) {
      return pair.get(index);
    }
    throw new HistoryFormatException(
        operation.invocation().line(), operation.function() + " has no pair of values");
  }
}
