package dev.gamut.client.core.call;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The partitions that one attempt of a [SnapshotRun] involves, and the state of their nodes.
final class SnapshotPlan {
  final Catalog catalog;

  /// The partitions of the requested tables, in which the snapshot opens views.
  final List<Partition> viewed = new ArrayList<>();

  /// The partitions that may coordinate a transaction that involves a requested table, which are
  /// those of all transactional tables. Empty if no requested table is transactional.
  final List<Partition> homes = new ArrayList<>();

  private final Map<NodeId, NodeStatus> statuses = new TreeMap<>();
  private boolean hasStatuses;

  record Partition(Table table, PartitionDescriptor descriptor) {
    PartitionId id() {
      return descriptor.id();
    }

    boolean isTransactional() {
      return SnapshotPlan.isTransactional(table);
    }

    /// Returns whether the partition's leader can pause writes, so that its view is consistent with
    /// those of other partitions.
    boolean canHold() {
      return table.spec().strategy() != StrategyKind.LOCAL && !table.name().equals(LocksTable.NAME);
    }
  }

  /// @param requested the names of the tables; null for all user tables
  SnapshotPlan(Catalog catalog, @Nullable List<String> requested) {
    this.catalog = catalog;
    Set<String> tables =
        Set.copyOf(
            requested == null
                ? catalog.userTables().stream().map(Table::name).toList()
                : requested);
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor descriptor : table.partitions()) {
        Partition partition = new Partition(table, descriptor);
        if (tables.contains(table.name()) && !table.spec().strategy().hasQuorums()) {
          viewed.add(partition);
        }
        if (partition.isTransactional() && catalog.isInPlace(table)) {
          homes.add(partition);
        }
      }
    }
    if (viewed.stream().noneMatch(Partition::isTransactional)) {
      homes.clear();
    }
  }

  private static boolean isTransactional(Table table) {
    return TransactionTables.fault(table.spec()) == null && !table.name().equals(LocksTable.NAME);
  }

  /// Returns the partitions of the requested tables and the possible transaction coordinators, each
  /// once.
  List<Partition> all() {
    Map<PartitionId, Partition> all = new LinkedHashMap<>();
    Stream.concat(viewed.stream(), homes.stream()).forEach(each -> all.put(each.id(), each));
    return List.copyOf(all.values());
  }

  void note(List<Reply.MemberStatus> members) {
    hasStatuses = true;
    statuses.clear();
    for (Reply.MemberStatus each : members) {
      NodeStatus status = each.status();
      if (status != null) {
        statuses.put(each.member().id(), status);
      }
    }
  }

  /// Returns why a partition cannot have a leader until an operator acts, or null.
  @Nullable String outage(PartitionDescriptor partition) {
    List<NodeId> down =
        partition.replicas().stream().filter(node -> isDown(node, partition.id())).toList();
    return !hasStatuses || 2 * down.size() < partition.replicas().size()
        ? null
        : "too few replicas are available (unavailable on "
            + down.stream().map(NodeId::toString).collect(Collectors.joining(", "))
            + ")";
  }

  private boolean isDown(NodeId node, PartitionId partition) {
    NodeStatus status = statuses.get(node);
    return status == null
        || status.replicas().stream()
            .anyMatch(each -> each.partition().equals(partition) && each.role().equals("damaged"));
  }
}
