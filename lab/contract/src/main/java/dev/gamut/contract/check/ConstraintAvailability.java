package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.DocumentCall;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that the calls of a constraint test fail only for a cause (guarantees 30 to 33). A write
/// that changes index entries also needs the partitions of the indexes, and other writes do not.
record ConstraintAvailability(ConstraintHistory history, ConstraintFindings findings) {
  private static final long RECOVERY_NANOS = ContractEnvironment.RECOVERY_NANOS;

  /// With such round trips, all workers can take several turns within one deadline. A call that
  /// still fails because of contention has starved.
  private static final long SHORT_ROUND_TRIP_NANOS = 10_000_000;

  void check(DocumentCall call, Operation operation) {
    DocumentResult result =
        call.result().items().stream()
            .filter(item -> !item.isEvaluated())
            .findFirst()
            .orElse(call.result());
    switch (result.status()) {
      case OK, CONDITION_FAILED, UNAVAILABLE, UNKNOWN, CONFLICT, OVERLOADED ->
          checkServed(call, operation, result);
      default ->
          findings.require(
              mayLackRelease(call)
                  || operation.reads().stream().anyMatch(range -> mayLack(range.index(), call)),
              Guarantee.AVAILABILITY,
              "a valid request was rejected",
              call);
    }
  }

  void checkCommand(DocumentCall call) {
    if (call.request() instanceof DocumentRequest.CreateIndex && faults(call).isEmpty()) {
      findings.require(
          call.result().isOk() || mayLackRelease(call) || mayBeMigrating(call),
          Guarantee.AVAILABILITY,
          "an index could not be created without a fault",
          call);
    }
  }

  private boolean mayBeMigrating(DocumentCall call) {
    return history.commands().calls().stream()
        .filter(each -> each.requests(Request.Verb.MIGRATE, Request.Verb.RESTORE))
        .anyMatch(each -> each.start() < call.end() && !each.result().isOk());
  }

  private boolean mayLackRelease(DocumentCall call) {
    return history.environment().faults(ContractFault.Kind.MAINTENANCE).stream()
        .filter(fault -> fault.nodes().isEmpty())
        .anyMatch(
            upgrade ->
                call.start() < history.environment().afterQuiet(upgrade.toNanos(), RECOVERY_NANOS));
  }

  /// Returns whether an index may not be ready during a call.
  private boolean mayLack(@Nullable ContractIndex index, DocumentCall call) {
    if (index == null) {
      return false;
    }
    long dropped =
        history.drops(index).stream()
            .mapToLong(ContractExchange::start)
            .filter(start -> start < call.end())
            .max()
            .orElse(-1);
    return history.calls().stream()
        .filter(
            each ->
                index == ContractIndex.LOCAL
                    ? each.creates(index) && each.result().isOk()
                    : each.reports(index, DocumentResult.READY))
        .noneMatch(each -> dropped < each.start() && inForce(each) < call.start());
  }

  /// Guarantee 23 exempts unreachable nodes until ten seconds after they reconnect.
  private long inForce(DocumentCall command) {
    return faults(command).isEmpty()
        ? command.end()
        : history.environment().afterQuiet(command.end(), RECOVERY_NANOS);
  }

  private void checkServed(DocumentCall call, Operation operation, DocumentResult result) {
    List<ContractFault> faults = faults(call);
    boolean isRetry = operation.attempt() instanceof Request.Attempt(_, _, long age) && age > 0;
    if (isRetry
        || result.status() == ContractStatus.OVERLOADED
        || isContended(call, operation, faults.isEmpty())
        || operation.reads().stream().anyMatch(range -> mayLack(range.index(), call))) {
      return;
    }
    if (faults.isEmpty()) {
      findings.require(
          result.isEvaluated(), Guarantee.AVAILABILITY, "a request failed without a fault", call);
      return;
    }
    UninterruptedLinks links = new UninterruptedLinks(faults);
    Set<String> nodes = history.environment().sites().keySet();
    boolean isScaled = !history.environment().faults(ContractFault.Kind.MAINTENANCE).isEmpty();
    if (!links.areKnown()
        || faults.stream().anyMatch(fault -> fault.fromNanos() > call.start() - RECOVERY_NANOS)
        || !links.reaches(call.node(), nodes, isScaled ? nodes.size() - 1 : nodes.size() / 2 + 1)
        || mayBeLocked(call)
        || !reaches(call, links, operation.table())) {
      return;
    }
    boolean reachesIndexes =
        Stream.of(ContractIndex.SYNCHRONOUS, ContractIndex.UNIQUE)
            .filter(index -> history.calls().stream().anyMatch(each -> each.creates(index)))
            .allMatch(index -> reaches(call, links, operation.table() + "." + index.label()));
    if (reachesIndexes || !mayNeedIndexes(operation)) {
      findings.coveredIf(true, ContractCoverageCase.CONSTRAINTS_DURING_FAULTS);
      findings.require(
          result.isEvaluated(),
          Guarantee.AVAILABILITY,
          "a request failed although its quorums were connected",
          call);
    }
  }

  /// A write that finds an expired document also deletes its rows.
  private boolean mayNeedIndexes(Operation operation) {
    boolean mayExpire =
        history.calls().stream()
            .filter(call -> call.uses(operation.group()))
            .flatMap(call -> ((Operation) call.request()).writes().stream())
            .anyMatch(write -> write.ttlMillis() > 0);
    return mayExpire
        || operation.deleted() != null
        || ConstraintChecker.queriesRows(operation)
        || operation.writes().stream()
            .anyMatch(
                write ->
                    write.action() != DocumentRequest.Action.SET_MARK
                        || write.guard() != Request.Guard.PRESENT);
  }

  private List<ContractFault> faults(DocumentCall call) {
    return history.environment().faults().stream()
        .filter(fault -> fault.kind() != ContractFault.Kind.MAINTENANCE)
        .filter(fault -> fault.overlaps(call.start() - RECOVERY_NANOS, call.end()))
        .toList();
  }

  /// Trade-off 12: a replica that is isolated during a cutover waits for its result.
  private boolean mayBeLocked(DocumentCall call) {
    return history.commands().calls().stream()
        .filter(each -> each.requests(Request.Verb.MIGRATE, Request.Verb.RESTORE))
        .filter(each -> each.start() < call.end())
        .anyMatch(
            each ->
                each.result().status() == ContractStatus.UNKNOWN
                    || history.environment().hasFault(each.start(), each.end() + RECOVERY_NANOS));
  }

  /// Returns whether the call reaches a majority of every replica set that a table has had.
  private boolean reaches(DocumentCall call, UninterruptedLinks links, String table) {
    List<List<String>> replicaSets =
        history.commands().calls().stream()
            .filter(each -> each.requests(Request.Verb.DESCRIBE) && each.table().equals(table))
            .flatMap(each -> each.result().items().stream())
            .map(item -> item.values().stream().map(ContractResult.Value::text).toList())
            .distinct()
            .toList();
    return !replicaSets.isEmpty()
        && replicaSets.stream()
            .allMatch(nodes -> links.reaches(call.node(), nodes, nodes.size() / 2 + 1));
  }

  /// Returns whether another call may have locked what this one needs, for long enough to fail it.
  /// A commit with an operation ID cannot be retried after a conflict.
  private boolean isContended(DocumentCall call, Operation operation, boolean isHealthy) {
    boolean isFast =
        history.environment().roundTripNanos().orElse(Long.MAX_VALUE) <= SHORT_ROUND_TRIP_NANOS;
    boolean isRetried = operation.form() != Form.COMMIT || operation.attempt() == null;
    if (isHealthy && isFast && isRetried) {
      return false;
    }
    // Building an index and removing expired documents lock keys too.
    return !isRetried
        || history.calls().stream()
            .filter(other -> !other.equals(call) && other.start() < call.end())
            .filter(other -> !(other.request() instanceof Operation) || mayMeet(operation, other))
            .anyMatch(other -> call.start() < unlocked(other));
  }

  /// A scan waits for the locked keys of any group in its bounds.
  private static boolean mayMeet(Operation operation, DocumentCall other) {
    return other.uses(operation.group())
        || operation.reads().stream()
            .anyMatch(
                range ->
                    range.kind() != DocumentRange.Kind.KEY
                        && range.kind() != DocumentRange.Kind.WITHIN);
  }

  /// Trade-off 12: participants can learn the outcome after the client, and after a fault.
  private long unlocked(DocumentCall call) {
    ContractEnvironment environment = history.environment();
    long finished = call.end() + 2 * environment.roundTripNanos().orElse(0);
    boolean isInterrupted =
        environment.faults().stream()
            .anyMatch(
                fault ->
                    call.start() - RECOVERY_NANOS < fault.fromNanos()
                        && fault.fromNanos() < finished);
    if (isInterrupted) {
      return environment.afterQuiet(finished, RECOVERY_NANOS);
    }
    return call.result().isEvaluated() ? finished : finished + RECOVERY_NANOS;
  }
}
