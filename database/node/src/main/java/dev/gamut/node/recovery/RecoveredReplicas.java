package dev.gamut.node.recovery;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Provides the state with which each replica starts: what the journal contained at startup, and
/// whether the replica was lost, damaged or reverted to an older copy. An entry is discarded when
/// its replica is removed. Runs on the first loop.
public final class RecoveredReplicas {
  private final Map<PartitionId, RecoveredGroup> groups;

  private final Set<PartitionId> ended = new HashSet<>();

  /// This node's replicas with an origin (replica ID) below this existed before its disk was
  /// replaced by an empty one, and so have lost their data.
  private long lostBelow;

  /// Replicas with an origin below this may be damaged, because the journal has lost records that
  /// cannot be attributed to a replica.
  private long doubtedBelow;

  /// Whether the disk is an older copy from which the node had not recovered when this process
  /// started.
  private boolean older;

  /// This node's leaderless replicas with an origin (replica ID) below this come from an older copy
  /// of the disk, and may lack writes.
  private long olderBelow;

  private DiskRollback rollback = DiskRollback.NONE;

  /// The origins of the leaderless replicas that this process has found to come from an older copy
  /// of the disk.
  private final Set<Long> outdatedOrigins = new HashSet<>();

  /// Creates the record of the replicas' states (`groups`) that the journal contained at startup.
  ///
  /// @param unexplained whether the journal has lost records that cannot be attributed to a replica
  public RecoveredReplicas(Map<PartitionId, RecoveredGroup> groups, boolean unexplained) {
    this.groups = new TreeMap<>(groups);
    this.doubtedBelow = unexplained ? Long.MAX_VALUE : 0;
  }

  /// Returns whether the journal has no catalog, in which case the node is new or has lost its
  /// disk.
  boolean isEmpty() {
    return !groups.containsKey(PartitionId.CATALOG);
  }

  /// Records that this node has lost the catalog with its disk, so that only other nodes have it.
  /// The local catalog replica then starts like one that has left its Raft group: it waits for a
  /// snapshot, and does not vote until it has recovered.
  void markCatalogRemote() {
    PartitionId id = PartitionId.CATALOG;
    Bytes state = ConsensusStarter.markOfLeft();
    groups.putIfAbsent(id, new RecoveredGroup(id, state, 1, 0, false, false, List.of()));
  }

  /// Records that the node started with an empty disk, so that its replicas with an origin below
  /// `origin` count as lost instead of new.
  void lostBelow(long origin) {
    lostBelow = origin;
  }

  /// Records that the disk is an older copy: any replica on it may be incomplete, and some may be
  /// missing.
  void markOlderCopy() {
    older = true;
    olderBelow = Long.MAX_VALUE;
  }

  void setRollback(DiskRollback rollback) {
    this.rollback = rollback;
  }

  DiskRollback rollback() {
    return rollback;
  }

  boolean isOlder() {
    return older;
  }

  void olderBelow(long origin) {
    olderBelow = origin;
  }

  long olderBelow() {
    return olderBelow;
  }

  /// Records that the catalog is recovered. Replicas that are created later cannot have lost data.
  void markCatalogCurrent(Catalog catalog) {
    doubtedBelow = Math.min(doubtedBelow, catalog.counters().origin());
    olderBelow = Math.min(olderBelow, catalog.counters().origin());
  }

  /// Returns the state with which a replica starts, or null if it starts empty. A replica that is
  /// not in the journal is new, unless it may have existed when the disk or unattributed records
  /// were lost.
  public @Nullable RecoveredGroup of(
      PartitionDescriptor partition, StrategyKind kind, NodeId self) {
    PartitionId id = partition.id();
    RecoveredGroup group = groups.get(id);
    long origin = originOf(partition, kind, self);
    if (origin < olderBelow && kind.isReplicated()) {
      List<NodeId> replicas = partition.replicas();
      if (kind.ordersWrites()) {
        if (older && (group != null || replicas.size() > 1) && !mustVote(partition, group, self)) {
          return ofOlderCopy(id, group, replicas.size());
        }
      } else if (replicas.size() > 1
          && (!rollback.needsThisNode(replicas) || rollback.hasWitnessIn(replicas))) {
        if (older) {
          outdatedOrigins.add(origin);
        }
        return RecoveredGroup.damaged(id, group == null ? Bytes.EMPTY : group.state());
      }
    }
    if (group != null || ended.contains(id)) {
      return group;
    }
    boolean isDoubted = kind.isReplicated() && origin < doubtedBelow;
    if (origin < lostBelow) {
      return RecoveredGroup.lost(id);
    }
    return isDoubted ? RecoveredGroup.damaged(id, Bytes.EMPTY) : null;
  }

  /// Returns whether a leaderless replica counts as damaged only because the journal has lost
  /// records that cannot be attributed. Unlike a Raft replica, it stores no marker of that.
  public boolean hasUnrecordedLoss(PartitionDescriptor partition, NodeId self) {
    return partition.isLeaderless()
        && !groups.containsKey(partition.id())
        && !ended.contains(partition.id())
        && partition.originOf(self) < doubtedBelow;
  }

  /// Returns whether a Raft replica must vote although it comes from an outdated copy of the disk.
  /// Normally it would first recover from the other voters, but that is impossible if too many of
  /// them are outdated too.
  ///
  /// Just enough outdated replicas vote to form one majority with the intact ones. A leader then
  /// needs the votes of all intact replicas, and so has all their log entries.
  private boolean mustVote(
      PartitionDescriptor partition, @Nullable RecoveredGroup group, NodeId self) {
    if (rollback.recovering().isEmpty()) {
      return false;
    }
    List<NodeId> voters = ConsensusStarter.voters(partition, group);
    return voters.contains(self) && rollback.needsThisNode(voters);
  }

  /// Returns catalog changes that discard some of this node's leaderless replicas and rebuild them
  /// from the others: those that come from an outdated copy of the disk, and that block the rebuild
  /// of another replica. Such a replica cannot simply resume serving, because it would reuse the
  /// dots that it assigned after the copy was made. A rebuild is requested only if one of the
  /// remaining replicas has seen a later state of this node.
  public List<CatalogChange.RebuildReplica> forcedRebuilds(Catalog catalog, NodeId self) {
    if (outdatedOrigins.isEmpty()) {
      return List.of();
    }
    List<PartitionDescriptor> waiting =
        catalog.partitions().values().stream()
            .filter(each -> each.isLeaderless() && each.replicas().contains(self))
            .filter(each -> outdatedOrigins.contains(each.originOf(self)))
            .toList();
    if (waiting.isEmpty()) {
      outdatedOrigins.clear();
    }
    return waiting.stream()
        .filter(this::blocksRebuild)
        .map(each -> new CatalogChange.RebuildReplica(each.id(), self, each.originOf(self), true))
        .toList();
  }

  private boolean blocksRebuild(PartitionDescriptor partition) {
    List<NodeId> remaining =
        partition.replicas().stream().filter(node -> !partition.isRebuilding(node)).toList();
    return remaining.size() < partition.replicas().size() && rollback.hasWitnessIn(remaining);
  }

  /// Returns the origin (ID) of a node's replica of a partition. The replicas of an ordered
  /// partition share one origin. Origins are assigned in increasing order, so the result shows when
  /// the replica was created.
  public static long originOf(PartitionDescriptor partition, StrategyKind kind, NodeId node) {
    return kind.ordersWrites() ? partition.origin() : partition.originOf(node);
  }

  /// Returns the state of a Raft replica on an older copy of the disk. Its log is valid but may be
  /// short, and it has forgotten votes and acknowledgments. In a group of two, the other replica
  /// took part in every election and has all committed entries, so this one may vote with the log
  /// it has, or start as on an empty disk.
  private static RecoveredGroup ofOlderCopy(
      PartitionId id, @Nullable RecoveredGroup group, int replicas) {
    if (group != null) {
      return group.asSuspect();
    }
    return replicas > 2 ? RecoveredGroup.damaged(id, Bytes.EMPTY) : RecoveredGroup.lost(id);
  }

  /// Returns the partitions whose replicas still have records in the journal although they were
  /// permanently removed from this node. Damaged replicas are omitted, because their epoch is
  /// unknown.
  ///
  /// @param wanted the partitions that `catalog` assigns to this node
  /// @param ordered true to return the Raft replicas whose journal state does not record their
  ///   removal yet, false to return all other removed replicas
  public List<PartitionId> departed(Catalog catalog, Set<PartitionId> wanted, boolean ordered) {
    List<PartitionId> left = new ArrayList<>();
    groups.forEach(
        (id, group) -> {
          boolean isElsewhere = !id.equals(PartitionId.CATALOG) && !wanted.contains(id);
          if (isElsewhere && !group.damaged() && hasLeft(group, catalog, ordered)) {
            left.add(id);
          }
        });
    return left;
  }

  /// Returns the protocol state, such as a Raft term and vote, that the journal still has for a
  /// replica that has left this node ([#departed]).
  public Bytes stateOf(PartitionId id) {
    return requireNonNull(groups.get(id)).state();
  }

  private static boolean hasLeft(RecoveredGroup group, Catalog catalog, boolean ordered) {
    PartitionDescriptor partition = catalog.partitionsWithReplicas().get(group.id());
    if (partition == null) {
      return !ordered && group.id().value() < catalog.counters().partition();
    }
    if (partition.isLeaderless()) {
      return !ordered && !ReplicaMarker.isLater(group.state(), partition.epoch());
    }
    return ordered != ConsensusStarter.hasLeft(group.state());
  }

  /// Returns whether a replica's state in the journal shows that it has lost its data, or that it
  /// was removed.
  public static boolean isGone(RecoveredGroup group, PartitionDescriptor partition) {
    return group.damaged()
        || (partition.isLeaderless()
            ? ReplicaMarker.isLater(group.state(), partition.epoch())
            : ConsensusStarter.hasLeft(group.state()));
  }

  /// Records that a replica has lost records since the node started.
  public void markDamaged(RecoveredGroup group) {
    groups.put(group.id(), group);
  }

  /// Records that a replica was removed.
  public void ended(PartitionId id) {
    groups.remove(id);
    ended.add(id);
  }
}
