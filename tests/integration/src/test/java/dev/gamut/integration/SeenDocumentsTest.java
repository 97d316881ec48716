package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Seen;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Documents that are written a while after they were read, when others may have written too.
@GamutCluster(nodes = 3)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class SeenDocumentsTest {
  private static final Quorums ONE = new Quorums(1, 1, false, ConflictPolicy.SIBLINGS);

  @Test
  void whatOthersWroteSinceIsNotReplaced(Gamut gamut) {
    Quorums decided = Quorums.majorities(3).onlyConditional();
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("seen-consensus"),
            TableSpec.local("seen-local"),
            TableSpec.leaderless("seen-siblings"),
            TableSpec.leaderless("seen-decided").withReplicas(3).with(decided))) {
      Documents<Cart> carts = gamut.openTable(spec).as(Cart.class).merging(Cart::plus);
      Seen<Cart> nothing = carts.read("alice");
      assertTrue(nothing.value().isEmpty());
      carts.put(nothing, Cart.of("apple"));
      Seen<Cart> phone = carts.read("alice");
      carts.update("alice", cart -> cart.with("pear"));
      carts.put(phone, phone.orElse(Cart.EMPTY).with("fig"));
      assertEquals(Cart.of("apple", "pear", "fig"), carts.get("alice").orElseThrow(), spec.name());
      carts.put(nothing, Cart.of("late"));
      assertTrue(carts.get("alice").orElseThrow().things().contains("fig"), spec.name());
      Seen<Cart> all = carts.read("alice");
      carts.put(all, Cart.of("one"));
      assertEquals(Cart.of("one"), carts.get("alice").orElseThrow(), spec.name());
      carts.delete(all);
      assertEquals(Cart.of("one"), carts.get("alice").orElseThrow(), spec.name());
      carts.delete(carts.read("alice"));
      assertTrue(carts.get("alice").isEmpty(), spec.name());
    }
  }

  @Test
  void aDeleteSparesALaterWriteUnderLastWriterWins(Gamut gamut) {
    Documents<Cart> carts =
        gamut.openTable(TableSpec.leaderless("seen-latest").lastWriterWins()).as(Cart.class);
    for (Cart later : List.of(Cart.of("apple"), Cart.of("pear"))) {
      Seen<Cart> read = carts.read("alice");
      carts.put(read, later);
      carts.delete(read);
      assertEquals(later, carts.get("alice").orElseThrow());
    }
    carts.delete(carts.read("alice"));
    assertTrue(carts.get("alice").isEmpty());
  }

  /// Somebody else is faster once more, between the merge and its write.
  @Test
  void whatOthersTookOutMeanwhileDoesNotComeBack(Table table) {
    Documents<Cart> carts = table.as(Cart.class);
    carts.put("alice", Cart.EMPTY);
    List<Cart> later = new ArrayList<>(List.of(Cart.of("plum")));
    Documents<Cart> phone =
        carts.merging(
            (there, ours) -> {
              if (!later.isEmpty()) {
                carts.put("alice", later.removeLast());
              }
              return there.plus(ours);
            });
    Seen<Cart> seen = phone.read("alice");
    carts.put("alice", Cart.of("pear"));
    phone.put(seen, Cart.of("fig"));
    assertEquals(Cart.of("fig", "plum"), carts.get("alice").orElseThrow());
  }

  /// Its writes need one replica, but all answer: nothing has to be done without a majority.
  @Test
  void whoIsTooSlowForAMajorityDoesNotWriteWithoutOne(Gamut gamut) {
    Table table = gamut.createTable(TableSpec.leaderless("busy").withReplicas(3).with(ONE));
    Documents<Integer> others = table.as(Integer.class).merging(Math::max);
    Documents<Integer> slow = others.within(Duration.ofSeconds(1));
    // A linearizable read may miss a plain write with W = 1, but not a conditional one.
    assertTrue(others.putIfAbsent("visits", 0));
    assertThrows(
        GamutException.class,
        () ->
            slow.update(
                "visits",
                count -> {
                  others.update("visits", other -> other + 1);
                  return count + 1;
                }));
  }

  /// Whichever replica answers: each call may ask another.
  @Test
  void whatIsPutReplacesAllAlsoWhereReadsAreEventual(Gamut gamut) {
    Table table = gamut.createTable(TableSpec.leaderless("hasty"));
    table.defaultLevel(Level.eventual());
    Documents<Cart> carts = table.as(Cart.class);
    for (int i = 0; i < 100; i++) {
      carts.put("alice", Cart.of("apple" + i));
    }
    assertEquals(1, table.get("alice", ReadOptions.DEFAULT.at(Level.regular())).siblings().size());
  }

  /// Somebody who does not know whether a write was done repeats it.
  @Test
  void whatIsWrittenTwiceIsThereOnce(@NewTable(strategy = StrategyKind.LEADERLESS) Table table) {
    Documents<Cart> carts = table.as(Cart.class);
    Seen<Cart> phone = carts.read("alice");
    carts.put(phone, Cart.of("apple"));
    carts.put(phone, Cart.of("apple"));
    assertEquals(2, table.get("alice").siblings().size());
    assertEquals(Cart.of("apple"), carts.get("alice").orElseThrow());
    carts.update("alice", cart -> cart.with("pear"));
    assertEquals(Cart.of("apple", "pear"), carts.get("alice").orElseThrow());
  }

  @Test
  void aTableOfOneValueSaysThatSomebodyWrote(Table table) throws Exception {
    Documents<Cart> carts = table.as(Cart.class);
    Seen<Cart> phone = carts.async().read("alice").get();
    carts.async().put(phone, Cart.of("apple")).get();
    Exception thrown =
        assertThrows(
            ConcurrentModificationException.class, () -> carts.put(phone, Cart.of("pear")));
    assertTrue(String.valueOf(thrown.getMessage()).contains("alice"), thrown::toString);
    assertEquals(Cart.of("apple"), carts.get("alice").orElseThrow());
  }

  @Test
  void aChangedDocumentStaysAsLongAsBefore(Gamut gamut) {
    for (TableSpec spec :
        List.of(TableSpec.consensus("time-consensus"), TableSpec.leaderless("time-siblings"))) {
      Table table = gamut.openTable(spec.withTtl(Duration.ofHours(2)));
      Documents<Cart> carts = table.as(Cart.class).merging(Cart::plus);
      Value apple = Value.document("{\"things\": [\"apple\"]}");
      table.put(Key.of("hour"), apple, WriteOptions.expiringAfter(Duration.ofHours(1)));
      table.put(Key.of("ever"), apple, WriteOptions.expiringAfter(Duration.ZERO));
      for (String key : List.of("hour", "ever")) {
        long before = table.get(key).value().orElseThrow().ttlMillis();
        assertEquals(key.equals("hour") ? 3_600_000 : 0, before);
        carts.update(key, cart -> cart.with("pear"));
        assertEquals(before, table.get(key).value().orElseThrow().ttlMillis(), spec.name());
        carts.put(carts.read(key), Cart.EMPTY);
        assertEquals(before, table.get(key).value().orElseThrow().ttlMillis(), spec.name());
        carts.put(key, Cart.EMPTY);
        assertEquals(7_200_000, table.get(key).value().orElseThrow().ttlMillis(), spec.name());
      }
    }
  }

  /// An operator lets a table go on with the nodes that are left.
  @Test
  void programsThatRunKeepToQuorumsThatWereAltered(EmbeddedCluster cluster, Gamut gamut) {
    Quorums all = new Quorums(3, 1, false, ConflictPolicy.SIBLINGS);
    Table table = gamut.createTable(TableSpec.leaderless("altered").withReplicas(3).with(all));
    Documents<Cart> carts = table.as(Cart.class);
    carts.put("alice", Cart.of("apple"));
    table.alter(spec -> spec.with(Quorums.majorities(3)));
    cluster.stop(3);
    carts.put("alice", Cart.of("pear"));
    assertEquals(Cart.of("pear"), carts.get("alice").orElseThrow());
    cluster.start(3);
  }

  @Test
  void cartsOfOneReplicaAreUpdatedWithoutAMajority(EmbeddedCluster cluster, Gamut gamut) {
    Table table = gamut.createTable(TableSpec.leaderless("lonely").withReplicas(3).with(ONE));
    Documents<Cart> careless = table.as(Cart.class).within(Duration.ofSeconds(3));
    Documents<Cart> carts = careless.merging(Cart::plus);
    carts.update("alice", Cart.EMPTY, cart -> cart.with("apple"));
    cluster.stop(3);
    Documents<Integer> counts = table.as(Integer.class).merging(Math::max);
    assertEquals(1, counts.update("visits", 0, count -> count + 1));
    assertEquals(1, counts.get("visits").orElseThrow());
    assertTrue(careless.putIfAbsent("bob", Cart.EMPTY));
    cluster.stop(2);
    assertEquals(
        Cart.of("apple", "pear"), carts.update("alice", cart -> cart.with("pear")).orElseThrow());
    Seen<Cart> seen = carts.read("alice");
    carts.put(seen, seen.orElse(Cart.EMPTY).with("fig"));
    assertEquals(Cart.of("apple", "pear", "fig"), carts.get("alice").orElseThrow());
    assertThrows(
        GamutException.class, () -> careless.update("alice", cart -> cart.with("nothing")));
    cluster.start(2);
    cluster.start(3);
  }
}
