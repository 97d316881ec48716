package dev.gamut.client.core.operation;

import java.util.ArrayList;
import java.util.List;

/// Lets whoever made a call give it up, such as a gateway whose own caller has gone: its writes end
/// as if their time were up. One that was sent may still take effect; nothing more is sent. On the
/// client's loop.
public final class Cancellation {
  private final List<PendingOperation> writes = new ArrayList<>();
  private boolean isCancelled;
  private boolean isLocal;

  /// Returns a cancellation for a caller in this process. Retries do not wait for it to arrive.
  public static Cancellation local() {
    Cancellation cancellation = new Cancellation();
    cancellation.isLocal = true;
    return cancellation;
  }

  boolean isLocal() {
    return isLocal;
  }

  boolean isCancelled() {
    return isCancelled;
  }

  void add(PendingOperation write) {
    // A lock request can poll indefinitely.
    if (!writes.isEmpty() && writes.getLast().isDone()) {
      writes.removeLast();
    }
    writes.add(write);
  }

  public void cancel() {
    isCancelled = true;
    writes.forEach(PendingOperation::expire);
    writes.clear();
  }
}
