package dev.gamut.cli.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.admin.ReplicaRequirement;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Refusal;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class DiagnosisTest {
  private static final ReplicaRequirement CITIES =
      new ReplicaRequirement("cities", ReplicaRequirement.Access.READ, 0);

  private static Member member(int id) {
    return new Member(new NodeId(id), "host" + id + ":7400", "");
  }

  private static Catalog catalog() {
    List<NodeId> replicas = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    Table cities =
        new Table(
            new TableId(1),
            new TableSpec("cities", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 3, List.of()),
            List.of(
                new PartitionDescriptor(
                    new PartitionId(1), new TableId(1), 1, 1, Bytes.EMPTY, null, replicas)));
    return Catalog.first(new UUID(1, 1), List.of(member(1), member(2), member(3)))
        .with(2, cities, Catalog.Counters.FIRST);
  }

  private static String explain(Refusal refusal, String text, NodeReach.State... states) {
    return explain(CITIES, refusal, text, states);
  }

  private static String explain(
      ReplicaRequirement demand, Refusal refusal, String text, NodeReach.State... states) {
    List<NodeReach> nodes = new ArrayList<>();
    List<Reply.MemberStatus> members = new ArrayList<>();
    for (int i = 0; i < states.length; i++) {
      NodeId id = new NodeId(i + 1);
      nodes.add(new NodeReach(id, "host" + id.value() + ":7400", states[i]));
      String mode = i == 1 ? "read-only, disk full" : "serving";
      NodeStatus status =
          states[i] == NodeReach.State.ANSWERS
              ? new NodeStatus(id, mode, 1, 1, List.of(), Map.of())
              : null;
      members.add(new Reply.MemberStatus(member(i + 1), status, ""));
    }
    CommandException failure = CommandException.of(refusal, text, "");
    CommandException told =
        new Diagnosis(demand, new ObservedCluster(catalog(), nodes, members), " --data x")
            .explain(failure);
    return told.text() + "\n" + told.remedy();
  }

  @Test
  void aMinoritySaysHowManyAnswerAndWhichNodeToStart() {
    assertEquals(
        "1 of 3 nodes responds, and table cities needs 2\nStart one: gamut local start n2 --data x",
        explain(
            Refusal.UNAVAILABLE,
            "",
            NodeReach.State.ANSWERS,
            NodeReach.State.STOPPED,
            NodeReach.State.STOPPED));
  }

  @Test
  void aPausedNodeIsResumedBeforeAnotherIsStarted() {
    assertEquals(
        "1 of 3 nodes responds, and table cities needs 2\n"
            + "n3 is paused: gamut local resume n3 --data x",
        explain(
            Refusal.UNAVAILABLE,
            "",
            NodeReach.State.ANSWERS,
            NodeReach.State.STOPPED,
            NodeReach.State.PAUSED));
  }

  @Test
  void nodesOfOtherHostsAreNamedWithTheirAddresses() {
    assertEquals(
        "1 of 3 nodes responds, and table cities needs 2\n"
            + "Start one: n2 at host2:7400 or n3 at host3:7400",
        explain(
            Refusal.UNAVAILABLE,
            "",
            NodeReach.State.ANSWERS,
            NodeReach.State.UNREACHED,
            NodeReach.State.UNREACHED));
  }

  @Test
  void aTableWhoseReplicasAllAnswerMayLackALeader() {
    String told =
        explain(
            Refusal.UNAVAILABLE,
            "",
            NodeReach.State.ANSWERS,
            NodeReach.State.ANSWERS,
            NodeReach.State.ANSWERS);
    assertEquals("p1 of table cities currently has no leader", told.lines().toList().getFirst());
  }

  @Test
  void aFullDiskIsNamedWithItsNode() {
    String told =
        explain(
            Refusal.READ_ONLY,
            "",
            NodeReach.State.ANSWERS,
            NodeReach.State.ANSWERS,
            NodeReach.State.ANSWERS);
    assertEquals(
        "the disk of n2 is full, so table cities accepts only reads and deletes there",
        told.lines().toList().getFirst());
  }

  @Test
  void aWrongNameIsAnsweredWithTheNearestAndThoseThereAre() {
    assertEquals(
        "table citys does not exist; did you mean \"cities\"?\nAvailable tables: cities.",
        explain(
            new ReplicaRequirement("citys", ReplicaRequirement.Access.READ, 0),
            Refusal.NO_SUCH_TABLE,
            "",
            NodeReach.State.ANSWERS));
  }

  @Test
  void aLevelThatTheTableLacksIsAnsweredWithThoseItHas() {
    assertEquals(
        "table cities is consensus and does not support this consistency level: no"
            + " quorums\nSupported levels: linearizable, eventual.",
        explain(
            Refusal.LEVEL_NOT_OFFERED,
            "atomic is not for this table: no quorums; it offers [linearizable, eventual]",
            NodeReach.State.ANSWERS));
  }

  @Test
  void anUnknownOutcomeStaysUnknownAndSaysWhy() {
    CommandException failure = CommandException.unknown("it may have happened", "Look.");
    List<NodeReach> nodes =
        List.of(
            new NodeReach(new NodeId(1), "host1:7400", NodeReach.State.ANSWERS),
            new NodeReach(new NodeId(2), "host2:7400", NodeReach.State.STOPPED),
            new NodeReach(new NodeId(3), "host3:7400", NodeReach.State.STOPPED));
    CommandException told =
        new Diagnosis(CITIES, new ObservedCluster(catalog(), nodes, List.of()), "")
            .explain(failure);
    assertEquals(ExitCode.UNKNOWN, told.exit());
    assertEquals("it may have happened", told.text());
    assertEquals(
        "Look.\n1 of 3 nodes responds, and table cities needs 2. Start one: gamut local start n2",
        told.remedy());
  }

  /// n4 joins the three nodes, and table cities, which is to have five replicas, gets one there.
  private static Catalog growing() {
    Catalog catalog = catalog();
    List<Member> members = new ArrayList<>(catalog.members());
    members.add(member(4).with(Member.State.JOINING));
    PartitionDescriptor three = catalog.partitions().sequencedValues().getFirst();
    Move added = new Move(new NodeId(1), new NodeId(4), 2, false, Move.Stage.ADDING);
    Table cities =
        new Table(
            new TableId(1),
            new TableSpec("cities", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 5, List.of()),
            List.of(
                three.movedTo(
                    three.replicas(),
                    new PartitionDescriptor.Peers(
                        List.of(), List.of(), List.of(), added, List.of()))));
    return catalog.withMembers(3, members).with(4, cities, catalog.counters());
  }

  private static ReplicaRequirement.@Nullable Shortage shortage(
      Set<PartitionId> led, int... answering) {
    Set<NodeId> nodes = new HashSet<>();
    Arrays.stream(answering).forEach(id -> nodes.add(new NodeId(id)));
    return CITIES.shortage(growing(), nodes, led);
  }

  @Test
  void replicasAndNodesThatAreBeingAddedAreNotNeededWhileThereAreLeaders() {
    Set<PartitionId> both = Set.of(PartitionId.CATALOG, new PartitionId(1));
    assertNull(shortage(both, 1, 2));
    assertEquals(
        new ReplicaRequirement.Shortage(
            "table cities", List.of(new NodeId(1), new NodeId(2), new NodeId(3)), 1, 2),
        shortage(Set.of(), 1));
  }
}
