package dev.gamut.node;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.LossSafety;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.catalog.Rebalancing;
import dev.gamut.node.peer.FailureDetector;
import dev.gamut.node.recovery.PeerAdmission;
import dev.gamut.node.shard.Shards;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks which nodes are running, for the decisions of the catalog leader. Liveness affects only
/// which changes are proposed. Their effect is stored in the catalog, so any later leader continues
/// them. Runs on the first loop.
final class MemberLiveness {
  private static final long SECOND = 1_000_000_000L;

  /// A node that is unresponsive for this long receives no new replicas.
  private static final long DOWN_NANOS = 10 * SECOND;

  /// A replica move is canceled when its destination node has been unresponsive for this long.
  private static final Limit MOVE_ABORT_NANOS =
      new Limit(
          "catalog.move-abort-delay",
          Duration.ofSeconds(60),
          Duration.ofSeconds(1),
          Duration.ofSeconds(10));

  /// How long rebalancing leaves a replica where an operator has moved it, even if its site then
  /// has too many of the partition's replicas.
  private static final Limit PINNED_NANOS =
      new Limit(
          "catalog.move-pinned",
          Duration.ofSeconds(60),
          Duration.ofSeconds(3),
          Duration.ofSeconds(15));

  private final Map<PartitionId, Long> movedAtNanos = new TreeMap<>();
  private final NodeId self;
  private final FailureDetector detector;
  private final Shards shards;
  private final PeerAdmission admission;

  MemberLiveness(NodeId self, FailureDetector detector, Shards shards, PeerAdmission admission) {
    this.shards = shards;
    this.self = self;
    this.detector = detector;
    this.admission = admission;
  }

  PeerAdmission admission() {
    return admission;
  }

  boolean isSilentFor(NodeId node, long nanos) {
    return !node.equals(self) && detector.isSilentFor(node, nanos);
  }

  boolean isAlive(NodeId node) {
    return detector.isAlive(node);
  }

  boolean isDown(NodeId node) {
    return detector.hasEnded(node) || isSilentFor(node, DOWN_NANOS);
  }

  Rebalancing.Silence silence(Catalog catalog) {
    Set<NodeId> down = new TreeSet<>();
    Set<NodeId> unreachable = new TreeSet<>();
    for (Member member : catalog.members()) {
      NodeId node = member.id();
      boolean isKnown = node.equals(self) || admission.supports(node, catalog.clusterVersion());
      if (!isKnown || isDown(node)) {
        down.add(node);
      }
      if (isDown(node) && isSilentFor(node, MOVE_ABORT_NANOS.get())) {
        unreachable.add(node);
      }
    }
    long now = shards.first().monotonicNanos();
    movedAtNanos.replaceAll((id, at) -> isMoving(catalog.partitions().get(id)) ? now : at);
    movedAtNanos.values().removeIf(at -> PINNED_NANOS.isExceededBy(now - at));
    return new Rebalancing.Silence(down, unreachable, new TreeSet<>(movedAtNanos.keySet()));
  }

  private static boolean isMoving(@Nullable PartitionDescriptor partition) {
    return partition != null && partition.peers().move() != null;
  }

  /// Returns the rejection of a change that would unsafely declare a node lost, or else null. Also
  /// records the replica moves that operators request, so that rebalancing does not undo them at
  /// once.
  Result.@Nullable Refused check(CatalogChange change, Catalog catalog) {
    if (change instanceof CatalogChange.MoveReplica move) {
      movedAtNanos.put(move.partition(), shards.first().monotonicNanos());
    }
    if (!(change instanceof CatalogChange.SetMemberState(NodeId node, Member.State state))
        || state != Member.State.LOST) {
      return null;
    }
    Member member = catalog.member(node);
    if (member == null || member.state() == Member.State.LOST) {
      return null;
    }
    String error =
        node.equals(self) || detector.isAlive(node)
            ? node
                + " is running and reachable, and declaring it lost would discard data"
                + " that only it stores. Move its replicas instead: gamut node drain "
                + node
                + ". To declare it lost anyway, stop its process first"
            : LossSafety.problem(catalog, node);
    return error == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, error);
  }
}
