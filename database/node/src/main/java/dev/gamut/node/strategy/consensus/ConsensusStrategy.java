package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.lock.LockReplica;
import dev.gamut.node.strategy.lock.LockStateMachine;
import dev.gamut.node.strategy.replica.QuarantinedReplica;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaStrategy;
import dev.gamut.node.strategy.replica.StateMachineHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.node.strategy.singleleader.SingleLeaderReplica;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts Raft replicas, for `consensus` tables, single-leader tables and the lock table.
public final class ConsensusStrategy implements ReplicaStrategy {
  @Override
  public StateMachine newStateMachine(
      Table table, PartitionDescriptor partition, StateMachineHost host) {
    if (table.name().equals(LocksTable.NAME)) {
      return new LockStateMachine(host.store(), partition);
    }
    TableStateMachine items = ReplicaStrategy.tableMachine(table, partition, host);
    return table.spec().strategy() == StrategyKind.SINGLE_LEADER
        ? new SingleLeaderStateMachine(
            host.store(), partition, items, SingleLeaderReplica.acknowledgement(table.spec()))
        : items;
  }

  /// Returns a callback that receives a started Raft replica and passes it on to `done`, wrapped in
  /// a lock or single-leader replica if the table needs one.
  private static Consumer<@Nullable Replica> wrapping(
      Recovered recovered, Consumer<@Nullable Replica> done) {
    return replica ->
        done.accept(replica instanceof ConsensusReplica log ? wrap(log, recovered) : replica);
  }

  private static Replica wrap(ConsensusReplica log, Recovered recovered) {
    return switch (recovered.machine()) {
      case LockStateMachine locks ->
          new LockReplica(recovered.host(), log, log::leadingTerm, locks);
      case SingleLeaderStateMachine machine ->
          new SingleLeaderReplica(
              recovered.host(),
              log,
              new SingleLeaderReplica.LogView() {
                @Override
                public long leadingTerm() {
                  return log.leadingTerm();
                }

                @Override
                public List<FollowerStatus> followers() {
                  return log.followers();
                }

                @Override
                public long lastNoteIndex() {
                  return log.lastNoteIndex();
                }

                @Override
                public void announceRead() {
                  log.announceRead();
                }
              },
              machine);
      default -> log;
    };
  }

  @Override
  public void start(Recovered replica, Consumer<@Nullable Replica> done) {
    ConsensusStarter starter = starter(replica, replica.group());
    if (!replica.isBehindLog()) {
      starter.start(replica.installing(), replica.applied(), wrapping(replica, done));
    } else if (replica.applied().index() == 0
        && starter.isMovingHere()
        && !replica.descriptor().isOnlyReplica(replica.host().self())) {
      starter(replica, withoutLog(replica)).startPartlyRemoved(wrapping(replica, done));
    } else {
      startDamaged(replica, UnresponsiveReplicaStub.BEHIND, done);
    }
  }

  private static ConsensusStarter starter(Recovered recovered, @Nullable RecoveredGroup group) {
    boolean canLose =
        recovered.machine() instanceof SingleLeaderStateMachine machine
            && machine.acknowledgement().canLose();
    StrategySettings settings =
        canLose ? recovered.settings().reportingTails() : recovered.settings();
    return new ConsensusStarter(
        recovered.host(), recovered.descriptor(), recovered.machine(), group, settings);
  }

  /// Discards the replica's state and waits for a snapshot, or quarantines an only replica.
  @Override
  public void startDamaged(Recovered replica, String reason, Consumer<@Nullable Replica> done) {
    if (replica.descriptor().isOnlyReplica(replica.host().self())) {
      done.accept(new QuarantinedReplica(replica.host(), replica.descriptor(), reason));
      return;
    }
    starter(replica, withoutLog(replica))
        .start(null, AppliedPosition.START, wrapping(replica, done));
  }

  private static RecoveredGroup withoutLog(Recovered replica) {
    RecoveredGroup group = replica.group();
    Bytes state = group == null ? Bytes.EMPTY : group.state();
    return RecoveredGroup.damaged(replica.descriptor().id(), state);
  }
}
