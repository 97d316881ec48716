package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.HistoryText;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the violations and coverage of one table.
final class ContractFindings {
  private final TableSettingsTimeline timeline;
  private final Map<String, Violation> violations = new LinkedHashMap<>();
  private final Map<Guarantee, Long> exercised = new EnumMap<>(Guarantee.class);
  private final SortedMap<String, Long> counts = new TreeMap<>();

  ContractFindings(TableSettingsTimeline timeline) {
    this.timeline = timeline;
  }

  void exercised(Guarantee guarantee) {
    exercised.merge(guarantee, 1L, Long::sum);
  }

  void covered(ContractCoverageCase situation) {
    count("checks." + Text.label(situation));
  }

  void coveredIf(boolean applies, ContractCoverageCase situation) {
    if (applies) {
      covered(situation);
    }
  }

  void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  /// Records one check of a rule. The first of the calls is the one that was checked.
  void require(
      boolean holds, Guarantee guarantee, String message, String key, ContractExchange... calls) {
    exercised(guarantee);
    if (!holds) {
      violated(List.of(guarantee), message, key, calls[0], List.of(calls));
    }
  }

  /// Records a violation, unless the table already has one of the same kind.
  void violated(
      Collection<Guarantee> guarantees,
      String message,
      String key,
      ContractExchange call,
      List<ContractExchange> related) {
    List<Guarantee> sorted = List.copyOf(new TreeSet<>(guarantees));
    violations.computeIfAbsent(
        sorted.getFirst()
            + (call.request() instanceof Request.Read read ? read.path().name() : "")
            + message.replaceAll("\\d", ""),
        _ ->
            new Violation(
                sorted,
                timeline.table.name() + " " + timeline.initial.options(),
                key.isEmpty() ? message : "key " + key + ": " + message,
                history(key, call, related)));
  }

  private List<String> history(String key, ContractExchange call, List<ContractExchange> related) {
    TreeMap<Long, String> lines = new TreeMap<>();
    for (ContractExchange command : timeline.commands) {
      if (!command.requests(
              Request.Verb.DESCRIBE, Request.Verb.LIST_WAITERS, Request.Verb.ABANDON_LOCK)
          && (command.session() == 0
              || related.stream().anyMatch(each -> each.session() == command.session()))) {
        lines.put(command.start(), "  " + HistoryText.of(command, key));
      }
    }
    related.forEach(each -> lines.put(each.start(), "  " + HistoryText.of(each, key)));
    lines.put(call.start(), "! " + HistoryText.of(call, key));
    for (ContractFault fault : timeline.environment.faults()) {
      lines.merge(
          fault.fromNanos(), "  " + HistoryText.of(fault), (one, other) -> one + ";" + other);
    }
    return List.copyOf(lines.headMap(call.end()).values());
  }

  ContractReport report() {
    return new ContractReport(
        timeline.table.calls().size(), List.copyOf(violations.values()), exercised, counts);
  }
}
