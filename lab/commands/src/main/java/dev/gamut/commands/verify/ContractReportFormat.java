package dev.gamut.commands.verify;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of a contract test, as text and as JSON.
public final class ContractReportFormat {
  private ContractReportFormat() {}

  /// Returns a violation with its history.
  public static String text(Violation violation) {
    return Text.format(
        "Violation of %s: %s\n  table %s\n%s\n",
        violation.guarantees().stream()
            .map(each -> each.number() + " (" + each.label() + ")")
            .collect(Collectors.joining(", ")),
        violation.message(),
        violation.table(),
        String.join("\n", violation.history()));
  }

  /// Returns the shortest history for each violated guarantee, followed by all verdicts.
  static String text(ContractReport report) {
    List<String> lines = new ArrayList<>();
    Set<Guarantee> shown = EnumSet.noneOf(Guarantee.class);
    for (Violation violation :
        report.violations().stream()
            .sorted(Comparator.comparingInt(each -> each.history().size()))
            .toList()) {
      if (shown.addAll(violation.guarantees())) {
        lines.add(text(violation));
      }
    }
    int omitted = report.violations().size() - lines.size();
    if (omitted > 0) {
      lines.add(Text.count(omitted, "more violation") + " omitted; --output json lists all.\n");
    }
    lines.add(Text.format("    %-20s%-14s%8s", "GUARANTEE", "RESULT", "CHECKS"));
    for (Guarantee guarantee : Guarantee.values()) {
      String verdict =
          switch (report.verdict(guarantee)) {
            case HELD -> "held";
            case VIOLATED -> "VIOLATED";
            case NOT_EXERCISED -> "not exercised";
          };
      lines.add(
          Text.format(
              "%2d  %-20s%-14s%,8d",
              guarantee.number(), guarantee.label(), verdict, checks(report, guarantee)));
    }
    lines.add(
        Text.format(
            "\n%d held, %d violated, %d not exercised, in %s",
            count(report, ContractReport.Verdict.HELD),
            count(report, ContractReport.Verdict.VIOLATED),
            count(report, ContractReport.Verdict.NOT_EXERCISED),
            Text.count(report.calls(), "call")));
    return String.join("\n", lines);
  }

  static Map<String, Object> json(ContractReport report) {
    return JsonFields.of(
        "calls",
        report.calls(),
        "guarantees",
        Stream.of(Guarantee.values()).map(each -> json(report, each)).toList(),
        "violations",
        report.violations().stream().map(ContractReportFormat::json).toList());
  }

  private static Map<String, Object> json(ContractReport report, Guarantee guarantee) {
    return JsonFields.of(
        "number", guarantee.number(),
        "name", guarantee.label(),
        "result", Text.label(report.verdict(guarantee)),
        "checks", checks(report, guarantee));
  }

  private static Map<String, Object> json(Violation violation) {
    return JsonFields.of(
        "guarantees", violation.guarantees().stream().map(Guarantee::number).toList(),
        "table", violation.table(),
        "message", violation.message(),
        "history", violation.history());
  }

  private static long checks(ContractReport report, Guarantee guarantee) {
    return report.exercised().getOrDefault(guarantee, 0L);
  }

  private static long count(ContractReport report, ContractReport.Verdict verdict) {
    return Stream.of(Guarantee.values()).filter(each -> report.verdict(each) == verdict).count();
  }
}
