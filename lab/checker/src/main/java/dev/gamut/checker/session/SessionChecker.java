package dev.gamut.checker.session;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.problem.CheckOptions.NilReads;
import java.util.List;

/// Judges a history of reads and writes by a [SessionLevel]. A session is a process of the history.
///
/// Every write of a key needs a value or a version of its own, so that a read tells which write it
/// saw. Then the levels below [SessionLevel#SEQUENTIAL] take time that grows little faster than the
/// history. Operations that failed have no effect; those of unknown outcome have one if their value
/// was read.
public final class SessionChecker {
  private final SessionAccesses all;
  private final SessionLevel level;
  private final Limits limits;

  private SessionChecker(SessionAccesses all, SessionLevel level, Limits limits) {
    this.all = all;
    this.level = level;
    this.limits = limits;
  }

  /// Judges a history in which a read of nothing saw that nothing was there.
  ///
  /// @throws HistoryFormatException when operations cannot be judged by this level, or a read could
  ///   be of several writes
  public static ConsistencyVerdict check(History history, SessionLevel level)
      throws HistoryFormatException {
    return check(history, level, NilReads.ABSENT, Limits.none());
  }

  /// @param limits for [SessionLevel#SEQUENTIAL], which may need a long search
  public static ConsistencyVerdict check(
      History history, SessionLevel level, NilReads nilReads, Limits limits)
      throws HistoryFormatException {
    AccessReader reader = new AccessReader(history, nilReads);
    if (!reader.anomalies.isEmpty()) {
      return ConsistencyVerdict.of(history, level.word(), reader.anomalies);
    }
    reader.settle(level, false);
    SessionChecker checker = new SessionChecker(reader.accesses(), level, limits);
    ConsistencyVerdict judgement = checker.judge();
    if (judgement.answer() != Answer.KEPT || reader.unclear() == 0) {
      return judgement;
    }
    reader.settle(level, true);
    judgement = new SessionChecker(reader.accesses(), level, limits).judge();
    return judgement.answer() != Answer.BROKEN
        ? judgement
        : ConsistencyVerdict.undecided(history, level.word(), unclear(reader.unclear()));
  }

  private static String unclear(int reads) {
    return Text.format(
        "%,d reads of an absent value could each have observed several deletes; all other"
            + " operations satisfy the level",
        reads);
  }

  private ConsistencyVerdict judge() {
    boolean oneOrder = level == SessionLevel.SEQUENTIAL;
    SessionLevel first = oneOrder ? SessionLevel.CAUSAL : level;
    Graph graph = AccessOrderConstraints.of(all, first);
    List<Anomaly> anomalies = ConstraintCycleFinder.of(all, first, graph);
    if (!anomalies.isEmpty() || !oneOrder) {
      return ConsistencyVerdict.of(all.history, level.word(), anomalies);
    }
    if (HeuristicOrderSearch.finds(all, graph)) {
      return ConsistencyVerdict.kept(all.history, level.word());
    }
    Graph saturated = AccessOrderConstraints.of(all, level);
    anomalies = ConstraintCycleFinder.of(all, level, saturated);
    return anomalies.isEmpty()
        ? new SequentialSearch(all, saturated, limits).judge()
        : ConsistencyVerdict.of(all.history, level.word(), anomalies);
  }
}
