package dev.gamut.node;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds what `ReplicaRegistry` knows about one replica on this node. A replica that is still
/// starting is reconfigured or removed only after it has started.
final class RegisteredReplica {
  final StateMachine machine;
  final StrategyKind kind;

  /// The replica's own random source, because a source is confined to one loop.
  final RandomSource entropy;

  PartitionDescriptor descriptor;

  /// The catalog version at which the replica was started.
  long startCatalogVersion;

  /// The index definitions that were last passed to the replica, or null if none were.
  @Nullable List<IndexSpec> indexes;

  /// The table specification that the replica has, or null if it may be outdated.
  @Nullable TableSpec spec;

  /// The last index of the recovered log. Used only on the replica's loop.
  long recoveredIndex;

  boolean started;

  /// Whether the replica could not be started. A later catalog may allow it to start.
  boolean startFailed;

  RegisteredReplica(
      PartitionDescriptor descriptor,
      StateMachine machine,
      StrategyKind kind,
      RandomSource entropy) {
    this.entropy = entropy;
    this.descriptor = descriptor;
    this.machine = machine;
    this.kind = kind;
  }

  /// Returns whether a new descriptor of the partition still refers to this replica, and not to a
  /// new one on the same node, such as the result of a rebuild. A Raft replica always counts as the
  /// same, because it retains its term and vote even if it leaves its group and rejoins.
  boolean isSameReplica(PartitionDescriptor next, NodeId self) {
    if (kind.ordersWrites()) {
      return true;
    }
    boolean reusesOrigin =
        next.isRebuilding(self)
            && !descriptor.isRebuilding(self)
            && Defect.REBUILD_WITH_OLD_ORIGIN.isPlanted();
    return (descriptor.originOf(self) == next.originOf(self) && !reusesOrigin)
        || Defect.REJOIN_WITH_OLD_STATE.isPlanted();
  }
}
