package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A feed that has caught up equals the table, also across a migration.
final class MigratedFeedTest {
  private static final NodeId NEAR = new NodeId(3);
  private static final TableSpec CONSENSUS = withFeed(TableSpec.consensus("t"));
  private static final TableSpec ONE_COPY =
      withFeed(TableSpec.leaderless("t")).with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS));

  private final ThreeSites sites = new ThreeSites();
  private final SimulatedApplicationClient near = sites.clientOf(NEAR);
  private final FeedMirror mirror = new FeedMirror(sites.world);
  private final List<Reply> writesAfterAbort = new ArrayList<>();

  private static TableSpec withFeed(TableSpec table) {
    return table.withReplicas(3).withPartitions(1).withChanges(Duration.ofHours(1));
  }

  private void put(String key, String text) {
    ThreeSites.write(sites.client, MigratingCluster.put("t", key, text, new Condition.Always()));
    sites.world.runFor(SECOND);
  }

  @Test
  void aReplicaThatMissedTheCutoverDoesNotConfirmTheEndOfTheFeed() {
    sites.create(ONE_COPY);
    put("before", "v");
    ChangePosition saved = mirror.catchUp(near, ChangePosition.START);
    sites.workerReplies =
        (call, reply) -> {
          if (call instanceof TableBoundCall(_, MigrationCall.SendRequest ask)
              && ask.request() instanceof MigrationRequest.Open) {
            NetworkPartition _ = sites.isolate(NEAR, near);
          }
          return reply;
        };
    sites.convert(CONSENSUS);
    put("after", "v");
    Reply reply = mirror.poll(near, saved);
    assertInstanceOf(Reply.Failed.class, reply, reply::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aReplicaThatMissedTheCutoverOfAReplacedTableDoesNotStartItsFeed(int abortedAttempts) {
    sites.create(CONSENSUS);
    put("before", "v");
    ChangePosition saved = mirror.catchUp(near, ChangePosition.START);
    NetworkPartition cut = isolateDuringCutover(CONSENSUS.withPartitions(2), abortedAttempts);
    Table second = sites.table("t");
    put("between", "v");
    sites.convert(CONSENSUS);
    put("after", "v");

    // The node receives the catalog, but not the log of the second table.
    sites.world.network().dropFrames(frame -> MigratingCluster.hasMessageOf(second, frame));
    sites.heal(cut);
    for (int i = 0; i < 3; i++) {
      if (mirror.poll(near, saved) instanceof Reply.Changes page) {
        page.changes().forEach(mirror::apply);
        saved = page.position();
      }
    }
    sites.world.network().dropFrames(_ -> false);
    sites.world.runFor(15 * SECOND);

    var _ = mirror.catchUp(near, saved);
    assertEquals(Set.of("before", "between", "after"), mirror.items.keySet());
    assertEquals(3 + writesAfterAbort.size(), mirror.changeCount);
  }

  /// Migrates the table, and isolates [#NEAR] once it has been opened for the aborted attempts.
  private NetworkPartition isolateDuringCutover(TableSpec target, int abortedAttempts) {
    Set<Long> attempts = new HashSet<>();
    List<NetworkPartition> cuts = new ArrayList<>();
    sites.workerReplies =
        (call, reply) -> {
          if (!(call instanceof TableBoundCall(_, MigrationCall.SendRequest ask))
              || !cuts.isEmpty()) {
            return reply;
          }
          if (ask.request() instanceof MigrationRequest.LockAll lock
              && attempts.add(lock.attempt())
              && attempts.size() > abortedAttempts) {
            cuts.add(sites.isolate(NEAR, near));
          }
          if (!(ask.request() instanceof MigrationRequest.Open)) {
            return reply;
          }
          Call again = MigratingCluster.put("t", "before", "w", new Condition.Always());
          sites.client.submit(again, writesAfterAbort::add);
          return Reply.Failed.of(Failure.Reason.BAD_REQUEST, "aborted by the test");
        };
    sites.convert(target);
    return cuts.getFirst();
  }

  @Test
  void anIsolatedNodeServesTheFeedOfAMigratedTable() {
    sites.create(ONE_COPY);
    put("before", "v");
    sites.convert(ONE_COPY.withPartitions(2));
    put("after", "v");
    NetworkPartition _ = sites.isolate(NEAR, near);
    var _ = mirror.catchUp(near, ChangePosition.START);
    assertEquals(Set.of("before", "after"), mirror.items.keySet());
  }

  @Test
  void theTemporaryFeedOfAMigrationIsNotServed() {
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    put("k", "siblings prevent");
    put("k", "the cutover");
    var _ = sites.begin(CONSENSUS);
    Reply reply = mirror.poll(sites.client, ChangePosition.START);
    assertEquals(
        Failure.Reason.BAD_REQUEST, assertInstanceOf(Reply.Failed.class, reply).failure().reason());
  }

  private void putExpiring(String key, long ttlMillis) {
    Value value = Value.text("for " + ttlMillis).withTtl(ttlMillis);
    ThreeSites.write(
        sites.client, new Call.Put("t", Key.of(key), value, new Condition.Always(), 10 * SECOND));
  }

  @Test
  void everyExpirationAroundACutoverIsDeliveredOnce() {
    sites.setRoundTrip(SECOND / 50);
    sites.create(CONSENSUS);
    for (int i = 0; i < 60; i++) {
      putExpiring("k" + i, 2_000 + 100 * i);
    }
    ChangePosition saved = mirror.catchUp(near, ChangePosition.START);

    sites.convert(CONSENSUS.withPartitions(2));
    sites.world.runFor(45 * SECOND);

    var _ = mirror.catchUp(near, saved);
    assertEquals(Map.of(), mirror.items);
    assertEquals(2 * 60, mirror.changeCount);
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 55, 60, 65})
  void expirationsWhileAConvergentTableIsLockedReachTheReadersOfEveryReplica(int roundTripMillis) {
    sites.setRoundTrip(SECOND / 1_000);
    sites.machine(NEAR).setClock(-150);
    sites.create(ONE_COPY);
    for (int i = 0; i < 70; i++) {
      putExpiring("k" + i, 1_000 + 100 * i);
    }
    sites.world.runFor(SECOND / 2);
    Map<NodeId, ChangePosition> saved = new TreeMap<>();
    Map<NodeId, FeedMirror> mirrors = new TreeMap<>();
    for (NodeId node : sites.nodes()) {
      mirrors.put(node, new FeedMirror(sites.world));
      saved.put(node, mirrors.get(node).catchUp(sites.clientOf(node), ChangePosition.START));
    }
    sites.setRoundTrip(roundTripMillis * SECOND / 1_000);
    sites.world.runFor(5 * SECOND);

    sites.convert(CONSENSUS);
    sites.world.runFor(45 * SECOND);

    mirrors.forEach(
        (node, each) -> {
          var _ = each.catchUp(sites.clientOf(node), requireNonNull(saved.get(node)));
          assertEquals(Set.of(), each.items.keySet(), node::toString);
        });
  }

  static Stream<TableSpec> targets() {
    return Stream.concat(singleValued(), Stream.of(ONE_COPY.withPartitions(2)));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void siblingsThatExpireJustBeforeAMigrationAreAChange(TableSpec target) {
    sites.setRoundTrip(SECOND / 1_000);
    sites.create(ONE_COPY);
    put("some", "permanent");
    putExpiring("some", 1_000);
    putExpiring("all", 1_000);
    putExpiring("all", 900);
    ChangePosition saved = mirror.catchUp(near, ChangePosition.START);
    sites.world.runFor(SECOND);

    sites.convert(target);
    sites.world.runFor(45 * SECOND);

    var _ = mirror.catchUp(near, saved);
    assertEquals(Map.of("some", List.of("permanent")), mirror.items);
  }

  static Stream<TableSpec> singleValued() {
    return Stream.of(CONSENSUS, ONE_COPY.lastWriterWins());
  }

  @ParameterizedTest
  @MethodSource("singleValued")
  void siblingsThatAMigrationRemovesAreAChange(TableSpec target) {
    sites.create(ONE_COPY);
    put("single", "v");
    for (String text : List.of("old", "new")) {
      put("k", text);
    }
    ChangePosition saved = mirror.catchUp(near, ChangePosition.START);
    Table before = sites.begin(target);
    sites.change(
        new CatalogChange.AdvanceMigration(
            before.id(), CatalogChange.MigrationStep.TAKE_LATEST, 0));
    assertTrue(sites.isReplacedWithin(before, 30));

    Reply.Changes page = assertInstanceOf(Reply.Changes.class, mirror.poll(sites.client, saved));
    assertEquals(1, page.changes().size());
    for (NodeId node : sites.nodes()) {
      FeedMirror resumed = new FeedMirror(sites.world);
      var _ = resumed.catchUp(sites.clientOf(node), page.changes().getFirst().read());
      assertEquals(Map.of("k", List.of("new")), resumed.items);
    }
  }
}
