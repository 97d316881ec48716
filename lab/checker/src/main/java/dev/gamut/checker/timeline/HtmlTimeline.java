package dev.gamut.checker.timeline;

import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.Text;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryValueText;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.linearizability.CheckResult;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A verdict as a page for a browser, which needs nothing but itself: a lane a process, a bar an
/// operation from its call to its return, a dot where it takes effect in the longest order found,
/// and in red what cannot be placed. Of a large history only what is around the failure is drawn.
public final class HtmlTimeline {
  private static final int KEYS_MAX = 10;
  private static final int OPERATIONS_MAX = 600;
  private static final String LEGEND =
      """
      <span class="key"><span class="placed">placed</span>
        <span class="stuck">cannot be placed</span> <span class="waiting">waiting</span>
        <span class="beside">irrelevant or later</span></span>
        one lane per process · each bar spans from call to return
        · a dot marks where the operation takes effect in the longest order
      """;

  private final StringBuilder out = new StringBuilder();

  private HtmlTimeline() {}

  /// A whole page: the keys that are wrong, or else the first ones.
  public static String render(CheckResult result, History history) {
    HtmlTimeline page = new HtmlTimeline();
    List<KeyCheckResult> wrong = result.violated();
    List<KeyCheckResult> drawn = wrong.isEmpty() ? result.keys() : wrong;
    for (KeyCheckResult key : drawn.subList(0, Math.min(KEYS_MAX, drawn.size()))) {
      page.key(key, history);
    }
    String verdict = result.verdict().words();
    String summary =
        format(
            "model %s · %,d operations · %,d keys, %,d of them not linearizable · %,d steps",
            result.model().word(),
            history.operations().size(),
            result.keys().size(),
            wrong.size(),
            result.steps());
    String colour = result.verdict().name().toLowerCase(Locale.ROOT);
    return HtmlTimelinePage.of(
        new HtmlTimelinePage.Head(verdict, colour, summary, LEGEND), page.out);
  }

  private void key(KeyCheckResult key, History history) {
    TimelineWindow window = TimelineWindow.of(key, history, OPERATIONS_MAX);
    String name = key.key() == null ? "the history" : "key " + HistoryValueText.show(key.key());
    out.append("<section><h2>").append(HtmlTimelinePage.escape(name)).append(": ");
    out.append(key.verdict().words()).append("</h2>\n<p>");
    String rule = ViolationExplanation.of(key, history);
    if (rule != null) {
      out.append("<b>").append(HtmlTimelinePage.escape(rule)).append(".</b> ");
    }
    out.append(HtmlTimelinePage.escape(account(key)));
    if (window.skipped > 0) {
      out.append(format(" %,d operations on this key are not drawn.", window.skipped));
    }
    out.append("</p>\n");
    Map<Integer, Integer> lanes = lanes(window);
    StringBuilder bars = new StringBuilder();
    Map<Integer, Integer> together = new HashMap<>();
    for (TimelineWindow.Row row : window.rows) {
      int lane = lanes.getOrDefault(row.operation().process(), 0);
      bars.append(bar(row, lane, window.columns())).append(moment(row, lane, together));
    }
    List<String> names = lanes.keySet().stream().map(HtmlTimeline::lane).toList();
    HtmlTimelinePage.lanes(out, names, window.columns(), bars);
  }

  private static String lane(int process) {
    return process == Operation.INITIAL ? "initially" : String.valueOf(process);
  }

  private static String account(KeyCheckResult key) {
    Operation stuck = key.stuck();
    if (stuck == null) {
      return format("%,d operations.", key.operations());
    }
    String held = key.order().isEmpty() ? "" : " and then holds " + key.order().getLast().state();
    return format(
        "Of %,d operations the longest order places %,d%s. No order places %s%s in time.",
        key.operations(), key.order().size(), held, stuck.describe(), at(stuck));
  }

  private static String at(Operation operation) {
    int line = operation.invocation().line();
    return line == 0 ? "" : " (line " + line + ")";
  }

  private static Map<Integer, Integer> lanes(TimelineWindow window) {
    Map<Integer, Integer> lanes = new LinkedHashMap<>();
    window.rows.stream()
        .map(row -> row.operation().process())
        .distinct()
        .sorted()
        .forEach(process -> lanes.put(process, lanes.size()));
    return lanes;
  }

  private static String bar(TimelineWindow.Row row, int lane, int columns) {
    Operation operation = row.operation();
    boolean open = operation.completion().event() == OperationCompletion.NEVER;
    int to = open ? columns + 1 : row.to();
    String classes =
        Text.format(
            "%s %s%s",
            row.standing().name().toLowerCase(Locale.ROOT),
            operation.outcome().word(),
            operation.outcome() == RecordedOutcome.INFO && open ? " open" : "");
    return HtmlTimelinePage.bar(classes, row.from(), to, lane, title(row), operation.describe());
  }

  private static String title(TimelineWindow.Row row) {
    String place =
        row.place() == 0
            ? ""
            : format("\nplace %,d in the order, after it: %s", row.place(), row.state());
    return "process " + row.operation().describe() + at(row.operation()) + place;
  }

  /// Those that take effect between the same two events stand side by side, in their order of
  /// invocation, which is not always that of their places: the number says which is first.
  private static String moment(TimelineWindow.Row row, int lane, Map<Integer, Integer> together) {
    if (row.place() == 0) {
      return "";
    }
    int before = together.merge(row.moment(), 1, Integer::sum) - 1;
    double at = row.moment() + 0.15 + 0.7 * (1 - Math.pow(0.8, before));
    return Text.format("<i style=\"--m:%.3f;--l:%d\" title=\"%d\"></i>\n", at, lane, row.place());
  }

  /// The same in every country: the page's styles are numbers too.
  @FormatMethod
  private static String format(String format, Object... arguments) {
    return Text.format(format, arguments);
  }
}
