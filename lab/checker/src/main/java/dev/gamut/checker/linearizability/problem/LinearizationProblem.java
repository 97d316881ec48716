package dev.gamut.checker.linearizability.problem;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The operations on one object as the search needs them: when each may take effect and which
/// transition of the machine it is. What cannot matter (failed writes, indeterminate reads) has
/// been left out.
public final class LinearizationProblem {
  /// Tells what the object held after each of some operations, named by their places in the list
  /// they were compiled from, for a machine that knows less of it than people want to.
  public interface Tale {
    List<String> states(List<Integer> order);
  }

  private final ModelMachine machine;
  private final @Nullable Tale tale;
  private final int[] source;
  private final int[] call;
  private final int[] deadline;
  private final int[] transition;
  private final VersionOrder versionOrder;

  private LinearizationProblem(ModelMachine machine, @Nullable Tale tale, Builder from) {
    this.machine = machine;
    this.tale = tale;
    this.source = from.source.toArray();
    this.call = from.call.toArray();
    this.deadline = from.deadline.toArray();
    this.transition = from.transition.toArray();
    this.versionOrder = from.versionOrder;
  }

  public ModelMachine machine() {
    return machine;
  }

  public VersionOrder versionOrder() {
    return versionOrder;
  }

  public int size() {
    return source.length;
  }

  /// Its place in the list it was compiled from.
  public int source(int operation) {
    return source[operation];
  }

  /// The event before which it cannot take effect.
  public int call(int operation) {
    return call[operation];
  }

  public int[] calls() {
    return call.clone();
  }

  /// The event by which it must have taken effect.
  public int deadline(int operation) {
    return deadline[operation];
  }

  public int[] deadlines() {
    return deadline.clone();
  }

  /// What it does, in the numbering of the machine.
  public int transition(int operation) {
    return transition[operation];
  }

  /// Whether any of them does what is asked about, in the numbering of the machine.
  public boolean any(IntPredicate asked) {
    return Arrays.stream(transition).anyMatch(asked);
  }

  /// Whether it need not ever take effect.
  public boolean optional(int operation) {
    return deadline[operation] == OperationCompletion.NEVER;
  }

  /// What the object held after each of some operations.
  private List<String> states(int[] order) {
    if (tale != null) {
      return tale.states(Arrays.stream(order).map(each -> source[each]).boxed().toList());
    }
    List<String> states = new ArrayList<>(order.length);
    int state = machine.initial();
    for (int each : order) {
      state = machine.step(state, transition[each]);
      states.add(machine.show(state));
    }
    return states;
  }

  /// An order with what the object held, for people.
  ///
  /// @param operations the list it was compiled from
  public List<KeyCheckResult.Placed> placed(int[] order, List<Operation> operations) {
    List<String> states = states(order);
    List<KeyCheckResult.Placed> placed = new ArrayList<>(order.length);
    for (int i = 0; i < order.length; i++) {
      placed.add(new KeyCheckResult.Placed(operations.get(source[order[i]]), states.get(i)));
    }
    return placed;
  }

  /// Collects operations one by one.
  public static final class Builder {
    private final IntStack source = new IntStack();
    private final IntStack call = new IntStack();
    private final IntStack deadline = new IntStack();
    private final IntStack transition = new IntStack();
    private VersionOrder versionOrder = VersionOrder.NONE;

    public void add(int from, int calledAt, int dueBy, int by) {
      source.push(from);
      call.push(calledAt);
      deadline.push(dueBy);
      transition.push(by);
    }

    public void versionOrder(VersionOrder order) {
      versionOrder = order;
    }

    public LinearizationProblem build(ModelMachine machine) {
      return new LinearizationProblem(machine, null, this);
    }

    public LinearizationProblem build(ModelMachine machine, Tale tale) {
      return new LinearizationProblem(machine, tale, this);
    }
  }
}
