package dev.gamut.node;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import java.util.List;

/// Partition descriptors for tests.
public final class Partitions {
  private Partitions() {}

  /// Returns partition 7, which covers all of table 1, in its first epoch.
  public static PartitionDescriptor on(NodeId... replicas) {
    return new PartitionDescriptor(
        new PartitionId(7),
        new TableId(1),
        PartitionDescriptor.FIRST_EPOCH,
        1,
        Bytes.EMPTY,
        null,
        List.of(replicas));
  }
}
