package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The members of a partition, as one of them sees it: its *replicas*, which keep it, and its
/// *handoff nodes*, which stand in for replicas that are not reached and keep what they take until
/// every replica has it.
///
/// While one replica takes the place of another, every quorum is counted twice: of the replicas
/// that were and of those that will be. Who leaves is no replica any more, and hands over what only
/// it has.
///
/// Where several sites have replicas, quorums are counted among those of this one's site, the
/// *near* ones. Writes go to the others too, but nobody waits for them.
public final class ReplicaSet {
  /// The members of a partition in one epoch of the catalog.
  ///
  /// @param replicaSet without one that joins
  /// @param handoffNodes none on a table with strict quorums
  /// @param countInSite of the replicas, which are listed site by site; all where there is one site
  /// @param joining keeps everything like a replica, and will be one; null for none
  /// @param replaced the replica whose place another takes or was to take, or that took the place
  ///   of the one that leaves; null for none
  /// @param lost whether that replica is gone for good
  /// @param leaving was a replica or a handoff node, and takes nothing any more; null for none
  /// @param rebuilding replicas that have lost what they had, and copy it from the others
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

    /// All in one site.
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

    /// The replicas of the site of a node; of one that is no replica, those whose site it joins or
    /// leaves.
    private List<NodeId> siteOf(NodeId node) {
      int index = replicaSet.indexOf(node);
      if (index < 0 && replaced != null) {
        index = replicaSet.indexOf(replaced);
      }
      int from = Math.max(index, 0) / countInSite * countInSite;
      return replicaSet.subList(from, from + countInSite);
    }

    /// Nobody has lost anything.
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
  private List<NodeId> keepers = List.of();
  private List<NodeId> others = List.of();
  private List<NodeId> near = List.of();
  private List<NodeId> nearOthers = List.of();
  private List<NodeId> handoffNodes = List.of();
  private List<NodeId> fellows = List.of();

  /// The replicas whose majority of quorums counts: one list, or while one joins two.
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

  /// The catalog's next epoch has begun.
  public void reconfigure(Members next) {
    members = next;
    List<NodeId> keeping = new ArrayList<>(next.replicaSet());
    NodeId joining = next.joining();
    List<NodeId> ofSite =
        Defect.COUNT_FAR_REPLICAS.isPlanted() ? next.replicaSet() : next.siteOf(self);
    List<NodeId> nearby = new ArrayList<>(ofSite);
    sets = List.of(ofSite);
    if (joining != null) {
      keeping.add(joining);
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
    keepers = List.copyOf(keeping);
    others = without(self, keeping);
    handoffNodes = without(self, next.handoffNodes());
    List<NodeId> everybody = new ArrayList<>(others);
    everybody.addAll(handoffNodes);
    if (next.leaving() != null && !isLeaving()) {
      everybody.add(next.leaving());
    }
    fellows = List.copyOf(everybody);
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

  /// Whether it keeps everything.
  public boolean isReplica(NodeId node) {
    return keepers.contains(node);
  }

  /// Whether this one keeps everything itself.
  public boolean isReplica() {
    return isReplica(self);
  }

  /// Whether this one keeps everything, but does not have it yet.
  public boolean isTakingOver() {
    return self.equals(members.joining()) || members.rebuilding().contains(self);
  }

  /// Whether this one only hands over what it has.
  public boolean isLeaving() {
    return self.equals(members.leaving());
  }

  /// The replica that leaves; null for nobody, and for this one.
  @Nullable
  public NodeId leaver() {
    return isLeaving() ? null : members.leaving();
  }

  /// Whom one that joins or is rebuilt takes everything from, and one that leaves hands it to:
  /// every near replica but those that have lost what they had; where there is none, the others.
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

  /// The replicas that keep everything, but this one.
  public List<NodeId> others() {
    return others;
  }

  /// Of those the near ones.
  public List<NodeId> nearOthers() {
    return nearOthers;
  }

  private boolean isNear(NodeId node) {
    return near.contains(node);
  }

  /// Whether it keeps everything in another site.
  public boolean isFar(NodeId node) {
    return isReplica(node) && !isNear(node);
  }

  /// Of the near ones those whose answers count.
  public List<NodeId> othersThatCount() {
    return nearOthers.stream().filter(this::isWhole).toList();
  }

  /// Whether a node has not lost what was counted on it.
  private boolean isWhole(NodeId node) {
    return !members.rebuilding().contains(node);
  }

  /// The handoff nodes but this one.
  public List<NodeId> handoffNodes() {
    return handoffNodes;
  }

  /// Of the near replicas.
  public int count() {
    return sets.getFirst().size();
  }

  /// The nodes that may have been given a write beside those.
  public List<NodeId> askedOfNames() {
    return fellows;
  }

  /// The replica that carries out again what must not be carried out twice: if two did so at once,
  /// each would wait for the other's word.
  public NodeId retryCoordinator() {
    List<NodeId> whole = members.replicaSet().stream().filter(this::isWhole).toList();
    return whole.isEmpty() ? self : whole.getFirst();
  }

  /// Returns whether a node is the [#retryCoordinator], or has that role for the retries that are
  /// confined to this site.
  public boolean coordinatesRetries(NodeId node) {
    return node.equals(retryCoordinator()) || node.equals(members.siteOf(self).getFirst());
  }

  /// Whether a quorum is counted of more than one set of replicas, so that all should be asked.
  public boolean isJoint() {
    return sets.size() > 1;
  }

  /// The nodes, among some, that quorums are made of.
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
    return (set.contains(node) && (isWhole(node) || includesAllSources(nodes)))
        || (handoffNodes && members.handoffNodes().contains(node));
  }

  private boolean includesAllSources(Collection<NodeId> nodes) {
    List<NodeId> sources = sets.getFirst().stream().filter(this::isWhole).toList();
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

  /// Whether some nodes are a quorum of every other site, too.
  public boolean isQuorumElsewhere(Collection<NodeId> nodes, int quorum) {
    List<NodeId> all = members.replicaSet();
    for (int from = 0; from < all.size(); from += members.countInSite()) {
      List<NodeId> site = all.subList(from, from + members.countInSite());
      long count = nodes.stream().filter(node -> site.contains(node) && isWhole(node)).count();
      if (count < quorum && !site.equals(members.siteOf(self))) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether any two write quorums of a size have a node in common.
  public boolean quorumsOverlap(int quorum) {
    return 2 * quorum > count() && !canHandOff() && keepers.stream().allMatch(this::isNear);
  }

  /// Whether quorums may be sloppy.
  public boolean canHandOff() {
    return members.handoffNodes().contains(self) || !handoffNodes.isEmpty();
  }
}
