package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates the state machines and replicas of one replication strategy. To add a strategy,
/// implement this interface in a new package and list it in
/// [dev.gamut.node.strategy.StrategyRegistry].
public interface ReplicaStrategy {
  /// Creates the state machine that applies a replica's log. The default is the one for totally
  /// ordered writes to items, from [#tableMachine].
  default StateMachine newStateMachine(
      Table table, PartitionDescriptor partition, StateMachineHost host) {
    return tableMachine(table, partition, host);
  }

  /// Creates the state machine for a table whose writes are totally ordered.
  static TableStateMachine tableMachine(
      Table table, PartitionDescriptor partition, StateMachineHost host) {
    TableStateMachine machine =
        new TableStateMachine(
            host.store(),
            partition,
            new LocalIndexes(partition, table.indexes(), host.catalogVersion()),
            host.limits());
    machine.changes().configure(table.spec());
    machine.migrationSteps().follow(table.spec());
    return machine;
  }

  /// Starts a replica whose store is intact.
  ///
  /// @param done receives the replica, or null if this node cannot serve it
  void start(Recovered replica, Consumer<@Nullable Replica> done);

  /// Starts a replica that has lost some of its data.
  void startDamaged(Recovered replica, String reason, Consumer<@Nullable Replica> done);

  /// The recovered state with which a replica starts.
  ///
  /// @param group the partition's state in the journal; null if there is none
  /// @param applied the position that the state machine has loaded
  /// @param installing the marker of a snapshot whose installation was interrupted; null for none
  record Recovered(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      @Nullable RecoveredGroup group,
      StrategySettings settings,
      AppliedPosition applied,
      @Nullable Bytes installing) {
    /// Returns whether the store is missing entries that the journal has already dropped, which
    /// means that the store was lost or replaced.
    public boolean isBehindLog() {
      return installing == null
          && group != null
          && !group.damaged()
          && group.firstIndex() > applied.index() + 1;
    }
  }
}
