package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.invariant.OrphanedRecordCheck;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes restart with more event loops than their stores were written with.
final class AddedLoopsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int KEYS = 40;

  private static RunParameters shape(int nodes, int loops) {
    return new RunParameters(
        nodes,
        loops,
        2,
        2,
        12,
        50,
        8,
        nodes,
        StrategyKind.CONSENSUS,
        PartitionBy.HASH,
        Quorums.NONE,
        false,
        false);
  }

  @Test
  void eachStoreKeepsOnlyItsOwnPartitionsEvenIfATableIsDroppedBeforeItIsTrimmed() {
    SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(3, 1), (_, _, _) -> {});
    SimulatedMachine node = cluster.machines().getLast();
    cluster.start();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
    Stream.of("dropped", "kept").forEach(table -> fill(client, table));
    world.runFor(5 * SECOND);
    var tables = requireNonNull(cluster.node(requireNonNull(node.id()))).catalog().tables();
    TableId dropped = requireNonNull(tables.get("dropped")).id();
    assertFalse(items(node.store(0), dropped).isEmpty());

    node.multiplyLoops(8);
    node.crash();
    client.await(new Call.DropTable("dropped", SECOND), reply -> reply instanceof Reply.Changed);
    world.runFor(10 * SECOND);
    node.restart();
    world.runFor(10 * SECOND);

    int count = 0;
    for (PartitionDescriptor partition : requireNonNull(tables.get("kept")).partitions()) {
      MemoryStore owner = node.storeOf(partition.id());
      List<Store.Entry> own =
          entries(owner, StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition));
      assertEquals(own, items(owner, partition.table()));
      assertEquals(List.of(), items(owner, dropped));
      count += own.size();
    }
    assertEquals(KEYS, count);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theIndexOfAReplicaWithoutAnAppliedPositionIsTrimmed(boolean isDropped) {
    SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(3, 1), (_, _, _) -> {});
    SimulatedMachine node = cluster.machines().getLast();
    cluster.start();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
    TableSpec spec = TableSpec.leaderless("t").withReplicas(3).withPartitions(2);
    client.await(new Call.CreateTable(spec, SECOND), reply -> reply instanceof Reply.Changed);
    CatalogChange index = new CatalogChange.CreateIndex("t", IndexSpec.local("i", "a"));
    client.await(new Call.Change(index, SECOND), reply -> reply instanceof Reply.Changed);
    world.runFor(SECOND);
    requireNonNull(node.store(0)).flush();
    requireNonNull(node.store(0)).completeFlush();

    node.multiplyLoops(2);
    node.crash();
    if (isDropped) {
      client.await(new Call.DropTable("t", 10 * SECOND), reply -> reply instanceof Reply.Changed);
      world.runFor(10 * SECOND);
    }
    node.restart();
    world.runFor(10 * SECOND);

    var catalog = requireNonNull(cluster.node(requireNonNull(node.id()))).catalog();
    assertNull(new OrphanedRecordCheck(cluster.replicas).find(catalog, _ -> true));
  }

  private static void fill(SimulatedColocatedClient client, String table) {
    TableSpec spec =
        new TableSpec(table, StrategyKind.CONSENSUS, PartitionBy.HASH, 8, 3, List.of());
    client.await(new Call.CreateTable(spec, SECOND), reply -> reply instanceof Reply.Changed);
    Value value = Value.bytes(Bytes.utf8("v".repeat(200)));
    WriteTerms terms = new WriteTerms(true, 0, SECOND);
    for (int key = 0; key < KEYS; key++) {
      client.await(
          new Call.Put(table, Key.of("k" + key), value, new Condition.Always(), terms),
          reply -> reply instanceof Reply.Written(Outcome.Applied _, _));
    }
  }

  private static List<Store.Entry> items(@Nullable MemoryStore store, TableId table) {
    return entries(store, StoreKeys.item(table, Bytes.EMPTY), StoreKeys.itemsTo(table));
  }

  private static List<Store.Entry> entries(@Nullable MemoryStore store, Bytes from, Bytes to) {
    Store.Range range = new Store.Range(from, to, Integer.MAX_VALUE, Integer.MAX_VALUE);
    return requireNonNull(store).look(range).entries();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LEADERLESS", "MULTI_LEADER"})
  void eightLoopsPassAllChecksDespiteCrashes(StrategyKind strategy) {
    FaultMix mix = FaultMix.quiet().with(FaultKind.POWER_LOST, 20).with(FaultKind.LOOP_STALLED, 20);
    RunParameters ordered = shape(3, 8);
    RandomSource entropy = RandomSource.seeded(1);
    RunParameters shape =
        switch (strategy) {
          case SINGLE_LEADER -> ordered.singleLeader();
          case LEADERLESS -> ordered.leaderless(entropy);
          case MULTI_LEADER -> ordered.multiLeader(entropy);
          default -> ordered;
        };
    assertEquals(8, shape.loops());
    RunReport report = new ClusterRun(1, mix, shape).run();
    assertTrue(report.passed(), report.failure());
  }

  @Tag("slow")
  @TestFactory
  Stream<DynamicTest> injectedBugsAreDetected() {
    return BugScenarios.tests(
        BugScenario.detect(Defect.REMOVE_TABLE_OF_FOREIGN_PARTITION, "state-machine safety")
            .partitions(4)
            .load(1, 12, 40)
            .shortLogs()
            .fault(FaultKind.LOOPS_INCREASED, 60));
  }
}
