package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.SimulationTrace;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A process's opening of one of its machine's stores: the in-memory twin of a storage engine,
/// which flushes after a while, answers late or at once, and stalls now and then. Its compaction
/// keeps up with any load unless it is given a [CompactionDebt].
public final class SimulatedStore implements Store {
  private static final long FLUSH_NANOS_MIN = 1_000_000;
  private static final long FLUSH_NANOS_MEAN = 20_000_000;
  private static final long DEBT_POLL_NANOS = 20_000_000;

  private final SimulatedWorld world;
  private final Loop loop;
  private final SeededRandom draws;
  private final MemoryStore memory;
  private final long writeBufferBytes;
  private long bytesSinceFlush;
  private boolean closed;
  private @Nullable SimulatedFault stall;
  private @Nullable CompactionDebt debt;
  private @Nullable SimulatedFault slowCompaction;
  private boolean isStalledByDebt;
  private @Nullable SimulatedFault slowReads;
  private long readNanosMean;

  SimulatedStore(SimulatedWorld world, Loop loop, SeededRandom draws, MemoryStore memory) {
    this.world = world;
    this.loop = loop;
    this.draws = draws;
    this.memory = memory;
    this.writeBufferBytes = 1L << draws.between(10, 24);
    memory.readsLate(draws.chance(0.3));
  }

  static MemoryStore newMemory(Loop loop) {
    return new MemoryStore(
        loop, new MemoryStore.Options(MemoryStore.Flushing.WHEN_TOLD, Long.MAX_VALUE));
  }

  /// Loses every batch that was not flushed. The process must end immediately afterward.
  public void loseUnflushed() {
    if (!closed) {
      closed = true;
      memory.crashKeeping(0);
    }
  }

  /// The process has ended.
  void crash() {
    if (!closed) {
      closed = true;
      memory.crash(draws);
    }
  }

  public void stall(@Nullable SimulatedFault fault) {
    if (!closed) {
      stall = fault;
      memory.stall(fault != null || isStalledByDebt);
    }
  }

  /// Delays each point read by a random time, or ends the delays if the fault is null.
  public void slowReads(long meanNanos, @Nullable SimulatedFault fault) {
    readNanosMean = meanNanos;
    slowReads = fault;
  }

  /// Slows compaction down, or restores its speed and cancels the debt if that is null.
  public void slowCompaction(@Nullable CompactionDebt newDebt, @Nullable SimulatedFault fault) {
    debt = newDebt;
    slowCompaction = fault;
  }

  @Override
  public long sizeBytes(Bytes from, Bytes to) {
    return memory.look(new Range(from, to, Integer.MAX_VALUE, Integer.MAX_VALUE)).entries().stream()
        .mapToLong(entry -> entry.key().length() + entry.value().length())
        .sum();
  }

  @Override
  public double pressure() {
    return isStalledByDebt ? 1 : debt == null ? 0 : debt.pressure(world.nowNanos());
  }

  private void addDebt(CompactionDebt owed, long bytes) {
    owed.add(bytes, world.nowNanos());
    if (slowCompaction != null && pressure() > 0) {
      slowCompaction.fire();
    }
    if (owed.fraction(world.nowNanos()) >= 1) {
      stallUntilCompacted();
    }
  }

  private void stallUntilCompacted() {
    if (closed) {
      return;
    }
    isStalledByDebt = debt != null && debt.fraction(world.nowNanos()) > 0.5;
    stall(stall);
    if (isStalledByDebt) {
      world.after(DEBT_POLL_NANOS, this::stallUntilCompacted);
    }
  }

  public void become(Condition condition) {
    loop.post(
        () -> {
          if (!closed) {
            memory.become(condition);
          }
        });
  }

  @Override
  public void get(Bytes key, Consumer<@Nullable Bytes> answer) {
    if (slowReads == null) {
      memory.get(key, answer);
      return;
    }
    slowReads.fire();
    long delayNanos = draws.exponential(readNanosMean);
    memory.get(key, value -> postAt(world.nowNanos() + delayNanos, () -> answer.accept(value)));
  }

  @Override
  public void scan(Range range, Consumer<Page> answer) {
    memory.scan(range, answer);
  }

  @Override
  public long write(Batch batch) {
    long sequence = memory.write(batch);
    if (sequence == STALLED) {
      if (stall != null) {
        stall.fire();
      }
      return sequence;
    }
    batch.changes().forEach(this::fold);
    bytesSinceFlush += batch.sizeBytes();
    if (bytesSinceFlush >= writeBufferBytes) {
      flush();
    }
    if (debt != null) {
      addDebt(debt, batch.sizeBytes());
    }
    return sequence;
  }

  @Override
  public void onWritable(Runnable task) {
    memory.onWritable(task);
  }

  @Override
  public long flushedSequence() {
    return memory.flushedSequence();
  }

  @Override
  public void flush() {
    memory.flush();
    completeLater();
  }

  @Override
  public void flush(Runnable task) {
    memory.flush(task);
    completeLater();
  }

  @Override
  public void onCondition(Consumer<Condition> listener) {
    memory.onCondition(listener);
  }

  @Override
  public View view() {
    return memory.view();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      memory.close();
    }
  }

  private void fold(Batch.Change change) {
    Bytes value = change.value();
    Bytes end = change.end();
    long hash = SimulationTrace.hash(change.key());
    hash = SimulationTrace.combine(hash, value == null ? 0 : SimulationTrace.hash(value));
    world.trace.fold(SimulationTrace.combine(hash, end == null ? 0 : SimulationTrace.hash(end)));
  }

  private void completeLater() {
    bytesSinceFlush = 0;
    long at = world.nowNanos() + FLUSH_NANOS_MIN + draws.exponential(FLUSH_NANOS_MEAN);
    postAt(at, memory::completeFlush);
  }

  private void postAt(long atNanos, Runnable task) {
    world.schedule(
        atNanos,
        () -> {
          loop.post(
              () -> {
                if (!closed) {
                  task.run();
                }
              });
          return false;
        });
  }
}
