package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.MergeRules;

/// The configuration and recovered state with which a leaderless replica starts.
///
/// @param time an upper bound for the timestamps that the replica has assigned or accepted
/// @param fresh whether the partition had never been written to before this replica was there
/// @param askedSinceNanos the time from which this replica remembers the lookups that it answered;
///   [Long#MIN_VALUE] if no earlier process answered any
/// @param firstId the start of the request IDs. It differs between starts, so that a response to an
///   earlier process matches no request
/// @param tree the hashes of the replica's items, which the code that applies log records
///   maintains; unused on a handoff node
public record LeaderlessInitialState(
    ReplicaSet replicaSet,
    LeaderlessConfig config,
    MergeRules rules,
    DotSequence dots,
    HybridTime time,
    boolean fresh,
    long askedSinceNanos,
    long firstId,
    MerkleTree tree) {
  /// A write that this replica coordinated before it restarted, and that is still in its log.
  ///
  /// @param sibling the write's version and operation ID; its value is not needed
  public record Left(Bytes encodedKey, Item.Sibling sibling) {}
}
