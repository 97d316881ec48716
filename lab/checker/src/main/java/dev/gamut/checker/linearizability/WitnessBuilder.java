package dev.gamut.checker.linearizability;

import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import dev.gamut.checker.linearizability.problem.ModelMachine;
import dev.gamut.checker.linearizability.problem.VersionOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Proposes a linearization in which writes take effect in the order of their versions.
///
/// Reads and failed conditions are placed as soon as the state allows them. That leaves few
/// choices: where to put deletes and other writes without a version. Indeterminate writes that
/// nothing observed are left out, unless no order continues without one, as when a read finds a key
/// absent after a delete that timed out.
///
/// The builder is a heuristic with a budget linear in the number of operations. Finding no order
/// proves nothing, and an order that it finds counts only if [LinearizationValidator] validates it.
final class WitnessBuilder {
  private static final int STEPS_PER_OPERATION = 500;

  private final LinearizationProblem problem;
  private final List<VersionOrder.Write> versioned;
  private final boolean[] isVersioned;

  /// The operations that must take effect, in invocation order.
  private final int[] required;

  /// The operations that may take effect. Conditional ones come first, because they fit in fewer
  /// places.
  private final int[] indeterminate;

  private final Set<Position> visited = new HashSet<>();

  /// Prefixes to extend with a required operation.
  private final Deque<Prefix> pending = new ArrayDeque<>();

  /// Prefixes to extend with an indeterminate write, in this round and in the next. Each round uses
  /// one more of these writes, so that none is spent where another order needs none.
  private Deque<Prefix> thisRound = new ArrayDeque<>();

  private Deque<Prefix> nextRound = new ArrayDeque<>();
  private int @Nullable [] order;
  private long steps;

  /// A linked list of placed operations, from the last to the first.
  private record Placed(int operation, @Nullable Placed previous) {}

  /// Identifies prefixes that have the same continuations, apart from indeterminate writes.
  private record Position(int state, int invoked, List<Integer> open) {}

  /// The beginning of an order. It is not modified after [#enter].
  private final class Prefix {
    private @Nullable Placed last;
    private int state = problem.machine().initial();

    /// How many of [#required] are placed or open.
    private int invoked;

    /// The required operations that real-time order allows next.
    private List<Integer> open = new ArrayList<>();

    /// The earliest deadline among the open operations.
    private int horizon = OperationCompletion.NEVER;

    private int versionsPlaced;
    private BitSet usedIndeterminate = new BitSet();

    Prefix then(int operation, int nextState) {
      Prefix next = new Prefix();
      next.last = new Placed(operation, last);
      next.state = nextState;
      next.invoked = invoked;
      next.open = new ArrayList<>(open);
      next.open.remove(Integer.valueOf(operation));
      next.versionsPlaced = versionsPlaced + (isVersioned[operation] ? 1 : 0);
      next.usedIndeterminate = usedIndeterminate;
      if (problem.optional(operation)) {
        next.usedIndeterminate = (BitSet) usedIndeterminate.clone();
        next.usedIndeterminate.set(operation);
      }
      return next;
    }

    /// Places every operation that only observes the current state.
    void placeObservations() {
      int rejected = 0;
      for (openInvoked(); rejected < open.size(); openInvoked()) {
        int operation = open.get(rejected);
        if (problem.machine().observes(problem.transition(operation))
            && step(state, operation) == state) {
          last = new Placed(open.remove(/* index */ rejected), last);
        } else {
          rejected++;
        }
      }
    }

    private void openInvoked() {
      horizon = OperationCompletion.NEVER;
      open.forEach(operation -> horizon = Math.min(horizon, problem.deadline(operation)));
      while (invoked < required.length && problem.call(required[invoked]) < horizon) {
        horizon = Math.min(horizon, problem.deadline(required[invoked]));
        open.add(required[invoked++]);
      }
    }

    /// The open operations that version order allows next, earliest deadline first. Of equivalent
    /// operations, only the first is needed.
    List<Integer> candidates() {
      int next = versionsPlaced < versioned.size() ? versioned.get(versionsPlaced).operation() : -1;
      Set<Integer> transitions = new HashSet<>();
      return open.stream()
          .filter(operation -> operation == next || !isVersioned[operation])
          .sorted(Comparator.comparingInt(problem::deadline))
          .filter(operation -> operation == next || transitions.add(problem.transition(operation)))
          .toList();
    }
  }

  WitnessBuilder(LinearizationProblem problem) {
    this.problem = problem;
    this.versioned = problem.versionOrder().writes();
    this.isVersioned = new boolean[problem.size()];
    versioned.forEach(write -> isVersioned[write.operation()] = true);
    this.required = sorted(false, Comparator.comparingInt(problem::call));
    this.indeterminate =
        sorted(true, Comparator.comparing(each -> problem.machine().overwrites(transition(each))));
    enter(new Prefix(), -1);
  }

  private int[] sorted(boolean optional, Comparator<Integer> comparator) {
    return IntStream.range(0, problem.size())
        .filter(operation -> problem.optional(operation) == optional)
        .boxed()
        .sorted(comparator)
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private int transition(int operation) {
    return problem.transition(operation);
  }

  long steps() {
    return steps;
  }

  int remembered() {
    return visited.size();
  }

  /// Returns the proposed order in the numbering of the problem, or null if there is none yet.
  int @Nullable [] order() {
    return order;
  }

  /// Whether an order was found, or none will be.
  boolean isFinished() {
    return order != null
        || steps >= (long) STEPS_PER_OPERATION * problem.size()
        || (pending.isEmpty() && thisRound.isEmpty() && nextRound.isEmpty());
  }

  /// Continues until the builder is finished or has made about `budget` more steps.
  void run(long budget) {
    long until = steps + budget;
    while (!isFinished() && steps < until) {
      steps++;
      if (!pending.isEmpty()) {
        extendWithRequired(pending.pop());
      } else if (!thisRound.isEmpty()) {
        extendWithIndeterminate(thisRound.pop());
      } else {
        thisRound = nextRound;
        nextRound = new ArrayDeque<>();
      }
    }
  }

  private void extendWithRequired(Prefix prefix) {
    if (indeterminate.length > 0) {
      nextRound.push(prefix);
    }
    for (int operation : prefix.candidates().reversed()) {
      int next = step(prefix.state, operation);
      if (next != ModelMachine.ILLEGAL) {
        int lastReadCall =
            isVersioned[operation] ? versioned.get(prefix.versionsPlaced).lastReadCall() : -1;
        enter(prefix.then(operation, next), lastReadCall);
      }
    }
  }

  /// Tries one indeterminate write for each set of blocked operations that such a write unblocks.
  private void extendWithIndeterminate(Prefix prefix) {
    List<Integer> blocked = legalIn(prefix.state, prefix.candidates(), false);
    Set<List<Integer>> tried = new HashSet<>(Set.of(List.<Integer>of()));
    Set<Integer> states = new HashSet<>(Set.of(ModelMachine.ILLEGAL));
    for (int i = 0; i < indeterminate.length && !blocked.isEmpty(); i++) {
      int operation = indeterminate[i];
      if (problem.call(operation) < prefix.horizon && !prefix.usedIndeterminate.get(operation)) {
        int next = step(prefix.state, operation);
        if (states.add(next) && tried.add(legalIn(next, blocked, true))) {
          enter(prefix.then(operation, next), -1);
        }
      }
    }
  }

  private List<Integer> legalIn(int state, List<Integer> operations, boolean legal) {
    return operations.stream()
        .filter(operation -> (step(state, operation) != ModelMachine.ILLEGAL) == legal)
        .toList();
  }

  /// @param lastReadCall the latest invocation of an operation that needs the prefix's last write
  private void enter(Prefix prefix, int lastReadCall) {
    prefix.placeObservations();
    if (prefix.open.isEmpty()) {
      order = toArray(prefix.last);
    } else if (lastReadCall < prefix.horizon
        && visited.add(new Position(prefix.state, prefix.invoked, prefix.open))) {
      pending.push(prefix);
    }
  }

  private int step(int state, int operation) {
    steps++;
    return problem.machine().step(state, transition(operation));
  }

  private int[] toArray(@Nullable Placed last) {
    int[] operations = new int[problem.size()];
    int first = operations.length;
    for (Placed each = last; each != null; each = each.previous()) {
      operations[--first] = each.operation();
    }
    return Arrays.copyOfRange(operations, first, operations.length);
  }
}
