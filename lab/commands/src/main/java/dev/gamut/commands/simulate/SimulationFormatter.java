package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import dev.gamut.commands.check.CheckCommand.KeyFields;
import dev.gamut.commands.simulate.CampaignCheckpoint.FailedSeed;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.LinearizabilityFailure;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.SimulatorBenchmark;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultReport;
import dev.gamut.simulation.event.SimulationSpeed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How runs, campaigns and the speed of the simulator are shown.
final class SimulationFormatter {
  private SimulationFormatter() {}

  static String one(RunReport report) {
    StringBuilder text = new StringBuilder();
    report.lastEvents().forEach(event -> text.append(event).append('\n'));
    return text.append(verdict(report)).toString();
  }

  static String verdict(RunReport report) {
    return format(
        "seed %d: %s%n%s%n%,d operations (%,d succeeded%s),"
            + " %,d events, %.1f simulated seconds, trace %016x",
        report.seed(),
        report.passed() ? "all checks passed" : "FAILED: " + report.failure(),
        report.description()
            + (report.points().isEmpty() ? "" : "\nbuggify points: " + report.points()),
        report.operations(),
        report.succeeded(),
        report.succeededAfterHealing() == 0
            ? ""
            : format(", %,d of them after healing", report.succeededAfterHealing()),
        report.events(),
        report.simulatedSeconds(),
        report.traceHash());
  }

  static String firstLine(RunReport report) {
    String failure = report.failure();
    String line = failure == null ? "" : failure.lines().findFirst().orElse("");
    return line.length() > 300 ? line.substring(0, 300) + "…" : line;
  }

  static Map<String, Object> fields(RunReport report) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("seed", report.seed());
    fields.put("passed", report.passed());
    String failure = report.failure();
    if (failure != null) {
      fields.put("failure", failure);
    }
    LinearizabilityFailure misorder = report.misorder();
    if (misorder != null) {
      fields.put("linearizability", fields(misorder));
    }
    fields.put("operations", report.operations());
    fields.put("succeeded", report.succeeded());
    fields.put("succeededAfterHealing", report.succeededAfterHealing());
    fields.put("passedOn", report.forwarded());
    fields.put("events", report.events());
    fields.put("simulatedSeconds", report.simulatedSeconds());
    fields.put("trace", format("%016x", report.traceHash()));
    fields.put("points", report.points());
    return fields;
  }

  private static Map<String, Object> fields(LinearizabilityFailure misorder) {
    Map<String, Object> fields = new LinkedHashMap<>();
    List<KeyCheckResult> wrong = misorder.result().violated();
    fields.put("culprits", KeyFields.culprits(wrong, misorder.history()));
    Operation stuck = wrong.getFirst().stuck();
    List<Map<String, Object>> faults = new ArrayList<>();
    if (stuck != null) {
      for (FaultReport.Strike strike : misorder.nearby(stuck)) {
        faults.add(Map.of("kind", strike.kind().name(), "second", strike.nanos() / 1e9));
      }
    }
    fields.put("faultsBefore", faults);
    return fields;
  }

  static String steady(SimulatorBenchmark.Report report) {
    SimulationSpeed speed = report.speed();
    String text =
        format(
            "speed, five nodes without faults at %.0f operations per second: %,.0f"
                + " simulated seconds in %.1f s%n  %s",
            report.operationsPerSimulatedSecond(),
            speed.simulatedSeconds(),
            speed.wallSeconds(),
            rates(speed));
    return report.failure() == null ? text : text + "\n  FAILED: " + report.failure();
  }

  static String rates(SimulationSpeed speed) {
    return format(
        "%,.0f simulated seconds per second, %,.0f events per second; per CPU second: %,.0f"
            + " and %,.0f",
        speed.simulatedSecondsPerSecond(),
        speed.eventsPerSecond(),
        speed.simulatedSecondsPerCpuSecond(),
        speed.eventsPerCpuSecond());
  }

  static Map<String, Object> steadyFields(SimulatorBenchmark.Report report) {
    Map<String, Object> fields = speedFields(report.speed());
    fields.put("operationsPerSimulatedSecond", report.operationsPerSimulatedSecond());
    fields.put("invariantChecks", report.invariantChecks());
    String failure = report.failure();
    fields.put("passed", failure == null);
    if (failure != null) {
      fields.put("failure", failure);
    }
    return fields;
  }

  static Map<String, Object> speedFields(SimulationSpeed speed) {
    return JsonFields.of(
        "events", speed.events(),
        "simulatedSeconds", speed.simulatedSeconds(),
        "wallSeconds", speed.wallSeconds(),
        "cpuSeconds", speed.cpuSeconds(),
        "simulatedSecondsPerSecond", speed.simulatedSecondsPerSecond(),
        "eventsPerSecond", speed.eventsPerSecond(),
        "simulatedSecondsPerCpuSecond", speed.simulatedSecondsPerCpuSecond(),
        "eventsPerCpuSecond", speed.eventsPerCpuSecond());
  }

  /// How campaigns are shown: on one screen, however many seeds failed.
  static final class CampaignTexts {
    private static final int COLUMNS = 100;
    private static final int FAILED_MAX = 20;

    private CampaignTexts() {}

    /// @param steady null when it was not measured
    static String text(
        Campaign.Report report,
        List<FailedSeed> failed,
        int workers,
        SimulatorBenchmark.@Nullable Report steady) {
      StringBuilder text = new StringBuilder();
      text.append(
          format(
              "%d seeds, %d failed: %,d operations (%,d succeeded), %,d invariant checks,"
                  + " %,d requests forwarded by nodes%n",
              report.seeds(),
              failed.size(),
              report.operations(),
              report.succeeded(),
              report.invariantChecks(),
              report.forwarded()));
      if (!failed.isEmpty()) {
        text.append("failed: ").append(failed(failed)).append('\n');
      }
      text.append(
          format(
              "campaign, %d at a time: %,.0f simulated seconds in %.1f s,"
                  + " %,.0f seeds per CPU minute%n  %s%n",
              workers,
              report.speed().simulatedSeconds(),
              report.speed().wallSeconds(),
              report.seedsPerCpuMinute(),
              SimulationFormatter.rates(report.speed())));
      if (steady != null) {
        text.append(SimulationFormatter.steady(steady)).append('\n');
      }
      List<String> happened = new ArrayList<>();
      report
          .faults()
          .forEach(
              (kind, count) -> {
                if (count > 0) {
                  happened.add(word(kind) + "\u00a0" + count);
                }
              });
      text.append(wrapped("faults injected: " + String.join(", ", happened)));
      if (!report.silent().isEmpty()) {
        List<String> silent = report.silent().stream().map(CampaignTexts::word).toList();
        text.append('\n').append(wrapped("never injected: " + String.join(", ", silent)));
      }
      return text.toString();
    }

    private static String failed(List<FailedSeed> failed) {
      List<String> seeds =
          failed.stream().limit(FAILED_MAX).map(run -> String.valueOf(run.seed())).toList();
      int more = failed.size() - seeds.size();
      return "seeds " + String.join(", ", seeds) + (more > 0 ? " and " + more + " more" : "");
    }

    private static String word(FaultKind kind) {
      return kind.name().toLowerCase(Locale.ROOT);
    }

    /// Broken at spaces, but not between a kind and its count.
    static String wrapped(String text) {
      StringBuilder lines = new StringBuilder();
      int column = 0;
      for (String word : text.split(" ", -1)) {
        if (column > 0 && column + 1 + word.length() > COLUMNS) {
          lines.append("\n  ");
          column = 2;
        } else if (column > 0) {
          lines.append(' ');
          column++;
        }
        lines.append(word);
        column += word.length();
      }
      return lines.toString().replace('\u00a0', ' ');
    }

    /// The figures on top are those of the steady run, which compare over time.
    ///
    /// @param steady null when it was not measured
    static Map<String, Object> fields(
        Campaign.Report report,
        List<FailedSeed> failed,
        SimulatorBenchmark.@Nullable Report steady) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("seeds", report.seeds());
      fields.put("failed", failed.stream().map(each -> new Json.Raw(each.json())).toList());
      fields.put("operations", report.operations());
      fields.put("succeeded", report.succeeded());
      fields.put("invariantChecks", report.invariantChecks());
      fields.put("passedOn", report.forwarded());
      fields.put("simulatedSeconds", report.speed().simulatedSeconds());
      fields.put("wallSeconds", report.speed().wallSeconds());
      fields.put("seedsPerCpuMinute", report.seedsPerCpuMinute());
      if (steady != null) {
        fields.put("simulatedSecondsPerSecond", steady.speed().simulatedSecondsPerSecond());
        fields.put("eventsPerSecond", steady.speed().eventsPerSecond());
      }
      fields.put("campaign", SimulationFormatter.speedFields(report.speed()));
      if (steady != null) {
        fields.put("steady", SimulationFormatter.steadyFields(steady));
      }
      Map<String, Long> faults = new TreeMap<>();
      report.faults().forEach((kind, count) -> faults.put(kind.name(), count));
      fields.put("faults", faults);
      fields.put("neverHappened", report.silent().stream().map(Enum::name).toList());
      return fields;
    }
  }
}
