package dev.gamut.wire.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.wire.LossRange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestTable;
import dev.gamut.wire.StuckTransactionLock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeReportTest {
  private static final PartitionId PARTITION = new PartitionId(12);
  private static final NodeId PEER = new NodeId(2);

  @Test
  void joinsTheFiguresOfASlowRequestAndIgnoresUnknownOnes() {
    var request = new SlowRequest(OperationKind.PUT, PARTITION, Bytes.utf8("k"));
    var details =
        new SlowRequestDetails(Level.LINEARIZABLE, null, SlowRequestDetails.Wait.LOG, 800);
    var table = new SlowRequestTable("orders", PartitionBy.HASH);
    Map<String, Long> figures =
        new TreeMap<>(Map.of(request.figure(), 900L, "slow/future/12/aw", 1L, "slow/put/x/!", 1L));
    details.putInto(request, figures);
    table.putInto(PARTITION, figures);

    assertEquals(
        List.of(new NodeReport.Slow(request, 900, table, details)), report(figures).slowRequests());
  }

  @Test
  void decodesLocksAndLosses() {
    NodeReport report =
        report(Map.of("locked_p12_by_p3_millis", 2_000L, "may_be_lost_p12_n2_50", 70L));

    assertEquals(
        List.of(new StuckTransactionLock(PARTITION, new PartitionId(3), 2_000)),
        report.longLocks());
    assertEquals(List.of(new LossRange(PARTITION, PEER, false, 50, 70)), report.possibleLosses());
    assertEquals(List.of(), NodeReport.of(report.restrictedTo(unused -> false)).longLocks());
  }

  @Test
  void distinguishesAbsentFiguresFromZero() {
    NodeReport report =
        report(
            Map.of(
                "data_bytes", 0L,
                "disk_busy_percent", 40L,
                "breaker_open_n2", 0L,
                "link_down_n2", 1L));

    assertEquals(Long.valueOf(0), report.dataBytes());
    assertNull(report.freeDiskBytes());
    assertEquals(40, report.busyPercent());
    assertEquals(NodeReport.Transfers.NONE, report.transfers());
    assertFalse(report.isBreakerOpen(PEER));
    assertTrue(report.isLinkDown(PEER));
  }

  private static NodeReport report(Map<String, Long> figures) {
    return NodeReport.of(new NodeStatus(new NodeId(1), "serving", 0, 0, List.of(), figures));
  }
}
