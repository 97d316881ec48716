package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderlessLogTest {
  /// What is read for a replica may come when it has ended, and the next one has begun its log.
  @Test
  void aReplicaThatHasEndedWritesNothingIntoTheLogOfTheNextOne() {
    LoneHome home = new LoneHome(LoneHome.table(1, 1));
    LeaderlessLog log =
        new LeaderlessLog(
            home.host,
            home.machine,
            LoneHome.ID,
            new LeaderlessLog.Start(AppliedPosition.START, List.of(), 1),
            () -> {});
    long before = home.host.recovered(LoneHome.ID).lastIndex();
    log.close();
    log.append(Bytes.utf8("late"), HybridTime.ZERO, _ -> {});
    assertEquals(before, home.host.recovered(LoneHome.ID).lastIndex());
  }

  @Test
  void closingAReplicaRejectsOnlyTheRequestsThatAwaitItsLog() {
    LoneHome home = new LoneHome(LoneHome.table(1, 1));
    List<Result> results = new ArrayList<>();
    Operation lock =
        new Operation.MigrationOperation(new MigrationRequest.LockAll(1, 1_000, WriteName.NONE));
    Replica replica = home.replica();
    replica.handle(InternalCall.of(home.host, replica.descriptor(), lock, results::add));
    home.pass();
    replica.handle(InternalCall.of(home.host, replica.descriptor(), lock, results::add));
    assertEquals(1, results.size());

    replica.close();
    home.pass();

    assertEquals(2, results.size());
    assertEquals(Result.Reason.DRAINING, ((Result.Refused) results.getLast()).reason());
  }
}
