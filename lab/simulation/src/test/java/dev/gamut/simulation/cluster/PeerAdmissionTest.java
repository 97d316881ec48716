package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes with an outdated disk or release take no part in replication.
final class PeerAdmissionTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Quorums TWO = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new RunParameters(
              3, 1, 1, 1, 1, 1, 1, 3, StrategyKind.LEADERLESS, PartitionBy.HASH, TWO, false, false),
          (_, _, _) -> {});
  private final SimulatedColocatedClient client =
      new SimulatedColocatedClient(world, node(2), cluster.addresses());

  @Test
  void aSupersededDirectoryDoesNotVote() {
    startWithTable();
    StorageImage original = snapshot(3);
    restore(3, StorageImage.EMPTY);
    node(3).restart();
    world.runFor(3 * SECOND);
    assertWriteSurvivesReturnOf(original);
  }

  @Test
  void aSnapshotIsDetectedAfterAllNodesHaveRestarted() {
    startWithTable();
    StorageImage snapshot = snapshot(3);
    put("reported");
    world.runFor(SECOND);
    assertWriteSurvivesReturnOf(snapshot);
  }

  @Test
  void aDiskThatLostEveryWriteDoesNotVote() {
    cluster.replaceDisk(node(3), StorageImage.EMPTY); // Marks the disk as unreliable.
    startWithTable();
    node(3).disk().fails(FaultKind.WRITE_LOST, 1);
    put("reported");
    world.runFor(SECOND);
    assertWriteSurvives(
        () -> {
          node(3).crash();
          node(3).disk().fails(FaultKind.WRITE_LOST, 0);
        });
  }

  private void assertWriteSurvivesReturnOf(StorageImage outdated) {
    assertWriteSurvives(() -> restore(3, outdated));
  }

  private void assertWriteSurvives(Runnable revertThirdNode) {
    node(2).crash();
    put("paid");
    node(1).crash();
    revertThirdNode.run();
    node(3).restart();
    world.runFor(SECOND);
    node(2).restart();
    world.runFor(15 * SECOND);
    node(1).restart();
    assertTrue(exists("paid"));
    world.runFor(5 * SECOND);
    node(1).crash();
    assertTrue(exists("paid"), "the outdated node has recovered");
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LEADERLESS"})
  void twoRevertedNodesDoNotOutvoteTheIntactOne(StrategyKind strategy) {
    startWithTable(strategy);
    StorageImage first = snapshot(1);
    StorageImage second = snapshot(2);
    for (int i = 0; i < 6; i++) {
      put("paid" + i);
    }
    world.runFor(SECOND);
    node(3).crash();
    restore(1, first);
    restore(2, second);
    node(3).restart();
    world.runFor(SECOND);
    node(1).restart();
    node(2).restart();
    world.runFor(SECOND / 25);
    node(3).crash();
    world.runFor(25 * SECOND);
    node(3).restart();
    assertKeepsOldAndNewWrites("paid5");
  }

  private void assertKeepsOldAndNewWrites(String old) {
    assertTrue(exists(old));
    for (int i = 0; i < 6; i++) {
      put("new" + i);
    }
    world.runFor(10 * SECOND);
    assertNull(cluster.divergence());
    node(3).crash();
    assertTrue(exists(old), "the reverted nodes have recovered");
    for (int i = 0; i < 6; i++) {
      assertTrue(exists("new" + i));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LEADERLESS"})
  void aClusterContinuesFromSnapshotsOfDifferentTimes(StrategyKind strategy) {
    startWithTable(strategy);
    List<StorageImage> snapshots = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      put("k" + i);
      world.runFor(SECOND);
      snapshots.add(snapshot(i));
    }
    for (int i = 1; i <= 3; i++) {
      restore(i, snapshots.get(i - 1));
    }
    node(3).restart();
    node(1).restart();
    world.runFor(5 * SECOND);
    node(2).restart();
    assertKeepsOldAndNewWrites("k3");
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LEADERLESS"})
  void everyDiskCanBeLostInTurn(StrategyKind strategy) {
    startWithTable(strategy);
    for (int turn = 0; turn < 6; turn++) {
      int victim = 1 + turn % 3;
      StorageImage next = turn < 3 ? StorageImage.EMPTY : snapshot(victim);
      put("reported");
      world.runFor(SECOND);
      put("k" + turn);
      cluster.machines().forEach(SimulatedMachine::crash);
      cluster.replaceDisk(node(victim), next);
      cluster.machines().forEach(SimulatedMachine::restart);
      world.runFor(10 * SECOND);
    }
    for (int turn = 0; turn < 6; turn++) {
      assertTrue(exists("k" + turn), "turn " + turn);
    }
  }

  @Test
  void idleNodesStopSavingReports() {
    startWithTable();
    world.runFor(3 * SECOND);
    long before = journalRecords();
    world.runFor(3 * SECOND);
    assertEquals(before, journalRecords());
  }

  private long journalRecords() {
    List<Long> found = new ArrayList<>();
    requireNonNull(cluster.node(new NodeId(1))).metrics(now -> found.add(now.journal().records()));
    await(() -> !found.isEmpty());
    return found.getFirst();
  }

  @Test
  void theVersionWaitsForEveryMember() {
    cluster.startup.install(new NodeId(3), ClusterVersion.V0_5);
    startWithTable();
    cluster.machines().forEach(SimulatedMachine::crash);
    node(1).restart();
    node(2).restart();
    put("while n3 is down");
    world.runFor(2 * SECOND);
    assertEquals(ClusterVersion.V0_5, catalog(1).clusterVersion());
    cluster.startup.install(new NodeId(3), ClusterVersion.LATEST);
    node(3).restart();
    await(() -> catalog(1).clusterVersion() == ClusterVersion.V0_6);
    cluster.machines().forEach(SimulatedMachine::crash);
    node(1).restart();
    world.runFor(2 * SECOND);
    assertEquals(ClusterVersion.V0_6, catalog(1).clusterVersion(), "after a restart in isolation");
  }

  @Test
  void aNodeBelowTheClusterVersionIsExcludedUntilItIsUpgraded() {
    startWithTable();
    restore(3, StorageImage.EMPTY);
    assertEquals(ClusterVersion.V0_6, catalog(1).clusterVersion());
    client.await(
        new Call.GetCatalog(SECOND),
        reply -> reply instanceof Reply.CatalogIs(Catalog seen) && seen.instance() != 0);
    cluster.startup.install(new NodeId(3), ClusterVersion.V0_5);
    node(3).restart();
    world.runFor(8 * SECOND);
    assertEquals(0, catalog(3).version());
    cluster.startup.install(new NodeId(3), ClusterVersion.LATEST);
    node(3).crash();
    node(3).restart();
    world.runFor(SECOND);
    await(() -> catalog(3).table("t") != null);
  }

  private void startWithTable() {
    startWithTable(StrategyKind.CONSENSUS);
  }

  private void startWithTable(StrategyKind strategy) {
    TableSpec table =
        switch (strategy) {
          case SINGLE_LEADER ->
              TableSpec.singleLeader("t").withReplicas(3).with(Acknowledgement.semiSync(1));
          case LEADERLESS -> TableSpec.leaderless("t").withReplicas(3).with(TWO);
          default -> TableSpec.consensus("t").withReplicas(3);
        };
    cluster.start();

    client.await(
        new Call.CreateTable(table.withPartitions(1), 5 * SECOND),
        reply -> reply instanceof Reply.Changed);
    put("first");
    world.runFor(SECOND);
  }

  private void put(String key) {
    client.await(
        new Call.Put("t", Key.of(key), Value.text("v"), new Condition.Always(), SECOND),
        SimulatedColocatedClient::isApplied);
  }

  private boolean exists(String key) {
    List<Reply> replies = new ArrayList<>();
    client.submit(new Call.Get("t", Key.of(key), ReadTerms.within(20 * SECOND)), replies::add);
    await(() -> !replies.isEmpty());
    return replies.getFirst() instanceof Reply.Read read && read.item() != null;
  }

  private void await(BooleanSupplier condition) {
    assertTrue(world.runUntil(condition, world.nowNanos() + 30 * SECOND));
  }

  private StorageImage snapshot(int node) {
    return requireNonNull(StorageImage.of(node(node)));
  }

  private void restore(int node, StorageImage image) {
    node(node).crash();
    cluster.replaceDisk(node(node), image);
  }

  private Catalog catalog(int node) {
    return requireNonNull(cluster.node(new NodeId(node))).catalog();
  }

  private SimulatedMachine node(int number) {
    return cluster.machines().get(number - 1);
  }
}
