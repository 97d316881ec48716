package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster begins with one or two nodes and grows. All that these know of the others is on their
/// disks. When those are replaced by empty ones, and nobody else runs, they must not begin another
/// cluster: it would take writes that are lost.
final class FoundingNodeTest {
  private static final long SECOND = 1_000_000_000L;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void foundersWithEmptyDisksWaitForTheOthers(int founders) {
    for (int seed = 1; seed <= 5; seed++) {
      Scenario scenario = new Scenario(founders, seed);
      scenario.replaceDisksOfFounders();
      assertFalse(scenario.knowsCatalog(1, 20), "seed " + seed);
      scenario.startOthers();
      assertTrue(scenario.knowsCatalog(1, 20), "seed " + seed);
      assertTrue(scenario.hasTable(1), "seed " + seed);
    }
  }

  /// One disk after the other, founders' or not, with the other nodes up or down.
  @Test
  void aClusterThatHasGrownKeepsWhatItAcknowledgedWhicheverDiskIsReplaced() {
    for (int seed = 1; seed <= 6; seed++) {
      Scenario scenario = new Scenario(1 + seed % 2, seed);
      for (int round = 1; round <= 4; round++) {
        scenario.write(round);
        scenario.replaceAnyDisk();
        assertTrue(scenario.serves(60), "seed " + seed + ", round " + round);
        assertEquals(round, scenario.countWritten(round), "seed " + seed);
      }
    }
  }

  /// The node that has least is down while another one is drained.
  private static boolean drainsBesideOneThatIsDown(long seed) {
    Scenario scenario = new Scenario(2, seed);
    List<NodeId> replicas = scenario.catalog().partitions().values().iterator().next().replicas();
    List<SimulatedMachine> free = new ArrayList<>(scenario.cluster.machines());
    free.removeIf(machine -> replicas.contains(requireNonNull(machine.id())));
    free.getFirst().crash();
    scenario.world.runFor(15 * SECOND);
    NodeId leaving = replicas.getLast();
    scenario.change(new CatalogChange.SetMemberState(leaving, Member.State.DRAINING));
    return scenario.isSoon(
        () ->
            scenario.catalog().partitions().values().stream()
                .noneMatch(partition -> partition.participants().contains(leaving)),
        60);
  }

  @Test
  void whatADrainedNodeHasGoesToNodesThatRun() {
    assertTrue(LongStream.rangeClosed(1, 4).allMatch(seed -> drainsBesideOneThatIsDown(seed)));
  }

  private static final class Scenario {
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final int founders;
    private final RandomSource entropy;
    private final SimulatedColocatedClient client;

    Scenario(int founders, long seed) {
      this.founders = founders;
      world = new SimulatedWorld(seed, FaultMix.quiet());
      entropy = world.entropy("disks");
      RunParameters shape =
          new RunParameters(
              founders,
              1,
              1,
              1,
              1,
              1,
              1,
              1,
              StrategyKind.CONSENSUS,
              PartitionBy.HASH,
              Quorums.NONE,
              false,
              true);
      cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
      cluster.start();
      client =
          new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
      for (int i = 0; i < 3; i++) {
        Member next = cluster.free();
        change(new CatalogChange.AddMember(next.id(), next.address(), "", next.site()));
        cluster.run(next);
        assertTrue(knowsCatalog(next.id().value(), 60));
      }
      client.await(
          new Call.CreateTable(TableSpec.consensus("t").withPartitions(1).withReplicas(3), SECOND),
          reply -> reply instanceof Reply.Changed);
      world.runFor(20 * SECOND);
    }

    void replaceDisksOfFounders() {
      cluster.machines().forEach(SimulatedMachine::crash);
      for (SimulatedMachine founder : cluster.machines().subList(0, founders)) {
        cluster.replaceDisk(founder, StorageImage.EMPTY);
        founder.restart();
      }
    }

    /// The latest that a running node has.
    Catalog catalog() {
      return IntStream.rangeClosed(1, cluster.machines().size())
          .mapToObj(this::node)
          .filter(Objects::nonNull)
          .map(Node::catalog)
          .max(Comparator.comparingLong(Catalog::version))
          .orElseThrow();
    }

    void change(CatalogChange change) {
      client.await(new Call.Change(change, SECOND), reply -> reply instanceof Reply.Changed);
    }

    void write(int number) {
      client.await(
          new Call.Put(
              "t",
              Key.of("k" + number),
              Value.text("v"),
              new Condition.Always(),
              WriteTerms.within(5 * SECOND)),
          SimulatedColocatedClient::isApplied);
    }

    int countWritten(int last) {
      int[] found = new int[1];
      for (int number = 1; number <= last; number++) {
        client.await(
            new Call.Get("t", Key.of("k" + number), ReadTerms.within(5 * SECOND)),
            reply -> {
              boolean isRead = reply instanceof Reply.Read;
              found[0] += reply instanceof Reply.Read(Item item, _) && item != null ? 1 : 0;
              return isRead;
            });
      }
      return found[0];
    }

    /// It comes back before the others, if those are down as well.
    void replaceAnyDisk() {
      List<SimulatedMachine> machines = cluster.machines();
      SimulatedMachine replaced = machines.get(entropy.below(machines.size()));
      if (entropy.chance(0.5)) {
        machines.forEach(SimulatedMachine::crash);
      } else {
        replaced.crash();
      }
      cluster.replaceDisk(replaced, StorageImage.EMPTY);
      replaced.restart();
      world.runFor(entropy.between(0, 10 * SECOND));
      machines.stream().filter(each -> !each.isRunning()).forEach(SimulatedMachine::restart);
    }

    boolean serves(int seconds) {
      for (int id = 1; id <= cluster.machines().size(); id++) {
        if (!knowsCatalog(id, seconds)) {
          return false;
        }
      }
      return true;
    }

    boolean isSoon(BooleanSupplier condition, int seconds) {
      return world.runUntil(condition, world.nowNanos() + seconds * SECOND);
    }

    void startOthers() {
      cluster.machines().subList(founders, founders + 3).forEach(SimulatedMachine::restart);
    }

    private @Nullable Node node(int id) {
      return cluster.machines().get(id - 1).isRunning() ? cluster.node(new NodeId(id)) : null;
    }

    boolean knowsCatalog(int id, int seconds) {
      return isSoon(
          () -> {
            Node node = node(id);
            return node != null && node.mode().equals("serving");
          },
          seconds);
    }

    boolean hasTable(int id) {
      Node node = node(id);
      return node != null
          && node.catalog().table("t") != null
          && node.catalog().members().size() == founders + 3
          && List.of(1, 2, 3).stream().allMatch(i -> node(founders + i) != null);
    }
  }
}
