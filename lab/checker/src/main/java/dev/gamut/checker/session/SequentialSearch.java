package dev.gamut.checker.session;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.linearizability.Limits;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Looks for one order of all accesses in which every read returns the latest write, session by
/// session in its order. That is NP-complete (Gibbons and Korach, "Testing shared memories", 1997),
/// so it may end undecided.
///
/// Depth first, by [PartialAccessOrder]. A set of placed accesses that led nowhere is not searched
/// again. Writes are tried in the order of their [EstimatedWriteTimes].
final class SequentialSearch {
  private final PartialAccessOrder order;
  private final SessionAccesses all;
  private final Limits limits;
  private final long[] moments;
  private final List<Choice> choices = new ArrayList<>();

  /// How much of each chain was placed.
  private final Set<IntBuffer> failed = new HashSet<>();

  private final long failedMax;
  private long steps;
  private int furthest;
  private int[] stuck = {};

  /// Writes that could come next, and how many accesses had been placed before.
  private static final class Choice {
    final int[] writes;
    final int since;
    int next;

    Choice(int[] writes, int since) {
      this.writes = writes;
      this.since = since;
    }
  }

  SequentialSearch(SessionAccesses all, Graph graph, Limits limits) {
    this.all = all;
    this.order = new PartialAccessOrder(all, graph);
    this.limits = limits;
    this.moments = EstimatedWriteTimes.of(all);
    this.failedMax = 50 * limits.configurations() / (4L * all.chains() + 50);
  }

  ConsistencyVerdict judge() {
    String level = SessionLevel.SEQUENTIAL.word();
    while (true) {
      order.placeWhatIsSafe();
      if (order.isWhole()) {
        return ConsistencyVerdict.kept(all.history, level);
      }
      if (order.count() > furthest) {
        furthest = order.count();
        stuck = order.ready();
      }
      int[] writes = possibleWrites();
      if (writes.length > 0 && !failed.contains(IntBuffer.wrap(order.inChains()))) {
        choices.add(new Choice(writes, order.count()));
      }
      if (!tryNext()) {
        return ConsistencyVerdict.of(
            all.history,
            level,
            List.of(CycleExplanation.deadEnd(all, furthest - all.keys.size(), stuck)));
      }
      if (++steps >= limits.steps() || failed.size() > failedMax || limits.expired()) {
        return ConsistencyVerdict.undecided(
            all.history,
            level,
            "the search reached its limit without finding an order or a violation");
      }
    }
  }

  /// Goes back to the latest choice that has another write to try.
  private boolean tryNext() {
    while (!choices.isEmpty()) {
      Choice choice = choices.getLast();
      while (order.count() > choice.since) {
        order.takeBack();
      }
      if (choice.next < choice.writes.length) {
        order.place(choice.writes[choice.next++]);
        return true;
      }
      failed.add(IntBuffer.wrap(order.inChains().clone()));
      choices.removeLast();
    }
    return false;
  }

  private int[] possibleWrites() {
    return Arrays.stream(order.ready())
        .filter(order::isPossibleWrite)
        .boxed()
        .sorted(Comparator.comparingLong(write -> moments[write]))
        .mapToInt(Integer::intValue)
        .toArray();
  }
}
