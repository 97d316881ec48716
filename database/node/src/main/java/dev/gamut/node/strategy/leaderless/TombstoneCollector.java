package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ItemExpiry;
import dev.gamut.node.strategy.replica.ItemMaintenance;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.wire.Result.EncodedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Garbage-collects tombstones and expired values on a replica, and on a handoff node the writes
/// that it has delivered to the replicas (hints). It finds their keys in the dot log, which maps
/// recent dots to keys, or otherwise by a sweep of all items ([TombstoneCleanup]).
final class TombstoneCollector {
  /// How long expired values are retained, in case this node's clock is ahead of the others.
  private static final long EXPIRED_RETENTION_MILLIS = 5_000;

  /// The maximum number of keys in one record, whose items are all in memory while it is applied.
  private static final Limit KEYS_MAX = new Limit("leaderless.collected-keys", 1_024, 1, 3);

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;
  private final int recordBytesMax;
  private final LeaderlessLog applied;
  private final Consumer<LeaderlessLogRecord> log;
  private final FeedMarkers markers;
  private final TombstoneCleanup cleanup;
  private @Nullable ItemMaintenance items;
  private Frontier collectable = Frontier.EMPTY;
  private boolean isExpiring;
  private long nextTrimMillis;

  /// The number of log records that remove tombstones ([LeaderlessLogRecord.Collect]), and are not
  /// applied yet.
  private int pendingRecords;

  /// Creates the garbage collector of one replica.
  ///
  /// @param recordBytesMax the approximate size limit of a log record that removes tombstones
  TombstoneCollector(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      int recordBytesMax,
      FeedMarkers markers) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.recordBytesMax = recordBytesMax;
    this.markers = markers;
    this.applied = markers.log();
    this.log = markers::append;
    this.cleanup =
        new TombstoneCleanup(
            host,
            descriptor,
            !machine.rules().replica(),
            (encodedKeys, dots, done) -> {
              collect(encodedKeys, dots);
              applied.onceApplied(done);
            });
  }

  /// Schedules a sweep for the tombstones of earlier processes, which the dot log may not have.
  /// Called after recovery.
  void start() {
    cleanup.addUntracked(machine.applied().withoutGaps());
  }

  void collectable(PartitionDescriptor current, Frontier dots) {
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.steps().discarding(current, dots);
    }
    collectable = dots;
    cleanup.collectable(dots);
    collectNext();
  }

  /// Logs a record that removes the next batch of collectable tombstones, unless one is pending.
  /// Batches are needed because any part of the dot log can become collectable at once.
  private void collectNext() {
    if (pendingRecords == 0) {
      collect(machine.dotLog().collect(collectable, KEYS_MAX.getInt()), collectable);
    }
  }

  /// Continues garbage collection after a log record was applied. If the record removed a batch of
  /// tombstones, logs the next batch. If it stored items from a peer without adding their dots to
  /// the dot log, registers their tombstones for a scan of all items, because nothing else would
  /// find them.
  void applied(LeaderlessLogRecord record) {
    if (record instanceof LeaderlessLogRecord.Collect) {
      pendingRecords--;
      collectNext();
    } else if (record instanceof LeaderlessLogRecord.PartialMerge merge) {
      merge.items().forEach(this::addUnlistedTombstones);
    }
  }

  /// Registers the tombstones of an item that was copied from a peer for a later scan of all items.
  /// A partial merge stores them without adding their dots to the dot log, so nothing else would
  /// find them.
  private void addUnlistedTombstones(TransferredItem merged) {
    for (Item.Sibling sibling : merged.item().siblings()) {
      if (sibling.value().isTombstone()) {
        cleanup.addUntracked(sibling.dot());
      }
    }
  }

  /// Removes the values of these items that had expired by `millis`, and returns whether there were
  /// any. A value is removed only once its dot could be garbage-collected, as for a tombstone.
  private boolean expire(List<EncodedItem> items, long millis) {
    List<Bytes> encodedKeys = new ArrayList<>();
    boolean hasMarked = false;
    for (EncodedItem each : items) {
      Frontier expired = each.item().expiredAt(millis).meet(collectable);
      if (expired.isEmpty()) {
        continue;
      }
      // An expiration without a dot could be missed by a reader that fails over, or that continues
      // in the target of a migration. A replica that cannot write a marker retains the value.
      if (machine.changes().recordsValues() && markers.areSupported()) {
        hasMarked |=
            markers.write(each.encodedKey(), new Marker.SessionPast(expired, WriteName.NONE));
      } else {
        encodedKeys.add(each.encodedKey());
      }
    }
    log(encodedKeys, keys -> new LeaderlessLogRecord.Expire(keys, millis, collectable));
    if (hasMarked) {
      markers.replicate();
    }
    return hasMarked || !encodedKeys.isEmpty();
  }

  private void collect(List<Bytes> encodedKeys, Frontier collectable) {
    log(
        encodedKeys,
        keys -> {
          pendingRecords++;
          return new LeaderlessLogRecord.Collect(keys, collectable);
        });
  }

  private void log(List<Bytes> encodedKeys, Function<List<Bytes>, LeaderlessLogRecord> record) {
    int from = 0;
    int size = 0;
    for (int i = 0; i < encodedKeys.size(); i++) {
      size += encodedKeys.get(i).length() + 4;
      if (size >= recordBytesMax || i + 1 == encodedKeys.size()) {
        log.accept(record.apply(encodedKeys.subList(from, i + 1)));
        from = i + 1;
        size = 0;
      }
    }
  }

  /// Performs the periodic work on a leaderless replica's items: builds indexes, removes expired
  /// values, enforces the size limit of the dot log, and scans for tombstones that the dot log does
  /// not list.
  ///
  /// @param expires whether to remove expired values and expired change feed records
  void runMaintenance(boolean expires) {
    isExpiring = expires;
    if (items == null) {
      ItemExpiry expiry = ItemExpiry.byClock(host);
      LongSupplier expiredBy = () -> expiry.now() - EXPIRED_RETENTION_MILLIS;
      items =
          new ItemMaintenance(
              host,
              descriptor,
              machine.indexes(),
              applied::applier,
              expiredBy,
              (due, more) -> {
                if (isExpiring && expire(due, expiredBy.getAsLong())) {
                  more.run();
                }
              });
    }
    items.run();
    if (expires) {
      trimChanges();
    }
    long bytesMax = host.dotLogBytesMax(machine.dotLog().sizeBytes());
    machine
        .dotLog()
        .evict(bytesMax, host.logPressure(), applied.writtenIndex(), cleanup::addUntracked);
    cleanup.runMaintenance();
  }

  /// Appends a log entry that only advances the log's time, if the change feed has expired changes.
  /// They are deleted when an entry is applied, which would never happen on an idle replica.
  private void trimChanges() {
    long now = host.wallMillis();
    if (now >= nextTrimMillis && machine.changes().needsTrimming(now)) {
      nextTrimMillis = now + EXPIRED_RETENTION_MILLIS;
      log.accept(
          new LeaderlessLogRecord.Expire(List.of(), now - EXPIRED_RETENTION_MILLIS, collectable));
    }
  }

  void close() {
    cleanup.close();
  }
}
