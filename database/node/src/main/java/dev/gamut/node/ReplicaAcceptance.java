package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.node.shard.Shard;
import dev.gamut.wire.CatalogChange;
import java.util.function.Supplier;

/// Accepts this node's [dev.gamut.model.PendingReplicas], so that it may start them. Repeats the
/// proposal until the catalog has applied it. On the first loop.
final class ReplicaAcceptance {
  private static final long RETRY_NANOS = 200_000_000L;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final CatalogProposals proposals;
  private final Shard first;
  private Loop.Timer retry = () -> {};
  private boolean isClosed;

  /// The lowest pending origin in the catalog that was followed last.
  private long fromOrigin = Long.MAX_VALUE;

  ReplicaAcceptance(
      NodeId self, Supplier<Catalog> catalog, CatalogProposals proposals, Shard first) {
    this.self = self;
    this.catalog = catalog;
    this.proposals = proposals;
    this.first = first;
  }

  /// Follows the current catalog. The node must have recorded which replicas it lost before it
  /// calls this, because acceptance removes that information from the catalog.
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
