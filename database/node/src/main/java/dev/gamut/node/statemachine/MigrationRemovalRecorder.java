package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records the deletes and expirations ([RemovedWrites]) of all keys of a migrated table, for as
/// long as a table that it has replaced can list conflicts or lost writes. The records show whether
/// the key of such a lost value has been written since.
///
/// They have the prefix `copy/removed/`. The record `copy/until` is the end of their retention
/// (milliseconds, varint).
public final class MigrationRemovalRecorder {
  private final Store store;
  private final TableId table;
  private final Bytes untilKey;
  private final RemovedWrites writes;

  /// The in-memory record of recently removed keys, which Redis commands use to detect concurrent
  /// changes. An ordered partition updates it even while this class stores no removals.
  final RecentRemovals recent;

  /// The log time until which deletes and expirations are recorded, and at which their records are
  /// deleted; 0 if none are being recorded.
  private long untilMillis;

  public MigrationRemovalRecorder(Store store, PartitionDescriptor descriptor) {
    this.store = store;
    this.table = descriptor.table();
    this.recent = new RecentRemovals(descriptor.origin());
    // Snapshots contain these records as part of ReplicaMigrationProgress.range().
    this.untilKey = StoreKeys.state(descriptor, "copy/until");
    this.writes = new RemovedWrites(store, StoreKeys.state(descriptor, "copy/removed/"));
  }

  /// Starts or extends the recording of deletes and expirations, until the given log time.
  public void recordUntil(long millis, Store.Batch batch) {
    if (millis > untilMillis) {
      untilMillis = millis;
      batch.put(untilKey, new ByteWriter(10).varint(millis).take());
    }
  }

  /// Stops recording deletes and expirations, and deletes their records, if a log entry's time is
  /// past the end of the recording period.
  public void advance(HybridTime time, Store.Batch batch) {
    if (untilMillis != 0 && time.millis() > untilMillis) {
      untilMillis = 0;
      writes.clear(batch.delete(untilKey));
    }
  }

  /// Records the version of the write after which a key is absent: a delete, or a value that has
  /// expired. It is always remembered in memory, and is also stored during the recording period
  /// ([#recordUntil]).
  void removed(Bytes encodedKey, Version write, Store.Batch batch) {
    recent.add(encodedKey, write);
    if (untilMillis != 0) {
      writes.add(encodedKey, write, batch);
    }
  }

  /// Called when a leaderless item changes from `before` to `after`. If that removes the item's
  /// newest write, as collecting a tombstone does, stores the write's version. A report of a value
  /// that was lost before the table's migration can then still show that the key was written later.
  /// Does nothing outside the recording period ([#recordUntil]).
  public void changed(Bytes encodedKey, Item before, Item after, Store.Batch batch) {
    if (untilMillis != 0) {
      writes.changed(encodedKey, before, after, batch);
    }
  }

  /// A page of the deletes and expired writes that a replica has recorded, for another replica to
  /// copy.
  ///
  /// @param next the position of the next page; null after the last one
  public record Page(long untilMillis, SortedMap<Bytes, Version> writes, @Nullable Bytes next) {}

  /// Reads a page of the recorded deletes and expired writes, for another replica. The position of
  /// the first page is empty.
  public void read(Bytes position, int bytesMax, Consumer<Page> done) {
    writes.read(
        position, bytesMax, (found, next) -> done.accept(new Page(untilMillis, found, next)));
  }

  /// Adds the deletes and expired writes that another replica has recorded, and retains them at
  /// least until `millis`, when that replica deletes its own.
  public void adopt(long millis, SortedMap<Bytes, Version> removed, Store.Batch batch) {
    recordUntil(millis, batch);
    if (untilMillis != 0) {
      removed.forEach((key, write) -> writes.addUnordered(key, write, batch));
    }
  }

  /// Responds to a [dev.gamut.wire.FindLatestWrite] with the version of a key's latest write, even
  /// if it was removed. It reads only the store, so [#load] need not have been called.
  public void find(Bytes encodedKey, Consumer<Result> answer) {
    RemovedWrites.findStored(
        store,
        table,
        encodedKey,
        stored -> writes.find(encodedKey, stored, latest -> respond(latest, answer)));
  }

  private void respond(Version latest, Consumer<Result> answer) {
    store.get(
        untilKey,
        until ->
            answer.accept(
                until == null
                    ? new Result.Missing()
                    : new Result.MigrationState(Bytes.EMPTY, latest)));
  }

  public void load(Runnable done) {
    store.get(
        untilKey,
        found -> {
          try {
            untilMillis = found == null ? 0 : new ByteReader(found).varint();
          } catch (MalformedException e) {
            throw new IllegalStateException("the state of a migrated table cannot be read", e);
          }
          done.run();
        });
  }
}
