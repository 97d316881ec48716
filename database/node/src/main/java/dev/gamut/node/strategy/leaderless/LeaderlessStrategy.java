package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.QuarantinedReplica;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaStrategy;
import dev.gamut.node.strategy.replica.StateMachineHost;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The leaderless replication strategy, in which any replica coordinates quorum reads and writes.
public final class LeaderlessStrategy implements ReplicaStrategy {
  @Override
  public StateMachine newStateMachine(
      Table table, PartitionDescriptor partition, StateMachineHost host) {
    ConflictLedger ledger =
        new ConflictLedger(
            host.store(),
            partition,
            host.limits().conflicts(),
            new ConflictLedger.Witness(
                host.wallMillis(), host.monotonicNanos(), host.onValueLost()));
    ChangeFeed changes = new ChangeFeed(host.store(), partition, host.limits().changesBytes());
    changes.configure(table.spec());
    return new LeaderlessStateMachine(
        host.store(),
        partition,
        table.spec(),
        host.self(),
        ledger,
        new LocalIndexes(partition, table.indexes(), host.catalogVersion()),
        changes);
  }

  @Override
  public void start(Recovered replica, Consumer<@Nullable Replica> done) {
    new LeaderlessStarter(
            replica.host(),
            replica.descriptor(),
            machine(replica),
            replica.group(),
            replica.applied(),
            replica.settings())
        .start(done);
  }

  private static LeaderlessStateMachine machine(Recovered replica) {
    if (replica.machine() instanceof LeaderlessStateMachine machine) {
      return machine;
    }
    throw new IllegalStateException("another strategy's machine for " + replica.descriptor().id());
  }

  /// Starts a placeholder for a replica whose local data is damaged. It serves no requests until
  /// the catalog replaces it with a new replica.
  @Override
  public void startDamaged(Recovered replica, String reason, Consumer<@Nullable Replica> done) {
    done.accept(
        replica.descriptor().replicas().size() == 1
            ? new QuarantinedReplica(replica.host(), replica.descriptor(), reason)
            : new DamagedReplica(
                replica.host(), replica.descriptor(), machine(replica).table(), false, reason));
  }
}
