package dev.gamut.admin;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.KeyLoad;
import dev.gamut.wire.NodeLoadMetrics;
import dev.gamut.wire.NodeLoadMetrics.PartitionLoad;
import dev.gamut.wire.NodeLoadMetrics.TableLoad;
import dev.gamut.wire.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// A range table of some partitions on three nodes, of which the first leads all.
final class HotSpotsTest {
  private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final TableId ID = new TableId(1);
  private static final PartitionId FIRST = new PartitionId(1);
  private static final TableSpec EVENTS = TableSpec.consensus("events").withReplicas(3);

  private final Map<String, Long> figures = new TreeMap<>();

  private void load(long ofTable, long ofFirst, PartitionLoad sampled) {
    NodeLoadMetrics.put(ID, new TableLoad(ofTable, 0, 300, 9_000), figures);
    NodeLoadMetrics.put(FIRST, ofFirst, figures);
    NodeLoadMetrics.put(FIRST, sampled, figures);
  }

  private void key(Key key, long reads, long writes) {
    KeyLoad.put(FIRST, key.encodedKey(EVENTS.byRange().partitionBy()), reads, writes, figures);
  }

  private HotSpots hot(TableSpec spec) {
    ObservedCluster facts = observe(with(empty(), ID, spec));
    assertNull(HotSpots.of(facts, "other", ""));
    return requireNonNull(HotSpots.of(facts, spec.name(), " --data d"));
  }

  private static Catalog empty() {
    List<Member> members =
        NODES.stream().map(id -> new Member(id, "127.0.0.1:" + (7400 + id.value()), "")).toList();
    return Catalog.first(new UUID(1, 1), members);
  }

  private static Catalog with(Catalog catalog, TableId table, TableSpec spec) {
    List<PartitionDescriptor> partitions = new ArrayList<>();
    List<Bytes> cuts = spec.splitAt();
    for (int i = 0; i <= cuts.size(); i++) {
      PartitionId id = new PartitionId(catalog.partitions().size() + i + 1);
      Bytes from = i == 0 ? Bytes.EMPTY : Key.encodedPrefix(cuts.get(i - 1));
      Bytes to = i == cuts.size() ? null : Key.encodedPrefix(cuts.get(i));
      partitions.add(new PartitionDescriptor(id, table, 1, 1, from, to, NODES));
    }
    return catalog.with(1, new Table(table, spec, partitions), catalog.counters());
  }

  private ObservedCluster observe(Catalog catalog) {
    NodeId leader = NODES.getFirst();
    List<NodeStatus.ReplicaStatus> leading = new ArrayList<>();
    for (PartitionDescriptor each : catalog.partitions().values()) {
      leading.add(
          new NodeStatus.ReplicaStatus(each.id(), each.table(), "leader", 3, leader, 9, 9, 9, 0));
    }
    NodeStatus status = new NodeStatus(leader, "serving", 1, 1, leading, figures);
    List<Reply.MemberStatus> told =
        List.of(new Reply.MemberStatus(catalog.members().getFirst(), status, ""));
    return ObservedCluster.of(catalog, NodeReach.of(told), told);
  }

  private static TableSpec divided() {
    return EVENTS.byRange("f", "m", "t");
  }

  private static String advice(HotSpots hot) {
    return String.join("\n", hot.advice().stream().map(HotSpotAdvice::toText).toList());
  }

  @Test
  void anIdleClusterHasNothingHot() {
    assertEquals(
        List.of("No hot spots: no table received a request in the last second."),
        hot(divided()).toLines());
  }

  @Test
  void aBusyPartitionWithManyKeysIsToBeDivided() {
    load(10_000, 9_000, new PartitionLoad(3_000, 6_000, 10));
    for (int i = 0; i < 20; i++) {
      key(Key.of("c" + (char) ('a' + i)), 150, 300);
    }
    HotSpots hot = hot(divided());
    assertEquals(
        """
        events p1 receives 9,000 of the table's 10,000 requests per second, spread over many keys.
          Add partitions to spread the load: gamut table alter events --partitions 8 --data d\
        """,
        advice(hot));
    String lines = String.join("\n", hot.toLines());
    assertTrue(lines.contains("the start to f"), lines);
    assertTrue(lines.contains("33 %"), lines);
  }

  @Test
  void aKeyThatIsReadIsToBeServedByAllReplicasWhereTheyCan() {
    load(5_000, 5_000, new PartitionLoad(5_000, 0, 0));
    key(Key.of("EUR"), 4_000, 0);
    key(Key.of("USD"), 1_000, 0);
    assertEquals(
        """
        events EUR receives 4,000 requests per second, 80 % of its partition.
          If reads may be up to one second stale, all replicas can serve them:\
         gamut table alter events --default-level bounded=1s --data d\
        """,
        advice(hot(divided())));
    TableSpec bounded = divided().with(Level.bounded(Duration.ofSeconds(1)));
    assertTrue(advice(hot(bounded)).contains("Cache the item briefly"), advice(hot(bounded)));
  }

  @Test
  void aKeyThatIsWrittenIsToBeSpread() {
    load(2_000, 2_000, new PartitionLoad(0, 2_000, 0));
    key(Key.of("all"), 0, 2_000);
    assertTrue(advice(hot(divided())).contains("Shard it over several keys"));
  }

  @Test
  void theItemsOfOnePartitionKeyCountTogether() {
    load(2_000, 2_000, new PartitionLoad(0, 2_000, 100));
    for (int i = 0; i < 20; i++) {
      key(Key.of("berlin", "2026-12-" + (10 + i)), 0, 100);
    }
    assertEquals(
        """
        events berlin / * receives 2,000 requests per second, 100 % of its partition.
          Spread its items over several partition keys\
        """,
        advice(hot(divided())));
  }

  @Test
  void newKeysAtTheEndOfARangeAreToBeSpreadByHashOrPrefix() {
    load(3_000, 3_000, new PartitionLoad(0, 3_000, 99));
    for (int i = 0; i < 30; i++) {
      key(Key.of("2026-12-20T08:" + (10 + i)), 0, 100);
    }
    assertTrue(advice(hot(divided())).contains("--partition-by hash"), advice(hot(divided())));
  }

  @Test
  void aKeyIsNotBlamedForRequestsWithoutAKey() {
    load(5_000, 5_000, new PartitionLoad(5_000, 0, 0));
    key(Key.of("cold"), 1_000, 0);
    String lines = String.join("\n", hot(divided()).toLines());
    assertTrue(lines.contains("20 % of p1"), lines);
    assertTrue(lines.contains("80 % not attributed to a key"), lines);
    assertTrue(lines.contains("which are not available here"), lines);
  }

  @Test
  void aBusyGlobalIndexIsListedWithItsTableOnly() {
    Catalog catalog = with(empty(), ID, divided().withChanges(Duration.ofDays(1)));
    catalog = with(catalog, new TableId(2), EVENTS.named("other"));
    Table events = requireNonNull(catalog.table(ID));
    TableSpec index = GlobalIndex.tableFor(events, IndexSpec.global("by-user", "user"), 3);
    TableId id = new TableId(3);
    catalog = with(catalog, id, index.withPartitions(1));
    PartitionId partition = catalog.partitions().lastKey();
    NodeLoadMetrics.put(id, new TableLoad(2_000, 0, 300, 9_000), figures);
    NodeLoadMetrics.put(partition, 2_000, figures);
    NodeLoadMetrics.put(partition, new PartitionLoad(2_000, 0, 0), figures);
    ObservedCluster facts = observe(catalog);
    for (String only : List.of("", "events", "events.by-user")) {
      HotSpots hot = requireNonNull(HotSpots.of(facts, only, ""));
      assertEquals(
          List.of("events.by-user"),
          hot.partitions().stream().map(each -> each.table().name()).toList());
      assertTrue(advice(hot).startsWith("global index events.by-user has 2,000"), advice(hot));
    }
    assertEquals(List.of(), requireNonNull(HotSpots.of(facts, "other", "")).tables());
  }

  @Test
  void evenOrLittleLoadIsLeftAlone() {
    load(4_000, 1_000, new PartitionLoad(1_000, 0, 0));
    assertEquals("", advice(hot(divided())));
    load(900, 900, new PartitionLoad(900, 0, 0));
    assertEquals("", advice(hot(divided())));
    assertTrue(hot(divided()).toLines().getLast().startsWith("No hot spots"));
    figures.put(NodeStatus.LOOP_BUSY, 80L);
    assertTrue(advice(hot(divided())).contains("which are not available here"));
    for (int i = 0; i < 10; i++) {
      key(Key.of("a" + i), 90, 0);
    }
    assertTrue(advice(hot(divided())).contains("Add partitions"));
  }
}
