package dev.gamut.checker.linearizability.model;

import dev.gamut.checker.linearizability.problem.ModelMachine;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Turns [ValueModelRules] over values into a machine over numbers: every state and every
/// transition is numbered when it first comes up, and what a transition does to a state is computed
/// once.
final class InternedMachine<S, T> implements ModelMachine {
  private final ValueModelRules<S, T> rules;
  private final ValueInterner<S> states = new ValueInterner<>();
  private final ValueInterner<T> transitions = new ValueInterner<>();
  private final Map<Long, Integer> steps = new HashMap<>();
  private final Map<Long, Boolean> ruledOut = new HashMap<>();

  InternedMachine(ValueModelRules<S, T> rules) {
    this.rules = rules;
    states.of(rules.initial());
  }

  /// The number of a transition.
  int transition(T transition) {
    return transitions.of(transition);
  }

  private static long pair(int state, int transition) {
    return ((long) state << Integer.SIZE) | transition;
  }

  @Override
  public int step(int state, int transition) {
    Integer known = steps.get(pair(state, transition));
    if (known != null) {
      return known;
    }
    @Nullable S next = rules.step(states.get(state), transitions.get(transition));
    int number = next == null ? ILLEGAL : states.of(next);
    steps.put(pair(state, transition), number);
    return number;
  }

  @Override
  public boolean observes(int transition) {
    return rules.observes(transitions.get(transition));
  }

  @Override
  public boolean overwrites(int transition) {
    return rules.overwrites(transitions.get(transition));
  }

  @Override
  public boolean rulesOut(int state, int transition) {
    return ruledOut.computeIfAbsent(
        pair(state, transition),
        _ -> rules.rulesOut(states.get(state), transitions.get(transition)));
  }

  @Override
  public boolean doomed(int state, int horizon) {
    return rules.doomed(states.get(state), horizon);
  }

  @Override
  public int freeFrom(int transition) {
    return rules.freeFrom(transitions.get(transition));
  }

  @Override
  public String show(int state) {
    return rules.show(states.get(state));
  }
}
