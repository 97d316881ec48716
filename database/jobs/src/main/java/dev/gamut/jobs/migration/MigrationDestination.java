package dev.gamut.jobs.migration;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.MigrationRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a step of a target goes: to the leader of a partition, or to one replica of a leaderless
/// one, which all get it by themselves.
///
/// @param replica null for the leader
record MigrationDestination(Table table, PartitionDescriptor partition, @Nullable NodeId replica) {
  /// Those that hold the items of a partition.
  static List<MigrationDestination> of(Table table, PartitionDescriptor partition) {
    return of(table, partition, partition.replicas());
  }

  /// Those that hold the items of a table.
  static List<MigrationDestination> of(Table table) {
    return table.partitions().stream().flatMap(each -> of(table, each).stream()).toList();
  }

  /// Those that take its writes: handoff nodes too.
  static List<MigrationDestination> writing(Table table) {
    return table.partitions().stream()
        .flatMap(each -> of(table, each, each.participants()).stream())
        .toList();
  }

  private static List<MigrationDestination> of(
      Table table, PartitionDescriptor partition, List<NodeId> nodes) {
    return partition.isLeaderless()
        ? nodes.stream().map(node -> new MigrationDestination(table, partition, node)).toList()
        : List.of(new MigrationDestination(table, partition, null));
  }

  /// The call for this table alone: once it is gone another may have its name.
  Call ask(MigrationRequest request, long timeoutNanos) {
    return new TableBoundCall(
        table.id(),
        new MigrationCall.SendRequest(
            table.name(), partition.id(), replica, request, timeoutNanos));
  }
}
