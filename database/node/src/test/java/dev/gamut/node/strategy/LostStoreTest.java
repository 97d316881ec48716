package dev.gamut.node.strategy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.consensus.ConsensusReplica;
import dev.gamut.node.strategy.local.LocalReplica;
import dev.gamut.node.strategy.replica.QuarantinedReplica;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replicas whose journal goes on where their store does not reach any more.
final class LostStoreTest {
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionId ID = new PartitionId(7);

  private final StepLoop loop = new StepLoop();
  private final LoneReplicaHost host =
      new LoneReplicaHost(
          SELF, loop, new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE)));

  private Replica start(StrategyKind kind, List<NodeId> replicas, long firstIndex) {
    PartitionDescriptor descriptor =
        new PartitionDescriptor(ID, new TableId(1), 1, 1, Bytes.EMPTY, null, replicas);
    RecoveredGroup group =
        new RecoveredGroup(ID, Bytes.EMPTY, firstIndex, firstIndex - 1, false, false, List.of());
    List<Replica> begun = new ArrayList<>();
    new ReplicaStarter(
            host,
            descriptor,
            new TableStateMachine(
                host.store(), descriptor, new LocalIndexes(descriptor, List.of(), 0)),
            group,
            LoneReplicaHost.tuning(RaftConfig.defaults(), replicas.size()))
        .start(
            kind,
            replica -> {
              if (replica != null) {
                begun.add(replica);
              }
            });
    loop.settle();
    return begun.getFirst();
  }

  @Test
  void aReplicaOfATableWithNoOtherIsNotServedAndSaysWhatToDo() {
    Replica replica = start(StrategyKind.LOCAL, List.of(SELF), 100);
    assertInstanceOf(QuarantinedReplica.class, replica);
    assertEquals("damaged", replica.status().role());
    assertTrue(host.events.toString().contains("--skip-missing"), host.events.toString());
  }

  @Test
  void aReplicaUnderRaftWaitsForASnapshot() {
    List<NodeId> three = List.of(SELF, new NodeId(2), new NodeId(3));
    assertInstanceOf(ConsensusReplica.class, start(StrategyKind.CONSENSUS, three, 100));
    assertTrue(host.events.toString().contains("waits for a snapshot"), host.events.toString());
  }

  /// The node stopped between the two. With another replica away, nobody could be elected if this
  /// one did not vote.
  @Test
  void aReplicaVotesWhoseSnapshotWasInstalledAndWhoseLogHadNotBegunAgain() {
    List<NodeId> three = List.of(SELF, new NodeId(2), new NodeId(3));
    Bytes position = new AppliedPosition(146, 0, HybridTime.ZERO).encode();
    Store.Batch applied = new Store.Batch().put(StoreKeys.position(ID), position);
    host.store().write(applied.put(StoreKeys.installed(ID), position));
    start(StrategyKind.CONSENSUS, three, 1);
    assertFalse(host.events.toString().contains("replica-behind"), host.events.toString());
  }

  @Test
  void aReplicaWhoseLogLostItsEndDoesNotVote() {
    List<NodeId> three = List.of(SELF, new NodeId(2), new NodeId(3));
    Bytes position = new AppliedPosition(146, 0, HybridTime.ZERO).encode();
    host.store().write(new Store.Batch().put(StoreKeys.position(ID), position));
    start(StrategyKind.CONSENSUS, three, 1);
    assertTrue(host.events.toString().contains("replica-behind"), host.events.toString());
  }

  @Test
  void aLogFromItsStartIsEnoughForAnEmptyStore() {
    assertInstanceOf(LocalReplica.class, start(StrategyKind.LOCAL, List.of(SELF), 1));
  }

  @Test
  void aWriteUnderWayIsAnsweredWhenItsTableIsDropped() {
    Replica replica = start(StrategyKind.LOCAL, List.of(SELF), 1);
    List<Result> answers = new ArrayList<>();
    replica.handle(new Asked(Requests.to(ID).asks(Requests.put(Bytes.utf8("k"), "v")), answers));
    replica.endTurn();
    replica.close();
    Outcome unknown = new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED);
    assertEquals(List.of(new Result.Written(unknown)), answers);
  }
}
