package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Condition;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.MigrationRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A conversion reads several partitions at a time, and its workers stop partway.
final class ParallelMigrationTest {
  private static final int ITEMS = 90;
  private static final int PAGE_COUNT = 3;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private int pages;
  private int pagesSinceWrite;
  private int pagesSinceWriteMax;
  private int stops;

  /// Shortens pages, and ends the worker's turn after a checkpoint that it saved partway.
  private Reply observe(PartitionBy order, Call call, Reply reply) {
    if (call instanceof TableBoundCall(_, MigrationCall.ScanStored _)
        && reply instanceof Reply.Page page) {
      pages++;
      pagesSinceWriteMax = Math.max(pagesSinceWriteMax, ++pagesSinceWrite);
      if (page.rows().size() > PAGE_COUNT) {
        Bytes next = page.rows().get(PAGE_COUNT).key().encodedKey(order);
        return new Reply.Page(page.rows().subList(0, PAGE_COUNT), next);
      }
    } else if (call instanceof TableBoundCall(_, MigrationCall.SendRequest asked)) {
      pagesSinceWrite = 0;
      if (asked.request() instanceof MigrationRequest.NoteProgress note
          && note.figures().items() > 0
          && note.figures().items() < ITEMS
          && stops < 2) {
        stops++;
        return Reply.Failed.of(Failure.Reason.BAD_REQUEST, "the worker stops");
      }
    }
    return reply;
  }

  private void convert(TableSpec from, TableSpec to) {
    cluster.create(from.withReplicas(3).withChanges(Duration.ofHours(1)));
    for (int i = 0; i < ITEMS; i++) {
      Call put = MigratingCluster.put("t", "k" + i, "v" + i, new Condition.Always());
      assertTrue(SimulatedColocatedClient.isApplied(cluster.call(put)));
    }
    cluster.world.runFor(MigratingCluster.SECOND);
    // A checkpoint is saved once a second, which is then every few rounds.
    cluster.setWorkerRoundTrip(150_000_000);
    cluster.workerReplies = (call, reply) -> observe(from.partitionBy(), call, reply);
    Table before = cluster.begin(to.withReplicas(3));
    assertTrue(cluster.holdsWithin(() -> stops > 0, 60), "no checkpoint was saved partway");
    cluster.setWorkerRoundTrip(200_000);
    assertTrue(cluster.isReplacedWithin(before, 90));
    for (int i = 0; i < ITEMS; i++) {
      assertEquals("v" + i, cluster.read("t", "k" + i), "item " + i + " was not copied");
    }
    assertEquals(4, pagesSinceWriteMax, "pages in memory at a time");
    assertTrue(pages <= ITEMS / PAGE_COUNT + 2 * from.partitionCount(), pages + " pages were read");
  }

  @Test
  void aSuccessorContinuesEachPartitionOfAConsensusTable() {
    convert(TableSpec.consensus("t").withPartitions(6), TableSpec.consensus("t").withPartitions(2));
  }

  @Test
  void aSuccessorContinuesEachPartitionOfALeaderlessRangeTable() {
    List<Bytes> splits = Stream.of("k2", "k4", "k5", "k8", "z").map(Bytes::utf8).toList();
    convert(
        TableSpec.leaderless("t").lastWriterWins().byRange().cutAt(splits),
        TableSpec.consensus("t").withPartitions(3));
  }
}
