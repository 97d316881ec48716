package dev.gamut.node.strategy.replica;

import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftConfig;

/// The node's settings for its replication strategies.
///
/// @param votersMax the maximum number of voters, taken from the start of the descriptor's replicas
public record StrategySettings(
    RaftConfig raft,
    int votersMax,
    long entriesKept,
    int snapshotChunkBytes,
    ConsistencyCheckConfig comparing,
    GarbageCollectionConfig collecting) {
  /// Returns a copy of these settings for a single-leader partition, whose leader may acknowledge
  /// writes before they are committed.
  public StrategySettings reportingTails() {
    return new StrategySettings(
        raft.reportingTails(), votersMax, entriesKept, snapshotChunkBytes, comparing, collecting);
  }
}
