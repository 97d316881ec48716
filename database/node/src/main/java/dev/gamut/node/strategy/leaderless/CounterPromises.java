package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedNumbers;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import java.util.Map;

/// Persists a counter replica's promises not to execute a write, for writes with
/// application-assigned IDs. Their first attempts can appear minutes old, because HTTP has no send
/// time, so a restarted or new replica would otherwise reject them for that long.
final class CounterPromises {
  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ClientSequences sequences;

  /// Whether the cluster already stored promises when this replica started.
  private final boolean areComplete;

  CounterPromises(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.sequences = replica.machine().sequences();
    this.areComplete = host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns whether the response to a lookup must be withheld until its promise is durable, and if
  /// so, logs the promise. The sender repeats the request.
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
                UsedNumbers.grantedBy(SequenceWindow.of(name.sequence()), host.wallMillis())));
    if (record != null && host.hasDiskSpace()) {
      replica.log().append(record, HybridTime.ZERO, _ -> {});
    }
    return record != null;
  }

  /// Returns whether this replica may have forgotten a promise not to execute a first attempt.
  boolean mayBeForgotten(NodeCall call) {
    if (!WriteAttempts.isForgotten(call, replica.core())) {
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
