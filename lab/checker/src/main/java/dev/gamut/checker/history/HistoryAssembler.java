package dev.gamut.checker.history;

import dev.gamut.base.Text;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Puts the lines of a file together to operations, and refuses what cannot be a history.
final class HistoryAssembler {
  /// One line of a history, in Jepsen's words.
  ///
  /// @param value [UnrecordedValue#UNSAID] when the line has none
  record Event(
      int line,
      int process,
      String type,
      String function,
      @Nullable Object value,
      @Nullable Object key,
      @Nullable Object version,
      @Nullable Object error,
      long nanos) {}

  private final boolean independent;
  private final History.Builder builder = History.builder();

  /// @param independent whether values are Jepsen's independent tuples `[key value]`
  HistoryAssembler(boolean independent) {
    this.independent = independent;
  }

  /// Adds what a map tells of. A process that is no number is no client, like Jepsen's nemesis.
  ///
  /// @param named how the notation writes a name: the keys are such, and the words for types and
  ///   functions
  void add(int line, Map<?, ?> fields, Function<String, Object> named)
      throws HistoryFormatException {
    Object value = named.apply("value");
    if (fields.get(named.apply("process")) == null) {
      throw new HistoryFormatException(line, "the operation has no " + named.apply("process"));
    }
    if (fields.get(named.apply("process")) instanceof Long process) {
      add(
          new Event(
              line,
              process(line, process),
              word(line, fields.get(named.apply("type")), named.apply("type")),
              word(line, fields.get(named.apply("f")), named.apply("f")),
              fields.containsKey(value) ? fields.get(value) : UnrecordedValue.UNSAID,
              fields.get(named.apply("key")),
              fields.get(named.apply("version")),
              fields.get(named.apply("error")),
              fields.get(named.apply("time")) instanceof Number nanos ? nanos.longValue() : 0));
    }
  }

  static int process(int line, long process) throws HistoryFormatException {
    if (process < 0 || process > Integer.MAX_VALUE) {
      throw new HistoryFormatException(line, process + " is not a valid process number");
    }
    return (int) process;
  }

  /// @param field a name as the notation writes it
  static String word(int line, @Nullable Object word, Object field) throws HistoryFormatException {
    boolean isKeyword = field instanceof EdnKeyword;
    if (isKeyword && word instanceof EdnKeyword keyword) {
      return keyword.name();
    }
    if (!isKeyword && word instanceof String text) {
      return text;
    }
    String kind = isKeyword ? "keyword" : "string";
    throw new HistoryFormatException(
        line,
        word == null || word instanceof EdnReader.End
            ? "the operation has no " + field
            : field + " is " + HistoryValueText.show(word) + ", not a " + kind);
  }

  void add(Event event) throws HistoryFormatException {
    switch (event.type()) {
      case "invoke" -> invoke(event);
      case "ok" -> complete(event, RecordedOutcome.OK);
      case "fail" -> complete(event, RecordedOutcome.FAIL);
      case "info" -> complete(event, RecordedOutcome.INFO);
      default ->
          throw fault(event, "the type is " + event.type() + ", not invoke, ok, fail or info");
    }
  }

  History history() {
    return builder.build();
  }

  private void invoke(Event event) throws HistoryFormatException {
    History.Pending open = builder.openOf(event.process());
    if (open != null) {
      throw fault(
          event,
          Text.format(
              "process %d invokes %s while its %s on line %d has not completed",
              event.process(),
              event.function(),
              open.operation().function(),
              open.operation().invocation().line()));
    }
    Object key = event.key();
    Object value = event.value() == UnrecordedValue.UNSAID ? null : event.value();
    if (independent) {
      key = part(event, 0);
      value = part(event, 1);
    }
    builder.begin(
        event.process(),
        key,
        event.function(),
        value,
        new Operation.Invocation(builder.nextEvent(), event.nanos(), event.line()));
  }

  private void complete(Event event, RecordedOutcome outcome) throws HistoryFormatException {
    History.Pending open = builder.openOf(event.process());
    if (open == null) {
      throw fault(
          event,
          Text.format(
              "process %d completes %s without having invoked it",
              event.process(), event.function()));
    }
    if (!open.operation().function().equals(event.function())) {
      throw fault(
          event,
          Text.format(
              "process %d completes %s but invoked %s on line %d",
              event.process(),
              event.function(),
              open.operation().function(),
              open.operation().invocation().line()));
    }
    open.end(
        outcome, result(event, outcome), event.version(), error(event, outcome), event.nanos());
  }

  private @Nullable Object result(Event event, RecordedOutcome outcome)
      throws HistoryFormatException {
    if (outcome != RecordedOutcome.OK || event.value() == UnrecordedValue.UNSAID) {
      return UnrecordedValue.UNSAID;
    }
    return independent ? part(event, 1) : event.value();
  }

  /// Older histories give the reason in place of the value.
  private static @Nullable Object error(Event event, RecordedOutcome outcome) {
    boolean reason = outcome != RecordedOutcome.OK && event.value() instanceof EdnKeyword;
    return event.error() == null && reason ? event.value() : event.error();
  }

  private static @Nullable Object part(Event event, int index) throws HistoryFormatException {
    if (event.value() instanceof List<?> pair && pair.size() == 2) {
      return pair.get(index);
    }
    throw fault(event, "the value is not an independent tuple [key value]");
  }

  private static HistoryFormatException fault(Event event, String reason) {
    return new HistoryFormatException(event.line(), reason);
  }
}
