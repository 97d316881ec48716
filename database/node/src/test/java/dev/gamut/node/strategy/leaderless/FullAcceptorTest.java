package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import org.junit.jupiter.api.Test;

final class FullAcceptorTest {
  private final LoneHome home = new LoneHome(LoneHome.table(3, 2));

  /// Sends a prepare request, and returns the number of log entries that it caused.
  private long prepare() throws MalformedException {
    long before = home.host.recovered(LoneHome.ID).lastIndex();
    PaxosMessage request =
        new PaxosMessage.Prepare(1, Key.of("k").encodedKey(PartitionBy.RANGE), new Ballot(7, 7));
    home.receive(new NodeId(2), out -> PaxosCodec.write(out.u8(LoneHome.PAXOS), request));
    home.pass();
    return home.host.recovered(LoneHome.ID).lastIndex() - before;
  }

  /// Retried requests would use up the reserve that the journal needs to free segments.
  @Test
  void aPaxosRequestIsNotLoggedWhileTheJournalIsFull() throws MalformedException {
    home.host.room = false;
    assertEquals(0, prepare());
    home.host.room = true;
    assertEquals(1, prepare());
  }
}
