package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// The entries that a leaderless replica has not applied count toward the backlog of its loop.
final class BacklogTest {
  private final LoneHome home = new LoneHome(LoneHome.table(2, 1));

  private void fillBacklog() {
    home.store.stall(true);
    for (int i = 0; i < 50; i++) {
      Operation put =
          Requests.put(Key.of("k" + i).encodedKey(PartitionBy.RANGE), "v".repeat(100_000));
      home.replica()
          .handle(new Asked(Requests.to(LoneHome.ID).asks(put, Level.OF_TABLE), new ArrayList<>()));
    }
    home.pass();
    assertTrue(home.host.backpressure().isBacklogFull());
  }

  @Test
  void theBacklogEndsWithTheStall() {
    fillBacklog();
    home.store.stall(false);
    home.pass();
    assertFalse(home.host.backpressure().isBacklogFull());
  }

  @Test
  void aClosedReplicaLeavesNoBacklog() {
    fillBacklog();
    home.replica().close();
    assertFalse(home.host.backpressure().isBacklogFull());
  }
}
