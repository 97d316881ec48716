package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import java.util.Map;

/// Persists the promises of a counter table's replica not to execute a write itself. The replica
/// makes one when it answers another node's lookup of that write, so that an increment is not
/// applied twice.
///
/// Only promises for application-assigned operation IDs are stored. The first attempt of such a
/// write can appear minutes old, because HTTP has no send time. Without stored promises, a
/// restarted or new replica would have to reject these writes for that long.
final class CounterRetryPromiseStore {
  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ClientSequences sequences;

  /// Whether this replica has logged all its promises. It promises not to execute a write when it
  /// tells another node that it knows no earlier attempt at that write. True if the cluster version
  /// already allowed logging such promises when the replica started.
  private final boolean areComplete;

  CounterRetryPromiseStore(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.sequences = replica.machine().sequences();
    this.areComplete = host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Handles another node's query for earlier attempts at a write to a counter table. A response is
  /// a promise not to execute that write on this replica, so the promise must be logged first.
  /// Returns true if it is not logged yet, and logs it unless the disk is full. The query then
  /// remains unanswered until its sender repeats it.
  boolean withholds(LeaderlessMessage.RetryLookupRequest request) {
    WriteName name = request.name();
    if (!replica.machine().rules().counts()
        || !name.isOfCaller()
        || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return false;
    }
    Bytes record =
        sequences.recordOf(
            Map.of(
                name.client(),
                UsedWriteNumbers.grantedBy(SequenceWindow.of(name.sequence()), host.wallMillis())));
    if (record != null && host.hasDiskSpace()) {
      replica.log().append(record, HybridTime.ZERO, _ -> {});
    }
    return record != null;
  }

  /// Returns whether this replica may have promised, in response to a lookup, not to execute this
  /// write, and has no reliable record of that. The write must then be rejected.
  boolean mayBeForgotten(NodeCall call) {
    if (!FirstAttemptCheck.isForgotten(call, replica.core())) {
      return false;
    }
    OperationId id = call.request().envelope().operation();
    PartitionDescriptor partition = replica.paxos().terms().descriptor();
    return !areComplete
        || !WriteName.of(id).isOfCaller()
        || !partition.replicas().contains(host.self())
        || partition.isRebuilding(host.self())
        || sequences.hasExpired(id)
        || sequences.mayBeUsed(WriteName.of(id));
  }
}
