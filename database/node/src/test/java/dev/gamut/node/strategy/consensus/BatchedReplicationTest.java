package dev.gamut.node.strategy.consensus;

import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.DESCRIPTOR;
import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.ID;
import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.PEER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replication that no client waits for is batched, and all other replication is not delayed.
final class BatchedReplicationTest {
  private static final Bytes KEY = Key.of("k").encodedKey(PartitionBy.RANGE);
  private static final Operation PUT = Requests.put(KEY, "v");
  private static final Operation GET = new Operation.Get(KEY);
  private static final long HEARTBEAT_NANOS = RaftConfig.defaults().heartbeatNanos();

  private final RaftReplicaFixture node = new RaftReplicaFixture();
  private long sentIndex;
  private long round;

  @Test
  void anAsyncFollowerAcknowledgesConsecutiveWritesTogether() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    for (int i = 0; i < 10; i++) {
      append(PUT);
    }
    assertEquals(List.of(), acknowledged());
    node.loop.pass(AppendCoalescer.DELAY_NANOS.get());
    assertEquals(List.of(10L), acknowledged());
  }

  @Test
  void aSemiSyncFollowerDelaysNothing() throws MalformedException {
    follow(Acknowledgement.NONE);
    append(PUT);
    assertEquals(List.of(1L), acknowledged());
  }

  @Test
  void aConditionalWriteIsNotDelayed() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    append(PUT);
    append(new Operation.Put(KEY, new Condition.Absent(), Value.text("v")));
    assertEquals(List.of(1L, 2L), acknowledged());
  }

  @Test
  void aFollowerAppendsWhatItHoldsWhenItsLeaderFails() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    append(PUT);
    node.replica().peerExited(PEER);
    assertEquals(1, node.lastIndex());
  }

  @Test
  void aFollowerAppendsWhatItHoldsBeforeItHandlesAnotherMessage() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    append(PUT);
    node.receive(new RaftMessage.TimeoutNow(1));
    assertEquals(1, node.lastIndex());
  }

  @Test
  void writesAfterAGapAreNotMerged() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    append(PUT);
    sentIndex++;
    append(PUT);
    assertEquals(List.of(1L), acknowledged());
    assertEquals(1, sent(RaftMessage.AppendEntriesRejected.class).size());
  }

  @Test
  void aReadSuspendsBatchingForAWhile() throws MalformedException {
    follow(Acknowledgement.ASYNC);
    heartbeatAfter(HEARTBEAT_NANOS);
    heartbeatAfter(HEARTBEAT_NANOS / 2);
    append(PUT);
    assertEquals(List.of(1L), acknowledged());
    for (long nanos = 0; nanos < AppendCoalescer.SUSPENSION_NANOS.get(); nanos += HEARTBEAT_NANOS) {
      heartbeatAfter(HEARTBEAT_NANOS);
    }
    append(PUT);
    assertEquals(List.of(1L), acknowledged());
  }

  @Test
  void readsThatWaitOnAnAsyncLeaderAreAnnouncedOnce() throws MalformedException {
    lead(Acknowledgement.ASYNC);
    assertEquals(1, handle(Requests.to(ID).asks(PUT)).size());
    node.host.sent.clear();
    List<Result> read = handle(Requests.to(ID).asks(GET, Level.LINEARIZABLE));
    assertEquals(List.of(), read);
    List<RaftMessage.Heartbeat> heartbeats = sent(RaftMessage.Heartbeat.class);
    assertEquals(2, heartbeats.size());
    node.receive(new RaftMessage.HeartbeatResponse(2, heartbeats.getFirst().round(), 0, 0));
    handle(Requests.to(ID).asks(GET, Level.LINEARIZABLE));
    assertEquals(heartbeats, sent(RaftMessage.Heartbeat.class));
  }

  @Test
  void anEventualGetOnAnAsyncLeaderReturnsCommittedDataWithoutWaiting() throws MalformedException {
    lead(Acknowledgement.ASYNC);
    assertEquals(1, handle(Requests.to(ID).asks(PUT)).size());
    List<Result> read = handle(Requests.to(ID).asks(GET, Level.eventual()));
    assertEquals(1, read.size());
    assertInstanceOf(Result.Missing.class, read.getFirst());
  }

  @Test
  void aFinishIsReplicatedTogetherWithTheNextWrite() throws MalformedException {
    long before = leadAndFinish();
    handle(Requests.to(ID).asks(PUT));
    assertEquals(before + 2, node.lastIndex());
    List<RaftMessage.AppendEntries> appends = sent(RaftMessage.AppendEntries.class);
    assertEquals(List.of(2), appends.stream().map(each -> each.entries().size()).toList());
  }

  @Test
  void aFinishIsProposedWhenAReadArrives() throws MalformedException {
    long before = leadAndFinish();
    handle(Requests.to(ID).asks(GET, Level.LINEARIZABLE));
    assertEquals(before + 1, node.lastIndex());
  }

  @Test
  void aFinishIsProposedAloneIfNothingFollows() throws MalformedException {
    long before = leadAndFinish();
    node.loop.pass(PendingWrites.FINISH_DELAY_NANOS.get());
    node.replica().endTurn();
    assertEquals(before + 1, node.lastIndex());
  }

  /// Returns the last index, after checking that the finish is deferred.
  private long leadAndFinish() throws MalformedException {
    lead(Acknowledgement.NONE);
    node.host.sent.clear();
    long before = node.lastIndex();
    TransactionRequest.TransactionId id = new TransactionRequest.TransactionId(9, 1, 1);
    handle(
        Requests.to(ID).asks(new Operation.OfTransaction(new TransactionRequest.Finish(id, true))));
    assertTrue(node.host.sent.isEmpty(), "the finish is deferred");
    return before;
  }

  private void follow(Acknowledgement acknowledgement) throws MalformedException {
    TableStateMachine table = node.newTable(ReplicaLimits.DEFAULT);
    node.start(
        StrategyKind.SINGLE_LEADER,
        new SingleLeaderStateMachine(node.store, DESCRIPTOR, table, acknowledgement));
    node.receive(new RaftMessage.AppendEntries(1, 0, 0, 0, 0, HybridTime.ZERO, List.of()));
    node.host.sent.clear();
  }

  private void lead(Acknowledgement acknowledgement) throws MalformedException {
    follow(acknowledgement);
    node.elect();
    node.acknowledgeAll();
    node.acknowledgeAll();
  }

  private List<Result> handle(Request request) {
    List<Result> answers = new ArrayList<>();
    node.handle(request, answers);
    return answers;
  }

  private void append(Operation write) throws MalformedException {
    long previous = sentIndex++;
    Bytes command = new Command(1, Requests.name(9, sentIndex, 1), write).encode();
    Entry entry =
        new Entry(sentIndex, 1, HybridTime.ofMillis(sentIndex), Entry.Kind.COMMAND, command);
    node.receive(
        new RaftMessage.AppendEntries(
            1, previous, previous == 0 ? 0 : 1, 0, round, HybridTime.ZERO, List.of(entry)));
  }

  private void heartbeatAfter(long nanos) throws MalformedException {
    node.loop.pass(nanos);
    node.receive(new RaftMessage.Heartbeat(1, 0, ++round, HybridTime.ZERO, 0));
  }

  private List<Long> acknowledged() {
    return sent(RaftMessage.AppendEntriesAccepted.class).stream()
        .map(RaftMessage.AppendEntriesAccepted::matchIndex)
        .toList();
  }

  private <M> List<M> sent(Class<M> kind) {
    return node.host.sent.stream()
        .map(LoneReplicaHost.Sent::ofRaft)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }
}
