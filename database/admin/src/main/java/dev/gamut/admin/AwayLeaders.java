package dev.gamut.admin;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The partitions of a table whose leaders are outside its home site for the same reason.
///
/// @param cause why, such as `n1 does not respond`
/// @param leaders the leader of each of those partitions
public record AwayLeaders(Table table, String cause, SortedMap<PartitionId, NodeId> leaders) {
  /// Returns a table's leaders that are away from home, grouped by cause.
  public static List<AwayLeaders> of(Table table, ObservedCluster facts) {
    Catalog catalog = facts.catalog();
    HomeSite home = catalog == null ? HomeSite.NONE : HomeSite.of(table.spec(), catalog.members());
    if (catalog == null || !home.isSet()) {
      return List.of();
    }
    Map<String, SortedMap<PartitionId, NodeId>> byCause = new TreeMap<>();
    for (PartitionView partition : PartitionView.of(table, facts.known())) {
      NodeId leader = partition.leader();
      if (leader != null && !home.contains(leader)) {
        byCause
            .computeIfAbsent(cause(partition, leader, home, catalog, facts), _ -> new TreeMap<>())
            .put(partition.descriptor().id(), leader);
      }
    }
    return byCause.entrySet().stream()
        .map(each -> new AwayLeaders(table, each.getKey(), each.getValue()))
        .toList();
  }

  private static String cause(
      PartitionView partition,
      NodeId leader,
      HomeSite home,
      Catalog catalog,
      ObservedCluster facts) {
    NodeStatus status = facts.status(leader);
    NodeReport report = status == null ? null : NodeReport.of(status);
    if (report != null && report.isChosenLeader(partition.descriptor().id())) {
      return leader + " was chosen with `gamut failover`; fail over to the home site to undo that";
    }
    List<NodeId> replicas =
        partition.descriptor().replicas().stream().filter(home::contains).toList();
    if (replicas.isEmpty()) {
      List<NodeId> usable =
          catalog.replicaNodes().stream().map(Member::id).filter(home::contains).toList();
      if (usable.isEmpty()) {
        return home.nodes().isEmpty() ? "the site has no nodes" : "the site's nodes are leaving";
      }
      return usable.stream().allMatch(node -> facts.status(node) == null)
          ? "no node of the site responds"
          : "a replica has yet to move there";
    }
    List<String> obstacles = new ArrayList<>();
    for (NodeId node : replicas) {
      String obstacle =
          report != null && facts.status(node) != null && report.isLinkDown(node)
              ? "has no connection to " + leader
              : obstacle(partition, node, facts.status(node));
      if (obstacle == null) {
        return "waiting until " + node + " has been stable long enough to take over";
      }
      obstacles.add(node + " " + obstacle);
    }
    return String.join(" and ", obstacles);
  }

  /// Returns what keeps a replica from leading, or null if its status shows nothing.
  private static @Nullable String obstacle(
      PartitionView partition, NodeId node, @Nullable NodeStatus status) {
    if (status == null) {
      return "does not respond";
    }
    if (!status.mode().equals("serving")) {
      return "is " + status.mode();
    }
    NodeStatus.ReplicaStatus replica = partition.replicas().get(node);
    return replica == null
            || PartitionView.isDamaged(replica)
            || TableHealth.isBehind(node, partition.replicas().values())
        ? "is catching up"
        : null;
  }

  /// Returns a line such as `3 of 8 leaders are away from home site eu: n1 does not respond`.
  public String toText() {
    return Text.format(
        "%d of %s %s away from home site %s: %s",
        leaders.size(),
        Text.count(table.partitions().size(), "leader"),
        leaders.size() == 1 ? "is" : "are",
        String.valueOf(TableOptions.HOME.of(table.spec())),
        cause);
  }

  /// Adds `awayFromHome` to the JSON fields of a table, unless all its leaders are at home.
  public static void put(Table table, ObservedCluster facts, Map<String, Object> fields) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (AwayLeaders group : of(table, facts)) {
      group.leaders.forEach(
          (partition, leader) ->
              all.add(
                  JsonFields.of(
                      "partition", partition.value(),
                      "leader", leader.toString(),
                      "cause", group.cause)));
    }
    if (!all.isEmpty()) {
      fields.put("awayFromHome", all);
    }
  }
}
