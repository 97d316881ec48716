package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the durable, committed entries of a partition's log to the store, in order and exactly
/// once.
///
///     apply      the [StateMachine] executes each entry and adds its changes to a batch; for an
///                item, `ItemWriter` also adds the changes to local indexes and the change feed
///     write      the batch goes to the store, with the position of its last entry
///     announce   the [Listener] receives the results
///
/// The position is in the same batch as the data, so items, indexes and position agree after a
/// crash, and the node reapplies the log from that position. The log may be truncated only up to a
/// position that the store has flushed ([#truncate]).
///
/// The applier pauses, without blocking the loop, while a read is in flight or the store is
/// stalled. While it waits for a read, it prefetches for the queued entries ([ApplyQueue]), so
/// their reads overlap. Index builds run between two entries ([#exclusively]), so they cannot miss
/// a write.
public final class Applier {
  /// The size of the changes beyond which a batch is written to the store.
  private static final Limit BATCH_SIZE_MAX =
      new Limit("replica.apply-batch-bytes", 1 << 20, 0, 500);

  private final Store store;
  private final StateMachine machine;
  private final PartitionId partition;
  private final Listener listener;
  private final Gate gate;
  private final ApplyQueue queue;
  private final ArrayDeque<Consumer<Runnable>> between = new ArrayDeque<>();
  private final List<Applied> unannounced = new ArrayList<>();
  private final Checkpoints checkpoints;
  private Store.Batch batch = new Store.Batch();
  private AppliedPosition position;

  /// The maximum number of log entries in the current store batch: the number that were queued when
  /// the batch began. Later entries wait for the next batch. Otherwise a steady stream of entries
  /// with slow reads could delay the batch, and its responses, indefinitely.
  private int batchEntriesMax;

  /// The number of log entries to apply before the next task that needs exclusive access to the
  /// store, such as an index build, may start. These are the entries that were queued when the
  /// previous task ended, so a series of tasks cannot starve the log.
  private int entriesBeforeTask;

  /// The callbacks to run once the applier has stopped. They wait here if [#close(Runnable)] is
  /// called while an entry is being applied.
  private final ArrayDeque<Runnable> closing = new ArrayDeque<>(0);

  private boolean applyingEntry;
  private boolean machineBusy;
  private boolean storeStalled;
  private boolean pumping;
  private boolean closed;

  /// An applied entry and its result.
  public record Applied(LogEntry entry, Result result) {}

  /// Receives entries once their changes are in the store.
  public interface Listener {
    void applied(List<Applied> entries);
  }

  /// Can delay a batch of applied entries before it is written to the store, for example until the
  /// causal dependencies of its writes are durable.
  public interface Gate {
    /// Returns whether a batch of applied entries must wait before it is written to the store. If
    /// so, calls `resume` in a later event loop iteration, once the batch may be written.
    boolean holds(List<Applied> batch, Runnable resume);
  }

  /// Returns the applier for a partition whose writes one log orders. Before it stores a write that
  /// has causal dependencies, it makes sure that readers of the write will inherit them
  /// ([PendingDependencies]).
  public static Applier ordered(
      ReplicaHost host,
      StateMachine machine,
      PartitionId partition,
      AppliedPosition start,
      Listener listener) {
    Gate gate = new OrderedDependencyGate(host.pendingDependencies());
    return new Applier(host.store(), machine, partition, start, gate, listener);
  }

  public Applier(
      Store store,
      StateMachine machine,
      PartitionId partition,
      AppliedPosition start,
      Gate gate,
      Listener listener) {
    this.gate = gate;
    this.store = store;
    this.machine = machine;
    this.queue = new ApplyQueue(store, machine);
    this.partition = partition;
    this.position = start;
    this.listener = listener;
    this.checkpoints = new Checkpoints(start);
  }

  /// Returns the position of the last log entry whose changes are in the store.
  public AppliedPosition position() {
    return position;
  }

  /// Returns the position of the last log entry whose changes the store has flushed, so that they
  /// survive a crash.
  public AppliedPosition flushed() {
    return checkpoints.flushed(store.flushedSequence());
  }

  /// Returns the latest log position, at or below `index`, whose changes the store has flushed, so
  /// that the log may be truncated up to it. Returns null if there is none. Only a sample of the
  /// applied positions is retained, so the result may be lower than necessary.
  @Nullable
  public AppliedPosition truncate(long index) {
    long limit = Defect.COMPACT_UNFLUSHED.isPlanted() ? position.index() : flushed().index();
    return checkpoints.truncate(Math.min(index, limit));
  }

  boolean isIdle() {
    return queue.isEmpty() && !machineBusy && unannounced.isEmpty();
  }

  public void add(List<LogEntry> entries) {
    queue.addAll(entries);
    pump();
  }

  /// Runs a task between two entries. All earlier changes are in the store when it starts, and no
  /// entry is applied until it calls the callback that it receives.
  public void exclusively(Consumer<Runnable> task) {
    between.add(task);
    pump();
  }

  /// Stops applying log entries and reporting their results.
  public void close() {
    closed = true;
    queue.clear();
    between.clear();
  }

  /// Closes the applier, and calls `stopped` once the state machine has finished the current entry.
  public void close(Runnable stopped) {
    close();
    if (applyingEntry) {
      closing.add(stopped);
    } else {
      stopped.run();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  private void pump() {
    if (pumping || closed) {
      return;
    }
    pumping = true;
    while (!machineBusy && !storeStalled && !closed && !(queue.isEmpty() && between.isEmpty())) {
      if (!between.isEmpty() && entriesBeforeTask == 0) {
        startTask();
      } else if (isBatchFull()) {
        write();
      } else {
        applyNext();
      }
    }
    if (machineBusy) {
      queue.prefetch();
    }
    pumping = false;
    if (!machineBusy && !storeStalled && !closed && !unannounced.isEmpty()) {
      write();
    }
  }

  private boolean isBatchFull() {
    return !unannounced.isEmpty()
        && (unannounced.size() >= batchEntriesMax
            || BATCH_SIZE_MAX.isExceededBy(batch.sizeBytes())
            || machine.endsBatch(unannounced.getLast().entry()));
  }

  private void applyNext() {
    if (unannounced.isEmpty()) {
      batchEntriesMax = queue.size();
    }
    LogEntry entry = queue.remove();
    entriesBeforeTask = Math.max(0, entriesBeforeTask - 1);
    machineBusy = true;
    applyingEntry = true;
    machine.apply(entry, batch, result -> finished(entry, result));
  }

  private void startTask() {
    if (unannounced.isEmpty()) {
      machineBusy = true;
      between.remove().accept(this::taskDone);
    } else {
      write();
    }
  }

  private void taskDone() {
    entriesBeforeTask = queue.size();
    machineBusy = false;
    pump();
  }

  private void finished(LogEntry entry, Result result) {
    machineBusy = false;
    applyingEntry = false;
    queue.applied();
    unannounced.add(new Applied(entry, result));
    while (!closing.isEmpty()) {
      closing.remove().run();
    }
    pump();
  }

  private void write() {
    AppliedPosition reached = unannounced.getLast().entry().position();
    machine.save(batch);
    if (Defect.POSITION_APART_FROM_DATA.isPlanted()) {
      var apart = new Store.Batch().put(StoreKeys.position(partition), reached.encode());
      store.write(apart);
    }
    batch.put(StoreKeys.position(partition), reached.encode());
    if (gate.holds(unannounced, () -> resume(reached))) {
      storeStalled = true;
    } else {
      tryWrite(reached);
    }
  }

  private void resume(AppliedPosition reached) {
    storeStalled = false;
    tryWrite(reached);
    pump();
  }

  private void tryWrite(AppliedPosition reached) {
    if (closed) {
      return;
    }
    long sequence = store.write(batch);
    if (sequence == Store.STALLED) {
      storeStalled = true;
      store.onWritable(() -> resume(reached));
      return;
    }
    position = reached;
    checkpoints.wrote(sequence, reached);
    batch = new Store.Batch();
    machine.written();
    List<Applied> announced = List.copyOf(unannounced);
    unannounced.clear();
    listener.applied(announced);
  }

  /// Retains a sparse sample of the log positions that a replica has applied (checkpoints), each
  /// with the sequence number of its store batch. They show up to which position the store has
  /// flushed, and the log is truncated only at one of them.
  private static final class Checkpoints {
    /// The minimum number of log entries between two sampled positions.
    private static final Limit STEP = new Limit("replica.checkpoint-distance", 64, 1, 8);

    private static final Limit COUNT_MAX = new Limit("replica.checkpoints", 1_024, 1, 4);

    private final ArrayDeque<Checkpoint> points = new ArrayDeque<>();
    private long newestSequence;
    private AppliedPosition newest;
    private AppliedPosition flushed;

    /// The lowest log index at which the next checkpoint (sampled applied position) is recorded.
    private long nextIndex;

    private record Checkpoint(long sequence, AppliedPosition position) {}

    /// Starts to sample applied log positions after `start`, which the store must have flushed.
    Checkpoints(AppliedPosition start) {
      newest = start;
      flushed = start;
    }

    /// Records that the store has accepted the batch with the given sequence number, whose last log
    /// entry is at `position`.
    void wrote(long sequence, AppliedPosition position) {
      newestSequence = sequence;
      newest = position;
      if (position.index() >= nextIndex) {
        nextIndex = position.index() + STEP.get();
        points.add(new Checkpoint(sequence, position));
        if (COUNT_MAX.isExceededBy(points.size())) {
          thin();
        }
      }
    }

    /// Drops every second sampled position, except the first, to bound their number.
    private void thin() {
      List<Checkpoint> all = new ArrayList<>(points);
      points.clear();
      for (int i = 0; i < all.size(); i += 2) {
        points.add(all.get(i));
      }
    }

    /// Returns the last sampled log position that survives a crash, given the sequence number of
    /// the last batch that the store has flushed.
    AppliedPosition flushed(long flushedSequence) {
      if (newestSequence <= flushedSequence) {
        flushed = newest;
      }
      for (Checkpoint point : points) {
        if (point.sequence() <= flushedSequence && point.position().index() > flushed.index()) {
          flushed = point.position();
        }
      }
      return flushed;
    }

    /// Returns the position up to which the log can be truncated: the last sampled position at or
    /// below `index`, or null if there is none. Drops the samples up to that index.
    @org.jspecify.annotations.Nullable
    AppliedPosition truncate(long index) {
      AppliedPosition best = flushed.index() <= index ? flushed : null;
      while (!points.isEmpty() && points.getFirst().position().index() <= index) {
        AppliedPosition next = points.removeFirst().position();
        if (best == null || next.index() > best.index()) {
          best = next;
        }
      }
      if (points.isEmpty()) {
        nextIndex = 0;
      }
      return best;
    }
  }
}
