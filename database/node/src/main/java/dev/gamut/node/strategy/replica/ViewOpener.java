package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.FenceRecords;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.OpenViews.OpenView;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SnapshotStep;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Opens views of one replica's items, and passes them to the [OpenViews] of its event loop.
///
/// A snapshot's view is opened by a log entry, so that every replica has the same one and the
/// snapshot survives a failover. A backup's view is opened only on the leader, because a backup can
/// start again after a failover.
public final class ViewOpener {
  private static final Result.Refused NOT_LOGGED =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST, "the partition's leader changed or its followers are lagging");

  private final ReplicaHost host;
  private final ItemExpiry expiry;
  private final LongSupplier position;
  private final @Nullable ChangeFeed feed;

  /// A random number for this run of the replica. Each view reports a number that is equal for
  /// views with the same items. That number is derived from the view's log position, with this one
  /// added. The position alone would not do, because another replica, or this one after a restore
  /// of its disk, may have other items at the same position.
  private final long incarnation;

  private long lastId;

  /// The number of applied log entries that only opened a snapshot's view. A view's data is
  /// identified by its log position minus this number, so that two views compare as equal if only
  /// such entries lie between them.
  private long viewEntries;

  private @Nullable Consumer<NodeCall> log;
  private BooleanSupplier needsFullDisk = () -> false;
  private SnapshotBarrier barrier =
      (call, snapshot, view) -> {
        if (snapshot.step().opensView()) {
          view.accept(List.of());
        } else {
          call.answer(new Result.Missing(), null);
        }
      };

  /// Delays the commit decisions of transactions while a snapshot opens the views of several
  /// partitions, so that all views contain the same transactions.
  public interface SnapshotBarrier {
    /// Executes one request of a snapshot: to delay commit decisions, open a view, or resume
    /// decisions. Called after the replica has applied all acknowledged writes.
    ///
    /// @param view opens a view and responds. It receives the coordinators of the transactions that
    ///   were prepared here during the snapshot ([Result.ViewDetails#homes])
    void serve(
        NodeCall call, Operation.SnapshotOperation snapshot, Consumer<List<PartitionId>> view);
  }

  /// Creates the component that opens views of one replica's items.
  ///
  /// @param position returns the index of the last log entry whose changes are in the store
  ViewOpener(
      ReplicaHost host, ItemExpiry expiry, LongSupplier position, @Nullable ChangeFeed feed) {
    this.feed = feed;
    this.position = position;
    this.host = host;
    this.expiry = expiry;
    this.incarnation = host.seed();
    this.lastId = incarnation;
  }

  /// Coordinates views with the partition's transactions, so that no snapshot contains only part of
  /// one.
  ///
  /// @param newLog proposes an entry
  /// @param isLogBlocked whether committing an entry needs a replica whose disk is full
  public void coordinateWith(
      SnapshotBarrier newBarrier, Consumer<NodeCall> newLog, BooleanSupplier isLogBlocked) {
    barrier = newBarrier;
    log = newLog;
    needsFullDisk = isLogBlocked;
  }

  void serve(NodeCall call, Operation.SnapshotOperation snapshot, PartitionDescriptor partition) {
    barrier.serve(call, snapshot, coordinators -> open(call, snapshot, partition, coordinators));
  }

  /// Opens a snapshot's view on this replica if `entry`, the last one applied to the store,
  /// requests one. Every replica does so, in order that the snapshot can continue on it after a
  /// failover.
  public void applied(LogEntry entry, PartitionDescriptor partition) {
    if (Command.opensView(entry)
        && Command.of(entry).operation() instanceof Operation.SnapshotOperation snapshot) {
      viewEntries++;
      long millis = entry.time().millis();
      if (host.views().mayBeInUse(snapshot.cut(), host.wallMillis() - millis)) {
        host.views().addStandby(snapshot.cut(), newView(partition, millis));
      }
    }
  }

  private void open(
      NodeCall call,
      Operation.SnapshotOperation snapshot,
      PartitionDescriptor partition,
      List<PartitionId> coordinators) {
    String backupUser =
        snapshot.step() == SnapshotStep.OPEN_FOR_BACKUP
            ? call.request().envelope().principal()
            : null;
    if (!host.views().hasCapacityFor(partition.id(), backupUser)) {
      call.answer(OpenViews.TOO_MANY, null);
      return;
    }
    long id = ++lastId;
    if (log == null || backupUser != null || !canReplicate(partition)) {
      OpenView view = newView(partition, expiry.now());
      view.backupUser = backupUser;
      host.views().add(id, view);
      respond(call, snapshot, id, view, coordinators);
      return;
    }
    Consumer<Result> logged =
        _ -> {
          boolean hasCapacity = host.views().hasCapacityFor(partition.id(), null);
          OpenView view = hasCapacity ? host.views().use(partition.id(), id) : null;
          if (view == null) {
            call.answer(hasCapacity ? NOT_LOGGED : OpenViews.TOO_MANY, null);
          } else {
            respond(call, snapshot, id, view, coordinators);
          }
        };
    log.accept(
        InternalCall.of(
            host,
            partition,
            new Operation.SnapshotOperation(id, SnapshotStep.OPEN, List.of()),
            logged));
  }

  /// Returns whether to open a view on all replicas with a log entry, instead of only on this one.
  /// False if a full disk could block that entry, because a full disk must not prevent a snapshot.
  private boolean canReplicate(PartitionDescriptor partition) {
    return partition.replicas().size() > 1
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && host.hasDiskSpace()
        && !host.isStoreFull()
        && !needsFullDisk.getAsBoolean();
  }

  private OpenView newView(PartitionDescriptor partition, long millis) {
    OpenView view =
        new OpenView(
            partition,
            host.store()
                .view(
                    StoreKeys.item(partition.table(), partition.from()),
                    StoreKeys.itemsTo(partition)),
            millis);
    view.state = (incarnation + position.getAsLong() - viewEntries) & Long.MAX_VALUE;
    if (feed != null && feed.isTracked()) {
      Store.Range all = ChangeFeed.all(partition);
      Store.View records = host.store().view(all.from(), requireNonNull(all.to()));
      view.records = records;
      view.changes =
          new ChangedKeys(
              feed,
              new PartitionPosition(position.getAsLong(), 0, 0, Frontier.EMPTY),
              records::scan);
    }
    return view;
  }

  private void respond(
      NodeCall call,
      Operation.SnapshotOperation snapshot,
      long id,
      OpenView view,
      List<PartitionId> coordinators) {
    if (!snapshot.isScoped()) {
      // A client of release 0.4.0 does not expect details.
      call.answer(new Result.ViewResult(host.self(), id, view.millis, null), null);
      return;
    }
    view.reading.add(call);
    // The fencing tokens are read from the live store, so they may be newer than the view. They
    // only rise, so they are still at least those of all writes in the view.
    new FenceRecords(host.store(), view.partition)
        .summarize(
            fences -> {
              if (view.reading.remove(call)) {
                Result.ViewDetails details =
                    new Result.ViewDetails(view.state, coordinators, fences);
                call.answer(new Result.ViewResult(host.self(), id, view.millis, details), null);
              }
            });
  }
}
