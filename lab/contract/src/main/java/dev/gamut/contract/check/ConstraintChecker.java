package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.DocumentResult.Row;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.DocumentCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Checks range reads, synchronous indexes and unique indexes (guarantees 31 to 33), using only
/// what clients observed.
///
/// The operations on each group of documents must have a serial order in which the [DocumentModel]
/// explains every result, including each reported duplicate. The other rules cover bookings,
/// retries, builds, rejections and availability.
public final class ConstraintChecker {
  private final ConstraintHistory history;
  private final ConstraintFindings findings;

  private ConstraintChecker(ConstraintHistory history) {
    this.history = history;
    findings = new ConstraintFindings(history);
  }

  /// Returns the violations and coverage of a history.
  public static ContractReport check(ConstraintHistory history) {
    ConstraintChecker checker = new ConstraintChecker(history);
    // Guarantee 26: a write has two copies.
    if (history.environment().lostDisks() < 2) {
      checker.checkAll();
    }
    return checker.findings.report();
  }

  private void checkAll() {
    ConstraintAvailability availability = new ConstraintAvailability(history, findings);
    Map<Long, DocumentResult> outcomes = new HashMap<>();
    Set<Integer> groups = new TreeSet<>();
    for (DocumentCall call : history.calls()) {
      if (call.request() instanceof Operation operation) {
        groups.add(operation.group());
        availability.check(call, operation);
        checkBookings(call, operation);
        checkRetry(call, operation, outcomes);
        checkDuplicate(call);
        count(call, operation);
      } else {
        availability.checkCommand(call);
      }
    }
    groups.forEach(this::checkOrder);
    checkBuild(ContractIndex.SYNCHRONOUS, Guarantee.SYNCHRONOUS_INDEXES);
    checkBuild(ContractIndex.UNIQUE, Guarantee.UNIQUE_INDEXES);
  }

  private void checkOrder(int group) {
    List<DocumentStep> steps = new DocumentSteps(history, group).all();
    if (steps.isEmpty()) {
      return;
    }
    long skewNanos = history.environment().skewNanos();
    var search = new SerialOrderSearch(steps, new DocumentModel(skewNanos, true));
    SerialOrderSearch.Verdict verdict = search.run();
    findings.count("groups." + Text.label(verdict));
    if (verdict != SerialOrderSearch.Verdict.IMPOSSIBLE) {
      return;
    }
    DocumentStep stuck = search.stuck();
    boolean isOtherwisePossible =
        new SerialOrderSearch(steps, new DocumentModel(skewNanos, false)).run()
            == SerialOrderSearch.Verdict.FOUND;
    Guarantee guarantee = Guarantee.UNIQUE_INDEXES;
    String message = "a duplicate was accepted, or one was reported that did not exist";
    if (!isOtherwisePossible) {
      guarantee =
          stuck.effect() instanceof DocumentStep.Executes step && queriesRows(step.operation())
              ? Guarantee.SYNCHRONOUS_INDEXES
              : Guarantee.RANGE_READS;
      message = "no serial order explains the results";
    }
    findings.violated(guarantee, message, group, stuck.end(), stuck.description());
  }

  static boolean queriesRows(Operation operation) {
    return operation.reads().stream()
        .anyMatch(range -> range.index() != null && range.index() != ContractIndex.LOCAL);
  }

  private void checkBookings(DocumentCall call, Operation operation) {
    if (!ConstraintHistory.hasBookings(operation.group())
        || operation.form() == Form.READ
        || !call.result().isOk()) {
      return;
    }
    for (List<Row> rows : call.result().reads()) {
      int[] slots = rows.stream().mapToInt(row -> row.document().slot()).sorted().toArray();
      findings.require(
          IntStream.range(1, slots.length)
              .allMatch(i -> slots[i] - slots[i - 1] >= ConstraintHistory.BOOKING_SLOTS),
          Guarantee.RANGE_READS,
          "two bookings overlap",
          call);
    }
  }

  private void checkRetry(
      DocumentCall call, Operation operation, Map<Long, DocumentResult> outcomes) {
    DocumentResult result = call.result();
    Request.Attempt attempt = operation.attempt();
    DocumentResult first =
        attempt != null && result.isEvaluated()
            ? outcomes.putIfAbsent(attempt.sequence(), result)
            : null;
    if (first != null) {
      findings.coveredIf(first.isDuplicate(), ContractCoverageCase.DUPLICATE_RETRIED);
      findings.require(
          first.status() == result.status() && first.existingKey().equals(result.existingKey()),
          Guarantee.EXACTLY_ONCE,
          "a retry received a different response",
          call);
    }
  }

  /// Only an index that may exist can reject a write (guarantee 23).
  private void checkDuplicate(DocumentCall call) {
    if (!call.result().isDuplicate()
        && call.result().items().stream().noneMatch(DocumentResult::isDuplicate)) {
      return;
    }
    boolean isRetry = ((Operation) call.request()).attempt() != null;
    long dropped =
        history.drops(ContractIndex.UNIQUE).stream()
            .filter(drop -> drop.result().token().equals(ContractResult.ALL_NODES))
            .mapToLong(ContractExchange::end)
            .filter(end -> end < call.start() && !isRetry)
            .max()
            .orElse(-1);
    findings.require(
        history.calls().stream()
            .filter(each -> each.creates(ContractIndex.UNIQUE))
            .anyMatch(each -> dropped < each.start() && each.start() < call.end()),
        Guarantee.UNIQUE_INDEXES,
        "a duplicate was rejected without a unique index",
        call);
  }

  /// After the faults, the generator repairs duplicates and polls until it gives up.
  private void checkBuild(ContractIndex index, Guarantee guarantee) {
    List<DocumentCall> polls =
        history.calls().stream()
            .filter(
                call ->
                    call.request() instanceof DocumentRequest.DescribeIndex described
                        && described.index() == index)
            .toList();
    findings.coveredIf(
        polls.stream().anyMatch(call -> call.reports(index, DocumentResult.CONFLICTS)),
        ContractCoverageCase.BUILD_WITH_DUPLICATES);
    if (!polls.isEmpty() && polls.getLast().start() > history.finalStart()) {
      DocumentCall last = polls.getLast();
      findings.require(
          last.reports(index, DocumentResult.READY), guarantee, "a build did not finish", last);
    }
  }

  private void count(DocumentCall call, Operation operation) {
    DocumentResult result = call.result();
    findings.count("constraints." + Text.label(result.status()));
    if (!result.isOk()) {
      return;
    }
    findings.count(ContractReport.SUCCEEDED);
    if (queriesRows(operation)) {
      findings.exercised(Guarantee.SYNCHRONOUS_INDEXES);
    }
    if (operation.form() == Form.READ) {
      return;
    }
    for (DocumentRange range : operation.ranges()) {
      findings.exercised(Guarantee.RANGE_READS);
      findings.count("ranges." + Text.label(range.kind()));
      findings.coveredIf(
          range.isDescending() && range.isMarkedOnly() && range.limit() > 0,
          ContractCoverageCase.SELECTIVE_RANGE_READ);
    }
    findings.coveredIf(operation.form() == Form.BOOKING, ContractCoverageCase.BOOKING);
    findings.coveredIf(
        operation.deleted() != null,
        operation.form() == Form.COMMIT
            ? ContractCoverageCase.RANGE_DELETE_BY_SERVER
            : ContractCoverageCase.RANGE_DELETE_BY_CLIENT);
    for (ContractExchange command : history.commands().calls()) {
      if (queriesRows(operation) && command.result().isOk() && command.end() < call.start()) {
        findings.coveredIf(
            command.requests(Request.Verb.MIGRATE), ContractCoverageCase.MIGRATED_INDEX);
        findings.coveredIf(
            command.requests(Request.Verb.RESTORE), ContractCoverageCase.RESTORED_INDEX);
      }
    }
  }
}
