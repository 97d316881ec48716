package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.internal.SequenceWindow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tells the target table of a migration exactly which write numbers were used by writes whose
/// outcomes are forgotten. With only an upper bound, the target would treat the unused numbers
/// below it as forgotten too.
public final class ExpiredOutcomeNumbers {
  /// The maximum number of write numbers with forgotten outcomes that a migration lists
  /// individually for its target table, for all clients together. The list is limited because
  /// writes wait while the cutover transfers it. The target retains no more than this for one
  /// client.
  private static final Limit COUNT_MAX = new Limit("leaderless.migrated-numbers", 32_768, 1, 16);

  private static final CallerWrites.Write UNKNOWN =
      new CallerWrites.Write(Version.NONE, 0, CallerWrites.UNKNOWN_VALUE);

  private ExpiredOutcomeNumbers() {}

  /// Prepares the clients' recent writes (`callers`) for a migration's target table. Each write
  /// whose outcome is forgotten is added individually, with an unknown outcome. That lowers
  /// [CallerWrites#lowestKnown], below which the target treats even unused numbers as forgotten.
  ///
  /// @param callers can contain a client more than once
  public static List<CallerWrites> enumerate(List<CallerWrites> callers, ClientSequences numbers) {
    Map<Long, CallerWrites> merged = new TreeMap<>();
    callers.forEach(each -> merged.merge(each.client(), each, ExpiredOutcomeNumbers::merge));
    List<CallerWrites> pending = new ArrayList<>(merged.values());
    // Clients with few numbers leave their share to the others.
    Map<Long, Long> counts = new TreeMap<>();
    merged.keySet().forEach(id -> counts.put(id, numbers.unfinished(id).exact().dotCount()));
    pending.sort(Comparator.comparing(each -> counts.getOrDefault(each.client(), 0L)));
    List<CallerWrites> all = new ArrayList<>();
    int left = COUNT_MAX.getInt();
    for (CallerWrites caller : pending) {
      int share = left / (pending.size() - all.size());
      all.add(enumerate(caller, numbers.unfinished(caller.client()), share));
      left -= all.getLast().writes().size() - caller.writes().size();
    }
    return all;
  }

  private static CallerWrites merge(CallerWrites one, CallerWrites other) {
    SortedMap<Long, CallerWrites.Write> writes = new TreeMap<>(one.writes());
    writes.putAll(other.writes());
    return new CallerWrites(one.client(), Math.max(one.lowestKnown(), other.lowestKnown()), writes);
  }

  private static CallerWrites enumerate(CallerWrites caller, SequenceWindow used, int countMax) {
    if (used.highest() < caller.lowestKnown() - 1) {
      return caller;
    }
    SortedMap<Long, CallerWrites.Write> writes = new TreeMap<>(caller.writes());
    int left = countMax;
    for (SequenceWindow.Range range : used.exactRanges().reversed()) {
      for (long n = Math.min(range.last(), caller.lowestKnown() - 1); n >= range.first(); n--) {
        if (!writes.containsKey(n) && left-- == 0) {
          return new CallerWrites(caller.client(), n + 1, writes);
        }
        writes.putIfAbsent(n, UNKNOWN);
      }
    }
    long summarized = used.summary().isEmpty() ? 0 : used.summary().getLast().last();
    return new CallerWrites(
        caller.client(), Math.min(caller.lowestKnown(), summarized + 1), writes);
  }
}
