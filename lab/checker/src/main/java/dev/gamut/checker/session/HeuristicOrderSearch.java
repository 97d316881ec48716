package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.checker.graph.Graph;
import java.util.Arrays;

/// Guesses one order of all accesses by their [EstimatedWriteTimes], and corrects it wherever that
/// leads nowhere. This is fast, and finds an order of nearly every history of a store that keeps
/// one; when it finds none there may still be one.
final class HeuristicOrderSearch {
  private static final int CORRECTIONS_MAX = 2_000;

  private final PartialAccessOrder order;
  private final SessionAccesses all;
  private final long[] moments;

  /// The edges of the graph, the other way round.
  private final Graph before;

  /// By write: how often it was found to be placed too early or too late.
  private final int[] corrected;

  /// By write: another one that is placed first, as long as that leads on.
  private final int[] putOff;

  private HeuristicOrderSearch(SessionAccesses all, Graph graph) {
    this.all = all;
    this.order = new PartialAccessOrder(all, graph);
    this.moments = EstimatedWriteTimes.of(all);
    this.before = graph.reversed();
    this.corrected = new int[all.count()];
    this.putOff = new int[all.count()];
    Arrays.fill(putOff, NONE);
  }

  static boolean finds(SessionAccesses all, Graph graph) {
    return new HeuristicOrderSearch(all, graph).find();
  }

  private boolean find() {
    for (int corrections = 0; corrections < CORRECTIONS_MAX; ) {
      order.placeWhatIsSafe();
      if (order.isWhole()) {
        return true;
      }
      int next = NONE;
      for (int access : order.ready()) {
        boolean possible = order.isPossibleWrite(access) && !isPutOff(access);
        if (possible && (next == NONE || moments[access] < moments[next])) {
          next = access;
        }
      }
      if (next != NONE) {
        order.place(next);
      } else if (correct()) {
        corrections++;
      } else {
        return false;
      }
    }
    return false;
  }

  /// Every write that could come next is kept out by a value that still has to be read, and these
  /// reads wait for one another in a circle. Of the writes in it, the pair whose order was least
  /// clear changes places.
  private boolean correct() {
    int later = leastClear(inCircle());
    if (later == NONE) {
      return false;
    }
    if (isPutOff(later)) {
      corrected[later]++;
      putOff[later] = NONE;
      return true;
    }
    int held = order.held(later);
    if (held < all.keys.size()) {
      return false;
    }
    while (order.isPlaced(held)) {
      order.takeBack();
    }
    putOff[held] = later;
    corrected[held]++;
    return true;
  }

  /// An access that waits for itself, or [SessionAccesses#NONE].
  private int inCircle() {
    int[] ready = order.ready();
    int at = ready.length == 0 ? NONE : ready[0];
    boolean[] seen = new boolean[all.count()];
    while (at != NONE && !seen[at]) {
      seen[at] = true;
      at = awaited(at);
    }
    return at;
  }

  private int leastClear(int start) {
    int later = NONE;
    int at = start;
    while (at != NONE) {
      if (isKeptOut(at) && (later == NONE || doubt(at) < doubt(later))) {
        later = at;
      }
      at = awaited(at);
      if (at == start) {
        return later;
      }
    }
    return NONE;
  }

  private boolean isKeptOut(int access) {
    return all.write[access] && (order.isReady(access) || isPutOff(access));
  }

  private boolean isPutOff(int write) {
    return putOff[write] != NONE && !order.isPlaced(putOff[write]);
  }

  /// Low for a write that may well come before the one that keeps it out.
  private long doubt(int write) {
    boolean put = isPutOff(write);
    int first = put ? putOff[write] : order.held(write);
    int times = corrected[put ? write : first];
    return Math.abs(moments[write] - moments[first]) + times * 2L * all.history.events();
  }

  /// Something that must be placed before this access can be.
  private int awaited(int access) {
    if (isPutOff(access)) {
      return putOff[access];
    }
    if (isKeptOut(access)) {
      int held = order.held(access);
      Graph graph = order.graph;
      for (int edge = graph.firstEdge(held); edge < graph.firstEdge(held + 1); edge++) {
        if (graph.kind(edge) == AccessOrderConstraints.SEEN
            && !order.isPlaced(graph.target(edge))) {
          return graph.target(edge);
        }
      }
    }
    for (int edge = before.firstEdge(access); edge < before.firstEdge(access + 1); edge++) {
      if (!order.isPlaced(before.target(edge))) {
        return before.target(edge);
      }
    }
    return NONE;
  }
}
