package dev.gamut.node.catalog;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Token;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.model.internal.SiteFailureTolerance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses the replicas of new partitions by consistent hashing with bounded load (Mirrokni et al.
/// 2018) over highest-random-weight order (Thaler and Ravishankar 1998). Adding or removing a node
/// thus affects few partitions, and no node exceeds its share by more than a quarter. The first
/// replica is the preferred leader. It is on the chosen node that is so far preferred for the
/// fewest partitions.
///
/// If every node has a site, replicas are spread over the sites as evenly as the load bound allows.
/// The preferred leader is in a site with the most replicas, so that its majority is as near as
/// possible. [SiteFailureTolerance] takes precedence over the load bound. A multi-leader table has
/// a full set of replicas in each site, so its share is computed over the site's nodes.
///
/// In a table with a [HomeSite], that site receives the preferred leader, and comes first among
/// sites with equally many replicas. Both take precedence over the load bound.
final class Placement {
  private static final double LOAD_MAX = 1.25;

  private final List<NodeId> nodes;
  private final int perSiteMax;
  private final HomeSite home;
  private final SortedMap<String, List<NodeId>> sites;
  private final Map<NodeId, String> siteOf = new TreeMap<>();
  private final Map<NodeId, Integer> replicas = new TreeMap<>();
  private final Map<NodeId, Integer> leaders = new TreeMap<>();

  /// How many of the new partitions each node of the home site is preferred to lead.
  private final Map<NodeId, Integer> led = new TreeMap<>();

  /// Prepares to choose the nodes for the new partitions of the table `placing`.
  Placement(Catalog catalog, TableSpec placing) {
    List<Member> members = members(catalog, placing);
    nodes = members.stream().map(Member::id).sorted().toList();
    sites = Member.sites(members);
    home = HomeSite.of(placing, members);
    int count = placing.replicaCount();
    perSiteMax =
        SiteFailureTolerance.isAchievable(catalog, count)
            ? SiteFailureTolerance.perSiteMax(count)
            : count;
    sites.values().forEach(Collections::sort);
    catalog.members().forEach(member -> siteOf.put(member.id(), member.site()));
    for (NodeId node : nodes) {
      replicas.put(node, 0);
      leaders.put(node, 0);
    }
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        partition.sites(table.spec()).forEach(this::count);
      }
    }
  }

  /// Returns the eligible nodes. Joining nodes are omitted if there are enough others: they may not
  /// be running yet, and receive their share by rebalancing when they are.
  private static List<Member> members(Catalog catalog, TableSpec table) {
    List<Member> all = catalog.replicaNodes();
    List<Member> active =
        all.stream().filter(member -> member.state() == Member.State.ACTIVE).toList();
    SortedMap<String, List<NodeId>> sites = Member.sites(active);
    boolean areEnough =
        table.strategy().isOfSites()
            ? sites.keySet().equals(Member.sites(all).keySet())
                && sites.values().stream().allMatch(site -> site.size() >= table.replicaCount())
            : active.size() >= table.replicaCount();
    return areEnough ? active : all;
  }

  /// Adds a partition's replicas and its preferred leader to the counts per node.
  ///
  /// @param placed the replicas of one group, preferred leader first
  private void count(List<NodeId> placed) {
    placed.forEach(node -> replicas.merge(node, 1, Integer::sum));
    leaders.merge(placed.getFirst(), 1, Integer::sum);
  }

  /// Chooses and counts the replicas of a new partition, preferred leader first. For a multi-leader
  /// table, returns those of each site in turn, ordered by site name.
  List<NodeId> place(PartitionId partition, TableSpec table) {
    List<NodeId> placed = new ArrayList<>();
    if (table.strategy().isOfSites()) {
      for (List<NodeId> site : sites.values()) {
        placed.addAll(leaderFirst(choose(partition, site, table.replicaCount()), site));
      }
    } else if (sites.size() > 1 && (!sites.containsKey("") || !home.nodes().isEmpty())) {
      placed.addAll(spread(partition, table.replicaCount()));
    } else {
      placed.addAll(leaderFirst(choose(partition, nodes, table.replicaCount()), nodes));
    }
    return List.copyOf(placed);
  }

  /// Places each replica in the site that has the fewest so far, and among those in the site with
  /// the least loaded nodes. Nodes that have reached the load bound are used last.
  private List<NodeId> spread(PartitionId partition, int replicaCount) {
    int bound = bound(nodes, replicaCount);
    List<List<NodeId>> bySite = new ArrayList<>(sites.values());
    bySite.sort(Comparator.comparingDouble(this::replicasPerNode));
    List<NodeId> order = new ArrayList<>();
    bySite.forEach(site -> order.addAll(ordered(partition, site)));
    List<NodeId> chosen = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    Comparator<NodeId> bySiteCount =
        Comparator.comparingInt(node -> counts.getOrDefault(siteOf(node), 0));
    Comparator<NodeId> byLoad =
        Comparator.comparingInt(node -> Math.max(bound - 1, replicaCountOf(node)));
    Comparator<NodeId> first =
        home.nodes().isEmpty()
            ? Comparator.comparing(
                    (NodeId node) -> counts.getOrDefault(siteOf(node), 0) >= perSiteMax)
                .thenComparing(byLoad)
                .thenComparing(bySiteCount)
            : bySiteCount
                .thenComparing(node -> !home.contains(node))
                .thenComparingInt(node -> home.contains(node) ? led.getOrDefault(node, 0) : 0)
                .thenComparing(byLoad);
    while (chosen.size() < replicaCount) {
      NodeId next = Collections.min(order, first);
      order.remove(next);
      chosen.add(next);
      counts.merge(siteOf(next), 1, Integer::sum);
    }
    if (!home.nodes().isEmpty()) {
      led.merge(chosen.getFirst(), 1, Integer::sum);
      count(chosen);
      return chosen;
    }
    Integer highestCount = Collections.max(counts.values());
    return leaderFirst(
        chosen,
        chosen.stream().filter(node -> highestCount.equals(counts.get(siteOf(node)))).toList());
  }

  private String siteOf(NodeId node) {
    return siteOf.getOrDefault(node, "");
  }

  private double replicasPerNode(List<NodeId> site) {
    return site.stream().mapToInt(this::replicaCountOf).average().orElse(0);
  }

  private int replicaCountOf(NodeId node) {
    return replicas.getOrDefault(node, 0);
  }

  /// Returns how many replicas each of these nodes may have after one more partition is placed on
  /// them.
  private int bound(List<NodeId> among, int replicaCount) {
    int total = among.stream().mapToInt(this::replicaCountOf).sum();
    double share = (double) (total + replicaCount) / among.size();
    return (int) Math.ceil(share * LOAD_MAX);
  }

  private static List<NodeId> ordered(PartitionId partition, List<NodeId> among) {
    return among.stream()
        .sorted(Comparator.comparingLong(node -> weight(partition, node)))
        .toList();
  }

  /// Chooses a partition's replicas among the given nodes.
  private List<NodeId> choose(PartitionId partition, List<NodeId> among, int replicaCount) {
    int bound = bound(among, replicaCount);
    List<NodeId> order = ordered(partition, among);
    List<NodeId> chosen = new ArrayList<>();
    for (NodeId node : order) {
      if (chosen.size() < replicaCount && replicaCountOf(node) < bound) {
        chosen.add(node);
      }
    }
    // If too few distinct nodes are below the load bound, use nodes that have reached it.
    for (NodeId node : order) {
      if (chosen.size() < replicaCount && !chosen.contains(node)) {
        chosen.add(node);
      }
    }
    return chosen;
  }

  /// Moves the preferred leader to the front, and counts the replicas as placed.
  ///
  /// @param leading the nodes that are eligible to lead
  private List<NodeId> leaderFirst(List<NodeId> chosen, List<NodeId> leading) {
    NodeId leader =
        chosen.stream()
            .filter(leading::contains)
            .min(Comparator.comparingInt(node -> leaders.getOrDefault(node, 0)))
            .orElseThrow();
    chosen.remove(leader);
    chosen.addFirst(leader);
    count(chosen);
    return chosen;
  }

  /// Chooses a partition's handoff nodes: the nodes without a replica that rank highest in the
  /// partition's hash order of nodes, at most as many as it has replicas.
  List<NodeId> fallbacks(PartitionId partition, List<NodeId> replicaNodes) {
    return ordered(partition, nodes).stream()
        .filter(node -> !replicaNodes.contains(node))
        .limit(replicaNodes.size())
        .toList();
  }

  private static long weight(PartitionId partition, NodeId node) {
    return Token.of(new ByteWriter(16).i64(partition.value()).i64(node.value()).take());
  }
}
