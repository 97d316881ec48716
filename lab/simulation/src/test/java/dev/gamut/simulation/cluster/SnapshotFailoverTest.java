package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.client.Snapshot;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A snapshot survives a leader that fails before its followers have opened their views.
final class SnapshotFailoverTest {
  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplication app = new SimulatedApplication(cluster);
  private final Gamut gamut = app.gamut;

  @ParameterizedTest
  @CsvSource({"restart, false", "stop, false", "stop, true", "pause, true"})
  void aSnapshotIsReadableDuringTheElection(String fault, boolean readsPosition) {
    cluster.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(3)
            .withChanges(Duration.ofHours(1)));
    assertTrue(await(() -> gamut.table("t").put("k", "v")).isApplied());
    for (int node = 1; node <= 3; node++) {
      cluster.world.runFor(10 * SECOND);
      SimulatedMachine machine = cluster.machine(new NodeId(node));
      Snapshot snapshot = await(() -> gamut.snapshot("t"));
      inject(fault, machine);
      assertEquals(1, await(() -> countRows(snapshot, readsPosition)));
      if (machine.isPaused()) {
        machine.resume();
      } else if (!machine.isRunning()) {
        machine.restart();
      }
    }
  }

  private static void inject(String fault, SimulatedMachine machine) {
    machine.supervise(false);
    if (fault.equals("pause")) {
      machine.pause(60 * SECOND);
      return;
    }
    machine.kill();
    if (fault.equals("restart")) {
      machine.restart();
    }
  }

  private int countRows(Snapshot snapshot, boolean readsPosition) {
    try (snapshot) {
      if (readsPosition) {
        var _ = snapshot.position("t");
      }
      List<Object> rows = new ArrayList<>();
      snapshot.splits("t").forEach(split -> gamut.read(split).forEach(rows::add));
      return rows.size();
    }
  }

  private <T> T await(Supplier<T> task) {
    List<T> results = app.start(task);
    assertTrue(
        cluster.world.runUntil(() -> !results.isEmpty(), cluster.world.nowNanos() + 5 * SECOND));
    return results.getFirst();
  }
}
