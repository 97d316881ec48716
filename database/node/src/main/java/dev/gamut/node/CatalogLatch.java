package dev.gamut.node;

import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.node.shard.Shard;
import java.util.function.Supplier;

/// Detects when a restarted node has caught up with the catalog, and so lacks no change that was
/// made while it was down. That is when it has applied a version that a quorum confirmed as current
/// after the node started. At most one request for that version is in flight, and none is sent once
/// it is known. Runs on the first loop.
final class CatalogLatch {
  private static final long UNCONFIRMED = Long.MAX_VALUE;
  private static final long PAUSE_NANOS = 50_000_000L;

  private final Supplier<Catalog> catalog;
  private final CatalogProposals proposals;
  private final Shard first;
  private long confirmedVersion = UNCONFIRMED;
  private Loop.Timer timer = () -> {};
  private boolean isClosed;

  CatalogLatch(Supplier<Catalog> catalog, CatalogProposals proposals, Shard first) {
    this.catalog = catalog;
    this.proposals = proposals;
    this.first = first;
  }

  /// Calls `listener` once this node has applied the catalog version that a quorum has confirmed.
  /// There is at most one listener.
  void await(Runnable listener) {
    if (confirmedVersion == UNCONFIRMED && proposals.hasLeader()) {
      proposals.readVersion(
          version -> {
            confirmedVersion = version.orElse(UNCONFIRMED);
            openOrRetry(listener);
          });
    } else {
      openOrRetry(listener);
    }
  }

  private void openOrRetry(Runnable listener) {
    if (catalog.get().version() >= confirmedVersion) {
      listener.run();
    } else if (!isClosed) {
      timer = first.loop().schedule(first.monotonicNanos() + PAUSE_NANOS, () -> await(listener));
    }
  }

  void close() {
    isClosed = true;
    timer.cancel();
  }
}
