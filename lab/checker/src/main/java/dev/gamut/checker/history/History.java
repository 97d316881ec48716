package dev.gamut.checker.history;

import static dev.gamut.base.Invariant.require;

import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the clients of a system saw, in order: operations whose beginnings and ends are numbered as
/// they happened. Immutable.
public final class History {
  private final List<Operation> operations;
  private final int events;

  private History(List<Operation> operations, int events) {
    this.operations = List.copyOf(operations);
    this.events = events;
  }

  /// By invocation.
  public List<Operation> operations() {
    return operations;
  }

  /// How many events, beginnings and ends, were recorded.
  public int events() {
    return events;
  }

  /// The same history with operations that had ended before it began, one after the other, by
  /// [Operation#INITIAL].
  public History after(List<Operation.Initial> first) {
    Builder builder = builder();
    for (Operation.Initial each : first) {
      builder
          .invoke(Operation.INITIAL, 0, each.key(), each.function(), each.argument())
          .ok(each.argument(), 0);
    }
    List<Operation> all = new ArrayList<>(builder.build().operations);
    int later = all.size();
    operations.forEach(each -> all.add(each.later(later, builder.events)));
    return new History(all, events + builder.events);
  }

  public static Builder builder() {
    return new Builder();
  }

  /// Records a history as it happens: the order of the calls on this builder is the order of the
  /// events. Not for two threads.
  public static final class Builder {
    private final List<Pending> all = new ArrayList<>();
    private final Map<Integer, Pending> open = new HashMap<>();
    private int events;

    private Builder() {}

    /// A process begins an operation. It must have none open; one that ended in
    /// [RecordedOutcome#INFO] is no longer open, though it may still take effect.
    ///
    /// @param key the object it is about, or null in a history of a single object
    /// @param function in the words of the model that will judge: `get`, `put`, `cas`, …
    public Pending invoke(
        int process, long nanos, @Nullable Object key, String function, @Nullable Object argument) {
      return begin(process, key, function, argument, new Operation.Invocation(events, nanos, 0));
    }

    Pending begin(
        int process,
        @Nullable Object key,
        String function,
        @Nullable Object argument,
        Operation.Invocation invocation) {
      require(!open.containsKey(process), "process %d has an operation open", process);
      Pending pending =
          new Pending(
              this,
              new Operation(
                  all.size(),
                  process,
                  key,
                  function,
                  argument,
                  invocation,
                  OperationCompletion.MISSING));
      events++;
      all.add(pending);
      open.put(process, pending);
      return pending;
    }

    @Nullable Pending openOf(int process) {
      return open.get(process);
    }

    int nextEvent() {
      return events;
    }

    public History build() {
      List<Operation> operations = new ArrayList<>(all.size());
      for (Pending each : all) {
        operations.add(each.operation());
      }
      return new History(operations, events);
    }
  }

  /// An operation that has begun; ended by exactly one of its methods, or never.
  public static final class Pending {
    private final Builder builder;
    private Operation operation;

    private Pending(Builder builder, Operation operation) {
      this.builder = builder;
      this.operation = operation;
    }

    /// It took effect; reads say what they saw, null for nothing there.
    public void ok(@Nullable Object value, long nanos) {
      end(RecordedOutcome.OK, value, null, null, nanos);
    }

    /// It took effect, and wrote or saw this version.
    public void ok(@Nullable Object value, @Nullable Object version, long nanos) {
      end(RecordedOutcome.OK, value, version, null, nanos);
    }

    /// It did not take effect. Of a conditional operation this says that the condition did not
    /// hold, and is judged; [#fail(Object, long)] with a reason says only that it was not done.
    public void fail(long nanos) {
      end(RecordedOutcome.FAIL, UnrecordedValue.UNSAID, null, null, nanos);
    }

    /// It did not take effect, for a reason other than its condition.
    public void fail(Object error, long nanos) {
      end(RecordedOutcome.FAIL, UnrecordedValue.UNSAID, null, error, nanos);
    }

    /// Nobody knows whether it took effect, or will.
    public void info(long nanos) {
      end(RecordedOutcome.INFO, UnrecordedValue.UNSAID, null, null, nanos);
    }

    /// It had been acknowledged, and it turned out that it did not take effect.
    public void revoke(Object error) {
      OperationCompletion before = operation.completion();
      require(
          before.outcome() == RecordedOutcome.OK,
          "operation %d was not acknowledged",
          operation.index());
      operation =
          operation.ending(
              new OperationCompletion(
                  RecordedOutcome.FAIL,
                  UnrecordedValue.UNSAID,
                  null,
                  error,
                  before.event(),
                  before.nanos()));
    }

    void end(
        RecordedOutcome outcome,
        @Nullable Object value,
        @Nullable Object version,
        @Nullable Object error,
        long nanos) {
      require(
          builder.open.remove(operation.process(), this),
          "operation %d of %d ended twice",
          operation.index(),
          operation.process());
      operation =
          operation.ending(
              new OperationCompletion(outcome, value, version, error, builder.events++, nanos));
    }

    Operation operation() {
      return operation;
    }
  }
}
