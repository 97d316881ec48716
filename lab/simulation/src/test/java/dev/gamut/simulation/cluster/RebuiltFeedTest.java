package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Feeds and backups of convergent tables are complete during and after a rebuild.
final class RebuiltFeedTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId REBUILT = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final TableSpec SITES =
      withFeed(TableSpec.multiLeader("t").lastWriterWins().withReplicas(1));

  private final ThreeSites sites = new ThreeSites();
  private final FeedMirror mirror = new FeedMirror(sites.world);

  private static TableSpec withFeed(TableSpec table) {
    return table.withPartitions(1).withChanges(Duration.ofHours(1));
  }

  static Stream<TableSpec> singleCopy() {
    Quorums quorums = new Quorums(3, 1, false, ConflictPolicy.SIBLINGS);
    return Stream.of(SITES, withFeed(TableSpec.leaderless("t").withReplicas(3).with(quorums)));
  }

  @ParameterizedTest
  @MethodSource("singleCopy")
  void aFeedCatchesUpDuringARebuild(TableSpec table) {
    sites.create(table);
    put(REBUILT, "k", "v");
    holdRebuild();
    var _ = mirror.catchUp(sites.clientNear(REBUILT), ChangePosition.START);
    assertEquals(Map.of("k", List.of("v")), mirror.items);
  }

  @ParameterizedTest
  @MethodSource("singleCopy")
  void aBackupIsCompleteOnlyWhileItsSkippedReplicaIsBeingRebuilt(TableSpec table) {
    sites.create(table);
    put(REBUILT, "k", "v");
    holdRebuild();
    Call scan =
        new BackupCall.ScanReplicas(
            sites.table("t").id(),
            Bytes.EMPTY,
            List.of(REBUILT),
            List.of(),
            10,
            1 << 10,
            5 * SECOND);
    Reply.MergedPage page = ThreeSites.expect(Reply.MergedPage.class, sites.client, scan);
    assertTrue(page.isComplete());
    assertEquals(1, page.page().rows().size());

    HeldMaintenance.release(sites);
    sites.world.runFor(10 * SECOND);
    assertFalse(ThreeSites.expect(Reply.MergedPage.class, sites.client, scan).isComplete());
  }

  @Test
  void theBackfillOfAMigratedTableHasExactlyTheLaterWrites() {
    sites.create(SITES.withPartitions(2));
    put(FIRST, "migrated", "v");
    sites.convert(SITES);
    sites.change(new CatalogChange.DropTable(replacedTable()));
    rebuild(FIRST);
    put(FIRST, "updated", "old");
    holdRebuild();
    // This replica's origin was granted before the cutover.
    put(THIRD, "updated", "new");
    put(THIRD, "created", "v");
    HeldMaintenance.release(sites);
    sites.world.runFor(10 * SECOND);

    SimulatedApplicationClient reader = sites.clientOf(REBUILT);
    NetworkPartition _ = sites.isolate(REBUILT, reader);
    var _ = mirror.catchUp(reader, ChangePosition.START);
    assertEquals(Map.of("updated", List.of("new"), "created", List.of("v")), mirror.items);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderContinuesAfterItsOnlyReplicaHasMovedTwice(boolean isMigrated) {
    TableSpec table = withFeed(TableSpec.leaderless("t").lastWriterWins().withReplicas(1));
    sites.create(isMigrated ? table.withPartitions(2) : table);
    put(FIRST, "deleted", "v");
    put(FIRST, "updated", "old");
    ChangePosition saved = mirror.catchUp(sites.client, ChangePosition.START);
    if (isMigrated) {
      sites.convert(table);
    }
    for (int i = 0; i < 40; i++) {
      ThreeSites.write(
          sites.client,
          MigratingCluster.put("t", "updated", "v".repeat(8_000), new Condition.Always()));
    }
    put(FIRST, "updated", "new");
    ThreeSites.write(
        sites.client, new Call.Delete("t", Key.of("deleted"), new Condition.Always(), 10 * SECOND));
    sites.world.runFor(120 * SECOND);

    moveAndRestart("t");
    moveAndRestart("t");

    var _ = mirror.catchUp(sites.client, saved);
    assertEquals(Map.of("updated", List.of("new")), mirror.items);
  }

  @Test
  void aReaderContinuesAfterAnEmptiedReplicaHasMoved() {
    sites.create(withFeed(TableSpec.leaderless("t").withReplicas(1)));
    put(FIRST, "deleted", "v");
    ChangePosition saved = mirror.catchUp(sites.client, ChangePosition.START);
    ThreeSites.write(
        sites.client, new Call.Delete("t", Key.of("deleted"), new Condition.Always(), 10 * SECOND));
    sites.world.runFor(120 * SECOND);
    moveAndRestart("t");
    put(FIRST, "created", "v");

    var _ = mirror.catchUp(sites.client, saved);
    assertEquals(Map.of("created", List.of("v")), mirror.items);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderFinishesAReplacedTableWhoseReplicaHasMoved(boolean wasMigrated) {
    TableSpec table = withFeed(TableSpec.leaderless("t").lastWriterWins().withReplicas(1));
    sites.create(wasMigrated ? table.withPartitions(2) : table);
    put(FIRST, "deleted", "v");
    ChangePosition saved = mirror.catchUp(sites.client, ChangePosition.START);
    if (wasMigrated) {
      sites.convert(table);
    }
    put(FIRST, "before", "v");
    ThreeSites.write(
        sites.client, new Call.Delete("t", Key.of("deleted"), new Condition.Always(), 10 * SECOND));
    sites.world.runFor(30 * SECOND);
    sites.convert(table.withPartitions(2));
    put(FIRST, "after", "v");

    moveAndRestart(replacedTable());
    moveAndRestart(replacedTable());

    var _ = mirror.catchUp(sites.client, saved);
    assertEquals(Map.of("before", List.of("v"), "after", List.of("v")), mirror.items);
  }

  private String replacedTable() {
    TableId replaced = requireNonNull(TableCopy.replaced(sites.table("t").spec()));
    return requireNonNull(sites.catalog().table(replaced)).name();
  }

  private void moveAndRestart(String table) {
    PartitionDescriptor partition = sites.table(table).partitions().getFirst();
    NodeId from = partition.replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    sites.change(new CatalogChange.MoveReplica(partition.id(), from, to, false));
    sites.world.runFor(15 * SECOND);
    assertEquals(List.of(to), sites.table(table).partitions().getFirst().participants());
    sites.restart(to);
  }

  private void put(NodeId node, String key, String text) {
    ThreeSites.write(
        sites.clientOf(node), MigratingCluster.put("t", key, text, new Condition.Always()));
    sites.world.runFor(2 * SECOND);
  }

  private void holdRebuild() {
    HeldMaintenance.COPYING.hold(sites, sites.table("t").partitions().getFirst());
    rebuild(REBUILT);
    assertTrue(sites.table("t").partitions().getFirst().isRebuilding(REBUILT));
  }

  private void rebuild(NodeId node) {
    sites.rebuild("t", node);
    sites.world.runFor(5 * SECOND);
  }
}
