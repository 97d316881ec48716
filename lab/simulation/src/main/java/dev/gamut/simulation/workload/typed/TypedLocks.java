package dev.gamut.simulation.workload.typed;

import dev.gamut.base.Invariant;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.HeldLock;
import dev.gamut.client.WriteOptions;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Competes for one lock through [DistributedLock] and [Election], and writes under it, even after
/// losing it. Two holders never both report the lock as held, and a fenced write is never applied
/// after that of a later holder. After the load has stopped, every user must get the lock.
final class TypedLocks extends TypedUser {
  static final String TABLE = "reports";

  private static final String LOCK = "typed";

  /// What all users know of the lock.
  static final class Model {
    /// The last holder, unless it was released by force: such a holder is notified only later.
    private @Nullable HeldLock holder;

    private long heldToken;
    private long writtenToken;
  }

  private final Model model;

  TypedLocks(Setup setup, Model model) {
    super(setup);
    this.model = model;
  }

  @Override
  void prepare() {
    createLocks();
  }

  @Override
  void takeTurn() {
    sleepUpTo(SECOND);
    Duration lease = Duration.ofMillis(entropy.between(500, 2_500));
    DistributedLock lock = gamut.lock(LOCK).withLease(lease);
    Duration wait = Duration.ofMillis(entropy.between(1, 2_000));
    Status _ =
        perform(
            () -> {
              switch (entropy.below(3)) {
                case 0 -> lock.tryAcquire().ifPresent(this::use);
                case 1 -> use(lock.acquire(wait));
                default -> gamut.election(LOCK).withLease(lease).run(this::work);
              }
            });
    Invariant.check(!Thread.interrupted(), "the loss of a typed lock interrupts only its task");
  }

  private void use(HeldLock lock) {
    try (lock) {
      boolean _ = lock.run(this::work);
    }
  }

  private void work(HeldLock lock) {
    if (lock.isHeld()) {
      requireExclusive(lock);
    }
    if (load.isRunning() && entropy.chance(0.15)) {
      model.holder = lock.equals(model.holder) ? null : model.holder;
      Status _ = attempt(() -> gamut.release(lock.claim()));
      sleepUpTo(SECOND);
    }
    think();
    // Like an application that does not notice the loss.
    var _ = Thread.interrupted();
    write(lock);
  }

  /// Only the clocks of nodes drift, and by less than the margin that a holder leaves.
  private void requireExclusive(HeldLock lock) {
    HeldLock last = model.holder;
    Invariant.check(
        (last == null || !last.isHeld()) && lock.fencingToken() > model.heldToken,
        "a typed lock has one holder: %s follows %s and token %d",
        lock,
        Optional.ofNullable(last),
        model.heldToken);
    model.holder = lock;
    model.heldToken = lock.fencingToken();
  }

  private void write(HeldLock lock) {
    long writtenBefore = model.writtenToken;
    WriteOptions fenced = WriteOptions.DEFAULT.fencedBy(lock);
    if (attempt(() -> gamut.table(TABLE).put("k1", name, fenced).isApplied()) == Status.APPLIED) {
      Invariant.check(
          lock.fencingToken() >= writtenBefore,
          "a typed lock fences earlier holders: %s wrote after token %d",
          lock,
          writtenBefore);
      model.writtenToken = Math.max(model.writtenToken, lock.fencingToken());
    }
  }

  @Override
  @Nullable String finalFault() {
    use(gamut.lock(LOCK).withLease(Duration.ofSeconds(2)).acquire(Duration.ofSeconds(8)));
    return null;
  }
}
