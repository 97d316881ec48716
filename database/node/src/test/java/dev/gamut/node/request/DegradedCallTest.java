package dev.gamut.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.leaderless.LoneHome;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Which reads of an overloaded table become eventually consistent.
final class DegradedCallTest {
  private static Level degrade(Level requested) {
    Request read = Requests.to(LoneHome.ID).asks(new Operation.Get(Bytes.utf8("k")), requested);
    NodeCall call =
        DegradedCall.of(
            new Asked(read, new ArrayList<>()),
            Degradation.NONE.withEventualReads(),
            new LoneHome(LoneHome.table(1, 1)).replica());
    return call.request().envelope().level();
  }

  @Test
  void aReadWithoutALevelIsDegraded() {
    assertEquals(Level.eventual(), degrade(Level.OF_TABLE));
  }

  @Test
  void aReadThatSpecifiesALevelKeepsIt() {
    assertEquals(Level.LINEARIZABLE, degrade(Level.LINEARIZABLE), "an explicit level is kept");
  }
}
