package dev.gamut.contract.check;

import dev.gamut.checker.history.History;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Searches for a linearization of one key, which also covers contradictions among concurrent
/// calls.
final class OrderRules {
  private static final long STEPS_MAX = 1_000_000;

  private OrderRules() {}

  static void check(
      List<ContractAccess> accesses, ExpectedVisibility views, ContractFindings findings) {
    WriteResolutionPolicy policy = views.policyUntil(ContractEnvironment.NEVER);
    boolean isOrdered =
        policy == WriteResolutionPolicy.ORDERED
            || views.writes.stream().allMatch(ContractAccess::isConditional);
    boolean isRegister =
        views.writes.stream()
            .allMatch(
                write ->
                    write.kind != ContractAccess.Kind.DROP
                        && write.earliestExpiry > ContractEnvironment.NEVER / 2);
    if (!isOrdered || !isRegister || views.writes.isEmpty()) {
      return;
    }
    List<ContractAccess> operations =
        accesses.stream()
            .filter(
                each ->
                    each.mayHaveWritten()
                        || (each.showsValues()
                            && ((policy == WriteResolutionPolicy.ORDERED
                                    && views.demand(each).isFinal())
                                || each.receiptLevel().equals("linearizable"))))
            .toList();
    if (!LinearizabilityChecker.check(history(operations), Model.ITEM, Limits.ofSteps(STEPS_MAX))
        .violated()
        .isEmpty()) {
      ContractAccess last = operations.getLast();
      findings.violated(
          List.of(Guarantee.LINEARIZABILITY),
          "the calls have no linearization",
          last.item.key(),
          last.call,
          operations.stream().flatMap(each -> each.attempts.stream()).toList());
    }
  }

  private static History history(List<ContractAccess> operations) {
    TreeMap<Long, ContractAccess> events = new TreeMap<>();
    for (ContractAccess operation : operations) {
      events.put(operation.start, operation);
      if (operation.isOk()) {
        events.put(operation.end, operation);
      }
    }
    History.Builder history = History.builder();
    Map<ContractAccess, History.Pending> invoked = new HashMap<>();
    events.forEach(
        (time, operation) -> {
          History.Pending pending = invoked.get(operation);
          if (pending == null) {
            invoked.put(operation, invoke(history, invoked.size(), operation));
          } else {
            pending.ok(valueOf(operation), time);
          }
        });
    return history.build();
  }

  private static History.Pending invoke(
      History.Builder history, int process, ContractAccess operation) {
    if (operation.kind == ContractAccess.Kind.READ) {
      return history.invoke(process, operation.start, null, "get", null);
    }
    String value = operation.hasValue() ? operation.value() : null;
    List<ContractResult.Value> old = ReturnedValueRules.oldValues(operation);
    if (old != null) {
      String expected = old.isEmpty() ? null : old.getFirst().text();
      return history.invoke(process, operation.start, null, "cas", Arrays.asList(expected, value));
    }
    if (operation.guard() == Request.Guard.ABSENT
        || (operation.guard().isComparison() && operation.basis != null)) {
      return history.invoke(
          process, operation.start, null, "cas", Arrays.asList(valueOf(operation.basis), value));
    }
    return history.invoke(process, operation.start, null, value == null ? "delete" : "put", value);
  }

  private static @Nullable String valueOf(@Nullable ContractAccess read) {
    return read == null || read.returned.isEmpty() ? null : read.returned.iterator().next().value();
  }
}
