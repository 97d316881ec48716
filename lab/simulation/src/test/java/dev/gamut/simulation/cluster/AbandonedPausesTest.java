package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange.CopyStep;
import dev.gamut.wire.CatalogChange.ProceedCopy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A step that pauses a table delays requests no longer than guarantee 30 allows if its driver
/// stops, and still completes if its driver is merely slow.
final class AbandonedPausesTest {
  private static final TableSpec CONSENSUS =
      TableSpec.consensus("t").withReplicas(3).withPartitions(2);

  private final ConvertingCluster cluster = new ConvertingCluster(3);

  @ParameterizedTest
  @CsvSource({"consensus, 1", "leaderless, 1", "single-leader, 800"})
  void anAbandonedCutoverEndsInTime(String strategy, long roundTripMillis) {
    long roundTripNanos = roundTripMillis * 1_000_000;
    cluster.create(
        TableOptions.create("t", Map.of("strategy", strategy, "partitions", "1")).forNodes(3));
    cluster.setRoundTrip(roundTripNanos);
    cluster.world.runFor(15 * SECOND);
    AtomicBoolean isLocked = new AtomicBoolean();
    cluster.workerReplies =
        (call, reply) -> {
          isLocked.compareAndSet(false, call.toString().contains("LockAll"));
          return reply;
        };
    Table before = cluster.begin(CONSENSUS);
    cluster.change(new ProceedCopy(before.id(), CopyStep.EXTEND_BUDGET, 60_000));
    for (int i = 0; i < 200_000 && !isLocked.get(); i++) {
      cluster.world.runFor(SECOND / 1_000);
    }

    assertWriteIsDelayedLessThan(5 * SECOND + 20 * roundTripNanos);
  }

  @Test
  void aSlowWorkerGetsItsWholeBudget() {
    cluster.create(CONSENSUS.withPartitions(1));
    cluster.setWorkerRoundTrip(SECOND * 8 / 10);
    assertTrue(cluster.isReplacedWithin(cluster.begin(CONSENSUS), 90));
  }

  @Test
  void anAbandonedSnapshotEndsInTimeAfterSlowProbes() {
    delaySnapshotClient(SECOND / 50);
    cluster.copier.submit(new BackupCall.OpenViews(List.of("t"), 100, 60 * SECOND), _ -> {});
    // The client reads the catalog, stalls during each of its two probes, and requests the holds.
    cluster.world.runFor(SECOND * 3 / 100);
    for (long stallNanos : List.of(SECOND * 7 / 10, SECOND * 18 / 10)) {
      cluster.copier.machine().pause(stallNanos);
      cluster.world.runFor(stallNanos + SECOND * 15 / 1_000);
    }
    AtomicBoolean isWritten = new AtomicBoolean(true);
    for (int i = 0; i < 200 && isWritten.getAndSet(false); i++) {
      cluster.client.submit(
          ConvertingCluster.put("t", "k", "v", new Condition.Always()), _ -> isWritten.set(true));
      cluster.world.runFor(SECOND / 250);
    }

    assertWriteIsDelayedLessThan(5 * SECOND);
  }

  @Test
  void aSlowClientOpensASnapshot() {
    delaySnapshotClient(SECOND * 5 / 2);
    Reply reply = cluster.copier.await(new BackupCall.OpenViews(List.of("t"), 100, 60 * SECOND));
    assertEquals(List.of(), assertInstanceOf(Reply.Views.class, reply).gaps());
  }

  private void delaySnapshotClient(long roundTripNanos) {
    cluster.create(CONSENSUS);
    cluster.world.runFor(5 * SECOND);
    var _ = cluster.copier.await(new BackupCall.OpenViews(List.of("t"), 1, 60 * SECOND));
    cluster.setWorkerRoundTrip(roundTripNanos);
  }

  /// Stops the driver, and times a write.
  private void assertWriteIsDelayedLessThan(long limitNanos) {
    cluster.copier.machine().pause(60 * SECOND);
    long startNanos = cluster.world.nowNanos();
    Reply reply =
        cluster.call(
            new Call.Put("t", Key.of("k"), Value.text("v"), new Condition.Always(), 40 * SECOND));
    long nanos = cluster.world.nowNanos() - startNanos;
    assertTrue(NodeClient.isApplied(reply), reply::toString);
    assertTrue(nanos > SECOND && nanos < limitNanos, nanos + " ns");
  }
}
