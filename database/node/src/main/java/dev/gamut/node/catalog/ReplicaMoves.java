package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GuaranteedCopies;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionDescriptor.Peers;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the catalog changes that move, add, remove and rebuild replicas. A partition moves one
/// replica at a time, in stages, and can rebuild discarded replicas in place concurrently. The
/// results depend only on the catalog, so every node computes the same.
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
  static Result.@Nullable Refused refusal(Catalog catalog, CatalogChange.MoveReplica move) {
    PartitionDescriptor partition = catalog.partitions().get(move.partition());
    if (partition == null) {
      return Result.Refused.of(Result.Reason.NOT_FOUND, "unknown partition " + move.partition());
    }
    String wrong = wrong(catalog, partition, move);
    return wrong == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, wrong);
  }

  private static @Nullable String wrong(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.MoveReplica of) {
    Table table = tableOf(catalog, partition.id());
    TableSpec spec = table.spec();
    boolean isAdaptable = ReplacedTables.isAdaptable(catalog, table);
    if (spec.strategy() == StrategyKind.LOCAL && !isAdaptable) {
      return "table '" + spec.name() + "' uses the local strategy, so its replicas cannot move";
    }
    if (of.lost()
        && partition.replicas().size() == 1
        && (!isAdaptable || partition.replicas().contains(of.from()))) {
      return partition.id() + " has only one replica, so no other replica can supply its data";
    }
    Move under = partition.peers().move();
    if (under != null) {
      boolean isSame = under.from().equals(of.from()) && under.to().equals(of.to());
      return isSame && !under.resizes()
          ? null
          : Text.format(
              "%s is already moving a replica (%s): wait until that move completes",
              partition.id(), under.toText());
    }
    if (isRetirement(catalog, partition, of)) {
      return null;
    }
    if (!partition.replicas().contains(of.from())) {
      return Text.format(
          "%s has no replica of %s; its replicas are on %s",
          of.from(), partition.id(), partition.replicas());
    }
    if (partition.replicas().contains(of.to())) {
      return of.to() + " already has a replica of " + partition.id();
    }
    Member to = catalog.member(of.to());
    Member from = catalog.member(of.from());
    if (to == null || from == null) {
      return (to == null ? of.to() : of.from()) + " is not a member of this cluster";
    }
    if (!to.takesReplicas() && !Defect.MOVE_TO_LEAVING_NODE.isPlanted()) {
      return of.to() + " is " + to.state().label() + " and cannot receive replicas";
    }
    return !spec.strategy().isOfSites() || to.site().equals(from.site())
        ? null
        : Text.format(
            "%s is in site %s and %s is in %s: a replica of a multi-leader table can move"
                + " only within its site",
            of.to(), to.site(), of.from(), from.site());
  }

  /// Returns whether a move removes a handoff node from a leaderless partition, after it has handed
  /// its writes to a replica. This applies only to nodes that are leaving the cluster: earlier
  /// releases have no such nodes, and reject the move.
  private static boolean isRetirement(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.MoveReplica of) {
    Member from = catalog.member(of.from());
    return from != null
        && !from.takesReplicas()
        && partition.peers().fallbacks().contains(of.from())
        && partition.replicas().contains(of.to());
  }

  /// Returns the catalog after a validated move has started. If the move is already in progress and
  /// its source is reported lost, it continues without the source.
  static Catalog begin(Catalog catalog, long version, CatalogChange.MoveReplica of) {
    ReplicaMoves moving = of(catalog, version, of.partition());
    if (of.lost()) {
      moving.discard(of.from());
    }
    Move under = moving.partition.peers().move();
    if (under == null) {
      return isRetirement(catalog, moving.partition, of)
          ? moving.retire(of.from(), of.to(), of.lost())
          : moving.begin(of.from(), of.to(), of.lost());
    }
    if (!of.lost() || under.lost()) {
      return catalog;
    }
    return under.stage() == Move.Stage.LEAVING
        ? moving.left(under.origin())
        : moving.with(new Move(under.from(), under.to(), under.origin(), true, under.stage()));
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

  private Catalog begin(NodeId from, NodeId to, boolean lost) {
    int fallback = fallbacks.indexOf(to);
    if (fallback < 0) {
      return with(new Move(from, to, nextOrigin++, lost, Move.Stage.JOINING));
    }
    fallbacks.remove(fallback);
    long origin = origins.remove(replicas.size() + fallback);
    return with(new Move(from, to, origin, lost, Move.Stage.RETIRING));
  }

  /// Removes a handoff node in the same way as the destination of a canceled move.
  private Catalog retire(NodeId node, NodeId replica, boolean lost) {
    int fallback = fallbacks.indexOf(node);
    fallbacks.remove(fallback);
    long origin = origins.remove(replicas.size() + fallback);
    return lost
        ? left(origin)
        : with(new Move(replica, node, origin, false, Move.Stage.WITHDRAWING));
  }

  /// Returns the catalog after a move has completed a stage or was canceled, or the same catalog if
  /// the change is outdated.
  static Catalog advance(Catalog catalog, long version, CatalogChange.AdvanceMove of) {
    PartitionDescriptor partition = catalog.partitions().get(of.partition());
    if (partition == null || partition.stage() != of.stage()) {
      DefensiveBranch.STALE_MOVE_STEP_IGNORED.taken();
      return catalog;
    }
    Move under = partition.peers().move();
    if (under == null) {
      return catalog;
    }
    ReplicaMoves moving = of(catalog, version, of.partition());
    if (!partition.isLeaderless()) {
      return moving.advanceOrdered(under, of.back());
    }
    return switch (under.stage()) {
      case RETIRING -> of.back() ? moving.restoreHandoffNode(under) : moving.join(under);
      case JOINING -> of.back() ? moving.withdraw(under) : moving.replace(under);
      // A second cancellation stops waiting for the node, which may be lost.
      case WITHDRAWING -> {
        if (of.back()) {
          moving.discard(under.guest());
        }
        yield moving.left(under.origin());
      }
      case LEAVING -> of.back() ? catalog : moving.left(under.origin());
      case ADDING, REMOVING -> catalog;
    };
  }

  /// Advances the move of a Raft replica. The group changes its members in its own log; the catalog
  /// sets the target, and is notified when it is reached. A cancellation can come too late, after
  /// the new replica has replaced a lost one. If the new replica is lost as well, the catalog does
  /// not wait for the group to remove it.
  private Catalog advanceOrdered(Move under, boolean back) {
    if (under.resizes() && !(back && under.isArriving())) {
      return resized(under, back);
    }
    if (under.isArriving() && back) {
      return with(
          new Move(under.from(), under.to(), nextOrigin++, under.lost(), Move.Stage.WITHDRAWING));
    }
    Member to = catalog.member(under.to());
    boolean isGone = back && isLost(to);
    if (under.stage() == Move.Stage.JOINING || (back && under.lost() && !isGone)) {
      replicas.set(replicas.indexOf(under.from()), under.to());
      former.remove((long) under.from().value());
      former.add((long) under.to().value());
    } else if (back && !isGone) {
      return catalog;
    }
    return with(null);
  }

  /// Completes a resize, and lists the node in `former`, so that it does not mistake the partition
  /// for a new one if it receives a replica again. If a removal is canceled after the replica has
  /// left the group, the group adds it again.
  private Catalog resized(Move under, boolean back) {
    NodeId node = under.guest();
    if (under.isArriving() || back) {
      replicas.add(node);
    }
    former.remove((long) node.value());
    former.add((long) node.value());
    return with(null);
  }

  /// Returns the catalog after a partition has started to add or remove a replica, or has stopped
  /// waiting for a lost replica that is being removed. Returns the same catalog if neither applies.
  static Catalog resize(Catalog catalog, long version, CatalogChange.ResizePartition of) {
    PartitionDescriptor partition = catalog.partitions().get(of.partition());
    if (partition == null) {
      return catalog;
    }
    if (partition.isLeaderless()) {
      return of(catalog, version, of.partition()).removeSurplus(of.node());
    }
    Member member = catalog.member(of.node());
    Move under = partition.peers().move();
    if (under != null) {
      return under.stage() == Move.Stage.REMOVING && under.from().equals(of.node())
          ? of(catalog, version, of.partition())
              .with(new Move(of.node(), under.to(), under.origin(), isLost(member), under.stage()))
          : catalog;
    }
    int more = tableOf(catalog, partition.id()).spec().replicaCount() - partition.replicas().size();
    boolean isReplica = partition.replicas().contains(of.node());
    if (more < 0 && isReplica) {
      return of(catalog, version, of.partition()).remove(of.node(), isLost(member));
    }
    return more > 0 && !isReplica && member != null && member.takesReplicas()
        ? of(catalog, version, of.partition()).add(of.node())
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

  /// Removes a replica of a replaced leaderless table. It leaves as in the last stage of a move, so
  /// it hands over its conflict log.
  private Catalog removeSurplus(NodeId node) {
    int place = replicas.indexOf(node);
    if (place < 0
        || partition.peers().move() != null
        || partition.countInSite(table.spec()) <= table.spec().replicaCount()
        || !ReplacedTables.survivesWithout(catalog, partition, node)) {
      return catalog;
    }
    replicas.remove(place);
    long origin = origins.remove(place);
    return rebuilding.remove(node) || isLost(catalog.member(node))
        ? left(origin)
        : with(new Move(node, replicas.getFirst(), origin, false, Move.Stage.LEAVING));
  }

  private Catalog restoreHandoffNode(Move under) {
    fallbacks.add(under.to());
    origins.add(under.origin());
    return with(null);
  }

  private Catalog join(Move under) {
    former.add(under.origin());
    return with(new Move(under.from(), under.to(), nextOrigin++, under.lost(), Move.Stage.JOINING));
  }

  private Catalog withdraw(Move under) {
    return with(
        new Move(under.from(), under.to(), under.origin(), under.lost(), Move.Stage.WITHDRAWING));
  }

  private Catalog replace(Move under) {
    int place = replicas.indexOf(under.from());
    replicas.set(place, under.to());
    long origin = origins.set(place, under.origin());
    boolean hasNothing = rebuilding.remove(under.from());
    return under.lost() || hasNothing
        ? left(origin)
        : with(new Move(under.from(), under.to(), origin, false, Move.Stage.LEAVING));
  }

  /// Returns why a replica cannot be discarded, or null if it can.
  static Result.@Nullable Refused refusal(Catalog catalog, CatalogChange.RebuildReplica of) {
    PartitionDescriptor partition = catalog.partitions().get(of.partition());
    if (partition == null) {
      return Result.Refused.of(Result.Reason.NOT_FOUND, "unknown partition " + of.partition());
    }
    String wrong = wrong(catalog, partition, of);
    return wrong == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, wrong);
  }

  private static @Nullable String wrong(
      Catalog catalog, PartitionDescriptor partition, CatalogChange.RebuildReplica of) {
    if (!partition.isLeaderless()) {
      return partition.id()
          + " does not belong to a leaderless table: under other strategies, the leader"
          + " rebuilds replicas";
    }
    if (!partition.participants().contains(of.node())) {
      return Text.format(
          "%s has no replica of %s; its replicas are on %s",
          of.node(), partition.id(), partition.participants());
    }
    if (of.forced()) {
      return RebuildSafety.nothingLeft(partition, of.node());
    }
    TableSpec spec = tableOf(catalog, of.partition()).spec();
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? RebuildSafety.riskWithHints(spec, partition, of.node())
        : RebuildSafety.risk(spec, partition, of.node());
  }

  /// Returns the catalog after a validated rebuild has replaced a replica by an empty one on its
  /// node.
  static Catalog begin(Catalog catalog, long version, CatalogChange.RebuildReplica of) {
    ReplicaMoves moving = of(catalog, version, of.partition());
    return moving.partition.originOf(of.node()) == of.origin()
        ? moving.rebuildLost(of.node())
        : catalog;
  }

  private void discard(NodeId node) {
    if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      table = GuaranteedCopies.afterDiscarding(table, partition, node, version);
    }
  }

  private Catalog rebuildLost(NodeId node) {
    discard(node);
    Move under = partition.peers().move();
    if (under != null && under.guest().equals(node)) {
      return switch (under.stage()) {
        case RETIRING -> join(under);
        case JOINING ->
            with(new Move(under.from(), under.to(), nextOrigin++, under.lost(), under.stage()));
        case WITHDRAWING, LEAVING, ADDING, REMOVING -> left(under.origin());
      };
    }
    int home = replicas.indexOf(node);
    int place = home < 0 ? replicas.size() + fallbacks.indexOf(node) : home;
    former.add(
        origins.set(
            place, Defect.REBUILD_WITH_OLD_ORIGIN.isPlanted() ? origins.get(place) : nextOrigin++));
    if (home >= 0 && !rebuilding.contains(node)) {
      rebuilding.add(node);
    }
    return with(under);
  }

  /// Returns the catalog after a replica has been rebuilt, or the same catalog if the report is a
  /// duplicate or refers to an older epoch.
  static Catalog rebuilt(Catalog catalog, long version, CatalogChange.Rebuilt of) {
    PartitionDescriptor partition = catalog.partitions().get(of.partition());
    if (partition == null
        || partition.epoch() != of.epoch()
        || !partition.isRebuilding(of.node())) {
      return catalog;
    }
    ReplicaMoves moving = of(catalog, version, of.partition());
    moving.rebuilding.remove(of.node());
    return moving.with(partition.peers().move());
  }

  private Catalog left(long origin) {
    former.add(origin);
    return with(null);
  }

  /// Returns the catalog with the modified partition. With sloppy quorums, missing handoff nodes
  /// are assigned once no move is in progress.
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
    // Abort a cutover: it locks each leaderless replica individually, and a new one is not locked.
    TableSpec spec = partition.isLeaderless() ? TableCopy.givenUp(table.spec()) : table.spec();
    return catalog.with(
        version, table.with(spec, partitions), catalog.counters().withOrigin(nextOrigin));
  }
}
