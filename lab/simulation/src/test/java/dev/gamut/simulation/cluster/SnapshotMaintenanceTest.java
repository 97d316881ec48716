package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Member;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// An open snapshot is unaffected by maintenance.
final class SnapshotMaintenanceTest {
  private final MigratingCluster cluster = new MigratingCluster(4);

  static Stream<TableSpec> tables() {
    return Stream.of(
        TableSpec.consensus("t"),
        TableSpec.singleLeader("t").withChanges(Duration.ofHours(1)),
        TableSpec.local("t"));
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aViewOutlivesMigrationsButNotADrop(TableSpec table) {
    Reply.PartitionView view = open(table);
    for (TableSpec target :
        List.of(TableSpec.consensus("t").byRange("m"), TableSpec.leaderless("t"))) {
      cluster.convert(
          (table.changesMillis() == 0 ? target : target.withChanges(Duration.ofHours(1)))
              .withPartitions(2)
              .forNodes(3));
      cluster.world.runFor(3 * SECOND);
      assertUnchanged(view);
    }
    cluster.change(new CatalogChange.DropTable("t"));
    assertInstanceOf(Reply.Failed.class, read(view));
  }

  @Test
  void aViewOutlivesTheDrainOfItsNode() {
    Reply.PartitionView view = open(TableSpec.consensus("t"));
    NodeId node = view.opened().node();
    cluster.change(new CatalogChange.SetMemberState(node, Member.State.DRAINING));
    assertTrue(
        cluster.holdsWithin(
            () -> !cluster.table("t").partitions().getFirst().participants().contains(node), 30));
    cluster.world.runFor(3 * SECOND);
    assertUnchanged(view);
    assertEquals(1, openViews());
    var _ = cluster.call(new BackupCall.CloseViews(List.of(view), TIMEOUT_NANOS));
    cluster.world.runFor(SECOND);
    assertEquals(0, openViews());
  }

  @ParameterizedTest
  @CsvSource({"false, stop", "false, restart", "false, pause", "true, stop"})
  void aViewOutlivesItsNodeUntilItIsClosed(boolean isAsync, String fault) {
    Reply.PartitionView view =
        open(
            isAsync
                ? TableSpec.singleLeader("t").with(Acknowledgement.ASYNC)
                : TableSpec.consensus("t"));
    NodeId node = view.opened().node();
    if (fault.equals("pause")) {
      cluster.machine(node).pause(30 * SECOND);
    } else {
      cluster.stop(node);
      // Readers retry while the followers have yet to apply the entry.
      cluster.world.runFor(SECOND);
    }
    if (fault.equals("restart")) {
      cluster.machine(node).restart();
      cluster.world.runFor(3 * SECOND);
    }
    long startNanos = cluster.world.nowNanos();
    assertUnchanged(view);
    assertTrue(cluster.world.nowNanos() - startNanos < 3 * SECOND);

    var _ = cluster.call(new BackupCall.CloseViews(List.of(view), TIMEOUT_NANOS));
    cluster.world.runFor(SECOND);
    assertInstanceOf(Reply.Failed.class, read(view));
  }

  @Test
  void followersRetainAsManyViewsAsTheLeader() {
    Reply.PartitionView oldest = open(TableSpec.consensus("t"));
    for (int cut = 2; cut <= 100; cut++) {
      var _ = openView(cut);
    }
    cluster.stop(oldest.opened().node());
    cluster.world.runFor(SECOND);
    assertUnchanged(oldest);
  }

  @Test
  void aSynchronousTableHasSnapshotsWithoutAFollower() {
    Reply.PartitionView view = open(TableSpec.singleLeader("t").with(Acknowledgement.SYNC));
    put("before");
    cluster.stop(ViewAddress.replicasOf(view).getLast().node());
    cluster.world.runFor(10 * SECOND);
    assertUnchanged(openView(2));
  }

  private long openViews() {
    return assertInstanceOf(Reply.Statuses.class, cluster.call(new Call.GetStatus(TIMEOUT_NANOS)))
        .members()
        .stream()
        .mapToLong(
            each -> requireNonNull(each.status()).figures().getOrDefault(NodeStatus.OPEN_VIEWS, 0L))
        .sum();
  }

  private Reply.PartitionView open(TableSpec table) {
    cluster.create(table.withPartitions(1).forNodes(3));
    put("before");
    Reply.PartitionView view = openView(1);
    put("after");
    return view;
  }

  private Reply.PartitionView openView(long cut) {
    Reply reply = cluster.call(new BackupCall.OpenViews(List.of("t"), cut, 60 * SECOND));
    return assertInstanceOf(Reply.Views.class, reply).views().getFirst();
  }

  private void put(String value) {
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(MigratingCluster.put("t", "k", value, new Condition.Always()))));
  }

  private Reply read(Reply.PartitionView view) {
    return cluster.call(new BackupCall.ReadView(view, Bytes.EMPTY, 1, 100, TIMEOUT_NANOS));
  }

  private void assertUnchanged(Reply.PartitionView view) {
    Reply page = read(view);
    Item item = assertInstanceOf(Reply.Page.class, page, page::toString).rows().getFirst().item();
    assertEquals("before", item.single().value().asText());
  }
}
