package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The members of a leaderless or multi-leader partition, as one of them sees them. *Replicas*
/// store the partition. *Handoff nodes* stand in for unreachable replicas, and retain the writes
/// that they accept until every replica has them.
///
/// While one replica replaces another, a quorum is required of both the old and the new set. The
/// leaving node is no longer a replica, and hands over the writes that only it has.
///
/// If several sites have replicas, quorums are counted among the *near* ones, which are those in
/// the local site. Writes are sent to the others asynchronously.
public final class ReplicaSet {
  /// The members of a partition in one epoch of the catalog.
  ///
  /// @param replicaSet the replicas, without a joining one
  /// @param handoffNodes empty on a table with strict quorums
  /// @param countInSite the number of replicas per site; `replicaSet` lists them site by site
  /// @param joining a node that stores all writes and will become a replica; null for none
  /// @param replaced the replica that another one replaces or was to replace, or the one that has
  ///   replaced the leaving node; null for none
  /// @param lost whether that replica is permanently lost
  /// @param leaving a former replica or handoff node, which accepts no more writes; null for none
  /// @param rebuilding replicas that have lost their data, and are copying it from the others
  public record Members(
      List<NodeId> replicaSet,
      int countInSite,
      List<NodeId> handoffNodes,
      @Nullable NodeId joining,
      @Nullable NodeId replaced,
      boolean lost,
      @Nullable NodeId leaving,
      List<NodeId> rebuilding) {
    public Members {
      replicaSet = List.copyOf(replicaSet);
      handoffNodes = List.copyOf(handoffNodes);
      rebuilding = List.copyOf(rebuilding);
      Invariant.require(
          countInSite > 0 && replicaSet.size() % countInSite == 0,
          "%d replicas, %d in each site",
          replicaSet.size(),
          countInSite);
    }

    /// Creates the members of a partition whose replicas are all in one site.
    public Members(
        List<NodeId> replicaSet,
        List<NodeId> handoffNodes,
        @Nullable NodeId joining,
        @Nullable NodeId replaced,
        boolean lost,
        @Nullable NodeId leaving,
        List<NodeId> rebuilding) {
      this(
          replicaSet,
          replicaSet.size(),
          handoffNodes,
          joining,
          replaced,
          lost,
          leaving,
          rebuilding);
    }

    /// Returns the replicas in a node's site. For a node that is not a replica, this is the site
    /// that it joins or leaves.
    private List<NodeId> siteOf(NodeId node) {
      int index = replicaSet.indexOf(node);
      if (index < 0 && replaced != null) {
        index = replicaSet.indexOf(replaced);
      }
      int from = Math.max(index, 0) / countInSite * countInSite;
      return replicaSet.subList(from, from + countInSite);
    }

    /// Creates the members of a single-site partition in which no replica is rebuilding.
    public Members(
        List<NodeId> replicaSet,
        List<NodeId> handoffNodes,
        @Nullable NodeId joining,
        @Nullable NodeId replaced,
        boolean lost,
        @Nullable NodeId leaving) {
      this(replicaSet, handoffNodes, joining, replaced, lost, leaving, List.of());
    }
  }

  private final NodeId self;
  private final BooleanSupplier precedesCutover;
  private Members members;
  private List<NodeId> replicas = List.of();
  private List<NodeId> others = List.of();
  private List<NodeId> near = List.of();
  private List<NodeId> nearOthers = List.of();
  private List<NodeId> handoffNodes = List.of();
  private List<NodeId> peers = List.of();

  /// The sets of replicas that must each provide a quorum: one, or two while a replica joins.
  private List<List<NodeId>> sets = List.of();

  /// @param handoffNodes none on a table with strict quorums
  public ReplicaSet(NodeId self, List<NodeId> all, List<NodeId> handoffNodes) {
    this(self, new Members(all, handoffNodes, null, null, false, null));
  }

  public ReplicaSet(NodeId self, Members members) {
    this(self, members, () -> false);
  }

  /// @param precedesCutover whether the joining node has yet to copy all that this replica stores,
  ///   so that a quorum with this replica need not be joint
  public ReplicaSet(NodeId self, Members members, BooleanSupplier precedesCutover) {
    this.precedesCutover = precedesCutover;
    this.self = self;
    this.members = members;
    reconfigure(members);
  }

  /// Adopts the members of a new catalog epoch.
  public void reconfigure(Members next) {
    members = next;
    List<NodeId> storing = new ArrayList<>(next.replicaSet());
    NodeId joining = next.joining();
    List<NodeId> ofSite =
        Defect.COUNT_FAR_REPLICAS.isPlanted() ? next.replicaSet() : next.siteOf(self);
    List<NodeId> nearby = new ArrayList<>(ofSite);
    sets = List.of(ofSite);
    if (joining != null) {
      storing.add(joining);
      if (ofSite.contains(next.replaced())) {
        nearby.add(joining);
        List<NodeId> then = new ArrayList<>(ofSite);
        then.replaceAll(replica -> replica.equals(next.replaced()) ? joining : replica);
        sets =
            Defect.COUNT_QUORUM_ONCE_IN_MOVE.isPlanted()
                ? sets
                : List.of(ofSite, List.copyOf(then));
      }
    }
    near = List.copyOf(nearby);
    nearOthers = without(self, nearby);
    replicas = List.copyOf(storing);
    others = without(self, storing);
    handoffNodes = without(self, next.handoffNodes());
    List<NodeId> allPeers = new ArrayList<>(others);
    allPeers.addAll(handoffNodes);
    if (next.leaving() != null && !isLeaving()) {
      allPeers.add(next.leaving());
    }
    peers = List.copyOf(allPeers);
  }

  /// Returns whether the next epoch removes a replica without replacing it.
  public boolean shrinksTo(Members next) {
    return next.replicaSet().size() < members.replicaSet().size();
  }

  private static List<NodeId> without(NodeId self, List<NodeId> nodes) {
    List<NodeId> others = new ArrayList<>(nodes);
    others.remove(self);
    return List.copyOf(others);
  }

  public NodeId self() {
    return self;
  }

  /// Returns whether a node stores the entire partition, as a replica or a joining node.
  public boolean isReplica(NodeId node) {
    return replicas.contains(node);
  }

  /// Returns whether this node stores the entire partition.
  public boolean isReplica() {
    return isReplica(self);
  }

  /// Returns whether this node is joining or rebuilding, and so does not have all data yet.
  public boolean isTakingOver() {
    return self.equals(members.joining()) || members.rebuilding().contains(self);
  }

  /// Returns whether this node is leaving, and only hands over its data.
  public boolean isLeaving() {
    return self.equals(members.leaving());
  }

  /// Returns the leaving node; null if there is none, or if it is this node.
  @Nullable
  public NodeId leaver() {
    return isLeaving() ? null : members.leaving();
  }

  /// Returns the replicas from which a joining or rebuilding node copies, and to which a leaving
  /// node hands over: the near replicas that have not lost their data or, if there are none, those
  /// of other sites.
  public List<NodeId> sourceReplicas() {
    List<NodeId> nearby = sourcesAmong(members.siteOf(self));
    return nearby.isEmpty() ? completeReplicas() : nearby;
  }

  /// Returns the replicas of all sites that are neither lost nor being rebuilt.
  public List<NodeId> completeReplicas() {
    return sourcesAmong(members.replicaSet());
  }

  private List<NodeId> sourcesAmong(List<NodeId> replicas) {
    List<NodeId> sourceReplicas = new ArrayList<>(replicas);
    sourceReplicas.removeAll(members.rebuilding());
    return members.lost() ? without(nodeReplaced(), sourceReplicas) : sourceReplicas;
  }

  private NodeId nodeReplaced() {
    NodeId replaced = members.replaced();
    return replaced == null ? self : replaced;
  }

  /// Returns the other replicas, including a joining one.
  public List<NodeId> others() {
    return others;
  }

  /// Returns the other replicas in the local site.
  public List<NodeId> nearOthers() {
    return nearOthers;
  }

  private boolean isNear(NodeId node) {
    return near.contains(node);
  }

  /// Returns whether a node is a replica in another site.
  public boolean isFar(NodeId node) {
    return isReplica(node) && !isNear(node);
  }

  /// Returns the other near replicas whose responses count toward a quorum.
  public List<NodeId> othersThatCount() {
    return nearOthers.stream().filter(this::isIntact).toList();
  }

  /// Returns whether a node still has the writes that it acknowledged, and so is not rebuilding.
  private boolean isIntact(NodeId node) {
    return !members.rebuilding().contains(node);
  }

  /// Returns the handoff nodes other than this node.
  public List<NodeId> handoffNodes() {
    return handoffNodes;
  }

  /// Returns the number of replicas in the local site, without a joining one.
  public int count() {
    return sets.getFirst().size();
  }

  /// Returns all other nodes that may have received a write: replicas, handoff nodes and a leaving
  /// node.
  public List<NodeId> lookupPeers() {
    return peers;
  }

  /// Returns the replica that coordinates retries of writes that must not be applied twice. If two
  /// replicas did so concurrently, each would wait for the other's response.
  public NodeId retryCoordinator() {
    List<NodeId> intact = members.replicaSet().stream().filter(this::isIntact).toList();
    return intact.isEmpty() ? self : intact.getFirst();
  }

  /// Returns whether a node is the [#retryCoordinator], or has that role for the retries that are
  /// confined to this site.
  public boolean coordinatesRetries(NodeId node) {
    return node.equals(retryCoordinator()) || node.equals(members.siteOf(self).getFirst());
  }

  /// Returns whether a quorum is required of two sets of replicas, so that all should be contacted.
  public boolean isJoint() {
    return sets.size() > 1;
  }

  /// Returns those of the given nodes that count toward a quorum.
  public List<NodeId> counted(Collection<NodeId> nodes, boolean handoffNodes) {
    List<NodeId> counted = new ArrayList<>(nodes.size());
    for (NodeId node : nodes) {
      if (counts(node, near, nodes, handoffNodes)) {
        counted.add(node);
      }
    }
    return counted;
  }

  private boolean counts(
      NodeId node, List<NodeId> set, Collection<NodeId> nodes, boolean handoffNodes) {
    return (set.contains(node) && (isIntact(node) || includesAllSources(nodes)))
        || (handoffNodes && members.handoffNodes().contains(node));
  }

  private boolean includesAllSources(Collection<NodeId> nodes) {
    List<NodeId> sources = sets.getFirst().stream().filter(this::isIntact).toList();
    return !sources.isEmpty() && nodes.containsAll(sources);
  }

  /// Returns whether some nodes are a quorum of every set. A rebuilding replica has lost writes, so
  /// it counts only together with all the replicas from which it copies them.
  public boolean isQuorum(Collection<NodeId> nodes, int quorum, boolean handoffNodes) {
    for (List<NodeId> set : sets) {
      int count = 0;
      for (NodeId node : nodes) {
        if (counts(node, set, nodes, handoffNodes)) {
          count++;
        }
      }
      if (count < quorum) {
        return false;
      }
      if (isJoint() && precedesCutover.getAsBoolean() && nodes.contains(self)) {
        break;
      }
    }
    return true;
  }

  /// Returns whether the nodes also form a quorum in every other site.
  public boolean isQuorumElsewhere(Collection<NodeId> nodes, int quorum) {
    List<NodeId> all = members.replicaSet();
    for (int from = 0; from < all.size(); from += members.countInSite()) {
      List<NodeId> site = all.subList(from, from + members.countInSite());
      long count = nodes.stream().filter(node -> site.contains(node) && isIntact(node)).count();
      if (count < quorum && !site.equals(members.siteOf(self))) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether any two write quorums of a size have a node in common.
  public boolean quorumsOverlap(int quorum) {
    return 2 * quorum > count() && !canHandOff() && replicas.stream().allMatch(this::isNear);
  }

  /// Returns whether the partition has handoff nodes, which makes its quorums sloppy.
  public boolean canHandOff() {
    return members.handoffNodes().contains(self) || !handoffNodes.isEmpty();
  }
}
