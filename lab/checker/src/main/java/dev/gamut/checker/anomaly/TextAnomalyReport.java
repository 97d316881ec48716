package dev.gamut.checker.anomaly;

import dev.gamut.base.Text;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.timeline.TextTimelinePage;
import dev.gamut.checker.timeline.TimelineColumns;
import java.util.Comparator;
import java.util.List;

/// A judgement for a terminal: each anomaly in a sentence, and its operations drawn, one a line.
final class TextAnomalyReport extends TextTimelinePage {
  private static final int ANOMALIES_MAX = 3;

  private TextAnomalyReport(int columns) {
    super(columns);
  }

  static String of(ConsistencyVerdict judgement, int columns) {
    TextAnomalyReport picture = new TextAnomalyReport(columns);
    picture.line("%s: %s", judgement.verdict(), summary(judgement));
    if (!judgement.note().isEmpty()) {
      picture.line("%s", judgement.note());
    }
    List<Anomaly> anomalies = judgement.anomalies();
    for (Anomaly each : anomalies.subList(0, Math.min(ANOMALIES_MAX, anomalies.size()))) {
      picture.anomaly(each);
    }
    if (anomalies.size() > ANOMALIES_MAX) {
      picture.line("%nand %,d more", anomalies.size() - ANOMALIES_MAX);
    }
    return picture.out.toString();
  }

  static String summary(ConsistencyVerdict judgement) {
    List<Operation> operations = judgement.history().operations();
    long sessions = operations.stream().mapToInt(Operation::process).distinct().count();
    return Text.format("%,d operations of %,d sessions", operations.size(), sessions);
  }

  private void anomaly(Anomaly anomaly) {
    line("%n%s: %s", anomaly.name(), anomaly.sentence());
    line("");
    for (int i = 0; i < anomaly.links().size(); i++) {
      line("    %s", cut(OperationDescriptions.label(anomaly.operations().get(i)), width - 4));
      line("      ↓ %s", cut(anomaly.links().get(i), width - 8));
    }
    if (!anomaly.links().isEmpty()) {
      line("    back to the first%n");
    }
    bars(anomaly.operations());
  }

  private void bars(List<Operation> involved) {
    List<Operation> rows =
        involved.stream().distinct().sorted(Comparator.comparingInt(Operation::index)).toList();
    TimelineColumns columns = new TimelineColumns(rows);
    int longest =
        rows.stream().mapToInt(each -> OperationDescriptions.label(each).length()).max().orElse(0);
    int labels = Math.min(longest, width - BARS_MIN - 5);
    for (Operation each : rows) {
      line(
          "    %s %s",
          fitted(OperationDescriptions.label(each), labels), bar(each, columns, labels));
    }
  }

  private String bar(Operation operation, TimelineColumns columns, int labels) {
    int room = width - labels - 7;
    boolean open = operation.outcome() == RecordedOutcome.INFO;
    int from = columns.from(operation) * room / columns.count();
    int to = open ? room : Math.max(columns.to(operation) * room / columns.count(), from + 1);
    return bar(from, to, open);
  }
}
