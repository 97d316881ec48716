package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ChangeFeedReader;
import dev.gamut.node.strategy.replica.ChangeFeedReader.FeedProgress;
import dev.gamut.node.strategy.replica.ChangeRetention;
import dev.gamut.node.strategy.replica.ChangedKeys;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;

/// Serves the change feed of a leaderless replica, and manages its retention.
final class ReplicaChangeFeed implements FeedProgress, ChangeRetention.Log {
  private final ReplicaHost host;
  private final LeaderlessStateMachine machine;
  private final ChangeFeed feed;
  private final LeaderlessLog log;
  private final FeedMarkers markers;
  private final ChangeFeedReader reader;
  private final ChangeRetention retention;
  private PartitionDescriptor descriptor;
  private boolean isOpen;
  private boolean isReplaced;
  private boolean isClosed;

  ReplicaChangeFeed(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      FeedMarkers markers) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.feed = machine.changes();
    this.markers = markers;
    this.log = markers.log();
    machine.shownChanges().listNamesIf(markers::areSupported);
    this.reader = new ChangeFeedReader(host, feed, this);
    this.retention = new ChangeRetention(host, descriptor.table(), feed, this);
    // After a restart, the log of a completed build may still have to be applied.
    boolean mayBeBuilt = isBuilding() || !descriptor.peers().former().isEmpty();
    if (mayBeBuilt && machine.rules().replica() && markers.areSupported()) {
      feed.backfill(TableCopy.notCopied(machine.table()).changesMillis());
    }
  }

  /// Starts to keep the change feed's retention period in line with the catalog. Called after the
  /// log is replayed, and before the first new write.
  void start() {
    isOpen = true;
    retention.check();
  }

  void alter(TableSpec table) {
    isReplaced = TableState.of(table).isReplaced();
    if (table.changesMillis() == 0) {
      feed.backfill(0);
    }
    retention.configure(table);
  }

  /// Switches to a new descriptor of the partition, and checks whether the feed's retention period
  /// must be logged. A new replica starts its feed only once the descriptor shows that its move or
  /// rebuild is complete.
  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    retention.check();
  }

  void runMaintenance() {
    retention.check();
  }

  /// Notifies waiting readers that more log entries have been applied.
  void applied() {
    reader.applied();
  }

  /// Responds to a read of the changes; returns false for any other call.
  boolean serve(NodeCall call, LeaderlessScans scans) {
    switch (call.request().operation()) {
      case Operation.ReadChanges request when machine.rules().replica() -> read(call, request);
      case Operation.ReadChanges _ -> scans.redirectToReplica(call);
      case ReadChangedKeys request when machine.rules().replica() -> read(call, request);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void read(NodeCall call, Operation.ReadChanges request) {
    reader.read(request, call.deadlineNanos(), result -> correct(call, result));
  }

  private void read(NodeCall call, ReadChangedKeys request) {
    new ChangedKeys(feed, position(), host.store()::scan)
        .readFromReplica(host.store(), request, result -> answer(call, result));
  }

  private void correct(NodeCall call, Result result) {
    if (!isClosed && result instanceof Result.ChangesResult page && !page.records().isEmpty()) {
      new FeedFailoverPage(markers, machine, descriptor, page)
          .correct(isReplaced, () -> isClosed, corrected -> answer(call, corrected));
    } else {
      answer(call, result);
    }
  }

  private void answer(NodeCall call, Result result) {
    if (isClosed) {
      // Its data may have been deleted during the read.
      call.refuse(Result.Reason.DRAINING, "the replica is stopping");
    } else {
      call.answer(result, null);
    }
  }

  void close() {
    isClosed = true;
    reader.close();
  }

  boolean isBuilding() {
    return !LeaderlessRoles.sourceReplicas(machine.table(), descriptor, host.self()).isEmpty();
  }

  @Override
  public boolean isDue() {
    return isOpen && !isClosed && feed.isAltered() && machine.rules().replica() && !isBuilding();
  }

  @Override
  public void keep(long millis, boolean isKeysOnly, boolean omitsOldValues, Runnable done) {
    log.append(
        new LeaderlessLogRecord.KeepChanges(millis, isKeysOnly, omitsOldValues), _ -> done.run());
  }

  @Override
  public long index() {
    return log.writtenIndex();
  }

  @Override
  public long origin() {
    return descriptor.originOf(host.self());
  }

  @Override
  public Frontier seen() {
    return machine.applied();
  }
}
