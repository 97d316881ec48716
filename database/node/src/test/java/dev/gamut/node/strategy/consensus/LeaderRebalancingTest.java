package dev.gamut.node.strategy.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderRebalancingTest {
  private static final NodeId PREFERRED = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final NodeId REBUILT = new NodeId(3);
  private static final List<NodeId> REPLICAS = List.of(PREFERRED, SELF, REBUILT);
  private static final Now NOW = new Now(0, 0);

  private long roundTripNanos;
  private final Raft raft =
      new Raft(
          new RaftInitialState(
              SELF,
              new Membership(REPLICAS, List.of()),
              HardState.INITIAL,
              SnapshotPoint.ZERO,
              List.of(),
              0,
              HybridTime.ZERO,
              0,
              RaftInitialState.Standing.WHOLE,
              null,
              RaftConfig.defaults(),
              1),
          NOW,
          new ArrayList<>());

  @Test
  void leadershipReturnsOnlyAfterTheSnapshotHasBeenSent() {
    winElection(PREFERRED);
    receive(REBUILT, new RaftMessage.AppendEntriesRejected(1, 0, 0, 0, true, 0));
    assertEquals(List.of(), rebalance());

    receive(REBUILT, new RaftMessage.AppendEntriesAccepted(1, 1, 0));
    assertEquals(List.of(new RaftEvent.TransferLeadership(PREFERRED)), rebalance());
  }

  @Test
  void leadershipDoesNotReturnToANodeThatIsShuttingDown() {
    winElection(PREFERRED);
    assertEquals(List.of(), rebalance(PREFERRED));
    assertEquals(List.of(new RaftEvent.TransferLeadership(PREFERRED)), rebalance(REBUILT));
  }

  @Test
  void aFailedHandoverToAChosenReplicaIsRetriedWithBackoff() {
    winElection(REBUILT);
    LeaderRebalancing rebalancing = rebalancing(List.of(SELF, PREFERRED, REBUILT));
    rebalancing.choose(REBUILT, 0);
    List<RaftEvent> events = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      rebalancing.runMaintenance(raft, i, events::add);
      rebalancing.leaderChanged(null, i);
      rebalancing.leaderChanged(SELF, i);
    }
    assertEquals(List.of(new RaftEvent.TransferLeadership(REBUILT)), events);
  }

  /// At 4,000 writes per second and 400 ms, a follower that keeps up trails by 1,600 entries.
  @ParameterizedTest
  @CsvSource({"1600, true", "3000, false"})
  void aDistantFollowerMayTrailByTheEntriesOfOneRoundTrip(int lag, boolean isTransferred) {
    winElection(REBUILT);
    roundTripNanos = 400_000_000L;
    LeaderRebalancing rebalancing = rebalancing(REPLICAS);
    List<RaftEvent> events = new ArrayList<>();
    rebalancing.runMaintenance(raft, -1_000_000_000L, events::add);
    receive(PREFERRED, new RaftMessage.AppendEntriesAccepted(1, 1, 0));
    step(
        new RaftEvent.Propose(
            LongStream.rangeClosed(1, 4_000)
                .mapToObj(id -> new RaftEvent.Proposal(id, Bytes.utf8("w")))
                .toList()));
    receive(PREFERRED, new RaftMessage.AppendEntriesAccepted(1, raft.lastIndex() - lag, 0));
    rebalancing.runMaintenance(raft, 0, events::add);
    assertEquals(isTransferred, events.contains(new RaftEvent.TransferLeadership(PREFERRED)));
  }

  private void winElection(NodeId voter) {
    step(new RaftEvent.Campaign());
    receive(voter, new RaftMessage.PreVoteResponse(1, true));
    receive(voter, new RaftMessage.RequestVoteResponse(1, true));
    receive(voter, new RaftMessage.AppendEntriesAccepted(1, 1, 0));
  }

  private List<RaftEvent> rebalance(NodeId... stopping) {
    List<RaftEvent> events = new ArrayList<>();
    rebalancing(REPLICAS, stopping).runMaintenance(raft, 0, events::add);
    return events;
  }

  private LeaderRebalancing rebalancing(List<NodeId> replicas, NodeId... stopping) {
    StepLoop loop = new StepLoop();
    MemoryStore store = new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);
    host.roundTripNanos = roundTripNanos;
    PartitionDescriptor descriptor =
        new PartitionDescriptor(
            new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, replicas);
    List.of(stopping).forEach(host.backpressure().pressure()::reportedStopping);
    return new LeaderRebalancing(host, descriptor);
  }

  private void receive(NodeId from, RaftMessage message) {
    step(new RaftEvent.Received(from, message));
  }

  private void step(RaftEvent event) {
    List<RaftEffect> effects = new ArrayList<>();
    raft.step(event, NOW, effects);
    for (RaftEffect effect : effects) {
      if (effect instanceof RaftEffect.Persist persist) {
        step(new RaftEvent.Persisted(persist.sequence()));
      }
    }
  }
}
