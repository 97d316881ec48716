package dev.gamut.node.strategy.replica;

import java.util.ArrayDeque;

/// Feeds events to a state machine one at a time. An event that an effect causes is queued until
/// all effects of the current event have been executed.
public abstract class ProtocolEventProcessor<E> {
  private final ArrayDeque<E> waiting = new ArrayDeque<>();

  /// The number of queued events. It duplicates the queue's size so that the common case, an empty
  /// queue, does not access the queue's memory.
  private int waitingCount;

  private boolean running;

  /// Passes an event to the state machine and executes its effects.
  public abstract void process(E event);

  public final void feed(E event) {
    if (running) {
      waiting.add(event);
      waitingCount++;
      return;
    }
    running = true;
    process(event);
    drainQueue();
  }

  /// Runs `change`, and only then passes the events that it has caused to the state machine, so
  /// that the state machine never sees a partly made change.
  public final void feedAfter(Runnable change) {
    running = true;
    change.run();
    drainQueue();
  }

  private void drainQueue() {
    while (waitingCount > 0) {
      waitingCount--;
      process(waiting.remove());
    }
    running = false;
  }
}
