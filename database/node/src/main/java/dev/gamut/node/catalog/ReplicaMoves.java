package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionDescriptor.Peers;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the next catalog for each change that moves, adds, removes or rebuilds a replica. The
/// result depends only on the catalog and the change, so every node computes the same.
///
/// A partition has at most one move in progress, which advances through several stages. A rebuild
/// replaces a replica by an empty one on the same node, which then copies the data from the others.
/// Rebuilds can run during a move.
final class ReplicaMoves {
  private final Catalog catalog;
  private final long version;
  private final PartitionDescriptor partition;
  private Table table;
  private final List<NodeId> replicas;
  private final List<NodeId> fallbacks;
  private final List<Long> origins;
  private final List<Long> former;
  private final List<NodeId> rebuilding;
  private long nextOrigin;

  private ReplicaMoves(Catalog catalog, long version, Table table, PartitionDescriptor partition) {
    this.catalog = catalog;
    this.version = version;
    this.partition = partition;
    this.table = table;
    this.replicas = new ArrayList<>(partition.replicas());
    this.fallbacks = new ArrayList<>(partition.peers().fallbacks());
    this.origins = new ArrayList<>(partition.peers().origins());
    this.former = new ArrayList<>(partition.peers().former());
    this.rebuilding = new ArrayList<>(partition.peers().rebuilding());
    this.nextOrigin = catalog.counters().origin();
  }

  /// Returns why a move is not possible, or null if it is.
  static Result.@Nullable Refused validate(Catalog catalog, CatalogChange.MoveReplica move) {
    PartitionDescriptor partition = catalog.partitions().get(move.partition());
    if (partition == null) {
      return Result.Refused.of(Result.Reason.NOT_FOUND, "unknown partition " + move.partition());
    }
    String error = validationError(catalog, partition, move);
    return error == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, error);
  }

  private static @Nullable String validationError(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.MoveReplica change) {
    Table table = tableOf(catalog, partition.id());
    TableSpec spec = table.spec();
    boolean isAdaptable = ReplacedTableRelocation.isAdaptable(catalog, table);
    if (spec.strategy() == StrategyKind.LOCAL && !isAdaptable) {
      return "table '" + spec.name() + "' uses the local strategy, so its replicas cannot move";
    }
    if (change.lost()
        && partition.replicas().size() == 1
        && (!isAdaptable || partition.replicas().contains(change.from()))) {
      return partition.id() + " has only one replica, so no other replica can supply its data";
    }
    Move current = partition.peers().move();
    if (current != null) {
      boolean isSame = current.from().equals(change.from()) && current.to().equals(change.to());
      return isSame && !current.resizes()
          ? null
          : Text.format(
              "%s is already moving a replica (%s): wait until that move completes",
              partition.id(), current.toText());
    }
    if (isRetirement(catalog, partition, change)) {
      return null;
    }
    if (!partition.replicas().contains(change.from())) {
      return Text.format(
          "%s has no replica of %s; its replicas are on %s",
          change.from(), partition.id(), partition.replicas());
    }
    if (partition.replicas().contains(change.to())) {
      return change.to() + " already has a replica of " + partition.id();
    }
    Member to = catalog.member(change.to());
    Member from = catalog.member(change.from());
    if (to == null || from == null) {
      return (to == null ? change.to() : change.from()) + " is not a member of this cluster";
    }
    if (!to.takesReplicas() && !Defect.MOVE_TO_LEAVING_NODE.isPlanted()) {
      return change.to() + " is " + to.state().label() + " and cannot receive replicas";
    }
    return !spec.strategy().isOfSites() || to.site().equals(from.site())
        ? null
        : Text.format(
            "%s is in site %s and %s is in %s: a replica of a multi-leader table can move"
                + " only within its site",
            change.to(), to.site(), change.from(), from.site());
  }

  /// Returns whether a requested move is the retirement of a handoff node, which hands its writes
  /// to a replica and then leaves the partition. This is allowed only for a node that is leaving
  /// the cluster. Earlier releases would reject such a move, but a cluster that runs them has no
  /// leaving nodes.
  private static boolean isRetirement(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.MoveReplica change) {
    Member from = catalog.member(change.from());
    return from != null
        && !from.takesReplicas()
        && partition.peers().fallbacks().contains(change.from())
        && partition.replicas().contains(change.to());
  }

  /// Returns the catalog after a validated replica move has started. If the same move is already in
  /// progress, and the change reports its source as lost, the move continues without the source.
  static Catalog start(Catalog catalog, long version, CatalogChange.MoveReplica change) {
    ReplicaMoves moving = of(catalog, version, change.partition());
    if (change.lost()) {
      moving.discard(change.from());
    }
    Move current = moving.partition.peers().move();
    if (current == null) {
      return isRetirement(catalog, moving.partition, change)
          ? moving.retire(change.from(), change.to(), change.lost())
          : moving.start(change.from(), change.to(), change.lost());
    }
    if (!change.lost() || current.lost()) {
      return catalog;
    }
    return current.stage() == Move.Stage.LEAVING
        ? moving.retireOrigin(current.origin())
        : moving.with(
            new Move(current.from(), current.to(), current.origin(), true, current.stage()));
  }

  private static ReplicaMoves of(Catalog catalog, long version, PartitionId id) {
    PartitionDescriptor partition = requireNonNull(catalog.partitions().get(id));
    return new ReplicaMoves(catalog, version, tableOf(catalog, id), partition);
  }

  private static Table tableOf(Catalog catalog, PartitionId id) {
    for (Table table : catalog.tables().values()) {
      if (table.partitions().stream().anyMatch(partition -> partition.id().equals(id))) {
        return table;
      }
    }
    throw new IllegalStateException("no table has " + id);
  }

  private Catalog start(NodeId from, NodeId to, boolean lost) {
    int fallback = fallbacks.indexOf(to);
    if (fallback < 0) {
      return with(new Move(from, to, nextOrigin++, lost, Move.Stage.JOINING));
    }
    fallbacks.remove(fallback);
    long origin = origins.remove(replicas.size() + fallback);
    return with(new Move(from, to, origin, lost, Move.Stage.RETIRING));
  }

  /// Returns the catalog in which the handoff node `node` has started to leave the partition. It
  /// must first pass the writes that it stores to `replica`, which is recorded as a move in the
  /// stage `WITHDRAWING`. If the node is `lost`, it is removed immediately.
  private Catalog retire(NodeId node, NodeId replica, boolean lost) {
    int fallback = fallbacks.indexOf(node);
    fallbacks.remove(fallback);
    long origin = origins.remove(replicas.size() + fallback);
    return lost
        ? retireOrigin(origin)
        : with(new Move(replica, node, origin, false, Move.Stage.WITHDRAWING));
  }

  /// Returns the catalog after a move has completed a stage or was canceled, or the same catalog if
  /// the change is outdated.
  static Catalog advance(Catalog catalog, long version, CatalogChange.AdvanceMove change) {
    PartitionDescriptor partition = catalog.partitions().get(change.partition());
    if (partition == null || partition.stage() != change.stage()) {
      DefensiveBranch.STALE_MOVE_STEP_IGNORED.taken();
      return catalog;
    }
    Move current = partition.peers().move();
    if (current == null) {
      return catalog;
    }
    ReplicaMoves moving = of(catalog, version, change.partition());
    if (!partition.isLeaderless()) {
      return moving.advanceOrdered(current, change.back());
    }
    return switch (current.stage()) {
      case RETIRING -> change.back() ? moving.restoreHandoffNode(current) : moving.join(current);
      case JOINING -> change.back() ? moving.withdraw(current) : moving.replace(current);
      // A second cancellation stops waiting for the node, which may be lost.
      case WITHDRAWING -> {
        if (change.back()) {
          moving.discard(current.guest());
        }
        yield moving.retireOrigin(current.origin());
      }
      case LEAVING -> change.back() ? catalog : moving.retireOrigin(current.origin());
      case ADDING, REMOVING -> catalog;
    };
  }

  /// Returns the catalog after the move of a Raft replica has completed a stage or was canceled.
  /// The catalog only sets the target; the Raft group changes its members in its own log, and
  /// reports when it is done.
  ///
  /// A cancellation can come too late, after the new replica has replaced a lost one. If the new
  /// replica is lost as well, the catalog does not wait for the group to remove it.
  private Catalog advanceOrdered(Move current, boolean isCanceled) {
    if (current.resizes() && !(isCanceled && current.isArriving())) {
      return resized(current, isCanceled);
    }
    if (current.isArriving() && isCanceled) {
      return with(
          new Move(
              current.from(), current.to(), nextOrigin++, current.lost(), Move.Stage.WITHDRAWING));
    }
    Member to = catalog.member(current.to());
    boolean isDestinationLost = isCanceled && isLost(to);
    if (current.stage() == Move.Stage.JOINING
        || (isCanceled && current.lost() && !isDestinationLost)) {
      replicas.set(replicas.indexOf(current.from()), current.to());
      former.remove((long) current.from().value());
      former.add((long) current.to().value());
    } else if (isCanceled && !isDestinationLost) {
      return catalog;
    }
    return with(null);
  }

  /// Completes or cancels the addition or removal of a Raft replica. If a removal is canceled after
  /// the replica has left the Raft group, the group adds it again.
  ///
  /// The node is recorded among the partition's former members. If it receives a replica again, it
  /// then does not mistake the partition for a new one.
  private Catalog resized(Move current, boolean isCanceled) {
    NodeId node = current.guest();
    if (current.isArriving() || isCanceled) {
      replicas.add(node);
    }
    former.remove((long) node.value());
    former.add((long) node.value());
    return with(null);
  }

  /// Applies a request to change a partition's number of replicas by one. Returns the catalog in
  /// which the partition has started to add or remove a replica. If that removal is already in
  /// progress and the replica is lost, the partition stops waiting for it instead. Returns the same
  /// catalog if the request is outdated.
  static Catalog resize(Catalog catalog, long version, CatalogChange.ResizePartition change) {
    PartitionDescriptor partition = catalog.partitions().get(change.partition());
    if (partition == null) {
      return catalog;
    }
    if (partition.isLeaderless()) {
      return of(catalog, version, change.partition()).removeSurplus(change.node());
    }
    Member member = catalog.member(change.node());
    Move current = partition.peers().move();
    if (current != null) {
      return current.stage() == Move.Stage.REMOVING && current.from().equals(change.node())
          ? of(catalog, version, change.partition())
              .with(
                  new Move(
                      change.node(),
                      current.to(),
                      current.origin(),
                      isLost(member),
                      current.stage()))
          : catalog;
    }
    int shortfall =
        tableOf(catalog, partition.id()).spec().replicaCount() - partition.replicas().size();
    boolean isReplica = partition.replicas().contains(change.node());
    if (shortfall < 0 && isReplica) {
      return of(catalog, version, change.partition()).remove(change.node(), isLost(member));
    }
    return shortfall > 0 && !isReplica && member != null && member.takesReplicas()
        ? of(catalog, version, change.partition()).add(change.node())
        : catalog;
  }

  private static boolean isLost(@Nullable Member member) {
    return member == null || member.state() == Member.State.LOST;
  }

  private Catalog add(NodeId node) {
    return with(new Move(replicas.getFirst(), node, nextOrigin++, false, Move.Stage.ADDING));
  }

  private Catalog remove(NodeId node, boolean lost) {
    replicas.remove(node);
    if (Defect.DROP_BEFORE_REMOVED.isPlanted()) {
      return with(null);
    }
    return with(new Move(node, replicas.getFirst(), nextOrigin++, lost, Move.Stage.REMOVING));
  }

  /// Starts to remove a surplus replica of a leaderless table that a migration has replaced. The
  /// replica leaves like the source of a move, so it hands over its log of conflicts.
  private Catalog removeSurplus(NodeId node) {
    int position = replicas.indexOf(node);
    if (position < 0
        || partition.peers().move() != null
        || partition.countInSite(table.spec()) <= table.spec().replicaCount()
        || !ReplacedTableRelocation.survivesWithout(catalog, partition, node)) {
      return catalog;
    }
    replicas.remove(position);
    long origin = origins.remove(position);
    return rebuilding.remove(node) || isLost(catalog.member(node))
        ? retireOrigin(origin)
        : with(new Move(node, replicas.getFirst(), origin, false, Move.Stage.LEAVING));
  }

  private Catalog restoreHandoffNode(Move current) {
    fallbacks.add(current.to());
    origins.add(current.origin());
    return with(null);
  }

  private Catalog join(Move current) {
    former.add(current.origin());
    return with(
        new Move(current.from(), current.to(), nextOrigin++, current.lost(), Move.Stage.JOINING));
  }

  private Catalog withdraw(Move current) {
    return with(
        new Move(
            current.from(),
            current.to(),
            current.origin(),
            current.lost(),
            Move.Stage.WITHDRAWING));
  }

  private Catalog replace(Move current) {
    int position = replicas.indexOf(current.from());
    replicas.set(position, current.to());
    long origin = origins.set(position, current.origin());
    boolean wasRebuilding = rebuilding.remove(current.from());
    return current.lost() || wasRebuilding
        ? retireOrigin(origin)
        : with(new Move(current.from(), current.to(), origin, false, Move.Stage.LEAVING));
  }

  /// Returns why a replica cannot be discarded, or null if it can.
  static Result.@Nullable Refused validate(Catalog catalog, CatalogChange.RebuildReplica change) {
    PartitionDescriptor partition = catalog.partitions().get(change.partition());
    if (partition == null) {
      return Result.Refused.of(Result.Reason.NOT_FOUND, "unknown partition " + change.partition());
    }
    String error = validationError(catalog, partition, change);
    return error == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, error);
  }

  private static @Nullable String validationError(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.RebuildReplica change) {
    if (!partition.isLeaderless()) {
      return partition.id()
          + " does not belong to a leaderless table: under other strategies, the leader"
          + " rebuilds replicas";
    }
    if (!partition.participants().contains(change.node())) {
      return Text.format(
          "%s has no replica of %s; its replicas are on %s",
          change.node(), partition.id(), partition.participants());
    }
    if (change.forced()) {
      return RebuildSafety.nothingLeft(partition, change.node());
    }
    TableSpec spec = tableOf(catalog, change.partition()).spec();
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? RebuildSafety.riskWithHints(spec, partition, change.node())
        : RebuildSafety.risk(spec, partition, change.node());
  }

  /// Returns the catalog after a validated rebuild has replaced a replica by an empty one on its
  /// node.
  static Catalog start(Catalog catalog, long version, CatalogChange.RebuildReplica change) {
    ReplicaMoves moving = of(catalog, version, change.partition());
    return moving.partition.originOf(change.node()) == change.origin()
        ? moving.rebuildLost(change.node())
        : catalog;
  }

  private void discard(NodeId node) {
    if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      table = GuaranteedCopies.afterDiscarding(table, partition, node, version);
    }
  }

  private Catalog rebuildLost(NodeId node) {
    discard(node);
    Move current = partition.peers().move();
    if (current != null && current.guest().equals(node)) {
      return switch (current.stage()) {
        case RETIRING -> join(current);
        case JOINING ->
            with(
                new Move(
                    current.from(), current.to(), nextOrigin++, current.lost(), current.stage()));
        case WITHDRAWING, LEAVING, ADDING, REMOVING -> retireOrigin(current.origin());
      };
    }
    int replicaPosition = replicas.indexOf(node);
    int position =
        replicaPosition < 0 ? replicas.size() + fallbacks.indexOf(node) : replicaPosition;
    former.add(
        origins.set(
            position,
            Defect.REBUILD_WITH_OLD_ORIGIN.isPlanted() ? origins.get(position) : nextOrigin++));
    if (replicaPosition >= 0 && !rebuilding.contains(node)) {
      rebuilding.add(node);
    }
    return with(current);
  }

  /// Returns the catalog after a replica has been rebuilt, or the same catalog if the report is a
  /// duplicate or refers to an older epoch.
  static Catalog rebuilt(Catalog catalog, long version, CatalogChange.Rebuilt change) {
    PartitionDescriptor partition = catalog.partitions().get(change.partition());
    if (partition == null
        || partition.epoch() != change.epoch()
        || !partition.isRebuilding(change.node())) {
      return catalog;
    }
    ReplicaMoves moving = of(catalog, version, change.partition());
    moving.rebuilding.remove(change.node());
    return moving.with(partition.peers().move());
  }

  private Catalog retireOrigin(long origin) {
    former.add(origin);
    return with(null);
  }

  /// Returns the catalog in which the partition has the replicas that were computed here, and
  /// `move` as its replica move in progress, or none if that is null. If the table has sloppy
  /// quorums, missing handoff nodes are assigned once no move is in progress.
  private Catalog with(@Nullable Move move) {
    if (move == null && table.spec().quorums().sloppy()) {
      for (NodeId node : new Placement(catalog, table.spec()).fallbacks(partition.id(), replicas)) {
        if (!fallbacks.contains(node) && fallbacks.size() < replicas.size()) {
          fallbacks.add(node);
          origins.add(nextOrigin++);
        }
      }
    }
    Peers peers = new Peers(fallbacks, origins, former, move, rebuilding);
    PartitionDescriptor next =
        partition.isLeaderless()
            ? partition.next(replicas, peers)
            : partition.movedTo(replicas, peers);
    List<PartitionDescriptor> partitions = new ArrayList<>(table.partitions());
    partitions.set(partitions.indexOf(partition), next);
    // Abort any cutover in progress: it locks each leaderless replica individually, and a new
    // replica would not be locked.
    TableSpec spec = partition.isLeaderless() ? TableCopy.givenUp(table.spec()) : table.spec();
    return catalog.with(
        version, table.with(spec, partitions), catalog.counters().withOrigin(nextOrigin));
  }
}
