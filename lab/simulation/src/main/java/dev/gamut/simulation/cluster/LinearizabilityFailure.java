package dev.gamut.simulation.cluster;

import dev.gamut.base.Text;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryValueText;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.linearizability.CheckResult;
import dev.gamut.checker.linearizability.problem.KeyCheckResult;
import dev.gamut.checker.timeline.HtmlTimeline;
import dev.gamut.checker.timeline.TextTimeline;
import dev.gamut.checker.timeline.ViolationExplanation;
import dev.gamut.simulation.event.FaultReport;
import java.util.List;
import java.util.Locale;

/// A history that is not linearizable, and the faults under which it came about.
public record LinearizabilityFailure(History history, CheckResult result, FaultReport faults) {
  private static final int COLUMNS = 100;
  private static final long NEARBY_NANOS = 5_000_000_000L;
  private static final int NEARBY_MAX = 12;

  /// The broken rule in the first line; then the operations around it, drawn, and what had struck
  /// shortly before.
  public String text() {
    Operation stuck = result.violated().getFirst().stuck();
    StringBuilder text = new StringBuilder("linearizability: ").append(rule()).append('\n');
    text.append(new TextTimeline(COLUMNS).render(result, history));
    if (stuck != null) {
      text.append("faults in the 5 seconds before ").append(stuck.describe()).append(" ended:\n");
      nearby(stuck).forEach(strike -> text.append(line(strike)));
    }
    return text.toString().stripTrailing();
  }

  /// The key, and what it broke, in a sentence.
  public String rule() {
    KeyCheckResult key = result.violated().getFirst();
    String rule = ViolationExplanation.of(key, history);
    Operation stuck = key.stuck();
    String why =
        rule != null ? rule : "no order explains " + (stuck == null ? "it" : stuck.describe());
    return "key " + HistoryValueText.show(key.key()) + ": " + why;
  }

  /// The page that `gamut check --html` draws.
  public String html() {
    return HtmlTimeline.render(result, history);
  }

  /// The last faults that had struck when an operation ended.
  public List<FaultReport.Strike> nearby(Operation operation) {
    boolean isOpen = operation.completion().event() == OperationCompletion.NEVER;
    long end = isOpen ? operation.invocation().nanos() : operation.completion().nanos();
    List<FaultReport.Strike> nearby =
        faults.strikes().stream()
            .filter(strike -> strike.nanos() <= end && strike.nanos() >= end - NEARBY_NANOS)
            .toList();
    return nearby.subList(Math.max(0, nearby.size() - NEARBY_MAX), nearby.size());
  }

  private static String line(FaultReport.Strike strike) {
    String kind = strike.kind().name().toLowerCase(Locale.ROOT);
    return Text.format("  %9.3f s  %s%n", strike.nanos() / 1e9, kind);
  }
}
