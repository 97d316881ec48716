package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.DocumentCall;
import dev.gamut.contract.history.HistoryText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the violations and coverage of a constraint test.
final class ConstraintFindings {
  private final ConstraintHistory history;
  private final Map<String, Violation> violations = new LinkedHashMap<>();
  private final Map<Guarantee, Long> exercised = new EnumMap<>(Guarantee.class);
  private final SortedMap<String, Long> counts = new TreeMap<>();

  ConstraintFindings(ConstraintHistory history) {
    this.history = history;
  }

  void exercised(Guarantee guarantee) {
    exercised.merge(guarantee, 1L, Long::sum);
  }

  void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  void coveredIf(boolean applies, ContractCoverageCase situation) {
    if (applies) {
      count("checks." + Text.label(situation));
    }
  }

  /// Records one check of a call.
  void require(boolean holds, Guarantee guarantee, String message, DocumentCall call) {
    exercised(guarantee);
    if (!holds) {
      int group = call.request() instanceof DocumentRequest.Operation each ? each.group() : -1;
      violated(guarantee, message, group, call.end(), call.toString());
    }
  }

  /// Records a violation, unless there is one with the same message.
  ///
  /// @param culprit describes what became impossible at the time `end`
  void violated(Guarantee guarantee, String message, int group, long end, String culprit) {
    TreeMap<Long, String> lines = new TreeMap<>();
    for (ContractExchange command : history.commands().calls()) {
      if (command.request() instanceof Request.Command
          && !command.requests(Request.Verb.DESCRIBE)) {
        lines.put(command.start(), "  " + HistoryText.of(command, ""));
      }
    }
    for (DocumentCall call : history.calls()) {
      if (call.uses(group) || !(call.request() instanceof DocumentRequest.Operation)) {
        lines.put(call.start(), "  " + call);
      }
    }
    for (ContractFault fault : history.environment().faults()) {
      lines.merge(fault.fromNanos(), "  " + HistoryText.of(fault), (one, two) -> one + ";" + two);
    }
    List<String> text = new ArrayList<>(lines.headMap(end, true).values());
    text.add("! " + culprit);
    String table = history.commands().name() + " " + history.commands().settings().options();
    violations.putIfAbsent(message, new Violation(List.of(guarantee), table, message, text));
  }

  ContractReport report() {
    return new ContractReport(
        history.calls().size(), List.copyOf(violations.values()), exercised, counts);
  }
}
