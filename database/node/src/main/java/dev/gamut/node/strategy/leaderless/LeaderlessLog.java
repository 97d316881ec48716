package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.ReplicaMigrationProgress;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.LeaderlessProgress;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Appends a leaderless replica's records to the node's journal, and applies them to its store.
/// This log is local to the replica, and is not replicated.
///
/// The entries appended in one event loop iteration become durable as one batch and are then
/// applied, after which their callbacks run.
final class LeaderlessLog {
  /// About how much heap an unapplied entry takes in addition to its encoded size.
  private static final int ENTRY_OVERHEAD_BYTES = 512;

  private static final RarePath CACHE_MISS = new RarePath("leaderless.record-cache-miss");

  private static final Result.Refused STOPPING =
      Result.Refused.forNow(Result.Reason.DRAINING, "the replica is stopping");

  private final ReplicaHost host;
  private final LeaderlessStateMachine machine;
  private final PartitionId partition;
  private final Applier applier;
  private final Runnable recovered;
  private Runnable listener = () -> {};

  /// The callbacks of the unapplied entries that this process has appended, in log order.
  private final ArrayDeque<LongConsumer> waiting = new ArrayDeque<>();

  /// For each request that waits for an entry to be applied, the callback that rejects it if the
  /// log closes first.
  private final ArrayDeque<Consumer<Result>> rejections = new ArrayDeque<>();

  private final long recoveredIndex;
  private List<LogEntry> batch = new ArrayList<>();
  private long lastIndex;
  private HybridTime lastTime;
  private Supplier<HybridTime> timeLimit = () -> new HybridTime(Long.MAX_VALUE);
  private long firstIndex;
  private long backlogBytes;
  private boolean closed;

  /// The result of the applied log entry whose callback is currently running, for that callback to
  /// read.
  private Result lastResult = new Result.Missing();

  /// The recovered state of a log.
  ///
  /// @param applied the position that the state machine has loaded
  /// @param unapplied the entries after that position
  record Start(AppliedPosition applied, List<LogEntry> unapplied, long firstIndex) {}

  /// Creates the log of a leaderless replica from its recovered state.
  ///
  /// @param recovered called once all entries of the previous process are applied, and never before
  ///   [#replay]
  LeaderlessLog(
      ReplicaHost host,
      LeaderlessStateMachine machine,
      PartitionId partition,
      Start start,
      Runnable recovered) {
    this.host = host;
    this.machine = machine;
    this.partition = partition;
    this.recovered = recovered;
    DependencyGate gate = new DependencyGate(host.pendingDependencies());
    this.applier =
        new Applier(host.store(), machine, partition, start.applied(), gate, this::applied);
    LogEntry last = start.unapplied().isEmpty() ? null : start.unapplied().getLast();
    lastIndex = last == null ? start.applied().index() : last.index();
    lastTime = last == null ? start.applied().time() : last.time();
    machine.stamps().applying(start.applied().time());
    recoveredIndex = lastIndex;
    firstIndex = start.firstIndex();
    batch.addAll(start.unapplied());
    ReplicaObserver probe = host.probe();
    machine.watch(
        write -> {
          gate.applied(write);
          if (probe != null) {
            probe.coordinated(partition, write.encodedKey(), write.sibling(), write.superseded());
          }
        });
  }

  /// Sets a listener that runs after each applied batch, following the callbacks of its entries.
  void listen(Runnable newListener) {
    listener = newListener;
  }

  /// Sets the clock that caps the timestamps of new log entries. Retention periods are measured by
  /// those timestamps, so a write from a clock that is ahead would otherwise end them early.
  void limitTime(Supplier<HybridTime> clock) {
    timeLimit = clock;
  }

  /// Applies the unapplied entries of the previous process.
  void replay() {
    List<LogEntry> unapplied = batch;
    batch = new ArrayList<>();
    if (unapplied.isEmpty()) {
      recovered.run();
    } else {
      applier.add(unapplied);
    }
  }

  Applier applier() {
    return applier;
  }

  /// Returns whether every entry that this process has appended is applied.
  boolean isIdle() {
    return waiting.isEmpty();
  }

  /// Runs a task once all current entries are applied, unless the log closes first.
  void onceApplied(Runnable task) {
    if (waiting.isEmpty()) {
      task.run();
      return;
    }
    LongConsumer last = waiting.removeLast();
    waiting.add(
        index -> {
          last.accept(index);
          task.run();
        });
  }

  /// Continues a request once all current entries are applied, or rejects it if the log closes.
  void onceApplied(Runnable task, Consumer<Result> reject) {
    if (closed) {
      reject.accept(STOPPING);
      return;
    }
    rejections.add(reject);
    onceApplied(
        () -> {
          if (rejections.remove(reject)) {
            task.run();
          }
        });
  }

  /// Returns the index of the last entry whose changes are in the store.
  long writtenIndex() {
    return applier.position().index();
  }

  /// Appends a record, and usually caches it so that the state machine need not decode it.
  ///
  /// @param then called with the entry's index when it is durable and applied
  void append(LeaderlessLogRecord record, LongConsumer then) {
    if (CACHE_MISS.isTaken() || JournalRecordFragments.mayBeNeeded(record, host.entryBytesMax())) {
      append(record.encode(), record.time(), then);
      return;
    }
    LogEntry entry = next(record.time(), Bytes.EMPTY);
    append(
        entry,
        out -> {
          entry.writeHead(out);
          record.write(out);
        },
        then);
    machine.records().expect(entry.index(), record);
  }

  /// Appends an encoded record, in fragments if it exceeds one journal entry.
  ///
  /// @param then called with the entry's index when it is durable and applied
  void append(Bytes record, HybridTime timestamp, LongConsumer then) {
    if (closed) {
      return;
    }
    List<Bytes> payloads = JournalRecordFragments.split(record, host.entryBytesMax());
    for (Bytes payload : payloads.subList(0, payloads.size() - 1)) {
      LogEntry fragment = next(timestamp, payload);
      host.logEntry(fragment.index(), fragment::write);
    }
    LogEntry last = next(timestamp, payloads.getLast());
    append(new LogEntry(last.index(), last.term(), last.time(), record), last::write, then);
  }

  /// Appends the record of an idempotent request and passes on its result. If the log closes first,
  /// the call is rejected, although a restarted replica may still apply the record.
  void appendRequest(NodeCall call, Bytes record, HybridTime timestamp, Consumer<Result> then) {
    append(record, timestamp, _ -> {});
    onceApplied(() -> then.accept(lastResult), rejection -> call.answer(rejection, null));
  }

  private LogEntry next(HybridTime timestamp, Bytes payload) {
    lastTime = timestamp.compareTo(lastTime) > 0 ? timestamp : lastTime;
    HybridTime limit = timeLimit.get();
    if (lastTime.compareTo(limit) > 0 && lastTime.millis() > host.wallMillis()) {
      // The hybrid clock of a new or idle replica is behind the wall clock.
      lastTime =
          limit.millis() < host.wallMillis() ? HybridTime.ofMillis(host.wallMillis()) : limit;
    }
    return new LogEntry(++lastIndex, 1, lastTime, payload);
  }

  /// Writes an entry to the journal, and adds it to the current batch. Does nothing once this log
  /// is closed: a late store read can still lead here after a new replica of the partition has
  /// started its own log.
  private void append(LogEntry entry, Consumer<ByteWriter> record, LongConsumer then) {
    if (closed) {
      return;
    }
    long logged = host.logEntry(entry.index(), record);
    long bytes = ENTRY_OVERHEAD_BYTES + Math.max(logged, entry.payload().length());
    addBacklog(bytes);
    waiting.add(
        index -> {
          addBacklog(-bytes);
          then.accept(index);
        });
    batch.add(entry);
    host.touch();
  }

  private void addBacklog(long bytes) {
    if (!closed) {
      backlogBytes += bytes;
      host.backpressure().addBacklog(bytes);
    }
  }

  void endTurn() {
    List<LogEntry> entries = batch;
    batch = new ArrayList<>();
    if (Defect.COUNT_ITSELF_BEFORE_DURABLE.isPlanted()) {
      applier.add(entries);
      return;
    }
    host.onceDurable(
        () -> {
          if (!closed) {
            applier.add(entries);
          }
        });
  }

  private void applied(List<Applier.Applied> entries) {
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      ReplicaMigrationProgress marks = machine.migrationRecords().marks();
      var progress =
          new LeaderlessProgress(
              machine.seen(), machine.sync().unlisted(), marks.lockedFor(), marks.openedFor());
      probe.steps().progressed(partition, progress);
    }

    for (Applier.Applied applied : entries) {
      long index = applied.entry().index();
      if (index > recoveredIndex) {
        lastResult = applied.result();
        waiting.remove().accept(index);
      } else {
        machine.takeCoordinatedWrite(index);
        machine.acceptor().take(index);
        if (index == recoveredIndex) {
          recovered.run();
        }
      }
    }
    listener.run();
  }

  /// Truncates the entries that are flushed to the store and no longer needed.
  ///
  /// @param needed the index of the first entry to retain
  void runMaintenance(long needed) {
    long first = Math.min(applier.flushed().index() + 1, needed);
    if (first > firstIndex) {
      firstIndex = first;
      host.logStart(first);
    }
  }

  void close() {
    addBacklog(-backlogBytes);
    closed = true;
    applier.close();
    while (!rejections.isEmpty()) {
      rejections.remove().accept(STOPPING);
    }
  }
}
