package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.OutputWriter;
import dev.gamut.commands.chart.LinePanel;
import dev.gamut.commands.chart.LinePanel.Axis;
import dev.gamut.commands.chart.LinePanel.Box;
import dev.gamut.commands.chart.LinePanel.Point;
import dev.gamut.commands.simulate.OverloadCommand.OverloadTexts;
import dev.gamut.commands.simulate.SimulateCommand.Experiment;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.tutorial.overload.OverloadPlan;
import dev.gamut.tutorial.overload.OverloadProtections;
import dev.gamut.tutorial.overload.OverloadReport;
import dev.gamut.tutorial.overload.OverloadReport.Rates;
import dev.gamut.tutorial.overload.OverloadRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `gamut simulate overload`.
@Command(
    name = "overload",
    description = {
      "Overload a simulated cluster, with and without overload protection.",
      "",
      "Runs the production code on three simulated nodes with a capacity of 1,000"
          + " operations per second: each operation occupies its node for 3 ms. Clients have a"
          + " deadline of one second, and their arrival rate does not depend on latency. The load"
          + " rises to five times the capacity for a while, and then returns to normal.",
      "",
      "The first run has all protections: nodes immediately reject requests that they"
          + " cannot serve in time (admission control), and clients limit their retries (retry"
          + " budget). Goodput, the rate of operations that succeed before their deadline, must"
          + " stay at 90%% of the maximum, and latency must be normal 10 s after the overload."
          + " The second run has no protections: nodes work on requests that have already timed"
          + " out, and retries sustain the overload after the load returns to normal."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate overload  # takes about a minute",
      "  gamut lab simulate overload --svg overload.svg  # also write a chart of both runs",
      "  gamut lab simulate overload --times 2 --seconds 20",
      "  gamut lab simulate overload --without budget  # show the effect of the retry budget",
      "",
      "Exit codes: 0 the protected run met its targets; 1 it did not; 2 usage."
    })
final class OverloadCommand extends Experiment {
  private static final double TIMES_MAX = 20;
  private static final int SECONDS_MAX = 600;
  private static final int AFTER_SECONDS = 40;

  @Option(
      names = "--times",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "Offered load as a multiple of the cluster's capacity. Default: ${DEFAULT-VALUE}.")
  private double times;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "Duration of the overload, in simulated time. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--without",
      paramLabel = "admission|budget|both",
      defaultValue = "both",
      description =
          "The protection to disable in the second run: the nodes' admission control, the"
              + " clients' retry budget, or both. Default: ${DEFAULT-VALUE}.")
  private String without = "both";

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Write a chart of the goodput and latency of both runs over time.")
  private @Nullable Path svg;

  @Override
  int execute() throws IOException {
    if (!(times >= 1 && times <= TIMES_MAX)) {
      throw CommandException.usage("--times is " + times, "Specify 1 to 20, as in --times 5");
    }
    if (seconds < 1 || seconds > SECONDS_MAX) {
      throw CommandException.usage("--seconds is " + seconds, "Specify 1 to " + SECONDS_MAX);
    }
    OverloadProtections left = left();
    Path drawing = svg;
    if (drawing != null) {
      // Who cannot write there learns of it before the runs.
      OutputWriter.write(drawing, "");
    }
    OverloadPlan plan = new OverloadPlan(times, seconds, AFTER_SECONDS, seed);
    CompletableFuture<OverloadReport> second =
        CompletableFuture.supplyAsync(() -> new OverloadRun(plan, left).run());
    OverloadReport protect = new OverloadRun(plan, OverloadProtections.ALL).run();
    OverloadReport bare = second.join();
    String missing = missing(left);
    if (drawing != null) {
      OutputWriter.write(drawing, new OverloadChart(protect, bare).draw(missing));
    }
    OverloadTexts texts = new OverloadTexts(protect, bare, missing);
    output.say(texts.text(), texts.fields());
    return code(protect.holds());
  }

  private OverloadProtections left() {
    return switch (without) {
      case "both" -> OverloadProtections.NONE;
      case "admission" -> new OverloadProtections(false, true);
      case "budget" -> new OverloadProtections(true, false);
      default ->
          throw CommandException.usage(
              "--without is " + without,
              "Specify admission, budget or both, as in --without budget");
    };
  }

  private static String missing(OverloadProtections left) {
    if (left.admission()) {
      return "retry budget";
    }
    return left.budget() ? "admission control" : "admission, retry budget";
  }

  /// What two runs of the same overload come to, for people and for programs.
  static final class OverloadTexts {
    private static final double MILLI = 1e6;

    private final OverloadReport with;
    private final OverloadReport without;
    private final String missing;

    /// @param missing what the second run lacks
    OverloadTexts(OverloadReport with, OverloadReport without, String missing) {
      this.with = with;
      this.without = without;
      this.missing = missing;
    }

    String text() {
      OverloadPlan plan = with.plan();
      return format(
              "%-36s %8s %8s %7s %8s %8s %8s %8s%n",
              "per second:", "offered", "goodput", "of max", "p50", "p99", "rejected", "retries")
          + phase("before", with.before(), without.before())
          + phase(
              format("%s times the capacity, %d s", number(plan.times()), plan.seconds()),
              with.during(),
              without.during())
          + phase("after", with.after(), without.after())
          + format(
              "%nwith all protections: %s%nwithout %s: %s",
              account(with), missing, account(without));
    }

    private String phase(String name, Rates protect, Rates bare) {
      return name + "\n" + row("with all protections", protect) + row("without " + missing, bare);
    }

    private static String row(String name, Rates rates) {
      return format(
          "  %-34s %,8.0f %,8.0f %5.0f %% %8s %8s %,8.0f %,8.0f%n",
          name,
          rates.offered(),
          rates.goodput(),
          100 * rates.share(),
          millis(rates.p50Nanos()),
          millis(rates.p99Nanos()),
          rates.refused(),
          rates.retries());
    }

    private static String millis(long nanos) {
      return nanos == 0 ? "-" : format("%.0f ms", nanos / MILLI);
    }

    private static String account(OverloadReport report) {
      int recovery = report.recoverySeconds();
      return format(
          "goodput %.0f %% of the maximum during the overload, %s",
          100 * report.during().share(),
          recovery < 0
              ? "NOT recovered " + report.plan().afterSeconds() + " s after it"
              : "recovered " + recovery + " s after it");
    }

    Map<String, Object> fields() {
      return JsonFields.of(
          "holds", with.holds(),
          "capacityPerSecond", OverloadPlan.CAPACITY,
          "times", with.plan().times(),
          "seconds", with.plan().seconds(),
          "without", missing,
          "protected", fields(with),
          "unprotected", fields(without));
    }

    private static Map<String, Object> fields(OverloadReport report) {
      int recovery = report.recoverySeconds();
      return JsonFields.of(
          "recoverySeconds", recovery < 0 ? null : recovery,
          "before", fields(report.before()),
          "overload", fields(report.during()),
          "after", fields(report.after()),
          "eachSecond", report.all().map(OverloadTexts::fields).toList());
    }

    private static Map<String, Object> fields(Rates rates) {
      return JsonFields.of(
          "offeredPerSecond", rates.offered(),
          "goodputPerSecond", rates.goodput(),
          "share", rates.share(),
          "p50Millis", rates.p50Nanos() == 0 ? null : rates.p50Nanos() / MILLI,
          "p99Millis", rates.p99Nanos() == 0 ? null : rates.p99Nanos() / MILLI,
          "refusedPerSecond", rates.refused(),
          "retriesPerSecond", rates.retries());
    }

    /// Without decimals that say nothing.
    static String number(double value) {
      return value == Math.rint(value) ? format("%.0f", value) : format("%.1f", value);
    }
  }

  /// Draws two runs of the same overload over time: what succeeded, and how long that took.
  static final class OverloadChart {
    private static final double MILLI = 1e6;

    /// Goodput cannot be more than what can be served; what is offered may be far more.
    private static final double RATE_SHOWN = 1.4;

    private static final String HEAD =
        ExternalPrograms.resource(OverloadChart.class, "overload-head.svg");

    private final OverloadReport with;
    private final OverloadReport without;
    private final OverloadPlan plan;
    private final Axis time;
    private final StringBuilder out = new StringBuilder(HEAD);

    OverloadChart(OverloadReport with, OverloadReport without) {
      this.with = with;
      this.without = without;
      plan = with.plan();
      double from = -OverloadPlan.BEFORE_SECONDS;
      time = new Axis("seconds since the overload started", from, from + plan.allSeconds(), false);
    }

    /// @param missing what the second run lacks
    String draw(String missing) {
      out.append("<text class=\"head\" x=\"80\" y=\"30\">")
          .append(
              Text.format(
                  "A cluster under %s times its capacity for %d s</text>%n",
                  OverloadTexts.number(plan.times()), plan.seconds()));
      legend(80, "with", "with all protections");
      legend(290, "without", "without " + missing);
      legend(560, "most", "cluster capacity");
      rates();
      latencies();
      return out.append("</svg>\n").toString();
    }

    private void legend(int x, String style, String text) {
      out.append(
          Text.format(
              "<path class=\"%s\" d=\"M%d 52h28\"/><text x=\"%d\" y=\"56\">%s</text>%n",
              style, x, x + 36, text));
    }

    private void rates() {
      double most = OverloadPlan.CAPACITY;
      LinePanel panel =
          new LinePanel(
              out,
              new Box(80, 104, 850, 230),
              time,
              new Axis("Goodput: operations per second", 0, RATE_SHOWN * most, false));
      List<Point> offered = new ArrayList<>();
      List<Rates> seconds = with.all().toList();
      for (int i = 0; i < seconds.size(); i++) {
        offered.add(new Point(time.from() + i, seconds.get(i).offered()));
        offered.add(new Point(time.from() + i + 1, seconds.get(i).offered()));
      }
      panel.area("offered", offered);
      panel.axes();
      panel.line("most", List.of(new Point(time.from(), most), new Point(time.to(), most)));
      panel.label(
          "offer",
          new Point(plan.seconds() / 2.0, 1.2 * most),
          Text.format("offered: %,.0f per second", plan.times() * most));
      panel.line("without", line(without.all().toList(), Rates::goodput));
      panel.line("with", line(seconds, Rates::goodput));
    }

    private void latencies() {
      LinePanel panel =
          new LinePanel(
              out,
              new Box(80, 420, 850, 180),
              time,
              new Axis(
                  "p99 latency of successful operations, in ms (no line: none succeeded)",
                  1,
                  1_000,
                  true));
      panel.area(
          "offered", List.of(new Point(0, panel.top()), new Point(plan.seconds(), panel.top())));
      panel.axes();
      parts(without).forEach(part -> panel.line("without", part));
      parts(with).forEach(part -> panel.line("with", part));
    }

    private interface Value {
      double of(Rates rates);
    }

    private List<Point> line(List<Rates> seconds, Value value) {
      List<Point> points = new ArrayList<>();
      for (int i = 0; i < seconds.size(); i++) {
        points.add(new Point(time.from() + i + 0.5, value.of(seconds.get(i))));
      }
      return points;
    }

    /// The seconds without latency cut the line.
    private List<List<Point>> parts(OverloadReport report) {
      List<List<Point>> parts = new ArrayList<>();
      List<Point> part = new ArrayList<>();
      for (Point point : line(report.all().toList(), rates -> rates.p99Nanos() / MILLI)) {
        if (point.y() > 0) {
          part.add(point);
        } else if (!part.isEmpty()) {
          parts.add(part);
          part = new ArrayList<>();
        }
      }
      if (!part.isEmpty()) {
        parts.add(part);
      }
      return parts;
    }
  }
}
