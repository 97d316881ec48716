package dev.gamut.checker.session;

import dev.gamut.checker.history.Operation;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// A moment for each write that is right when the history is linearizable, and a good guess when
/// sessions lag behind a little.
///
/// The *zone* of a write goes from the first end to the last beginning of itself and its reads
/// (Gibbons and Korach, "Testing shared memories", 1997). If that is forward in time, the key held
/// the value throughout, and no other zone of this kind overlaps it. Other values were held for a
/// moment only, outside these zones.
final class EstimatedWriteTimes {
  private EstimatedWriteTimes() {}

  /// By access, for writes. Two for each event of the history, so that there is room between them.
  static long[] of(SessionAccesses all) {
    int[] firstEnd = new int[all.count()];
    int[] lastBegin = new int[all.count()];
    Arrays.fill(firstEnd, Integer.MAX_VALUE);
    for (int access = all.keys.size(); access < all.count(); access++) {
      Operation operation = all.history.operations().get(all.operation[access]);
      int write = all.write[access] ? access : all.source[access];
      firstEnd[write] = Math.min(firstEnd[write], operation.deadline());
      lastBegin[write] = Math.max(lastBegin[write], operation.invocation().event());
    }
    @SuppressWarnings({"unchecked", "rawtypes"})
    TreeMap<Integer, Integer>[] held = new TreeMap[all.keys.size()];
    Arrays.setAll(held, _ -> new TreeMap<>());
    for (int write = all.keys.size(); write < all.count(); write++) {
      if (all.write[write] && firstEnd[write] < lastBegin[write]) {
        held[all.key[write]].put(firstEnd[write], lastBegin[write]);
      }
    }
    long[] moments = new long[all.count()];
    for (int write = all.keys.size(); write < all.count(); write++) {
      if (firstEnd[write] < lastBegin[write]) {
        moments[write] = 2L * firstEnd[write];
      } else if (all.write[write]) {
        int begin = lastBegin[write];
        Map.Entry<Integer, Integer> other = held[all.key[write]].floorEntry(begin);
        boolean within = other != null && other.getValue() > begin;
        moments[write] = within ? 2L * other.getValue() + 1 : 2L * begin;
      }
    }
    return moments;
  }
}
