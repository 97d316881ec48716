package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A snapshot that contains a write also contains the writes that precede it in other partitions.
final class SnapshotMomentTest {
  private static final List<String> KEYS = List.of("a", "m", "x");

  private final MigratingCluster cluster = new MigratingCluster(3);

  static Stream<TableSpec> tables() {
    return Stream.of(
        TableSpec.consensus("t"), TableSpec.singleLeader("t").with(Acknowledgement.ASYNC));
  }

  /// Writes ascending numbers to the partitions in turn.
  private void write(int number) {
    cluster.client.submit(
        MigratingCluster.put("t", KEYS.get(number % 3), "" + number, new Condition.Always()),
        reply -> {
          assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
          cluster.world.after(SECOND / 25, () -> write(number + 1));
        });
  }

  private int read(Reply.PartitionView view) {
    Reply page = cluster.call(new BackupCall.ReadView(view, Bytes.EMPTY, 1, 100, TIMEOUT_NANOS));
    Item item = assertInstanceOf(Reply.Page.class, page).rows().getFirst().item();
    return Integer.parseInt(item.single().value().asText());
  }

  @ParameterizedTest
  @MethodSource("tables")
  void viewsThatOpenAtDifferentTimesShowOneMoment(TableSpec table) {
    cluster.create(table.withReplicas(3).byRange("g", "t"));
    write(0);
    cluster.world.runFor(3 * SECOND);
    LinkProfile slow = new LinkProfile(3 * SECOND / 10, 0, 1L << 30, 1L << 26);
    cluster.world.network().between(cluster.copier.machine(), cluster.machine(new NodeId(1)), slow);
    for (int i = 1; i <= 3; i++) {
      Reply reply =
          cluster.copier.await(new BackupCall.OpenViews(List.of("t"), 100L * i, 60 * SECOND));
      Reply.Views snapshot = assertInstanceOf(Reply.Views.class, reply);
      assertEquals(List.of(), snapshot.gaps());
      List<Integer> numbers = snapshot.views().stream().map(this::read).sorted().toList();
      assertEquals(2, numbers.getLast() - numbers.getFirst(), numbers::toString);
    }
  }

  /// The second snapshot requests its holds shortly before those of the first end.
  @ParameterizedTest
  @ValueSource(longs = {3_000, 4_500})
  void overlappingSnapshotsOfDistantSitesOpenWithin20RoundTrips(long delayMillis) {
    cluster.create(TableSpec.consensus("t").withReplicas(3).byRange("g", "t"));
    LinkProfile slow = LinkProfile.remote(4 * SECOND / 10);
    SimulatedMachine distant = cluster.machine(new NodeId(2));
    cluster.world.machines().stream()
        .filter(other -> other != distant)
        .forEach(other -> cluster.world.network().between(distant, other, slow));
    cluster.world.runFor(15 * SECOND);
    cluster.client.submit(
        new BackupCall.OpenViews(List.of("t"), 100, 60 * SECOND),
        first -> assertInstanceOf(Reply.Views.class, first));
    cluster.world.runFor(delayMillis * 1_000_000);
    long start = cluster.world.nowNanos();
    Reply second = cluster.copier.await(new BackupCall.OpenViews(List.of("t"), 200, 60 * SECOND));
    assertEquals(List.of(), assertInstanceOf(Reply.Views.class, second).gaps());
    long nanos = cluster.world.nowNanos() - start;
    assertTrue(nanos < 16 * SECOND, nanos + " ns");
  }
}
