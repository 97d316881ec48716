package dev.gamut.rocksdb;

import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.storage.Store.Condition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Derives a store's [Condition] from RocksDB's errors and the free disk space. Used on the loop.
///
/// - On a full disk the store releases its reserved space, and RocksDB recovers within seconds. The
///   condition remains *full* until the reserve fits again. Reads continue, and so do writes while
///   the space lasts.
/// - After any other error, writes stall permanently and the node must stop. The store is checked
///   for damage when it is next opened ([StoreRepair]).
final class StoreHealth {
  private static final long SPACE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Path path;
  private final RocksDB database;
  private final WriteOptions writeOptions;
  private final ReservedDiskSpace reserve;
  private final Loop loop;
  private final Worker worker;
  private final StoreLoop tasks;
  private final List<Consumer<Condition>> listeners = new ArrayList<>();
  private Runnable recovered = () -> {};
  private Condition condition = new Condition.Healthy();
  private long errorsSeen;

  StoreHealth(
      Path path,
      RocksDB database,
      WriteOptions writeOptions,
      ReservedDiskSpace reserve,
      RocksStore.Dependencies world,
      StoreLoop tasks) {
    this.path = path;
    this.database = database;
    this.writeOptions = writeOptions;
    this.reserve = reserve;
    this.loop = world.loop();
    this.worker = world.scanner();
    this.tasks = tasks;
  }

  /// Sets the task that runs as soon as the store is healthy again, before the listeners.
  void onRecovered(Runnable task) {
    recovered = task;
  }

  void onCondition(Consumer<Condition> listener) {
    listeners.add(listener);
    Condition now = condition;
    if (!(now instanceof Condition.Healthy)) {
      tasks.later(() -> listener.accept(now));
    }
  }

  boolean isFailed() {
    return condition instanceof Condition.Failed;
  }

  /// Returns whether the disk is full and RocksDB has not resumed writing yet.
  boolean isStoppedByFullDisk() {
    return condition instanceof Condition.Full && isStopped();
  }

  /// Checks whether background work has failed since the last check.
  void checkBackgroundErrors() {
    long errors = RocksProperties.number(database, "rocksdb.background-errors");
    if (errors != errorsSeen) {
      errorsSeen = errors;
      isStopped();
    }
  }

  /// Returns whether an error has stopped writes, and makes that error the condition. RocksDB
  /// returns the error for every write, even an empty one; a flush reports only that writes are
  /// stopped.
  private boolean isStopped() {
    try (WriteBatch nothing = new WriteBatch()) {
      database.write(writeOptions, nothing);
    } catch (RocksDBException e) {
      if (!RocksErrors.isIncomplete(e)) {
        failed(e, "background work");
        return true;
      }
    }
    return false;
  }

  /// Allocates the reserve, or waits until both the store and RocksDB have found free space.
  void checkSpace() {
    long inMemory = RocksProperties.number(database, "rocksdb.cur-size-all-mem-tables");
    worker.submit(() -> reserve.makePiece(inMemory), loop, this::spaceChecked);
  }

  private void spaceChecked(Worker.Result<ReservedDiskSpace.State> made) {
    if (tasks.isClosed() || isFailed()) {
      return;
    }
    // Null if the worker's queue was full or the directory could not be read.
    ReservedDiskSpace.State state = made.value();
    if (state == ReservedDiskSpace.State.GROWING) {
      checkSpace();
    } else if (state == ReservedDiskSpace.State.NO_ROOM) {
      become(
          new Condition.Full(
              path + ": not enough free space to reserve for operation on a full disk"));
    } else if (state != null && !isStoppedByFullDisk()) {
      become(new Condition.Healthy());
    }
    if (state != ReservedDiskSpace.State.GROWING
        && (state != ReservedDiskSpace.State.WHOLE || condition instanceof Condition.Full)) {
      tasks.scheduleIn(SPACE_CHECK_NANOS, this::checkSpace);
    }
  }

  void failed(RocksDBException e, String during) {
    String message = during + " failed: " + e.getMessage();
    if (RocksErrors.isFull(e)) {
      if (condition instanceof Condition.Healthy) {
        releaseReserve();
      }
      become(new Condition.Full(message));
      return;
    }
    if (!isFailed()) {
      StoreDirectory.leaveWord(path, e, message);
    }
    become(new Condition.Failed(message));
  }

  private void releaseReserve() {
    worker.submit(
        reserve::giveUp, loop, _ -> tasks.scheduleIn(SPACE_CHECK_NANOS, this::checkSpace));
  }

  /// A failure is permanent, and an unchanged condition is not reported again.
  private void become(Condition changed) {
    if (isFailed() || condition.getClass() == changed.getClass()) {
      return;
    }
    condition = changed;
    listeners.forEach(listener -> tasks.later(() -> listener.accept(changed)));
    if (changed instanceof Condition.Healthy) {
      recovered.run();
    }
  }
}
