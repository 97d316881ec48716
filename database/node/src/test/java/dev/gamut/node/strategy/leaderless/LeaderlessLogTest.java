package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.node.statemachine.AppliedPosition;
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
}
