package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.tutorial.pbs.LatencyProfile;
import dev.gamut.tutorial.pbs.StalenessExperiment;
import dev.gamut.tutorial.pbs.StalenessReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `gamut simulate pbs`.
@Command(
    name = "pbs",
    description = {
      "Measure the staleness of partial quorum reads and compare it with the PBS model.",
      "",
      "Runs the production code on three simulated nodes with a leaderless table. Each key"
          + " is written through any node and read once through any node, a given time after the"
          + " write was acknowledged. The quorums (R and W) are too small to guarantee overlap: 1"
          + " and 1, 1 and 2, 2 and 1. Message latencies follow production measurements from"
          + " LinkedIn and Yammer (Bailis et al., Probabilistically Bounded Staleness, VLDB"
          + " 2012). The share of reads that return the write is shown next to what the paper's"
          + " WARS model predicts for this cluster and for Dynamo."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate pbs",
      "  gamut lab simulate pbs --profile ymmr --trials 20000",
      "  gamut lab simulate pbs --profile lnkd-disk --output json",
      "",
      "Exit codes: 0 all simulated and predicted values agree within two percentage points;"
          + " 1 they do not; 2 usage."
    })
final class PbsCommand extends Experiment {
  private static final int TRIALS_MAX = 1_000_000;
  private static final String ALL = "all";

  @Option(
      names = "--profile",
      paramLabel = "lnkd-ssd|lnkd-disk|ymmr|all",
      defaultValue = ALL,
      description =
          "The latency profile: LinkedIn with SSDs, LinkedIn with spinning disks, or"
              + " Yammer. Default: ${DEFAULT-VALUE}.")
  private String profile = ALL;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "5000",
      description =
          "Write and read pairs per row. With fewer, sampling error alone makes some rows"
              + " differ by two points. Default: ${DEFAULT-VALUE}.")
  private int trials;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of clusters to simulate in parallel. Does not affect the results."
              + " Default: the number of cores.")
  private @Nullable Integer workers;

  @Override
  int execute() throws InterruptedException {
    if (trials < 1 || trials > TRIALS_MAX) {
      throw CommandException.usage(
          "--trials is " + trials, "Specify 1 to " + TRIALS_MAX + ", as in --trials 5000");
    }
    if (workers != null && workers < 1) {
      throw CommandException.usage("--workers is " + workers, "Specify at least 1.");
    }
    int threads = workers == null ? Runtime.getRuntime().availableProcessors() : workers;
    List<StalenessReport> reports = new ArrayList<>();
    new StalenessExperiment(trials, seed)
        .measure(
            profiles(),
            threads,
            report -> {
              reports.add(report);
              if (!output.isJson()) {
                output.say(text(report), Map.of());
              }
            });
    boolean agree = reports.stream().allMatch(StalenessReport::agrees);
    output.say(verdict(agree), fields(reports, agree));
    return code(agree);
  }

  private List<LatencyProfile> profiles() {
    if (profile.equals(ALL)) {
      return LatencyProfile.ALL;
    }
    for (LatencyProfile each : LatencyProfile.ALL) {
      if (each.label().equals(profile)) {
        return List.of(each);
      }
    }
    throw CommandException.usage(
        "--profile is " + profile,
        "Specify lnkd-ssd, lnkd-disk, ymmr or all, as in --profile lnkd-ssd");
  }

  private static String text(StalenessReport report) {
    StringBuilder text = new StringBuilder();
    text.append(
        format(
            "%s, N=3, R=%d, W=%d: P(consistent), %,d reads per row%n  t after the ack"
                + "   simulated   predicted   difference   (Dynamo)",
            report.profile().label(),
            report.quorum().read(),
            report.quorum().write(),
            report.trials()));
    for (StalenessReport.Point point : report.points()) {
      text.append(
          format(
              "%n  %12s ms   %7.2f %%   %7.2f %%   %+10.2f   %6.2f %%%s",
              millis(point),
              100 * point.simulated(),
              100 * point.predicted(),
              100 * (point.simulated() - point.predicted()),
              100 * point.dynamo(),
              point.agrees() ? "" : "   DIFFERS"));
    }
    return text.append('\n').toString();
  }

  private static String millis(StalenessReport.Point point) {
    double millis = point.afterNanos() / 1e6;
    return format(millis == Math.rint(millis) ? "%.0f" : "%.2f", millis);
  }

  private static String verdict(boolean agree) {
    return agree
        ? "simulated and predicted agree within two percentage points everywhere"
        : "simulated and predicted DIFFER by more than two percentage points";
  }

  private static Map<String, Object> fields(List<StalenessReport> reports, boolean agree) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("agrees", agree);
    fields.put("quorums", reports.stream().map(PbsCommand::fields).toList());
    return fields;
  }

  private static Map<String, Object> fields(StalenessReport report) {
    return JsonFields.of(
        "profile", report.profile().label(),
        "n", 3,
        "r", report.quorum().read(),
        "w", report.quorum().write(),
        "trials", report.trials(),
        "points", report.points().stream().map(PbsCommand::fields).toList());
  }

  private static Map<String, Object> fields(StalenessReport.Point point) {
    return JsonFields.of(
        "afterMillis", point.afterNanos() / 1e6,
        "simulated", point.simulated(),
        "predicted", point.predicted(),
        "dynamo", point.dynamo(),
        "agrees", point.agrees());
  }
}
