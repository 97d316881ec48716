package dev.gamut.node.strategy.replica;

import dev.gamut.storage.Store;
import dev.gamut.wire.Result;

/// Lets the store drop a request's read once the request has timed out, and then rejects it.
record ReadDeadline(ReplicaHost host, NodeCall call) implements Store.Caller {
  @Override
  public boolean isWaiting() {
    return host.monotonicNanos() < call.deadlineNanos();
  }

  @Override
  public void dropped() {
    call.refuse(Result.Reason.TOO_LATE, "the request timed out while it waited for the disk");
  }
}
