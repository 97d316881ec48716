package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Release;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class NodeStatusTest {
  private static final long SECOND = 1_000_000_000L;

  private final LoneNode lone;
  private final PartitionDescriptor partition;

  NodeStatusTest() throws IOException {
    lone = LoneNode.started();
    partition = lone.table(TableSpec.consensus("t").withPartitions(1).withReplicas(1)).getFirst();
  }

  private Result ask(Operation operation) {
    return lone.ask(Requests.to(partition.id()).named(lone.nextName()), operation);
  }

  private NodeStatus status() {
    return assertInstanceOf(Result.StatusResult.class, ask(new Operation.GetStatus())).status();
  }

  private long answered() {
    return status().figures().getOrDefault(NodeStatus.REQUESTS_ANSWERED, -1L);
  }

  @Test
  void aNodeSaysWhichReleaseItRuns() {
    assertEquals(Release.CURRENT, status().release());
  }

  @Test
  void aNodeCountsTheRequestsAboutTablesThatItAnsweredAndNotTheQuestionsAboutItself() {
    long before = answered();
    var encodedKey = Key.of("a").encodedKey(PartitionBy.HASH);
    ask(Requests.put(encodedKey, "1"));
    ask(new Operation.Get(encodedKey));
    assertEquals(before + 2, answered());
  }

  @Test
  void aNodeTellsTheLoadOfTheLastSecondAndNothingOfAnIdleTable() {
    lone.loop.pass(SECOND - lone.loop.monotonicNanos() % SECOND);
    var encodedKey = Key.of("a").encodedKey(PartitionBy.HASH);
    ask(Requests.put(encodedKey, "1"));
    ask(new Operation.Get(encodedKey));
    ask(Requests.put(Bytes.EMPTY, "not a key"));
    lone.loop.pass(SECOND);
    NodeStatus busy = status();
    assertEquals(2, NodeLoadMetrics.perSecond(busy, partition.id()));
    TableLoad load = TableLoad.of(busy, partition.table());
    assertEquals(2, load.perSecond());
    assertEquals(0, load.refusedPerSecond(), "a wrong request is its caller's mistake");
    assertTrue(load.p50Micros() > 0);
    lone.loop.pass(10 * SECOND);
    assertEquals(TableLoad.NONE, TableLoad.of(status(), partition.table()));
  }
}
