package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.node.shard.Shard;
import dev.gamut.wire.CatalogChange;
import java.util.function.Supplier;

/// Tells the catalog that this node accepts its newly assigned replicas
/// ([dev.gamut.model.PendingReplicas]), which it may not start before. A node with an empty disk
/// can thus tell a new replica from one that it has lost. Repeats the proposal until the catalog
/// has applied it. Runs on the first loop.
final class ReplicaAcceptance {
  private static final long RETRY_NANOS = 200_000_000L;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final CatalogProposals proposals;
  private final Shard first;
  private Loop.Timer retry = () -> {};
  private boolean isClosed;

  /// The lowest origin among this node's unaccepted replicas at the last call of `follow`, or
  /// `Long.MAX_VALUE` if there were none.
  private long fromOrigin = Long.MAX_VALUE;

  ReplicaAcceptance(
      NodeId self, Supplier<Catalog> catalog, CatalogProposals proposals, Shard first) {
    this.self = self;
    this.catalog = catalog;
    this.proposals = proposals;
    this.first = first;
  }

  /// Proposes to accept the replicas that the current catalog lists as pending on this node. The
  /// node must first have recorded which replicas it lost with its disk, because after acceptance
  /// the catalog no longer distinguishes them from new ones.
  void follow() {
    long latest = catalog.get().pending().fromOrigin(self);
    if (latest != fromOrigin) {
      fromOrigin = latest;
      retry.cancel();
      propose();
    }
  }

  private void propose() {
    if (fromOrigin != Long.MAX_VALUE && !isClosed) {
      retry = first.loop().schedule(first.monotonicNanos() + RETRY_NANOS, this::propose);
      proposals.submit(new CatalogChange.AcceptReplicas(self, catalog.get().counters().origin()));
    }
  }

  void close() {
    isClosed = true;
    retry.cancel();
  }
}
