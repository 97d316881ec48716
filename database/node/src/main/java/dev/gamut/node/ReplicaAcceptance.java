package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.node.shard.Shard;
import dev.gamut.wire.CatalogChange;
import java.util.function.Supplier;

/// Notifies the catalog that this node accepts its newly assigned replicas
/// ([dev.gamut.model.PendingReplicas]). A replica may start only after that, so a node with an
/// empty disk can tell a new replica, which is not yet accepted, from one that it has lost. The
/// proposal is repeated until the catalog has applied it. Runs on the first loop.
final class ReplicaAcceptance {
  private static final long RETRY_NANOS = 200_000_000L;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final CatalogProposals proposals;
  private final Shard first;
  private Loop.Timer retry = () -> {};
  private boolean isClosed;

  /// The lowest origin (replica ID) among the replicas that the catalog has assigned to this node
  /// and the node has yet to accept, or `Long.MAX_VALUE` if there are none. Updated by `follow`.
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
