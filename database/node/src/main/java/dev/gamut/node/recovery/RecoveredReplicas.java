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

/// Replicas recovered from the journal at start. An entry is removed once its replica runs. On the
/// first loop.
public final class RecoveredReplicas {
  private final Map<PartitionId, RecoveredGroup> groups;

  private final Set<PartitionId> ended = new HashSet<>();

  /// Replicas with an origin below this were here before the disk was replaced by an empty one.
  private long lostBelow;

  /// Replicas with an origin below this may be among those whose records were lost.
  private long doubtedBelow;

  /// Whether the disk is an older copy of itself, and the node has not recovered from that.
  private boolean older;

  /// Replicas of leaderless tables with an origin below this are of an older copy.
  private long olderBelow;

  private Rollback rollback = Rollback.NONE;

  /// The leaderless replicas that this process has found to be outdated.
  private final Set<Long> outdatedOrigins = new HashSet<>();

  /// @param unexplained whether records were lost of nobody knows which replicas
  public RecoveredReplicas(Map<PartitionId, RecoveredGroup> groups, boolean unexplained) {
    this.groups = new TreeMap<>(groups);
    this.doubtedBelow = unexplained ? Long.MAX_VALUE : 0;
  }

  /// Whether the journal knows nothing of this node's part in the cluster: then the node is new, or
  /// has lost its disk.
  boolean isEmpty() {
    return !groups.containsKey(PartitionId.CATALOG);
  }

  /// Nothing is here of the catalog, and other nodes have it: its replica waits for a snapshot,
  /// like one that had left.
  void catalogIsElsewhere() {
    PartitionId id = PartitionId.CATALOG;
    Bytes state = ConsensusStarter.markOfLeft();
    groups.putIfAbsent(id, new RecoveredGroup(id, state, 1, 0, false, false, List.of()));
  }

  /// The node started with an empty disk, and its previous disk may have had any origin below this.
  void lostBelow(long origin) {
    lostBelow = origin;
  }

  /// What is here of any replica is not all that this node had, and it may have had others.
  void isOlderCopy() {
    older = true;
    olderBelow = Long.MAX_VALUE;
  }

  void setRollback(Rollback rollback) {
    this.rollback = rollback;
  }

  Rollback rollback() {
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

  /// This node knows the catalog again: replicas that are made from now on were not here before.
  void catalogIsCurrent(Catalog catalog) {
    doubtedBelow = Math.min(doubtedBelow, catalog.counters().origin());
    olderBelow = Math.min(olderBelow, catalog.counters().origin());
  }

  /// The journal's content for a replica on this node; null for nothing. One that it does not know
  /// is new, unless it may have been here when the disk, or records of nobody knows whom, were
  /// lost.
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

  /// Returns whether an outdated replica votes nevertheless. The voters that are not recovering
  /// then form exactly one majority, so every leader has the log of each intact replica.
  private boolean mustVote(
      PartitionDescriptor partition, @Nullable RecoveredGroup group, NodeId self) {
    if (rollback.recovering().isEmpty()) {
      return false;
    }
    List<NodeId> voters = ConsensusStarter.voters(partition, group);
    return voters.contains(self) && rollback.needsThisNode(voters);
  }

  /// Returns the rebuilds of the outdated leaderless replicas that block another rebuild, and whose
  /// later state a remaining replica has seen. They cannot serve, because they would reuse dots.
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

  /// Returns the origin that determines the age of a node's replica.
  public static long originOf(PartitionDescriptor partition, StrategyKind kind, NodeId node) {
    return kind.ordersWrites() ? partition.origin() : partition.originOf(node);
  }

  /// A log under Raft is true as far as it goes, but votes and acknowledgements are forgotten. Of
  /// two replicas the other took part in every election and has all that was committed: then this
  /// one may vote by what it has.
  private static @Nullable RecoveredGroup ofOlderCopy(
      PartitionId id, @Nullable RecoveredGroup group, int replicas) {
    if (group != null) {
      return group.asSuspect();
    }
    return replicas > 2 ? RecoveredGroup.damaged(id, Bytes.EMPTY) : null;
  }

  /// Of which replicas something is, though this node has left them for good. Of a damaged one it
  /// is not known in which epoch it was.
  ///
  /// @param ordered whether of replicas under Raft, which do not know that they have left;
  ///   otherwise of all others
  public List<PartitionId> left(Catalog catalog, Set<PartitionId> wanted, boolean ordered) {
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

  /// Returns the journal's state record of a replica that [#left] returned.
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

  /// Records were lost since.
  public void damaged(RecoveredGroup group) {
    groups.put(group.id(), group);
  }

  /// The replica was dropped.
  public void ended(PartitionId id) {
    groups.remove(id);
    ended.add(id);
  }
}
