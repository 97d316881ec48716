package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.protocol.leaderless.message.LeaderlessCodec;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.CopyRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a leaderless replica may acknowledge a write, and when it may confirm a cutover lock.
final class WriteAcknowledgmentTest {
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(7),
          new TableId(1),
          PartitionDescriptor.FIRST_EPOCH,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF, new NodeId(2)),
          new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L)));

  private static TableSpec table(int writeQuorum) {
    Quorums quorums = new Quorums(1, writeQuorum, false, ConflictPolicy.SIBLINGS);
    return new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.RANGE, 1, 2, List.of(), quorums);
  }

  private static TableSpec inCutover(TableSpec table) {
    return TableCopy.switching(TableCopy.copiedTo(table, new TableId(2)), 1);
  }

  private static List<Result> send(LoneHome home, Operation operation) {
    Asked call =
        new Asked(Requests.to(PARTITION.id()).asks(operation, Level.OF_TABLE), new ArrayList<>());
    home.replica().handle(call);
    home.pass();
    home.pass();
    return call.answers();
  }

  private static List<Result> write(LoneHome home) {
    return send(home, Requests.put(Key.of("k").place(PartitionBy.RANGE), "v"));
  }

  private static List<Result> lock(LoneHome home) {
    return send(home, new Operation.OfCopy(new CopyRequest.LockAll(1, 2_048, WriteName.NONE)));
  }

  private static void assertApplied(List<Result> responses) {
    Result.Written written = assertInstanceOf(Result.Written.class, responses.getFirst());
    assertInstanceOf(Outcome.Applied.class, written.outcome());
  }

  @Test
  void aWriteIsAcknowledgedOnlyOnceItIsDurable() {
    assertDetected(
        Defect.COUNT_ITSELF_BEFORE_DURABLE,
        "responses before the sync.*Applied",
        () -> {
          LoneHome home = new LoneHome(SELF, PARTITION, table(1));
          home.host.stallDisk();
          List<Result> responses = write(home);
          assertEquals(List.of(), responses, "responses before the sync");
          home.host.resumeDisk();
          home.pass();
          assertApplied(responses);
        });
  }

  /// The copy would miss a write that is acknowledged after the lock.
  @Test
  void aLockIsNotConfirmedWhileAWriteIsInFlight() {
    assertDetected(
        Defect.LOCK_WHILE_WRITING,
        "responses during a write.*CopyState",
        () -> {
          LoneHome home = new LoneHome(SELF, PARTITION, inCutover(table(2)));
          assertEquals(List.of(), write(home));
          List<Result> responses = lock(home);
          assertEquals(List.of(), responses, "responses during a write");
          acknowledgeWrites(home);
          assertInstanceOf(Result.CopyState.class, responses.getFirst());
        });
  }

  private static void acknowledgeWrites(LoneHome home) throws MalformedException {
    for (LoneReplicaHost.Sent sent : List.copyOf(home.host.sent)) {
      ByteReader in = new ByteReader(sent.body());
      if (in.u8() == LoneHome.PLAIN
          && LeaderlessCodec.read(in) instanceof LeaderlessMessage.WriteRequest request) {
        LeaderlessMessage response = new LeaderlessMessage.WriteResponse(request.id());
        home.receive(sent.to(), out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), response));
      }
    }
    home.pass();
  }

  @Test
  void aLockSurvivesARestart() {
    assertDetected(
        Defect.FORGET_LOCK_AT_RESTART,
        "responses while locked.*Applied",
        () -> {
          TableSpec table = inCutover(table(1));
          LoneHome before = new LoneHome(SELF, PARTITION, table);
          assertInstanceOf(Result.CopyState.class, lock(before).getFirst());
          LoneHome restarted = new LoneHome(PARTITION, table, before);
          List<Result> responses = write(restarted);
          assertEquals(List.of(), responses, "responses while locked");
          restarted.replica().alter(TableCopy.givenUp(table));
          restarted.pass();
          assertApplied(responses);
        });
  }
}
