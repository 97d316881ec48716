package dev.gamut.client.core;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects from the nodes' status reports the *loss ranges* of each partition: the periods whose
/// acknowledged writes a failover of an asynchronously replicated table may have lost.
public final class LossRanges {
  private final Map<PartitionId, List<LossRange>> byPartition = new HashMap<>();

  /// For each partition, uses the report of the node that has applied most of its log.
  public LossRanges(List<Reply.MemberStatus> members) {
    Map<PartitionId, Long> applied = new HashMap<>();
    for (Reply.MemberStatus member : members) {
      NodeStatus status = member.status();
      if (status == null) {
        continue;
      }
      List<LossRange> ranges = LossRange.of(status);
      for (NodeStatus.ReplicaStatus replica : status.replicas()) {
        PartitionId id = replica.partition();
        if (replica.applied() > applied.getOrDefault(id, -1L)) {
          applied.put(id, replica.applied());
          byPartition.put(id, ranges.stream().filter(each -> each.partition().equals(id)).toList());
        }
      }
    }
  }

  public List<LossRange> of(PartitionId partition) {
    return byPartition.getOrDefault(partition, List.of());
  }

  /// Returns the widest loss range of each node across a table's partitions.
  public static List<LossRange> byNode(Table table, List<Reply.MemberStatus> members) {
    return byNode(List.of(table), members);
  }

  /// Returns the widest loss range of each node across the partitions of several tables.
  public static List<LossRange> byNode(List<Table> tables, List<Reply.MemberStatus> members) {
    LossRanges known = new LossRanges(members);
    Map<String, LossRange> widest = new TreeMap<>();
    for (PartitionDescriptor partition :
        tables.stream().flatMap(table -> table.partitions().stream()).toList()) {
      for (LossRange range : known.of(partition.id())) {
        widest.merge(
            range.node() + (range.isGone() ? " gone" : ""),
            range,
            (one, other) -> one.afterMillis() <= other.afterMillis() ? one : other);
      }
    }
    return List.copyOf(widest.values());
  }

  /// Returns a list of lost writes that also names, as unresponsive, the tables' nodes whose status
  /// is missing. Only they may know of a loss range, so the result may be incomplete.
  ///
  /// @param key the key whose lost writes were listed, or null for all keys
  public static Reply.Conflicts withUnresponsive(
      Reply.Conflicts listed,
      List<Table> tables,
      @Nullable Key key,
      List<Reply.MemberStatus> members) {
    Set<NodeId> replicas = new HashSet<>();
    for (Table table : tables) {
      for (PartitionDescriptor partition : table.partitions()) {
        if (key == null || partition.holds(key.encodedKey(table.spec().partitionBy()))) {
          replicas.addAll(partition.participants());
        }
      }
    }
    Map<NodeId, Reply.Silence> silent = new TreeMap<>();
    listed.silent().forEach(each -> silent.put(each.node(), each));
    for (Reply.MemberStatus each : members) {
      NodeId node = each.member().id();
      if (each.status() == null && replicas.contains(node)) {
        silent.putIfAbsent(node, new Reply.Silence(node, each.trouble()));
      }
    }
    return new Reply.Conflicts(
        listed.conflicts(), List.copyOf(silent.values()), listed.shortages());
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  public static String text(LossRange range) {
    String after = time(range.afterMillis());
    return range.isGone()
        ? Text.format(
            "%s lost its disk: any writes that only it had acknowledged after %s are lost",
            range.node(), after)
        : Text.format(
            "%s has not returned: writes that it acknowledged as leader after %s may be lost",
            range.node(), after);
  }

  public static Map<String, Object> toMap(LossRange range) {
    return JsonFields.of(
        "node", range.node().toString(),
        "after", time(range.afterMillis()),
        "until", time(range.untilMillis()),
        "gone", range.isGone());
  }
}
