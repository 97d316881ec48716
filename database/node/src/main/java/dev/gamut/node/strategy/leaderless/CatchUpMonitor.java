package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.antientropy.CatchUp;

/// Reports a replica's catch-up as a bulk transfer, so that operators can follow its progress, when
/// anti-entropy has many writes to fetch.
///
/// That is a full sync or a fetch of more than 10,000 writes. Its kind is `rebuild` if the replica
/// is new, and otherwise `catch-up`.
final class CatchUpMonitor {
  /// Fetching fewer writes than this is routine and is not reported.
  private static final Limit MISSING_WRITES_MIN =
      new Limit("leaderless.reported-backlog", 10_000, 0, 10);

  private final ReplicaHost host;
  private final CatchUp catchUp;
  private long reportedBytes;
  private boolean running;

  CatchUpMonitor(ReplicaHost host, CatchUp catchUp) {
    this.host = host;
    this.catchUp = catchUp;
  }

  /// Checks how far the replica is behind its peers, and starts, updates or ends the report of its
  /// catch-up.
  ///
  /// @param isNew whether the replica is joining the partition or being rebuilt
  void runMaintenance(boolean isNew) {
    boolean isBehind = catchUp.isBehindBy(MISSING_WRITES_MIN.get());
    long bytes = catchUp.receivedBytes() - reportedBytes;
    reportedBytes += bytes;
    NodeId source = catchUp.latestSource();
    if (!running && isBehind && bytes > 0 && source != null) {
      running = true;
      host.transfer().start(isNew ? "rebuild" : "catch-up", source, 0);
    }
    if (bytes > 0) {
      host.transfer().received(bytes);
    }
    if (running && !isBehind) {
      running = false;
      host.transfer().complete();
    }
  }

  void close() {
    if (running) {
      host.transfer().abort();
    }
  }
}
