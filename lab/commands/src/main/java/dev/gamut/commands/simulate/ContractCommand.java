package dev.gamut.commands.simulate;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.contract.ContractRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `gamut simulate contract`.
@Command(
    name = "contract",
    description = "Check the guarantees on simulated clusters, using only what clients observe.",
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate contract --seeds 100",
      "  gamut lab simulate contract --seed 7 --table strategy=leaderless,conflict=counter",
      "",
      "Exit codes: 0 no violation; 1 a violation, or 500 or more seeds with all tables and faults",
      "left a guarantee or situation unchecked; 2 usage."
    })
final class ContractCommand extends Experiment {
  private static final int CAMPAIGN_SEEDS = 500;
  private static final int PROGRESS_SEEDS = 10;

  /// One seed in so many also runs the constraint test.
  private static final int CONSTRAINTS_ONE_IN = 3;

  private static final List<String> FIXABLE =
      List.of(
          "strategy",
          "conflict",
          "readQuorum",
          "writeQuorum",
          "sloppy",
          "conditionalOnly",
          "reads",
          "acknowledge",
          "ttl");

  @Option(
      names = "--seeds",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of consecutive seeds. Default: ${DEFAULT-VALUE}.")
  private int seeds;

  @Option(
      names = "--table",
      paramLabel = "OPTION=VALUE",
      split = ",",
      description = "Table options that are not drawn at random, such as strategy and conflict.")
  private Map<String, String> table = new TreeMap<>();

  @Option(names = "--no-faults", description = "Inject no faults.")
  private boolean hasNoFaults;

  @Override
  int execute() {
    checkOptions();
    ContractReport total = ContractReport.sum(List.of());
    List<Map<String, Object>> violations = new ArrayList<>();
    for (int done = 1; done <= seeds; done++) {
      long current = seed + done - 1;
      ContractRun run = new ContractRun(current, table, !hasNoFaults);
      total = ContractReport.sum(List.of(total, run(run, current, violations)));
      if (table.isEmpty() && current % CONSTRAINTS_ONE_IN == 0) {
        ContractRun constraints = ContractRun.ofConstraints(current, !hasNoFaults);
        total = ContractReport.sum(List.of(total, run(constraints, current, violations)));
      }
      if (done % PROGRESS_SEEDS == 0) {
        output.progressInPlace(
            Text.format("%,d of %,d seeds; violations: %,d", done, seeds, violations.size()));
      }
    }
    output.endProgress();
    List<String> unexercised = total.unexercisedInCampaign();
    Map<String, Long> checks = new LinkedHashMap<>();
    total.exercised().forEach((guarantee, count) -> checks.put(guarantee.label(), count));
    boolean isIncomplete =
        seeds >= CAMPAIGN_SEEDS && table.isEmpty() && !hasNoFaults && !unexercised.isEmpty();
    output.say(
        summary(total) + (isIncomplete ? "\nfailed: never exercised " + unexercised : ""),
        JsonFields.of(
            "seeds",
            seeds,
            "calls",
            total.calls(),
            "violations",
            violations,
            "checks",
            checks,
            "counts",
            total.counts(),
            "unexercised",
            unexercised));
    return code(violations.isEmpty() && !isIncomplete);
  }

  /// Runs one seed, prints its violations, and adds them to the JSON result.
  private ContractReport run(ContractRun run, long current, List<Map<String, Object>> violations) {
    ContractReport report = run.run();
    for (Violation violation : report.violations()) {
      if (output.isJson()) {
        output.progress("seed " + current + ": " + violation.message());
      } else {
        output.endProgress();
        output.say(run.describe(violation), Map.of());
      }
      violations.add(
          JsonFields.of(
              "seed",
              current,
              "guarantees",
              violation.guarantees().stream().map(Guarantee::number).toList(),
              "table",
              violation.table(),
              "message",
              violation.message(),
              "history",
              violation.history()));
    }
    return report;
  }

  private void checkOptions() {
    if (seeds < 1) {
      throw CommandException.usage("--seeds is " + seeds, "Specify 1 or more");
    }
    if (!FIXABLE.containsAll(table.keySet())
        || !table.getOrDefault("ttl", "1s").matches("[1-9]s")) {
      throw CommandException.usage(
          "--table cannot be " + table,
          "Use only " + String.join(", ", FIXABLE) + ", and a TTL of 1s to 9s");
    }
    try {
      TableSpec _ = TableOptions.create("t", withStrategy());
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()), "Correct --table");
    }
  }

  /// A conflict policy by itself selects the strategies that have one.
  private Map<String, String> withStrategy() {
    Map<String, String> options = new TreeMap<>(table);
    if (options.containsKey("conflict")) {
      options.putIfAbsent("strategy", "leaderless");
    }
    return options;
  }

  private String summary(ContractReport total) {
    List<String> lines = new ArrayList<>();
    for (Guarantee guarantee : Guarantee.values()) {
      lines.add(
          Text.format(
              "%2d %-19s %-13s %,9d checks",
              guarantee.number(),
              guarantee.label(),
              Text.label(total.verdict(guarantee)),
              total.exercised().getOrDefault(guarantee, 0L)));
    }
    for (StrategyKind strategy : StrategyKind.values()) {
      String prefix = "partitioned." + strategy.label();
      long served = total.counts().getOrDefault(prefix + ".served", 0L);
      long all = served + total.counts().getOrDefault(prefix + ".failed", 0L);
      if (all > 0) {
        lines.add(
            Text.format(
                "%s served %.1f%% of %,d requests during network partitions",
                strategy.label(), 100.0 * served / all, all));
      }
    }
    lines.add(
        Text.format(
            "seeds: %,d; calls: %,d; violations: %,d",
            seeds, total.calls(), total.violations().size()));
    return String.join("\n", lines);
  }
}
