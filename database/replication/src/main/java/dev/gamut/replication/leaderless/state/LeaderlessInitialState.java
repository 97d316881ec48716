package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.MerkleTree;
import dev.gamut.replication.leaderless.message.MergeRules;

/// The state with which a replica begins: all of it as the last process left it.
///
/// @param time no earlier than any stamp it gave or took
/// @param fresh whether the partition had never been written to before this replica was there
/// @param askedSinceNanos since when other replicas may have asked this one something that it still
///   knows; [Long#MIN_VALUE] if nobody asked before
/// @param firstId of its messages: differs between starts, so that an answer to an earlier process
///   answers nothing
/// @param tree hashes of what it holds, which whoever applies its records keeps up; a handoff
///   node's is not asked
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
  /// A write that this replica gave a dot before it was restarted.
  ///
  /// @param sibling without its value, which nobody asks for
  public record Left(Bytes encodedKey, Item.Sibling sibling) {}
}
