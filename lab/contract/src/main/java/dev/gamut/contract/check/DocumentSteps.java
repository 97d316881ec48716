package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.DocumentResult.Row;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.DocumentCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts the calls that concern one group into the steps that must have a serial order.
record DocumentSteps(ConstraintHistory history, int group) {
  /// Returns the steps in the order in which they start.
  List<DocumentStep> all() {
    List<DocumentStep> steps = new ArrayList<>();
    Map<Long, List<DocumentCall>> attempts = new TreeMap<>();
    for (DocumentCall call : history.calls()) {
      if (call.request() instanceof Operation operation && call.uses(group)) {
        if (operation.attempt() instanceof Request.Attempt(_, long sequence, _)) {
          attempts.computeIfAbsent(sequence, _ -> new ArrayList<>()).add(call);
        } else {
          addOperation(operation, call, call.start(), steps);
        }
      } else if (call.reports(
          ContractIndex.UNIQUE, DocumentResult.CONFLICTS, DocumentResult.READY)) {
        addState(call, steps);
      }
    }
    attempts.values().forEach(each -> addAttempts(each, steps));
    for (ContractExchange drop : history.drops(ContractIndex.UNIQUE)) {
      steps.add(at(drop.start(), new DocumentStep.Enforces(false), "the unique index is dropped"));
    }
    history.commands().calls().forEach(command -> addRestore(command, steps));
    steps.sort(Comparator.comparingLong(DocumentStep::start));
    return steps;
  }

  private static DocumentStep at(long time, DocumentStep.Effect effect, String description) {
    return new DocumentStep(effect, time, time, Text.format("%.4f %s", time / 1e9, description));
  }

  /// All attempts with one operation ID are one write (guarantee 2).
  private void addAttempts(List<DocumentCall> attempts, List<DocumentStep> steps) {
    Stream.concat(
            attempts.stream().filter(each -> each.result().isEvaluated()),
            attempts.stream().filter(each -> each.result().status() == ContractStatus.UNKNOWN))
        .findFirst()
        .ifPresent(
            call ->
                addOperation((Operation) call.request(), call, attempts.getFirst().start(), steps));
  }

  private void addOperation(
      Operation operation, DocumentCall call, long start, List<DocumentStep> steps) {
    if (operation.form() != Form.BATCH) {
      add(operation, call.result(), call, start, steps);
      return;
    }
    for (int i = 0; i < operation.writes().size(); i++) {
      add(
          Operation.writing(operation.table(), Form.WRITE, operation.writes().subList(i, i + 1)),
          call.result().items().isEmpty() ? call.result() : call.result().items().get(i),
          call,
          start,
          steps);
    }
  }

  private void add(
      Operation operation,
      DocumentResult result,
      DocumentCall call,
      long start,
      List<DocumentStep> steps) {
    if (result.isEvaluated()
        || (result.status() == ContractStatus.UNKNOWN && operation.mayWrite())) {
      boolean isQuery =
          operation.form() == Form.READ && operation.reads().getFirst().index() != null;
      steps.add(
          new DocumentStep(
              new DocumentStep.Executes(operation, result, isQuery ? changing(call) : Set.of()),
              start,
              result.isEvaluated() ? call.end() : ContractEnvironment.NEVER,
              call.toString()));
    }
  }

  /// Returns the keys that may change during a query, which is not a snapshot (trade-off 7).
  private Set<String> changing(DocumentCall query) {
    Set<String> written = new HashSet<>();
    Set<String> changing = new HashSet<>();
    boolean deletesRange = false;
    for (DocumentCall call : history.calls()) {
      if (call.request() instanceof Operation other && call.uses(group)) {
        List<String> keys = other.writes().stream().map(DocumentRequest.Write::key).toList();
        written.addAll(keys);
        if (call.start() < query.end() && query.start() < settled(call)) {
          changing.addAll(keys);
          deletesRange |= other.deleted() != null;
        }
      }
    }
    return deletesRange ? written : changing;
  }

  private long settled(DocumentCall call) {
    return call.result().isEvaluated()
            && call.result().items().stream().allMatch(DocumentResult::isEvaluated)
        ? call.end()
        : history.environment().afterQuiet(call.end(), ContractEnvironment.CONVERGENCE_NANOS);
  }

  private void addState(DocumentCall call, List<DocumentStep> steps) {
    steps.add(at(call.end(), new DocumentStep.Enforces(true), "the unique index is built"));
    if (call.reports(ContractIndex.UNIQUE, DocumentResult.READY)) {
      steps.add(at(call.end(), new DocumentStep.BecomesReady(), "the unique index is ready"));
    }
    for (List<Row> rows : call.result().reads()) {
      if (ContractDocument.groupOf(rows.getFirst().key()) == group) {
        String text = Text.format("%.4f the build reports %s", call.end() / 1e9, rows);
        steps.add(new DocumentStep(new DocumentStep.Reports(rows), call.start(), call.end(), text));
      }
    }
  }

  private void addRestore(ContractExchange command, List<DocumentStep> steps) {
    ContractExchange backup = command.basis();
    if (backup == null || !command.result().isOk()) {
      return;
    }
    List<Row> rows =
        backup.result().items().stream()
            .filter(item -> ContractDocument.groupOf(item.key()) == group)
            .map(
                item ->
                    new Row(item.key(), ContractDocument.parse(item.values().getFirst().text())))
            .toList();
    Set<String> expiring =
        history.calls().stream()
            .filter(call -> call.uses(group))
            .flatMap(call -> ((Operation) call.request()).writes().stream())
            .filter(write -> write.ttlMillis() > 0)
            .map(DocumentRequest.Write::key)
            .collect(Collectors.toSet());
    steps.add(at(command.end(), new DocumentStep.Restores(rows, expiring), "restored " + rows));
  }
}
