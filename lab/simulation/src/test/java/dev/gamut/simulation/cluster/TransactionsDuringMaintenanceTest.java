package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.RestoreStep;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Maintenance of table `b` aborts no transaction, whether that table coordinates or participates.
@Tag("slow")
final class TransactionsDuringMaintenanceTest {
  private static final long MILLI = SECOND / 1_000;
  private static final TableSpec TABLE = TableSpec.consensus("b").withReplicas(3).withPartitions(2);

  private static TransactionStream start(MigratingCluster cluster, TableSpec table, long millis) {
    cluster.create(table);
    cluster.create(table.named("a").withPartitions(1));
    cluster.create(table.named("c").withPartitions(1));
    TransactionStream stream = new TransactionStream(cluster);
    cluster.setRoundTrip(millis * MILLI);
    cluster.world.runFor(10 * SECOND);
    stream.start(millis * MILLI / 2, 5 * SECOND + 40 * millis * MILLI);
    return stream;
  }

  private static void moveAway(MigratingCluster cluster, int node) {
    cluster.setRoundTrip(MILLI);
    var distant = cluster.machine(new NodeId(node));
    LinkProfile link = new LinkProfile(200 * MILLI, 0, 1L << 30, 1L << 26);
    cluster.cluster.machines().stream()
        .filter(each -> each != distant)
        .forEach(each -> cluster.world.network().between(each, distant, link));
  }

  private static void awaitLock(MigratingCluster cluster) {
    boolean[] isLocked = {false};
    cluster.workerReplies =
        (call, reply) -> {
          isLocked[0] |=
              TableBoundCall.unbound(call) instanceof MigrationCall.SendRequest ask
                  && ask.request() instanceof MigrationRequest.LockAll;
          return reply;
        };
    assertTrue(cluster.world.runUntil(() -> isLocked[0], cluster.world.nowNanos() + 60 * SECOND));
  }

  /// A change feed keeps the replaced table in the catalog.
  @ParameterizedTest
  @CsvSource({"20,false", "20,true", "200,false", "800,true"})
  void cutover(int roundTripMillis, boolean hasFeed) {
    MigratingCluster cluster = new MigratingCluster(3);
    TableSpec table = hasFeed ? TABLE.withChanges(Duration.ofDays(1)) : TABLE;
    TransactionStream stream = start(cluster, table, roundTripMillis);
    assertTrue(cluster.isReplacedWithin(cluster.begin(table.withPartitions(3)), 200));
    assertEquals(List.of(), stream.stop());
    stream.assertAppliedOnce();
  }

  @Test
  void cutoverOfASingleLeaderTable() {
    MigratingCluster cluster = new MigratingCluster(3);
    TableSpec table =
        TableSpec.singleLeader("b").with(Acknowledgement.SYNC).withReplicas(3).withPartitions(2);
    TransactionStream stream = start(cluster, table, 40);
    cluster.convert(TABLE);
    assertEquals(List.of(), stream.stop());
    stream.assertAppliedOnce();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void cutoverWithADistantNode(int node) {
    MigratingCluster cluster = new MigratingCluster(3);
    TableSpec table = TABLE.withReplicas(1).withPartitions(1);
    TransactionStream stream = start(cluster, table, 100);
    moveAway(cluster, node);
    cluster.convert(table.withPartitions(2));
    assertEquals(List.of(), stream.stop());
    stream.assertAppliedOnce();
  }

  @ParameterizedTest
  @CsvSource({"1000,600000", "3500,600000", "3500,1200", "3500,2800"})
  void slowOrAbortedCutover(int budgetMillis, int stallMillis) {
    MigratingCluster cluster = new MigratingCluster(3);
    TransactionStream stream = start(cluster, TABLE, 30);
    Table before = cluster.begin(TABLE.withPartitions(3));
    var extend = CatalogChange.MigrationStep.EXTEND_BUDGET;
    cluster.change(new CatalogChange.AdvanceMigration(before.id(), extend, budgetMillis));
    awaitLock(cluster);
    cluster.copier.machine().pause(stallMillis * MILLI);
    cluster.world.runFor(4 * SECOND);
    assertEquals(List.of(), stream.stop());
    assertEquals(stallMillis > budgetMillis, before.id().equals(cluster.table("b").id()));
    stream.assertAppliedOnce();
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "index", "replace", "rename", "drop"})
  void command(String command) {
    IntStream.rangeClosed(1, 3).forEach(node -> run(command, node));
  }

  private static void run(String command, int distantNode) {
    MigratingCluster cluster = new MigratingCluster(3);
    TransactionStream stream = start(cluster, TABLE, 100);
    moveAway(cluster, distantNode);
    cluster.world.runFor(5 * SECOND);
    switch (command) {
      case "snapshot" ->
          assertInstanceOf(
              Reply.Views.class,
              cluster.call(new BackupCall.OpenViews(List.of("a", "b"), 1, TIMEOUT_NANOS)));
      case "index" -> {
        cluster.change(new CatalogChange.CreateIndex("b", new IndexSpec("x", List.of("x"))));
        cluster.change(new CatalogChange.DropIndex("b", "x"));
      }
      case "replace" -> {
        cluster.change(new CatalogChange.OfRestore(new RestoreStep.Stage(TABLE, null, "backup")));
        Table staged = requireNonNull(TableRestore.stagedFor(cluster.catalog(), "b"));
        cluster.change(new CatalogChange.OfRestore(new RestoreStep.Swap(List.of(staged.id()))));
      }
      case "rename" -> cluster.change(new CatalogChange.RenameTable("b", "d"));
      default -> cluster.change(new CatalogChange.DropTable("b"));
    }
    cluster.world.runFor(SECOND / 2);
    boolean isGone = cluster.catalog().table("b") == null;
    assertEquals(
        List.of(),
        stream.stop().stream()
            .filter(each -> !(isGone && each.contains("NO_SUCH_TABLE")))
            .toList());
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void faultsDuringACutoverApplyNothingPartlyOrTwice(int seed) {
    FaultMix mix =
        FaultMix.quiet()
            .with(FaultKind.FRAME_LOST, 0.005)
            .with(FaultKind.FRAME_DUPLICATED, 0.2)
            .with(FaultKind.FRAME_REORDERED, 0.1)
            .with(FaultKind.FRAME_DELAYED, 0.005);
    MigratingCluster cluster = new MigratingCluster(3, seed, mix);
    TransactionStream stream = start(cluster, TABLE, 40);
    Table before = cluster.begin(TABLE.withPartitions(3));
    awaitLock(cluster);
    var victim = cluster.machine(new NodeId(1 + seed % 3));
    switch (seed % 4) {
      case 0 -> victim.kill();
      case 1 -> victim.pause(2 * SECOND);
      default -> {}
    }
    cluster.world.runFor(SECOND);
    var _ = stream.stop();
    cluster.world.takeChances(false);
    assertTrue(cluster.isReplacedWithin(before, 120));
    cluster.world.runFor(10 * SECOND);
    stream.assertAppliedOnce();
  }
}
