package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply.MemberStatus;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The history of a cluster of three nodes.
final class MetricHistoryTest {
  private static final List<Member> MEMBERS =
      IntStream.rangeClosed(1, 3)
          .mapToObj(id -> new Member(new NodeId(id), "127.0.0.1:" + (7400 + id), ""))
          .toList();

  private final MetricHistory history = new MetricHistory();

  private static Catalog catalog(int tables) {
    Catalog catalog = Catalog.first(new UUID(1, 1), MEMBERS);
    List<NodeId> nodes = MEMBERS.stream().map(Member::id).toList();
    for (int t = 1; t <= tables; t++) {
      TableId id = new TableId(t);
      var partition =
          new PartitionDescriptor(new PartitionId(t), id, 1, 1, Bytes.EMPTY, null, nodes);
      TableSpec spec = TableSpec.consensus("table" + t).withPartitions(1).withReplicas(3);
      catalog = catalog.with(t, new Table(id, spec, List.of(partition)), catalog.counters());
    }
    return catalog;
  }

  private static MemberStatus responding(int node, Map<String, Long> figures) {
    NodeStatus status = new NodeStatus(new NodeId(node), "serving", 1, 1, List.of(), figures);
    return new MemberStatus(MEMBERS.get(node - 1), status, "");
  }

  private static MemberStatus down(int node) {
    return new MemberStatus(MEMBERS.get(node - 1), null, "connection refused");
  }

  /// Table `t` has `t` requests per second, with a 99th percentile of `100 t` microseconds.
  private static Map<String, Long> load(int tables) {
    Map<String, Long> figures = new TreeMap<>();
    for (int t = 1; t <= tables; t++) {
      NodeLoadMetrics.put(new TableId(t), new TableLoad(t, 1, t, 100L * t), figures);
    }
    return figures;
  }

  private static Instant at(long seconds) {
    return Instant.ofEpochSecond(seconds);
  }

  private JsonNode json(long seconds, Catalog catalog, @Nullable Predicate<String> mayRead) {
    return new JsonMapper().valueToTree(history.toMap(at(seconds), catalog, mayRead));
  }

  @Test
  void valuesThatANodeDoesNotReportAreNull() {
    Map<String, Long> earlierRelease = Map.of(NodeStatus.FREE_DISK_BYTES, 7L);
    Map<String, Long> current =
        Map.of(NodeStatus.FREE_DISK_BYTES, 9L, NodeStatus.RESIDENT_MEMORY_BYTES, 5L);
    List<MemberStatus> all =
        List.of(responding(1, current), responding(2, earlierRelease), responding(3, current));
    history.record(at(0), catalog(0), all);
    history.record(at(30), catalog(0), List.of(all.get(0), all.get(1), down(3)));
    history.record(at(60), catalog(0), List.of(down(1), down(2), down(3)));

    JsonNode json = json(60, catalog(0), null);
    assertEquals("[5,5]", json.at("/nodes/0/memoryBytes").toString());
    assertEquals("[null,null]", json.at("/nodes/1/memoryBytes").toString());
    assertEquals("[7,7]", json.at("/nodes/1/freeDiskBytes").toString());
    assertEquals("[0,null]", json.at("/nodes/2/busyPercent").toString());
  }

  @Test
  void totalsIncludeOnlyReadableTables() {
    Catalog catalog = catalog(3);
    history.record(at(0), catalog, List.of(responding(1, load(3)), responding(2, load(2))));

    JsonNode all = json(0, catalog, null);
    assertEquals("[9]", all.get("perSecond").toString());
    assertEquals("[300]", all.get("p99Micros").toString());

    JsonNode some = json(0, catalog, "table2"::equals);
    assertEquals("[4]", some.get("perSecond").toString());
    assertEquals("[2]", some.get("refusedPerSecond").toString());
    assertEquals("[200]", some.get("p99Micros").toString());
    assertEquals(List.of("table2"), some.get("tables").findValuesAsString("name"));
  }

  @Test
  void atMostAnHourAndAFixedNumberOfSamplesAreRetained() {
    for (int second = 1; second <= 500; second++) {
      history.record(at(second), catalog(0), List.of(responding(1, Map.of())));
    }
    assertEquals(MetricHistory.SAMPLES_MAX, json(500, catalog(0), null).get("times").size());
    assertEquals(10, json(3_600 + 490, catalog(0), null).get("times").size());
  }

  @Test
  void onlyTheBusiestTablesAreRetainedButAllAreCounted() {
    int tables = MetricHistory.TABLES_MAX + 1;
    Catalog catalog = catalog(tables);
    history.record(at(0), catalog, List.of(responding(1, load(tables))));

    JsonNode all = json(0, catalog, null);
    assertEquals(tables * (tables + 1) / 2, all.at("/perSecond/0").asInt());
    assertFalse(all.get("tables").findValuesAsString("name").contains("table1"));
    assertEquals("[null]", json(0, catalog, "table1"::equals).get("perSecond").toString());
  }

  @Test
  void samplesStayInOrderWhenTheClockIsSetBack() {
    for (long second : List.of(0L, 60L, 30L)) {
      history.record(at(second), catalog(0), List.of(responding(1, Map.of())));
    }
    assertEquals(
        "[\"1970-01-01T00:00:00Z\",\"1970-01-01T00:00:30Z\"]",
        json(30, catalog(0), null).get("times").toString());
  }

  @Test
  void largerClustersAreSampledLessOften() {
    assertEquals(Duration.ofSeconds(30), MetricHistory.interval(10));
    assertEquals(Duration.ofSeconds(210), MetricHistory.interval(62));
  }
}
