package dev.gamut.node.shard;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.node.admission.JournalLatencyMonitor;
import dev.gamut.storage.journal.JournalAppender;
import dev.gamut.storage.journal.JournalDiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Batches a shard's journal writes. The records that replicas append during one loop iteration are
/// submitted together at its end, and waiting tasks run when they are durable.
public final class ShardJournal {
  /// The number of bytes that may wait for a journal whose disk is full. Beyond it, the shard drops
  /// messages from peers to bound its memory. Peers resend them.
  private static final long STUCK_BYTES_MAX = 16 << 20;

  private static final RarePath STUCK = new RarePath("shard.stuck-journal");

  private final JournalAppender appender;
  private final Clock clock;
  private final JournalLatencyMonitor delay;
  private final Runnable scheduleTurnEnd;

  /// A reused buffer in which each entry is encoded before the journal copies it.
  private final ByteWriter entry = new ByteWriter(1024);

  private List<Runnable> onceDurable = new ArrayList<>();
  private List<Runnable> beforeNextSync = new ArrayList<>();
  private boolean appended;

  /// Creates the journal writer of one shard.
  ///
  /// @param delay measures how long batches wait for the disk
  /// @param scheduleTurnEnd schedules a call of [#commit] at the end of the loop iteration
  ShardJournal(
      JournalAppender appender,
      Clock clock,
      JournalLatencyMonitor delay,
      Runnable scheduleTurnEnd) {
    this.appender = appender;
    this.clock = clock;
    this.delay = delay;
    this.scheduleTurnEnd = scheduleTurnEnd;
  }

  JournalAppender appender() {
    return appender;
  }

  boolean isStuck() {
    JournalDiskSpace space = appender.room();
    return (space == JournalDiskSpace.NONE && appender.pendingBytes() > STUCK_BYTES_MAX)
        || (space != JournalDiskSpace.OPEN && STUCK.isTaken());
  }

  public void onceDurable(Runnable task) {
    onceDurable.add(task);
    scheduleTurnEnd.run();
  }

  void beforeNextSync(Runnable task) {
    beforeNextSync.add(task);
  }

  /// Runs the tasks registered with `beforeNextSync`, if this loop iteration has appended records
  /// and so will sync the journal. Returns whether any ran.
  boolean prepareSync() {
    if (!appended || beforeNextSync.isEmpty()) {
      return false;
    }
    List<Runnable> tasks = beforeNextSync;
    beforeNextSync = new ArrayList<>();
    tasks.forEach(Runnable::run);
    return true;
  }

  /// Appends a log entry and returns its size in bytes.
  int append(PartitionId partition, long index, Consumer<ByteWriter> record) {
    entry.clear();
    record.accept(entry);
    appender.entry(partition, index, Bytes.wrap(entry.array(), 0, entry.size()));
    appended();
    return entry.size();
  }

  /// Signals that a record was appended to the journal's current batch, so that the batch is
  /// submitted at the end of the loop iteration.
  public void appended() {
    appended = true;
    scheduleTurnEnd.run();
  }

  boolean isEmpty() {
    return onceDurable.isEmpty() && !appended;
  }

  void commit() {
    if (isEmpty()) {
      return;
    }
    if (appended && delay.isDue()) {
      delay.startTiming(clock.monotonicNanos());
      onceDurable.add(() -> delay.stopTiming(clock.monotonicNanos()));
    }
    appended = false;
    List<Runnable> tasks = onceDurable;
    onceDurable = new ArrayList<>();
    delay.submitted();
    appender.commit(
        () -> {
          delay.completed();
          for (Runnable task : tasks) {
            task.run();
          }
        });
  }
}
