package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.internal.NameChangePrerequisites;
import dev.gamut.node.shard.AppliedCatalog;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.NameChangeTargets;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Delays the drop, rename or restore of a table until no unreachable nodes could go on serving the
/// table under its old name. The change proceeds once the nodes that have sent nothing since it
/// arrived are too few to form a quorum of its tables. Only clients up to release 0.5.0 need this,
/// because later ones probe the nodes themselves. Runs on the first loop.
///
/// @param proceed passes the request to the catalog's replica
record NameChangeProbe(
    Shard first, AppliedCatalog catalog, MemberLiveness liveness, Consumer<NodeCall> proceed) {
  private static final long POLL_NANOS = 50_000_000;

  /// How long a request to drop, rename or restore a table waits for unresponsive nodes before it
  /// is rejected. This is less than the time after which a client sends the request again.
  private static final long WAIT_NANOS = 500_000_000;

  /// Takes over an older client's request to drop, rename or restore a table, and delays it until
  /// enough nodes have proved reachable. Returns false for any other request, which the caller must
  /// dispatch.
  boolean start(NodeCall call) {
    Envelope envelope = call.request().envelope();
    if (!(call.request().operation() instanceof CatalogChange change)
        || !change.removesName()
        || envelope.use() != 0
        || !envelope.partition().equals(PartitionId.CATALOG)) {
      return false;
    }
    // Messages that arrive within a round trip may have been sent before the request.
    poll(call, change, first.time().withRoundTrips(first.monotonicNanos() + POLL_NANOS, 1));
    return true;
  }

  private void poll(NodeCall call, CatalogChange change, long sinceNanos) {
    long now = first.monotonicNanos();
    List<NodeId> unresponsive =
        catalog.get().members().stream()
            .filter(member -> member.state() != Member.State.LOST)
            .map(Member::id)
            .filter(node -> liveness.isSilentFor(node, now - sinceNanos))
            .toList();
    Optional<Table> exposed =
        NameChangeTargets.losingNames(change, catalog.get()).stream()
            .filter(table -> NameChangePrerequisites.canFormQuorum(table, unresponsive))
            .findFirst();
    if (exposed.isEmpty()) {
      proceed.accept(call);
    } else if (now < sinceNanos + WAIT_NANOS && now + 2 * POLL_NANOS < call.deadlineNanos()) {
      var _ = first.loop().schedule(now + POLL_NANOS, () -> poll(call, change, sinceNanos));
    } else if (now < sinceNanos + WAIT_NANOS) {
      call.answer(ReplicaErrorResponses.TOO_LATE, null);
    } else {
      call.refuseForNow(
          Result.Reason.QUORUM_NOT_REACHED,
          Text.format(
              "the unreachable nodes %s could continue to serve table %s under that name;"
                  + " retry when they are reachable, or run the current `gamut` command with"
                  + " --force",
              unresponsive, exposed.get().name()));
    }
  }
}
