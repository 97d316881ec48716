package dev.gamut.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.raft.ProposalInbox.EntryTimes;
import dev.gamut.replication.raft.log.LogAdoptionPayload;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftInitialState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProposalInboxTest {
  private static final NodeId SELF = new NodeId(1);
  private static final HybridTime EARLY = HybridTime.ofMillis(400);
  private static final HybridTime LATE = HybridTime.ofMillis(500);

  private final RaftState state =
      new RaftState(
          RaftInitialState.empty(
              SELF,
              new Membership(List.of(SELF), List.of()),
              RaftConfig.defaults().reportingTails(),
              1),
          new Now(0, 1_000));

  /// Returns the time before which the leader of a term claims to have every acknowledged write.
  private HybridTime knownTimeIn(long term) throws MalformedException {
    state.effects = new ArrayList<>();
    state.term = term;
    EntryTimes times = new EntryTimes(state);
    times.beginLeading();
    ProposalInbox inbox = new ProposalInbox(state, new LeadershipTransfer(state), times);
    return LogAdoptionPayload.decode(inbox.firstEntry().getFirst().payload()).known();
  }

  @Test
  void aLossRangeBeginsAtThePreviousLeadersTime() throws MalformedException {
    state.closed.learn(1, EARLY, 0, 0);
    state.closed.learn(2, LATE, 5, 0);
    state.closed.applied(5);
    assertEquals(LATE, knownTimeIn(3));
  }

  @Test
  void aLossRangeIgnoresTheTimeOfAnEarlierLeaderWithAFasterClock() throws MalformedException {
    state.closed.learn(1, LATE, 0, 0);
    state.closed.learn(2, EARLY, 0, 0);
    assertEquals(HybridTime.ZERO, knownTimeIn(3));
  }

  @Test
  void aLossRangeIgnoresTheTimeBeforeATermWithAnUnknownLeader() throws MalformedException {
    state.closed.learn(1, LATE, 0, 0);
    assertEquals(HybridTime.ZERO, knownTimeIn(3));
  }
}
