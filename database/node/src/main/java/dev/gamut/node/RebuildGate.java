package dev.gamut.node;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import org.jspecify.annotations.Nullable;

/// Delays an operator's request to rebuild a leaderless replica until that replica has passed on
/// the writes that only it has (`RebuildHandover`). The replica then proposes the rebuild itself. A
/// forced rebuild is not delayed. Runs on the first loop of the catalog leader.
record RebuildGate(NodeContext node, MemberLiveness liveness) {
  private static final long POLL_NANOS = 100_000_000;

  /// Takes over a request for an unforced rebuild: rejects it if it could lose writes, or else asks
  /// the replica to hand over its writes. Returns false if the request needs no handover, in which
  /// case the caller must dispatch it.
  boolean start(NodeCall call) {
    if (!(call.request().operation() instanceof CatalogChange.RebuildReplica rebuild)
        || rebuild.forced()
        || !call.request().envelope().partition().equals(PartitionId.CATALOG)) {
      return false;
    }
    Catalog catalog = node.catalog().get();
    Replica replica = node.shards().first().replicas().get(PartitionId.CATALOG);
    PartitionDescriptor partition = awaited(rebuild);
    Table table = partition == null ? null : catalog.table(partition.table());
    NodeId self = node.settings().self();
    if (partition == null
        || table == null
        || TableState.of(table).isTarget()
        || !catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        || replica == null
        || !self.equals(replica.status().leader())) {
      return false;
    }
    String risk = RebuildSafety.riskWithHints(table.spec(), partition, rebuild.node());
    if (risk == null && !rebuild.node().equals(self) && !liveness.isAlive(rebuild.node())) {
      risk = rebuild.node() + " is unreachable: writes that requested W=1 may exist nowhere else";
    }
    if (risk == null) {
      poll(call, rebuild);
    } else {
      call.refuse(Result.Reason.BAD_REQUEST, risk);
    }
    return true;
  }

  /// Returns the partition whose leaderless replica a rebuild request discards, or null if the
  /// catalog does not list that replica, for example because it has already been rebuilt.
  private @Nullable PartitionDescriptor awaited(CatalogChange.RebuildReplica rebuild) {
    PartitionDescriptor partition = node.catalog().partition(rebuild.partition());
    return partition != null
            && partition.isLeaderless()
            && rebuild.origin() != 0
            && partition.originOf(rebuild.node()) == rebuild.origin()
        ? partition
        : null;
  }

  private void poll(NodeCall call, CatalogChange.RebuildReplica rebuild) {
    Shard first = node.shards().first();
    PartitionDescriptor partition = awaited(rebuild);
    long nextNanos = first.monotonicNanos() + POLL_NANOS;
    if (partition == null) {
      call.answer(new Result.Changed(node.catalog().get().version()), null);
    } else if (nextNanos >= call.deadlineNanos()) {
      call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT)), null);
    } else {
      requestHandover(partition, rebuild.node());
      var _ = first.loop().schedule(nextNanos, () -> poll(call, rebuild));
    }
  }

  private void requestHandover(PartitionDescriptor partition, NodeId from) {
    Bytes message = new ByteWriter(1).u8(LeaderlessReplica.HANDOVER).take();
    if (from.equals(node.settings().self())) {
      Shard shard = node.shards().of(partition.id());
      shard.run(() -> shard.receive(from, partition.id(), partition.epoch(), message));
    } else {
      node.shards().first().send(from, partition.id(), partition.epoch(), out -> out.raw(message));
    }
  }
}
