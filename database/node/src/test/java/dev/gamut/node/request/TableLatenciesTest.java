package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Priority;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.SlowRequestTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TableLatenciesTest {
  private static final long MILLI = 1_000_000;
  private static final long MINUTE = 60_000 * MILLI;

  private static final SlowRequestDetails DETAILS =
      new SlowRequestDetails(
          Level.parse("linearizable<50ms | eventual"), null, Wait.REPLICAS, 9_000);

  private final TableLatencies times = new TableLatencies();

  TableLatenciesTest() {
    times.setTables(specs(IntStream.rangeClosed(1, 60).mapToObj(TableId::new).toList()));
  }

  private static Map<TableId, TableSpec> specs(Collection<TableId> tables) {
    Map<TableId, TableSpec> specs = new TreeMap<>();
    tables.forEach(table -> specs.put(table, TableSpec.consensus("table" + table.value())));
    return specs;
  }

  private void get(int table, String key, long millis, long nowNanos) {
    Request request =
        new Request(
            Envelope.own(Priority.INTERACTIVE, 1, new PartitionId(table), 1),
            new Operation.Get(Bytes.utf8(key)));
    times.answered(new TableId(table), request, millis * MILLI);
    if (millis * MILLI >= TableLatencies.SLOW_NANOS_MIN) {
      long begunNanos = nowNanos - millis * MILLI;
      times.slow(new TableId(table), request, DETAILS, begunNanos, nowNanos);
    }
  }

  @Test
  void theSlowestOfTheLastTenMinutesAreKeptWithTheirKeys() {
    for (int i = 1; i <= 30; i++) {
      get(1, "k" + i, i, 0);
    }
    List<TableLatencies.Slow> slowest = times.slowest();
    assertEquals(10, slowest.size());
    SlowRequest first = slowest.getFirst().request();
    assertEquals(new SlowRequest(OperationKind.GET, new PartitionId(1), Bytes.utf8("k30")), first);
    assertEquals(first, requireNonNull(SlowRequest.of(first.figure())));
    Map<String, Long> figures = new TreeMap<>();
    DETAILS.putInto(first, figures);
    NodeStatus status = new NodeStatus(new NodeId(1), "serving", 1, 1, List.of(), figures);
    assertEquals(Map.of(first.figure(), DETAILS), SlowRequestDetails.of(status));
    assertNull(SlowRequest.of(figures.keySet().iterator().next()), "to earlier releases");
    assertNull(SlowRequest.of("slow/of-a-later-release/1/"));
    get(1, "late", 12, 11 * MINUTE);
    assertEquals(1, times.slowest().size());
  }

  @Test
  void neitherOneTableNorOneKeyHidesTheOthers() {
    for (int table = 1; table <= 6; table++) {
      for (int i = 0; i < 20; i++) {
        get(table, "k" + i, 3_000, 0);
      }
    }
    for (int i = 0; i < 20; i++) {
      get(7, "same", 20 + i, 0);
    }
    get(7, "other", 15, 0);
    assertEquals(50, times.slowest().size());
    assertEquals(
        List.of(39 * MILLI, 15 * MILLI),
        times.slowest().stream()
            .map(TableLatencies.Slow::nanos)
            .filter(nanos -> nanos < 3_000 * MILLI)
            .toList());
  }

  @Test
  void aSlowRequestKeepsTheNameOfATableThatIsGone() {
    get(1, "k", 50, 0);
    times.setTables(Map.of());
    Map<String, Long> figures = new TreeMap<>();
    times.slowest().getFirst().table().putInto(new PartitionId(1), figures);
    NodeStatus status = new NodeStatus(new NodeId(1), "serving", 1, 1, List.of(), figures);
    assertEquals(
        Map.of(new PartitionId(1), new SlowRequestTable("table1", PartitionBy.HASH)),
        SlowRequestTable.of(status));
  }

  @Test
  void aRequestThatEndsAfterACutoverIsListedUnderTheNameOfItsTable() {
    TableSpec orders = TableSpec.consensus("orders");
    TableId copy = new TableId(2);
    times.setTables(
        Map.of(new TableId(1), TableCopy.replaced(orders, copy, "replaced_1", 1), copy, orders));
    get(1, "k", 50, 0);
    assertEquals("orders", times.slowest().getFirst().table().name());
  }

  @Test
  void fiftyTablesHaveTimesOfTheirOwn() {
    for (int i = 1; i <= 60; i++) {
      get(i, "k", 1, 0);
    }
    assertEquals(51, times.byTable().size());
    assertEquals(10, requireNonNull(times.byTable().get(TableLatencies.OTHERS)).total());
  }

  @Test
  void droppedTablesLeaveTheirPlacesToOthers() {
    for (int i = 1; i <= 51; i++) {
      get(i, "k", 1, 0);
    }
    Set<TableId> rest = new TreeSet<>(times.byTable().keySet());
    rest.remove(new TableId(1));
    rest.remove(new TableId(2));
    times.setTables(specs(rest));
    get(51, "k", 1, 0);
    get(3, "k", 1, 0);
    assertEquals(1, requireNonNull(times.byTable().get(new TableId(51))).total());
    assertEquals(2, requireNonNull(times.byTable().get(new TableId(3))).total());
    assertEquals(1, requireNonNull(times.byTable().get(TableLatencies.OTHERS)).total());
  }
}
