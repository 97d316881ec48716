package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange.AdvanceMigration;
import dev.gamut.wire.CatalogChange.MigrationStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A step that pauses a table delays requests no longer than guarantee 30 allows if its driver
/// stops or slows down.
final class AbandonedPausesTest {
  private static final TableSpec CONSENSUS =
      TableSpec.consensus("t").withReplicas(3).withPartitions(2);

  private final MigratingCluster cluster = new MigratingCluster(3);

  @ParameterizedTest
  @CsvSource({"consensus, 1", "leaderless, 1", "single-leader, 800", "leaderless, 800"})
  void anAbandonedCutoverEndsInTime(String strategy, long roundTripMillis) {
    long roundTripNanos = roundTripMillis * 1_000_000;
    cluster.create(table(strategy));
    cluster.setRoundTrip(roundTripNanos);
    cluster.world.runFor(15 * SECOND);
    awaitLock(cluster.begin(CONSENSUS));
    assertWriteIsDelayedLessThan(5 * SECOND + 20 * roundTripNanos);
  }

  private static TableSpec table(String strategy) {
    return TableOptions.create("t", Map.of("strategy", strategy, "partitions", "1")).forNodes(3);
  }

  /// Grants the largest budget, and waits until the worker has locked the table.
  private void awaitLock(Table source) {
    AtomicBoolean isLocked = new AtomicBoolean();
    cluster.workerReplies =
        (call, reply) -> {
          isLocked.compareAndSet(false, call.toString().contains("LockAll"));
          return reply;
        };
    cluster.change(new AdvanceMigration(source.id(), MigrationStep.EXTEND_BUDGET, 60_000));
    for (int i = 0; i < 200_000 && !isLocked.get(); i++) {
      cluster.world.runFor(SECOND / 1_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "leaderless"})
  void aStalledWorkerPausesNoLongerThanAStoppedOne(String strategy) {
    cluster.create(table(strategy));
    awaitLock(cluster.begin(CONSENSUS));
    // Each step takes seconds, but the worker keeps contacting the catalog.
    cluster.setWorkerRoundTrip(SECOND * 12 / 10);
    assertWriteTakesLessThan(5 * SECOND);
  }

  /// With the short timeout, the first attempt is also the last.
  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void anAbandonedSnapshotEndsInTimeAfterSlowProbes(int timeoutSeconds) {
    holdAfterSlowProbes(timeoutSeconds * SECOND);
    assertWriteIsDelayedLessThan(5 * SECOND);
  }

  @Test
  void openingTheViewsLateDoesNotExtendAHoldBeyondTheLimit() {
    holdAfterSlowProbes(60 * SECOND);
    List<Call.Part> parts =
        IntStream.range(0, 8)
            .mapToObj(i -> MigratingCluster.put("t", "k" + i, "v", new Condition.Always()))
            .map(put -> new Call.Part("t", put.key(), put.condition(), put))
            .toList();
    long startNanos = cluster.world.nowNanos();
    List<Reply> replies = new ArrayList<>();
    cluster.client.submit(new Call.Transact(parts, WriteTerms.within(40 * SECOND)), replies::add);
    cluster.copier.machine().pause(2 * SECOND);
    cluster.world.runFor(2 * SECOND + SECOND / 200);
    cluster.copier.machine().pause(60 * SECOND);

    assertTrue(cluster.world.runUntil(() -> !replies.isEmpty(), startNanos + 5 * SECOND));
    assertTrue(SimulatedColocatedClient.isApplied(replies.getFirst()), replies::toString);
    assertTrue(cluster.world.nowNanos() - startNanos > 3 * SECOND, "it was not delayed");
  }

  private void holdAfterSlowProbes(long timeoutNanos) {
    delaySnapshotClient(SECOND / 50);
    cluster.copier.submit(new BackupCall.OpenViews(List.of("t"), 100, timeoutNanos), _ -> {});
    // The client reads the catalog, stalls during each of its two probes, and requests the holds.
    cluster.world.runFor(SECOND * 3 / 100);
    for (long stallNanos : List.of(SECOND * 7 / 10, SECOND * 18 / 10)) {
      cluster.copier.machine().pause(stallNanos);
      cluster.world.runFor(stallNanos + SECOND * 15 / 1_000);
    }
    AtomicBoolean isWritten = new AtomicBoolean(true);
    for (int i = 0; i < 200 && isWritten.getAndSet(false); i++) {
      cluster.client.submit(
          MigratingCluster.put("t", "k", "v", new Condition.Always()), _ -> isWritten.set(true));
      cluster.world.runFor(SECOND / 250);
    }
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
    assertWriteTakesLessThan(limitNanos);
  }

  private void assertWriteTakesLessThan(long limitNanos) {
    long startNanos = cluster.world.nowNanos();
    Reply reply =
        cluster.call(
            new Call.Put("t", Key.of("k"), Value.text("v"), new Condition.Always(), 40 * SECOND));
    long nanos = cluster.world.nowNanos() - startNanos;
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertTrue(nanos > SECOND && nanos < limitNanos, nanos + " ns");
  }
}
