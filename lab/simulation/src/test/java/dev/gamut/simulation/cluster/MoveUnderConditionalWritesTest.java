package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Buggify;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A new replica receives conditional writes only through anti-entropy. While they continue, each
/// of its full syncs copies some dots that remain unlisted until the next one.
final class MoveUnderConditionalWritesTest {
  private final MigratingCluster servers = new MigratingCluster(4);
  private final SimulatedApplicationClient client =
      new SimulatedApplicationClient(
          servers.world, "writer", ClientConfig.of(servers.cluster.addresses()), _ -> {});

  @AfterEach
  void deactivateBuggifyPoints() {
    Buggify.setController(null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaWithAChangeFeedIsMovedOrRebuilt(boolean isRebuilt) {
    servers.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    PartitionDescriptor before = partition();
    NodeId target =
        servers.catalog().members().stream()
            .map(Member::id)
            .filter(node -> !before.replicas().contains(node))
            .findFirst()
            .orElseThrow();
    put(0, new Condition.Absent());
    ChangePosition saved = new FeedMirror(servers.world).catchUp(client, ChangePosition.START);

    Buggify.setController(new FullSyncsOnly());
    NodeId source = before.replicas().getLast();
    servers.change(
        isRebuilt
            ? new CatalogChange.RebuildReplica(before.id(), source, before.originOf(source), true)
            : new CatalogChange.MoveReplica(before.id(), source, target, false));
    BooleanSupplier isComplete =
        () ->
            isRebuilt ? !partition().isRebuilding(source) : partition().replicas().contains(target);
    assertFalse(isComplete.getAsBoolean());
    long deadline = servers.world.nowNanos() + 30 * SECOND;
    int count = 0;
    while (!isComplete.getAsBoolean() && servers.world.nowNanos() < deadline) {
      put(++count, new Condition.Present());
    }

    assertTrue(isComplete.getAsBoolean(), "the new replica is not complete");
    servers.world.runFor(5 * SECOND);
    FeedMirror mirror = new FeedMirror(servers.world);
    var _ = mirror.catchUp(client, saved);
    assertEquals(Map.of("k", List.of("v" + count)), mirror.items);
  }

  private PartitionDescriptor partition() {
    return requireNonNull(servers.cluster.latest().table("t")).partitions().getFirst();
  }

  private void put(int number, Condition condition) {
    ThreeSites.write(client, MigratingCluster.put("t", "k", "v" + number, condition));
  }

  /// Simulates a write rate at which the dot logs are too short for a fetch.
  private static final class FullSyncsOnly implements Buggify.Controller {
    @Override
    public long valueOf(Buggify.Limit limit) {
      return limit.production();
    }

    @Override
    public boolean takes(Buggify.RarePath path) {
      return path.name().equals("leaderless.full-sync");
    }

    @Override
    public void fired(Buggify.Point point) {}
  }
}
