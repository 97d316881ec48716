package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a table is, in sums: a cluster may have thousands of partitions.
///
/// @param partitions each of them, for who wants to know more
/// @param byNode what each node has of it
/// @param troubles in short phrases; empty when it is well
record TableHealth(
    List<PartitionView> partitions, Map<NodeId, Share> byNode, List<String> troubles) {
  /// Less is usual under load.
  private static final long BEHIND_MILLIS_MIN = 1_000;

  /// What one node has of a table.
  static final class Share {
    private int leads;
    private int replicas;
    private int behind;
    private int missing;
    private int damaged;

    /// Those whose data is lost count as missing, as those that do not answer do.
    Map<String, Object> toMap() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("leads", leads);
      fields.put("replicas", replicas);
      fields.put("behind", behind);
      fields.put("missing", missing + damaged);
      return fields;
    }
  }

  static TableHealth of(Table table, ObservedCluster facts, List<SiteLag> sites) {
    List<PartitionView> partitions = PartitionView.of(table, facts.known());
    Map<NodeId, Share> byNode = new TreeMap<>();
    partitions.forEach(partition -> add(partition, byNode));
    return new TableHealth(partitions, byNode, troubles(table, partitions, byNode, facts, sites));
  }

  private static void add(PartitionView partition, Map<NodeId, Share> byNode) {
    for (Map.Entry<NodeId, NodeStatus.@Nullable ReplicaStatus> each :
        partition.replicas().entrySet()) {
      NodeId node = each.getKey();
      Share share = byNode.computeIfAbsent(node, _ -> new Share());
      share.replicas++;
      if (each.getValue() == null) {
        share.missing++;
      } else if (PartitionView.isDamaged(each.getValue())) {
        share.damaged++;
      } else if (isBehind(node, partition.replicas().values())) {
        share.behind++;
      }
      if (node.equals(partition.leader())) {
        share.leads++;
      }
    }
  }

  /// Whether another replica has had for a while what this one lacks.
  static boolean isBehind(NodeId node, Collection<NodeStatus.@Nullable ReplicaStatus> replicas) {
    for (NodeStatus.@Nullable ReplicaStatus replica : replicas) {
      if (replica != null) {
        for (NodeStatus.PeerStatus peer : replica.peers()) {
          if (peer.node().equals(node)
              && peer.lacks() > 0
              && peer.behindMillis() >= BEHIND_MILLIS_MIN) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static List<String> troubles(
      Table table,
      List<PartitionView> partitions,
      Map<NodeId, Share> byNode,
      ObservedCluster facts,
      List<SiteLag> sites) {
    List<String> troubles = new ArrayList<>();
    int count = partitions.size();
    long leaderless = partitions.stream().filter(PartitionView::lacksLeader).count();
    if (leaderless > 0) {
      troubles.add("no leader for " + ofAll(leaderless, count));
    }
    long unreached = partitions.stream().filter(each -> each.reached() != null).count();
    if (unreached > 0) {
      troubles.add(
          Text.format(
              "%s %s fewer replicas than the table requires for a write",
              ofAll(unreached, count), unreached == 1 ? "reaches" : "reach"));
    }
    byNode.forEach(
        (node, share) -> {
          if (share.missing > 0) {
            troubles.add(
                ofAll(share.missing, count)
                    + (share.missing == 1 ? " is missing " : " are missing ")
                    + node);
          }
          if (share.damaged > 0) {
            troubles.add(node + " has lost its data of " + ofAll(share.damaged, count));
          }
          if (share.behind > 0 && sites.isEmpty()) {
            troubles.add(node + " is behind in " + ofAll(share.behind, count));
          }
        });
    longest(sites).forEach((site, millis) -> troubles.add(behind(site, millis)));
    AwayLeaders.of(table, facts).forEach(away -> troubles.add(away.toText()));
    DegradationView degradation = DegradationView.of(table, facts.members());
    if (degradation.isOn()) {
      troubles.add(
          Text.format(
              "in degraded mode on %s, as configured: %s",
              degradation.where(), degradation.declared()));
    }
    return troubles;
  }

  /// `3 of 8 partitions`.
  private static String ofAll(long some, int all) {
    return some + " of " + Text.count(all, "partition");
  }

  /// How long each site has been behind another one at most.
  private static Map<String, Long> longest(List<SiteLag> sites) {
    Map<String, Long> longest = new TreeMap<>();
    for (SiteLag lag : sites) {
      if (lag.writes() > 0 && lag.millis() >= BEHIND_MILLIS_MIN) {
        longest.merge(lag.site(), lag.millis(), Math::max);
      }
    }
    return longest;
  }

  private static String behind(String site, long millis) {
    return Text.format("%s is %,.1f s behind", site, millis / 1e3);
  }
}
