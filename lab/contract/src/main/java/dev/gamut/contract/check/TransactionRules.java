package dev.gamut.contract.check;

import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.transaction.Isolation;
import dev.gamut.checker.transaction.TransactionChecker;
import dev.gamut.checker.transaction.TransactionModel;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Searches for dependency cycles among transactions, consistent reads, single writes and
/// linearizable gets (guarantee 19). A version condition that was satisfied is a read of that
/// version.
final class TransactionRules {
  private TransactionRules() {}

  static void check(ContractAccessIndex accesses, ContractFindings findings) {
    TableSettingsTimeline timeline = accesses.era.timeline();
    Map<Long, List<ContractAccess>> events = new TreeMap<>();
    Set<ContractAccess> writes = new HashSet<>();
    for (ContractExchange call : timeline.table.calls()) {
      List<ContractAccess> parts = accesses.of(call);
      if (!parts.isEmpty() && isAtomic(parts, timeline)) {
        writes.addAll(parts);
        events.put(parts.getFirst().start, parts);
        if (parts.getFirst().isOk()) {
          events.put(parts.getFirst().end, parts);
        }
      }
    }
    List<ContractAccess> processes = new ArrayList<>();
    Map<ContractAccess, History.Pending> invoked = new HashMap<>();
    History.Builder history = History.builder();
    events.forEach(
        (time, parts) -> {
          History.Pending pending = invoked.get(parts.getFirst());
          if (pending == null) {
            invoked.put(
                parts.getFirst(),
                history.invoke(processes.size(), time, null, "txn", steps(parts, writes)));
            processes.add(parts.getFirst());
          } else {
            pending.ok(steps(parts, writes), time);
          }
        });
    for (Anomaly anomaly : anomalies(history.build())) {
      List<ContractExchange> calls =
          anomaly.operations().stream()
              .map(each -> processes.get(each.index()).call)
              .sorted(Comparator.comparingLong(ContractExchange::end))
              .toList();
      findings.violated(
          List.of(Guarantee.TRANSACTIONS),
          anomaly.name() + ": " + anomaly.sentence(),
          "",
          calls.getLast(),
          calls);
    }
  }

  private static boolean isAtomic(List<ContractAccess> parts, TableSettingsTimeline timeline) {
    ContractAccess first = parts.getFirst();
    if (first.mutation != null && first.mutation.action() == Request.Action.RESTORE) {
      return false;
    }
    boolean isAtomic =
        (first.call.reads(Request.Path.GET) || first.call.reads(Request.Path.READ_ALL))
            ? VisibilityRequirement.of(first, timeline).isFinal()
            : parts.equals(first.transaction)
                && parts.stream().anyMatch(ContractAccess::mayHaveWritten);
    return isAtomic
        && timeline.settings(first).stream().allMatch(ContractTableSettings::hasTransactions)
        && timeline.durability().protectedUntil(first.call) == ContractEnvironment.NEVER;
  }

  /// Omits counters and absent items, which do not identify one write.
  private static List<List<String>> steps(List<ContractAccess> parts, Set<ContractAccess> writes) {
    List<List<String>> steps = new ArrayList<>();
    for (ContractAccess part : parts) {
      ContractAccess read = part.guard().isComparison() && part.basis != null ? part.basis : part;
      read.returned.stream()
          .filter(write -> write.kind == ContractAccess.Kind.PUT && writes.contains(write))
          .forEach(write -> steps.add(List.of("r", part.item.key(), write.value())));
      if (part.kind == ContractAccess.Kind.PUT || part.kind == ContractAccess.Kind.DELETE) {
        steps.add(
            List.of(
                "w", part.item.key(), part.hasValue() ? part.value() : "deleted at " + part.start));
      }
    }
    return steps;
  }

  private static List<Anomaly> anomalies(History history) {
    try {
      return TransactionChecker.check(
              history, TransactionModel.RW_REGISTER, Isolation.STRICT_SERIALIZABLE)
          .anomalies();
    } catch (HistoryFormatException e) {
      throw new IllegalArgumentException("the written values are not unique", e);
    }
  }
}
