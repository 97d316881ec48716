package dev.gamut.simulation.cluster;

import dev.gamut.model.Catalog;
import dev.gamut.simulation.invariant.OrphanedRecordCheck;
import dev.gamut.simulation.invariant.TransientState;
import dev.gamut.simulation.world.SimulatedWorld;
import org.jspecify.annotations.Nullable;

/// Checks that the nodes of a cluster run finally release the storage and memory of finished work.
record CleanupWait(SimulatedWorld world, SimulatedCluster cluster) {
  /// Not a multiple of any maintenance interval, so that polls do not always meet the same task.
  private static final long POLL_NANOS = 730_000_000L;

  private static final int POLLS_MAX = 200;

  /// Returns what was not released, or null.
  @Nullable String run() {
    TransientState memory = new TransientState();
    String retained = poll(memory);
    for (int i = 0; retained != null && i < POLLS_MAX; i++) {
      world.runFor(POLL_NANOS);
      retained = poll(memory);
    }
    return retained;
  }

  private @Nullable String poll(TransientState memory) {
    Catalog catalog = cluster.latest();
    String orphan =
        new OrphanedRecordCheck(cluster.replicas).find(catalog, NodeChecks::hasIntactDisk);
    return orphan == null ? memory.poll(catalog, cluster::node) : orphan;
  }
}
