package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of checking a run.
///
/// @param exercised for each guarantee, the number of checks that permitted exactly one result
/// @param counts further counts by name: checks by policy and path, and requests during faults
public record ContractReport(
    long calls,
    List<Violation> violations,
    Map<Guarantee, Long> exercised,
    SortedMap<String, Long> counts) {
  static final String SUCCEEDED = "calls.succeeded";

  /// What a run shows about a guarantee.
  public enum Verdict {
    HELD,
    VIOLATED,
    NOT_EXERCISED
  }

  /// Returns the number of calls that succeeded.
  public long succeeded() {
    return counts.getOrDefault(SUCCEEDED, 0L);
  }

  /// Returns the verdict on a guarantee.
  public Verdict verdict(Guarantee guarantee) {
    if (violations.stream().anyMatch(violation -> violation.guarantees().contains(guarantee))) {
      return Verdict.VIOLATED;
    }
    return exercised.containsKey(guarantee) ? Verdict.HELD : Verdict.NOT_EXERCISED;
  }

  /// Returns the guarantees, and the combinations of policy and read path, that no check exercised.
  public List<String> unexercised() {
    List<String> missing = new ArrayList<>();
    Arrays.stream(Guarantee.values())
        .filter(each -> !exercised.containsKey(each))
        .forEach(each -> missing.add(each.label()));
    for (WriteResolutionPolicy policy :
        EnumSet.complementOf(EnumSet.of(WriteResolutionPolicy.MIXED))) {
      for (Request.Path path :
          EnumSet.complementOf(EnumSet.of(Request.Path.LOST_VALUES, Request.Path.READ_ALL))) {
        String name = Text.label(policy) + "." + Text.label(path);
        if (!counts.containsKey("checks." + name)
            && !(policy == WriteResolutionPolicy.COUNTER && path == Request.Path.QUERY)) {
          missing.add(name);
        }
      }
    }
    return missing;
  }

  /// Returns [#unexercised], and the rarer situations that no check covered.
  public List<String> unexercisedInCampaign() {
    List<String> missing = unexercised();
    Arrays.stream(ContractCoverageCase.values())
        .map(Text::label)
        .filter(name -> !counts.containsKey("checks." + name))
        .forEach(missing::add);
    return missing;
  }

  /// Returns this report with a situation that the history does not show.
  public ContractReport covering(ContractCoverageCase situation) {
    SortedMap<String, Long> all = new TreeMap<>(counts);
    all.merge("checks." + Text.label(situation), 1L, Long::sum);
    return new ContractReport(calls, violations, exercised, all);
  }

  /// Returns the combined result of several runs.
  public static ContractReport sum(List<ContractReport> reports) {
    List<Violation> violations = new ArrayList<>();
    Map<Guarantee, Long> exercised = new EnumMap<>(Guarantee.class);
    SortedMap<String, Long> counts = new TreeMap<>();
    for (ContractReport report : reports) {
      violations.addAll(report.violations);
      report.exercised.forEach((guarantee, count) -> exercised.merge(guarantee, count, Long::sum));
      report.counts.forEach((name, count) -> counts.merge(name, count, Long::sum));
    }
    return new ContractReport(
        reports.stream().mapToLong(ContractReport::calls).sum(), violations, exercised, counts);
  }
}
