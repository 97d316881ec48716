package dev.gamut.wire.report;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.TableId;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestTable;
import dev.gamut.wire.StuckTransactionLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a node reports in the figures of its status. Immutable.
///
/// Each accessor decodes only the figures that it needs, and ignores unknown ones. A figure that
/// the node omits counts as 0 or false, unless the accessor returns null for it. Hot keys and table
/// uses are combined across nodes by [dev.gamut.wire.KeyLoad] and [dev.gamut.wire.TableUse].
public record NodeReport(NodeStatus status) {
  /// Returns the report in a status.
  public static NodeReport of(NodeStatus status) {
    return new NodeReport(status);
  }

  /// One of the slowest recent requests.
  ///
  /// @param table null if the node's release does not report it
  /// @param details null if the node does not report them, or in a form of a later release
  public record Slow(
      SlowRequest request,
      long micros,
      @Nullable SlowRequestTable table,
      @Nullable SlowRequestDetails details) {}

  /// The bulk transfers that the node is receiving.
  ///
  /// @param running the number of replicas that are receiving one
  /// @param waiting the number of replicas whose transfer is queued
  /// @param runningBytes what the running transfers have delivered so far
  public record Transfers(long running, long waiting, long runningBytes) {
    public static final Transfers NONE = new Transfers(0, 0, 0);
  }

  /// How far the target table of a migration has been filled.
  ///
  /// @param leftOverKeys the number of keys with values that the target table cannot hold
  /// @param secondsLeft an estimate; 0 if unknown
  public record MigrationProgress(long items, int permille, long leftOverKeys, long secondsLeft) {
    public static final MigrationProgress NONE = new MigrationProgress(0, 0, 0, 0);

    /// Combines the reports of two nodes by taking the greater value of each component.
    public MigrationProgress max(MigrationProgress other) {
      return new MigrationProgress(
          Math.max(items, other.items),
          Math.max(permille, other.permille),
          Math.max(leftOverKeys, other.leftOverKeys),
          Math.max(secondsLeft, other.secondsLeft));
    }
  }

  // Load.

  /// Returns the utilization of the busiest event loop. It exceeds 100 if requests wait too long.
  public long loopBusyPercent() {
    return number(NodeStatus.LOOP_BUSY);
  }

  /// Returns the utilization of the disk.
  public long diskBusyPercent() {
    return number(NodeStatus.DISK_BUSY);
  }

  /// Returns the greater of the event loop's and the disk's utilization.
  public long busyPercent() {
    return Math.max(loopBusyPercent(), diskBusyPercent());
  }

  /// Returns whether the node is rejecting requests because it is overloaded.
  public boolean isRejectingRequests() {
    return number(NodeStatus.REFUSING) != 0;
  }

  /// Returns whether a table has degraded its service on this node because of overload.
  public boolean isDegraded(TableId table) {
    return number(NodeStatus.degradedFigure(table)) != 0;
  }

  /// Returns the number of table requests answered since the node started, or null.
  public @Nullable Long requestsAnswered() {
    return optional(NodeStatus.REQUESTS_ANSWERED);
  }

  /// Returns the rate of answered requests to all tables.
  public long requestsPerSecond() {
    return NodeLoadMetrics.perSecond(status);
  }

  /// Returns the rate of answered requests to a table.
  public long requestsPerSecond(TableId table) {
    return NodeLoadMetrics.perSecond(status, table);
  }

  /// Returns the rate of answered requests to a partition.
  public long requestsPerSecond(PartitionId partition) {
    return NodeLoadMetrics.perSecond(status, partition);
  }

  /// Returns the slowest recent requests, in the order of their figures' names.
  public List<Slow> slowRequests() {
    Map<String, SlowRequestDetails> details = SlowRequestDetails.of(status);
    Map<PartitionId, SlowRequestTable> tables = SlowRequestTable.of(status);
    List<Slow> found = new ArrayList<>();
    for (Map.Entry<String, Long> figure : status.figures().entrySet()) {
      SlowRequest request = SlowRequest.of(figure.getKey());
      if (request != null) {
        SlowRequestTable table = tables.get(request.partition());
        found.add(new Slow(request, figure.getValue(), table, details.get(figure.getKey())));
      }
    }
    return List.copyOf(found);
  }

  /// Returns the locks that transactions have held for a long time.
  public List<StuckTransactionLock> longLocks() {
    return StuckTransactionLock.of(status);
  }

  // Memory.

  /// Returns the resident set size of the node's process, or null.
  public @Nullable Long residentMemoryBytes() {
    return optional(NodeStatus.RESIDENT_MEMORY_BYTES);
  }

  /// Returns the memory of the node's machine or container, or null.
  public @Nullable Long hostMemoryBytes() {
    return optional(NodeStatus.HOST_MEMORY_BYTES);
  }

  /// Returns the size of the objects in the node's Java heap, including garbage, or null.
  public @Nullable Long heapUsedBytes() {
    return optional(NodeStatus.HEAP_USED_BYTES);
  }

  // Storage.

  /// Returns the approximate size of the node's stores, or null.
  public @Nullable Long dataBytes() {
    return optional(NodeStatus.DATA_BYTES);
  }

  /// Returns the free space on the node's data disk, or null.
  public @Nullable Long freeDiskBytes() {
    return optional(NodeStatus.FREE_DISK_BYTES);
  }

  /// Returns the approximate size of a table's items on this node.
  public long tableBytes(TableId table) {
    return number(NodeStatus.tableBytesFigure(table));
  }

  /// Returns whether the node reports a table's size, which it does if it runs a replica of it.
  public boolean hasTableBytes(TableId table) {
    return has(NodeStatus.tableBytesFigure(table));
  }

  /// Returns whether a snapshot holds a view of a partition on this node.
  public boolean hasOpenViews() {
    return has(NodeStatus.OPEN_VIEWS);
  }

  /// Returns how many items a replica has examined for an index, or null if it is not building it.
  public @Nullable Long indexBuildItems(long index, PartitionId partition) {
    return optional(NodeStatus.buildingFigure(index, partition));
  }

  /// Returns the progress of the migration to a target table, which only some nodes record.
  public MigrationProgress migrationProgress(TableId target) {
    return new MigrationProgress(
        number(NodeStatus.copiedItemsFigure(target)),
        (int) number(NodeStatus.copiedPermilleFigure(target)),
        number(NodeStatus.leftOverFigure(target)),
        number(NodeStatus.copySecondsFigure(target)));
  }

  // Replication.

  /// Returns the average number of replicas per node above which the node rejects new tables. It is
  /// null up to release 0.4.0.
  public @Nullable Long replicaLimit() {
    return optional(NodeStatus.REPLICA_LIMIT);
  }

  /// Returns the number of replicas that trail their leader by seconds.
  public long replicasBehind() {
    return number(NodeStatus.REPLICAS_BEHIND);
  }

  /// Returns the bulk transfers that the node is receiving.
  public Transfers transfers() {
    return new Transfers(
        number(NodeStatus.TRANSFERS_RUNNING),
        number(NodeStatus.TRANSFERS_WAITING),
        number(NodeStatus.TRANSFERS_RUNNING_BYTES));
  }

  /// Returns how many bytes of the log a follower lacks, if this node leads the partition.
  public long backlogBytes(PartitionId partition, NodeId follower) {
    return number(NodeStatus.backlogFigure(partition, follower));
  }

  /// Returns how many replicas this leader reaches if they are too few for a write; otherwise null.
  public @Nullable Long tooFewReached(PartitionId partition) {
    return optional(NodeStatus.tooFewFigure(partition));
  }

  /// Returns whether this node leads a partition outside its home site by an operator's choice.
  public boolean isChosenLeader(PartitionId partition) {
    return optional(NodeStatus.chosenLeaderFigure(partition)) != null;
  }

  /// Returns the periods in which former leaders may have acknowledged writes that are lost.
  public List<LossRange> possibleLosses() {
    return LossRange.of(status);
  }

  // Peers.

  /// Returns whether nothing arrives directly from a peer.
  public boolean isLinkDown(NodeId peer) {
    return has(NodeStatus.linkDownFigure(peer));
  }

  /// Returns whether the node's circuit breaker for a peer is open.
  public boolean isBreakerOpen(NodeId peer) {
    return number("breaker_open_" + peer) != 0;
  }

  /// Returns whether the node rejects a peer whose release is older than a cluster version.
  public boolean rejects(NodeId peer, ClusterVersion required) {
    return has(required.rejectionFigure(peer));
  }

  /// Returns how far the node's clock is ahead of the cluster's, or 0.
  public long clockAheadMillis() {
    return number("clock_ahead_millis");
  }

  /// Returns how far the node's clock is behind the cluster's, or 0.
  public long clockBehindMillis() {
    return number("clock_behind_millis");
  }

  /// Returns the status without the replicas, locks and keys of the partitions that are not shown.
  public NodeStatus restrictedTo(Predicate<PartitionId> isShown) {
    return new NodeStatus(
            status.node(),
            status.mode(),
            status.uptimeMillis(),
            status.catalogVersion(),
            status.replicas().stream().filter(each -> isShown.test(each.partition())).toList(),
            StuckTransactionLock.only(isShown, status.figures()))
        .withKeysOf(isShown);
  }

  private long number(String figure) {
    return status.figures().getOrDefault(figure, 0L);
  }

  private @Nullable Long optional(String figure) {
    return status.figures().get(figure);
  }

  private boolean has(String figure) {
    return status.figures().containsKey(figure);
  }
}
