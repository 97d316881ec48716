package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.antientropy.CatchUp;

/// Flow control for the pages that a replica requests in order to catch up. The next page is
/// requested only after the previous one is applied, so delaying a page slows the transfer down.
///
/// A page has at most 256 KiB. The replicas of an event loop share a fixed budget, so pages shrink,
/// down to 4 KiB, on a node with many partitions. If responses take 10 ms or more, a replica
/// requests up to 1 MiB of that budget at a time. While the journal is full or the disk is
/// saturated, a page waits up to a second for capacity, and is then dropped and requested again.
final class CatchUpFlowControl {
  private static final long RETRY_NANOS = 10_000_000;

  /// How often a received page is postponed because the node has no capacity to log it. The total
  /// wait is about a second, which is less than the timeout of the page's request.
  private static final Limit RETRIES_MAX = new Limit("leaderless.page-retries", 100, 0, 3);

  private static final RarePath SATURATED = new RarePath("leaderless.page-delay");

  private final ReplicaHost host;
  private final PartitionId partition;
  private final CatchUp catchUp;
  private boolean closed;

  CatchUpFlowControl(ReplicaHost host, PartitionId partition, CatchUp catchUp) {
    this.host = host;
    this.partition = partition;
    this.catchUp = catchUp;
    host.backpressure().addPageReceivers(1);
    runMaintenance();
  }

  /// Limits the size of requested pages to this replica's share of the event loop's capacity, which
  /// depends on the number of replicas on the loop.
  void runMaintenance() {
    catchUp.limitPages(host.backpressure().pageBytesMax());
  }

  /// Passes a page of items from a peer to the replica by running `deliver`. That is delayed while
  /// the node has no capacity to log the page, for at most about a second.
  void receive(int bytes, Runnable deliver) {
    host.backpressure()
        .paceTransfer(partition, bytes, () -> awaitCapacity(deliver, RETRIES_MAX.getInt()));
  }

  /// Runs `deliver` once the node can log a page, or when the retries are used up. Under a write
  /// load the log is often saturated briefly, and dropping the page instead would cost a timeout.
  private void awaitCapacity(Runnable deliver, int retries) {
    if (closed) {
      return;
    }
    if (retries == 0 || (host.hasDiskSpace() && !SATURATED.isTaken())) {
      deliver.run();
      return;
    }
    long dueNanos = host.monotonicNanos() + RETRY_NANOS;
    host.loop().schedule(dueNanos, () -> awaitCapacity(deliver, retries - 1));
  }

  void close() {
    if (!closed) {
      closed = true;
      host.backpressure().addPageReceivers(-1);
    }
  }
}
