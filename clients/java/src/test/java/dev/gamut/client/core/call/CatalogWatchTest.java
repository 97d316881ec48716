package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How soon a client hears of what it did not ask for.
final class CatalogWatchTest {
  private final ToyCluster cluster = new ToyCluster(1);
  private final List<Catalog> heard = new ArrayList<>();

  private void watch() {
    cluster.world.turn(() -> cluster.core.watchCatalog(heard::add));
    cluster.world.runMillis(100);
    assertEquals(1, heard.size());
  }

  private void set(Flag flag) {
    cluster.catalog = cluster.catalog.with(cluster.catalog.version() + 1, flag);
  }

  private boolean knows(Flag flag) {
    return flag.equals(heard.getLast().flags().get(flag.name()));
  }

  @Test
  void anIdleClientHearsOfAChangeWithinASecond() {
    watch();
    for (Flag flag : List.of(Flag.on("a"), Flag.off("a"), Flag.on("b", 10))) {
      set(flag);
      cluster.world.runMillis(400);
      assertTrue(knows(flag), heard::toString);
    }
    assertEquals(4, heard.size());
  }

  /// Nobody tells it of that: its calls are right for the nodes as before.
  @Test
  void aProgramThatGoesOnWritingKeepsItemsAsTheTableSaysNow() {
    cluster.world.turn(cluster.core::prepare);
    cluster.warm();
    setTtl(Duration.ofHours(1));
    cluster.world.runMillis(2_100);
    cluster.put("k", 1_000);
    cluster.world.runMillis(10);
    assertEquals(List.of(3_600_000L), answerPuts());
  }

  /// A gateway of a secure cluster calls on behalf of its users.
  @ParameterizedTest
  @ValueSource(ints = {100, 3_000, 60_000})
  void aUserOfAGatewayGetsANewTtlWithinSeconds(int pauseMillis) {
    cluster.world.turn(cluster.core::prepare);
    cluster.warm();
    assertEquals(List.of(0L), putTwiceAsUser().stream().distinct().toList());
    setTtl(Duration.ofHours(1));
    List<Long> ttls = List.of();
    for (int millis = 0; millis < 2_100; millis += pauseMillis) {
      cluster.world.runMillis(pauseMillis);
      ttls = putTwiceAsUser();
    }
    assertEquals(List.of(3_600_000L, 3_600_000L), ttls);
  }

  @Test
  void aUserOfAGatewayDoesNotWaitForTheCatalogLeader() {
    changeTtlAndIgnore(Operation.NewestCatalog.class);
    assertEquals(List.of(3_600_000L, 3_600_000L), putTwiceAsUser());
  }

  /// Sets a TTL while the user is idle. Afterward, the nodes do not respond to one kind of request.
  private void changeTtlAndIgnore(Class<? extends Operation> ignored) {
    cluster.world.turn(cluster.core::prepare);
    cluster.warm();
    assertEquals(2, putTwiceAsUser().size());
    setTtl(Duration.ofHours(1));
    cluster.world.runMillis(60_000);
    for (int node = 1; node <= 3; node++) {
      var script = requireNonNull(cluster.node(node).script);
      cluster.node(node).script =
          received -> {
            if (!ignored.isInstance(received.operation())) {
              script.accept(received);
            }
          };
    }
  }

  private void setTtl(Duration ttl) {
    Table carts = requireNonNull(cluster.catalog.table("carts"));
    Table altered = carts.with(carts.spec().withTtl(ttl));
    cluster.catalog =
        cluster.catalog.with(cluster.catalog.version() + 1, altered, cluster.catalog.counters());
  }

  private List<Long> putTwiceAsUser() {
    for (String key : List.of("a", "b")) {
      Call put =
          new Call.Put(
              "carts", Key.of(key), Value.text("v"), new Condition.Always(), 1_000_000_000);
      cluster.world.turn(() -> cluster.core.of("app").submit(put, unused -> {}));
    }
    cluster.world.runMillis(20);
    return answerPuts();
  }

  /// Acknowledges the puts that the nodes have received, and returns their TTLs.
  private List<Long> answerPuts() {
    List<Long> ttls = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      for (var received : List.copyOf(cluster.node(node).unanswered)) {
        if (received.operation() instanceof Operation.Put put) {
          ttls.add(put.value().ttlMillis());
          received.answer(ToyCluster.applied());
        }
      }
    }
    return ttls;
  }

  /// The client knows a catalog from before, and a node that is behind answers first.
  @Test
  void theFirstAnswerIsAsNewAsTheLeaderKnows() {
    cluster.warm();
    Result old = Result.CatalogResult.of(cluster.catalog, -1);
    set(Flag.on("a"));
    for (int i = 2; i <= 3; i++) {
      cluster.node(i).script = received -> received.answer(old);
    }
    List<Boolean> contacts = new ArrayList<>();
    cluster.world.turn(
        () ->
            cluster.core.watchCatalog(
                heard::add,
                isThere -> {
                  contacts.add(isThere);
                  assertTrue(knows(Flag.on("a")), heard::toString);
                }));
    cluster.world.runMillis(100);
    assertEquals(List.of(true), contacts);
    for (int i = 1; i <= 3; i++) {
      cluster.node(i).script = null;
    }
    cluster.world.runMillis(4_000);
    assertEquals(List.of(true, false), contacts);
    for (int i = 1; i <= 3; i++) {
      int node = i;
      cluster.node(i).script = received -> cluster.aboutCatalog(cluster.node(node), received);
    }
    cluster.world.runMillis(4_000);
    assertEquals(List.of(true, false, true), contacts);
  }

  /// Node 1 leads the catalog's group as far as the client knows, and hears nothing any more.
  @Test
  void aNodeThatIsCutOffFromTheOthersHidesNothing() {
    watch();
    Result old = new Result.CatalogResult(cluster.catalog.encode());
    cluster.node(1).script = received -> received.answer(old);
    set(Flag.on("a"));
    cluster.world.runMillis(900);
    assertTrue(knows(Flag.on("a")));
  }

  @Test
  void aDeadIdleConnectionIsNoticedWithinTenSecondsInALargeCluster() {
    List<Member> members = new ArrayList<>(cluster.catalog.members());
    for (int id = 4; id <= 12; id++) {
      ToyNode node = cluster.node(id);
      node.script = received -> cluster.aboutCatalog(node, received);
      members.add(new Member(new NodeId(id), node.address, ""));
    }
    cluster.catalog = cluster.catalog.withMembers(cluster.catalog.version() + 1, members);
    cluster.world.turn(cluster.core::prepare);
    cluster.world.runMillis(30_100);

    members.forEach(member -> cluster.node(member.id().value()).script = null);
    cluster.world.runMillis(10_000);

    assertEquals(
        members.size(),
        cluster.core.channels().stream().filter(node -> !node.reason().isEmpty()).count());
  }

  @Test
  void aFrozenNodeHidesNothing() {
    watch();
    cluster.node(2).script = null;
    cluster.node(3).script = null;
    set(Flag.on("a"));
    cluster.world.runMillis(950);
    assertTrue(knows(Flag.on("a")));
  }

  @Test
  void whatWasHeardLastHoldsWhileNobodyAnswers() {
    set(Flag.on("a"));
    watch();
    for (int i = 1; i <= 3; i++) {
      cluster.node(i).script = null;
    }
    cluster.world.runMillis(60_000);
    assertTrue(knows(Flag.on("a")));
    assertEquals(1, heard.size());
    set(Flag.off("a"));
    for (int i = 1; i <= 3; i++) {
      int node = i;
      cluster.node(i).script = received -> cluster.aboutCatalog(cluster.node(node), received);
    }
    cluster.world.runMillis(2_000);
    assertTrue(knows(Flag.off("a")));
  }

  @Test
  void whoSetsAFlagKnowsOfItWhenThatIsAnswered() {
    watch();
    cluster.node(1).script =
        received -> {
          if (received.operation() instanceof CatalogChange.SetFlag(Flag flag)) {
            set(flag);
            received.answer(new Result.Changed(cluster.catalog.version()));
          } else {
            cluster.aboutCatalog(cluster.node(1), received);
          }
        };
    cluster.world.turn(
        () ->
            cluster.core.submit(
                new Call.Change(new CatalogChange.SetFlag(Flag.on("a")), ToyCluster.SECOND),
                reply -> {
                  assertTrue(knows(Flag.on("a")), heard::toString);
                  cluster.replies.add(reply);
                }));
    cluster.world.runMillis(100);
    assertInstanceOf(Reply.Changed.class, cluster.onlyReply());
  }
}
