package dev.gamut.node.strategy.leaderless;

import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.function.BooleanSupplier;

/// Excludes a suspect replica from read and Paxos quorums until it has the writes that the other
/// replicas of its site report after its start.
///
/// A replica is suspect if its journal is known to have lost records. Those may include the
/// replica's latest writes, so it could complete a quorum that misses an acknowledged write. Unlike
/// a [DamagedReplica], it retains its data, stores new writes and takes part in anti-entropy.
final class SuspectReplicaGate {
  private final AntiEntropy antiEntropy;
  private final BooleanSupplier isServing;
  private boolean isSuspect;

  /// Creates the gate of one replica.
  ///
  /// @param isServing whether the replica stores the entire partition, and belongs to a table that
  ///   is in use
  SuspectReplicaGate(boolean isSuspect, AntiEntropy antiEntropy, BooleanSupplier isServing) {
    this.isSuspect = isSuspect;
    this.antiEntropy = antiEntropy;
    this.isServing = isServing;
  }

  /// Returns whether the replica may still lack writes that it has acknowledged.
  boolean isClosed() {
    isSuspect = isSuspect && !antiEntropy.isCaughtUp();
    return isSuspect && isServing.getAsBoolean();
  }

  /// Rejects a call, and returns true, if its result could depend on a lost write.
  boolean rejects(NodeCall call) {
    Operation operation = call.request().operation();
    if (!isClosed()
        || operation instanceof Operation.NodeRead
        || operation instanceof Operation.NewestCatalog) {
      return false;
    }
    call.refuseForNow(
        Result.Reason.RECOVERING,
        "this node's journal was damaged, and its replica must first catch up with all others in"
            + " its site; start their nodes, and check their logs for replica-not-rebuilt; if a"
            + " node is lost, follow the runbook");
    return true;
  }

  /// Returns whether a peer's message must be dropped, because the response could omit a lost
  /// write.
  boolean drops(LeaderlessMessage message) {
    return message.isQuorumRead() && isClosed();
  }
}
