package dev.gamut.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentLoadTest {
  private static final long MILLI = 1_000_000;
  private static final TableId TABLE = new TableId(1);
  private static final PartitionId PARTITION = new PartitionId(7);

  private final RecentLoad load = new RecentLoad();

  private static Request get(boolean passOn) {
    return new Request(
        Envelope.own(Priority.INTERACTIVE, 1, PARTITION, 1, OperationId.NONE, passOn),
        new Operation.Get(Bytes.utf8("k")));
  }

  private void answer(int count, long tookMillis, long atMillis) {
    for (int i = 0; i < count; i++) {
      load.answered(TABLE, get(false), new Result.Missing(), tookMillis * MILLI, atMillis * MILLI);
    }
  }

  private void refuse(Result.Reason reason, int leader, boolean passOn) {
    NodeId named = leader == 0 ? null : new NodeId(leader);
    load.refused(TABLE, get(passOn), new Result.Refused(reason, "", 0, named), 0);
  }

  private NodeStatus status(long atMillis) {
    Map<String, Long> figures = new TreeMap<>();
    load.summary(atMillis * MILLI).putInto(figures);
    return new NodeStatus(new NodeId(1), "serving", 1, 1, List.of(), figures);
  }

  private long refusedUntil(long millis) {
    return NodeLoadMetrics.refusedPerSecond(status(millis), TABLE);
  }

  private static void assertNear(long micros, long told) {
    assertTrue(8 * Math.abs(told - micros) <= micros, micros + " µs are told as " + told);
  }

  /// The monotonic clock begins anywhere.
  @ParameterizedTest
  @ValueSource(longs = {0, 5_000, -5_000, -1_000_000_000, 1_000_000_000_000L})
  void ratesAreThoseOfTheLastWholeSecond(long begin) {
    answer(3, 1, begin + 100);
    assertEquals(0, NodeLoadMetrics.perSecond(status(begin + 999), TABLE));
    answer(2, 1, begin + 999);
    assertEquals(5, NodeLoadMetrics.perSecond(status(begin + 1_000), TABLE));
    answer(9, 1, begin + 1_500);
    assertEquals(5, NodeLoadMetrics.perSecond(status(begin + 1_999), PARTITION));
    assertEquals(9, NodeLoadMetrics.perSecond(status(begin + 2_000), PARTITION));
    assertEquals(9, NodeLoadMetrics.perSecond(status(begin + 2_999)));
    assertEquals(0, NodeLoadMetrics.perSecond(status(begin + 3_000)));
  }

  @Test
  void aSecondWithoutRequestsIsNotSkipped() {
    answer(3, 1, 100);
    answer(1, 1, 2_100);
    assertEquals(0, NodeLoadMetrics.perSecond(status(2_200), TABLE));
    assertEquals(0, NodeLoadMetrics.perSecond(status(2_200), PARTITION));
  }

  @Test
  void percentilesAreOfTheLastFiveToTenSeconds() {
    answer(99, 1, 100);
    answer(2, 100, 200);
    assertNear(1_000, NodeLoadMetrics.p50Micros(status(300), TABLE));
    assertNear(100_000, NodeLoadMetrics.p99Micros(status(300), TABLE));
    answer(1, 1, 5_000);
    assertNear(100_000, NodeLoadMetrics.p99Micros(status(9_999), TABLE));
    assertNear(1_000, NodeLoadMetrics.p99Micros(status(10_000), TABLE));
    assertEquals(0, NodeLoadMetrics.p99Micros(status(15_000), TABLE));
  }

  @Test
  void anIdleNodeHasNoFigures() {
    answer(5, 1, 0);
    refuse(Result.Reason.OVERLOADED, 0, false);
    assertEquals(Map.of(), status(60_000).figures());
    assertEquals(Map.of(TABLE, 1L), load.summary(60_000 * MILLI).refused());
  }

  @Test
  void refusalsCountIfTheCallerIsNotToBlame() {
    refuse(Result.Reason.OVERLOADED, 0, false);
    refuse(Result.Reason.QUORUM_NOT_REACHED, 0, false);
    refuse(Result.Reason.NOT_LEADER, 0, false);
    refuse(Result.Reason.BAD_REQUEST, 0, false);
    refuse(Result.Reason.FORBIDDEN, 0, false);
    refuse(Result.Reason.CONDITION_REQUIRED, 0, false);
    assertEquals(3, refusedUntil(1_000));
    assertEquals(TableLoad.NONE, TableLoad.of(status(2_000), TABLE));
  }

  @Test
  void callersThatAreOnlyShownTheWayAreNotRefused() {
    refuse(Result.Reason.STALE_EPOCH, 0, false);
    refuse(Result.Reason.NOT_LEADER, 2, false);
    assertEquals(0, refusedUntil(1_000));
  }

  @Test
  void aCallerThatCannotReachTheLeaderItselfIsRefusedByTheNodeThatCannotEither() {
    refuse(Result.Reason.NOT_LEADER, 2, true);
    assertEquals(1, refusedUntil(1_000));
  }

  @Test
  void aDroppedTableIsForgotten() {
    answer(5, 1, 0);
    load.retainTables(Set.of());
    assertEquals(0, NodeLoadMetrics.perSecond(status(1_000), TABLE));
  }
}
