package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Counter;
import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Seen;
import dev.gamut.client.SharedMap;
import dev.gamut.client.SharedSet;
import dev.gamut.client.Table;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What programs do with tables that two sites write. Most of it happens while the sites are cut
/// off from each other: what works then waits for no other site at any time.
@GamutCluster(
    nodes = 4,
    sites = {"eu", "us"})
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class MultiLeaderTablesTest {
  private final EmbeddedCluster cluster;
  private final Gamut eu;
  private final Gamut us;

  MultiLeaderTablesTest(EmbeddedCluster cluster) {
    this.cluster = cluster;
    eu = client(cluster, "eu");
    us = client(cluster, "us");
  }

  private static Gamut client(EmbeddedCluster cluster, String site) {
    return Gamut.connect(ClientOptions.of(cluster.addresses().toArray(String[]::new)).inSite(site));
  }

  @BeforeEach
  void theSitesAreWhole() {
    cluster.heal("eu", "us");
  }

  @AfterEach
  void close() {
    cluster.heal("eu", "us");
    eu.close();
    us.close();
  }

  /// A table that both sites know.
  private String create(String name, ConflictPolicy policy) {
    Quorums quorums = new Quorums(2, 2, false, policy);
    Table table =
        eu.createTable(TableSpec.multiLeader(name).withPartitions(2).withReplicas(2).with(quorums));
    assertFalse(table.get("begin").isPresent());
    assertFalse(us.table(name).get("begin").isPresent());
    return name;
  }

  @Test
  void documentsThatAreMergedAreChangedInEachSite() {
    String name = create("carts", ConflictPolicy.SIBLINGS);
    Documents<Cart> inEu = eu.table(name).as(Cart.class).merging(Cart::plus);
    Documents<Cart> inUs = us.table(name).as(Cart.class).merging(Cart::plus);
    inEu.put("ann", Cart.of("apple"));
    Await.until(() -> inUs.get("ann").isPresent());
    cluster.cut("eu", "us");
    assertEquals(
        Cart.of("apple", "pear"), inEu.update("ann", cart -> cart.with("pear")).orElseThrow());
    assertEquals(Cart.of("apple", "fig"), inUs.update("ann", Cart.EMPTY, c -> c.with("fig")));
    assertEquals(Optional.empty(), inUs.update("nobody", cart -> cart.with("fig")));
    assertEquals(Cart.of("plum"), inUs.update("bob", Cart.EMPTY, cart -> cart.with("plum")));
    for (Documents<Cart> carts : List.of(inEu, inUs)) {
      for (int i = 0; i < 100; i++) {
        String thing = "thing" + i;
        carts.update("many", Cart.EMPTY, cart -> cart.with(thing));
      }
      assertEquals(100, carts.get("many").orElseThrow().things().size());
      assertEquals(1, carts.table().get("many").siblings().size());
      Seen<Cart> phone = carts.read("phone");
      carts.put(phone, Cart.of("one"));
      carts.put(phone, Cart.of("two"));
      assertEquals(Cart.of("one", "two"), carts.get("phone").orElseThrow());
      assertEquals(Cart.of("one", "two"), carts.merge("phone", Cart::plus).orElseThrow());
      assertEquals(1, carts.table().get("phone").siblings().size());
      carts.delete(phone);
      assertTrue(carts.get("phone").isPresent());
      carts.delete(carts.read("phone"));
      assertTrue(carts.get("phone").isEmpty());
      carts.put("old", Cart.of("one"));
      carts.put("old", Cart.of("two"));
      assertEquals(1, carts.table().get("old").siblings().size());
      carts.delete("old");
      assertTrue(carts.get("old").isEmpty());
    }
    cluster.heal("eu", "us");
    Cart all = Cart.of("apple", "fig", "pear");
    Await.until(() -> all.equals(inEu.get("ann").orElseThrow()));
    Await.until(() -> all.equals(inUs.get("ann").orElseThrow()));
    assertEquals(all, inUs.merge("ann", Cart::plus).orElseThrow());
    Await.until(() -> inEu.table().get("ann").siblings().size() == 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"LAST_WRITER_WINS", "ADD_WINS"})
  void theLaterDocumentStaysInTablesOfOneValue(ConflictPolicy policy) {
    String name = create("profiles-" + policy.ordinal(), policy);
    Documents<Cart> inEu = eu.table(name).as(Cart.class);
    Documents<Cart> inUs = us.table(name).as(Cart.class);
    cluster.cut("eu", "us");
    for (Documents<Cart> carts : List.of(inEu, inUs)) {
      carts.put("ann", Cart.of("apple"));
      Seen<Cart> seen = carts.read("ann");
      carts.put(seen, seen.orElse(Cart.EMPTY).with("pear"));
      assertEquals(Cart.of("apple", "pear"), carts.get("ann").orElseThrow());
      assertEquals(Cart.of("apple", "pear"), carts.merge("ann", Cart::plus).orElseThrow());
      carts.delete(carts.read("ann"));
      assertTrue(carts.get("ann").isEmpty());
      carts.put("ann", Cart.of("apple"));
      carts.delete("ann");
      assertTrue(carts.get("ann").isEmpty());
    }
    inEu.put("ann", Cart.of("eu"));
    HybridTime earlier = inEu.table().get("ann").version().time();
    // Each site has its own hybrid clock, so the order of two calls is not that of their
    // timestamps.
    Await.until(
        () -> {
          inUs.put("ann", Cart.of("us"));
          return inUs.table().get("ann").version().time().compareTo(earlier) > 0;
        });
    cluster.heal("eu", "us");
    Await.until(() -> inEu.get("ann").equals(Optional.of(Cart.of("us"))));
    Await.until(() -> inUs.get("ann").equals(Optional.of(Cart.of("us"))));
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "LAST_WRITER_WINS", "ADD_WINS"})
  void setsAndMapsAreChangedInEachSite(ConflictPolicy policy) {
    String name = create("sets-" + policy.ordinal(), policy);
    cluster.cut("eu", "us");
    for (Gamut site : List.of(eu, us)) {
      SharedSet set = site.table(name).asSet("post1");
      String own = site == eu ? "eu" : "us";
      set.add("red");
      set.add("red");
      set.addAll(List.of(own, "green", "blue"));
      set.remove("red");
      set.removeAll(List.of("green", "never there"));
      assertTrue(set.contains(own));
      assertEquals(List.of("blue", own), set.members().stream().toList());
      SharedMap<String> map = site.table(name).asMap("ann");
      map.put(own, "red");
      map.put(own, "blue");
      map.put("hat", "green");
      map.remove("hat");
      assertEquals(Optional.of("blue"), map.get(own));
      assertEquals(1, map.entries().stream().count());
    }
    cluster.heal("eu", "us");
    for (Gamut site : List.of(eu, us)) {
      SharedSet set = site.table(name).asSet("post1");
      Await.until(() -> set.members().stream().toList().equals(List.of("blue", "eu", "us")));
      Await.until(() -> site.table(name).asMap("ann").entries().stream().count() == 2);
    }
  }

  @Test
  void anEntryThatBothSitesPutIsMerged() {
    String name = create("entries", ConflictPolicy.SIBLINGS);
    SharedMap<Cart> inEu = eu.table(name).as(Cart.class).merging(Cart::plus).asMap("ann");
    cluster.cut("eu", "us");
    inEu.put("shop", Cart.of("apple"));
    us.table(name).as(Cart.class).asMap("ann").put("shop", Cart.of("pear"));
    cluster.heal("eu", "us");
    Await.until(() -> inEu.get("shop").equals(Optional.of(Cart.of("apple", "pear"))));
    // The read asked both replicas of the site, and did not wait for its read repair.
    List<Map.Entry<String, Cart>> merged = List.of(Map.entry("shop", Cart.of("apple", "pear")));
    assertEquals(merged, inEu.entries().with(ReadOptions.DEFAULT.quorum(2)).stream().toList());
    Await.equal(merged, () -> inEu.entries().stream().toList());
    IllegalStateException thrown =
        assertThrows(
            IllegalStateException.class,
            () -> eu.table(name).as(Cart.class).asMap("ann").get("shop"));
    assertTrue(String.valueOf(thrown.getMessage()).contains("merging()"), thrown::toString);
  }

  @Test
  void noUpdateIsLostThatSeveralProgramsMakeInBothSites() throws Exception {
    String name = create("busy", ConflictPolicy.SIBLINGS);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> updating = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        String program = "p" + i + "-";
        Documents<Cart> carts =
            (i % 2 == 0 ? eu : us).table(name).as(Cart.class).merging(Cart::plus);
        updating.add(
            threads.submit(
                () -> {
                  for (int j = 0; j < 25; j++) {
                    String thing = program + j;
                    carts.update("ann", Cart.EMPTY, cart -> cart.with(thing));
                  }
                }));
      }
      for (Future<?> one : updating) {
        one.get();
      }
    }
    for (Gamut site : List.of(eu, us)) {
      Documents<Cart> carts = site.table(name).as(Cart.class).merging(Cart::plus);
      Await.until(() -> carts.get("ann").orElseThrow().things().size() == 100);
    }
  }

  @Test
  void eachSiteCounts() {
    String name = create("likes", ConflictPolicy.COUNTER);
    Counter inEu = eu.table(name).counter("post1");
    Counter inUs = us.table(name).counter("post1");
    cluster.cut("eu", "us");
    assertEquals(1, inEu.add(1));
    assertEquals(3, inEu.add(2));
    assertEquals(4, inUs.add(4));
    assertEquals(3, inEu.get());
    assertEquals(4, inUs.get());
    cluster.heal("eu", "us");
    Await.until(() -> inEu.get() == 7 && inUs.get() == 7);
  }

  private static void assertRefused(String advice, Executable call) {
    String message =
        String.valueOf(assertThrows(GamutException.BadRequestException.class, call).getMessage());
    assertTrue(message.contains(advice), message);
  }

  /// Whether the other site has written meanwhile, nobody can tell.
  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "LAST_WRITER_WINS", "ADD_WINS"})
  void whatNeedsTheOtherSitesIsRefusedWithAnotherWay(ConflictPolicy policy) {
    Table table = eu.table(create("refusing-" + policy.ordinal(), policy));
    Documents<Cart> carts = table.as(Cart.class);
    cluster.cut("eu", "us");
    carts.put("ann", Cart.of("apple"));
    Document<Cart> found = carts.find("ann").orElseThrow();
    String ofUpdates = policy == ConflictPolicy.SIBLINGS ? "merging()" : "put(read, value)";
    assertRefused(ofUpdates, () -> carts.update("ann", cart -> cart.with("pear")));
    assertRefused(ofUpdates, () -> carts.update("bob", Cart.EMPTY, cart -> cart.with("pear")));
    assertRefused(ofUpdates, () -> table.update("ann", value -> Value.text("pear")));
    if (policy != ConflictPolicy.SIBLINGS) {
      Documents<Cart> merging = carts.merging(Cart::plus);
      assertRefused(ofUpdates, () -> merging.update("ann", cart -> cart.with("pear")));
    }
    assertRefused("context of a read", () -> carts.putIfAbsent("bob", Cart.EMPTY));
    assertRefused("context of a read", () -> carts.replace(found, Cart.EMPTY));
    assertRefused("counter", () -> table.counter("likes").add(1));
    assertRefused("read the document", () -> table.change("ann", Change.add("n", 1)));
    assertEquals(Cart.of("apple"), carts.get("ann").orElseThrow());
    assertTrue(carts.get("bob").isEmpty());
  }

  @Test
  void aTableOfCountersSaysHowToCount() {
    Table table = eu.table(create("counted", ConflictPolicy.COUNTER));
    Documents<Integer> numbers = table.as(Integer.class).merging(Integer::sum);
    table.counter("a").add(5);
    assertEquals(5, numbers.get("a").orElseThrow());
    Seen<Integer> seen = numbers.read("a");
    assertRefused("add", () -> numbers.put("a", 1));
    assertRefused("add", () -> numbers.put(seen, 1));
    assertRefused("add", () -> numbers.update("a", 0, number -> number + 1));
    assertRefused("add", () -> numbers.putIfAbsent("b", 1));
    assertRefused("add", () -> numbers.replace(numbers.find("a").orElseThrow(), 1));
    assertRefused("add", () -> table.asSet("a").add("red"));
    assertRefused("add", () -> table.asMap("a").put("colour", "red"));
    assertRefused("delete", () -> numbers.delete(seen));
    assertEquals(5, numbers.merge("a", Integer::sum).orElseThrow());
    numbers.delete("a");
    assertTrue(numbers.get("a").isEmpty());
  }

  @Test
  void whoFollowsTheChangesMayGoOnInTheOtherSite() {
    Table inEu = eu.table(create("followed", ConflictPolicy.LAST_WRITER_WINS));
    inEu.alter(spec -> spec.withChanges(Duration.ofDays(1)));
    Table inUs = us.table(inEu.name());
    Await.catalogOnAllNodes(cluster);
    assertTrue(inUs.spec().changesMillis() > 0);
    Map<String, String> known = new HashMap<>();
    ChangePosition position = ChangePosition.START;
    cluster.cut("eu", "us");
    for (Table table : List.of(inEu, inUs, inEu)) {
      String site = table == inEu ? "eu" : "us";
      for (int i = 0; i < 20; i++) {
        table.put("k" + i % 7, site + i);
      }
      table.put("end", site);
      position = follow(table, position, known, site);
    }
    cluster.heal("eu", "us");
    inUs.put("end", "done");
    // Behind the last write of one site comes what the other one wrote.
    position = follow(inEu, position, known, "done");
    Await.until(() -> inEu.scan(KeyRange.all()).stream().count() == 8);
    try (Changes changes = inEu.changes(position)) {
      Await.until(
          () -> {
            changes.poll(Duration.ofMillis(10)).ifPresent(change -> take(change, known));
            return inEu.scan(KeyRange.all()).stream()
                .allMatch(row -> row.text().equals(known.get(row.keyText())));
          });
    }
  }

  private static ChangePosition follow(
      Table table, ChangePosition from, Map<String, String> known, String end) {
    known.remove("end");
    try (Changes changes = table.changes(from)) {
      while (!end.equals(known.get("end"))) {
        take(changes.next(), known);
      }
      return ChangePosition.parse(changes.position().toString());
    }
  }

  private static void take(ChangeEvent change, Map<String, String> known) {
    known.put(change.keyText(), change.text().orElse(""));
  }
}
