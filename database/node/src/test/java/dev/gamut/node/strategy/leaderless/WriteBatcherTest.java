package dev.gamut.node.strategy.leaderless;

import static dev.gamut.node.strategy.leaderless.WriteBatcher.PENDING_WRITES_MIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which writes a leaderless replica delays, and what releases them.
final class WriteBatcherTest {
  private static final NodeId PEER = new NodeId(2);

  private LoneHome home = new LoneHome(LoneHome.table(2, 2));
  private long writes;

  @Test
  void writesAreNotDelayedWhileFewAwaitTheirQuorum() {
    fillPipeline();
    assertEquals(PENDING_WRITES_MIN.getInt(), logged());
  }

  @Test
  void delayedWritesAreLoggedWhenEarlierOnesHaveTheirQuorum() throws MalformedException {
    fillPipeline();
    put("v");
    put("v");
    assertEquals(PENDING_WRITES_MIN.getInt(), logged());
    for (LoneReplicaHost.Sent sent : List.copyOf(home.host.sent)) {
      ByteReader in = new ByteReader(sent.body());
      if (in.u8() == LoneHome.PLAIN
          && LeaderlessCodec.read(in) instanceof LeaderlessMessage.WriteRequest request) {
        receive(new LeaderlessMessage.WriteResponse(request.id()));
      }
    }
    assertEquals(PENDING_WRITES_MIN.getInt() + 2, logged());
  }

  @Test
  void aDelayedWriteDoesNotWaitForAnUnresponsiveReplica() {
    fillPipeline();
    put("v");
    home.loop.pass(WriteBatcher.CLIENT_DELAY_NANOS);
    assertEquals(PENDING_WRITES_MIN.getInt() + 1, logged());
  }

  @Test
  void aDelayedWriteJoinsAnyOtherSync() {
    fillPipeline();
    for (int i = 1; i <= 2; i++) {
      put("v");
      assertEquals(PENDING_WRITES_MIN.getInt() + i - 1, logged());
      home.host.syncForAnotherReplica();
      assertEquals(PENDING_WRITES_MIN.getInt() + i, logged());
    }
  }

  @Test
  void aFullBatchIsNotDelayed() {
    fillPipeline();
    put("v".repeat(WriteBatcher.BATCH_BYTES_MAX.getInt()));
    assertEquals(PENDING_WRITES_MIN.getInt() + 1, logged());
  }

  @Test
  void aDelayedWriteIsRejectedWhenTheReplicaStops() {
    fillPipeline();
    List<Result> responses = put("v");
    home.replica().close();
    assertInstanceOf(Result.Refused.class, responses.getFirst());
    assertEquals(PENDING_WRITES_MIN.getInt(), logged());
  }

  @Test
  void aWriteFromTheSameSiteIsNotDelayed() throws MalformedException {
    replicate();
    assertEquals(1, logged());
  }

  @Test
  void writesFromAnotherSiteAreLoggedTogether() throws MalformedException {
    startInTwoSites();
    replicate();
    replicate();
    assertEquals(0, logged());
    home.loop.pass(WriteBatcher.REMOTE_DELAY_NANOS);
    assertEquals(2, logged());
  }

  @Test
  void aFrontierDoesNotOvertakeTheWritesThatItCovers() throws MalformedException {
    startInTwoSites();
    replicate();
    receive(new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, HybridTime.ZERO));
    assertEquals(1, logged());
  }

  private void startInTwoSites() {
    PartitionDescriptor partition = LoneHome.partition(LoneHome.table(2, 1));
    TableSpec table =
        new TableSpec(
            "t",
            StrategyKind.MULTI_LEADER,
            PartitionBy.RANGE,
            1,
            1,
            List.of(),
            LoneHome.table(1, 1).quorums());
    home = new LoneHome(home.host.self(), partition, table);
  }

  private void fillPipeline() {
    for (int i = 0; i < PENDING_WRITES_MIN.getInt(); i++) {
      put("v");
    }
  }

  private Bytes nextKey() {
    writes++;
    return Key.of("k" + writes).encodedKey(PartitionBy.RANGE);
  }

  private List<Result> put(String value) {
    Operation put = Requests.put(nextKey(), value);
    Asked call = new Asked(Requests.to(LoneHome.ID).asks(put, Level.OF_TABLE), new ArrayList<>());
    home.replica().handle(call);
    home.endTurn();
    return call.answers();
  }

  private void replicate() throws MalformedException {
    Bytes key = nextKey();
    Version version = new Version(HybridTime.ofMillis(1), new Dot(PEER.value(), writes));
    Write write = new Write(key, new Item.Sibling(version, Value.text("v")), Frontier.EMPTY);
    receive(new LeaderlessMessage.WriteRequest(writes, write));
  }

  private void receive(LeaderlessMessage message) throws MalformedException {
    home.receive(PEER, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), message));
  }

  private long logged() {
    return home.host.recovered(LoneHome.ID).lastIndex();
  }
}
