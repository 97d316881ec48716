package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.simulation.cluster.ReplicaChecks;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.invariant.LeaderlessQuiescence;
import dev.gamut.simulation.invariant.ReplicaStoreInspector;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks that a cluster without faults and load finishes its work. The guarantees set no time
/// limit for garbage collection, so the limit here only detects work that never ends.
record QuiescenceWait(ContractTarget target, SimulatedServerCluster cluster) {
  private static final long POLL_NANOS = 1_000_000_000L;
  private static final int POLLS_MAX = 400;

  void beforeDrop() {
    await(ReplicaChecks::unfinished);
    await(ReplicaChecks::growingLogs);
    var memory =
        new LeaderlessQuiescence(new ReplicaStoreInspector(cluster.machines()), cluster::node);
    await(_ -> memory.poll());
  }

  void afterDrop() {
    await(ReplicaChecks::leftover);
  }

  private void await(Function<ReplicaChecks, @Nullable String> check) {
    ReplicaChecks checks = cluster.checks();
    String remaining;
    for (int i = 0; checks != null && (remaining = check.apply(checks)) != null; i++) {
      Invariant.check(i < POLLS_MAX, "%s", remaining);
      target.sleep(POLL_NANOS);
    }
  }
}
