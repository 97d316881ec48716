package dev.gamut.admin;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.LossRanges;
import dev.gamut.client.core.Reply;
import dev.gamut.model.LossReports;
import dev.gamut.model.Move;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Combines a partition's catalog entry with the status that its replicas report.
///
/// @param index among the partitions of its table
/// @param leader null when no node that answers leads it
/// @param replicas in the catalog's order, preferred leader first; null for one that did not answer
/// @param backlogs what others lack of the leader's log
/// @param reached how many replicas the leader reaches, if the table wants more for a write
/// @param lossRanges what former leaders may have acknowledged and nobody else has
public record PartitionView(
    PartitionDescriptor descriptor,
    Table table,
    int index,
    @Nullable NodeId leader,
    Map<NodeId, NodeStatus.@Nullable ReplicaStatus> replicas,
    Map<NodeId, Backlog> backlogs,
    @Nullable Long reached,
    List<LossRange> lossRanges) {

  /// What the nodes said, and what of it is about their replicas, by partition.
  ///
  /// @param lossRanges what each node knows of lost writes
  public record Known(
      Map<NodeId, NodeStatus> nodes,
      Map<PartitionId, Map<NodeId, NodeStatus.ReplicaStatus>> replicas,
      LossRanges lossRanges) {}

  /// Sorts what the nodes said, once for all tables that are shown.
  public static Known known(List<Reply.MemberStatus> told) {
    Map<NodeId, NodeStatus> nodes = new TreeMap<>();
    Map<PartitionId, Map<NodeId, NodeStatus.ReplicaStatus>> known = new HashMap<>();

    for (Reply.MemberStatus member : told) {
      NodeStatus status = member.status();
      if (status != null) {
        nodes.put(status.node(), status);

        for (NodeStatus.ReplicaStatus replica : status.replicas()) {
          known
              .computeIfAbsent(replica.partition(), _ -> new TreeMap<>())
              .put(status.node(), replica);
        }
      }
    }
    return new Known(nodes, known, new LossRanges(told));
  }

  /// The partitions of a table, in their order.
  public static List<PartitionView> of(Table table, Known known) {
    List<PartitionView> views = new ArrayList<>();
    for (int i = 0; i < table.partitions().size(); i++) {
      PartitionDescriptor descriptor = table.partitions().get(i);
      Map<NodeId, NodeStatus.ReplicaStatus> replicas =
          known.replicas().getOrDefault(descriptor.id(), Map.of());
      Map<NodeId, NodeStatus.@Nullable ReplicaStatus> each = new LinkedHashMap<>();
      descriptor.replicas().forEach(node -> each.put(node, replicas.get(node)));
      NodeId leader = leader(replicas);
      NodeStatus ofLeader = leader == null ? null : known.nodes().get(leader);
      views.add(
          new PartitionView(
              descriptor,
              table,
              i,
              leader,
              each,
              ofLeader == null ? Map.of() : Backlog.of(ofLeader, replicas.get(leader)),
              ofLeader == null || table.spec().strategy() != StrategyKind.SINGLE_LEADER
                  ? null
                  : NodeReport.of(ofLeader).tooFewReached(descriptor.id()),
              known.lossRanges().of(descriptor.id())));
    }
    return views;
  }

  /// The newest leader: one that was deposed may not know it yet.
  private static @Nullable NodeId leader(Map<NodeId, NodeStatus.ReplicaStatus> known) {
    NodeId leader = null;
    long term = -1;
    for (Map.Entry<NodeId, NodeStatus.ReplicaStatus> entry : known.entrySet()) {
      NodeStatus.ReplicaStatus replica = entry.getValue();
      boolean leads = replica.role().equals("leader") || replica.role().equals("alone");
      if (leads && replica.term() > term) {
        leader = entry.getKey();
        term = replica.term();
      }
    }
    return leader;
  }

  /// Where a partition begins, in words: a range table's at the key that it was split at, others at
  /// a token. Null for the start, and for the end of the last one.
  private static @Nullable String place(Table table, int index) {
    if (index == 0 || index == table.partitions().size()) {
      return null;
    }
    return table.spec().partitionBy() == PartitionBy.RANGE
        ? TableText.text(table.spec().splitAt().get(index - 1))
        : "#" + table.partitions().get(index).from().toHex().substring(0, 4);
  }

  /// How many committed entries a replica has yet to apply, as far as the nodes that answer know;
  /// of a leaderless table, how many writes fewer it has seen than the replica that has seen most.
  /// Null for one that did not answer.
  public @Nullable Long lag(NodeId node) {
    NodeStatus.ReplicaStatus own = replicas.get(node);
    if (own == null) {
      return null;
    }
    long committed = 0;
    for (NodeStatus.ReplicaStatus replica : replicas.values()) {
      committed = Math.max(committed, replica == null ? 0 : replica.committed());
    }
    return Math.max(0, committed - own.applied());
  }

  /// Whether a node has lost what it had of a partition.
  public static boolean isDamaged(NodeStatus.@Nullable ReplicaStatus replica) {
    return replica != null && replica.role().equals("damaged");
  }

  /// Returns whether any replica reports the given role.
  boolean hasRole(String role) {
    return replicas.keySet().stream().anyMatch(node -> hasRole(node, role));
  }

  private boolean hasRole(NodeId node, String role) {
    NodeStatus.ReplicaStatus replica = replicas.get(node);
    return replica != null && replica.role().equals(role);
  }

  /// Whether a node has lost what it had of this.
  public boolean isDamaged() {
    return replicas.values().stream().anyMatch(PartitionView::isDamaged);
  }

  /// Whether writes wait for an election.
  public boolean lacksLeader() {
    return leader == null && !isLeaderless();
  }

  private boolean isLeaderless() {
    return !descriptor.peers().origins().isEmpty();
  }

  public String toText() {
    List<String> each = new ArrayList<>();
    for (NodeId node : replicas.keySet()) {
      each.add(node + state(node));
    }
    return Text.format(
        "  %-5s %-36s %-9s  replicas %s%s%s",
        "p" + descriptor.id().value(),
        Text.visible(range()),
        isLeaderless()
            ? table.spec().strategy().label()
            : leader == null ? "no leader" : "leader " + leader + term(),
        String.join(", ", each),
        moving(),
        notes());
  }

  /// Which keys it has, in words: `the start to m`.
  String range() {
    String from = place(table, index);
    String to = place(table, index + 1);
    return (from == null ? "the start" : from) + " to " + (to == null ? "the end" : to);
  }

  /// Each leadership has a term of its own, and what an older one says is refused.
  private String term() {
    NodeStatus.ReplicaStatus of = leader == null ? null : replicas.get(leader);
    return of == null || of.term() == 0 ? "" : " in term " + of.term();
  }

  private String notes() {
    List<String> notes = new ArrayList<>();
    if (reached != null) {
      notes.add(
          Text.format(
              "only %d of %d replicas are reachable, fewer than the table requires for a write",
              reached, replicas.size()));
    }
    lossRanges.stream()
        .filter(range -> !range.isGone())
        .forEach(range -> notes.add(LossRanges.text(range)));
    return String.join("", notes.stream().map(note -> "\n        " + note).toList());
  }

  private String state(NodeId node) {
    Long behind = lag(node);
    Backlog backlog = backlogs.get(node);
    if (behind == null) {
      return " does not respond" + (backlog == null ? "" : " and is " + backlog.toText());
    }
    if (isDamaged(replicas.get(node))) {
      return " has lost its data";
    }
    if (hasRole(node, ImpairedReplicas.SUSPECT)) {
      return " is catching up after journal damage";
    }
    if (backlog != null) {
      return " " + backlog.toText();
    }
    return behind == 0 ? "" : Text.format(" %,d behind", behind);
  }

  /// Whether it changes who has it.
  public boolean isMoving() {
    return descriptor.peers().move() != null || !descriptor.peers().rebuilding().isEmpty();
  }

  private String moving() {
    Move move = descriptor.peers().move();
    if (move == null) {
      return rebuilding();
    }
    return rebuilding() + ", " + move.toText();
  }

  private String rebuilding() {
    List<NodeId> nodes = descriptor.peers().rebuilding();
    return nodes.isEmpty() ? "" : ", rebuilding " + nodes;
  }

  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("partition", descriptor.id().value());
    fields.put("epoch", NameGeneration.partitionEpoch(descriptor.epoch()));
    fields.put("from", place(table, index));
    fields.put("to", place(table, index + 1));
    fields.put("leader", leader == null ? null : leader.toString());
    List<Map<String, Object>> each = new ArrayList<>();
    replicas.forEach((node, replica) -> each.add(toMap(node, replica)));
    fields.put("replicas", each);
    if (reached != null) {
      fields.put("reached", reached);
    }
    if (!lossRanges.isEmpty()) {
      fields.put("mayBeLost", lossRanges.stream().map(LossRanges::toMap).toList());
    }
    Move move = descriptor.peers().move();
    if (move != null) {
      fields.put(
          "move",
          JsonFields.of(
              "from", move.from().toString(),
              "to", move.to().toString(),
              "stage", move.stage().label(),
              "lost", move.lost()));
    }
    return fields;
  }

  /// The manual's word for a role. Programs go by `home` and `fallback`, which are older words.
  private static String roleName(String role) {
    return switch (role) {
      case "home" -> "replica";
      case "fallback" -> "handoff";
      default -> role;
    };
  }

  private Map<String, Object> toMap(NodeId node, NodeStatus.@Nullable ReplicaStatus replica) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", node.toString());
    if (replica != null) {
      fields.put("role", replica.role());
      fields.put("roleName", roleName(replica.role()));
      fields.put("term", replica.term());
      fields.put("applied", replica.applied());
      fields.put("committed", replica.committed());
      fields.put("lag", lag(node));
    }
    Backlog backlog = backlogs.get(node);
    if (backlog != null) {
      fields.put("lacks", backlog.writes());
      fields.put("lacksBytes", backlog.bytes());
      fields.put("behindMillis", backlog.millis());
    }
    return fields;
  }

  /// What a replica lacks of the log of its leader, as that one says.
  ///
  /// @param millis for how long the first write of it has been missing
  public record Backlog(long writes, long bytes, long millis) {
    static Map<NodeId, Backlog> of(NodeStatus leader, NodeStatus.@Nullable ReplicaStatus replica) {
      Map<NodeId, Backlog> found = new TreeMap<>();
      if (replica != null && replica.role().equals("leader")) {
        for (NodeStatus.PeerStatus peer : replica.peers()) {
          long bytes = NodeReport.of(leader).backlogBytes(replica.partition(), peer.node());
          found.put(peer.node(), new Backlog(peer.lacks(), bytes, peer.behindMillis()));
        }
      }
      return found;
    }

    public String toText() {
      return Text.format("%,d behind (%s, %s)", writes, Text.size(bytes), time());
    }

    private String time() {
      return millis < 1_000 ? millis + " ms" : Text.format("%,.1f s", millis / 1_000.0);
    }
  }

  /// Returns the former leaders of a table that have yet to report what they had acknowledged.
  public static List<NodeId> unreportedLeaders(Table table, List<Reply.MemberStatus> members) {
    return table.spec().acknowledgement().canLose()
        ? LossRanges.byNode(table, members).stream()
            .filter(range -> !range.isGone())
            .map(LossRange::node)
            .filter(
                node ->
                    members.stream().anyMatch(each -> LossReports.canReport(each.member(), node)))
            .toList()
        : List.of();
  }
}
