package dev.gamut.node.shard;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Clock;
import dev.gamut.node.admission.DiskDelay;
import dev.gamut.storage.journal.Appender;
import dev.gamut.storage.journal.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A shard's way into the journal: what replicas append during a turn leaves as one batch at its
/// end, and whoever waits for it hears when it is durable.
public final class ShardJournal {
  /// What waits for a journal that takes nothing; peers send again what is dropped beyond.
  private static final long STUCK_BYTES_MAX = 16 << 20;

  private static final RarePath STUCK = new RarePath("shard.stuck-journal");

  private final Appender appender;
  private final Clock clock;
  private final DiskDelay delay;
  private final Runnable askTurnEnd;

  /// Where entries are put together, one after the other, before the journal copies them.
  private final ByteWriter entry = new ByteWriter(1024);

  private List<Runnable> onceDurable = new ArrayList<>();
  private List<Runnable> beforeNextSync = new ArrayList<>();
  private boolean appended;

  /// @param delay learns how long batches wait for the disk
  /// @param askTurnEnd has [#commit] called at the end of the turn
  ShardJournal(Appender appender, Clock clock, DiskDelay delay, Runnable askTurnEnd) {
    this.appender = appender;
    this.clock = clock;
    this.delay = delay;
    this.askTurnEnd = askTurnEnd;
  }

  Appender appender() {
    return appender;
  }

  boolean isStuck() {
    DiskSpace room = appender.room();
    return (room == DiskSpace.NONE && appender.pendingBytes() > STUCK_BYTES_MAX)
        || (room != DiskSpace.OPEN && STUCK.isTaken());
  }

  public void onceDurable(Runnable task) {
    onceDurable.add(task);
    askTurnEnd.run();
  }

  void beforeNextSync(Runnable task) {
    beforeNextSync.add(task);
  }

  /// Runs the tasks that wait for a sync, if this turn needs one. Returns whether any ran.
  boolean prepareSync() {
    if (!appended || beforeNextSync.isEmpty()) {
      return false;
    }
    List<Runnable> tasks = beforeNextSync;
    beforeNextSync = new ArrayList<>();
    tasks.forEach(Runnable::run);
    return true;
  }

  /// Returns how long the entry is.
  int append(PartitionId partition, long index, Consumer<ByteWriter> record) {
    entry.clear();
    record.accept(entry);
    appender.entry(partition, index, Bytes.wrap(entry.array(), 0, entry.size()));
    appended();
    return entry.size();
  }

  /// Something was appended for the journal: it leaves at the end of the turn.
  public void appended() {
    appended = true;
    askTurnEnd.run();
  }

  boolean isEmpty() {
    return onceDurable.isEmpty() && !appended;
  }

  void commit() {
    if (isEmpty()) {
      return;
    }
    if (appended && delay.isDue()) {
      delay.begin(clock.monotonicNanos());
      onceDurable.add(() -> delay.end(clock.monotonicNanos()));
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
