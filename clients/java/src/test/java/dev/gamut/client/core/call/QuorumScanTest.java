package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Scans of a leaderless table whose replicas do not all have what was acknowledged.
final class QuorumScanTest {
  private static final ReadTerms REGULAR =
      new ReadTerms(Level.regular(), false, 2 * ToyCluster.SECOND);

  private final ToyCluster cluster = new ToyCluster(1);

  /// What each replica has, from 1 on; at 0 what a quorum comes to.
  private final List<ToyStore> stores = new ArrayList<>();

  @BeforeEach
  void serve() {
    cluster.addLeaderless("baskets", 40);
    for (int i = 0; i <= 3; i++) {
      stores.add(new ToyStore());
    }
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      ToyStore own = stores.get(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              boolean isScan = received.operation() instanceof Operation.Scan;
              ToyStore asked = isScan ? own : stores.getFirst();
              received.answer(asked.serve(received.request, cluster.catalog));
            }
          };
    }
  }

  private void hold(int store, String key, int version) {
    Item item = Item.of(ToyCluster.version(version), Value.bytes(Bytes.utf8("v" + version)));
    stores.get(store).items.put(Key.of(key).encodedKey(PartitionBy.HASH), item);
  }

  private void holdAllBut(int stale, String key, int version) {
    for (int i = 0; i <= 3; i++) {
      if (i != stale) {
        hold(i, key, version);
      }
    }
  }

  private Reply scan(PageRequest page, ReadTerms terms) {
    cluster.replies.clear();
    cluster.submit(new Call.Scan("baskets", new ScanRange.All(), page, terms));
    cluster.world.runMillis(2_001);
    return cluster.onlyReply();
  }

  private Map<String, String> all(int countMax, ReadTerms terms) {
    TreeMap<String, String> found = new TreeMap<>();
    PageRequest request = PageRequest.first(countMax);
    Bytes next;
    do {
      Reply.Page page = assertInstanceOf(Reply.Page.class, scan(request, terms));
      for (Reply.Row row : page.rows()) {
        String value = row.item().single().value().asText();
        assertEquals(null, found.put(row.key().partitionKey().toUtf8(), value));
      }
      next = page.resume();
      request = next == null ? request : request.after(next);
    } while (next != null);
    return found;
  }

  /// Keys that one replica lacks, holds still though they are deleted, or holds as they were.
  private Map<String, String> holdBack(int stale) {
    stores.forEach(store -> store.items.clear());
    TreeMap<String, String> wanted = new TreeMap<>();
    for (int i = 0; i < 40; i++) {
      String key = "k" + i;
      switch (i % 4) {
        case 0 -> holdAllBut(stale, key, i + 100);
        case 1 -> hold(stale, key, i + 1);
        case 2 -> {
          hold(stale, key, i + 1);
          holdAllBut(stale, key, i + 100);
        }
        default -> {
          hold(stale, key, i + 100);
          holdAllBut(stale, key, i + 100);
        }
      }
      if (i % 4 != 1) {
        wanted.put(key, "v" + (i + 100));
      }
    }
    return wanted;
  }

  @Test
  void aScanWaitsForItsQuorumUntilItsDeadline() {
    holdAllBut(-1, "k", 1);
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script = received -> cluster.aboutCatalog(node, received);
    }
    cluster.submit(new Call.Scan("baskets", new ScanRange.All(), PageRequest.first(9), REGULAR));
    cluster.world.runMillis(1_800);
    for (int i = 1; i <= 2; i++) {
      for (ToyNode.Received held : List.copyOf(cluster.node(i).unanswered)) {
        held.answer(stores.get(i).serve(held.request, cluster.catalog));
      }
    }
    cluster.world.runMillis(10);

    assertEquals(1, assertInstanceOf(Reply.Page.class, cluster.onlyReply()).rows().size());
  }

  @Test
  void aRegularScanShowsAllThatWasAcknowledgedWhicheverReplicaIsBehind() {
    for (int stale = 1; stale <= 3; stale++) {
      Map<String, String> wanted = holdBack(stale);
      for (int countMax : List.of(3, 100)) {
        assertEquals(wanted, all(countMax, REGULAR), "scan with stale replica " + stale);
      }
      ReadTerms ofTwo = new ReadTerms(Level.OF_TABLE, false, 2, 2 * ToyCluster.SECOND);
      assertEquals(wanted, all(7, ofTwo));
    }
  }

  @Test
  void aScanNeedsItsQuorumAndNoMore() {
    Map<String, String> wanted = holdBack(1);
    cluster.node(3).isAccepting = false;
    assertEquals(wanted, all(100, REGULAR));
    cluster.node(1).isAccepting = false;
    cluster.node(1).breakConnections();
    Reply.Failed failed = assertInstanceOf(Reply.Failed.class, scan(PageRequest.first(9), REGULAR));
    String message = failed.failure().message();
    assertTrue(message.contains("1 replica responded") && message.contains("2"), message);
  }

  @Test
  void aScanDoesNotWaitForAReplicaThatIsBeingRebuilt() {
    Table table = Objects.requireNonNull(cluster.catalog.table("baskets"));
    PartitionDescriptor old = table.partitions().getFirst();
    var peers =
        new PartitionDescriptor.Peers(
            List.of(), old.peers().origins(), List.of(), null, List.of(new NodeId(3)));
    var rebuilding =
        new PartitionDescriptor(
            old.id(), old.table(), 2, old.origin(), old.from(), null, old.replicas(), peers);
    cluster.catalog =
        cluster.catalog.with(
            cluster.catalog.version() + 1,
            new Table(table.id(), table.spec(), List.of(rebuilding)),
            cluster.catalog.counters());
    cluster.node(3).script =
        received -> {
          if (!cluster.aboutCatalog(cluster.node(3), received)) {
            received.answer(ToyCluster.refused(Result.Reason.RECOVERING));
          }
        };
    holdAllBut(3, "k", 7);

    cluster.submit(new Call.Scan("baskets", new ScanRange.All(), PageRequest.first(9), REGULAR));
    cluster.world.runMillis(50);

    assertEquals(1, assertInstanceOf(Reply.Page.class, cluster.onlyReply()).rows().size());
  }

  @Test
  void otherwiseOneReplicaIsAsked() {
    holdBack(1);
    assertInstanceOf(
        Reply.Page.class, scan(PageRequest.first(9), ReadTerms.within(ToyCluster.SECOND)));
    long asked = 0;
    for (int i = 1; i <= 3; i++) {
      asked +=
          cluster.node(i).seen.stream()
              .filter(request -> request.operation() instanceof Operation.Scan)
              .count();
    }
    assertEquals(1, asked);
  }

  /// Where writes need all replicas, or there is one, a regular scan is content with one of them. A
  /// replica by itself cannot tell, and refuses the level.
  @Test
  void oneReplicaIsEnoughWhereEachHasAllWrites() {
    Table table = Objects.requireNonNull(cluster.catalog.table("baskets"));
    TableSpec spec = table.spec().with(table.spec().quorums().with(1, 3));
    cluster.catalog =
        cluster.catalog.with(
            cluster.catalog.version() + 1, table.with(spec), cluster.catalog.counters());
    stores.forEach(store -> store.items.clear());
    for (int i = 0; i <= 3; i++) {
      hold(i, "k", 7);
    }
    assertEquals(Map.of("k", "v7"), all(9, REGULAR));
    for (int i = 1; i <= 3; i++) {
      assertTrue(
          cluster.node(i).seen.stream()
              .filter(request -> request.operation() instanceof Operation.Scan)
              .allMatch(request -> request.envelope().level().equals(Level.eventual())));
    }
  }

  @Test
  void aReplicaThatWasUnreachableReplacesOneThatHasJustFailed() {
    Map<String, String> wanted = holdBack(1);
    cluster.node(3).isAccepting = false;
    assertEquals(wanted, all(100, REGULAR));

    cluster.node(3).isAccepting = true;
    cluster.node(2).script = received -> {};
    assertEquals(wanted, all(100, REGULAR));
  }
}
