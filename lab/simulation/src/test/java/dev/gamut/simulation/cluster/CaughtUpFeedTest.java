package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A reader whose nearest replica lags or is partitioned must not report that it has caught up.
final class CaughtUpFeedTest {
  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedMachine near = cluster.machine(new NodeId(3));
  private final List<SimulatedMachine> far =
      List.of(cluster.machine(new NodeId(1)), cluster.machine(new NodeId(2)));
  private final SimulatedApplicationClient client =
      new SimulatedApplicationClient(
          cluster.world, "reader", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
  private final SimulatedProcess process = requireNonNull(client.machine().process());
  private final Loop loop = process.loops().getFirst();
  private final ChangeReader reader =
      new ChangeReader(client::submit, loop, process.clock(), "t", ChangePosition.START, -1);

  static Stream<TableSpec> tables() {
    return Stream.of(
        TableSpec.consensus("t"), TableSpec.singleLeader("t"), TableSpec.leaderless("t"));
  }

  private void start(TableSpec table) {
    cluster.create(table.withReplicas(3).withPartitions(3).withChanges(Duration.ofHours(1)));
    LinkProfile slow = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
    for (SimulatedMachine node : far) {
      cluster.world.network().between(node, near, slow);
    }
    cluster.world.network().partition(List.of(cluster.client.machine()), List.of(near));
    cluster.world.runFor(3 * SECOND);
    assertEquals(Set.of(), readAll());
  }

  private Reply poll(BiConsumer<Long, Consumer<Reply>> next) {
    List<Reply> replies = new ArrayList<>();
    loop.post(() -> next.accept(SECOND / 50, replies::add));
    assertTrue(
        cluster.world.runUntil(() -> !replies.isEmpty(), cluster.world.nowNanos() + 12 * SECOND));
    return replies.getFirst();
  }

  /// Polls with a wait that is shorter than a round trip.
  private Set<String> readAll() {
    Set<String> keys = new TreeSet<>();
    for (int i = 0; i < 50; i++) {
      Reply.Changes page = assertInstanceOf(Reply.Changes.class, poll(reader::next));
      if (page.isCaughtUp()) {
        return keys;
      }
      page.changes().forEach(change -> keys.add(change.key().partitionKey().toUtf8()));
    }
    throw new AssertionError("the reader never caught up: " + poll(reader::next));
  }

  private void assertDeliversEachWrite() {
    for (int i = 0; i < 12; i++) {
      Reply reply = cluster.call(MigratingCluster.put("t", "k" + i, "v", new Condition.Always()));
      assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
      assertTrue(readAll().contains("k" + i), "caught up without write " + i);
    }
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aCaughtUpReaderHasEveryAcknowledgedWrite(TableSpec table) {
    start(table);
    assertDeliversEachWrite();
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aReaderThatReachesTheMajorityBypassesAPartitionedReplica(TableSpec table) {
    start(table);
    cluster.world.network().partition(List.of(near), far);
    cluster.world.runFor(10 * SECOND);
    assertDeliversEachWrite();
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aReaderInTheMinorityReportsAnOutage(TableSpec table) {
    start(table);
    NetworkPartition cut = cluster.world.network().partition(List.of(near, client.machine()), far);
    cluster.world.runFor(10 * SECOND);
    for (int i = 0; i < 3; i++) {
      assertInstanceOf(Reply.Failed.class, poll(reader::nextOrNone));
    }
    long start = cluster.world.nowNanos();
    assertFalse(assertInstanceOf(Reply.Changes.class, poll(reader::next)).isCaughtUp());
    assertTrue(cluster.world.nowNanos() - start < SECOND, "a known outage delayed the poll");
    cluster.world.network().mend(cut);
    cluster.world.runFor(10 * SECOND);
    assertEquals(Set.of(), readAll());
  }

  @Test
  void aTableWithoutOverlappingQuorumsNeedsOnlyOneReplica() {
    start(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS)));
    cluster.world.network().partition(List.of(near, client.machine()), far);
    assertTrue(assertInstanceOf(Reply.Changes.class, poll(reader::nextOrNone)).isCaughtUp());
  }

  @Test
  void aReaderDoesNotStartAtTheShortFeedOfAnIsolatedRebuiltReplica() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(MigratingCluster.put("t", "k", "v", new Condition.Always()))));
    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    NodeId node = requireNonNull(near.id());
    cluster.change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), false));
    cluster.world.runFor(10 * SECOND);

    NetworkPartition cut = cluster.world.network().partition(List.of(near, client.machine()), far);
    for (int i = 0; i < 4; i++) {
      assertInstanceOf(Reply.Failed.class, poll(reader::nextOrNone));
    }
    cluster.world.network().mend(cut);
    cluster.world.runFor(10 * SECOND);
    assertEquals(Set.of("k"), readAll());
  }
}
