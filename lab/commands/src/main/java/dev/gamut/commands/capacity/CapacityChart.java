package dev.gamut.commands.capacity;

import dev.gamut.base.Text;
import dev.gamut.commands.capacity.CapacityReport.Step;
import dev.gamut.commands.chart.LinePanel;
import dev.gamut.commands.chart.LinePanel.Axis;
import dev.gamut.commands.chart.LinePanel.Box;
import dev.gamut.commands.chart.LinePanel.Point;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Draws latency against load, beside what queueing theory expects.
final class CapacityChart {
  private static final int CURVE_POINTS = 200;

  private static final String HEAD =
      ExternalPrograms.resource(CapacityChart.class, "capacity-head.svg");

  private final CapacityReport report;
  private final StringBuilder out = new StringBuilder(HEAD);

  CapacityChart(CapacityReport report) {
    this.report = report;
  }

  String draw(String table, String mix) {
    Step room = report.recommended();
    Step knee = report.knee();
    add(
        "<text class=\"head\" x=\"80\" y=\"30\">Table %s, %s: stay below %,.0f per"
            + " second</text>",
        table, mix, room.perSecond());
    legend(80, "p50", "median");
    legend(190, "p99", "99th percentile");
    legend(360, "expected", "99th percentile by M/G/1");
    legend(600, "knee", "knee");
    double across = 100 * Math.max(1, report.utilisation(report.steps().getLast()));
    LinePanel panel =
        new LinePanel(
            out,
            new Box(80, 104, 850, 350),
            new Axis("load, % of the maximum throughput", 0, across, false),
            latencies());
    panel.area("room", List.of(new Point(0, panel.top()), at(room, panel.top())));
    panel.axes();
    panel.line("knee", List.of(at(knee, 1e-6), at(knee, panel.top())));
    panel.line("expected", expected(panel.top()));
    panel.line("p50", line(Step::p50Nanos));
    panel.line("p99", line(Step::p99Nanos));
    panel.label(
        "mark",
        at(knee, panel.top() * 0.8),
        Text.format("\u00a0\u00a0%,.0f per second", knee.perSecond()));
    return out.append("</svg>\n").toString();
  }

  private Axis latencies() {
    double least = report.timed().stream().mapToDouble(Step::p50Nanos).min().orElseThrow() / 1e6;
    double most = report.timed().stream().mapToDouble(Step::p99Nanos).max().orElseThrow() / 1e6;
    return new Axis(
        "Latency in ms",
        Math.pow(10, Math.floor(Math.log10(least))),
        Math.pow(10, Math.ceil(Math.log10(most))),
        true);
  }

  private Point at(Step step, double y) {
    return new Point(100 * report.utilisation(step), y);
  }

  private List<Point> line(ToDoubleFunction<Step> nanos) {
    return report.timed().stream().map(step -> at(step, nanos.applyAsDouble(step) / 1e6)).toList();
  }

  private List<Point> expected(double top) {
    List<Point> points = new ArrayList<>();
    for (int i = 0; i < CURVE_POINTS; i++) {
      double load = (double) i / CURVE_POINTS;
      double millis = report.expectedP99Nanos(load * report.highestPerSecond()) / 1e6;
      if (millis <= top) {
        points.add(new Point(100 * load, millis));
      }
    }
    return points;
  }

  private void legend(int x, String style, String text) {
    add(
        "<path class=\"%s\" d=\"M%d 52h28\"/><text x=\"%d\" y=\"56\">%s</text>",
        style, x, x + 36, text);
  }

  @com.google.errorprone.annotations.FormatMethod
  private void add(String pattern, Object... arguments) {
    out.append(Text.format(pattern, arguments)).append('\n');
  }
}
