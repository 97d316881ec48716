package dev.gamut.node.strategy.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A replica of a leaderless partition, and nobody else: a test says what the others say.
public final class LoneHome {
  /// The first byte of what replicas say to each other: of which protocol it is.
  static final int PLAIN = 0;

  public static final int PAXOS = 1;
  static final int MOVING = 2;
  private static final long TENTH = 100_000_000;

  public static final PartitionId ID = new PartitionId(7);

  final StepLoop loop = new StepLoop();
  public final MemoryStore store;
  public final LoneReplicaHost host;
  public final LeaderlessStateMachine machine;
  private @Nullable Replica replica;

  /// Starts the replica on node 1 of [#partition].
  public LoneHome(TableSpec table) {
    this(new NodeId(1), partition(table), table);
  }

  public LoneHome(NodeId self, PartitionDescriptor descriptor, TableSpec table) {
    this(self, descriptor, table, null);
  }

  /// The next process of a node whose store had written nothing yet: all that is left is the log.
  public LoneHome(PartitionDescriptor descriptor, TableSpec table, LoneHome before) {
    this(
        before.host.self(), descriptor, table, before.host.recovered(descriptor.id()), before.host);
  }

  /// @param group what the journal holds of it; null for nothing
  public LoneHome(
      NodeId self,
      PartitionDescriptor descriptor,
      TableSpec table,
      @Nullable RecoveredGroup group) {
    this(self, descriptor, table, group, null);
  }

  private LoneHome(
      NodeId self,
      PartitionDescriptor descriptor,
      TableSpec table,
      @Nullable RecoveredGroup group,
      @Nullable LoneReplicaHost before) {
    store = new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.WHEN_TOLD));
    host = new LoneReplicaHost(self, loop, store);
    if (before != null) {
      host.withLogOf(before);
    }
    ConflictLedger ledger =
        new ConflictLedger(
            store,
            descriptor,
            ConflictLedger.Bounds.DEFAULT,
            new ConflictLedger.Witness(host::wallMillis, () -> {}));
    machine =
        new LeaderlessStateMachine(
            store,
            descriptor,
            table,
            self,
            ledger,
            new LocalIndexes(descriptor, List.of(), 0),
            new ChangeFeed(store, descriptor, 1 << 20));
    new ReplicaStarter(
            host,
            descriptor,
            machine,
            group,
            LoneReplicaHost.tuning(RaftConfig.defaults(), descriptor.replicas().size()))
        .start(StrategyKind.LEADERLESS, started -> replica = started);
    pass();
  }

  /// Returns a table with one partition, siblings and a read quorum of one.
  public static TableSpec table(int replicas, int writeQuorum) {
    Quorums quorums = new Quorums(1, writeQuorum, false, ConflictPolicy.SIBLINGS);
    return new TableSpec(
        "t", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, replicas, List.of(), quorums);
  }

  /// Returns the table's partition. Its nodes and their origins are numbered from 1.
  static PartitionDescriptor partition(TableSpec table) {
    return new PartitionDescriptor(
        ID,
        new TableId(1),
        PartitionDescriptor.FIRST_EPOCH,
        1,
        Bytes.EMPTY,
        null,
        IntStream.rangeClosed(1, table.replicaCount()).mapToObj(NodeId::new).toList(),
        new PartitionDescriptor.Peers(
            List.of(), LongStream.rangeClosed(1, table.replicaCount()).boxed().toList()));
  }

  public Replica replica() {
    return requireNonNull(replica);
  }

  /// A tenth of a second and the end of a turn.
  public void pass() {
    loop.pass(TENTH);
    endTurn();
  }

  /// What was appended becomes durable and is applied.
  void endTurn() {
    replica().endTurn();
    loop.settle();
  }

  public void receive(NodeId from, Consumer<ByteWriter> message) throws MalformedException {
    ByteWriter out = new ByteWriter(64);
    message.accept(out);
    replica().receive(from, new ByteReader(out.take()));
  }
}
