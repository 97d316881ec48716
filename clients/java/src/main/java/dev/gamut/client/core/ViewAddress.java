package dev.gamut.client.core;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionBy;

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
}
