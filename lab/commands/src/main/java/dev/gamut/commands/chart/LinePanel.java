package dev.gamut.commands.chart;

import dev.gamut.base.Text;
import java.util.List;

/// One panel of an SVG chart: axes, areas and lines over a common horizontal axis.
public final class LinePanel {
  private static final int TICKS_MAX = 10;

  private final StringBuilder out;
  private final Box box;
  private final Axis across;
  private final Axis up;

  /// Where the panel is, in pixels.
  public record Box(int left, int top, int width, int height) {}

  /// What an axis shows.
  ///
  /// @param isLog whether each step is ten times the one before; `from` is more than 0 then
  public record Axis(String title, double from, double to, boolean isLog) {
    /// From 0 to 1 where it is within the axis; what is beyond it is at its end.
    double part(double value) {
      double within = Math.clamp(value, from, to);
      return isLog ? Math.log(within / from) / Math.log(to / from) : (within - from) / (to - from);
    }

    /// Round numbers, not too many.
    double[] ticks() {
      if (isLog) {
        int count = 1 + (int) Math.floor(Math.log10(to / from) + 1e-9);
        double[] ticks = new double[count];
        for (int i = 0; i < count; i++) {
          ticks[i] = from * Math.pow(10, i);
        }
        return ticks;
      }
      double step = step();
      double first = Math.ceil(from / step) * step;
      double[] ticks = new double[1 + (int) Math.floor((to - first) / step + 1e-9)];
      for (int i = 0; i < ticks.length; i++) {
        ticks[i] = first + i * step;
      }
      return ticks;
    }

    private double step() {
      double least = (to - from) / TICKS_MAX;
      double ten = Math.pow(10, Math.floor(Math.log10(least)));
      for (double factor : new double[] {1, 2, 5}) {
        if (factor * ten >= least) {
          return factor * ten;
        }
      }
      return 10 * ten;
    }
  }

  /// A place in the units of the axes.
  public record Point(double x, double y) {}

  public LinePanel(StringBuilder out, Box box, Axis across, Axis up) {
    this.out = out;
    this.box = box;
    this.across = across;
    this.up = up;
  }

  /// The largest value that it shows.
  public double top() {
    return up.to();
  }

  /// Fills what is below some points.
  public void area(String style, List<Point> points) {
    StringBuilder corners = new StringBuilder(at(points.getFirst().x(), up.from()));
    points.forEach(point -> corners.append(' ').append(at(point.x(), point.y())));
    corners.append(' ').append(at(points.getLast().x(), up.from()));
    add("<polygon class=\"%s\" points=\"%s\"/>", style, corners);
  }

  public void line(String style, List<Point> points) {
    StringBuilder corners = new StringBuilder();
    points.forEach(point -> corners.append(at(point.x(), point.y())).append(' '));
    add("<polyline class=\"%s\" points=\"%s\"/>", style, corners.toString().strip());
  }

  /// Writes beside a place.
  public void label(String style, Point point, String text) {
    add("<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>", style, x(point), y(point), text);
  }

  /// Draws what the other things are measured by; call it after the areas and before the lines.
  public void axes() {
    int bottom = box.top + box.height;
    for (double tick : up.ticks()) {
      double y = y(new Point(across.from(), tick));
      add(
          "<path class=\"grid\" d=\"M%d %.1fh%d\"/><text class=\"up\" x=\"%d\""
              + " y=\"%.1f\">%s</text>",
          box.left, y, box.width, box.left - 8, y + 4, number(tick));
    }
    for (double tick : across.ticks()) {
      double x = x(new Point(tick, up.from()));
      add(
          "<path class=\"axis\" d=\"M%.1f %dv5\"/><text class=\"across\" x=\"%.1f\""
              + " y=\"%d\">%s</text>",
          x, bottom, x, bottom + 19, number(tick));
    }
    add("<path class=\"axis\" d=\"M%d %dv%dh%d\"/>", box.left, box.top, box.height, box.width);
    add("<text class=\"title\" x=\"%d\" y=\"%d\">%s</text>", box.left, box.top - 10, up.title());
    add(
        "<text class=\"across\" x=\"%d\" y=\"%d\">%s</text>",
        box.left + box.width / 2, bottom + 38, across.title());
  }

  private static String number(double value) {
    return Text.format(value == Math.rint(value) ? "%,.0f" : "%,.1f", value);
  }

  private String at(double x, double y) {
    Point point = new Point(x, y);
    return Text.format("%.1f,%.1f", x(point), y(point));
  }

  private double x(Point point) {
    return box.left + box.width * across.part(point.x());
  }

  private double y(Point point) {
    return box.top + box.height * (1 - up.part(point.y()));
  }

  @com.google.errorprone.annotations.FormatMethod
  private void add(String pattern, Object... arguments) {
    out.append(Text.format(pattern, arguments)).append('\n');
  }
}
