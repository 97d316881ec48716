package dev.gamut.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Release;
import dev.gamut.model.Level;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.request.TableUsageTracker;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.RequestShape.Guard;
import dev.gamut.wire.RequestShape.Kind;
import dev.gamut.wire.Result;
import dev.gamut.wire.TableUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MigrationBehaviorChangeTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final TableId ID = new TableId(7);
  private static final TableSpec NOW = spec(TableSpec.consensus("t").byRange().withPartitions(2));
  private static final Table TABLE = new Table(ID, NOW, List.of());

  private static TableSpec spec(TableSpec open) {
    return open.forNodes(3);
  }

  private static NodeStatus node(long uptimeMillis, Map<String, Long> figures) {
    return new NodeStatus(new NodeId(1), "serving", uptimeMillis, 1, List.of(), figures);
  }

  private static List<String> objections(TableSpec wanted, NodeStatus... nodes) {
    return MigrationBehaviorChange.of(TABLE, spec(wanted), List.of(nodes)).stream()
        .filter(MigrationBehaviorChange::isInTheWay)
        .map(MigrationBehaviorChange::text)
        .toList();
  }

  private static NodeStatus served(RequestIntent intent, RequestShape shape, long secondsAgo) {
    long code = new TableUse(ClientApi.JAVA, Release.CURRENT, intent, shape).code();
    return node(HOUR_MILLIS, Map.of(TableUse.figure(ID, code), secondsAgo));
  }

  @Test
  void theSameRequestCountsAccordingToItsIntent() {
    RequestShape put = RequestShape.of(Kind.PUT, Guard.CONDITION, Level.OF_TABLE, 0);
    TableSpec siblings = TableSpec.multiLeader("t");
    assertEquals(
        List.of("conditional writes are rejected"),
        objections(siblings, served(RequestIntent.EXPLICIT, put, 3)));
    assertEquals(List.of(), objections(siblings, served(RequestIntent.EXPLICIT, put, 3_600)));
    assertEquals(List.of(), objections(siblings, served(RequestIntent.MERGE, put, 3)));
    assertEquals(
        1, objections(siblings.lastWriterWins(), served(RequestIntent.MERGE, put, 3)).size());
    assertEquals(
        List.of(), objections(siblings.lastWriterWins(), served(RequestIntent.REPLACE, put, 3)));
  }

  @Test
  void everyLevelOfAChainCounts() {
    Level chain = Level.eventual().orElse(Level.linearizable());
    NodeStatus node =
        served(RequestIntent.EXPLICIT, RequestShape.of(Kind.GET, Guard.NONE, chain, 0), 0);
    assertEquals(
        List.of("reads at level linearizable are rejected"),
        objections(TableSpec.multiLeader("t"), node));
  }

  @Test
  void aLeaderlessTableServesABoundedScanButNoBoundedQuery() {
    for (Kind kind : List.of(Kind.SCAN, Kind.QUERY)) {
      RequestShape shape = new RequestShape(kind, Guard.NONE, Level.Kind.BOUNDED, 0, 0, false);
      assertEquals(
          kind == Kind.SCAN ? List.of() : List.of("index queries at level bounded are rejected"),
          objections(TableSpec.leaderless("t"), served(RequestIntent.EXPLICIT, shape, 0)));
    }
  }

  @Test
  void aClientThatDoesNotStateItsReleaseBlocksAnyConversion() {
    TableUsageTracker uses = new TableUsageTracker();
    Envelope undescribed = Envelope.own(Priority.INTERACTIVE, 1, new PartitionId(1), 1);
    uses.answered(
        ID, new Request(undescribed, new Operation.Get(Bytes.EMPTY)), new Result.Missing(), 0);
    Map<String, Long> figures = new HashMap<>();
    uses.addFigures(figures, 60_000_000_000L);
    NodeStatus served = node(HOUR_MILLIS, figures);
    TableSpec wanted = TableSpec.consensus("t");
    assertTrue(objections(wanted, served).getFirst().startsWith("clients of release 0.4.0"));

    // It may have been the gateway of this node, before its upgrade.
    assertEquals(List.of(), objections(wanted, served, node(30_000, Map.of())));
  }
}
