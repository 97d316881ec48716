package dev.gamut.node.request;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.leaderless.LoneHome;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which reads of an overloaded table become eventually consistent.
final class DegradedCallTest {
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(7),
          new TableId(1),
          PartitionDescriptor.FIRST_EPOCH,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF),
          new PartitionDescriptor.Peers(List.of(), List.of(1L)));

  private static final TableSpec TABLE =
      new TableSpec(
          "t",
          StrategyKind.LEADERLESS,
          PartitionBy.RANGE,
          1,
          1,
          List.of(),
          new Quorums(1, 1, false, ConflictPolicy.SIBLINGS));

  private static Level degrade(Level requested) {
    Request read = Requests.to(PARTITION.id()).asks(new Operation.Get(Bytes.utf8("k")), requested);
    NodeCall call =
        DegradedCall.of(
            new Asked(read, new ArrayList<>()),
            Degradation.NONE.withEventualReads(),
            new LoneHome(SELF, PARTITION, TABLE).replica());
    return call.request().envelope().level();
  }

  @Test
  void aReadWithoutALevelIsDegraded() {
    assertEquals(Level.eventual(), degrade(Level.OF_TABLE));
  }

  @Test
  void aReadThatSpecifiesALevelKeepsIt() {
    assertDetected(
        Defect.DEGRADE_NAMED_LEVELS,
        "an explicit level is kept",
        () ->
            assertEquals(
                Level.LINEARIZABLE, degrade(Level.LINEARIZABLE), "an explicit level is kept"));
  }
}
