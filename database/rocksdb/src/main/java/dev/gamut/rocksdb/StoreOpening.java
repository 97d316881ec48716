package dev.gamut.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Opens the store of a directory. A store that was marked as damaged, or that RocksDB finds
/// damaged now, is rescued first.
final class StoreOpening {
  private StoreOpening() {}

  static RocksStore open(Path path, RocksConfig config, RocksStore.Dependencies dependencies)
      throws IOException {
    boolean wasRepaired = prepare(path, config);
    try {
      return openWhole(path, config, dependencies);
    } catch (RocksDBException e) {
      if (!isCorruption(e) || wasRepaired) {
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
    RocksDB.loadLibrary();
    StoreRepair rescue = new StoreRepair(path, config);
    rescue.finish();
    String damage = StoreDirectory.check(path).damage();
    if (damage != null) {
      rescue.run(damage);
    }
    return damage != null;
  }

  private static boolean isCorruption(RocksDBException e) {
    return RocksErrors.has(e, Status.Code.Corruption);
  }

  static StoreUnusableException unusable(Path path, RocksDBException e) {
    String message = path + " cannot be opened: " + e.getMessage();
    String help =
        String.valueOf(e.getMessage()).contains("lock")
            ? ". It is in use by another process: stop that process, or give this node a"
                + " directory of its own"
            : ". Correct the cause (permissions, open file limit, disk) and restart, or"
                + " move the directory away so that this node recovers its data from the"
                + " other nodes; tables with no other replica are then lost";
    return new StoreUnusableException(message + help, e);
  }

  private static RocksStore openWhole(
      Path path, RocksConfig config, RocksStore.Dependencies dependencies)
      throws IOException, RocksDBException {
    ReservedSpace reserve = new ReservedSpace(path, config.reserveBytes());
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
