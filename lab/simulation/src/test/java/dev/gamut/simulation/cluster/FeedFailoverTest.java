package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.buggify.ActivePoints;
import dev.gamut.simulation.world.NetworkPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A reader of a convergent feed ends with the final state, from whichever position it resumes.
final class FeedFailoverTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId SECOND_NODE = new NodeId(2);
  private static final TableSpec LATEST = TableSpec.multiLeader("t").lastWriterWins();

  private final ThreeSites sites = new ThreeSites();
  private final SimulatedApplicationClient first = sites.clientOf(FIRST);
  private final SimulatedApplicationClient second = sites.clientOf(SECOND_NODE);
  private final FeedMirror mirror = new FeedMirror(sites.world);

  private void create(TableSpec table) {
    sites.create(table.withReplicas(1).withPartitions(1).withChanges(Duration.ofHours(1)));
    sites.world.runFor(3 * SECOND);
  }

  private void put(SimulatedApplicationClient client, String key, String text) {
    ThreeSites.write(client, MigratingCluster.put("t", key, text, new Condition.Always()));
    sites.world.runFor(2 * SECOND);
  }

  /// Writes a value that the first replica will discard, and reads the winning one there.
  private ChangePosition readWinner() {
    put(second, "k", "old");
    put(first, "k", "new");
    return mirror.catchUp(first, ChangePosition.START);
  }

  @Test
  void anOlderStateFromAnIsolatedReplicaIsCorrectedAfterAnEarlierPosition() {
    create(LATEST);
    NetworkPartition cut = sites.cutFromPeers(SECOND_NODE);
    ChangePosition saved = readWinner();
    ChangePosition unsaved = mirror.catchUp(second, saved);
    assertEquals(Map.of("k", List.of("old")), mirror.items);

    sites.world.runFor(5 * SECOND);
    put(second, "later", "v");
    int count = mirror.changeCount;
    var _ = mirror.catchUp(second, unsaved);
    assertEquals(count + 1, mirror.changeCount, "a write after the failover was repeated");

    sites.restart(SECOND_NODE);
    sites.heal(cut);
    var _ = mirror.catchUp(first, saved);
    assertEquals(Map.of("k", List.of("new"), "later", List.of("v")), mirror.items);
    assertEquals("new", sites.read("t", "k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIsolatedReplicaRedeliversAKeyOnce(boolean hasCrashed) {
    create(LATEST);
    if (hasCrashed) {
      sites.restart(SECOND_NODE);
      sites.world.runFor(5 * SECOND);
    }
    var _ = sites.cutFromPeers(SECOND_NODE);
    ChangePosition position = readWinner();
    mirror.changeCount = 0;

    for (int poll = 0; poll < 3; poll++) {
      position = mirror.catchUp(second, position);
    }

    assertEquals(2, mirror.changeCount);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatHasEveryDeliveredWriteRepeatsNoOlderState(boolean isMigrated) {
    create(LATEST);
    NetworkPartition cut = sites.cutFromPeers(SECOND_NODE);
    ChangePosition saved = readWinner();
    sites.heal(cut);
    if (isMigrated) {
      sites.convert(
          TableSpec.consensus("t")
              .withReplicas(3)
              .withPartitions(1)
              .withChanges(Duration.ofHours(1)));
      sites.world.runFor(5 * SECOND);
    }
    Reply.Changes page = assertInstanceOf(Reply.Changes.class, mirror.poll(second, saved));
    mirror.apply(page.changes().getFirst());
    assertEquals(Map.of("k", List.of("new")), mirror.items);
  }

  @Test
  void keysWhoseStatesExceedAPageAreRedeliveredOnce() {
    create(LATEST);
    var _ = sites.cutFromPeers(SECOND_NODE);
    for (int i = 0; i < 5; i++) {
      put(second, "large" + i, "v".repeat(500));
    }
    ChangePosition saved = readWinner();
    mirror.changeCount = 0;

    var _ =
        new ActivePoints(1, List.of("leaderless.failover-page-bytes"), () -> false)
            .during(() -> mirror.catchUp(second, mirror.catchUp(second, saved)));

    assertEquals(2 * mirror.items.size(), mirror.changeCount);
  }

  @Test
  void theStartHasEveryKeyAfterAllReplicasWereRebuilt() {
    create(LATEST);
    put(first, "deleted", "v");
    ChangePosition early = mirror.catchUp(first, ChangePosition.START);
    put(first, "k", "v");
    ThreeSites.write(
        first, new Call.Delete("t", Key.of("deleted"), new Condition.Always(), 10 * SECOND));
    for (NodeId node : sites.nodes()) {
      sites.world.runFor(10 * SECOND);
      sites.rebuild("t", node);
    }
    sites.world.runFor(10 * SECOND);
    sites.restart(FIRST);
    sites.world.runFor(5 * SECOND);

    var _ = mirror.catchUp(sites.client, early);
    assertEquals(Map.of("k", List.of("v")), mirror.items);
    mirror.items.clear();
    ChangePosition end = mirror.catchUp(sites.client, ChangePosition.START);
    assertEquals(Map.of("k", List.of("v")), mirror.items);
    var _ = mirror.catchUp(second, end);
  }

  @Test
  void anExpirationIsDeliveredOnceAndSurvivesAFailover() {
    create(LATEST.withTtl(Duration.ofSeconds(5)));
    put(first, "k", "v");
    ChangePosition saved = mirror.catchUp(first, ChangePosition.START);
    sites.world.runFor(40 * SECOND);
    var _ = mirror.catchUp(second, saved);
    assertEquals(Map.of(), mirror.items);
    assertEquals(2, mirror.changeCount);
  }
}
