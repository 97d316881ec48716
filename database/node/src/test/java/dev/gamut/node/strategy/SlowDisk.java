package dev.gamut.node.strategy;

import dev.gamut.io.Loop;
import dev.gamut.io.StepLoop;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.function.BooleanSupplier;

/// A node's store on a disk that takes one round of simulated time for any number of concurrent
/// reads.
public final class SlowDisk {
  public static final long ROUND_NANOS = 1_000_000;

  public final StepLoop loop = new StepLoop();
  private final MemoryStore disk =
      new MemoryStore(new DelayingLoop(), MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final BufferingStore buffer = new BufferingStore(disk, 2 << 20, 0);
  private int reads;

  public Store store() {
    return buffer;
  }

  /// Moves the buffered writes to the disk, and delays all further reads.
  public void cool() {
    buffer.flushBuffer();
    disk.readsLate(true);
  }

  /// Returns the number of delayed reads.
  public int reads() {
    return reads;
  }

  /// Runs until the condition is true, and returns the number of rounds that it took.
  public long roundsUntil(BooleanSupplier condition) {
    long start = loop.monotonicNanos();
    loop.runUntil(condition, 100_000 * ROUND_NANOS);
    return (loop.monotonicNanos() - start) / ROUND_NANOS;
  }

  private final class DelayingLoop implements Loop {
    @Override
    public void post(Runnable task) {
      reads++;
      loop.schedule(loop.monotonicNanos() + ROUND_NANOS, task);
    }

    @Override
    public void atTurnEnd(Runnable task) {
      loop.atTurnEnd(task);
    }

    @Override
    public Timer schedule(long atNanos, Runnable task) {
      return loop.schedule(atNanos, task);
    }

    @Override
    public boolean isCurrent() {
      return true;
    }
  }
}
