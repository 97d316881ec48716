package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.model.AppendKeyMachine.Transition;
import dev.gamut.checker.linearizability.model.ObservedStrings.Prefix;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes a problem of the operations on a key that is appended to.
final class AppendKeyCompiler {
  private final List<Operation> operations;
  private final CheckOptions options;
  private final AppendValueEncoding code;
  private final List<AppendKeyOperation> steps = new ArrayList<>();

  private AppendKeyCompiler(List<Operation> operations, CheckOptions options) {
    this.operations = operations;
    this.options = options;
    List<@Nullable Object> values = new ArrayList<>();
    List<Object> appended = new ArrayList<>();
    for (Operation operation : operations) {
      switch (operation.function()) {
        case "append" -> appended.add(Objects.requireNonNullElse(operation.argument(), ""));
        case "get" -> {
          if (looks(operation)) {
            values.add(operation.completion().value());
          }
        }
        case "cas" -> values.addAll((List<?>) Objects.requireNonNull(operation.argument()));
        default -> values.add(operation.argument());
      }
    }
    code = new AppendValueEncoding(values, appended);
  }

  static LinearizationProblem compile(List<Operation> operations, CheckOptions options) {
    return new AppendKeyCompiler(operations, options).run();
  }

  private LinearizationProblem run() {
    for (int i = 0; i < operations.size(); i++) {
      AppendKeyOperation step = step(i, operations.get(i));
      if (step != null) {
        steps.add(step);
      }
    }
    boolean refuses = steps.stream().anyMatch(each -> each.kind == AppendKeyOperation.Kind.REFUSE);
    ObservedStrings sights =
        new ObservedStrings(
            steps.stream()
                .filter(each -> each.wants() || each.kind == AppendKeyOperation.Kind.REFUSE)
                .map(each -> each.wanted)
                .toList());
    new AppendKeyAnalysis(steps, sights).run();
    ValueInterner<Transition> transitions = new ValueInterner<>();
    LinearizationProblem.Builder problem = new LinearizationProblem.Builder();
    for (AppendKeyOperation step : steps) {
      Transition transition = transition(step, sights);
      // What nobody sees need not have happened, unless it is why a condition did not hold.
      boolean unnoticed = step.optional() && !transition.outcome().isSeen() && changes(transition);
      if (!unnoticed || refuses) {
        problem.add(step.from, step.call, step.deadline, transitions.of(transition));
      }
    }
    return problem.build(new AppendKeyMachine(sights, transitions.all), this::tell);
  }

  private static boolean changes(Transition transition) {
    return transition.kind() == AppendKeyOperation.Kind.PUT
        || transition.kind() == AppendKeyOperation.Kind.SWAP;
  }

  private static Transition transition(AppendKeyOperation step, ObservedStrings sights) {
    Prefix wanted = step.impossible ? ObservedStrings.NOWHERE : sights.of(step.wanted);
    return switch (step.kind) {
      case SEE -> new Transition(step.kind, wanted, ObservedStrings.NOWHERE, "");
      case REFUSE -> new Transition(step.kind, wanted, ObservedStrings.NOWHERE, "");
      case PUT -> new Transition(step.kind, ObservedStrings.NOWHERE, sights.of(step.value), "");
      case SWAP -> new Transition(step.kind, wanted, sights.of(step.value), "");
      case APPEND -> append(step, sights);
    };
  }

  /// An append whose outcome nobody can see is a put of just that; one that can have happened
  /// behind one string only is a swap of it.
  private static Transition append(AppendKeyOperation step, ObservedStrings sights) {
    Prefix nowhere = ObservedStrings.NOWHERE;
    if (step.unseen) {
      return new Transition(AppendKeyOperation.Kind.PUT, nowhere, nowhere, "");
    }
    Prefix after = step.onlyAfter;
    return after.isSeen()
        ? new Transition(AppendKeyOperation.Kind.SWAP, after, sights.extend(after, step.value), "")
        : new Transition(AppendKeyOperation.Kind.APPEND, nowhere, nowhere, step.value);
  }

  private @Nullable AppendKeyOperation step(int from, Operation operation) {
    Object argument = operation.argument();
    AppendKeyOperation.Kind kind =
        switch (operation.function()) {
          case "get" -> AppendKeyOperation.Kind.SEE;
          case "append" -> AppendKeyOperation.Kind.APPEND;
          case "cas", "put-if-absent" -> AppendKeyOperation.Kind.SWAP;
          default -> AppendKeyOperation.Kind.PUT;
        };
    if (operation.outcome() == RecordedOutcome.FAIL) {
      boolean says =
          kind == AppendKeyOperation.Kind.SWAP
              && FailedConditionSemantics.condition(operation, options);
      kind = AppendKeyOperation.Kind.REFUSE;
      if (!says) {
        return null;
      }
    }
    String wanted =
        switch (operation.function()) {
          case "get" -> looks(operation) ? code.value(operation.completion().value()) : null;
          case "cas" -> code.value(part(argument, 0));
          default -> "";
        };
    String value =
        switch (operation.function()) {
          case "append" -> added(argument);
          case "put", "put-if-absent" -> code.value(argument);
          case "cas" -> code.value(part(argument, 1));
          default -> "";
        };
    if (wanted == null || (kind == AppendKeyOperation.Kind.APPEND && value.isEmpty())) {
      return null;
    }
    int call = operation.invocation().event();
    return new AppendKeyOperation(from, call, operation.deadline(), kind, wanted, value);
  }

  private String added(@Nullable Object argument) {
    return argument == null ? "" : code.appended(argument);
  }

  private boolean looks(Operation operation) {
    Object value = operation.completion().value();
    boolean unknown = options.nilReads() == CheckOptions.NilReads.UNKNOWN && value == null;
    return operation.outcome() == RecordedOutcome.OK && value != UnrecordedValue.UNSAID && !unknown;
  }

  private static @Nullable Object part(@Nullable Object pair, int index) {
    return ((List<?>) Objects.requireNonNull(pair)).get(index);
  }

  /// What the key held after each of some operations, the whole of it.
  private List<String> tell(List<Integer> order) {
    Map<Integer, AppendKeyOperation> byPlace = new HashMap<>();
    steps.forEach(each -> byPlace.put(each.from, each));
    StringBuilder held = new StringBuilder();
    List<String> states = new ArrayList<>();
    for (int each : order) {
      AppendKeyOperation step = Objects.requireNonNull(byPlace.get(each));
      if (step.replaces()) {
        held.setLength(0);
      }
      if (step.replaces() || step.kind == AppendKeyOperation.Kind.APPEND) {
        held.append(step.value);
      }
      states.add(code.show(held));
    }
    return states;
  }
}
