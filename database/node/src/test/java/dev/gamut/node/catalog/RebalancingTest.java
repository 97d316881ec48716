package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Limits;
import dev.gamut.model.LossSafety;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.RebuildSafety;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Nodes come and go, and the replicas follow: with every move carried out as soon as it has begun.
final class RebalancingTest extends RebalancingScenario {
  @Test
  void aNodeThatWasNeverHeardOfGetsNothing() {
    create("a", StrategyKind.CONSENSUS, 16);
    NodeId fourth = add("n4:1");
    assertEquals(
        List.of(), Rebalancing.next(catalog, new Rebalancing.Silence(Set.of(fourth), Set.of())));
    assertEquals(1, Rebalancing.next(catalog).size());
  }

  @Test
  void whatADrainedNodeHasGoesToNodesThatRun() {
    create("a", StrategyKind.CONSENSUS, 1);
    NodeId fourth = add("n4:1");
    NodeId fifth = add("n5:1");
    assertNull(make(new CatalogChange.MemberJoined(fourth)));
    assertNull(make(new CatalogChange.MemberJoined(fifth)));
    assertNull(make(new CatalogChange.SetMemberState(new NodeId(1), Member.State.DRAINING)));
    assertEquals(fourth, receiver(Rebalancing.Silence.NONE));
    assertEquals(fifth, receiver(new Rebalancing.Silence(Set.of(fourth), Set.of())));
  }

  @Test
  void aReplicaIsNotOnItsWayForEverToANodeThatWentDown() {
    create("a", StrategyKind.CONSENSUS, 1);
    NodeId fourth = add("n4:1");
    NodeId fifth = add("n5:1");
    assertNull(make(new CatalogChange.SetMemberState(new NodeId(1), Member.State.DRAINING)));
    assertNull(make(Rebalancing.next(catalog).getFirst()));
    Rebalancing.Silence silence = new Rebalancing.Silence(Set.of(fourth), Set.of(fourth));
    PartitionDescriptor moving = catalog.partitions().values().iterator().next();
    assertEquals(fourth, requireNonNull(moving.peers().move()).to());
    assertEquals(
        new CatalogChange.AdvanceMove(moving.id(), moving.stage(), true),
        Rebalancing.next(catalog, silence).getFirst());
    assertNull(make(Rebalancing.next(catalog, silence).getFirst()));
    arrive();
    assertEquals(fifth, receiver(silence));
  }

  /// The answer to a change was lost, somebody thought better of it, and then it is sent again.
  @Test
  void aRepetitionDoesNotUndoWhatWasDecidedSince() {
    CatalogRetryFilter decisions = new CatalogRetryFilter();
    NodeId fourth = add("n4:1");
    CatalogChange drain = new CatalogChange.SetMemberState(fourth, Member.State.DRAINING);
    decisions.follow(catalog, 0);
    assertNull(decisions.check(drain, 0, 1));
    assertNull(make(drain));
    decisions.follow(catalog, 10);
    assertNull(decisions.check(drain, 20, 20), "it is so already");
    assertNull(make(new CatalogChange.SetMemberState(fourth, Member.State.JOINING)));
    decisions.follow(catalog, 30);
    assertNotNull(decisions.check(drain, 39, 40));
    assertNull(decisions.check(drain, 0, 40), "somebody asks anew");
    assertNull(decisions.check(drain, 5, 40), "it was asked first after that");
  }

  @Test
  void ofTwoReplicasNoneCanBeGivenUp() {
    TableSpec pairs = TableSpec.consensus("pairs").withPartitions(1).withReplicas(2);
    create("a", StrategyKind.CONSENSUS, 1);
    assertNull(LossSafety.problem(catalog, new NodeId(1)));
    assertNull(make(new CatalogChange.CreateTable(pairs)));
    List<NodeId> replicas =
        requireNonNull(catalog.table("pairs")).partitions().getFirst().replicas();
    String problem = requireNonNull(LossSafety.problem(catalog, replicas.getFirst()));
    assertTrue(problem.contains("gamut export pairs --level eventual"), problem);
    assertNull(make(new CatalogChange.DropTable("pairs")));
    assertNull(LossSafety.problem(catalog, replicas.getFirst()));
  }

  @Test
  void theCatalogHasRoomForSoManyNodesAndNoMore() {
    while (catalog.members().size() < Limits.NODE_COUNT_MAX) {
      add("n" + catalog.nextNode() + ":1");
    }
    assertRefused("62 nodes", make(CatalogChange.AddMember.to(catalog, "another:1", "", "")));
  }

  @Test
  void aNodeThatJoinsAtTheAddressOfALostOneIsAnotherNode() {
    NodeId fourth = add("n4:1");
    assertNull(make(new CatalogChange.SetMemberState(fourth, Member.State.LOST)));
    assertRefused(
        "gamut node remove n4", make(CatalogChange.AddMember.to(catalog, "n4:1", "", "")));
    assertNull(make(new CatalogChange.RemoveMember(fourth)));
    assertEquals(new NodeId(5), add("n4:1"));
  }

  @Test
  void aNodeThatJoinsTakesItsShareAndNothingElseMoves() {
    create("a", StrategyKind.CONSENSUS, 16);
    create("b", StrategyKind.LEADERLESS, 16);
    NodeId fourth = add("n4:1");
    NodeId fifth = add("n5:1");
    settle();
    int most = replicas().values().stream().max(Integer::compare).orElseThrow();
    int least = replicas().values().stream().min(Integer::compare).orElseThrow();
    assertTrue(most - least <= 1, replicas().toString());
    assertEquals(replicasOf(fourth) + replicasOf(fifth), moves, "each replica moved once");
    assertTrue(
        catalog.members().stream().allMatch(member -> member.state() == Member.State.ACTIVE));
    long ofOne =
        catalog.partitions().values().stream()
            .filter(partition -> !partition.isLeaderless())
            .filter(partition -> partition.replicas().contains(fourth))
            .count();
    assertTrue(ofOne >= 8 && ofOne <= 12, "it has its share of each table: " + ofOne);
  }

  @Test
  void aNodeThatIsDrainedKeepsNothingAndMayLeave() {
    create("a", StrategyKind.CONSENSUS, 8);
    create("b", StrategyKind.LEADERLESS, 8);
    add("n4:1");
    settle();
    NodeId leaving = new NodeId(2);
    assertNotNull(make(new CatalogChange.RemoveMember(leaving)), "it has replicas");
    assertNull(make(new CatalogChange.SetMemberState(leaving, Member.State.DRAINING)));
    settle();
    assertEquals(0, replicasOf(leaving));
    for (PartitionDescriptor partition : catalog.partitions().values()) {
      assertTrue(!partition.participants().contains(leaving), partition.toString());
    }
    assertNull(make(new CatalogChange.RemoveMember(leaving)));
    assertNull(make(new CatalogChange.RemoveMember(leaving)), "a repetition does no harm");
    assertEquals(new NodeId(5), add("n2:1"), "no id is given a second time");
  }

  @Test
  void aNodeThatIsLostIsReplaced() {
    create("a", StrategyKind.CONSENSUS, 4);
    create("b", StrategyKind.LEADERLESS, 4);
    NodeId lost = new NodeId(3);
    assertRefused(
        "add a node first", make(new CatalogChange.SetMemberState(lost, Member.State.LOST)));
    NodeId next = add("n4:1");
    assertNull(make(new CatalogChange.SetMemberState(lost, Member.State.LOST)));
    settle();
    assertEquals(0, replicasOf(lost));
    assertEquals(8, replicasOf(next));
  }

  /// It has no replica yet, but is the last that can take those of the lost node.
  @Test
  void aNodeThatOthersAreToMoveToIsNotDrained() {
    create("a", StrategyKind.CONSENSUS, 4);
    NodeId next = add("n4:1");
    assertNull(make(new CatalogChange.SetMemberState(new NodeId(3), Member.State.LOST)));
    assertEquals(0, replicasOf(next));
    assertRefused(
        "add a node first", make(new CatalogChange.SetMemberState(next, Member.State.DRAINING)));
  }

  @Test
  void aMoveThatHadBegunDoesNotWaitForALostNode() {
    for (StrategyKind kind : List.of(StrategyKind.CONSENSUS, StrategyKind.LEADERLESS)) {
      catalog = Catalog.first(new UUID(1, 2), members(3));
      create("a", kind, 4);
      NodeId next = add("n4:1");
      Rebalancing.next(catalog).forEach(this::make);
      Move begun = onlyMove();
      assertEquals(next, begun.to());
      assertNull(make(new CatalogChange.SetMemberState(begun.from(), Member.State.LOST)));
      Rebalancing.next(catalog).forEach(this::make);
      assertTrue(onlyMove().lost());
      arrive();
      settle();
      assertEquals(0, replicasOf(begun.from()));
    }
  }

  @Test
  void aMoveToANodeThatIsLostIsGivenUp() {
    for (StrategyKind kind : List.of(StrategyKind.CONSENSUS, StrategyKind.LEADERLESS)) {
      catalog = Catalog.first(new UUID(1, 2), members(3));
      create("a", kind, 4);
      NodeId next = add("n4:1");
      Rebalancing.next(catalog).forEach(this::make);
      assertEquals(next, onlyMove().to());
      assertNull(make(new CatalogChange.SetMemberState(next, Member.State.LOST)));
      Rebalancing.next(catalog).forEach(this::make);
      assertEquals(Move.Stage.WITHDRAWING, onlyMove().stage());
      arrive();
      settle();
      assertNull(make(new CatalogChange.RemoveMember(next)));
    }
  }

  @Test
  void aLeavingReplicaDoesNotWaitForItsLostSuccessor() {
    create("a", StrategyKind.LEADERLESS, 4);
    NodeId next = add("n4:1");
    Rebalancing.next(catalog).forEach(this::make);
    PartitionDescriptor joining = movingPartition();
    assertNull(make(new CatalogChange.AdvanceMove(joining.id(), joining.stage(), false)));
    assertEquals(Move.Stage.LEAVING, onlyMove().stage());
    assertNull(make(new CatalogChange.SetMemberState(next, Member.State.LOST)));
    Rebalancing.next(catalog).forEach(this::make);
    assertTrue(movingPartition().isRebuilding(next));
    arrive();
    settle();
    assertEquals(0, replicasOf(next));
  }

  @Test
  void aDrainedHandoffNodeMayHaveTheOnlyCopyOfAWrite() {
    NodeId fourth = add("n4:1");
    assertNull(make(new CatalogChange.MemberJoined(fourth)));
    TableSpec spec = TableSpec.leaderless("a").withPartitions(1).withReplicas(3);
    TableSpec one = spec.with(new Quorums(1, 1, true, ConflictPolicy.SIBLINGS));
    TableSpec two = spec.with(new Quorums(2, 2, true, ConflictPolicy.SIBLINGS));
    assertNull(make(new CatalogChange.CreateTable(one)));
    NodeId handoff = catalog.partitions().values().iterator().next().hintHolders().getFirst();
    assertNull(make(new CatalogChange.SetMemberState(handoff, Member.State.DRAINING)));
    Rebalancing.next(catalog).forEach(this::make);
    assertEquals(Move.Stage.WITHDRAWING, onlyMove().stage());
    assertNotNull(RebuildSafety.riskWithHints(one, movingPartition(), handoff));
    assertNull(RebuildSafety.riskWithHints(two, movingPartition(), handoff));
  }

  private PartitionDescriptor movingPartition() {
    return catalog.partitions().values().stream()
        .filter(partition -> partition.peers().move() != null)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aMoveBetweenOthersDoesNotWaitForALostReplica() {
    create("b", StrategyKind.LEADERLESS, 2);
    add("n4:1");
    Rebalancing.next(catalog).forEach(this::make);
    Move begun = onlyMove();
    NodeId lost =
        catalog.replicaNodes().stream()
            .map(Member::id)
            .filter(node -> !node.equals(begun.from()) && !node.equals(begun.to()))
            .findFirst()
            .orElseThrow();
    assertNull(make(new CatalogChange.SetMemberState(lost, Member.State.LOST)));
    Rebalancing.next(catalog).forEach(this::make);
    assertEquals(begun, onlyMove());
    assertTrue(movingPartition().isRebuilding(lost));
    arrive();
    settle();
    assertEquals(0, replicasOf(lost));
  }

  @Test
  void replicasOfAMultiLeaderTableStayInTheirSites() {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      members.add(new Member(new NodeId(i), "n" + i + ":1", "", i <= 2 ? "eu" : "us"));
    }
    catalog = Catalog.first(new UUID(1, 2), members);
    TableSpec spec =
        new TableSpec(
            "m",
            StrategyKind.MULTI_LEADER,
            PartitionBy.HASH,
            4,
            2,
            List.of(),
            new Quorums(1, 1, false, ConflictPolicy.SIBLINGS));
    assertNull(make(new CatalogChange.CreateTable(spec)));
    Result.Refused refused =
        requireNonNull(
            make(new CatalogChange.SetMemberState(new NodeId(1), Member.State.DRAINING)));
    assertTrue(refused.message().contains("in site eu"), refused.message());
    assertNull(make(CatalogChange.AddMember.to(catalog, "n5:1", "", "eu")));
    assertNull(make(new CatalogChange.SetMemberState(new NodeId(1), Member.State.DRAINING)));
    settle();
    for (PartitionDescriptor partition : catalog.partitions().values()) {
      assertEquals(List.of(new NodeId(5), new NodeId(2)), sorted(partition.replicas(), 0));
      assertEquals(List.of(new NodeId(4), new NodeId(3)), sorted(partition.replicas(), 2));
    }
  }

  @Test
  void ofTwoNodesThatJoinAtOnceOneHasToAskAgain() {
    CatalogChange first = CatalogChange.AddMember.to(catalog, "n4:1", "", "");
    CatalogChange second = CatalogChange.AddMember.to(catalog, "elsewhere:1", "", "");
    assertNull(make(first));
    assertNull(make(first), "a repetition does no harm");
    assertEquals(Result.Reason.ALREADY_EXISTS, requireNonNull(make(second)).reason());
    assertEquals(4, catalog.members().size());
  }

  /// Its replicas could never be made anew, and it could never leave.
  @Test
  void aNodeWithAnOnlyCopyIsNotGivenUpForLost() {
    TableSpec single = TableSpec.consensus("single").withPartitions(1).withReplicas(1);
    assertNull(make(new CatalogChange.CreateTable(single)));
    NodeId only = catalog.partitions().values().iterator().next().replicas().getFirst();
    assertRefused("only replica", make(new CatalogChange.SetMemberState(only, Member.State.LOST)));
    assertNull(make(new CatalogChange.SetMemberState(only, Member.State.DRAINING)));
    settle();
    assertNull(make(new CatalogChange.SetMemberState(only, Member.State.LOST)));
  }
}
