package dev.gamut.checker.lock;

import static dev.gamut.base.Invariant.require;

import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.lock.LockHistoryReader.LockHistory;
import dev.gamut.checker.lock.LockRules.Breach;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Judges a history of locks with leases and fencing tokens: whether more sessions than permitted
/// held a lock at once, whether each grant has a higher token than those before it, and whether the
/// resource that a lock guards refused the tokens that were out of date.
///
/// The operations, each with the lock as its key:
///
/// - `acquire`, which returns the token;
/// - `release`, and `lost` when the holder learned that its lease had ended. Their argument is the
///   token, or null for the one that the session has;
/// - `write` of a token: a use of the resource that presented it, `ok` when the resource took it.
///
/// A session is a process of the history. It counts as a holder from the end of its `acquire` to
/// the beginning of its `release` or `lost`, of its next `acquire` with another token, or of the
/// first operation of unknown outcome, in which it may have died. What is reported is certain.
/// Takes time that grows little faster than the history.
public final class LockChecker {
  private static final int ANOMALIES_MAX = 100;

  private LockChecker() {}

  /// Whether the operations carry tokens; other histories of locks are for the plain mutex of the
  /// linearizability checker.
  public static boolean hasTokens(History history) {
    return LockHistoryReader.hasTokens(history.operations());
  }

  /// Judges locks that one session at a time may hold.
  ///
  /// @throws HistoryFormatException when an operation is none of those, or has no token
  public static ConsistencyVerdict check(History history) throws HistoryFormatException {
    return check(history, 1);
  }

  /// @param permits how many sessions may hold a lock at once. Of more than one, writes are not
  ///   judged: an older token may still be valid
  /// @throws HistoryFormatException when an operation is none of those, or has no token
  public static ConsistencyVerdict check(History history, int permits)
      throws HistoryFormatException {
    require(permits > 0, "permits not positive: %d", permits);
    List<Breach> breaches = new ArrayList<>();
    boolean writes = false;
    for (LockHistory lock : LockHistoryReader.read(history)) {
      breaches.addAll(LockRules.broken(lock, permits));
      writes |= !lock.writes().isEmpty();
    }
    List<Anomaly> first =
        breaches.stream()
            .sorted(Comparator.comparingInt(Breach::event))
            .limit(ANOMALIES_MAX)
            .map(Breach::anomaly)
            .toList();
    String level = permits == 1 ? "exclusive" : "limited to " + permits;
    ConsistencyVerdict judgement = ConsistencyVerdict.of(history, level, first);
    return permits > 1 && writes
        ? judgement.noting(
            "Writes were not checked: with several holders, an older token may still be"
                + " valid.")
        : judgement;
  }
}
