package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.NoMachine;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A replica of a group whose members never changed, and whose node starts anew.
final class FirstMembersTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId STAYS = new NodeId(2);
  private static final NodeId LEAVES = new NodeId(3);

  /// The catalog has begun to remove a replica; the group has not.
  private static final PartitionDescriptor REMOVING =
      new PartitionDescriptor(
          new PartitionId(7),
          new TableId(1),
          1,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF, STAYS),
          new PartitionDescriptor.Peers(
              List.of(),
              List.of(),
              List.of(),
              new Move(LEAVES, SELF, 9, false, Move.Stage.REMOVING),
              List.of()));

  private static final PartitionDescriptor.Peers NO_MOVE =
      new PartitionDescriptor.Peers(List.of(), List.of(), List.of(), null, List.of());

  private final StepLoop loop = new StepLoop();
  private final LoneReplicaHost host =
      new LoneReplicaHost(
          SELF, loop, new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE)));

  /// Whom a replica asks when it starts, and nobody leads.
  private Set<NodeId> asked(PartitionDescriptor partition, @Nullable RecoveredGroup group) {
    Store.Range range =
        new Store.Range(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition), 100, 1 << 20);
    new ReplicaStarter(
            host,
            partition,
            new NoMachine(range),
            group,
            LoneReplicaHost.tuning(RaftConfig.defaults(), 3))
        .start(StrategyKind.CONSENSUS, _ -> {});
    for (int i = 0; i < 100; i++) {
      loop.pass(100_000_000L);
    }
    TreeSet<NodeId> asked = new TreeSet<>();
    host.sent.forEach(sent -> asked.add(sent.to()));
    return asked;
  }

  @Test
  void whoIsToBeRemovedIsAMemberUntilTheGroupHasRemovedIt() {
    assertEquals(new TreeSet<>(List.of(STAYS, LEAVES)), asked(REMOVING, null));
  }

  /// A second leader had replaced the entry of the first. The power went when the list was durable,
  /// and its entry was not.
  @Test
  void theListThatIsInTheLogIsInForce() {
    Membership first = Membership.ofVoters(SELF, STAYS);
    Membership logged = Membership.ofVoters(SELF, STAYS, LEAVES);
    Membership lost = Membership.ofVoters(SELF, STAYS, new NodeId(4));
    host.logEntry(1, new Entry(1, 1, HybridTime.ZERO, Entry.Kind.NOOP, Bytes.EMPTY)::write);
    host.logEntry(2, new Entry(2, 1, HybridTime.ZERO, Entry.Kind.MEMBERS, logged.encode())::write);
    RaftMemberLists lists =
        new RaftMemberLists(
            new RaftMemberLists.Listed(0, 0, first), new RaftMemberLists.Listed(2, 2, lost));
    HardState state = new HardState(2, null, 1).withMembers(lists);
    host.logState(new LogCompaction.GroupState(state, SnapshotPoint.ZERO).encode());
    PartitionDescriptor partition = REMOVING.movedTo(REMOVING.replicas(), NO_MOVE);
    assertEquals(
        new TreeSet<>(List.of(STAYS, LEAVES)), asked(partition, host.recovered(partition.id())));
  }
}
