package dev.gamut.node.catalog;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Plans the next replica moves, so that a joining node receives its share, a leaving node retains
/// nothing, and each partition has the number of replicas that its table specifies.
///
///     cancel   abandon a move whose destination has been unreachable for too long
///     resize   add or remove one replica of each partition that has too few or too many
///     leave    move replicas off draining and lost nodes, spreading them over the sites
///     spread   move replicas out of a site whose failure would leave no majority
///     home     move a replica to the table's home site, if the partition has none there
///     join     move one replica at a time from the node that has the most to a joining node, while
///              their counts differ by two or more: about its share moves, and nothing moves twice
///
/// Among equally even spreads, every step prefers one with a replica in the [HomeSite].
///
/// The plan is a function of the catalog and of which nodes are unresponsive ([Silence]), so a new
/// catalog leader resumes where its predecessor stopped. A node receives at most one leaderless and
/// one other replica at a time, which limits the disk and network load. Apart from these steps,
/// no move starts, and replicas stay where an operator placed them.
///
/// See `docs/internals/architecture.md`.
public final class Rebalancing {
  private final Catalog catalog;
  private final List<CatalogChange.OfNodes> changes = new ArrayList<>();

  /// The number of replicas on each node once all moves have completed, in total and by table.
  private final Map<NodeId, Integer> replicas = new TreeMap<>();

  private final Map<TableId, Map<NodeId, Integer>> replicasByTable = new HashMap<>();
  private final Map<NodeId, Integer> leaders = new TreeMap<>();

  /// The nodes that cannot receive another leaderless or Raft replica at present, because they are
  /// receiving one or are unresponsive.
  private final Set<Receiver> receiving = new HashSet<>();

  private final Set<PartitionId> moving = new HashSet<>();
  private final Map<TableId, HomeSite> homes = new HashMap<>();

  /// A node as the destination of one kind of replica, leaderless or Raft. A node receives one
  /// replica of each kind at a time. The kinds are separate because the move of a leaderless
  /// replica can wait for a source that is down, and must not block other moves meanwhile.
  private record Receiver(NodeId node, boolean isLeaderless) {}

  private final Silence silence;

  /// What the planner of replica moves needs to know besides the catalog: which nodes are
  /// unresponsive, and which partitions an operator is moving.
  ///
  /// @param silent the nodes that must receive no replicas, because they may not be running: a
  ///   partition that relied on one would tolerate one failure fewer
  /// @param away the nodes that have been unresponsive for so long that moves to them are canceled
  /// @param pinned the partitions that an operator is moving. Their replicas are not moved to even
  ///   out the sites, or to the home site
  public record Silence(Set<NodeId> silent, Set<NodeId> away, Set<PartitionId> pinned) {
    /// The liveness information for a cluster in which all nodes are running.
    public static final Silence NONE = new Silence(Set.of(), Set.of());

    public Silence(Set<NodeId> silent, Set<NodeId> away) {
      this(silent, away, Set.of());
    }
  }

  private Rebalancing(Catalog catalog, Silence silence) {
    this.catalog = catalog;
    this.silence = silence;
    for (Table table : catalog.tables().values()) {
      homes.put(table.id(), HomeSite.of(table.spec(), catalog.members()));
    }
    for (NodeId node : silence.silent()) {
      receiving.add(new Receiver(node, true));
      receiving.add(new Receiver(node, false));
    }
  }

  /// Returns the catalog changes that rebalancing should propose next, assuming that all nodes are
  /// running. Moves in progress may defer further changes.
  public static List<CatalogChange.OfNodes> next(Catalog catalog) {
    return next(catalog, Silence.NONE);
  }

  public static List<CatalogChange.OfNodes> next(Catalog catalog, Silence silence) {
    boolean isSettled =
        catalog.members().stream().allMatch(member -> member.state() == Member.State.ACTIVE)
            && catalog.tables().values().stream().allMatch(Rebalancing::hasTargetReplicaCount)
            && silence.silent().isEmpty()
            && silence.away().isEmpty()
            && CrowdedPartition.find(catalog, silence).isEmpty()
            && catalog.tables().values().stream()
                .allMatch(table -> withoutHomeReplica(catalog, table).isEmpty());
    return isSettled ? List.of() : new Rebalancing(catalog, silence).find();
  }

  private static boolean hasTargetReplicaCount(Table table) {
    return table.spec().strategy().isOfSites()
        || table.partitions().stream()
            .allMatch(partition -> missing(table, partition) == 0 && !isAdding(partition));
  }

  /// Returns how many replicas a partition is missing; negative if it has too many.
  private static int missing(Table table, PartitionDescriptor partition) {
    return table.spec().replicaCount() - partition.replicas().size();
  }

  private static boolean isAdding(PartitionDescriptor partition) {
    Move move = partition.peers().move();
    return move != null && move.stage() == Move.Stage.ADDING;
  }

  private List<CatalogChange.OfNodes> find() {
    for (Table table : catalog.tables().values()) {
      table.partitions().forEach(partition -> count(table, partition));
    }
    catalog.partitions().values().forEach(this::cancelIfUnreachable);
    for (Table table : catalog.tables().values()) {
      table.partitions().forEach(partition -> reconsiderRemoval(table, partition));
      if (!hasTargetReplicaCount(table)) {
        table.partitions().forEach(partition -> resize(table, partition));
      }
    }
    for (Member member : catalog.members()) {
      if (!member.takesReplicas()) {
        leave(member);
      }
    }
    changes.addAll(UnstartedReplicas.plan(catalog, silence.silent()));
    CrowdedPartition.find(catalog, silence).forEach(this::spread);
    for (Table table : catalog.tables().values()) {
      withoutHomeReplica(catalog, table).forEach(partition -> moveHome(table, partition));
    }
    for (Member member : catalog.members()) {
      if (member.state() == Member.State.JOINING && !silence.silent().contains(member.id())) {
        join(member);
      }
    }
    return changes;
  }

  private void count(Table table, PartitionDescriptor partition) {
    Move move = partition.peers().move();
    List<NodeId> placed = new ArrayList<>(partition.replicas());
    if (move != null) {
      moving.add(partition.id());
      if (move.isArriving()) {
        if (move.stage() == Move.Stage.ADDING) {
          placed.add(move.to());
        } else {
          placed.set(placed.indexOf(move.from()), move.to());
        }
        receiving.add(new Receiver(move.to(), partition.isLeaderless()));
      }
    }
    placed.forEach(node -> add(table, node, 1));
    leaders.merge(placed.getFirst(), 1, Integer::sum);
  }

  private void add(Table table, NodeId node, int count) {
    replicas.merge(node, count, Integer::sum);
    replicasByTable
        .computeIfAbsent(table.id(), _ -> new TreeMap<>())
        .merge(node, count, Integer::sum);
  }

  private int replicas(NodeId node) {
    return replicas.getOrDefault(node, 0);
  }

  private int replicas(Table table, NodeId node) {
    return replicasByTable.getOrDefault(table.id(), Map.of()).getOrDefault(node, 0);
  }

  // Resizing: adds or removes replicas of tables whose replica count has changed.

  private void resize(Table table, PartitionDescriptor partition) {
    int shortfall = missing(table, partition);
    Move current = partition.peers().move();
    if (current != null) {
      // The table was altered again, so the resize in progress goes in the wrong direction.
      if (current.resizes() && current.isArriving() == shortfall <= 0) {
        cancelMove(partition);
      }
      return;
    }
    if (shortfall == 0) {
      return;
    }
    NodeId node = shortfall > 0 ? chooseNodeToAdd(partition) : chooseNodeToRemove(table, partition);
    if (node == null) {
      return;
    }
    moving.add(partition.id());
    add(table, node, Integer.signum(shortfall));
    if (shortfall > 0) {
      receiving.add(new Receiver(node, partition.isLeaderless()));
    }
    changes.add(new CatalogChange.ResizePartition(partition.id(), node));
  }

  /// Chooses the node for an additional replica of a partition. Returns null if the choice must
  /// wait: the best nodes are still receiving other replicas, or one of the partition's replicas is
  /// on a leaving node and has to move first.
  private @Nullable NodeId chooseNodeToAdd(PartitionDescriptor partition) {
    if (partition.replicas().stream().anyMatch(this::isLeaving)) {
      return null;
    }
    return best(
        partition,
        to -> !partition.replicas().contains(to.id()),
        to -> crowding(partition, null, to));
  }

  /// Cancels a move whose destination is down, so that another node can be chosen. A move is not
  /// canceled while a handoff node may have the only copy of a write; it resumes when the node
  /// returns.
  private void cancelIfUnreachable(PartitionDescriptor partition) {
    Move move = partition.peers().move();
    if (move != null
        && silence.away().contains(move.to())
        && switch (move.stage()) {
          case JOINING, ADDING -> true;
          case RETIRING, WITHDRAWING, LEAVING, REMOVING -> false;
        }) {
      cancelMove(partition);
    }
  }

  /// Cancels the removal of a running replica if another replica of the partition is down, so that
  /// the latter can be removed instead. The Raft group would reject a removal that leaves it
  /// without a running majority.
  private void reconsiderRemoval(Table table, PartitionDescriptor partition) {
    Move move = partition.peers().move();
    if (move != null
        && move.stage() == Move.Stage.REMOVING
        && missing(table, partition) <= 0
        && !isLost(catalog.member(move.guest()))
        && !silence.silent().contains(move.guest())
        && partition.replicas().stream().noneMatch(node -> isLost(catalog.member(node)))
        && partition.replicas().stream().anyMatch(node -> isDispensable(table, partition, node))) {
      cancelMove(partition);
    }
  }

  /// Returns whether a replica is down and should be removed before a running one.
  ///
  /// With asynchronous replication, a replica that is down may have the only copy of acknowledged
  /// writes, and its Raft group does not remove it until it returns. It is then chosen only if
  /// removing a running replica is impossible too, because that would leave no running majority.
  private boolean isDispensable(Table table, PartitionDescriptor partition, NodeId node) {
    int remaining = partition.replicas().size() - (partition.peers().move() == null ? 1 : 0);
    long down = partition.replicas().stream().filter(silence.silent()::contains).count();
    return silence.silent().contains(node)
        && !partition.isLeaderless()
        && (!table.spec().acknowledgement().canLose() || 2 * down >= remaining);
  }

  private void cancelMove(PartitionDescriptor partition) {
    changes.add(new CatalogChange.AdvanceMove(partition.id(), partition.stage(), true));
  }

  /// Chooses the replica to remove: one on a node that is lost, down or being drained, or else one
  /// in a site that has many, and of those not the preferred leader.
  private @Nullable NodeId chooseNodeToRemove(Table table, PartitionDescriptor partition) {
    NodeId first = partition.replicas().getFirst();
    return partition.replicas().stream()
        .min(
            Comparator.comparing((NodeId node) -> !isLost(catalog.member(node)))
                .thenComparing(node -> !isDispensable(table, partition, node))
                .thenComparing(node -> !isLeaving(node))
                .thenComparingInt(node -> crowding(partition, catalog.member(node), null))
                .thenComparing(node -> node.equals(first))
                .thenComparingInt(node -> -replicas(node))
                .thenComparing(Comparator.reverseOrder()))
        .orElse(null);
  }

  private boolean isLeaving(NodeId node) {
    Member member = catalog.member(node);
    return member == null || !member.takesReplicas();
  }

  // Leaving: moves replicas off nodes that are draining or lost.

  private void leave(Member member) {
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        Move move = partition.peers().move();
        if (move != null && isLost(member)) {
          unblockMove(partition, move, member.id());
        }
        if (moving.contains(partition.id())) {
          continue;
        }
        if (partition.replicas().contains(member.id())) {
          NodeId to = chooseDestination(table, partition, member);
          if (to != null) {
            move(table, partition, member, to);
          }
        } else if (partition.peers().fallbacks().contains(member.id())) {
          retire(partition, member);
        }
      }
    }
  }

  /// Keeps a replica move from waiting for a lost node. If that node is the source, the move
  /// continues without it. If it is the destination, the move is canceled. If it holds another
  /// leaderless replica of the partition, that replica is discarded now, and moves after the
  /// current move.
  private void unblockMove(PartitionDescriptor partition, Move move, NodeId lost) {
    if (move.resizes()) {
      unblockResize(partition, move, lost);
    } else if (move.from().equals(lost)) {
      if (!move.lost()) {
        changes.add(new CatalogChange.MoveReplica(partition.id(), lost, move.to(), true));
      }
    } else if (move.to().equals(lost) && isCancelable(move)) {
      cancelMove(partition);
    } else if (isAwaited(partition, lost)) {
      changes.add(
          new CatalogChange.RebuildReplica(partition.id(), lost, partition.originOf(lost), true));
    }
  }

  /// Keeps the addition or removal of a replica from waiting for a lost node. If a running replica
  /// is being removed, that is canceled so that the lost one can be removed instead.
  private void unblockResize(PartitionDescriptor partition, Move move, NodeId lost) {
    if (!move.guest().equals(lost)) {
      if (!move.isArriving() && partition.replicas().contains(lost)) {
        cancelMove(partition);
      }
    } else if (move.isArriving()) {
      cancelMove(partition);
    } else if (!move.lost()) {
      changes.add(new CatalogChange.ResizePartition(partition.id(), lost));
    }
  }

  private static boolean isAwaited(PartitionDescriptor partition, NodeId lost) {
    return partition.isLeaderless()
        && partition.replicas().contains(lost)
        && !partition.isRebuilding(lost);
  }

  /// Returns whether a replica move whose destination node is lost can be canceled at its current
  /// stage. That includes a move that was already canceled, and waits for the destination to hand
  /// back its writes (`WITHDRAWING`): canceling it again ends that wait.
  private static boolean isCancelable(Move move) {
    return switch (move.stage()) {
      case RETIRING, JOINING, WITHDRAWING, ADDING -> true;
      case LEAVING, REMOVING -> false;
    };
  }

  /// Removes a handoff node, which first hands the writes that only it has to a replica.
  private void retire(PartitionDescriptor partition, Member member) {
    moving.add(partition.id());
    changes.add(
        new CatalogChange.MoveReplica(
            partition.id(), member.id(), partition.replicas().getFirst(), isLost(member)));
  }

  /// Chooses the destination of a replica: the least loaded of the nodes that spread the partition
  /// best over the sites. Returns null while all of those are receiving other replicas.
  private @Nullable NodeId chooseDestination(
      Table table, PartitionDescriptor partition, Member from) {
    return best(
        partition,
        to -> mayReceive(table, partition, from, to),
        to -> crowding(partition, from, to));
  }

  /// Returns the eligible node that spreads the partition best over the sites and has the fewest
  /// replicas. Returns null if there is none, or if it is receiving another replica: waiting is
  /// better than choosing a worse site.
  private @Nullable NodeId best(
      PartitionDescriptor partition, Predicate<Member> isEligible, ToIntFunction<Member> crowding) {
    return catalog.replicaNodes().stream()
        .filter(to -> isEligible.test(to) && !silence.silent().contains(to.id()))
        .min(
            Comparator.comparingInt(crowding)
                .thenComparing(to -> isReceiving(to.id(), partition))
                .thenComparingInt(to -> replicas(to.id()))
                .thenComparing(Member::id))
        .map(Member::id)
        .filter(to -> !isReceiving(to, partition))
        .orElse(null);
  }

  private static boolean mayReceive(
      Table table, PartitionDescriptor partition, Member from, Member to) {
    return (table.spec().strategy() != StrategyKind.LOCAL
            || (TableState.of(table).isReplaced() && !from.takesReplicas()))
        && !partition.replicas().contains(to.id())
        && (!table.spec().strategy().isOfSites() || to.site().equals(from.site()));
  }

  /// Returns how unevenly the replicas would be spread over the sites: twice the sum of the squares
  /// of the counts per site, plus one if none would be in the table's home site. The home site thus
  /// only breaks ties, which is enough, because a site without a replica is always a best choice.
  ///
  /// @param from the node that would lose its replica, or null
  /// @param to the node that would receive one, or null
  private int crowding(PartitionDescriptor partition, @Nullable Member from, @Nullable Member to) {
    Map<String, Integer> counts = new TreeMap<>();
    for (NodeId node : partition.replicas()) {
      Member member = catalog.member(node);
      if (member == null || !member.equals(from)) {
        counts.merge(member == null ? "" : member.site(), 1, Integer::sum);
      }
    }
    if (to != null) {
      counts.merge(to.site(), 1, Integer::sum);
    }
    HomeSite home = homes.getOrDefault(partition.table(), HomeSite.NONE);
    return 2 * counts.values().stream().mapToInt(count -> count * count).sum()
        + (home.isSet() && !counts.containsKey(home.name()) ? 1 : 0);
  }

  private void move(Table table, PartitionDescriptor partition, Member from, NodeId to) {
    moving.add(partition.id());
    receiving.add(new Receiver(to, partition.isLeaderless()));
    add(table, from.id(), -1);
    add(table, to, 1);
    changes.add(new CatalogChange.MoveReplica(partition.id(), from.id(), to, isLost(from)));
  }

  private boolean isReceiving(NodeId node, PartitionDescriptor partition) {
    return receiving.contains(new Receiver(node, partition.isLeaderless()));
  }

  private static boolean isLost(@Nullable Member member) {
    return member == null || member.state() == Member.State.LOST;
  }

  private void spread(CrowdedPartition crowded) {
    PartitionDescriptor partition = crowded.partition();
    Member from =
        Collections.max(crowded.replicas(), Comparator.comparingInt(each -> replicas(each.id())));
    NodeId to =
        moving.contains(partition.id())
            ? null
            : chooseDestination(crowded.table(), partition, from);
    if (to != null
        && crowding(partition, from, catalog.member(to)) < crowding(partition, from, from)) {
      move(crowded.table(), partition, from, to);
    }
  }

  // Home sites: gives each partition a replica where its leader should be.

  private static List<PartitionDescriptor> withoutHomeReplica(Catalog catalog, Table table) {
    HomeSite home = HomeSite.of(table.spec(), catalog.members());
    return home.nodes().isEmpty() || TableState.of(table).isReplaced()
        ? List.of()
        : table.partitions().stream()
            .filter(partition -> partition.replicas().stream().noneMatch(home::contains))
            .toList();
  }

  /// Moves a running replica from the site that has the most to the home site. That site has none,
  /// so the partition tolerates at least the same site failures as before.
  private void moveHome(Table table, PartitionDescriptor partition) {
    List<Member> running =
        catalog.members().stream()
            .filter(each -> partition.replicas().contains(each.id()))
            .filter(each -> !isLost(each) && !silence.silent().contains(each.id()))
            .toList();
    if (moving.contains(partition.id())
        || silence.pinned().contains(partition.id())
        || missing(table, partition) != 0
        || 2 * running.size() <= partition.replicas().size()) {
      return;
    }
    Member from =
        Collections.min(
            running,
            Comparator.comparingInt((Member each) -> crowding(partition, each, null))
                .thenComparingInt(each -> -replicas(each.id())));
    HomeSite home = homes.getOrDefault(table.id(), HomeSite.NONE);
    NodeId to = best(partition, each -> home.contains(each.id()), _ -> 0);
    if (to != null) {
      move(table, partition, from, to);
    }
  }

  // Joining: moves replicas to new nodes until they have their share.

  /// A replica that could move to a joining node, and its current node.
  private record Candidate(Table table, PartitionDescriptor partition, Member from) {}

  private void join(Member to) {
    List<Candidate> candidates = new ArrayList<>();
    boolean mustWait = false;
    for (Member from : catalog.replicaNodes()) {
      if (replicas(from.id()) - replicas(to.id()) < 2) {
        continue;
      }
      for (Table table : catalog.tables().values()) {
        for (PartitionDescriptor partition : table.partitions()) {
          boolean fits =
              partition.replicas().contains(from.id())
                  && mayReceive(table, partition, from, to)
                  && !TableMigrations.restartsOnReplicaLoss(table)
                  && crowding(partition, from, to) <= crowding(partition, from, from);
          boolean isBusy = moving.contains(partition.id()) || isReceiving(to.id(), partition);
          mustWait |= fits && isBusy;
          if (fits && !isBusy) {
            candidates.add(new Candidate(table, partition, from));
          }
        }
      }
    }
    if (!candidates.isEmpty()) {
      Candidate best = candidates.stream().max(byNeed(to.id())).orElseThrow();
      move(best.table(), best.partition(), best.from(), to.id());
    } else if (!mustWait) {
      changes.add(new CatalogChange.MemberJoined(to.id()));
    }
  }

  /// Ranks the replicas that could move to a joining node. Those on the node with the most replicas
  /// come first, then those whose node has the largest surplus of that table's replicas, and then
  /// those whose move would even out the preferred leaders.
  private Comparator<Candidate> byNeed(NodeId to) {
    return Comparator.comparingInt((Candidate candidate) -> replicas(candidate.from().id()))
        .thenComparingInt(
            candidate ->
                replicas(candidate.table(), candidate.from().id())
                    - replicas(candidate.table(), to))
        .thenComparing(candidate -> leads(candidate) == hasMoreLeaders(candidate.from().id(), to))
        .thenComparing(candidate -> candidate.partition().id(), Comparator.reverseOrder());
  }

  private static boolean leads(Candidate candidate) {
    return candidate.partition().replicas().getFirst().equals(candidate.from().id());
  }

  private boolean hasMoreLeaders(NodeId from, NodeId to) {
    return leaders.getOrDefault(from, 0) - leaders.getOrDefault(to, 0) >= 2;
  }

  /// A partition that would lose its majority if one site failed, although the cluster has the
  /// nodes to avoid that. This affects tables from before release 0.6.0, or before the third site
  /// joined.
  ///
  /// @param replicas the replicas in that site
  private record CrowdedPartition(
      Table table, PartitionDescriptor partition, List<Member> replicas) {
    /// Returns the partitions that have too many replicas in one site, and can move one now.
    static List<CrowdedPartition> find(Catalog catalog, Silence silence) {
      List<CrowdedPartition> found = new ArrayList<>();
      for (Table table : catalog.tables().values()) {
        int count = table.spec().replicaCount();
        if (table.spec().strategy().isOfSites()
            || !SiteFailureTolerance.isAchievable(catalog, count)
            || TableMigrations.restartsOnReplicaLoss(table)) {
          continue;
        }
        for (PartitionDescriptor partition : table.partitions()) {
          List<Member> crowded = SiteFailureTolerance.crowded(catalog, partition.replicas());
          if (!crowded.isEmpty()
              && partition.replicas().size() == count
              && partition.peers().rebuilding().isEmpty()
              && !silence.pinned().contains(partition.id())
              && partition.participants().stream().noneMatch(silence.silent()::contains)) {
            found.add(new CrowdedPartition(table, partition, crowded));
          }
        }
      }
      return found;
    }
  }
}
