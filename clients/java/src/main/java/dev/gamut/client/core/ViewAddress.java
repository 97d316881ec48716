package dev.gamut.client.core;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionBy;
import java.util.List;
import java.util.stream.Stream;

/// Identifies an open view of a partition, for any client.
///
/// @param order the partitioning scheme of the table, which determines how keys are encoded
public record ViewAddress(NodeId node, PartitionId partition, long view, PartitionBy order) {
  public static ViewAddress of(Reply.PartitionView view) {
    return new ViewAddress(
        view.opened().node(),
        view.partition(),
        view.opened().view(),
        view.table().spec().partitionBy());
  }

  /// Returns the addresses of a view at all nodes that may have opened it.
  public static List<ViewAddress> replicasOf(Reply.PartitionView view) {
    ViewAddress opened = of(view);
    Stream<NodeId> replicas =
        view.table().partitions().stream()
            .filter(partition -> partition.id().equals(view.partition()))
            .flatMap(partition -> partition.participants().stream());
    return Stream.concat(Stream.of(opened.node), replicas)
        .distinct()
        .map(node -> new ViewAddress(node, opened.partition, opened.view, opened.order))
        .toList();
  }
}
