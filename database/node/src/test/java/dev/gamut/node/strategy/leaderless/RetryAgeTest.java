package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableCopy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.ItemRequest;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.ItemResponse;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.WriteRetryHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica that restarted after a write's first attempt must not report that it never received
/// the write. The age in a lookup therefore includes the time that the retry waited on the node.
final class RetryAgeTest {
  private static final long SECOND = 1_000_000_000L;

  private final LoneHome home = new LoneHome(LoneHome.table(3, 2));
  private final List<Result> answers = new ArrayList<>();

  private static Request put(long ageNanos) {
    return put(ageNanos, 0);
  }

  private static Request put(long ageNanos, long use) {
    return put(new WriteRetryHistory(ageNanos, 0, false), use);
  }

  private static Request put(WriteRetryHistory attempts, long use) {
    Envelope envelope =
        new Envelope(
            1,
            "",
            Priority.INTERACTIVE,
            5 * SECOND,
            Requests.name(9, 1, 1),
            use,
            Level.OF_TABLE,
            Bytes.EMPTY,
            LoneHome.ID,
            PartitionDescriptor.FIRST_EPOCH,
            false,
            0,
            attempts,
            false);
    return new Request(envelope, Requests.put(Key.of("k").encodedKey(PartitionBy.RANGE), "v"));
  }

  private NodeCall call(Request request) {
    long deadline = home.host.monotonicNanos() + request.envelope().remainingNanos();
    return new InternalCall(request, deadline, (result, _) -> answers.add(result));
  }

  private void pass(int tenths) {
    for (int i = 0; i < tenths; i++) {
      home.pass();
    }
  }

  @Test
  void aDelayedWriteIsReturnedToItsClientIfTheOtherReplicasAreSlow() {
    home.replica().handle(call(put(0).late(SECOND / 5)));
    pass(4);
    assertEquals(List.of(), answers);
    pass(2);
    var refused = assertInstanceOf(Result.Refused.class, answers.getFirst());
    assertEquals(Result.Reason.QUORUM_NOT_REACHED, refused.reason());
  }

  @Test
  void aDelayedWriteWithAContextIsNotExecutedWithoutALookup() {
    Operation delete =
        new Operation.Delete(
            Key.of("k").encodedKey(PartitionBy.RANGE), new Condition.Seen(Context.NOTHING));
    home.replica().handle(call(put(0).with(delete).late(SECOND / 5)));
    pass(50);
    assertInstanceOf(Result.Refused.class, answers.getFirst());
  }

  /// A client sends such an attempt after its lookups were blocked, and does not retry it.
  @Test
  void aSoleAttemptOfADeleteGetsAResponseAfterASlowRead() throws MalformedException {
    LoneHome replica = new LoneHome(LoneHome.table(3, 2).with(Quorums.majorities(3)));
    Operation delete =
        new Operation.Delete(Key.of("k").encodedKey(PartitionBy.RANGE), new Condition.Always());
    replica.host.sent.clear();
    replica.replica().handle(call(put(new WriteRetryHistory(0, 1, false), 0).with(delete)));
    ByteReader sent = new ByteReader(replica.host.sent.getFirst().body());
    assertEquals(LoneHome.PLAIN, sent.u8());
    long id = assertInstanceOf(ItemRequest.class, LeaderlessCodec.read(sent)).id();
    replica.pass();
    replica.pass();

    Version recent = new Version(HybridTime.ofMillis(replica.host.wallMillis()), new Dot(2, 1));
    ItemResponse response = new ItemResponse(id, Item.of(recent, Value.text("v")));
    replica.receive(new NodeId(2), out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), response));
    for (int i = 0; i < 50; i++) {
      replica.pass();
    }

    assertEquals(1, answers.size());
  }

  @Test
  void aSlowCheckOfALastWriterWinsPutWithoutAnAgeCountsAsADelay() {
    Quorums quorums = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);
    LoneHome replica = new LoneHome(LoneHome.table(3, 2).with(quorums));
    RequestShape undated = RequestShape.of(put(0)).undated();
    long use =
        new TableUse(ClientApi.JAVA, Release.CURRENT, RequestIntent.INTERNAL, undated).code();
    replica.replica().handle(call(put(0, use)));
    for (int i = 0; i < 51; i++) {
      replica.pass();
    }
    assertInstanceOf(Result.Refused.class, answers.getFirst());
  }

  @Test
  void aWriteThatACutoverHasDelayedIsReturnedToItsClient() {
    Operation lock =
        new Operation.MigrationOperation(new MigrationRequest.LockAll(1, 2_048, WriteName.NONE));
    home.replica().handle(InternalCall.of(home.host, home.replica().descriptor(), lock, _ -> {}));
    home.replica().handle(call(put(0)));
    pass(2);
    assertEquals(List.of(), answers);
    home.replica().alter(TableCopy.givenUp(TableCopy.switching(home.machine.table(), 1)));
    pass(2);
    assertEquals(1, answers.size(), "responses");
    assertInstanceOf(Result.Refused.class, answers.getFirst());
  }

  @Test
  void theLookupOfADelayedWriteNearItsDeadlineLeavesTimeForOnlyOneMoreAttempt() {
    home.replica().handle(call(put(0).late(7 * SECOND / 2)));
    pass(11);
    assertEquals(List.of(), answers);
    pass(2);
    assertInstanceOf(Result.Refused.class, answers.getFirst());
  }

  @Test
  void aRetryIsReturnedToItsClientIfReachableReplicasDoNotRespond() {
    home.replica().handle(call(put(SECOND)));
    pass(19);
    assertEquals(List.of(), answers);
    pass(2);
    assertEquals(List.of(Result.Refused.LOOKUP_BLOCKED), answers);
  }

  @Test
  void aConditionalRetryIsReturnedToItsClientIfReachableReplicasDoNotRespond() {
    Operation delete =
        new Operation.Delete(Key.of("k").encodedKey(PartitionBy.RANGE), new Condition.Present());
    home.replica().handle(call(put(SECOND).with(delete)));
    pass(21);
    assertEquals(List.of(Result.Refused.LOOKUP_BLOCKED), answers);
  }

  @Test
  void aRetryNearItsDeadlineWaitsForTheOtherReplicasUntilThen() {
    NodeCall retry = call(put(SECOND));
    pass(31);
    home.replica().handle(retry);
    pass(18);
    assertEquals(List.of(), answers);
    pass(2);
    Outcome unknown = new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED);
    assertEquals(List.of(new Result.Written(unknown)), answers);
  }

  @Test
  void theAgeOfARetryIncludesItsWaitOnTheNode() throws MalformedException {
    NodeCall retry = call(put(SECOND));
    pass(7);
    home.replica().handle(retry);
    ByteReader sent = new ByteReader(home.host.sent.getLast().body());
    assertEquals(LoneHome.PLAIN, sent.u8());
    var lookup = assertInstanceOf(RetryLookupRequest.class, LeaderlessCodec.read(sent));
    assertEquals(SECOND + 7 * SECOND / 10, lookup.ageNanos());
  }
}
