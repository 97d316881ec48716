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

/// A replica that belongs here. What is still being started is changed and ended later.
final class RegisteredReplica {
  final StateMachine machine;
  final StrategyKind kind;

  /// Of its own: a source is for one loop.
  final RandomSource entropy;

  PartitionDescriptor descriptor;

  /// The version of the catalog that it is started under.
  long begunUnder;

  /// Those that its replica was told of since it was begun; null for nothing yet.
  @Nullable List<IndexSpec> indexes;

  /// What its replica knows of its table; null when it may be older than what is known here.
  @Nullable TableSpec spec;

  /// The end of the log that it recovered. Used only on the loop of the replica.
  long recoveredIndex;

  boolean started;

  /// Whether it could not be started: perhaps it can under another catalog.
  boolean absent;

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

  /// Whether a description is of this replica, and not of another one in the same place. A replica
  /// under Raft that left and came back knows all that it ever promised, so it is the same.
  boolean is(PartitionDescriptor next, NodeId self) {
    if (kind.ordersWrites()) {
      return true;
    }
    boolean again =
        next.isRebuilding(self)
            && !descriptor.isRebuilding(self)
            && Defect.REBUILD_WITH_OLD_ORIGIN.isPlanted();
    return (descriptor.originOf(self) == next.originOf(self) && !again)
        || Defect.REJOIN_WITH_OLD_STATE.isPlanted();
  }
}
