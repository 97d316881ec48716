package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replicas are assigned to nodes that later start with an empty disk. Those that the node never
/// started are new; those that may have acknowledged a write are lost.
final class PendingReplicasTest {
  private static final String AVAILABLE = "the new table is available";
  private static final int PARTITIONS = 12;

  static Stream<TableSpec> tablesWithOneReplica() {
    return Stream.of(
            TableSpec.local("t"),
            TableSpec.consensus("t"),
            TableSpec.singleLeader("t"),
            TableSpec.leaderless("t"))
        .map(table -> table.withReplicas(1));
  }

  static Stream<TableSpec> tablesThatCannotRebuild() {
    return Stream.concat(
        tablesWithOneReplica(),
        Stream.of(
            TableSpec.leaderless("t").withReplicas(2), TableSpec.multiLeader("t").withReplicas(1)));
  }

  private static void createWhileTwoDisksAreLost(TableSpec table) {
    Scenario scenario = new Scenario(5, table.strategy());
    scenario.wipe(3);
    scenario.wipe(5);
    scenario.create(table.withPartitions(PARTITIONS));
    scenario.restartAll();
    scenario.assertAvailable();
  }

  @ParameterizedTest
  @MethodSource("tablesThatCannotRebuild")
  void aTableCreatedWhileDisksAreLostBecomesAvailable(TableSpec table) {
    createWhileTwoDisksAreLost(table);
  }

  @Test
  void replicatedTablesStartWithAMajorityOfEmptyDisks() {
    createWhileTwoDisksAreLost(TableSpec.consensus("t").withReplicas(3));
    createWhileTwoDisksAreLost(TableSpec.singleLeader("t").withReplicas(2));
    createWhileTwoDisksAreLost(TableSpec.leaderless("t").withReplicas(3));
  }

  @Test
  void aTableOnANodeThatHasNeverRunBecomesAvailable() {
    Scenario scenario = new Scenario(1, StrategyKind.LOCAL);
    Member second = scenario.cluster.free();
    scenario.change(new CatalogChange.AddMember(second.id(), second.address(), "", ""));
    scenario.change(new CatalogChange.SetMemberState(second.id(), Member.State.ACTIVE));
    scenario.create(TableSpec.consensus("t").withReplicas(1).withPartitions(PARTITIONS));
    scenario.cluster.run(second);
    scenario.restartAll();
    scenario.assertAvailable();
  }

  @Test
  void aMigrationToOneReplicaFinishesOnceTheDiskIsReplaced() {
    MigratingCluster converting = new MigratingCluster(3);
    converting.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    SimulatedMachine wiped = converting.machine(new NodeId(3));
    wiped.crash();
    converting.cluster.replaceDisk(wiped, StorageImage.EMPTY);
    converting.world.runFor(5 * SECOND);
    Table before = converting.begin(TableSpec.singleLeader("t").withPartitions(4).withReplicas(1));
    wiped.restart();
    assertTrue(converting.isReplacedWithin(before, 30), "the migration finishes");
  }

  @Test
  void aLeaderlessRestoreSurvivesTheReplacementOfADisk() {
    Scenario scenario = new Scenario(3, StrategyKind.LEADERLESS);
    scenario.wipe(3);
    TableSpec table = TableSpec.leaderless("t").withPartitions(1).forNodes(3);
    scenario.change(new CatalogChange.OfRestore(new RestoreStep.Stage(table, null, "b/t")));
    scenario.restartAll();
    assertTrue(TableRestore.stagedFor(scenario.catalog(), "t") != null, "the staged table remains");
  }

  @ParameterizedTest
  @MethodSource("tablesWithOneReplica")
  void aReplicaThatAcknowledgedAWriteIsLostWithItsDisk(TableSpec table) {
    Scenario scenario = new Scenario(3, table.strategy());
    scenario.create(table.withPartitions(1));
    assertTrue(scenario.writes("k"));
    scenario.wipe(scenario.partition().replicas().getFirst().value());
    // A pending replica on the same node must not exempt the earlier one.
    scenario.create(table.named("later").withPartitions(PARTITIONS));
    scenario.restartAll();
    assertFalse(scenario.reads("k"), "the lost replica serves no reads");
  }

  /// The node receives the catalog, but none of its proposals reach the leader. A write can succeed
  /// only after the partition has been assigned to another node.
  @Test
  void aReplicaAcknowledgesNothingUntilItIsAccepted() {
    for (int node = 1; node <= 3; node++) {
      Scenario scenario = new Scenario(3, StrategyKind.LOCAL);
      SimulatedMachine muted = scenario.machine(node);
      List<NetworkPartition> cuts =
          scenario.cluster.machines().stream()
              .filter(other -> other != muted)
              .map(other -> scenario.world.network().cutOneWay(muted, other))
              .toList();
      scenario.create(TableSpec.local("t").withPartitions(PARTITIONS));
      String key = scenario.keyOn(requireNonNull(muted.id()));
      boolean isAcknowledged = scenario.writes(key);
      scenario.wipe(requireNonNull(muted.id()).value());
      cuts.forEach(scenario.world.network()::mend);
      scenario.restartAll();
      assertFalse(isAcknowledged && scenario.isMissing(key), "an acknowledged write disappeared");
    }
  }

  private static final class Scenario {
    private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
    private final SimulatedCluster cluster;
    private final SimulatedApplicationClient client;

    /// Five nodes form two sites if the strategy is multi-leader.
    Scenario(int nodes, StrategyKind kind) {
      int replicas = kind.isOfSites() ? 2 : 1;
      Quorums quorums =
          kind.hasQuorums() ? new Quorums(1, 1, false, ConflictPolicy.SIBLINGS) : Quorums.NONE;
      RunParameters shape =
          new RunParameters(
              nodes, 1, 1, 1, 1, 1, 1, replicas, kind, PartitionBy.HASH, quorums, false, true);
      cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
      cluster.start();
      client =
          new SimulatedApplicationClient(
              world, "client", ClientConfig.of(cluster.addresses()), _ -> {});
      world.runFor(5 * SECOND);
      create(TableSpec.consensus("first").withPartitions(1).withReplicas(nodes));
    }

    SimulatedMachine machine(int node) {
      return cluster.machines().get(node - 1);
    }

    void wipe(int node) {
      machine(node).crash();
      cluster.replaceDisk(machine(node), StorageImage.EMPTY);
    }

    void restartAll() {
      cluster.machines().stream()
          .filter(machine -> !machine.isRunning())
          .forEach(SimulatedMachine::restart);
      world.runFor(10 * SECOND);
    }

    void create(TableSpec table) {
      assertInstanceOf(
          Reply.Changed.class, client.await(new Call.CreateTable(table, TIMEOUT_NANOS)));
    }

    void change(CatalogChange change) {
      assertInstanceOf(Reply.Changed.class, client.await(new Call.Change(change, TIMEOUT_NANOS)));
    }

    /// Returns the latest catalog of any node, including what clients do not see.
    Catalog catalog() {
      return cluster.latest();
    }

    PartitionDescriptor partition() {
      return table().partitions().getFirst();
    }

    private Table table() {
      return requireNonNull(catalog().table("t"));
    }

    String keyOn(NodeId node) {
      return keyIn(
          table().partitions().stream()
              .filter(partition -> partition.replicas().contains(node))
              .findFirst()
              .orElseThrow());
    }

    private static String keyIn(PartitionDescriptor partition) {
      return Stream.iterate(0, i -> i + 1)
          .map(i -> "k" + i)
          .filter(key -> partition.holds(Key.of(key).encodedKey(PartitionBy.HASH)))
          .findFirst()
          .orElseThrow();
    }

    boolean writes(String key) {
      return SimulatedColocatedClient.isApplied(
          client.await(MigratingCluster.put("t", key, "v", new Condition.Always())));
    }

    boolean reads(String key) {
      Call get = new Call.Get("t", Key.of(key), ReadTerms.within(TIMEOUT_NANOS));
      return client.await(get) instanceof Reply.Read;
    }

    boolean isMissing(String key) {
      Call get = new Call.Get("t", Key.of(key), ReadTerms.within(TIMEOUT_NANOS));
      return client.await(get) instanceof Reply.Read read && read.item() == null;
    }

    void assertAvailable() {
      for (PartitionDescriptor partition : table().partitions()) {
        assertTrue(writes(keyIn(partition)), AVAILABLE + ": " + partition);
      }
    }
  }
}
