package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// During an upgrade from release 0.5.0, a proposal with a future timestamp is rejected like a
/// plain write. That release would reject all later writes of a replica that adopted it.
final class FutureStampTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final Bytes PLACE = Key.of("k").encodedKey(PartitionBy.RANGE);
  private static final Ballot BALLOT = new Ballot(7, 7);

  /// How far ahead is believed.
  private static final long AHEAD_MAX_MILLIS = 500;

  private final LoneHome home = new LoneHome(LoneHome.table(2, 1));

  private Bytes proposal(long aheadMillis) {
    Version version =
        new Version(
            HybridTime.ofMillis(home.host.wallMillis() + aheadMillis), new Dot(2, aheadMillis));
    Item.Sibling sibling = new Item.Sibling(version, Value.bytes(Bytes.utf8("v")), WriteName.NONE);
    return new LeaderlessLogRecord.ReplicatedWrite(new Write(PLACE, sibling, Frontier.EMPTY))
        .encode();
  }

  /// What this replica answers.
  private List<Object> answers(PaxosMessage question) throws MalformedException {
    home.host.sent.clear();
    home.receive(OTHER, out -> PaxosCodec.write(out.u8(LoneHome.PAXOS), question));
    home.endTurn();
    List<Object> answers = new ArrayList<>();
    for (LoneReplicaHost.Sent sent : home.host.sent) {
      ByteReader in = new ByteReader(sent.body());
      Object answer = in.u8() == LoneHome.PAXOS ? PaxosCodec.read(in) : LeaderlessCodec.read(in);
      if (!(answer instanceof LeaderlessMessage.FrontierUpdate)) {
        answers.add(answer);
      }
    }
    return answers;
  }

  @Test
  void aProposalStampedTooFarAheadIsNotAccepted() throws MalformedException {
    home.host.clusterVersion = ClusterVersion.V0_5;
    assertEquals(
        List.of(new LeaderlessMessage.ClockSkewRejected(0, 1)),
        answers(new PaxosMessage.Accept(5, PLACE, BALLOT, BALLOT, proposal(AHEAD_MAX_MILLIS + 1))),
        "a proposal from the future is rejected");
    assertEquals(
        List.of(new LeaderlessMessage.ClockSkewRejected(0, 1)),
        answers(new PaxosMessage.Commit(5, PLACE, BALLOT, proposal(AHEAD_MAX_MILLIS + 1))));
    assertEquals(Frontier.EMPTY, home.machine.seen());
    assertEquals(
        List.of(new PaxosMessage.Accepted(6, BALLOT)),
        answers(new PaxosMessage.Accept(6, PLACE, BALLOT, BALLOT, proposal(AHEAD_MAX_MILLIS))));
  }
}
