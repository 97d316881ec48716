package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Frontier;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Add-wins values that lost to a concurrent put remain during a migration.
final class HiddenValuesTest {
  private static final Key KEY = Key.of("k");

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final TableSpec table =
      TableSpec.leaderless("t")
          .withReplicas(3)
          .withPartitions(1)
          .with(new Quorums(1, 1, false, ConflictPolicy.ADD_WINS));

  /// Writes "hidden" and then a winner concurrently, and returns the context of the winner alone.
  private Context writeConflict(long winnerTtlMillis) {
    List<SimulatedMachine> nodes = cluster.cluster.machines();
    NetworkPartition cut =
        cluster.world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3));
    var _ = put(nodes.get(0), Value.text("hidden"));
    Version version = put(nodes.get(1), Value.text("winner").withTtl(winnerTtlMillis));
    cluster.world.network().mend(cut);
    return new Context(Frontier.of(version.dot()), version.time());
  }

  private Version put(SimulatedMachine node, Value value) {
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(cluster.world, node, cluster.cluster.addresses());
    client.leaveWithItsNode(cluster.cluster.machines());
    client.await(
        new Call.Get("t", KEY, new ReadTerms(Level.eventual(), true, TIMEOUT_NANOS)),
        client::isServed);
    cluster.world.runFor(SECOND);
    List<Reply> replies = new ArrayList<>();
    client.submit(
        new Call.Put("t", KEY, value, new Condition.Always(), TIMEOUT_NANOS), replies::add);
    cluster.world.runFor(SECOND);
    return requireNonNull(
        assertInstanceOf(Reply.Written.class, replies.getFirst()).outcome().written());
  }

  /// Lets the worker copy the table, and then fails the requests that precede a cutover.
  private void copyWithoutCutover(TableSpec target, Failure.Reason reason) {
    AtomicBoolean hasScanned = new AtomicBoolean();
    cluster.workerReplies =
        (call, reply) -> {
          hasScanned.compareAndSet(false, reply instanceof Reply.Page);
          return hasScanned.get() && call instanceof Call.GetCatalog
              ? Reply.Failed.of(reason, "lost")
              : reply;
        };
    cluster.begin(target);
    assertTrue(cluster.holdsWithin(hasScanned::get, 30));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWinnerThatExpiresJustBeforeTheCutoverLeavesTheOtherValue(boolean restartsWorker) {
    cluster.create(table.withChanges(Duration.ofHours(1)));
    Table before = cluster.table("t");
    var _ = writeConflict(20_000);
    cluster.world.runFor(10 * SECOND);
    copyWithoutCutover(
        TableSpec.consensus("t").withReplicas(3).withPartitions(1).withChanges(Duration.ofHours(1)),
        restartsWorker ? Failure.Reason.FENCED : Failure.Reason.UNAVAILABLE);
    FeedMirror mirror = new FeedMirror(cluster.world);
    ChangePosition saved = mirror.catchUp(cluster.client, ChangePosition.START);
    assertEquals(Map.of("k", List.of("winner")), mirror.items);
    assertTrue(cluster.holdsWithin(() -> "hidden".equals(cluster.read("t", "k")), 20));

    cluster.workerReplies = (_, reply) -> reply;
    assertTrue(cluster.isReplacedWithin(before, 60));

    assertEquals("hidden", cluster.read("t", "k"));
    var _ = mirror.catchUp(cluster.client, saved);
    assertEquals(Map.of("k", List.of("hidden")), mirror.items);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeleteOfTheWinnerAloneRevealsTheOtherValue(boolean isFromFeed) {
    cluster.create(table);
    Table before = cluster.table("t");
    if (isFromFeed) {
      copyWithoutCutover(table.withPartitions(2), Failure.Reason.UNAVAILABLE);
    }
    Context winner = writeConflict(0);
    cluster.world.runFor(10 * SECOND);
    assertEquals(before.id(), cluster.table("t").id());
    cluster.workerReplies = (_, reply) -> reply;
    if (!isFromFeed) {
      cluster.begin(table.withPartitions(2));
    }
    assertTrue(cluster.isReplacedWithin(before, 60));
    assertEquals("winner", cluster.read("t", "k"));
    cluster.call(
        new Call.Delete("t", KEY, new Condition.Seen(winner), WriteTerms.within(TIMEOUT_NANOS)));
    cluster.world.runFor(SECOND);
    assertEquals("hidden", cluster.read("t", "k"));
  }

  @Test
  void anotherPolicyReceivesOnlyTheValueThatReadsReturn() {
    cluster.create(table);
    var _ = writeConflict(0);
    cluster.world.runFor(10 * SECOND);
    cluster.convert(table.with(Quorums.majorities(3)));
    assertEquals("winner", cluster.read("t", "k"));
  }
}
