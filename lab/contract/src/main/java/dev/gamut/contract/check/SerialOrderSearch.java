package dev.gamut.contract.check;

import dev.gamut.contract.history.ContractEnvironment;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches for an order of the steps of one group that respects real time and the [DocumentModel]
/// (Wing and Gong, 1993, with the memoization of Lowe, 2017). Unlike the models of
/// `LinearizabilityChecker`, this one is nondeterministic, because documents expire.
final class SerialOrderSearch {
  private static final int CONFIGURATIONS_MAX = 300_000;

  enum Verdict {
    FOUND,
    IMPOSSIBLE,
    UNDECIDED
  }

  private record Configuration(BitSet taken, DocumentModel.State state) {}

  private final List<DocumentStep> steps;
  private final DocumentModel model;
  private final Set<Configuration> visited = new HashSet<>();

  /// The step with the latest end that some order was unable to include.
  private DocumentStep stuck;

  /// @param steps at least one, in the order in which they start
  SerialOrderSearch(List<DocumentStep> steps, DocumentModel model) {
    this.steps = steps;
    this.model = model;
    stuck = Collections.min(steps, Comparator.comparingLong(DocumentStep::end));
  }

  Verdict run() {
    Deque<Configuration> open = new ArrayDeque<>();
    open.push(new Configuration(new BitSet(), DocumentModel.State.EMPTY));
    while (!open.isEmpty()) {
      Configuration current = open.pop();
      DocumentStep due = due(current.taken);
      if (due == null) {
        return Verdict.FOUND;
      }
      if (visited.size() > CONFIGURATIONS_MAX) {
        return Verdict.UNDECIDED;
      }
      stuck = due.end() > stuck.end() ? due : stuck;
      // The steps that were pushed last are tried first.
      expand(current, due.end(), true, open);
      expand(current, due.end(), false, open);
    }
    return Verdict.IMPOSSIBLE;
  }

  /// Returns the step at whose end the history became impossible.
  DocumentStep stuck() {
    return stuck;
  }

  private @Nullable DocumentStep due(BitSet taken) {
    DocumentStep due = null;
    for (int i = taken.nextClearBit(0); i < steps.size(); i = taken.nextClearBit(i + 1)) {
      if (steps.get(i).end() < (due == null ? ContractEnvironment.NEVER : due.end())) {
        due = steps.get(i);
      }
    }
    return due;
  }

  private void expand(
      Configuration current, long horizon, boolean isOptional, Deque<Configuration> open) {
    for (int i = steps.size() - 1; i >= 0; i--) {
      DocumentStep step = steps.get(i);
      if (current.taken.get(i) || step.start() > horizon || step.isOptional() != isOptional) {
        continue;
      }
      BitSet taken = (BitSet) current.taken.clone();
      taken.set(i);
      for (DocumentModel.State state : model.next(current.state, step, horizon).reversed()) {
        Configuration next = new Configuration(taken, state);
        // Taking an optional step without an effect only removes a choice.
        if (!(isOptional && state.equals(current.state)) && visited.add(next)) {
          open.push(next);
        }
      }
    }
  }
}
