package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.model.Table;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.NodeLoadMetrics.PartitionLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The request load of a partition, summed over its replicas.
///
/// @param perSecond in the last whole second
/// @param reads of these, estimated by what was asked in the last ten; the others are writes
/// @param appendedPercent see [PartitionLoad]; of several nodes the greatest
/// @param unattributedPercent the share of its load without a known key: queries, scans from the
///   start, keys that were not retained, and keys that the caller may not see
/// @param areKeysKnown whether any key was noted that the caller may see
/// @param busyPercent how busy its leader is; without one, its busiest replica
record HotPartition(
    PartitionView view,
    long perSecond,
    long reads,
    long writes,
    long appendedPercent,
    long busyPercent,
    long unattributedPercent,
    boolean areKeysKnown,
    List<HotKey> keys) {
  /// Fewer requests a second are no trouble for any node that has little else to do.
  private static final long PER_SECOND_MANY = 1_000;

  private static final long PER_SECOND_FEW = 100;
  private static final long BUSY_PERCENT = 50;

  HotPartition {
    keys = List.copyOf(keys);
  }

  /// The partitions of a table that were asked for anything.
  static List<HotPartition> of(Table table, ObservedCluster facts) {
    Map<NodeId, NodeStatus> nodes = facts.known().nodes();
    List<List<KeyLoad>> keys = new ArrayList<>();
    table.partitions().forEach(_ -> keys.add(new ArrayList<>()));
    for (KeyLoad load : KeyLoad.of(nodes.values(), table)) {
      keys.get(table.indexOf(load.key().encodedKey(table.spec().partitionBy()))).add(load);
    }
    List<HotPartition> busy = new ArrayList<>();
    for (PartitionView view : PartitionView.of(table, facts.known())) {
      HotPartition partition = of(view, nodes, keys.get(view.index()));
      if (partition.perSecond > 0) {
        busy.add(partition);
      }
    }
    return busy;
  }

  private static HotPartition of(
      PartitionView view, Map<NodeId, NodeStatus> nodes, List<KeyLoad> keys) {
    long perSecond = 0;
    long reads = 0;
    long writes = 0;
    long appended = 0;
    long busy = 0;
    for (NodeStatus node : nodes.values()) {
      PartitionLoad load = PartitionLoad.of(node, view.descriptor().id());
      perSecond += NodeReport.of(node).requestsPerSecond(view.descriptor().id());
      reads += load.readsPerSecond();
      writes += load.writesPerSecond();
      appended = Math.max(appended, load.appendedPercent());
      boolean counts =
          view.leader() == null
              ? view.descriptor().replicas().contains(node.node())
              : view.leader().equals(node.node());
      if (counts) {
        busy = Math.max(busy, NodeReport.of(node).loopBusyPercent());
      }
    }
    long readsNow = perSecond * reads / Math.max(1, reads + writes);
    long ofKeys = keys.stream().mapToLong(KeyLoad::perSecond).sum();
    long sampled = Math.max(reads + writes, ofKeys);
    return new HotPartition(
        view,
        perSecond,
        readsNow,
        perSecond - readsNow,
        appended,
        busy,
        100 * (sampled - ofKeys) / Math.max(1, sampled),
        !keys.isEmpty(),
        HotKey.of(keys, sampled, perSecond));
  }

  Table table() {
    return view.table();
  }

  /// Whether it has so much to do that less would help.
  boolean isHot() {
    return perSecond >= PER_SECOND_MANY
        || (perSecond >= PER_SECOND_FEW && busyPercent >= BUSY_PERCENT);
  }

  /// With the range of its keys and its leader.
  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("table", table().name());
    fields.putAll(view.toMap());
    fields.keySet().retainAll(List.of("table", "partition", "from", "to", "leader"));
    fields.put("perSecond", perSecond);
    fields.put("readsPerSecond", reads);
    fields.put("writesPerSecond", writes);
    fields.put("unattributedPercent", unattributedPercent);
    return fields;
  }
}
