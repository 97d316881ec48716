package dev.gamut.checker.linearizability;

import dev.gamut.checker.linearizability.problem.IntStack;
import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import java.util.ArrayDeque;
import java.util.Deque;

/// The search for an order of the operations on one object that the model allows and that respects
/// real time: Wing and Gong's depth-first search with memory (Lowe, "Testing for linearizability",
/// 2017; Horn and Kroening, "Faster linearizability checking via P-compositionality", 2015).
///
/// A **configuration** is what has been placed so far and the state that led to: a position and a
/// few bits for each operation open at that position, however long the history
/// ([SearchConfiguration]), and how many of each kind of indeterminate operation were used
/// ([IndeterminateOperations]).
///
/// To *place* an operation is to append it to the candidate order. An operation is *due* at its
/// completion. These pruning rules never exclude a valid order:
///
/// 1. **Eager reads.** A read-only operation that matches the current state is placed immediately.
///    It does not affect other operations, so any complete order can be rearranged to have it here.
/// 2. **Earliest deadline first.** Among equivalent operations, only the one that is due first is
///    tried, because any two of them can be swapped. Equivalent indeterminate operations are
///    counted and used in invocation order.
/// 3. **Hidden operations.** When an overwrite is placed, pending operations that are legal in
///    every state could have occurred unobserved just before it. They become *settled*: each can be
///    placed when it is due without changing the state, so settling is as good as placing.
/// 4. **Lazy writes.** A write is placed visibly only when it is due or when a possible next
///    operation can observe it.
/// 5. **Supply** ([PendingObservations]). The search does not leave a state if a value that must
///    still be read would become unreachable. When all written values are distinct, this resolves
///    nearly every choice.
/// 6. **Subsumption** ([VisitedConfigurations]). A configuration is skipped if an earlier one had
///    the same state, had placed at least the same reads, had settled at least the same operations,
///    and had consumed no more of the operations that could still be useful.
///
/// `CellAnalysis` and `AppendKeyAnalysis` narrow the choices before the search. `DifferentialTest`
/// compares the results for every model with those of trying all orders of small histories.
///
/// The search stops at the end of each step budget and can resume there. It never reads a clock.
final class LinearizationSearch {
  enum Status {
    RUNNING,
    LINEARIZABLE,
    VIOLATED
  }

  private static final int FRAME = 5;
  private static final int NODE = 0;
  private static final int MARK = 1;
  private static final int FROM = 2;
  private static final int CURSOR = 3;
  private static final int TRIED_ALL = 4;

  private final SearchConfiguration board;
  private final CandidateStack choices;
  private final VisitedConfigurations configurations;
  private final IntStack frames = new IntStack();
  private Status status = Status.RUNNING;
  private int deepest;
  private int deepestPosition = -1;

  LinearizationSearch(LinearizationProblem problem) {
    board = new SearchConfiguration(problem);
    choices = new CandidateStack(board);
    configurations = new VisitedConfigurations(board.shape());
    enter(-1, 0);
    if (status == Status.RUNNING && board.supply.lacks(board.state())) {
      status = Status.VIOLATED;
    }
  }

  Status status() {
    return status;
  }

  /// How much has been done: transitions tried, and comparisons of configurations, of which about
  /// four cost as much.
  long steps() {
    return board.steps() + configurations.comparisons() / 4;
  }

  /// How many configurations are remembered.
  int remembered() {
    return configurations.size();
  }

  /// Searches until it is decided or about `budget` more steps have been made.
  Status run(long budget) {
    long until = steps() + budget;
    while (status == Status.RUNNING && steps() < until) {
      advance();
    }
    return status;
  }

  private void advance() {
    board.count(1);
    if (frames.size() == 0) {
      status = Status.VIOLATED;
      return;
    }
    int frame = frames.size() - FRAME;
    int cursor = frames.get(frame + CURSOR);
    if (cursor < choices.size()) {
      frames.set(frame + CURSOR, cursor + 2);
      follow(frame, choices.move(cursor), choices.next(cursor));
    } else if (frames.get(frame + TRIED_ALL) == 0) {
      frames.set(frame + TRIED_ALL, 1);
      choices.collectIndeterminate();
    } else {
      leave(frame);
    }
  }

  private void follow(int frame, int move, int next) {
    int from = frames.get(frame + NODE);
    int mark = frames.get(frame + MARK);
    if (!board.make(move, next) || !enter(from, move)) {
      board.returnTo(configurations, from, mark);
    }
  }

  /// Begins the search from where the board is.
  ///
  /// @return false when a configuration that covers this one has been searched
  private boolean enter(int from, int move) {
    int node = configurations.add(board.words, from, move);
    if (node == VisitedConfigurations.KNOWN) {
      return false;
    }
    if (board.position() > deepestPosition) {
      deepestPosition = board.position();
      deepest = node;
    }
    if (board.done()) {
      status = Status.LINEARIZABLE;
      return true;
    }
    frames.push(node);
    frames.push(board.mark());
    frames.push(choices.size());
    frames.push(choices.size());
    frames.push(0);
    choices.collect();
    return true;
  }

  private void leave(int frame) {
    choices.truncate(frames.get(frame + FROM));
    frames.truncate(frame);
    if (frame > 0) {
      int below = frame - FRAME;
      board.returnTo(configurations, frames.get(below + NODE), frames.get(below + MARK));
    }
  }

  /// The order found: a full one when linearizable, otherwise the one that got furthest, in the
  /// numbering of the problem. Ends the search.
  int[] order() {
    Deque<Integer> path = new ArrayDeque<>();
    for (int node = deepest; configurations.parent(node) >= 0; node = configurations.parent(node)) {
      path.push(configurations.placed(node));
    }
    frames.truncate(0);
    board.begin();
    boolean[] hidden = new boolean[board.placeable.count()];
    for (int move : path) {
      int next = board.state();
      if (board.isHidden(move)) {
        hidden[move - hidden.length] = true;
      } else {
        next = board.machine.step(next, transition(move));
      }
      board.make(move, next);
    }
    return board.order(hidden);
  }

  private int transition(int move) {
    return move < 0 ? board.indeterminate.transition(~move) : board.placeable.transition(move);
  }

  /// The operation that no order found could place in time, in the numbering of the problem; only
  /// after a violation.
  int stuck() {
    return board.placeable.source(deepestPosition);
  }
}
