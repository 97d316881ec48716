package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a leaderless replica may acknowledge a write, and when it may confirm a cutover lock.
final class WriteAcknowledgmentTest {
  private static TableSpec inCutover(TableSpec table) {
    return TableCopy.switching(TableCopy.copiedTo(table, new TableId(2)), 1);
  }

  private static List<Result> send(LoneHome home, Operation operation) {
    Asked call =
        new Asked(Requests.to(LoneHome.ID).asks(operation, Level.OF_TABLE), new ArrayList<>());
    home.replica().handle(call);
    home.pass();
    home.pass();
    return call.answers();
  }

  private static List<Result> write(LoneHome home) {
    return send(home, Requests.put(Key.of("k").encodedKey(PartitionBy.RANGE), "v"));
  }

  private static List<Result> lock(LoneHome home) {
    return send(
        home,
        new Operation.MigrationOperation(new MigrationRequest.LockAll(1, 2_048, WriteName.NONE)));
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
          LoneHome home = new LoneHome(LoneHome.table(2, 1));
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
  void aLockIsNotConfirmedWhileAWriteIsInFlight() throws MalformedException {
    LoneHome home = new LoneHome(inCutover(LoneHome.table(2, 2)));
    assertEquals(List.of(), write(home));
    List<Result> responses = lock(home);
    assertEquals(List.of(), responses, "responses during a write");
    acknowledgeWrites(home);
    assertInstanceOf(Result.MigrationState.class, responses.getFirst());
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
    TableSpec table = inCutover(LoneHome.table(2, 1));
    LoneHome before = new LoneHome(table);
    assertInstanceOf(Result.MigrationState.class, lock(before).getFirst());
    LoneHome restarted = new LoneHome(LoneHome.partition(table), table, before);
    List<Result> responses = write(restarted);
    assertEquals(List.of(), responses, "responses while locked");
    restarted.replica().alter(TableCopy.givenUp(table));
    restarted.pass();
    assertApplied(responses);
  }
}
