package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A catalog on which tests apply the changes that [Rebalancing] proposes.
abstract class RebalancingScenario {
  Catalog catalog = Catalog.first(new UUID(1, 2), members(3));
  long version;
  int moves;

  static List<Member> members(int count) {
    List<Member> members = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      members.add(new Member(new NodeId(i), "n" + i + ":1", ""));
    }
    return members;
  }

  Result.@Nullable Refused make(CatalogChange change) {
    LogEntry entry = new LogEntry(++version, 1, HybridTime.ofMillis(1), Bytes.EMPTY);
    CatalogChangeResult made = CatalogChangeResult.of(catalog, entry, change);
    if (made.refused() == null) {
      catalog = requireNonNull(made.catalog());
    }
    return made.refused();
  }

  static void assertRefused(String why, Result.@Nullable Refused refused) {
    assertTrue(requireNonNull(refused).message().contains(why), refused.message());
  }

  void create(String name, StrategyKind kind, int partitions) {
    Quorums quorums =
        kind == StrategyKind.LEADERLESS
            ? new Quorums(2, 2, true, ConflictPolicy.SIBLINGS)
            : Quorums.NONE;
    assertNull(
        make(
            new CatalogChange.CreateTable(
                new TableSpec(name, kind, PartitionBy.HASH, partitions, 3, List.of(), quorums))));
  }

  NodeId add(String address) {
    assertNull(make(CatalogChange.AddMember.to(catalog, address, "", "")));
    return catalog.members().getLast().id();
  }

  /// Lets the leader of the catalog work until it has nothing to do, and counts what moves.
  void settle() {
    List<CatalogChange.OfNodes> next = Rebalancing.next(catalog);
    while (!next.isEmpty()) {
      assertTrue(moves < 1_000, "it never ends");
      for (CatalogChange.OfNodes change : next) {
        assertNull(make(change));
        moves += change instanceof CatalogChange.MoveReplica ? 1 : 0;
      }
      assertOneAtATime(true);
      assertOneAtATime(false);
      arrive();
      next = Rebalancing.next(catalog);
    }
  }

  void assertOneAtATime(boolean isLeaderless) {
    List<NodeId> joining =
        catalog.partitions().values().stream()
            .filter(partition -> partition.isLeaderless() == isLeaderless)
            .map(partition -> partition.peers().move())
            .filter(move -> move != null && move.stage() == Move.Stage.JOINING)
            .map(move -> requireNonNull(move).to())
            .toList();
    assertEquals(joining.stream().distinct().count(), joining.size(), "one at a time each");
  }

  void arrive() {
    for (int stage = 0; stage < 3; stage++) {
      for (PartitionDescriptor partition : catalog.partitions().values()) {
        if (partition.peers().move() != null) {
          make(new CatalogChange.AdvanceMove(partition.id(), partition.stage(), false));
        }
      }
    }
  }

  int replicasOf(NodeId node) {
    return replicas().getOrDefault(node, 0);
  }

  Map<NodeId, Integer> replicas() {
    return replicas(3);
  }

  Map<NodeId, Integer> replicas(int ofEach) {
    Map<NodeId, Integer> replicas = new TreeMap<>();
    catalog.members().forEach(member -> replicas.put(member.id(), 0));
    for (PartitionDescriptor partition : catalog.partitions().values()) {
      assertEquals(ofEach, partition.replicas().size());
      assertEquals(ofEach, partition.replicas().stream().distinct().count());
      partition.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
    }
    return replicas;
  }

  NodeId receiver(Rebalancing.Silence silence) {
    CatalogChange.OfNodes next = Rebalancing.next(catalog, silence).getFirst();
    return ((CatalogChange.MoveReplica) next).to();
  }

  Move onlyMove() {
    List<PartitionDescriptor> moving =
        catalog.partitions().values().stream()
            .filter(partition -> partition.peers().move() != null)
            .toList();
    assertEquals(1, moving.size());
    return requireNonNull(moving.getFirst().peers().move());
  }

  static List<NodeId> sorted(List<NodeId> replicas, int from) {
    return replicas.subList(from, from + 2).stream().sorted(Comparator.reverseOrder()).toList();
  }

  Result.@Nullable Refused alter(String table, int replicas) {
    return make(
        new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of("replicas", replicas))));
  }

  Move begun() {
    return requireNonNull(catalog.partitions().firstEntry().getValue().peers().move());
  }
}
