package dev.gamut.checker.anomaly;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.timeline.HtmlTimelinePage;
import dev.gamut.checker.timeline.TimelineColumns;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A judgement as a page for a browser: each anomaly in a sentence, with a lane a session, its
/// operations in red, and in grey what else these sessions did meanwhile.
final class HtmlAnomalyReport {
  private static final int BESIDE_MAX = 200;
  private static final String LEGEND =
      """
      <span class="key"><span class="stuck">part of the anomaly</span>
        <span class="beside">other operations of these sessions</span></span>
        one lane per session · each bar spans from call to return
      """;

  private final ConsistencyVerdict judgement;
  private final StringBuilder out = new StringBuilder();

  private HtmlAnomalyReport(ConsistencyVerdict judgement) {
    this.judgement = judgement;
  }

  static String of(ConsistencyVerdict judgement) {
    HtmlAnomalyReport picture = new HtmlAnomalyReport(judgement);
    judgement.anomalies().forEach(picture::section);
    String summary = TextAnomalyReport.summary(judgement);
    String note = judgement.note().isEmpty() ? "" : " · " + judgement.note();
    String colour = judgement.answer().name().toLowerCase(Locale.ROOT);
    return HtmlTimelinePage.of(
        new HtmlTimelinePage.Head(judgement.verdict(), colour, summary + note, LEGEND),
        picture.out);
  }

  private void section(Anomaly anomaly) {
    out.append("<section><h2>")
        .append(HtmlTimelinePage.escape(anomaly.name()))
        .append("</h2>\n<p><b>");
    out.append(HtmlTimelinePage.escape(anomaly.sentence())).append(".</b></p>\n");
    links(anomaly);
    List<Operation> drawn = drawn(anomaly);
    List<Integer> lanes = drawn.stream().map(Operation::process).distinct().sorted().toList();
    TimelineColumns columns = new TimelineColumns(drawn);
    StringBuilder bars = new StringBuilder();
    for (Operation each : drawn) {
      String style = anomaly.operations().contains(each) ? "stuck" : "beside";
      bars.append(bar(each, style, columns, lanes.indexOf(each.process())));
    }
    HtmlTimelinePage.lanes(
        out, lanes.stream().map(String::valueOf).toList(), columns.count(), bars);
  }

  private void links(Anomaly anomaly) {
    if (anomaly.links().isEmpty()) {
      return;
    }
    out.append("<ol>\n");
    for (int i = 0; i < anomaly.links().size(); i++) {
      out.append("<li>")
          .append(
              HtmlTimelinePage.escape(OperationDescriptions.label(anomaly.operations().get(i))));
      out.append("<br>↓ ")
          .append(HtmlTimelinePage.escape(anomaly.links().get(i)))
          .append("</li>\n");
    }
    out.append("</ol>\n");
  }

  private List<Operation> drawn(Anomaly anomaly) {
    Set<Operation> chosen = new HashSet<>(anomaly.operations());
    Set<Integer> sessions = new HashSet<>();
    int first = Integer.MAX_VALUE;
    int last = 0;
    for (Operation each : anomaly.operations()) {
      sessions.add(each.process());
      first = Math.min(first, each.index());
      last = Math.max(last, each.index());
    }
    List<Operation> all = judgement.history().operations();
    for (int i = last; i >= first && i < all.size() && chosen.size() < BESIDE_MAX; i--) {
      if (sessions.contains(all.get(i).process())) {
        chosen.add(all.get(i));
      }
    }
    List<Operation> drawn = new ArrayList<>(chosen);
    drawn.sort(Comparator.comparingInt(Operation::index));
    return drawn;
  }

  private static String bar(Operation operation, String style, TimelineColumns columns, int lane) {
    boolean open = operation.completion().event() == OperationCompletion.NEVER;
    String text = OperationDescriptions.label(operation);
    return HtmlTimelinePage.bar(
        style + " " + operation.outcome().word() + (open ? " open" : ""),
        columns.from(operation),
        columns.to(operation) + (open ? 1 : 0),
        lane,
        "session " + text + OperationDescriptions.where(operation),
        text);
  }
}
