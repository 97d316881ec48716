package dev.gamut.model.internal;

import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import java.util.SortedMap;
import java.util.TreeMap;

/// Binds change feed positions to their cluster. Table and partition ids start at 1 in every
/// cluster, so a position would otherwise skip changes in another one.
///
/// [dev.gamut.model.Catalog#instance] is the origin of the [ChangeWitness] of partition 0, which
/// clients of earlier releases preserve. A position without it is accepted by every cluster.
public final class FeedPositionClusterTag {
  private FeedPositionClusterTag() {}

  /// Returns whether a position is known to be from another cluster than the given instance.
  public static boolean isForeign(ChangePosition position, long instance) {
    ChangeWitness mark = position.witnesses().get(PartitionId.CATALOG);
    return instance != 0 && mark != null && mark.origin() != 0 && mark.origin() != instance;
  }

  /// Returns the same position, bound to an instance unless that is 0.
  public static ChangePosition marked(ChangePosition position, long instance) {
    if (instance == 0 || position.kind() != ChangePosition.Kind.OF_TABLE) {
      return position;
    }
    SortedMap<PartitionId, ChangeWitness> witnesses = new TreeMap<>(position.witnesses());
    ChangeWitness undo = witnesses.get(PartitionId.CATALOG);
    witnesses.put(
        PartitionId.CATALOG, new ChangeWitness(instance, 0, undo == null ? 0 : undo.millis(), 0));
    return new ChangePosition(position.kind(), position.table(), position.partitions(), witnesses);
  }
}
