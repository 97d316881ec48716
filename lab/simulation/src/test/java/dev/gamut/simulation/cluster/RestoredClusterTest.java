package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// A cluster of three is copied, a fourth node joins and takes its share, and all items change.
/// Then all nodes stop, and the three get their copies back. The fourth is started as it is: its
/// logs are longer than all others, and it must not bring back what was undone.
final class RestoredClusterTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int KEYS = 24;
  private static final int SEEDS = 4;

  @Test
  void aNodeThatJoinedAfterTheBackupIsNotHeardAndEnds() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Scenario scenario = new Scenario(seed);
      assertEquals(Set.of("old"), scenario.valuesAfterRestoring(), "seed " + seed);
      assertFalse(scenario.cluster.machines().getLast().isRunning(), "seed " + seed);
    }
  }

  private static final class Scenario {
    private final SimulatedWorld world;
    private final SimulatedServerCluster cluster;

    Scenario(long seed) {
      world = new SimulatedWorld(seed, FaultMix.quiet());
      cluster = new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);
    }

    Set<String> valuesAfterRestoring() {
      cluster.start();
      SimulatedColocatedClient client = client(1);
      client.await(
          new Call.CreateTable(TableSpec.consensus("t").withPartitions(8).withReplicas(3), SECOND),
          reply -> reply instanceof Reply.Changed);
      put(client, "old");
      List<StorageImage> copies =
          cluster.machines().stream().map(each -> requireNonNull(StorageImage.of(each))).toList();
      join(client);
      put(client, "new");
      world.runFor(5 * SECOND);
      List<SimulatedMachine> machines = cluster.machines();
      machines.forEach(SimulatedMachine::crash);
      for (int i = 0; i < copies.size(); i++) {
        machines.get(i).restore(copies.get(i));
      }
      machines.getLast().supervise(false);
      machines.forEach(SimulatedMachine::restart);
      world.runFor(20 * SECOND);
      return values(client(2));
    }

    private SimulatedColocatedClient client(int node) {
      return new SimulatedColocatedClient(
          world, cluster.machines().get(node - 1), cluster.addresses());
    }

    private void join(SimulatedColocatedClient client) {
      Member joined = new Member(new NodeId(4), "n4:1", "");
      client.await(
          new Call.Change(
              new CatalogChange.AddMember(joined.id(), joined.address(), "", ""), SECOND),
          reply -> reply instanceof Reply.Changed);
      cluster.run(joined);
      assertTrue(
          world.runUntil(
              () -> {
                Node first = requireNonNull(cluster.node(new NodeId(1)));
                return first.catalog().replicaNodes().size() == 4
                    && requireNonNull(first.catalog().member(joined.id())).state()
                        == Member.State.ACTIVE;
              },
              world.nowNanos() + 120 * SECOND));
    }

    private static void put(SimulatedColocatedClient client, String value) {
      for (int i = 0; i < KEYS; i++) {
        client.await(
            new Call.Put(
                "t",
                Key.of("k" + i),
                Value.text(value),
                new Condition.Always(),
                new WriteTerms(true, 0, 5 * SECOND)),
            SimulatedColocatedClient::isApplied);
      }
    }

    private static Set<String> values(SimulatedColocatedClient client) {
      Set<String> values = new TreeSet<>();
      for (int i = 0; i < KEYS; i++) {
        List<Item> read = new ArrayList<>();
        client.await(
            new Call.Get(
                "t", Key.of("k" + i), new ReadTerms(Level.LINEARIZABLE, false, 5 * SECOND)),
            reply -> {
              if (reply instanceof Reply.Read(Item item, _)) {
                read.add(item);
              }
              return !read.isEmpty();
            });
        values.add(read.getFirst().siblings().getFirst().value().asText());
      }
      return values;
    }
  }
}
