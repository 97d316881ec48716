package dev.gamut.checker.anomaly;

import dev.gamut.checker.history.History;
import java.util.List;

/// What a history was found to be by some level of consistency or isolation.
///
/// @param level by its name, such as `causal` or `bounded=2s`
/// @param anomalies the simplest first; empty unless the level is broken
/// @param note what the reader must know about how it was judged, or why it was not; empty when
///   there is nothing to say
public record ConsistencyVerdict(
    History history, String level, Answer answer, List<Anomaly> anomalies, String note) {
  public ConsistencyVerdict {
    anomalies = List.copyOf(anomalies);
  }

  /// Whether the level was kept.
  public enum Answer {
    KEPT,
    BROKEN,
    /// A limit came first, or the history does not say enough.
    UNDECIDED
  }

  public static ConsistencyVerdict kept(History history, String level) {
    return new ConsistencyVerdict(history, level, Answer.KEPT, List.of(), "");
  }

  /// Kept when there are no anomalies.
  public static ConsistencyVerdict of(History history, String level, List<Anomaly> anomalies) {
    Answer answer = anomalies.isEmpty() ? Answer.KEPT : Answer.BROKEN;
    return new ConsistencyVerdict(history, level, answer, anomalies, "");
  }

  public static ConsistencyVerdict undecided(History history, String level, String why) {
    return new ConsistencyVerdict(history, level, Answer.UNDECIDED, List.of(), why);
  }

  /// The same with a further note.
  public ConsistencyVerdict noting(String more) {
    String both = (note + System.lineSeparator() + more).strip();
    return new ConsistencyVerdict(history, level, answer, anomalies, both);
  }

  /// For people: `causal`, `not causal` or `undecided`.
  public String verdict() {
    return switch (answer) {
      case KEPT -> level;
      case BROKEN -> "not " + level;
      case UNDECIDED -> "undecided";
    };
  }

  /// The smallest counterexample in a sentence, or why nothing was decided; empty when all is well.
  public String sentence() {
    return anomalies.isEmpty() ? note : anomalies.getFirst().sentence();
  }

  /// For a terminal.
  ///
  /// @param columns how wide the terminal is
  public String text(int columns) {
    return TextAnomalyReport.of(this, columns);
  }

  /// A page for a browser, which needs nothing but itself.
  public String html() {
    return HtmlAnomalyReport.of(this);
  }
}
