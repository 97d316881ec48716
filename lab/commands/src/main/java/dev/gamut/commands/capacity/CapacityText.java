package dev.gamut.commands.capacity;

import static dev.gamut.base.Text.format;

import dev.gamut.commands.capacity.CapacityReport.Step;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;

/// The report for people: a table, a chart, and what follows from them.
final class CapacityText {
  private static final String P50 = "○";
  private static final String P99 = "●";
  private static final String EXPECTED = "·";
  private static final int CURVE_POINTS = 200;

  private final CapacityReport report;
  private final BinaryOperator<String> styled;

  /// @param styled gives a text a style, first the one and then the other
  CapacityText(CapacityReport report, BinaryOperator<String> styled) {
    this.report = report;
    this.styled = styled;
  }

  String text() {
    return table() + "\n" + chart() + "\n" + conclusion();
  }

  private String table() {
    StringBuilder text =
        new StringBuilder(
            format(
                "%9s %9s %6s %9s %9s %12s %13s%n",
                "offered/s", "served/s", "load", "p50", "p99", "M/G/1: p99", "busiest node"));
    for (Step step : report.steps()) {
      text.append(
          format(
              "%,9.0f %,9.0f %4.0f %% %9s %9s %12s %11.0f %%%s%n",
              step.perSecond(),
              step.load().servedPerSecond(),
              100 * report.utilisation(step),
              millis(step.p50Nanos()),
              millis(step.p99Nanos()),
              millis(report.expectedP99Nanos(step.perSecond())),
              100 * step.busy().nodes(),
              remark(step)));
    }
    return text.toString();
  }

  private String remark(Step step) {
    if (!step.isSustained()) {
      return "  " + step.trouble();
    }
    return step.equals(report.knee())
        ? "  the knee"
        : step.equals(report.recommended()) ? "  recommended" : "";
  }

  private String chart() {
    List<Step> steps = report.timed();
    double across = Math.max(1, report.utilisation(report.steps().getLast()));
    double least = steps.stream().mapToDouble(Step::p50Nanos).min().orElseThrow() / 1e6;
    double most = steps.stream().mapToDouble(Step::p99Nanos).max().orElseThrow() / 1e6;
    PlotGrid grid = new PlotGrid(across, least, most);
    for (int i = 0; i < CURVE_POINTS; i++) {
      double load = (double) i / CURVE_POINTS;
      double nanos = report.expectedP99Nanos(load * report.highestPerSecond());
      grid.mark(load, nanos / 1e6, EXPECTED);
    }
    for (Step step : steps) {
      grid.mark(report.utilisation(step), step.p50Nanos() / 1e6, styled.apply("green", P50));
      grid.mark(report.utilisation(step), step.p99Nanos() / 1e6, styled.apply("cyan", P99));
    }
    grid.line(report.utilisation(report.knee()), styled.apply("yellow", "┆"));
    return format(
        "latency by load, as a share of the maximum throughput: %s p50  %s p99  %s p99 by"
            + " M/G/1  %s knee%n%s%n",
        styled.apply("green", P50),
        styled.apply("cyan", P99),
        EXPECTED,
        styled.apply("yellow", "┆"),
        String.join("\n", grid.lines("ms")));
  }

  private String conclusion() {
    Step room = report.recommended();
    String text =
        styled.apply(
                "bold",
                format("Stay below %,.0f/s: p99 %s.", room.perSecond(), millis(room.p99Nanos())))
            + format(
                " The knee is at %,.0f/s; the maximum throughput was %,.0f/s.",
                report.knee().perSecond(), report.highestPerSecond());
    if (report.isOpen()) {
      text +=
          "\nThe cluster can sustain more: it kept getting faster after the warm-up."
              + " Measure again.";
    }
    return report.isClientLimit() ? text + "\n" + client() : text;
  }

  private String client() {
    Step knee = report.knee();
    return format(
        "The client was a bottleneck: it sent requests up to %s late (p99), and used %.1f"
            + " CPUs.%nRun it on another machine, with --server.",
        millis(knee.lateP99Nanos()), knee.busy().client());
  }

  private static String millis(double nanos) {
    double millis = nanos / 1e6;
    return Double.isInfinite(millis) ? "∞" : format(millis < 10 ? "%.2f ms" : "%.0f ms", millis);
  }

  /// A chart in characters: linear across, logarithmic up.
  static final class PlotGrid {
    private static final int COLUMNS = 64;
    private static final int ROWS_A_DECADE = 4;
    private static final int MARGIN = 10;

    private final double across;
    private final int lowest;
    private final int rows;
    private final String[][] cells;

    /// @param across the highest value across; the lowest is 0
    /// @param from the lowest value up, to be shown
    /// @param to the highest
    PlotGrid(double across, double from, double to) {
      this.across = across;
      lowest = (int) Math.floor(Math.log10(from));
      int highest = Math.max(lowest + 1, (int) Math.ceil(Math.log10(to)));
      rows = (highest - lowest) * ROWS_A_DECADE + 1;
      cells = new String[rows][COLUMNS + 1];
    }

    /// Draws a mark; what is beyond the chart is left out.
    void mark(double x, double y, String mark) {
      int row = (int) Math.round((Math.log10(y) - lowest) * ROWS_A_DECADE);
      if (row >= 0 && row < rows && x <= across) {
        cells[row][column(x)] = mark;
      }
    }

    /// Draws a line from top to bottom behind all marks so far.
    void line(double x, String mark) {
      for (String[] row : cells) {
        if (row[column(x)] == null) {
          row[column(x)] = mark;
        }
      }
    }

    private int column(double x) {
      return (int) Math.round(Math.clamp(x / across, 0, 1) * COLUMNS);
    }

    /// @param unit of the values up
    List<String> lines(String unit) {
      List<String> lines = new ArrayList<>();
      for (int row = rows - 1; row >= 0; row--) {
        boolean isTick = row % ROWS_A_DECADE == 0;
        double value = Math.pow(10, lowest + (double) row / ROWS_A_DECADE);
        StringBuilder line =
            new StringBuilder(isTick ? margin(number(value) + " " + unit) + "┤" : margin("") + "│");
        for (String cell : cells[row]) {
          line.append(cell == null ? " " : cell);
        }
        lines.add(line.toString().stripTrailing());
      }
      lines.add(margin("") + "└" + "─".repeat(COLUMNS + 1));
      lines.add(percents());
      return lines;
    }

    private String percents() {
      StringBuilder line = new StringBuilder(margin("") + " ");
      for (int percent = 0; percent <= 100 * across + 0.5; percent += 20) {
        int at = MARGIN + 1 + column(percent / 100.0);
        line.append(" ".repeat(Math.max(0, at - line.length()))).append(percent).append('%');
      }
      return line.toString();
    }

    private static String margin(String text) {
      return format("%" + MARGIN + "s", text);
    }

    private static String number(double value) {
      return value < 1
          ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
          : format("%,.0f", value);
    }
  }
}
