package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A coordinator with many writes in flight to a peer that its quorum requires.
final class WriteRetransmissionTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final int WRITES = 300;
  private static final int PROBES = 32;

  private final List<Long> sentIds = new ArrayList<>();
  private final HomeReplica replica =
      new HomeReplica(
          SELF,
          new ReplicaSet(SELF, List.of(SELF, PEER), List.of()),
          new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, true),
          LeaderlessConfig.defaults(),
          (_, effect) -> record(effect));
  private List<Long> ids = List.of();
  private long millis = 1_000;
  private int completed;

  private void record(LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send send
        && send.message() instanceof LeaderlessMessage.WriteRequest request) {
      sentIds.add(request.id());
    } else if (effect instanceof LeaderlessEffect.Written) {
      completed++;
    }
  }

  private Now now() {
    return new Now(millis * 1_000_000, millis);
  }

  @BeforeEach
  void write() {
    replica.start(now());
    for (int i = 1; i <= WRITES; i++) {
      Bytes key = Bytes.utf8("k" + i);
      WriteName name = new WriteName(7, i);
      replica.step(
          new LeaderlessEvent.Put(i, key, Value.bytes(key), name, null, 2, Long.MAX_VALUE), now());
      replica.sync(now());
    }
    ids = List.copyOf(sentIds);
  }

  /// Returns the ids of the writes that are retransmitted.
  private List<Long> timeOut() {
    sentIds.clear();
    millis += 100;
    replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.WRITES), now());
    return List.copyOf(sentIds);
  }

  private void acknowledge(List<Long> some) {
    for (long id : some) {
      replica.step(
          new LeaderlessEvent.Received(PEER, new LeaderlessMessage.WriteResponse(id)), now());
    }
  }

  @Test
  void aSlowPeerReceivesOnlyTheNewestWritesAgain() {
    List<Long> newest = ids.subList(WRITES - PROBES, WRITES);
    assertEquals(newest, timeOut());
    acknowledge(ids.subList(0, 100));
    assertEquals(newest, timeOut());
  }

  @Test
  void anAcknowledgedProbeCausesTheRetransmissionOfAllEarlierWrites() {
    acknowledge(timeOut());
    assertEquals(ids.subList(0, WRITES - PROBES), timeOut());
  }

  @Test
  void aRetransmittedWriteIsNotSentAgainWithoutNewEvidenceOfALoss() {
    acknowledge(timeOut());
    timeOut();
    assertEquals(PROBES, timeOut().size());
  }

  @Test
  void allWritesCompleteAlthoughTheirRetransmissionsAreLostToo() {
    acknowledge(timeOut());
    timeOut();
    for (int round = 0; round < WRITES / PROBES; round++) {
      acknowledge(timeOut());
    }
    assertEquals(WRITES, completed);
  }
}
