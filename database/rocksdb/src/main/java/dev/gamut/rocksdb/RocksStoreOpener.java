package dev.gamut.rocksdb;

import dev.gamut.io.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Opens the store of a directory. A store that was marked as damaged, or that RocksDB finds
/// damaged now, is rescued first.
final class RocksStoreOpener {
  /// The pauses between the attempts double, and add up to about three seconds.
  private static final int ATTEMPTS = 6;

  private static final long FIRST_PAUSE_NANOS = 100_000_000;

  private RocksStoreOpener() {}

  /// Retries after an I/O error, which may be transient.
  static RocksStore open(Path path, RocksConfig config, RocksStore.Dependencies dependencies)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return openOnce(path, config, dependencies);
      } catch (StoreUnusableException e) {
        if (attempt == ATTEMPTS || !mayBeTransient(e.getCause())) {
          throw e;
        }
        LockSupport.parkNanos(FIRST_PAUSE_NANOS << (attempt - 1));
      }
    }
  }

  private static boolean mayBeTransient(@Nullable Throwable cause) {
    return cause instanceof RocksDBException e
        && RocksErrors.has(e, Status.Code.IOError)
        && !RocksErrors.isFull(e)
        && !isLocked(e);
  }

  private static RocksStore openOnce(
      Path path, RocksConfig config, RocksStore.Dependencies dependencies) throws IOException {
    boolean wasRepaired = prepare(path, config);
    try {
      return openWhole(path, config, dependencies);
    } catch (RocksDBException e) {
      if (!RocksErrors.isDamage(e) || wasRepaired) {
        throw unusable(path, e);
      }
      new StoreRepair(path, config).run(String.valueOf(e.getMessage()));
    }
    try {
      return openWhole(path, config, dependencies);
    } catch (RocksDBException e) {
      throw unusable(path, e);
    }
  }

  /// Checks the directory and completes any pending repair. Returns whether the store was marked as
  /// damaged.
  static boolean prepare(Path path, RocksConfig config) throws IOException {
    RocksEvents.checkReachable();
    RocksLibrary.load();
    StoreRepair rescue = new StoreRepair(path, config);
    rescue.finish();
    String damage = StoreDirectory.check(path).damage();
    if (damage != null) {
      rescue.run(damage);
    }
    return damage != null;
  }

  private static boolean isLocked(RocksDBException e) {
    return String.valueOf(e.getMessage()).contains("/LOCK");
  }

  static IOException unusable(Path path, RocksDBException e) {
    String message = path + " cannot be opened: " + e.getMessage();
    if (RocksErrors.isFull(e) || RocksErrors.isQuotaExceeded(e)) {
      return new Disk.DiskFullException(
          message
              + ". Free some space on the disk, or enlarge it, and restart. Do not delete"
              + " journal-* or store-N: they contain the node's data");
    }
    String help =
        isLocked(e)
            ? ". It is in use by another process: stop that process, or give this node a"
                + " directory of its own"
            : ". Nothing was discarded. Correct the cause (permissions, open file limit, disk) and"
                + " restart; if the disk is faulty, see docs/how-to/operate/recover.md";
    return new StoreUnusableException(message + help, e);
  }

  private static RocksStore openWhole(
      Path path, RocksConfig config, RocksStore.Dependencies dependencies)
      throws IOException, RocksDBException {
    ReservedDiskSpace reserve = new ReservedDiskSpace(path, config.reserveBytes());
    reserve.giveUpIfLeftIsBelow(config.writeBufferBytes());
    RocksEvents events = new RocksEvents();
    RocksTuning tuning = new RocksTuning(config, events);
    RocksDB database;
    try {
      database = RocksDB.open(tuning.options, path.toString());
    } catch (RocksDBException e) {
      tuning.close();
      throw e;
    }
    RocksStore store;
    try {
      StoreDirectory.mark(path);
      store = new RocksStore(path, dependencies, tuning, database, reserve);
    } catch (IOException | RocksDBException e) {
      database.close();
      tuning.close();
      throw e;
    }
    events.store = store;
    store.lookForRoom();
    return store;
  }
}
