package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Closes a client that holds a lock and waits for it again. The holder and the waiter must be
/// notified, and another client must get the lock before their leases expire.
record ClientCloseScenario(PostRunScenarios epilogue, Gamut closing, Gamut other) {
  private static final String LOCK = "closing";
  private static final Duration LEASE = Duration.ofMinutes(2);
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final long QUEUE_NANOS = 100_000_000;

  void run() {
    HeldLock held = acquire(closing);
    List<String> losses = new ArrayList<>();
    held.onLost(losses::add);
    List<Boolean> rejections = new ArrayList<>();
    epilogue
        .process
        .loops()
        .getFirst()
        .post(
            () ->
                epilogue
                    .process
                    .steps()
                    .start(() -> isRejected(() -> acquire(closing)), rejections::add));
    while (rejections.isEmpty() && other.lock(LOCK).view().orElseThrow().waiters().isEmpty()) {
      SimulatedTarget.sleep(epilogue.process, QUEUE_NANOS);
    }
    boolean isClosedByTask = epilogue.random.chance(0.5);
    if (isClosedByTask) {
      Invariant.check(held.run(_ -> closing.close()), "a task can close its own client");
    } else {
      closing.close();
    }
    Invariant.check(
        !held.isHeld() && losses.size() == (isClosedByTask ? 0 : 1),
        "closing a client notifies the holder of a lock: %s",
        losses);
    Invariant.check(isRejected(closing::catalog), "a closed client rejects calls");
    acquire(other).close();
    Invariant.check(rejections.equals(List.of(true)), "closing a client ends its wait for a lock");
  }

  private static HeldLock acquire(Gamut gamut) {
    return gamut.lock(LOCK).withOwner("epilogue").withLease(LEASE).acquire(WAIT);
  }

  private static boolean isRejected(Supplier<?> call) {
    try {
      var _ = call.get();
      return false;
    } catch (GamutException | IllegalStateException e) {
      return String.valueOf(e.getMessage()).contains("closed");
    }
  }
}
