package dev.gamut.client.core.operation;

import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.Reply;
import dev.gamut.world.Steps;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs the callbacks (steps) that make up calls, so that an unexpected exception ends only the
/// call that caused it.
///
/// Shared state, such as the catalog, client IDs and connections, belongs to no call. An exception
/// there stops the client and fails all calls.
public final class CallSteps {
  private final CallExceptionPolicy defects;
  private final Steps steps;

  public CallSteps(CallExceptionPolicy defects, Steps steps) {
    this.defects = defects;
    this.steps = steps;
  }

  /// Starts a call that is written as sequential code.
  public void start(Supplier<Reply> work, Consumer<Reply> done) {
    steps.start(
        () -> {
          try {
            return work.get();
          } catch (RuntimeException | AssertionError defect) {
            return broken(defect);
          }
        },
        done);
  }

  public Steps sequence() {
    return steps;
  }

  /// Runs one step of a call.
  ///
  /// @param done receives the call's reply if the step throws
  public void run(Consumer<Reply> done, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | AssertionError defect) {
      done.accept(broken(defect));
    }
  }

  /// Runs one callback of an operation, and ends the operation if the callback throws. Once the
  /// operation has replied, an exception can concern only shared state, so it propagates.
  public void run(PendingOperation pending, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | AssertionError defect) {
      if (pending.isDone()) {
        throw defect;
      }
      pending.dispatcher.finish(pending, broken(defect));
    }
  }

  private Reply broken(Throwable defect) {
    if (defects == CallExceptionPolicy.ESCAPE) {
      throw rethrown(defect);
    }
    return new Reply.Broken(defect);
  }

  private static RuntimeException rethrown(Throwable defect) {
    if (defect instanceof Error error) {
      throw error;
    }
    return (RuntimeException) defect;
  }
}
