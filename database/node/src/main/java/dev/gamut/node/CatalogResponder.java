package dev.gamut.node;

import dev.gamut.node.recovery.CatalogRecovery;
import dev.gamut.node.request.VisibleCatalog;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Result;
import dev.gamut.wire.RoundTripReport;

/// Serves this node's copy of the catalog, with a [RoundTripReport].
record CatalogResponder(NodeContext node, CatalogRecovery recovery) {
  void answer(NodeCall call, long knownVersion) {
    if (!recovery.isCurrent()) {
      call.refuse(Result.Reason.RECOVERING, "this node has not recovered the catalog yet");
      return;
    }
    long nanos = node.shards().first().time().withRoundTrips(0, 1);
    call.answer(
        VisibleCatalog.answer(node.catalog().get(), call.request(), knownVersion),
        RoundTripReport.of(call.request(), node.settings().self(), nanos));
  }
}
