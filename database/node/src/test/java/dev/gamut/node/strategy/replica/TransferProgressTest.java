package dev.gamut.node.strategy.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
  private static final long SECOND = 1_000_000_000;

  private final List<String> log = new ArrayList<>();
  private long nowNanos;
  private long totalBytes;
  private final TransferProgress progress =
      new TransferProgress(new PartitionId(3), () -> nowNanos, log::add, n -> totalBytes += n);

  @Test
  void aTransferLogsItsStartProgressResumptionAndEnd() {
    progress.setWaiting(true);
    progress.setWaiting(true);
    progress.start("snapshot", new NodeId(1), 900);
    for (int seconds : new int[] {1, 2, 2, 1, 30}) {
      nowNanos += seconds * SECOND;
      progress.received(100);
    }
    progress.complete();
    progress.abort();
    String common = " partition=p3 from=n1 bytes=";
    assertEquals(
        List.of(
            "transfer-wait partition=p3",
            "transfer-start" + common + "0 estimatedBytes=900 kind=snapshot",
            "transfer-progress" + common + "300 estimatedBytes=900 millis=5000",
            "transfer-resume" + common + "500 estimatedBytes=900 gapMillis=30000",
            "transfer-end" + common + "500 estimatedBytes=900 outcome=complete"),
        log);
    assertEquals(500, totalBytes);
  }

  @Test
  void figuresShowOnlyWaitingAndRunningTransfers() {
    progress.setWaiting(true);
    assertEquals(Map.of(NodeStatus.TRANSFERS_WAITING, 1L), figures());
    progress.start("rebuild", new NodeId(1), 0);
    progress.received(7);
    assertEquals(
        Map.of(NodeStatus.TRANSFERS_RUNNING, 1L, NodeStatus.TRANSFERS_RUNNING_BYTES, 7L),
        figures());
    progress.abort();
    assertEquals(Map.of(), figures());
  }

  private Map<String, Long> figures() {
    Map<String, Long> figures = new TreeMap<>();
    progress.addFigures(figures);
    return figures;
  }
}
