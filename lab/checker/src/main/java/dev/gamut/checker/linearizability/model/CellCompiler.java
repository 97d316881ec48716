package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.linearizability.model.CellOperation.Transition;
import dev.gamut.checker.linearizability.model.CellSpecification.Verb;
import dev.gamut.checker.linearizability.problem.CheckOptions;
import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns the operations on one cell into a [LinearizationProblem]: numbers values and versions,
/// leaves out what cannot matter, and hands the rest to [CellAnalysis] before the machine is built.
final class CellCompiler {
  private final Map<String, Verb> verbs;
  private final CheckOptions options;
  private final CellNames names = new CellNames();
  private final List<CellOperation> cells = new ArrayList<>();

  private CellCompiler(Map<String, Verb> verbs, CheckOptions options) {
    this.verbs = verbs;
    this.options = options;
  }

  static LinearizationProblem compile(
      Map<String, Verb> verbs, List<Operation> operations, CheckOptions options) {
    CellCompiler compiler = new CellCompiler(verbs, options);
    for (int i = 0; i < operations.size(); i++) {
      compiler.read(i, operations.get(i));
    }
    return compiler.build();
  }

  private LinearizationProblem build() {
    Set<Integer> doubtful = new CellVersions(cells, names).bind();
    VersionedWrites versioned = new VersionedWrites(cells, names);
    List<CellOperation> kept = new CellAnalysis(cells, names).run();
    ValueInterner<Transition> transitions = new ValueInterner<>();
    LinearizationProblem.Builder problem = new LinearizationProblem.Builder();
    for (CellOperation cell : kept) {
      problem.add(cell.from, cell.call, cell.deadline, transitions.of(cell.transition()));
    }
    problem.versionOrder(versioned.order(kept));
    return problem.build(
        doubtful.isEmpty()
            ? new CellMachine(names, transitions.all)
            : new OpenVersionMachine(names, transitions.all, doubtful));
  }

  private void read(int from, Operation operation) {
    Verb verb = Objects.requireNonNull(verbs.get(operation.function()));
    boolean failed = operation.outcome() == RecordedOutcome.FAIL;
    if (failed && !(verb.conditional() && FailedConditionSemantics.condition(operation, options))) {
      return;
    }
    if (verb == Verb.READ && !seen(operation)) {
      return;
    }
    CellOperation cell =
        new CellOperation(from, operation.invocation().event(), operation.deadline());
    fill(cell, verb, operation);
    if (cell.writes
        && cell.value != CellOperation.ABSENT
        && operation.completion().version() != null) {
      cell.version = version(operation.completion().version());
    }
    if (failed) {
      cell.writes = false;
      cell.negated = true;
    }
    cells.add(cell);
  }

  private boolean seen(Operation operation) {
    if (operation.outcome() != RecordedOutcome.OK
        || operation.completion().value() == UnrecordedValue.UNSAID) {
      return false;
    }
    return operation.completion().value() != null
        || options.nilReads() == CheckOptions.NilReads.ABSENT;
  }

  private void fill(CellOperation cell, Verb verb, Operation operation) {
    Object argument = operation.argument();
    switch (verb) {
      case READ -> fillRead(cell, operation);
      case WRITE -> write(cell, value(argument));
      case DELETE -> write(cell, CellOperation.ABSENT);
      case COMPARE_AND_SET -> {
        cell.wantedValue = value(part(argument, 0));
        write(cell, value(part(argument, 1)));
      }
      case WRITE_IF_ABSENT -> {
        cell.wantedValue = CellOperation.ABSENT;
        write(cell, value(argument));
      }
      case WRITE_IF_VERSION -> {
        cell.wantedVersion = version(part(argument, 0));
        write(cell, value(part(argument, 1)));
      }
      case DELETE_IF_VERSION -> {
        cell.wantedVersion = version(argument);
        write(cell, CellOperation.ABSENT);
      }
      case ACQUIRE -> {
        cell.wantedValue = CellOperation.ABSENT;
        write(cell, value("locked"));
      }
      case RELEASE -> {
        cell.wantedValue = value("locked");
        write(cell, CellOperation.ABSENT);
      }
    }
  }

  private void fillRead(CellOperation cell, Operation operation) {
    cell.wantedValue = value(operation.completion().value());
    if (cell.wantedValue != CellOperation.ABSENT && operation.completion().version() != null) {
      cell.wantedVersion = version(operation.completion().version());
    }
  }

  private static @Nullable Object part(@Nullable Object pair, int index) {
    return ((List<?>) Objects.requireNonNull(pair)).get(index);
  }

  private static void write(CellOperation cell, int value) {
    cell.writes = true;
    cell.value = value;
  }

  private int value(@Nullable Object value) {
    return value == null ? CellOperation.ABSENT : names.value(value);
  }

  private int version(@Nullable Object version) {
    return names.version(version == null ? UnrecordedValue.UNSAID : version);
  }
}
