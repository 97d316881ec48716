package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.TableId;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class NodeLoadMetricsTest {
  private static final TableId ORDERS = new TableId(1);
  private static final TableId LIKES = new TableId(2);
  private static final PartitionId HOT = new PartitionId(1);

  private static NodeStatus status(int node, Map<String, Long> figures) {
    return new NodeStatus(new NodeId(node), "serving", 1, 1, List.of(), figures);
  }

  @Test
  void aStatusTellsTheLoadOfTablesAndPartitions() {
    Map<String, Long> figures = new TreeMap<>();
    TableLoad orders = new TableLoad(120, 3, 800, 3_100);
    NodeLoadMetrics.put(ORDERS, orders, figures);
    NodeLoadMetrics.put(LIKES, new TableLoad(30, 0, 100, 200), figures);
    NodeLoadMetrics.put(HOT, 90, figures);
    NodeStatus node = status(1, figures);
    assertEquals(orders, TableLoad.of(node, ORDERS));
    assertEquals(90, NodeLoadMetrics.perSecond(node, HOT));
    assertEquals(150, NodeLoadMetrics.perSecond(node));
  }

  @Test
  void whatIsIdleHasNoFigures() {
    Map<String, Long> figures = new TreeMap<>();
    NodeLoadMetrics.put(ORDERS, TableLoad.NONE, figures);
    NodeLoadMetrics.put(HOT, 0, figures);
    assertEquals(Map.of(), figures);
    assertEquals(TableLoad.NONE, TableLoad.of(status(1, figures), ORDERS));
    assertEquals(0, NodeLoadMetrics.perSecond(status(1, figures)));
  }

  @Test
  void severalNodesHaveTheSumOfTheirRatesAndTheGreatestOfTheirPercentiles() {
    Map<String, Long> first = new TreeMap<>();
    Map<String, Long> second = new TreeMap<>();
    NodeLoadMetrics.put(ORDERS, new TableLoad(10, 1, 500, 900), first);
    NodeLoadMetrics.put(ORDERS, new TableLoad(20, 2, 400, 7_000), second);
    assertEquals(
        new TableLoad(30, 3, 500, 7_000),
        TableLoad.of(List.of(status(1, first), status(2, second)), ORDERS));
  }
}
