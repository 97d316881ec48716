package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.LostValue;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;

/// Sends the conflict log (the record of values that lost a conflict) of a leaving replica or a
/// handoff node to the replicas, because an entry may exist nowhere else. Each page goes to one
/// replica, and to the next one after a timeout.
///
///     page              2 · id varint · log record bytes
///     acknowledgment    3 · id varint
final class ConflictHandover {
  static final int PAGE = 2;
  static final int ACKNOWLEDGMENT = 3;

  private static final long TIMEOUT_NANOS = 2_000_000_000L;
  private static final Limit PAGE_COUNT = new Limit("leaderless.conflict-page-count", 512, 1, 4);

  private static final RarePath PAGE_LOST = new RarePath("leaderless.conflict-page-timeout");

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final PartitionId partition;
  private List<NodeId> targets = List.of();
  private int timeouts;

  /// The entries with numbers from `first` up to `below` have yet to be sent, newest first. All
  /// others before `end` have been handed over.
  private long first = 1;

  private long below = 1;
  private long end = 1;

  /// The ID of the page of conflict log entries that was sent and is not acknowledged yet, or 0 if
  /// there is none.
  private long pageId;

  private long pageFirst;
  private long dueNanos;

  /// The clock floor (a lower bound of this node's future timestamps) from when the current round
  /// of the handover started. It may be reported to the replicas once they have the conflict log
  /// entries of that round, those before [#end].
  private HybridTime pendingFloor = HybridTime.ZERO;

  private HybridTime reportableFloor = HybridTime.ZERO;

  ConflictHandover(ReplicaHost host, ReplicaMoveTask.Shared replica, PartitionId partition) {
    this.host = host;
    this.replica = replica;
    this.partition = partition;
  }

  /// Abandons the handover, so that the next one starts again with the whole conflict log.
  void reset() {
    first = below = end = 1;
    pageId = 0;
    pendingFloor = reportableFloor;
  }

  /// Returns the clock floor (a lower bound of its future timestamps) that this handoff node may
  /// report, and sends its remaining conflict log entries to a replica.
  ///
  /// The result lags behind `floor` until the entries from before then have reached a replica.
  /// Replicas retain the tombstones that are later than the reported floor, so they can still tell
  /// whether the keys of those entries were deleted afterward.
  HybridTime limit(HybridTime floor, List<NodeId> replicas) {
    if (!replicas.isEmpty() && isHandedOver(end, replicas)) {
      reportableFloor =
          isHandedOver(replica.machine().ledger().nextNumber(), replicas) ? floor : pendingFloor;
      pendingFloor = floor;
    }
    return reportableFloor;
  }

  /// Returns whether a replica has acknowledged all conflict log entries numbered below `number`.
  /// If not, sends the next page of them.
  boolean isHandedOver(long number, List<NodeId> replicas) {
    targets = replicas;
    if (below <= first && end < number) {
      first = end;
      below = end = number;
    }
    if (pageId != 0 && host.monotonicNanos() >= dueNanos) {
      pageId = 0;
      timeouts++;
    }
    readPage();
    return below <= first;
  }

  private void readPage() {
    if (below <= first || pageId != 0) {
      return;
    }
    long id = Math.max(1, host.seed() >>> 8);
    pageId = id;
    dueNanos = host.monotonicNanos() + host.withRoundTrips(TIMEOUT_NANOS, 2);
    int count = (int) PAGE_COUNT.cap(below - first);
    var request = new Operation.GetConflicts(partition, null, below, count, replica.pageBytesMax());
    replica
        .log()
        .onceApplied(() -> replica.machine().ledger().read(request, page -> send(id, page)));
  }

  private void send(long id, Result result) {
    if (id != pageId || !(result instanceof Result.ConflictsResult page) || PAGE_LOST.isTaken()) {
      return;
    }
    pageFirst = page.below();
    List<LostValue> lost = page.conflicts().stream().map(Result.ConflictEntry::value).toList();
    if (lost.isEmpty()) {
      acknowledged(id);
    } else {
      Bytes record = new LeaderlessLogRecord.Conflicts(lost).encode();
      host.send(
          targets.get(timeouts % targets.size()),
          out -> out.u8(replica.channel()).u8(PAGE).varint(id).bytes(record));
    }
  }

  void receivePage(NodeId from, long id, Bytes record) throws MalformedException {
    if (!(LeaderlessLogRecord.decode(record) instanceof LeaderlessLogRecord.Conflicts)) {
      throw new MalformedException("expected a page of a conflict log");
    }
    Runnable acknowledge =
        () -> host.send(from, out -> out.u8(replica.channel()).u8(ACKNOWLEDGMENT).varint(id));
    replica.log().append(record, HybridTime.ZERO, _ -> acknowledge.run());
  }

  void acknowledged(long id) {
    if (id == pageId) {
      pageId = 0;
      below = pageFirst;
      readPage();
    }
  }
}
