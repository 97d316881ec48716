package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.RebuildRun.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A rebuild sends each snapshot once, despite writes, pauses and leader changes.
@Tag("slow")
final class SnapshotRebuildTest {
  private static final TableSpec CONSENSUS = TableSpec.consensus("items").withPartitions(1);

  /// Enough for a snapshot of seven seconds.
  private static final int ITEMS = 350;

  static Stream<TableSpec> tables() {
    TableSpec singleLeader = TableSpec.singleLeader("items").withPartitions(1);
    return Stream.of(CONSENSUS, singleLeader.with(Acknowledgement.ASYNC));
  }

  private static void assertSentOnce(RebuildRun run, PartitionId partition) {
    List<String> starts = run.lines("transfer-start", partition);
    assertEquals(1, starts.size(), "snapshots that were started: " + starts);
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aRebuildCompletesWhileWritesOverrunTheJournal(TableSpec table) {
    RebuildRun run = new RebuildRun();
    PartitionId partition = run.load(table, ITEMS);
    run.replaceDisk();
    run.await("transfer-start", partition);
    run.startWriting(table);
    run.await("transfer-end", partition);
    assertTrue(run.appliedWrites > 600, "writes during the snapshot: " + run.appliedWrites);
    run.world.runFor(SECOND);
    assertSentOnce(run, partition);
    run.awaitRebuilt();
    assertSentOnce(run, partition);
    run.world.runFor(3 * SECOND);
    int archives = run.lines("log-archive-start", partition).size();
    assertTrue(archives >= 2, "both other replicas archive their log");
    assertEquals(archives, run.lines("log-archive-end", partition).size());
  }

  /// The simulator's timeouts are 0.3 times those of a server, so this corresponds to a minute.
  @Test
  void aTransferResumesAfterTheReceiverWasPaused() {
    RebuildRun run = new RebuildRun();
    PartitionId partition = run.load(CONSENSUS, ITEMS);
    run.replaceDisk();
    run.await("transfer-start", partition);
    run.world.runFor(2 * SECOND);
    run.rebuilt.pause(18 * SECOND);
    run.await("transfer-resume", partition);
    run.awaitRebuilt();
    assertSentOnce(run, partition);
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aFormerLeaderCompletesItsTransferUnderLoad(TableSpec table) {
    RebuildRun run = new RebuildRun();
    PartitionId partition = run.load(table, ITEMS);
    run.replaceDisk();
    run.await("transfer-start", partition);
    run.startWriting(table);
    run.world.runFor(4 * SECOND);
    NodeId successor = run.transferLeadership(table, partition);
    assertEquals(List.of(), run.lines("transfer-end", partition));
    run.awaitRebuilt();
    assertTrue(run.lines("leader-changed", partition).getLast().contains("leader=" + successor));
    assertSentOnce(run, partition);
  }

  @Test
  void twoLargeSnapshotsRunAtATimeAndSmallOnesDoNotWaitForThem() {
    RebuildRun run = new RebuildRun();
    List<PartitionId> large =
        IntStream.range(0, 4)
            .mapToObj(i -> run.load(TableSpec.consensus("large" + i).withPartitions(1), 200))
            .toList();
    PartitionId small = run.load(TableSpec.consensus("small").withPartitions(1), 40);
    run.replaceDisk();
    run.await("transfer-end", small);
    assertFalse(large.stream().anyMatch(each -> !run.lines("transfer-end", each).isEmpty()));
    run.awaitRebuilt();
    large.forEach(partition -> assertSentOnce(run, partition));
    assertEquals(2, mostConcurrent(run.events, large));
  }

  private static int mostConcurrent(List<String> events, List<PartitionId> partitions) {
    Set<PartitionId> running = new HashSet<>();
    int most = 0;
    for (String line : events) {
      for (PartitionId partition : partitions) {
        if (line.contains("transfer-start partition=" + partition + " ")) {
          running.add(partition);
        } else if (line.contains("transfer-end partition=" + partition + " ")) {
          running.remove(partition);
        }
      }
      most = Math.max(most, running.size());
    }
    return most;
  }
}
