package dev.gamut.client;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A call whose thread parks until the reply arrives, which is cheap for a virtual thread.
final class BlockingSubmission extends CallSubmission {
  private final Thread caller = Thread.currentThread();
  private volatile @Nullable Reply reply;
  private volatile @Nullable Breakage broken;

  BlockingSubmission(Call call, ObservedCalls.@Nullable Observed observed) {
    super(call, observed);
  }

  @Override
  void deliver(Reply reply) {
    this.reply = reply;
    LockSupport.unpark(caller);
  }

  @Override
  void end(Breakage breakage) {
    broken = breakage;
    LockSupport.unpark(caller);
  }

  /// Waits for the reply, and reports the duration to the loop detector.
  Reply await(CallLoops loops) {
    long fromNanos = System.nanoTime();
    Reply arrived = await();
    loops.ended(call, fromNanos, System.nanoTime());
    return arrived;
  }

  /// Waits for the reply. It checks before parking, because the thread may have parked elsewhere
  /// and consumed the permit that came with the reply or failure.
  Reply await() {
    while (true) {
      Reply arrived = reply;
      if (arrived != null) {
        return arrived;
      }
      Breakage breakage = broken;
      if (breakage != null) {
        throw breakage.exception();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw interrupted();
      }
      LockSupport.park(this);
    }
  }

  private GamutException interrupted() {
    GamutException thrown =
        new GamutException.InterruptedCallException(
            "interrupted while waiting for the response; a write may still be applied");
    if (observed != null) {
      observed.ended(null, thrown);
    }
    return thrown;
  }
}
