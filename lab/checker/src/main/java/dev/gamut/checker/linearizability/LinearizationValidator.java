package dev.gamut.checker.linearizability;

import dev.gamut.checker.linearizability.problem.LinearizationProblem;
import dev.gamut.checker.linearizability.problem.ModelMachine;

/// Validates a proposed linearization against the definition, regardless of how it was built.
final class LinearizationValidator {
  private LinearizationValidator() {}

  /// Returns whether `order` contains every required operation, contains none twice, respects
  /// real-time order, and is a legal sequential execution of the model.
  ///
  /// @param order operations in the numbering of the problem
  static boolean isValid(LinearizationProblem problem, int[] order) {
    boolean[] placed = new boolean[problem.size()];
    int state = problem.machine().initial();
    int latestCall = -1;
    for (int operation : order) {
      state = problem.machine().step(state, problem.transition(operation));
      if (placed[operation]
          || state == ModelMachine.ILLEGAL
          || problem.deadline(operation) <= latestCall) {
        return false;
      }
      placed[operation] = true;
      latestCall = Math.max(latestCall, problem.call(operation));
    }
    for (int operation = 0; operation < placed.length; operation++) {
      if (!placed[operation] && !problem.optional(operation)) {
        return false;
      }
    }
    return true;
  }
}
