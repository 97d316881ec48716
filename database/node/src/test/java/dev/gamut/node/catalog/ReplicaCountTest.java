package dev.gamut.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Changes of the number of replicas of a table, also while nodes are down or lost.
final class ReplicaCountTest extends RebalancingScenario {
  @Test
  void aTableGetsMoreReplicasAndFewer() {
    catalog = Catalog.first(new UUID(1, 2), members(6));
    create("a", StrategyKind.CONSENSUS, 12);
    assertEquals(List.of(), Rebalancing.next(catalog), "nobody comes or goes");
    for (int wanted : List.of(5, 6, 2, 1, 3)) {
      assertNull(alter("a", wanted));
      settle();
      Map<NodeId, Integer> replicas = replicas(wanted);
      int most = replicas.values().stream().max(Integer::compare).orElseThrow();
      int least = replicas.values().stream().min(Integer::compare).orElseThrow();
      assertTrue(most - least <= 2, wanted + " each: " + replicas);
    }
    assertRefused("7 replicas on 6 nodes", alter("a", 7));
    create("b", StrategyKind.LEADERLESS, 2);
    assertRefused("cannot change its number of replicas", alter("b", 4));
  }

  @Test
  void theReplicaThatIsDownIsRemovedEvenIfAnotherWasChosenFirst() {
    TableSpec singleLeader = TableSpec.singleLeader("a");
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("a"),
            singleLeader,
            singleLeader.with(Acknowledgement.ASYNC),
            singleLeader.with(Acknowledgement.SYNC),
            singleLeader.with(Acknowledgement.SYNC.orContinue()))) {
      for (int wanted : List.of(2, 1)) {
        NodeId down = shrinkAndStopANode(spec, 3, wanted);
        assertEquals(down, begun().guest(), spec + " to " + wanted);
      }
    }
  }

  @Test
  void anAsynchronousReplicaThatIsDownStaysWhileTheOthersAreAMajority() {
    TableSpec spec = TableSpec.singleLeader("a").with(Acknowledgement.ASYNC);
    NodeId down = shrinkAndStopANode(spec, 4, 3);
    assertNotEquals(down, begun().guest());
  }

  /// Returns the node, which stops after the removal of another replica has begun.
  private NodeId shrinkAndStopANode(TableSpec spec, int replicas, int wanted) {
    catalog = Catalog.first(new UUID(1, 2), members(replicas));
    assertNull(make(new CatalogChange.CreateTable(spec.withPartitions(1).withReplicas(replicas))));
    assertNull(alter("a", wanted));
    Rebalancing.next(catalog).forEach(this::make);
    NodeId down = catalog.partitions().firstEntry().getValue().replicas().getFirst();
    Rebalancing.Silence silence = new Rebalancing.Silence(Set.of(down), Set.of());
    for (int round = 0; round < 2; round++) {
      Rebalancing.next(catalog, silence).forEach(change -> assertNull(make(change)));
    }
    assertEquals(List.of(), Rebalancing.next(catalog, silence));
    return down;
  }

  /// The node that one was added on is lost; then one is lost that is to have none any more.
  @Test
  void aTableIsResizedWhileNodesAreLost() {
    catalog = Catalog.first(new UUID(1, 2), members(6));
    create("a", StrategyKind.CONSENSUS, 3);
    for (int wanted : List.of(4, 3)) {
      assertNull(alter("a", wanted));
      Rebalancing.next(catalog).forEach(this::make);
      assertEquals(wanted == 4 ? Move.Stage.ADDING : Move.Stage.REMOVING, begun().stage());
      NodeId lost = begun().guest();
      assertNull(make(new CatalogChange.SetMemberState(lost, Member.State.LOST)));
      settle();
      assertEquals(0, replicas(wanted).get(lost));
      assertNull(make(new CatalogChange.RemoveMember(lost)));
    }
  }

  /// The group may never let go of the others while one is dead.
  @Test
  void aReplicaThatIsLostGoesInsteadOfTheOneThatIsBeingRemoved() {
    create("a", StrategyKind.CONSENSUS, 1);
    assertNull(alter("a", 2));
    Rebalancing.next(catalog).forEach(this::make);
    NodeId dead = catalog.partitions().firstEntry().getValue().replicas().getLast();
    assertNull(make(new CatalogChange.SetMemberState(dead, Member.State.LOST)));
    Rebalancing.next(catalog).forEach(this::make);
    settle();
    assertEquals(0, replicas(2).get(dead));
  }

  @Test
  void aTableThatIsAlteredBackKeepsItsReplicas() {
    add("n4:1");
    create("a", StrategyKind.CONSENSUS, 1);
    List<NodeId> before = catalog.partitions().firstEntry().getValue().replicas();
    for (int wanted : List.of(4, 2)) {
      assertNull(alter("a", wanted));
      Rebalancing.next(catalog).forEach(this::make);
      assertTrue(begun().resizes());
      assertRefused(
          "is already moving a replica",
          make(
              new CatalogChange.MoveReplica(
                  catalog.partitions().firstKey(), begun().from(), begun().to(), false)));
      assertNull(alter("a", 3));
      Rebalancing.next(catalog).forEach(this::make);
      arrive();
      assertEquals(
          Set.copyOf(before), Set.copyOf(catalog.partitions().firstEntry().getValue().replicas()));
    }
  }
}
