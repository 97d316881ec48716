package dev.gamut.node.strategy.replica;

import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftConfig;

/// How the strategies of a node are set.
///
/// @param votersMax how many of the descriptor's replicas vote at most, from the first
public record StrategySettings(
    RaftConfig raft,
    int votersMax,
    long entriesKept,
    int snapshotChunkBytes,
    ConsistencyCheckConfig comparing,
    GarbageCollectionConfig collecting) {
  /// The same for a partition whose leader may acknowledge writes before they are committed.
  public StrategySettings reportingTails() {
    return new StrategySettings(
        raft.reportingTails(), votersMax, entriesKept, snapshotChunkBytes, comparing, collecting);
  }
}
