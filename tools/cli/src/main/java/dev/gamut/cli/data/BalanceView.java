package dev.gamut.cli.data;

import dev.gamut.admin.PartitionView;
import dev.gamut.admin.PartitionView.Backlog;
import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.Table;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Shows how evenly replicas and requests are spread over the nodes, and which replicas are moving.
public record BalanceView(List<Share> nodes, List<Transit> moves) {
  private static final String ROW = "%-4s  %-8s  %8s  %7s  %7s  %7s  %9s  %10s";

  /// What one node has of all.
  ///
  /// @param leaders partitions that it leads, of those that have a leader
  /// @param share of all replicas, from 0 to 1
  /// @param idealShare what it would have if all that may have replicas had as many
  /// @param dataBytes that its stores take; null for a node that does not say it
  /// @param requests about tables that it answered in each second; null if it is not known
  record Share(
      Member member,
      int replicas,
      int leaders,
      double share,
      double idealShare,
      @Nullable Long dataBytes,
      @Nullable Double requests) {
    String toText() {
      return Text.format(
          ROW,
          member.id(),
          member.state().label(),
          replicas,
          percent(share),
          percent(idealShare),
          leaders,
          dataBytes == null ? "-" : Text.size(dataBytes),
          requests == null ? "-" : Text.format("%,.0f", requests));
    }

    private static String percent(double share) {
      return Text.format("%.1f %%", 100 * share);
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "node",
          member.id().toString(),
          "membership",
          member.state().label(),
          "replicas",
          replicas,
          "share",
          share,
          "idealShare",
          idealShare,
          "leaders",
          leaders,
          "dataBytes",
          dataBytes == null ? JsonFields.NONE : dataBytes,
          "requestsPerSecond",
          requests == null ? JsonFields.NONE : requests);
    }
  }

  /// A replica on its way.
  ///
  /// @param behind what the node that it goes to lacks of the leader's log; null when it has all,
  ///   or nobody leads
  record Transit(PartitionView partition, String table, Move move, @Nullable Backlog behind) {
    String toText() {
      return Text.format(
          "  %s of %s: %s%s%s",
          partition.descriptor().id(),
          table,
          move.toText(),
          move.lost() ? "; " + move.from() + " is lost" : "",
          behind == null ? "" : ", " + behind.toText());
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "partition", partition.descriptor().id().value(),
          "table", table,
          "from", move.from().toString(),
          "to", move.to().toString(),
          "stage", move.stage().label(),
          "lost", move.lost(),
          "lacks", behind == null ? JsonFields.NONE : behind.writes(),
          "lacksBytes", behind == null ? JsonFields.NONE : behind.bytes());
    }
  }

  /// @param before what the nodes said a moment ago: how many requests they answered since is the
  ///   difference
  public static BalanceView of(
      Catalog catalog, List<Reply.MemberStatus> before, List<Reply.MemberStatus> now) {
    PartitionView.Known known = PartitionView.known(now);
    Map<NodeId, Integer> replicas = new TreeMap<>();
    Map<NodeId, Integer> leaders = new TreeMap<>();
    List<Transit> moves = new ArrayList<>();
    for (Table table : catalog.tables().values()) {
      for (PartitionView partition : PartitionView.of(table, known)) {
        partition.descriptor().replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
        if (partition.leader() != null) {
          leaders.merge(partition.leader(), 1, Integer::sum);
        }
        Move move = partition.descriptor().peers().move();
        if (move != null) {
          Backlog behind = partition.backlogs().get(move.to());
          moves.add(new Transit(partition, table.name(), move, behind));
        }
      }
    }
    Map<NodeId, NodeStatus> earlier = PartitionView.known(before).nodes();
    double all = Math.max(1, replicas.values().stream().mapToInt(count -> count).sum());
    double ideal = 1.0 / Math.max(1, catalog.replicaNodes().size());
    List<Share> nodes = new ArrayList<>();
    for (Member member : catalog.members()) {
      NodeId id = member.id();
      NodeStatus status = known.nodes().get(id);
      int count = replicas.getOrDefault(id, 0);
      nodes.add(
          new Share(
              member,
              count,
              leaders.getOrDefault(id, 0),
              count / all,
              member.takesReplicas() ? ideal : 0,
              status == null ? null : NodeReport.of(status).dataBytes(),
              requests(earlier.get(id), status)));
    }
    return new BalanceView(nodes, moves);
  }

  /// By the node's own clock. A node that was restarted in between counts from 0 again.
  private static @Nullable Double requests(@Nullable NodeStatus before, @Nullable NodeStatus now) {
    if (before == null || now == null) {
      return null;
    }
    Long first = NodeReport.of(before).requestsAnswered();
    Long last = NodeReport.of(now).requestsAnswered();
    long millis = now.uptimeMillis() - before.uptimeMillis();
    return first == null || last == null || millis <= 0 ? null : 1_000.0 * (last - first) / millis;
  }

  public List<String> toLines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        Text.format(
            ROW, "node", "state", "replicas", "share", "ideal", "leaders", "data", "requests/s"));
    nodes.forEach(node -> lines.add(node.toText()));
    lines.add(moves.isEmpty() ? "no replicas are moving" : moving());
    moves.forEach(move -> lines.add(move.toText()));
    return lines;
  }

  private String moving() {
    return Text.count(moves.size(), "replica")
        + (moves.size() == 1 ? " is moving:" : " are moving:");
  }

  public Map<String, Object> toMap() {
    return JsonFields.of(
        "nodes", nodes.stream().map(Share::toMap).toList(),
        "moves", moves.stream().map(Transit::toMap).toList());
  }
}
