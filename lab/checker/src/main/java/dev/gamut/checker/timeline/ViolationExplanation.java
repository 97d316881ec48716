package dev.gamut.checker.timeline;

import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryValueText;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Why a history of one value is wrong, in a sentence: *read returned 1, but write 2 had finished
/// before it began*.
///
/// An operation that saw a value needs a write of it that had begun, and that nothing had replaced
/// for certain: no other write that began after the first one had finished, and had finished
/// itself, or been seen, before the operation began. Most wrong histories break this rule; those
/// that break only longer ones, and objects of other kinds, have no sentence.
public final class ViolationExplanation {
  private static final int BEFORE_ALL = -1;

  private final List<Write> writes = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();

  /// How many writes there are of a value.
  private final Map<@Nullable Object, Integer> counts = new HashMap<>();

  /// Who saw a value.
  private final Map<@Nullable Object, List<Operation>> readers = new HashMap<>();

  /// @param by the event by which it had certainly taken effect
  /// @param seenBy who saw its value by then, before it had finished itself; null for nobody
  private record Write(
      @Nullable Operation operation,
      @Nullable Object value,
      int call,
      int by,
      @Nullable Operation seenBy) {}

  private ViolationExplanation(KeyCheckResult key, History history) {
    for (Operation each : history.operations()) {
      if (Objects.equals(each.key(), key.key())) {
        operations.add(each);
      }
    }
    writes.add(new Write(null, null, BEFORE_ALL, BEFORE_ALL, null));
    for (Operation each : operations) {
      if (changes(each) && each.outcome() != RecordedOutcome.FAIL) {
        writes.add(
            new Write(each, written(each), each.invocation().event(), each.deadline(), null));
      }
    }
    writes.forEach(write -> counts.merge(write.value(), 1, Integer::sum));
    for (Operation each : operations) {
      if (each.outcome() == RecordedOutcome.OK) {
        readers.computeIfAbsent(seen(each), _ -> new ArrayList<>()).add(each);
      }
    }
    writes.replaceAll(this::noticed);
  }

  /// The sentence for a key that is not linearizable; null when no short one is true.
  public static @Nullable String of(KeyCheckResult key, History history) {
    Operation stuck = key.stuck();
    if (stuck == null) {
      return null;
    }
    ViolationExplanation rule = new ViolationExplanation(key, history);
    if (!rule.operations.stream().allMatch(ViolationExplanation::isOfOneValue)) {
      return null;
    }
    String sentence = rule.broken(stuck);
    for (Operation each : rule.operations) {
      boolean tells = seen(each) != null && each.deadline() < stuck.deadline();
      if (sentence == null && tells) {
        sentence = rule.broken(each);
      }
    }
    return sentence;
  }

  private @Nullable String broken(Operation by) {
    Object seen = seen(by);
    if (seen == UnrecordedValue.UNSAID || by.outcome() != RecordedOutcome.OK) {
      return null;
    }
    String replaced = null;
    for (Write write : writes) {
      if (Objects.equals(write.value(), seen) && write.call() < by.deadline()) {
        Write later = replacement(write, by);
        if (later == null) {
          return null;
        }
        replaced = told(by, seen) + ", but " + finished(later) + " before it began" + since(write);
      }
    }
    return replaced == null ? told(by, seen) + ", which was never written" : replaced;
  }

  /// What came after a write for certain, and before an operation began.
  private @Nullable Write replacement(Write write, Operation before) {
    for (Write other : writes) {
      if (other.call() > write.by()
          && other.by() < before.invocation().event()
          && !Objects.equals(other.value(), write.value())) {
        return other;
      }
    }
    return null;
  }

  private static String since(Write write) {
    Operation first = write.operation();
    return first == null ? "" : ", and " + name(first) + " before that";
  }

  private static String finished(Write write) {
    Operation by = write.seenBy();
    return by == null
        ? name(Objects.requireNonNull(write.operation())) + " had finished"
        : told(by, write.value()).replaceFirst(" (returned|found) ", " had $1 ");
  }

  /// What only one operation can have written had been by the time when it was first seen.
  private Write noticed(Write write) {
    if (write.value() == null || counts.getOrDefault(write.value(), 0) != 1) {
      return write;
    }
    Write earliest = write;
    for (Operation each : readers.getOrDefault(write.value(), List.of())) {
      if (each.deadline() < earliest.by() && each.deadline() > write.call()) {
        earliest = new Write(write.operation(), write.value(), write.call(), each.deadline(), each);
      }
    }
    return earliest;
  }

  private static boolean isOfOneValue(Operation operation) {
    return switch (operation.function()) {
      case "read", "get" -> !(operation.completion().value() instanceof List<?>);
      case "write",
          "put",
          "delete",
          "cas",
          "put-if-absent",
          "put-if-version",
          "delete-if-version" ->
          true;
      default -> false;
    };
  }

  private static boolean changes(Operation operation) {
    return !operation.function().equals("read") && !operation.function().equals("get");
  }

  private static @Nullable Object written(Operation operation) {
    return switch (operation.function()) {
      case "cas", "put-if-version" -> part(operation, 1);
      case "delete", "delete-if-version" -> null;
      default -> operation.argument();
    };
  }

  /// What an operation found there, [UnrecordedValue#UNSAID] when it does not say.
  private static @Nullable Object seen(Operation operation) {
    return switch (operation.function()) {
      case "read", "get" -> operation.completion().value();
      case "cas" -> part(operation, 0);
      case "put-if-absent" -> null;
      default -> UnrecordedValue.UNSAID;
    };
  }

  private static @Nullable Object part(Operation operation, int index) {
    return operation.argument() instanceof List<?> pair && pair.size() == 2
        ? pair.get(index)
        : UnrecordedValue.UNSAID;
  }

  private static String told(Operation operation, @Nullable Object seen) {
    String what = seen == null ? "nothing" : HistoryValueText.show(seen);
    return changes(operation)
        ? name(operation) + " found " + what
        : operation.function() + " returned " + what;
  }

  private static String name(Operation operation) {
    Object argument = operation.argument();
    return operation.function() + (argument == null ? "" : " " + HistoryValueText.show(argument));
  }
}
