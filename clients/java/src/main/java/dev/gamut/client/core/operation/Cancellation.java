package dev.gamut.client.core.operation;

import java.util.ArrayList;
import java.util.List;

/// Cancels a call, for example when a gateway's own caller has disconnected. The call's writes end
/// as if their deadline had passed: nothing more is sent, but an attempt in flight may still be
/// applied. Used only on the client's event loop.
public final class Cancellation {
  private final List<PendingOperation> writes = new ArrayList<>();
  private boolean isCancelled;
  private boolean isLocal;

  /// Returns a cancellation for a caller in this process. Such a cancellation takes effect without
  /// network delay, so retries do not pause to check for one.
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
    // Discard the previous operation if it has finished. A lock request can poll indefinitely, and
    // the list would grow with each poll.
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
