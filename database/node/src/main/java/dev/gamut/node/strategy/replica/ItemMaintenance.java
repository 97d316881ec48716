package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result.EncodedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Performs background work on a replica's items: builds missing indexes, and finds expired items
/// to reclaim their space. Each page of work runs between two log entries, so that no write can
/// intervene between reading the items and writing the result.
public final class ItemMaintenance {
  private static final int ITEMS_MAX = 256;
  private static final Limit BYTES_MAX = new Limit("replica.index-build-bytes", 256 << 10, 1, 500);

  /// The estimated number of bytes that deleting an expired item writes, for pacing.
  private static final int DELETE_BYTES = 128;

  private final ReplicaHost host;
  private final int pageCount;
  private final PartitionDescriptor partition;
  private final LocalIndexes indexes;
  private final Supplier<Applier> appliers;
  private final LongSupplier now;
  private final Expired expired;

  /// The key at which the scan of the expiry index, which orders items by TTL deadline, resumes;
  /// null to start at the beginning.
  private @Nullable Bytes expiryScanFrom;

  /// The applier on which a page of maintenance work is in progress; null if there is none. A
  /// boolean would not suffice, because installing a Raft snapshot replaces the applier, and the
  /// old one never finishes its page.
  private @Nullable Applier busyApplier;

  /// The way in which a replica deletes the expired items that the background scan has found.
  public interface Expired {
    /// Deletes the given expired items.
    ///
    /// @param more called after the deletion succeeds, to look for more items without delay
    void delete(List<EncodedItem> items, Runnable more);
  }

  /// Creates the background work on the items of one replica.
  ///
  /// @param appliers returns the current applier
  /// @param now returns the time against which deadlines are compared
  public ItemMaintenance(
      ReplicaHost host,
      PartitionDescriptor partition,
      LocalIndexes indexes,
      Supplier<Applier> appliers,
      LongSupplier now,
      Expired expired) {
    this.host = host;
    this.pageCount = host.limits().page(ITEMS_MAX);
    this.partition = partition;
    this.indexes = indexes;
    this.appliers = appliers;
    this.now = now;
    this.expired = expired;
    indexes.onWork(this::run);
  }

  /// Starts to build the next part of a missing index, or to delete expired items, if either is
  /// due. Called periodically, and when the indexes have new work.
  public void run() {
    Applier applier = appliers.get();
    boolean isDue = indexes.nextExpiryMillis() <= now.getAsLong();
    if (applier.isClosed() || applier == busyApplier || !(isDue || indexes.hasWork())) {
      return;
    }
    busyApplier = applier;
    applier.exclusively(
        done -> {
          if (indexes.hasWork()) {
            new Page(applier, done).build();
          } else {
            new Page(applier, done).expire();
          }
        });
  }

  /// One bounded step of an index build or of the search for expired items. No log entry is applied
  /// while it runs.
  private final class Page {
    private final Applier applier;
    private final Runnable done;
    private final Store.Batch batch = new Store.Batch();
    private final List<EncodedItem> due = new ArrayList<>();
    private int left;
    private boolean hasMore;

    Page(Applier applier, Runnable done) {
      this.applier = applier;
      this.done = done;
    }

    void build() {
      indexes.deleteDropped(batch);
      Bytes from = indexes.nextToBuild();
      if (from == null) {
        write(this::runNext);
        return;
      }
      host.store()
          .scan(
              new Store.Range(from, StoreKeys.itemsTo(partition), pageCount, BYTES_MAX.getInt()),
              page -> {
                if (!applier.isClosed()) {
                  indexes.build(page.entries(), page.next(), batch);
                  write(this::runNext);
                }
              });
    }

    /// Deletes one page of expired items. Also removes the expiry records (which index items by TTL
    /// deadline) of items that have since been rewritten or deleted.
    void expire() {
      long millis = now.getAsLong();
      Bytes from = expiryScanFrom;
      host.store()
          .scan(
              indexes.expiryNotes(from, pageCount),
              page -> {
                if (applier.isClosed()) {
                  return;
                }
                List<Store.Entry> expiryRecords = indexes.notesUntil(millis, page);
                hasMore = expiryRecords.size() == pageCount;
                expiryScanFrom = hasMore ? expiryRecords.getLast().key().successor() : null;
                if (from != null) {
                  indexes.requestExpiryScan();
                }
                left = expiryRecords.size() + 1;
                expiryRecords.forEach(expiryRecord -> read(expiryRecord.key(), millis));
                readOne();
              });
    }

    private void read(Bytes expiryRecord, long millis) {
      Bytes encodedKey = LocalIndexes.encodedKeyOfNote(expiryRecord);
      host.store()
          .get(
              StoreKeys.item(partition.table(), encodedKey),
              found -> {
                Item item = found == null ? null : ItemWriter.decode(found);
                if (item != null && !item.at(millis).equals(item)) {
                  due.add(new EncodedItem(encodedKey, item));
                } else {
                  indexes.dismissNote(expiryRecord, item, millis, batch);
                }
                readOne();
              });
    }

    private void readOne() {
      left--;
      if (left == 0 && !applier.isClosed()) {
        Runnable more = hasMore ? this::runNext : () -> {};
        write(due.isEmpty() ? more : () -> expired.delete(due, more));
      }
    }

    /// Schedules the next step of an index build or of deleting expired items. It is delayed
    /// according to the bytes that this step has written, if the store is under pressure.
    private void runNext() {
      long bytes = batch.sizeBytes() + (long) due.size() * DELETE_BYTES;
      host.backpressure().paceMaintenance(partition, bytes, ItemMaintenance.this::runSoon);
    }

    private void write(Runnable then) {
      if (applier.isClosed()) {
        return;
      }
      if (host.store().write(batch) == Store.STALLED) {
        host.store().onWritable(() -> write(then));
        return;
      }
      indexes.pageWritten();
      busyApplier = null;
      done.run();
      then.run();
    }
  }

  private void runSoon() {
    host.loop().post(this::run);
  }

  /// Returns an `Expired` that deletes each expired item with an entry in the partition's log.
  ///
  /// @param isLeader whether this replica can write; nothing is deleted otherwise
  public static Expired throughLog(ItemExpiry expiry, BooleanSupplier isLeader) {
    return (items, more) -> {
      if (!isLeader.getAsBoolean()) {
        return;
      }
      int[] left = {items.size()};
      for (EncodedItem each : items) {
        expiry.delete(
            each.encodedKey(),
            each.item(),
            refused -> {
              left[0] -= refused == null ? 1 : 0;
              if (left[0] == 0) {
                more.run();
              }
            });
      }
    };
  }
}
